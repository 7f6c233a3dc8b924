import { plotBox, type PlotBox } from '../../../shared/charts/plot-box.ts'
import { linearTicks } from '../../../shared/ticks.ts'
import type { Trend, TrendChange, TrendMetric, TrendRun } from '../../../shared/compare/trend.ts'

const INSET = { left: 62, right: 20, top: 14, bottom: 24 }
/** Width of a character below the axis, px. */
const CHARACTER = 6.5

/** The place of a run in the chart. */
export interface TrendMark {
  run: TrendRun
  x: number
  y: number
  /** Set if the figure became better or worse with this run. */
  change: TrendChange | null
  /** Whether it can be compared with the newest run. */
  present: boolean
}

export interface TrendPlot {
  box: PlotBox
  marks: TrendMark[]
  /** One polyline for each series of comparable runs. `present` is true for the series of the newest run. */
  lines: { points: string; present: boolean }[]
  levels: { y: number; value: number }[]
  /** Axis labels. Each release is labelled at its first run. Without releases, the first and last run show dates. */
  labels: { x: number; text: string; anchor: 'start' | 'middle' | 'end' }[]
}

/** Places the runs side by side at equal distances, regardless of when they took place. */
export function trendPlot(
  { runs, changes }: Trend,
  metric: TrendMetric,
  { width, height }: { width: number; height: number },
  dateOf: (run: TrendRun) => string,
): TrendPlot {
  const box = plotBox(width, height, INSET)
  const max = Math.max(...runs.map(({ values }) => values[metric] ?? 0), Number.MIN_VALUE) * 1.1
  const xOf = (place: number): number => box.left + (box.width * (place + 0.5)) / runs.length
  const yOf = (value: number): number => box.top + box.height * (1 - value / max)
  const newest = runs.findLast(({ series }) => series !== null)?.series
  const marks = runs.flatMap((run, place): TrendMark[] => {
    const value = run.values[metric]
    const change = changes.find((one) => one.metric === metric && one.since === run.id) ?? null
    return value === null ? [] : [{ run, x: xOf(place), y: yOf(value), change, present: run.series === newest }]
  })
  const lines = [...Map.groupBy(marks, ({ run }) => run.series)].flatMap(([series, own]) =>
    series === null
      ? []
      : [{ points: own.map(({ x, y }) => `${x.toFixed(1)},${y.toFixed(1)}`).join(' '), present: series === newest }],
  )
  return {
    box,
    marks,
    lines,
    levels: linearTicks(max, 3).map((value) => ({ y: yOf(value), value })),
    labels: labelsOf(runs, xOf, box, dateOf),
  }
}

function labelsOf(
  runs: readonly TrendRun[],
  xOf: (place: number) => number,
  box: PlotBox,
  dateOf: (run: TrendRun) => string,
): TrendPlot['labels'] {
  const [first, last] = [runs[0], runs.at(-1)]
  if (first === undefined || last === undefined) return []
  if (runs.every(({ release }) => release === null))
    return [
      { x: box.left, text: dateOf(first), anchor: 'start' },
      { x: box.left + box.width, text: dateOf(last), anchor: 'end' },
    ]
  let free = 0
  return runs.flatMap(({ release }, place) => {
    const half = ((release?.length ?? 0) * CHARACTER) / 2
    if (release === null || release === runs[place - 1]?.release || xOf(place) - half < free) return []
    free = xOf(place) + half + CHARACTER
    return [{ x: xOf(place), text: release, anchor: 'middle' as const }]
  })
}
