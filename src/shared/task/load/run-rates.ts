import { cumulative, peakUsers, profileDuration, type LoadPlan, type OpenLoad } from './load.ts'
import { STANDARD_ERRORS, type DurationTrend } from './duration-trend.ts'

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
  /** Iterations completed between the end of the warm-up and `atMs`, with a response to each request. */
  answered: number
  /** Closed model: the part of `answered` that began in the warm-up. */
  carriedOver?: number
  /** Iterations that were dropped, lost, or failed for lack of a response. */
  missed: number
  /** The failed iterations with several requests, as long as none has succeeded. They may have skipped steps. */
  endedEarly?: number
  /** The durations of the answered iterations. Null if there are none. */
  trend: DurationTrend | null
  /** The part of `answered` that ended after the last second in which any iterations were due. */
  late: number
  /** Iterations that were still in progress when the run ended. */
  cancelled: number
  /** Iterations that the end of the load has cut short or kept from beginning, and those of them that a rate limit held. */
  unfinished?: { all: number; held: number }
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
  if (sendingMs <= 0) return 0
  return ((basis.load.isSteady ? dueToEnd(basis, sendingMs) : basis.planned) * 1000) / sendingMs
}

/**
 * Returns the achieved rate of a run so far: iterations answered per second while load was being sent.
 *
 * Iterations that complete later do not count, so an overloaded target cannot catch up at the end. But iterations with
 * think time cannot all complete in time, even with a fast target. To allow for that, the duration is reduced: if 10 %
 * of the iterations cannot complete in time, it is reduced by 10 %. This also applies if these iterations are cancelled
 * by a stop or by `gracefulStop`.
 */
export function achievedRate(basis: RateBasis): number {
  return Math.min(answeredRate(basis), rateThroughLimits(basis))
}

/** An iteration that a rate limit has held until the end may count as answered, but the limit has not let it through. */
function rateThroughLimits(basis: RateBasis): number {
  const { planned, missed, unfinished: { all, held } = { all: 0, held: 0 } } = basis
  const due = dueRate(basis)
  if (due === null || held === 0) return Infinity
  const finished = Math.max(0, planned - missed - all)
  return (due * finished) / (finished + missed + held)
}

function answeredRate(counted: RateBasis): number {
  const basis = { ...counted, late: lateOf(counted) }
  const { load, atMs, ended, planned, answered, missed, cancelled, late } = basis
  // Visits that reach over both ends of the measurement would count twice.
  const begun = (basis.carriedOver ?? 0) > 0 ? begunRate(basis) : undefined
  if (begun !== undefined) return begun
  if (load.model === 'closed') return atMs > load.warmupMs ? (answered * 1000) / (atMs - load.warmupMs) : 0
  const sendingMs = sendingMsOf(basis)
  if (sendingMs <= 0 || answered === 0) return 0
  if (load.isSteady) return (1000 * answered) / sendingMs
  const lowest = rateByFastest(basis, load, sendingMs)
  const share = shareWithoutBacklog(basis, load, sendingMs)
  if (share === null) return lowest
  const possible = ended ? answered + cancelled : planned - missed
  const handled = share > 0 ? Math.min(possible, (answered - late) / share) : possible
  return Math.max(lowest, (handled * 1000) / sendingMs)
}

/**
 * The rate at which the virtual users of an ended run began their iterations, but no more than they could keep up.
 * Undefined for other runs.
 */
export function begunRate(basis: RateBasis): number | undefined {
  const { load, ended, trend, minMs, carriedOver = 0 } = basis
  const answered = basis.answered - carriedOver
  const sendingMs = sendingMsOf(basis)
  if (load.model === 'open' || !ended || sendingMs <= 0 || answered === 0) return undefined
  return 1000 * Math.min(answered / sendingMs, peakUsers(load) / (trend?.meanMs ?? minMs))
}

/**
 * The iterations that should have ended in a period in the middle of a run: as many as were due to begin. But the number
 * of those in progress varies by chance, and a difference of that size is not held against the target.
 */
function dueToEnd({ planned, answered, missed, minMs, trend }: RateBasis, ms: number): number {
  // Growing durations include a backlog, which is no chance.
  const inProgress = (planned * (trend === null || trend.slope > 0 ? minMs : trend.meanMs)) / ms
  const ended = answered + missed
  return ended > 0 && Math.abs(planned - ended) <= 2 + STANDARD_ERRORS * Math.sqrt(inProgress) ? ended : planned
}

