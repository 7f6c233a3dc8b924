import type { Text } from '../../../../shared/messages/message.ts'
import { lacksResponse } from '../../../../shared/results/counting/totals/answers.ts'
import { numberInTurn } from '../../request/random-values.ts'
import type { CleanupLedger } from './cleanup-ledger.ts'
import type { ParallelStep, ParallelSteps, Stop } from './parallel-steps.ts'
import type { StepFailure } from './step-failure.ts'
import type { UserValues } from './user-values.ts'
import type { VirtualUser } from './virtual-user.ts'

/** A refresh or a new login in the middle of an iteration. */
export interface Interruption {
  /** The step or the group of parallel steps with which the iteration continues. */
  step: number
  /** `due`: nothing was sent yet. `resumed`: {@link step} is executed again. */
  phase: 'due' | 'refresh' | 'login' | 'resumed'
  /** How many steps of this phase have begun. */
  done: number
  /** A refresh has renewed the login. */
  isRefreshed: boolean
  /** The requests to send again; empty if the login was too old before any was sent. */
  refused: ParallelStep[]
}

/**
 * Where a virtual user is in its flow, and what has become of the iteration so far. Its requests are `Flight`s. The
 * object is reused, so starting an iteration allocates nothing.
 */
export class Iteration {
  /** That of its main flight. What others keep for an iteration is found by this number. */
  readonly slot: number
  /** Set by {@link begin}. */
  user!: VirtualUser
  /** The latest group of parallel steps. */
  parallel: ParallelSteps | null = null
  /** How many `once: user` steps have been executed in this iteration. */
  prepared = 0
  isActive = false
  /** It executes the `once: leave` steps of its user. */
  isLeaving = false
  /** It has ended early, and executes the `cleanup` steps that are left. */
  isCleaning = false
  /** Null unless the task has such steps. */
  ledger: CleanupLedger | null = null
  n = 0
  /** Due time, and when the first request was sent (0: not yet), `performance.now()` ms. */
  dueAt = 0
  sentAt = 0
  failed = false
  /** When the latest request that has failed the iteration was due. */
  failureDueAt = -Infinity
  /** It began in the warm-up, and had a request after it. */
  isCarriedOver = false
  /** It has failed because a request got no response. */
  isUnanswered = false
  /** Whether at least one step has ended. */
  isUnderway = false
  /** Why a loop has stopped the iteration. */
  loopFailure: Text | null = null
  /** How a lost connection ends the iteration, before its next step. */
  lossStops: Stop = false
  /** A connection was lost, or a step with `hold` has got none, even if that has not failed the iteration. */
  lacksConnection = false
  interruption: Interruption | null = null
  relogins = 0
  refreshes = 0
  refusedRefreshes = 0
  missedPacing = false
  /** The pause before the next step, to which the flow adds its own. */
  pauseMs = 0
  /** When that pause began. */
  pausedAt = 0
  /** The rate limits that a failure has skipped. The user takes these turns after its last pause. */
  skippedTurns: readonly string[] | undefined

  /** The current step or group of parallel steps. During a pause, the next one. */
  step = 0
  /** Seeds the random values of that step: `n`, or another number each time if steps can be repeated. */
  seedNumber = 0
  /** By the name of the data. Null until a loop takes a row. */
  #rounds: Map<string, number> | null = null
  #newSeeds = 0

  constructor(slot: number) {
    this.slot = slot
  }

  get values(): UserValues {
    return this.user.values
  }

  begin(user: VirtualUser, n: number, dueAt: number): void {
    this.#reset(user, n, dueAt)
    user.lastIteration = n
    user.beginIteration()
  }

  /** The user keeps the values and cookies of its last iteration. */
  beginLeaving(user: VirtualUser, step: number, now: number): void {
    this.#reset(user, user.lastIteration, now)
    this.isLeaving = true
    this.step = step
    // Otherwise the first request would count as the start of an iteration.
    this.sentAt = now
  }

  #reset(user: VirtualUser, n: number, dueAt: number): void {
    this.isLeaving = false
    this.user = user
    user.slot = this.slot
    this.lossStops = this.lacksConnection = false
    this.isActive = true
    this.n = n
    this.dueAt = dueAt
    this.sentAt = 0
    this.failed = false
    this.failureDueAt = -Infinity
    this.isCarriedOver = false
    this.isUnanswered = false
    this.isUnderway = false
    this.loopFailure = null
    this.interruption = null
    this.#rounds?.clear()
    this.relogins = this.refreshes = this.refusedRefreshes = this.#newSeeds = 0
    this.seedNumber = n
    this.prepared = 0
    this.pauseMs = 0
  }

  fail({ kind }: StepFailure, dueAt: number): void {
    this.failed = true
    this.failureDueAt = Math.max(this.failureDueAt, dueAt)
    this.isUnanswered ||= lacksResponse(kind)
  }

  /** Unlike a request without a response, the target has answered. */
  failByLoss(now: number): void {
    this.failed = true
    this.failureDueAt = now
  }

  /** @param pauseMs the think time of the step that has ended. */
  beginPause(now: number, pauseMs = 0): void {
    this.pausedAt = now
    this.pauseMs = pauseMs
  }

  /** A number that has seeded no step yet, for one that is sent outside of the usual order. */
  newSeedNumber(): number {
    return numberInTurn(this.n, -++this.#newSeeds)
  }

  takeRow(data: string, round?: number): void {
    this.#rounds ??= new Map()
    this.#rounds.set(data, round ?? (this.#rounds.get(data) ?? -1) + 1)
  }

  /** Which of its rows the iteration uses now, from 0. A login that interrupts a loop uses the row of the first login. */
  roundOf(data: string): number {
    const counted = this.user.countedRows?.get(data)
    // The iteration's own row is row `n`.
    if (counted !== undefined) return counted - this.n
    return this.user.isPrepared ? (this.#rounds?.get(data) ?? 0) : 0
  }
}
