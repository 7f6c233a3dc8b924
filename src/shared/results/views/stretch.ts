import { roundedRate, type RatePeriod } from '../../format.ts'
import { answeredInAll } from '../counting/answers.ts'
import { ErrorGroups } from '../counting/error-groups.ts'
import { addHeat, BINS, quantileOfHeat } from '../heat.ts'
import type { ChartPoint, ErrorGroup } from '../summary.ts'
import { failureRate } from '../failed-requests.ts'

const SECOND_MS = 1000

/**
 * Results of a selected part of a run, computed from the points of the charts. Counts are exact. The histograms of
 * single seconds are not stored, so percentiles are estimated from the heat map. Each estimate is clamped between the
 * lowest and highest value of that percentile in any single second.
 */
export interface Stretch {
  /** Start of the first and end of the last second, in ms since the start of the run. */
  fromMs: number
  toMs: number
  /** True for a single second, whose percentiles are exact. */
  exact: boolean
  /** Mean rates, in iterations per second. */
  targetRate: number
  achievedRate: number
  /** Requests sent per second. Missing if every iteration is a single request. */
  requestRate?: number
  completed: number
  failed: number
  dropped: number
  /** Share of failed iterations, 0–1; null if none completed. */
  errorRate: number | null
  /** Response time in ms; null if none was recorded. */
  p50: number | null
  p90: number | null
  p95: number | null
  p99: number | null
  max: number | null
  /** The highest p99 of any single second, ms. It is an upper limit for the p99 of all these seconds together. */
  maxServiceP99: number | null
  maxLagP99: number | null
  maxInFlight: number
  /** Groups of failures without samples, the most frequent first. */
  errors: ErrorGroup[]
}

/** Null if there are no points. */
export function stretchOf(points: readonly ChartPoint[], period?: RatePeriod): Stretch | null {
  const [first, last] = [points[0], points.at(-1)]
  if (first === undefined || last === undefined) return null
  const sum = (of: (point: ChartPoint) => number): number => points.reduce((total, point) => total + of(point), 0)
  const [completed, failed] = [sum((point) => point.completed), sum((point) => point.failed)]
  const { p50, p90, p95, p99, max, serviceP99, lagP99 } = mergedTimes(points)
  return {
    fromMs: first.atMs - SECOND_MS,
    toMs: last.atMs,
    exact: points.length === 1,
    targetRate: roundedRate(sum((point) => point.target) / points.length, period),
    achievedRate: roundedRate(answeredInAll(points) / points.length, period),
    ...(points.every(({ requests }) => requests === undefined)
      ? {}
      : { requestRate: roundedRate(sum((point) => point.requests ?? 0) / points.length) }),
    completed,
    failed,
    dropped: sum((point) => point.dropped),
    errorRate: failureRate({ failed, completed }),
    p50,
    p90,
    p95,
    p99,
    max,
    maxServiceP99: serviceP99,
    maxLagP99: lagP99,
    maxInFlight: highest(points, 'inFlight') ?? 0,
    errors: failuresOf(points),
  }
}

type Time = 'p50' | 'p90' | 'p95' | 'p99' | 'p999' | 'max' | 'serviceP99' | 'lagP99' | 'inFlight'

/** The times of several seconds together. Those of service and lag are the highest of any second. */
export function mergedTimes(points: readonly ChartPoint[]): Pick<ChartPoint, Exclude<Time, 'inFlight'> | 'heat'> {
  const cells = cellsOf(points)
  const heat: number[] = []
  cells.forEach((count, bin) => count > 0 && heat.push(bin, count))
  return {
    p50: estimate(points, cells, 0.5, 'p50'),
    p90: estimate(points, cells, 0.9, 'p90'),
    p95: estimate(points, cells, 0.95, 'p95'),
    p99: estimate(points, cells, 0.99, 'p99'),
    p999: estimate(points, cells, 0.999, 'p999'),
    max: highest(points, 'max'),
    serviceP99: highest(points, 'serviceP99'),
    lagP99: highest(points, 'lagP99'),
    heat,
  }
}

/** The percentile of the whole cannot lie outside the range of the percentiles of its parts. */
function estimate(points: readonly ChartPoint[], cells: Float64Array, quantile: number, name: Time): number | null {
  const [low, high] = [lowest(points, name), highest(points, name)]
  if (low === null || high === null) return null
  return Math.min(Math.max(quantileOfHeat(cells, quantile) ?? low, low), high)
}

/** Number of responses in each bin of the heat map. */
function cellsOf(points: readonly ChartPoint[]): Float64Array {
  const cells = new Float64Array(BINS)
  for (const { heat } of points) addHeat(heat, cells)
  return cells
}

function highest(points: readonly ChartPoint[], name: Time): number | null {
  return points.reduce<number | null>(
    (max, { [name]: value }) => (value === null || (max !== null && max >= value) ? max : value),
    null,
  )
}

function lowest(points: readonly ChartPoint[], name: Time): number | null {
  return points.reduce<number | null>(
    (min, { [name]: value }) => (value === null || (min !== null && min <= value) ? min : value),
    null,
  )
}

function failuresOf(points: readonly ChartPoint[]): ErrorGroup[] {
  const groups = new ErrorGroups()
  for (const { atMs, errors } of points) groups.add(errors, atMs - SECOND_MS)
  return groups.list()
}
