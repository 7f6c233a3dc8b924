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

/** With `count`, it stands for that many short periods, and is drawn as a strip along the top of the plot. */
export type ShownBand = Band & { count?: number }

/** Height of the strip of repeated periods, px. */
export const STRIP_PX = 6
/** From this number on, periods and events are shown as one. */
export const FEWEST_REPEATS = 3
/** As shares of the visible time: the longest period that is short, and the longest pause between two repeats. */
const [SHORT, NEAR] = [1 / 20, 1 / 5]

/** The bands in view. Short ones that recur become one; zooming in parts them again. */
export function shownBands(bands: readonly Band[], range: Band): ShownBand[] {
  const shownMs = range.toMs - range.fromMs
  const seen = bands.filter((band) => isAnyWithin([band], range))
  const isShort = ({ fromMs, toMs }: Band): boolean => toMs - fromMs <= SHORT * shownMs
  const short = chains(seen.filter(isShort), (one, next) => next.fromMs - one.toMs <= NEAR * shownMs)
  return [
    ...seen.filter((band) => !isShort(band)),
    ...short.flatMap((chain) =>
      chain.length < FEWEST_REPEATS
        ? chain
        : { fromMs: chain[0]!.fromMs, toMs: chain.at(-1)!.toMs, count: chain.length },
    ),
  ].sort((one, other) => one.fromMs - other.fromMs)
}

/** Splits a list wherever an item does not follow closely on the one before. */
export function chains<T>(items: readonly T[], follows: (one: T, next: T) => boolean): T[][] {
  const all: T[][] = []
  items.forEach((item, i) => {
    if (i > 0 && follows(items[i - 1]!, item)) all.at(-1)!.push(item)
    else all.push([item])
  })
  return all
}
