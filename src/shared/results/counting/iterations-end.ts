import type { Sample } from '../sample.ts'
import type { LoadPlan } from '../../task/load/load.ts'
import { sendingEndMs } from '../../task/load/run-rates.ts'

/**
 * When the last iteration of a run has ended. The logouts after it are no part of the run's length, because they would
 * lower all of its rates.
 */
export interface IterationsEnd {
  /** The latest instant at which a node is known to have executed iterations, ms of the run. */
  atMs: number
  /** Since then, there are only logouts. */
  isReached: boolean
}

export const NOT_ENDED: IterationsEnd = { atMs: 0, isReached: false }

export function endAfterSample(known: IterationsEnd, { second, leavingFromMs }: Sample): IterationsEnd {
  const atMs = leavingFromMs ?? (second + 1) * 1000
  const isReached = leavingFromMs !== undefined
  return atMs > known.atMs || (atMs === known.atMs && isReached) ? { atMs, isReached } : known
}

/** The limit for the length of the run, ms. Nodes that leave early do not shorten a planned duration. */
export function longestRunMs({ atMs, isReached }: IterationsEnd, load: LoadPlan, stopAtMs: number | null): number {
  const isCounted = load.model === 'closed' && load.requests !== null
  return isReached ? Math.max(atMs, isCounted ? 0 : sendingEndMs(load, stopAtMs)) : Infinity
}
