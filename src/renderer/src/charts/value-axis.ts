import type { Column, RangePoint } from '../../../shared/charts/columns.ts'
import { heightOn, latencyScale } from '../../../shared/charts/latency-scale.ts'
import { seriesRange } from '../../../shared/charts/series-charts.ts'
import { signedTicks } from '../../../shared/ticks.ts'
import { timeTick } from '../../../shared/format.ts'
import { seriesTick } from '../../../shared/results/views/series-text.ts'
import type { SeriesUnit } from '../../../shared/task/signals.ts'

/** The vertical axis of a chart that is drawn as SVG. */
export interface ValueAxis {
  ticks: number[]
  label: (value: number) => string
  /** From 0 at the bottom to 1 at the top. */
  heightOf: (value: number) => number
}

/** Logarithmic. If there are more than `maxTicks` ticks, only the powers of ten remain. */
export function latencyAxis(points: readonly RangePoint[], maxTicks = Infinity): ValueAxis {
  const scale = latencyScale(points, 'log', [])
  const ticks = scale.ticks.filter((ms) => scale.ticks.length <= maxTicks || Number.isInteger(Math.log10(ms)))
  return { ticks, label: timeTick, heightOf: (ms) => heightOn(scale, ms) }
}

export function seriesAxis(unit: SeriesUnit, values: Column): ValueAxis {
  const { min, max } = seriesRange(unit, [{ isLimit: false, values }])
  return {
    ticks: signedTicks(min, max),
    label: (value) => seriesTick(value, unit),
    heightOf: (value) => (value - min) / (max - min),
  }
}
