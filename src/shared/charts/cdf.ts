import type { Histogram } from '../results/histogram.ts'

/** Cumulative distribution: the share of responses that took at most a given time. */
export interface Cdf {
  /** Times in ms, evenly spaced on a logarithmic scale from the shortest to the longest response of all runs. */
  x: number[]
  /** For each histogram the share at each time, 0–1. */
  shares: number[][]
}

/** The shares of responses, in %, that tables list in place of the chart. */
export const LISTED_SHARES: readonly number[] = [1, 10, 25, 50, 75, 90, 95, 99, 99.9, 99.99, 100]

/** The response time at this percentile (0–100), in ms. Null without responses. */
export function timeOfShare(histogram: Histogram, percent: number): number | null {
  const us = histogram.percentile(percent)
  return us === null ? null : us / 1000
}

/** Evaluates the distributions of several runs at the same x values. Empty if nothing was recorded. */
export function cdfOf(histograms: readonly Histogram[], steps = 400): Cdf {
  const [low, high] = [
    Math.min(...histograms.map(({ min }) => min ?? Infinity)),
    Math.max(...histograms.map(({ max }) => max ?? 0)),
  ]
  if (!(high > 0)) return { x: [], shares: [] }
  const from = Math.max(low, 1)
  const times = Array.from({ length: steps }, (_, i) =>
    i === steps - 1 ? Math.max(high, from) : from * (high / from) ** (i / (steps - 1)),
  )
  return { x: times.map((us) => us / 1000), shares: histograms.map((histogram) => sharesAt(histogram, times)) }
}

function sharesAt(histogram: Histogram, times: readonly number[]): number[] {
  const shares: number[] = []
  let below = 0
  histogram.forEach((middle, count) => {
    // The middle of a slot may be above the longest recorded time.
    const us = Math.min(middle, histogram.max ?? middle)
    while (shares.length < times.length && (times[shares.length] ?? Infinity) < us) shares.push(below / histogram.count)
    below += count
  })
  while (shares.length < times.length) shares.push(histogram.count === 0 ? 0 : 1)
  return shares
}
