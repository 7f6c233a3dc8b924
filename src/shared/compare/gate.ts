import type { Summary } from '../results/summary.ts'
import { compareRuns } from './compare.ts'
import type { ComparedMetric, Comparison } from './comparison.ts'
import { timingOf } from './metrics.ts'
import { partKey } from './part-name.ts'

/** `cannot-tell`: nothing is worse, but the times of most of the test could not be judged. */
export type GateResult = 'worse' | 'not-worse' | 'cannot-tell' | 'not-comparable'

/** What a comparison with a baseline means for `--fail-on worse`. */
export function gateResultOf(comparison: Comparison): GateResult {
  const { verdict, runs } = comparison
  if (verdict === 'worse' || verdict === 'not-comparable') return verdict
  return runs.every((_, run) => run === 0 || isMostlyJudged(comparison, run)) ? 'not-worse' : 'cannot-tell'
}

/**
 * Whether it is the fault of the baseline that the gate cannot tell, so that another run would not help. That is so if
 * not even an exact copy could be judged, or if only the baseline is unsteady. If both runs are, they may share a ramp.
 */
export function isWeakBaseline(baseline: Summary, run: Summary): boolean {
  return !canJudge(baseline, baseline) || (!isSteady(baseline) && isSteady(run))
}

/** Compares a run with a longer copy. One of the same length is paired second by second, which hides all variation. */
function isSteady(run: Summary): boolean {
  return canJudge(run, { ...run, points: [...run.points, ...run.points] })
}

function canJudge(...runs: [Summary, Summary]): boolean {
  return gateResultOf(compareRuns(runs.map((summary) => ({ summary, spec: null })))) !== 'cannot-tell'
}

/**
 * Whether the run was judged as a whole, or each of its scenarios, or else the steps and scenarios that have most of its
 * requests. Among many parts, one is often judged by chance, and says nothing about the others.
 */
function isMostlyJudged({ metrics, scenarios = [], steps = [], stepResults }: Comparison, run: number): boolean {
  const isJudged = (part: { metrics: readonly ComparedMetric[] }): boolean => hasJudged(part.metrics, run)
  if (isJudged({ metrics }) || (scenarios.length > 0 && scenarios.every(isJudged))) return true
  const judgedScenarios = new Set<string | undefined>(scenarios.filter(isJudged).map(({ name }) => name))
  const judgedSteps = new Set(steps.filter(isJudged).map(partKey))
  let balance = 0
  // A transaction would count the requests of its steps again.
  for (const row of stepResults?.[run] ?? [])
    if (!row.transaction)
      balance += judgedScenarios.has(row.scenario) || judgedSteps.has(partKey(row)) ? row.count : -row.count
  return balance > 0
}

/** Other times count too, because users who hold connections get few responses, but many messages. */
function hasJudged(metrics: readonly ComparedMetric[], run: number): boolean {
  return metrics.some(
    ({ metric, unit, figures }) =>
      (unit === 'ms' || timingOf(metric) !== null) && (figures[run]?.verdict ?? 'not-judged') !== 'not-judged',
  )
}
