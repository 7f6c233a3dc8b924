import type { Summary } from '../results/summary.ts'
import { compareRuns } from './compare.ts'
import type { ComparedMetric, Comparison } from './comparison.ts'
import { timingOf, type RowMetric } from './metrics.ts'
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
  const judgedScenarios = new Set<string | undefined>(
    scenarios
      .filter((one) =>
        isJudgedWhole(
          one.metrics,
          run,
          steps.some(({ scenario }) => scenario === one.name),
        ),
      )
      .map(({ name }) => name),
  )
  if (isJudgedWhole(metrics, run, steps.length + scenarios.length > 0)) return true
  if (scenarios.length > 0 && judgedScenarios.size === scenarios.length) return true
  const judgedSteps = new Set(steps.filter((step) => hasJudged(step.metrics, run)).map(partKey))
  let balance = 0
  // A transaction would count the requests of its steps again.
  for (const row of stepResults?.[run] ?? [])
    if (!row.transaction)
      balance += judgedScenarios.has(row.scenario) || judgedSteps.has(partKey(row)) ? row.count : -row.count
  return balance > 0
}

/** The figures that describe most of a run. The highest percentiles are often unsteady in a sound one. */
const MAIN_FIGURES: readonly RowMetric[] = ['rate', 'p50', 'p75', 'p90']

/** The median of several parts does not speak for them if other main figures are too unsteady to be judged. */
function isJudgedWhole(metrics: readonly ComparedMetric[], run: number, hasParts: boolean): boolean {
  const isUnsteady = metrics.some(({ metric, figures }) => MAIN_FIGURES.includes(metric) && figures[run]?.unsteady)
  return hasJudged(hasParts && isUnsteady ? metrics.filter(({ metric }) => timingOf(metric) !== null) : metrics, run)
}

/** Other times count too, because users who hold connections get few responses, but many messages. */
function hasJudged(metrics: readonly ComparedMetric[], run: number): boolean {
  return metrics.some(
    ({ metric, unit, figures }) =>
      (unit === 'ms' || timingOf(metric) !== null) && (figures[run]?.verdict ?? 'not-judged') !== 'not-judged',
  )
}
