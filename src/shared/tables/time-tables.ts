import { count, latency, percent, plainNumber, rateShort } from '../format.ts'
import { namedInThresholds, OTHER_NAMES } from '../results/counting/totals/found-names.ts'
import { ITERATION_DURATION } from '../results/counting/figures/iterations.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { MetricResult, SummaryWithoutPoints } from '../results/summary.ts'
import { mostImportant } from '../results/views/long-lists.ts'
import { headsAndRows, timeCell, timeColumns, type Reader, type Table, type TableSource } from './table.ts'

/** The tables of times, and of the metrics that a script measures. */

const PERCENTILES = ['min', 'mean', 'p50', 'p75', 'p90', 'p95', 'p99', 'p99.9', 'p99.99', 'max'] as const

/** It has no short form: the terminal and Markdown show the main percentiles beside those of the baseline. */
export function percentileTable({ figures }: TableSource, { words, isShort }: Reader): Table | null {
  if (figures === undefined || isShort) return null
  return {
    id: 'percentiles',
    title: words('times.title'),
    ...headsAndRows(PERCENTILES, [
      [
        words('times.percentile'),
        (stat) => ({ text: stat === 'min' || stat === 'mean' ? words(`times.${stat}`) : stat }),
      ],
      [words('times.response'), (stat) => timeCell(figures.responseTime[stat])],
      [words('times.service'), (stat) => timeCell(figures.serviceTime[stat])],
      [words('times.lag'), (stat) => timeCell(figures.scheduleLag[stat])],
    ]),
  }
}

const CONNECTING = ['dns', 'connect', 'tls'] as const
/** The short form has the phases only if one of those that open a connection takes this long (p95). */
const SLOW_CONNECTING_MS = 100

export function phaseTable({ figures }: TableSource, { words, isShort }: Reader): Table | null {
  if (figures === undefined) return null
  const { phases } = figures
  if (isShort && CONNECTING.every((phase) => (phases[phase].p95 ?? 0) < SLOW_CONNECTING_MS)) return null
  const seen = [...CONNECTING, 'firstByte' as const].filter((phase) => phases[phase].p50 !== null)
  return {
    id: 'phases',
    title: words('phases.title'),
    ...headsAndRows(seen, [
      [words('phases.phase'), (phase) => ({ text: words(`phases.${phase}`) })],
      ...timeColumns((phase: (typeof seen)[number]) => phases[phase]),
    ]),
  }
}

export function metricTable({ metrics = [], summary }: TableSource, { words, isShort }: Reader): Table {
  const isNamed = isShort && summary !== undefined ? namesThatStay(summary) : null
  const shown =
    isNamed === null
      ? metrics
      : mostImportant(metrics, (one, other) => Number(isNamed(other.name)) - Number(isNamed(one.name)))
  return {
    id: 'metrics',
    title: words('metrics.title'),
    ...headsAndRows(shown, [
      [words('metrics.metric'), ({ name }) => ({ text: name })],
      [words('metrics.result'), (metric) => ({ text: metricText(metric) })],
    ]),
    leftOut: metrics.length - shown.length,
  }
}

/** In a list that is cut, what a threshold names stays visible, and so do the rows that add up further names. */
export function namesThatStay(summary: SummaryWithoutPoints): (name: string) => boolean {
  const thresholds = allThresholds(summary).map(({ expression }) => expression)
  const named = new Set([...namedInThresholds({ thresholds }), ...Object.values(OTHER_NAMES), ITERATION_DURATION.name])
  return (name) => named.has(name)
}

/** The same in every language. */
export function metricText(metric: MetricResult): string {
  switch (metric.type) {
    case 'counter':
      return `${plainNumber(metric.count)} (${rateShort(metric.perSecond)}/s)`
    case 'gauge':
      return `${plainNumber(metric.value)} (${plainNumber(metric.min)} – ${plainNumber(metric.max)})`
    case 'rate':
      return `${percent(metric.total === 0 ? null : metric.passed / metric.total)} (${count(metric.passed)} / ${count(metric.total)})`
    case 'trend': {
      const shown = metric.unit === 'ms' ? latency : plainNumber
      return (['mean', 'p50', 'p95', 'p99', 'max'] as const).map((name) => `${name} ${shown(metric[name])}`).join('  ')
    }
  }
}
