import { errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import type { Acquired, ClusterState, SentinelView } from '../../backend/cluster-state.ts'
import type { BaseNodeDriver, NodeIdentity, NodeNotice, Vitals } from '../common/driver.ts'
import { DuplicateIdDetector, ID_TAKEN, PROTOCOL } from '../common/process.ts'
import { rounds } from '../common/rounds.ts'
import {
  POLL_MS,
  NEW_SENTINEL,
  step,
  type Effect,
  type Observation,
  type SentinelMemory,
} from './sentinel-decisions.ts'

export interface SentinelDeps {
  cluster: ClusterState
  /** `isBusy`: whether the node has work. An idle node may measure less often. */
  vitals: (isBusy: boolean) => Promise<Vitals>
  /**
   * The id should survive a restart, because an old id counts as one more registered sentinel for ten minutes, which
   * can raise the majority needed.
   */
  identity: Omit<NodeIdentity, 'role' | 'priority'>
  /** How many sentinels the cluster should have, >= 1. */
  configured: number
  onNotice: (notice: NodeNotice) => void
  /** Monotonic clock, ms. */
  monotonic?: () => number
  /** In [0, 1). */
  random?: () => number
  /**
   * A number that rises as long as the master's control loop works. Default: the heartbeat number of the node that
   * holds the lock.
   */
  progressOf?: (view: SentinelView) => number | null
  /** Called when another living process uses the id of this sentinel. This process then has to stop. */
  onIdTaken?: () => void
}

const HEARTBEAT_MS = 1000

export interface RunningSentinel {
  /** Stops watching and leaves the cluster. */
  close(): Promise<void>
}

/** Starts a sentinel: it watches the master of a cluster, never becomes master itself, and gets no load. */
export function startSentinel(options: SentinelDeps): RunningSentinel {
  const ending = new AbortController()
  const onIdTaken = (): void => {
    if (ending.signal.aborted) return
    ending.abort()
    options.onNotice({ id: 'same-id', level: 'bad', text: ID_TAKEN })
    options.onIdTaken?.()
  }
  const watching = new SentinelDriver({ ...options, onIdTaken }).run(ending.signal)
  return {
    async close() {
      ending.abort()
      await watching
    },
  }
}

/**
 * Watches the master and has it replaced when a majority of the sentinels finds it down. Gets no load and never
 * becomes master.
 */
export class SentinelDriver implements BaseNodeDriver {
  readonly #deps: Required<SentinelDeps>
  readonly #duplicateId: DuplicateIdDetector
  #memory: SentinelMemory = NEW_SENTINEL
  #vitals: Vitals = { cpuPercent: 0, memoryPercent: 0, memoryBytes: 0, cores: 0, loopLagMs: 0 }
  #beat = 0
  #soon: NodeJS.Timeout | undefined
  #pollNow: () => void = () => undefined

  constructor(deps: SentinelDeps) {
    this.#deps = {
      monotonic: () => performance.now(),
      random: Math.random,
      progressOf: beatOfMaster,
      onIdTaken: () => undefined,
      ...deps,
    }
    this.#duplicateId = new DuplicateIdDetector(deps.identity.boot)
  }

  async run(signal: AbortSignal): Promise<void> {
    const onError = (error: unknown): void =>
      this.#notify('warn', msg('cluster.unreachable', { reason: errorReason(error) }))
    await Promise.all([
      rounds(() => this.sendNodeInfo(), { everyMs: HEARTBEAT_MS, signal, onError }),
      // Heartbeats do not trigger a poll, because a thousand nodes would cause one poll per millisecond.
      rounds(() => this.#poll(), {
        everyMs: POLL_MS,
        signal,
        onError,
        subscribe: (wake) => {
          this.#pollNow = wake
          return () => clearTimeout(this.#soon)
        },
      }),
    ])
    const { id, boot } = this.#deps.identity
    await this.#deps.cluster.leave(id, boot).catch(() => undefined) // on failure, the others notice its silence
  }

  async sendNodeInfo(): Promise<void> {
    this.#beat += 1
    const reply = await this.#deps.cluster.heartbeat(await this.#info(), { epoch: 0, revision: 0 })
    if (this.#duplicateId.check(reply, this.#deps.monotonic()) === 'taken') this.#deps.onIdTaken()
  }

  async tryBeMaster(): Promise<Acquired | null> {
    return null
  }

  async #poll(): Promise<void> {
    const { cluster, identity, monotonic, progressOf } = this.#deps
    const askedAt = monotonic()
    const view = await cluster.sentinels.watch(identity.id)
    await this.#observe({ type: 'seen', poll: { view, askedAt, at: monotonic(), progress: progressOf(view) } })
  }

  async #observe(observation: Observation): Promise<void> {
    const { identity, configured } = this.#deps
    const { memory, effects } = step(this.#memory, observation, { sentinelId: identity.id, configured })
    this.#memory = memory
    for (const effect of effects) {
      const next = await this.#carryOut(effect)
      if (next !== null) await this.#observe(next)
    }
  }

  async #carryOut(effect: Effect): Promise<Observation | null> {
    const {
      cluster: { sentinels },
      identity: { id },
      monotonic,
      random,
    } = this.#deps
    switch (effect.type) {
      case 'opinion': {
        const { down } = await sentinels.opinion(id, effect.epoch, effect.down)
        return effect.down ? { type: 'opinions', down, at: monotonic(), random: random() } : null
      }
      case 'stand':
        return {
          type: 'candidacy',
          term: (await sentinels.stand(id, effect.claimed, effect.epoch))?.term ?? null,
          at: monotonic(),
        }
      case 'vote':
        return { type: 'votes', term: effect.term, votes: await sentinels.vote(id, effect.term), at: monotonic() }
      case 'elect':
        if ((await sentinels.elect(effect.proposal)) === 'done') this.#notify('info', effect.notice)
        return null
      case 'poll-again':
        this.#pollAgain(effect.inMs)
        return null
      case 'notify':
        this.#notify('warn', effect.text)
        return null
      default:
        return effect satisfies never
    }
  }

  #pollAgain(inMs: number): void {
    clearTimeout(this.#soon)
    this.#soon = setTimeout(() => this.#pollNow(), inMs)
  }

  async #info(): Promise<NodeInfo> {
    const { identity, vitals } = this.#deps
    this.#vitals = await vitals(false).catch(() => this.#vitals)
    return {
      ...identity,
      ...this.#vitals,
      role: 'sentinel',
      priority: 0,
      beat: this.#beat,
      protocol: PROTOCOL,
      maxRate: null,
      startedPerSecond: 0,
      rttMs: 0,
      clockOffsetMs: 0,
      clockErrorMs: 0,
      drained: false,
      parked: false,
      maxEpoch: this.#memory.view?.epoch ?? 0,
      work: [],
    }
  }

  #notify(level: NodeNotice['level'], text: NodeNotice['text']): void {
    this.#deps.onNotice({ id: 'sentinel', level, text })
  }
}

/** A master whose own node no longer sends heartbeats is considered stuck. */
function beatOfMaster({ master, nodes }: SentinelView): number | null {
  return nodes.find(({ id }) => id === master?.nodeId)?.beat ?? null
}
