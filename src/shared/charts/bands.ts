import type { ChartPoint } from '../results/summary.ts'

/** A period with generator problems, which charts show hatched. */
export interface Band {
  fromMs: number
  toMs: number
}

/** Whether any of the bands overlaps a time range. */
export function isAnyWithin(bands: readonly Band[], range: Band): boolean {
  return bands.some(({ fromMs, toMs }) => toMs > range.fromMs && fromMs < range.toMs)
}

/** Joins adjacent seconds with generator problems. */
export function bandsOf(points: readonly ChartPoint[], spanMs = 1000): Band[] {
  const bands: Band[] = []
  for (const point of points) {
    if (point.problems.length === 0) continue
    const last = bands.at(-1)
    if (last !== undefined && point.atMs - spanMs <= last.toMs + spanMs) last.toMs = point.atMs
    else bands.push({ fromMs: point.atMs - spanMs, toMs: point.atMs })
  }
  return bands
}
