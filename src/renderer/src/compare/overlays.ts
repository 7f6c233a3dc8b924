import { latencyColumns, monitoredColumns, type Column } from '../../../shared/charts/columns.ts'
import { pointAt } from '../../../shared/charts/plot-box.ts'
import { widePoints } from '../../../shared/charts/wide-points.ts'
import type { ComparedSeries } from '../../../shared/compare/series.ts'
import { timingText } from '../../../shared/results/views/merged-times.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { seriesValue } from '../../../shared/results/views/series-text.ts'
import { MAX_COLUMNS } from '../charts/run-charts.ts'
import { latencyAxis, seriesAxis, type ValueAxis } from '../charts/value-axis.ts'

/** One figure of all compared runs over time. */
export interface Overlay {
  /** One for each run. */
  lines: { x: number[]; values: Column; textAt: (atMs: number) => string }[]
  axis: ValueAxis
  toMs: number
}

type Runs = readonly (readonly Point[])[]

export function latencyOverlay(runs: Runs, stat: 'p50' | 'p99'): Overlay {
  const range = { fromMs: 0, toMs: endOf(runs) }
  const lines = runs.map((seconds) => {
    const { points, spanMs } = widePoints(seconds, { range })
    const { x, columns } = latencyColumns(points, spanMs, MAX_COLUMNS)
    const textAt = (atMs: number): string => {
      const second = secondAt(seconds, atMs)
      const point = second && points.find((one) => one.atMs >= second.atMs)
      return timingText({ ms: point?.[stat] ?? null, isEstimate: point?.estimates?.includes(stat) === true })
    }
    return { x, values: columns[stat], textAt }
  })
  return {
    lines,
    axis: latencyAxis(runs.flat().map((point) => ({ p50: point.p50, max: point[stat] }))),
    toMs: endOf(runs),
  }
}

export function seriesOverlay(runs: Runs, series: ComparedSeries, language: Language): Overlay {
  const lines = runs.map((points, run) => {
    const index = series.runs[run]?.index
    if (index === undefined) return { x: [], values: [], textAt: () => seriesValue(null, series.unit) }
    const { x, columns } = monitoredColumns(points, [index], 1000, MAX_COLUMNS)
    const textAt = (atMs: number): string =>
      seriesValue(secondAt(points, atMs)?.monitored?.[index], series.unit, language)
    return { x, values: columns[index] ?? [], textAt }
  })
  return {
    lines,
    axis: seriesAxis(
      series.unit,
      lines.flatMap(({ values }) => values),
    ),
    toMs: endOf(runs),
  }
}

/** Null if the run has no such second, for example because it was shorter. */
function secondAt(points: readonly Point[], atMs: number): Point | null {
  const nearest = pointAt(points, atMs)
  return nearest !== null && Math.abs(nearest.atMs - atMs) < 1000 ? nearest : null
}

function endOf(runs: Runs): number {
  return Math.max(...runs.map((points) => points.at(-1)?.atMs ?? 0), 2000)
}
