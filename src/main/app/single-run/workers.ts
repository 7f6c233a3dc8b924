import { ConfirmedNodes } from '../../../shared/cluster/membership.ts'
import type { Api, NodeRow } from '../../../shared/contract/contract.ts'
import { formatDuration, parseDuration } from '../../../shared/duration.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { QUIET_MS } from '../../../shared/cluster/timings.ts'
import { isSuccessor, lacksSuccessor } from '../../../shared/contract/successors.ts'
import type { Text } from '../../../shared/messages/message.ts'

/** How often to poll the list of nodes, ms. */
export const LOOK_EVERY_MS = 250
/** Default time to wait for the workers, ms. */
const DEFAULT_WAIT_MS = 60_000
/** The error message names at most this many workers that are not ready. */
const MAX_NAMED = 5

type List = Pick<Api, 'node.list'>

/**
 * Waits until this many other load nodes are ready. A node is ready when a new heartbeat was received (dead nodes stay
 * registered for a while), its CPU use is measured, and it takes load. Throws `cannot-start` after `withinMs`, naming
 * the nodes that are not ready.
 */
export async function waitForWorkers(
  api: List,
  wanted: number,
  withinMs: number = DEFAULT_WAIT_MS,
  signal?: AbortSignal,
): Promise<void> {
  const readiness = new Readiness()
  const deadline = performance.now() + withinMs
  for (;;) {
    signal?.throwIfAborted()
    readiness.update(await api['node.list']({}).catch(() => []))
    if (readiness.ready.length >= wanted) return
    if (performance.now() > deadline) throw tooFew(wanted, withinMs, readiness)
    await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS))
  }
}

const OWN_NODE_MS = 2000
const OWN_LOOK_EVERY_MS = 50

/** Waits until the CPU use of this machine is measured, because the share of its node depends on it. */
export async function waitForOwnNode(api: List): Promise<void> {
  const deadline = performance.now() + OWN_NODE_MS
  while (performance.now() < deadline) {
    const rows = await api['node.list']({}).catch(() => [])
    if (rows.some(({ isThis, info }) => isThis && info.unmeasured !== true)) return
    await new Promise((resolve) => setTimeout(resolve, OWN_LOOK_EVERY_MS))
  }
}

/**
 * Warns if no other node could finish the run. Dead nodes stay registered for a while, so a successor must
 * send a heartbeat first.
 * @param earlier the nodes as they were listed before.
 */
export async function warnOfNoSuccessor(
  api: List,
  earlier: readonly NodeRow[],
  warn: (text: Text) => void,
): Promise<void> {
  const alive = new ConfirmedNodes()
  alive.read(earlier.map(({ info }) => info))
  const deadline = performance.now() + QUIET_MS
  for (;;) {
    const rows = await api['node.list']({})
    alive.read(rows.map(({ info }) => info))
    if (!lacksSuccessor(rows.filter((row) => !isSuccessor(row) || alive.has(row.info.id)))) return
    if (!rows.some(isSuccessor) || performance.now() > deadline) break
    await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS))
  }
  warn(msg('text.sentences', { first: msg('run.noSuccessor'), second: msg('run.noSuccessor.effect') }))
}

/** Parses the time to wait. Throws `bad-input`. */
export function parseWait(value: string | undefined, flag: string): number {
  if (value === undefined) return DEFAULT_WAIT_MS
  const ms = parseDuration(value)
  if (ms !== null && ms > 0) return ms
  throw new AppError('bad-input', `${flag}: "${value}" is not a valid time to wait.`, {
    hint: 'For example, write 30s or 2m.',
  })
}

/** Which load nodes are ready, and why the others are not. */
class Readiness {
  readonly #proven = new ConfirmedNodes()
  #rows: NodeRow[] = []

  update(rows: NodeRow[]): void {
    this.#rows = rows.filter(({ isThis, info }) => !isThis && info.role !== 'sentinel')
    this.#proven.read(this.#rows.map(({ info }) => info))
  }

  get ready(): string[] {
    return this.#rows.filter((row) => this.#whyNotReady(row) === null).map(({ info }) => info.name)
  }

  /** The nodes that are not ready, each with the reason. */
  get others(): string[] {
    return this.#rows.flatMap((row) => {
      const why = this.#whyNotReady(row)
      return why === null ? [] : [`${row.info.name} ${why}`]
    })
  }

  #whyNotReady({ info, state }: NodeRow): string | null {
    if (state === 'lost' || !this.#proven.has(info.id)) return 'sends no heartbeat'
    if (info.ownRunsOnly === true) return 'sends only its own runs'
    if (state === 'drained') return 'is drained'
    if (state === 'parked') return 'has lost its connection to the cluster'
    if (state === 'incompatible') return 'has another release than the cluster'
    return info.unmeasured === true ? 'has only just joined' : null
  }
}

function tooFew(wanted: number, withinMs: number, { ready, others }: Readiness): AppError {
  const more = others.length - MAX_NAMED
  const missing =
    others.length === 0
      ? ''
      : ` Not ready: ${others.slice(0, MAX_NAMED).join(', ')}${more > 0 ? ` and ${more} more` : ''}.`
  const there =
    ready.length === 0 ? 'none is' : ready.length === 1 ? `only ${ready[0]!} is` : `only ${ready.length} are`
  return new AppError(
    'cannot-start',
    `Waited ${formatDuration(withinMs)} for ${wanted} ${wanted === 1 ? 'worker' : 'workers'}; ${there} ready.${missing}`,
    {
      hint: 'Start more workers: sudo stampede cluster join --worker, or stampede worker with the same Redis, namespace and secret.',
    },
  )
}
