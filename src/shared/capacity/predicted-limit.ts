import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { Summary } from '../results/summary.ts'
import { thresholdOf } from '../task/thresholds/threshold-parser.ts'
import { timeShare } from './level-result.ts'

/** Predicts the highest level that passes from measured ones. A prediction only chooses what is measured next. */

interface Measured {
  level: number
  summary: Summary
}

/** If an overload lowers the throughput to this share, it does not tell where the limit is. */
const COLLAPSED = 0.93
/** A target is saturated if it handles less than this share of what a level asks for. */
const SATURATED = 0.92
/** Waiting times are taken to grow with this power of the load. */
const STEEPNESS = 4

/**
 * @param summaries the latest result of each level.
 * @param held the highest level that has passed.
 * @param failed a level above it that has failed.
 */
export function predictedLimit(
  summaries: ReadonlyMap<number, Summary>,
  held: number,
  failed: number | null,
): number | undefined {
  const all = [...summaries].map(([level, summary]) => ({ level, summary })).sort((a, b) => b.level - a.level)
  const passed = all.filter(({ level }) => level <= held)
  const [low, lower] = passed
  const high = all.find(({ level }) => level === failed)
  if (low === undefined) return undefined
  if (high === undefined)
    return Math.min((lower && crossing(lower, low)) ?? Infinity, low.level / waitingShare(passed) ** (1 / STEEPNESS))
  const saturating = saturatingLevel(passed, high)
  const hasErrors = high.summary.ledger.failed > 0
  if (!(saturating > COLLAPSED * low.level)) return hasErrors ? undefined : crossing(low, high, Math.log)
  const isSaturated = (one: Measured): boolean => saturatingLevel(passed, one) <= SATURATED * one.level
  if (!hasErrors && !isSaturated(high) && !isSaturated(all[0]!)) return crossing(low, high)
  // Times that are near their limit already will reach it before the target is saturated.
  const room = 1 - waitingShare(passed) ** 2
  const from =
    low.level + room * Math.max(0, Math.min(saturating, (hasErrors ? 1 : SATURATED) * high.level) - low.level)
  // Beyond saturation, a rate builds an endless queue. But each further user adds the same waiting time (Little's law).
  return high.summary.run.model === 'open' ? from : crossing({ ...low, level: from }, high)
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
  const refused = errors.reduce((sum, { status, count }) => sum + (status > 0 ? count : 0), 0)
  return answered > 0 ? answered - refused : ledger.completed - ledger.failed
}
