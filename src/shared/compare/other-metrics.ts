import type { MetricResult, Summary } from '../results/summary.ts'
import { isOfK6 } from '../task/thresholds/k6-metrics.ts'
import type { ComparedFigure, ComparedMetric } from './comparison.ts'
import { notJudged } from './judge.ts'
import { HELD_METRICS, type RowMetric } from './metrics.ts'
import { answerTokens } from './obstacles.ts'

type Other = Exclude<MetricResult, { type: 'trend' }>

/**
 * Rows for the custom counters, rates and gauges of runs without scenarios, or of the same scenario of each run. One
 * number does not show how much of a change is noise, so they are not judged.
 */
export function compareOtherMetrics(summaries: readonly Summary[]): ComparedMetric[] {
  if (summaries.some(({ scenarios }) => scenarios !== undefined)) return []
  const runs = summaries.map(
    ({ metrics = [] }) =>
      new Map(
        metrics
          .filter((one): one is Other => one.type !== 'trend' && !isOfK6(one.name) && one.lacks === undefined)
          .map((one) => [`${one.type}.${one.name}.value` as const, one]),
      ),
  )
  return [...new Map(runs.flatMap((run) => [...run]))].map(([metric, { type }]) =>
    unratedRow(
      metric,
      type === 'rate' ? 'share' : '',
      runs.map((run) => valueOf(run.get(metric))),
    ),
  )
}

const OF_HELD = {
  openConnections: 'mostOpen',
  lostConnections: 'lost',
  messagesPerSecond: 'messagesPerSecond',
} as const

/** The row for the length of answers, which depends on the prompts as much as on the target. */
export function compareAnswers(runs: readonly Pick<Summary, 'stream'>[]): ComparedMetric[] {
  const lengths = runs.map(answerTokens)
  return lengths.every((one) => one === null) ? [] : [unratedRow('answerTokens', '', lengths)]
}

/** Rows for held connections. Losses are judged as part of the errors. */
export function compareHeld(summaries: readonly Summary[]): ComparedMetric[] {
  const runs = summaries.map(({ stream }) => stream?.held)
  if (runs.every((held) => held === undefined)) return []
  return HELD_METRICS.map((metric) =>
    unratedRow(
      metric,
      '',
      runs.map((held) => held?.[OF_HELD[metric]] ?? null),
    ),
  )
}

function unratedRow(metric: RowMetric, unit: 'share' | '', values: readonly (number | null)[]): ComparedMetric {
  const [base = null] = values
  const figures = values.map((value, i): ComparedFigure => {
    if (i === 0 || base === null || value === null) return notJudged(value)
    const change = unit === 'share' ? value - base : base > 0 && value >= 0 ? value / base - 1 : null
    return { ...notJudged(value, change), unrated: true }
  })
  return { metric, unit, figures }
}

function valueOf(metric: Other | undefined): number | null {
  if (metric === undefined) return null
  if (metric.type === 'rate') return metric.total === 0 ? null : metric.passed / metric.total
  return metric.type === 'counter' ? metric.count : metric.value
}
