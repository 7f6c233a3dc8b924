import { PERIOD_SECONDS, shortTick, type RatePeriod } from '../../../format.ts'
import { handledIn, type CountedPoint } from './second-counts.ts'
import { linearTicks } from '../../../ticks.ts'

/** A mean of this many iterations changes by 5 % with a single one. */
export const ITERATIONS_PER_MEAN = 20
const MAX_VALUES = 1200

/** Rates per second, each the mean of the seconds around its time. */
export interface MeanRates {
  x: number[]
  columns: Record<'achieved' | 'failed' | 'target', number[]>
  peak: number
}

/**
 * The lines of a slow run. By single seconds, 600/h would jump between 0 and 3,600/h. Null if the seconds can be drawn as
 * they are.
 */
export function meanRateLines(points: readonly CountedPoint[], period: RatePeriod = 's'): MeanRates | null {
  if (period === 's' || points.length < 2) return null
  const handled = runningSums(points.map(handledIn))
  const failed = runningSums(points.map((point) => point.failed))
  const planned = points.reduce((sum, { target }) => sum + target, 0)
  const expected = Math.max(1, planned || Math.max(handled.at(-1)!, failed.at(-1)!))
  const width = Math.min(points.length, Math.round((ITERATIONS_PER_MEAN * points.length) / expected))
  if (width <= 1) return null
  const stride = Math.ceil(points.length / MAX_VALUES)
  const span = Math.max(width, stride)
  const shown = [...points.keys()].filter((i) => i % stride === 0 || i === points.length - 1)
  const meansOf = (sums: number[]): number[] =>
    shown.map((i) => {
      const from = Math.min(Math.max(0, i - Math.floor(span / 2)), points.length - span)
      return Number(((sums[from + span]! - sums[from]!) / span).toPrecision(4))
    })
  const columns = { achieved: meansOf(handled), failed: meansOf(failed), target: shown.map((i) => points[i]!.target) }
  return { x: shown.map((i) => points[i]!.atMs - 500), columns, peak: Math.max(...columns.achieved, ...columns.failed) }
}

/** An axis of rates per second, whose labels are round numbers in their period. */
export function rateAxis(
  highest: number,
  period: RatePeriod = 's',
): { peak: number; ticks: number[]; label: (rate: number) => string } {
  const seconds = PERIOD_SECONDS[period]
  const peak = Math.max(highest * seconds, 1)
  return {
    peak: peak / seconds,
    ticks: linearTicks(peak).map((tick) => tick / seconds),
    label: (rate) => shortTick(rate * seconds),
  }
}

function runningSums(values: readonly number[]): number[] {
  let sum = 0
  return [0, ...values.map((value) => (sum += value))]
}
