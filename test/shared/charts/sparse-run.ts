import { heatOf } from '../../../src/shared/results/heat.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import type { ChartPoint } from '../../../src/shared/results/summary.ts'

/** The point of a second in which responses with these times ended, ms. */
export function secondWith(second: number, times: readonly number[], more: Partial<ChartPoint> = {}): ChartPoint {
  const histogram = new Histogram()
  for (const ms of times) histogram.record(Math.round(ms * 1000))
  const at = (share: number): number | null =>
    times.toSorted((a, b) => a - b)[Math.ceil(share * times.length) - 1] ?? null
  return {
    atMs: second * 1000,
    warmup: false,
    target: 0,
    completed: times.length,
    failed: 0,
    dropped: 0,
    p50: at(0.5),
    p90: at(0.9),
    p95: at(0.95),
    p99: at(0.99),
    p999: at(0.999),
    max: at(1),
    serviceP99: at(0.99),
    lagP99: 0,
    inFlight: 0,
    errors: [],
    problems: [],
    heat: heatOf(histogram),
    ...more,
  }
}

/** A saw: 0 to 6 responses per second, 3 on average. Every tenth takes 400 ms, the others 40 ms. */
export function sparseRun(seconds: number): ChartPoint[] {
  let n = 0
  return Array.from({ length: seconds }, (_, i) =>
    secondWith(
      i + 1,
      Array.from({ length: [0, 6, 1, 5, 3][i % 5]! }, () => (n++ % 10 === 0 ? 400 : 40)),
    ),
  )
}

/** The server answers nothing in the seconds 64 to 67, and all that has waited in second 68. */
export function stalledRun(): ChartPoint[] {
  return sparseRun(180).map((point, i) => {
    if (i >= 63 && i < 67) return secondWith(i + 1, [], { inFlight: 3 * (i - 62) })
    return i === 67 ? secondWith(68, [4900, 4500, 4000, 3600, 3000, 2500, 2000, 1500, 1000, 500, 40, 40]) : point
  })
}
