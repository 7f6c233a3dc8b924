import { cumulative, profileDuration, type LoadPlan, type OpenLoad } from './load.ts'

/** The figures from which the rates of a run are computed. */
export interface RateBasis {
  load: LoadPlan
  /** Instant of an ordered stop, in ms since the start of the run; null without one. */
  stopAtMs: number | null
  /** Progress of the run in ms: the end of its last closed second, or of the run. */
  atMs: number
  /** True when no more responses are expected. */
  ended: boolean
  /** Iterations that were due between the end of the warm-up and `atMs`, including those of lost nodes. */
  planned: number
  /** Iterations completed between the end of the warm-up and `atMs`. */
  completed: number
  /** The part of `completed` that ended after the last second in which any iterations were due. */
  late: number
  /** Iterations that were still in progress when the run ended. */
  cancelled: number
  /** How long an iteration takes on average if the target responds as fast as it can, including its pauses, ms. */
  minMs: number
}

/** When sending ends, in ms since the start of the run. Infinity if only a number of requests or a stop ends it. */
export function sendingEndMs(load: LoadPlan, stopAtMs: number | null): number {
  const planned = load.model === 'open' ? profileDuration(load.profile) : (load.durationMs ?? Infinity)
  return Math.min(planned, stopAtMs ?? Infinity)
}

/** For how long load has been sent since the end of the warm-up, ms. It is negative during the warm-up. */
export function sendingMsOf({ load, stopAtMs, atMs }: RateBasis): number {
  return Math.min(atMs, sendingEndMs(load, stopAtMs)) - load.warmupMs
}

/** Mean planned rate between two instants of the run, in iterations per second; null in the closed model. */
export function plannedRate(load: LoadPlan, stopAtMs: number | null, fromMs: number, toMs: number): number | null {
  if (load.model === 'closed') return null
  if (toMs <= fromMs) return 0
  const due = (ms: number): number => cumulative(load.profile, Math.min(ms, stopAtMs ?? Infinity))
  return ((due(toMs) - due(fromMs)) * 1000) / (toMs - fromMs)
}

/** Mean target rate of the run so far, from the end of the warm-up to the end of sending. */
export function targetRate({ load, stopAtMs, atMs }: RateBasis): number | null {
  return plannedRate(load, stopAtMs, load.warmupMs, Math.min(atMs, sendingEndMs(load, stopAtMs)))
}

/**
 * The rate at which iterations were really due; null in the closed model. It differs from the target rate with random
 * arrivals, and by rounding: 20 per minute for 10 s are 3.33 iterations, but only 3 are due.
 */
export function dueRate(basis: RateBasis): number | null {
  if (basis.load.model === 'closed') return null
  const sendingMs = sendingMsOf(basis)
  return sendingMs > 0 ? (basis.planned * 1000) / sendingMs : 0
}

/**
 * Returns the achieved rate of a run so far: iterations completed per second while load was being sent.
 *
 * Iterations that complete later do not count, so an overloaded target cannot catch up at the end. But iterations with
 * think time cannot all complete in time, even with a fast target. To allow for that, the duration is reduced: if 10 %
 * of the iterations cannot complete in time, it is reduced by 10 %. This also applies if these iterations are cancelled
 * by a stop or by `gracefulStop`.
 */
export function achievedRate(basis: RateBasis): number {
  const { load, atMs, ended, completed, cancelled, late, minMs } = basis
  if (load.model === 'closed') return atMs > load.warmupMs ? (completed * 1000) / (atMs - load.warmupMs) : 0
  const sendingMs = sendingMsOf(basis)
  if (sendingMs <= 0 || completed === 0) return 0
  const drainMs = atMs - load.warmupMs - sendingMs
  const usableMs = sendingMs * finishableShare(load, sendingMs, minMs)
  if (drainMs <= 0 && !(ended && cancelled > 0))
    return (completed * 1000) / (ended ? sendingMs : Math.max(usableMs, sendingMs / 2))
  const whileSending = usableMs > 0 ? (completed - late) / usableMs : Infinity
  const lowest = completed / (sendingMs + Math.max(0, drainMs - minMs))
  const highest = (completed + cancelled) / sendingMs
  return 1000 * Math.min(highest, Math.max(lowest, whileSending))
}

/** The share of the arrivals after the warm-up that were due early enough to be completed within `sendingMs`. */
function finishableShare({ profile, warmupMs }: OpenLoad, sendingMs: number, minMs: number): number {
  const dueWithin = (ms: number): number => cumulative(profile, warmupMs + ms) - cumulative(profile, warmupMs)
  const all = dueWithin(sendingMs)
  return all > 0 ? dueWithin(Math.max(0, sendingMs - minMs)) / all : 1
}
