import type { Histogram } from '../../histogram.ts'
import { shownMs } from '../totals/time-figures.ts'

/** p5, p10, … p95: enough to compare two distributions, and far smaller than a histogram. */
export const GRID_PERCENTS: readonly number[] = Array.from({ length: 19 }, (_, i) => 5 * (i + 1))

/** The times at {@link GRID_PERCENTS}, ms. Empty if nothing was recorded. */
export function percentileGrid(histogram: Histogram): number[] {
  return GRID_PERCENTS.flatMap((percent) => shownMs(histogram, percent) ?? [])
}
