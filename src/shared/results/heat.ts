import type { Histogram } from './histogram.ts'

/**
 * Bins of the latency heat map: 8 per decade from 10 µs to 100 s, each 33 % wider than the one before. They are coarse,
 * so that each second needs only a few cells and hours of a run can be stored and drawn.
 */

const PER_DECADE = 8
const LOWEST_MS = 0.01
const DECADES = 7

/** Number of bins. The first also contains all faster responses, the last all slower ones. */
export const BINS = PER_DECADE * DECADES

export function binLowMs(bin: number): number {
  return LOWEST_MS * 10 ** (bin / PER_DECADE)
}

export function binHighMs(bin: number): number {
  return binLowMs(bin + 1)
}

/** Bins that are not empty, in ascending order: `[bin, count, bin, count, …]`. */
export function heatOf(histogram: Histogram): number[] {
  const cells: number[] = []
  histogram.forEach((us, count) => {
    const bin = binOf(us / 1000)
    const last = cells.length - 2
    if (cells[last] === bin) cells[last + 1] = (cells[last + 1] ?? 0) + count
    else cells.push(bin, count)
  })
  return cells
}

function binOf(ms: number): number {
  // The small offset keeps a value on the border of a bin from falling below it through rounding.
  return clampBin(Math.floor(Math.log10(ms / LOWEST_MS) * PER_DECADE + 1e-9))
}

/** Adds bins in the format of `heatOf` to an array with one count per bin, which starts at `offset`. */
export function addHeat(heat: ArrayLike<number>, counts: Float64Array, offset = 0): void {
  // An imported file may contain any number as a bin.
  for (let i = 0; i + 1 < heat.length; i += 2) counts[offset + clampBin(Math.trunc(heat[i] ?? 0))]! += heat[i + 1] ?? 0
}

/** Returns the nearest valid bin. */
function clampBin(bin: number): number {
  return Math.min(BINS - 1, Math.max(0, bin))
}

/** The place of a quantile (0–1) among so many sorted values, from 1, as a {@link Histogram} counts it. */
export function rankOf(quantile: number, count: number): number {
  return Math.max(1, Math.ceil(quantile * count * (1 - 1e-12)))
}
