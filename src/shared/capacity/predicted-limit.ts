import { isLoss, isReported } from '../results/counting/totals/error-causes.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { StepResult, Summary } from '../results/summary.ts'
import { thresholdOf } from '../task/thresholds/threshold-parser.ts'
import { answersIn } from './falling-behind.ts'
import { stepsOf, timeShare } from './level-result.ts'

/** Predicts the highest level that passes from measured ones. A prediction chooses what is measured next. */

interface Measured {
  level: number
  summary: Summary
}

/** If an overload lowers the throughput to this share, it does not tell where the limit is. */
const COLLAPSED = 0.88
/** A target is saturated if it handles less than this share of what a level asks for. */
const SATURATED = 0.92
/** Waiting times are taken to grow with this power of the load. */
const STEEPNESS = 4
/** An answer stays below the limit by `least`, and by up to `most` more: `standardErrors` of a measured throughput. */
const MARGIN = { least: 0.035, standardErrors: 1.2, most: 0.15 }
/** What the chance of arriving together adds to the spread, if a target fails before it is saturated. */
const SPREAD_OF_ARRIVALS = 2
/** The speed of a target also drifts, so more responses than these make a measurement no more exact. */
const MOST_RESPONSES = 600
/** Up to this share of a level that has failed, queues add little to the spread of the times. */
const UNQUEUED = 0.75

/**
 * @param summaries the latest result of each level.
 * @param held the highest level that has passed.
 * @param failed a level above it that has failed.
 * @param isBehind the target has fallen behind that level.
 */
export function predictedLimit(
  summaries: ReadonlyMap<number, Summary>,
  held: number,
  failed: number | null,
  isBehind = false,
): number | undefined {
  const all = highestFirst(summaries)
  const passed = all.filter(({ level }) => level <= held)
  const [low, lower] = passed
  const high = all.find(({ level }) => level === failed)
  if (low === undefined) return undefined
  if (high === undefined)
    return Math.min((lower && crossing(lower, low)) ?? Infinity, low.level / waitingShare(passed) ** (1 / STEEPNESS))
  const saturating = saturatingLevel(passed, high)
  const hasErrors = high.summary.ledger.failed > 0
  const isExhausted = hasErrors || isBehind
  if (!(saturating > COLLAPSED * low.level)) return isExhausted ? undefined : crossing(low, high, Math.log)
  // What a target handles when it is exhausted is all that it can keep up. A higher level has passed on its reserves.
  const overloads = hasErrors ? all.filter(({ level }) => level >= high.level) : [high]
  const lasting = Math.min(
    ...overloads.map((one) => levelAfterBurst(passed, one)).filter((level) => level > COLLAPSED * low.level),
  )
  if (isExhausted && lasting < low.level) return lasting
  const isSaturated = (one: Measured): boolean => saturatingLevel(passed, one) <= SATURATED * one.level
  if (!isExhausted && !isSaturated(high) && !isSaturated(all[0]!)) return crossing(low, high)
  // Times that are near their limit already will reach it before the target is saturated.
  const room = 1 - waitingShare(passed) ** 2
  // Where chance decides, a level well above the limit can still get nearly all the throughput that it asks for.
  const nearest = isExhausted && !failsByChance(high.summary, isBehind) ? 0.98 : SATURATED
  const from = low.level + room * Math.max(0, Math.min(lasting, nearest * high.level) - low.level)
  // Beyond saturation, a rate builds an endless queue. But each further user adds the same waiting time (Little's law).
  return high.summary.run.model === 'open' || isBehind ? from : crossing({ ...low, level: from }, high)
}

/**
 * The factor by which an answer stays below the limit. A level just above the limit can pass one measurement by chance,
 * and that chance grows with the spread of the response times, and falls with their number.
 * @param holdMs the shortest full measurement.
 */
