import type { ComparedFigure, ComparedMetric, Comparison } from './comparison.ts'
import { shareOf, timingOf, type Metric, type RowMetric } from './metrics.ts'
import type { PartName } from './part-name.ts'

/** Finds what a comparison leaves open, so that it is not reported as unchanged. */

export type ComparedParts = Pick<Comparison, 'metrics' | 'scenarios' | 'steps'>
export type ComparedPart = PartName & { metrics: readonly ComparedMetric[] }

/** A difference of the error shares that deserves a mention even if it cannot be judged. */
export const MANY_ERRORS = 0.05

/** The whole run, its scenarios and its steps. */
export function comparedParts({ metrics, scenarios = [], steps = [] }: ComparedParts): ComparedPart[] {
  return [{ metrics }, ...scenarios.map(({ name, metrics }) => ({ scenario: name, metrics })), ...steps]
}

/** Whether a response time was judged for each of the later runs. */
export function hasJudgedTime({ metrics }: ComparedPart): boolean {
  const times = metrics.filter(({ unit, metric }) => unit === 'ms' && timingOf(metric) === null)
  return (times[0]?.figures ?? []).every(
    (_, run) => run === 0 || times.some(({ figures }) => figures[run]?.verdict !== 'not-judged'),
  )
}

/**
 * Whether a figure without a verdict may hide a large change. The highest percentiles are left out: nearly every run
 * has too few responses for them, and they often double by chance.
 */
export function isInDoubt(
  part: PartName,
  metric: RowMetric,
  { verdict, change, unsteady, unrated }: ComparedFigure,
): boolean {
  if (verdict !== 'not-judged' || change === null || unrated === true) return false
  if (unsteady === true) return true
  if (metric === 'errors') return Math.abs(change) > MANY_ERRORS
  const share = shareOf(timingOf(metric)?.stat ?? (metric as Metric)) ?? 1
  return share <= (part.step === undefined ? 0.99 : 0.95) && (change > 1 || change < -0.5)
}

export function mayHaveChanged(part: ComparedPart): boolean {
  return part.metrics.some(({ metric, figures }) => figures.some((figure) => isInDoubt(part, metric, figure)))
}

export function isUndecided(part: ComparedPart): boolean {
  return !hasJudgedTime(part) || mayHaveChanged(part)
}

/** See `cannotTell` in {@link Comparison}. */
export function cannotTellOf(compared: ComparedParts): Pick<Comparison, 'cannotTell'> {
  const parts = comparedParts(compared)
  if (!parts.some(hasJudgedTime)) return { cannotTell: 'all' }
  return parts.some(isUndecided) ? { cannotTell: 'some' } : {}
}

/** The verdict to show to users. Unlike `verdict`, it is `within-noise` only if nothing is left open. */
export function shownVerdict({ verdict, cannotTell }: Comparison): Comparison['verdict'] | 'cannot-tell' {
  return (verdict === 'within-noise' || verdict === 'tolerated') && cannotTell !== undefined ? 'cannot-tell' : verdict
}
