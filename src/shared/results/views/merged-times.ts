import { latency, latencyAbout } from '../../format.ts'
import { measuredTimes } from '../counting/series/second-times.ts'
import { addHeat, BINS, binLowMs, rankOf } from '../heat.ts'
import type { ChartPoint } from '../summary.ts'

/**
 * The percentiles of several seconds together. A stored second has no histogram, only coarse bins and a few measured
 * percentiles. Where these do not determine a percentile, it is estimated, and must be shown as an estimate.
 */

const QUANTILES = { p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, p999: 0.999 } as const
export type Percentile = keyof typeof QUANTILES
export const STORED_PERCENTILES = Object.keys(QUANTILES) as Percentile[]
type Time = Percentile | 'max' | 'serviceP99' | 'lagP99'

/** Of more seconds, only a sample is searched for measured times, because a live chart does this every second. */
const MOST_SEARCHED = 15

export interface Timing {
  ms: number | null
  isEstimate: boolean
}

/** `3.10 s`, or `≈ 3.1 s` for an estimate. */
export function timingText({ ms, isEstimate }: Timing): string {
  return isEstimate ? latencyAbout(ms) : latency(ms)
}

/** The times of service and lag are the highest of any second. */
export function mergedTimes(
  points: readonly ChartPoint[],
): Pick<ChartPoint, Time | 'heat'> & { estimates: Percentile[] } {
  const cells = cellsOf(points)
  const heat: number[] = []
  cells.forEach((count, bin) => count > 0 && heat.push(bin, count))
  const estimates: Percentile[] = []
  const percentile = (name: Percentile): number | null => {
    const [low, high] = rangeOf(points, name)
    if (low === high) return low
    const { ms, isEstimate } = quantileIn(points, QUANTILES[name], cells)
    if (isEstimate || ms === null) estimates.push(name)
    // The percentile of the whole cannot lie outside the range of the percentiles of its parts.
    return Math.min(Math.max(ms ?? low!, low!), high!)
  }
  return {
    p50: percentile('p50'),
    p90: percentile('p90'),
    p95: percentile('p95'),
    p99: percentile('p99'),
    p999: percentile('p999'),
    max: rangeOf(points, 'max')[1],
    serviceP99: rangeOf(points, 'serviceP99')[1],
    lagP99: rangeOf(points, 'lagP99')[1],
    heat,
    estimates,
  }
}

/** A quantile (0–1) of all responses of some seconds. It is measured if each response in its bin is. */
export function quantileIn(points: readonly ChartPoint[], quantile: number, cells = cellsOf(points)): Timing {
  const total = cells.reduce((sum, count) => sum + count, 0)
  if (total === 0) return { ms: null, isEstimate: false }
  const rank = rankOf(quantile, total)
  let [bin, below] = [0, 0]
  while (bin < BINS - 1 && below + cells[bin]! < rank) below += cells[bin++]!
  const measured: number[] = []
  const stride = Math.ceil(points.length / MOST_SEARCHED)
  for (let i = 0; i < points.length; i += stride) measured.push(...measuredTimes(points[i]!, bin))
  measured.sort((a, b) => a - b)
  if (measured.length === cells[bin]) return { ms: measured[rank - below - 1]!, isEstimate: false }
  // Times are assumed to be spread evenly over the bin. But beside an empty bin, they may end anywhere.
  const even = binLowMs(bin + Math.max(quantile * total - below, 0) / cells[bin]!)
  const lowest = cells[bin - 1] ? 0 : (measured[0] ?? 0)
  const highest = cells[bin + 1] ? Infinity : (measured.at(-1) ?? Infinity)
  return { ms: Math.min(Math.max(even, lowest), highest), isEstimate: true }
}

/** Number of responses in each bin of the heat map. */
function cellsOf(points: readonly ChartPoint[]): Float64Array {
  const cells = new Float64Array(BINS)
  for (const { heat } of points) addHeat(heat, cells)
  return cells
}

/** The lowest and the highest value of any second. */
function rangeOf(points: readonly ChartPoint[], name: Time): [number, number] | [null, null] {
  let [low, high] = [Infinity, -Infinity]
  for (const { [name]: value } of points) {
    low = Math.min(low, value ?? Infinity)
    high = Math.max(high, value ?? -Infinity)
  }
  return low > high ? [null, null] : [low, high]
}