/**
 * The iterations answered after sending had ended. They are counted by whole seconds, so a backlog that is worked off in
 * the rest of the last second, as after a stop, is estimated from the growth of the durations.
 */
function lateOf(basis: RateBasis): number {
  const { load, trend, ended, answered, cancelled, late } = basis
  const sendingMs = sendingMsOf(basis)
  const endMs = load.warmupMs + sendingMs
  if (load.model === 'closed' || !ended || endMs % 1000 === 0 || trend === null || trend.slope <= 0) return late
  const lastInTimeMs = (trend.meanMs + trend.slope * (endMs - trend.meanDueMs)) / (1 + trend.slope)
  return Math.max(late, answered - (answered + cancelled) * finishableShare(load, sendingMs, lastInTimeMs))
}

/** True while all iterations are still in progress, except a few that a failure has ended. They may just be long. */
export function isRateUnknown({
  ended,
  planned,
  answered,
  missed,
  cancelled,
  stopAtMs,
  endedEarly = 0,
}: RateBasis): boolean {
  if (endedEarly > 0 && answered + missed <= endedEarly && endedEarly < planned / 2)
    return !ended || (stopAtMs !== null && cancelled > 0)
  return !ended && answered === 0 && missed === 0
}

/** The achieved rate if all the time beyond that of the fastest iteration was spent in a queue. */
function rateByFastest(basis: RateBasis, load: OpenLoad, sendingMs: number): number {
  const { atMs, ended, answered, cancelled, late, minMs } = basis
  const drainMs = atMs - load.warmupMs - sendingMs
  const usableMs = sendingMs * finishableShare(load, sendingMs, minMs)
  if (drainMs <= 0 && !(ended && cancelled > 0))
    return (answered * 1000) / (ended ? sendingMs : Math.max(usableMs, sendingMs / 2))
  const whileSending = usableMs > 0 ? (answered - late) / usableMs : Infinity
  const lowest = answered / (sendingMs + Math.max(0, drainMs - minMs))
  const highest = (answered + cancelled) / sendingMs
  return 1000 * Math.min(highest, Math.max(lowest, whileSending))
}

/** If durations grow and more than this share of the iterations is missed, a queue has overflowed. */
const OVERFLOW_SHARE = 0.01

/**
 * The share of the iterations that would have ended while load was being sent if no backlog had built up; null if that
 * cannot be estimated. This tells a slow target from a saturated one. A backlog shows in two ways: durations change
 * during the run, or more iterations are left at the end than their mean duration explains (Little's law).
 */
function shareWithoutBacklog(basis: RateBasis, load: OpenLoad, sendingMs: number): number | null {
  const { trend, ended, planned, answered, missed, cancelled, late, minMs } = basis
  if (trend === null) return null
  const { meanMs, deviationMs, meanDueMs, slope } = trend
  const isRunTooShort = meanMs - minMs > sendingMs
  if (isRunTooShort || (slope > 0 && missed > OVERFLOW_SHARE * planned)) return null
  const shareAt = (ms: number): number => finishableShare(load, sendingMs, Math.max(0, ms))
  // Durations fall if a saturated target serves the newest requests first.
  const byTrend = shareAt(meanMs - Math.abs(slope) * (meanDueMs - load.warmupMs))
  // The slowest iterations have not ended, so the mean is too low, and durations seem to fall.
  if (!ended || cancelled > 0) return slope > 0 ? byTrend : shareAt(meanMs + 2 * deviationMs)
  const expectedLate = answered * (1 - shareAt(meanMs))
  const excess = late - expectedLate
  if (slope === 0 && excess <= STANDARD_ERRORS * Math.sqrt(expectedLate)) return 1 - late / answered
  // Half of a steadily growing backlog is part of the mean duration, and the other half is the excess.
  return Math.max(byTrend, 1 - (expectedLate - excess) / answered)
}

/** The share of the arrivals after the warm-up that were due early enough to be completed within `sendingMs`. */
function finishableShare({ profile, warmupMs }: OpenLoad, sendingMs: number, minMs: number): number {
  const dueWithin = (ms: number): number => cumulative(profile, warmupMs + ms) - cumulative(profile, warmupMs)
  const all = dueWithin(sendingMs)
  return all > 0 ? dueWithin(Math.max(0, sendingMs - minMs)) / all : 1
}
