import { monitoredColumns } from '../../../shared/charts/columns.ts'
import { seriesRange } from '../../../shared/charts/series-charts.ts'
import { linearTicks } from '../../../shared/ticks.ts'
import { seriesTick } from '../../../shared/results/views/series-text.ts'
import type { SeriesUnit } from '../../../shared/task/signals.ts'
import { html, type Markup } from './markup.ts'
import { axes, linePath, type Plot } from './plot.ts'

export const SERIES_HEIGHT = 130

export interface DrawnSeries {
  /** A column of `PackedSeries`, and the length of its periods. */
  values: readonly (number | null)[]
  spanMs: number
  colour: string
  isLimit: boolean
}

/** The axes and lines of a chart with series of the target. */
export function seriesPlot(plot: Plot, id: string, unit: SeriesUnit, lines: readonly DrawnSeries[]): Markup {
  const { min, max } = seriesRange(unit, lines)
  const part = (value: number): number => (value - min) / (max - min)
  const ticks = new Set(linearTicks(max - min).flatMap((tick) => [tick, -tick]))
  const levels = [...ticks]
    .filter((tick) => tick >= min && tick <= max)
    .map((tick) => ({ part: part(tick), label: seriesTick(tick, unit) }))
  const paths = lines.map(({ values, spanMs, colour }) => {
    const points = values.map((value, i) => ({
      atMs: (i + 1) * spanMs,
      monitored: [value !== null && value <= max ? value : null],
    }))
    const { x, columns } = monitoredColumns(points, [0], spanMs)
    return html`<path class="line ${colour}" d="${linePath(plot, x, columns[0] ?? [], part)}"/>`
  })
  return html`${axes(plot, levels)}<g clip-path="url(#clip-${id})">${paths}</g>`
}

export function legend(entries: readonly { colour: string; name: string }[]): Markup {
  return html`<span class="flags">${entries.map(({ colour, name }) => html`<span><i class="key ${colour}" aria-hidden="true"></i>${name}</span>`)}</span>`
}