export function safetyMargin(
  summaries: ReadonlyMap<number, Summary>,
  held: number,
  failed: number,
  { holdMs, isBehind }: { holdMs: number; isBehind: boolean },
): number {
  const all = highestFirst(summaries)
  const upTo = (most: number): Measured[] => all.filter(({ level }) => level <= most)
  const ofTimes = spreadOf(upTo(Math.max(Math.min(held, UNQUEUED * failed), all.at(-1)!.level)))
  // If the target cannot handle that much anyway, no chance is needed to explain the failure.
  const isTooMuch = saturatingLevel(upTo(held), all[0]!) <= Math.min(failed, SATURATED * all[0]!.level)
  const ofArrivals = !isTooMuch && failsByChance(summaries.get(failed)!, isBehind) ? SPREAD_OF_ARRIVALS : 0
  // A queue grows with the square of the spread (Kingman's formula), which matters if that is large.
  const spread = Math.max(ofTimes, ofTimes ** 2 / 2) + ofArrivals
  const summary = summaries.get(held)!
  const responses = Math.min(MOST_RESPONSES, answersIn(summary) * Math.max(1, holdMs / summary.run.durationMs))
  return 1 + MARGIN.least + Math.min(MARGIN.most, (MARGIN.standardErrors * spread) / Math.sqrt(responses) || 0)
}

function highestFirst(summaries: ReadonlyMap<number, Summary>): Measured[] {
  return [...summaries].map(([level, summary]) => ({ level, summary })).sort((a, b) => b.level - a.level)
}

/** Whether a level has failed by what hits the requests of those visits that happen to arrive together. */
function failsByChance(summary: Summary, isBehind: boolean): boolean {
  const hasUsers = summary.run.model === 'closed'
  return summary.ledger.failed > 0 ? hasUsers || stepsOf(summary).length > 1 : hasUsers && isBehind
}

/** How far the slow responses of a step are above its median, as a multiple of it. The mean of all requests. */
function spreadOf(levels: readonly Measured[]): number {
  const steps = levels.flatMap(({ summary }) => stepsOf(summary)).filter(({ transaction }) => !transaction)
  const sum = (of: (step: StepResult) => number): number => steps.reduce((all, one) => all + one.requests * of(one), 0)
  return sum(({ responseTime: { p50, p95 } }) => (p50 && p95 ? p95 / p50 - 1 : 0)) / sum(() => 1)
}

/** How far the times of the highest level have risen from those of an idle target to their limit, 0–1. */
function waitingShare(passed: readonly Measured[]): number {
  const { summary } = passed[0]!
  const share = timeShare(summary)
  const { min, p95 } = summary.responseTime
  // The first level can only be compared with its own fastest response.
  const idleShare =
    passed.length === 1 ? (share * (min ?? 0)) / (p95 || 1) : Math.min(...passed.map((one) => timeShare(one.summary)))
  return Math.max(0, (share - idleShare) / (1 - idleShare) || 0)
}

/** The level that asks for just the throughput that the target has reached under overload. */
function saturatingLevel(passed: readonly Measured[], { summary }: Measured): number {
  const sum = (of: (one: Measured) => number): number => passed.reduce((total, one) => total + of(one), 0)
  const perLevel = sum((one) => successesOf(one.summary)) / sum((one) => one.level * one.summary.run.durationMs)
  return successesOf(summary) / summary.run.durationMs / perLevel
}

/** The same from the first error on. Until then, a rate limit may have passed the whole level as a burst. */
function levelAfterBurst(passed: readonly Measured[], overload: Measured): number {
  const { level, summary } = overload
  const saturating = saturatingLevel(passed, overload)
  const before = Math.min(...summary.errors.map(({ firstAtMs }) => firstAtMs)) / summary.run.durationMs
  return before < 1 && !failsByChance(summary, false) ? (saturating - before * level) / (1 - before) : saturating
}

/** Where the first threshold is missed, on straight lines through the values of two levels. */
function crossing(low: Measured, high: Measured, scale = (value: number): number => value): number | undefined {
  const before = allThresholds(low.summary)
  const levels = allThresholds(high.summary).flatMap((result, i) => {
    const [from, to, limit] = [before[i]?.value ?? null, result.value, thresholdOf(result)?.limit]
    if (from === null || to === null || limit === undefined) return []
    const part = (scale(limit) - scale(from)) / (scale(to) - scale(from))
    return part >= 0 ? low.level + part * (high.level - low.level) : []
  })
  const lowest = Math.min(...levels)
  return Number.isFinite(lowest) ? lowest : undefined
}

/** Successful requests. Whole visits would say less, because one error ends a visit. */
function successesOf({ statusCodes, ledger, errors }: Summary): number {
  const answered = Object.values(statusCodes).reduce((sum, count) => sum + count, 0)
  const refused = errors.reduce(
    (sum, one) => sum + (one.status > 0 || (isReported(one) && !isLoss(one)) ? one.count : 0),
    0,
  )
  return answered > 0 ? answered - refused : ledger.completed - ledger.failed
}
