import type { Point } from '../summary.ts'

export interface SeriesFigures {
  mean: number
  max: number
}

/** Of one series of the target, without the warm-up and the gaps. Null if it has no value. */
export function seriesFigures(
  points: readonly Pick<Point, 'warmup' | 'monitored'>[],
  index: number,
): SeriesFigures | null {
  let [sum, count, max] = [0, 0, -Infinity]
  for (const { warmup, monitored } of points) {
    const value = monitored?.[index] ?? null
    if (warmup || value === null) continue
    sum += value
    count++
    max = Math.max(max, value)
  }
  return count === 0 ? null : { mean: Number((sum / count).toPrecision(6)), max }
}
