import { latencyRange, type RangePoint } from './columns.ts'
import { decadeTicks, decadesAround, linearTicks } from '../ticks.ts'

/** The vertical axis of latency charts, ms. */
export interface LatencyScale {
  log: boolean
  min: number
  max: number
  ticks: number[]
}

/** The axis shared by the percentile chart and the heat map. `thresholds` (ms) are always within its range. */
export function latencyScale(
  points: readonly RangePoint[],
  kind: 'log' | 'linear',
  thresholds: readonly number[],
): LatencyScale {
  const found = latencyRange(points) ?? { low: 1, high: 1000 }
  const low = Math.min(found.low, ...thresholds)
  // Leaves room for the label above the line of a threshold.
  const high = Math.max(found.high, ...thresholds.map((ms) => ms * 1.5))
  if (kind === 'linear') return { log: false, min: 0, max: high * 1.08, ticks: linearTicks(high * 1.08) }
  const { min, max } = decadesAround(low, high)
  return { log: true, min, max, ticks: decadeTicks(min, max) }
}

/** Relative height on the axis: 0 at the bottom, 1 at the top; values outside are clamped. */
export function heightOn(scale: LatencyScale, ms: number): number {
  const part = scale.log
    ? Math.log(Math.max(ms, scale.min) / scale.min) / Math.log(scale.max / scale.min)
    : (ms - scale.min) / (scale.max - scale.min)
  return Math.min(Math.max(part, 0), 1)
}
