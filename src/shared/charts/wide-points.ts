import { handledIn, responsesIn, type CountedPoint, type MeanCounts } from '../results/counting/series/second-counts.ts'
import { mergedTimes, STORED_PERCENTILES, type Percentile } from '../results/views/merged-times.ts'
import type { Band } from './bands.ts'
import { pointsWithin } from './plot-box.ts'
import { endedIn, lowerMedian, stallParts, type StallPart } from './stalls.ts'

/**
 * With few requests per second, single seconds draw a saw. Lines then use points of several seconds. All functions of
 * `columns.ts` that draw lines accept them.
 */

/**
 * Numbers of requests and iterations are means per second. `heat` and `errors` hold all of the point's time, and its
 * percentiles are those of all its responses.
 */
export type WidePoint = CountedPoint & {
  /** Its length. Next to a stall and at the ends, it differs from the usual one. */
  spanMs?: number
  /** The percentiles that are not measured ones. */
  estimates?: readonly Percentile[]
}

export interface WidePoints {
  /** The usual length of a point. */
  spanMs: number
  points: readonly WidePoint[]
}

export interface WidthOptions {
  /** The visible period. Zooming in shortens the points, down to single seconds. */
  range: Band
  /** The length of the given points. Default: a second. */
  spanMs?: number
  /** What a point needs enough of. Default: requests. */
  of?: 'requests' | 'iterations'
  /** Points are still being added. */
  isLive?: boolean
  /** Also joins the seconds of a busy run, to about this many points at most. */
  maxPoints?: number
}

/** With this many, a p95 has three responses above it, and no longer jumps with each slow one. */
const WANTED_PER_POINT = 60
/** A line has at least this many points in view. */
const FEWEST_POINTS = 16
const WIDTHS_S = [1, 2, 3, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600]

/** The points for the lines in view, from the points of the whole run. Stalls remain points of their own. */
export function widePoints(all: readonly CountedPoint[], options: WidthOptions): WidePoints {
  const { range, spanMs = 1000 } = options
  const widthMs = pointWidth(all, options)
  // Whole points, so that those at the edges do not change while the view moves.
  const [fromMs, toMs] = [Math.floor(range.fromMs / widthMs) * widthMs, Math.ceil(range.toMs / widthMs) * widthMs]
  const seen = pointsWithin(all, fromMs, toMs, spanMs)
  // A long report has kept only the extremes of neighbouring seconds.
  const marked = (points: readonly WidePoint[]): readonly WidePoint[] =>
    spanMs === 1000 ? points : points.map((point) => ({ ...point, estimates: STORED_PERCENTILES }))
  if (widthMs === spanMs) return { spanMs, points: marked(seen) }
  const groups = stretchesOf(seen, stallParts(seen, spanMs, widthMs), spanMs).flatMap((one) =>
    cut(one, spanMs, widthMs),
  )
  return { spanMs: widthMs, points: marked(groups.map((group) => joined(group, spanMs))) }
}

export function hasEstimates(points: readonly WidePoint[]): boolean {
  return points.some(({ estimates = [] }) => estimates.length > 0)
}

/** The usual length of the points of {@link widePoints}, ms. */
export function pointWidth(all: readonly CountedPoint[], options: WidthOptions): number {
  const { range, spanMs = 1000, of = 'requests', isLive = false, maxPoints = Infinity } = options
  // A live chart decides anew only when the run has become twice as long, so it cannot flicker between two widths.
  const judged = isLive
    ? all.slice(0, 2 ** Math.floor(Math.log2(all.length)))
    : pointsWithin(all, range.fromMs, range.toMs, spanMs)
  const perSecond = usualRate(judged, (point) =>
    of === 'requests' ? endedIn(point, spanMs) : Math.max(meansOf(point).handled, meansOf(point).failed),
  )
  const shownS = (range.toMs - range.fromMs) / 1000
  const atLeast = (seconds: number): number => WIDTHS_S.find((width) => width >= seconds) ?? WIDTHS_S.at(-1)!
  const widest = WIDTHS_S.findLast((width) => width <= shownS / FEWEST_POINTS) ?? 1
  const seconds = Math.max(Math.min(atLeast(WANTED_PER_POINT / perSecond), widest), atLeast(shownS / maxPoints))
  return Math.ceil((seconds * 1000) / spanMs) * spanMs
}

/** The median of several slices, so that a short spike does not decide for the rest of the run. */
function usualRate(points: readonly CountedPoint[], rateOf: (point: CountedPoint) => number): number {
  const size = Math.ceil(points.length / FEWEST_POINTS)
  const rates: number[] = []
  for (let i = 0; i < points.length; i += size) rates.push(mean(points.slice(i, i + size), rateOf))
  return lowerMedian(rates) || mean(rates, (rate) => rate)
}

/** Splits the points where they must not be joined: at stalls, at missing seconds, and at the end of the warm-up. */
function stretchesOf(
  points: readonly CountedPoint[],
  parts: readonly (StallPart | null)[],
  spanMs: number,
): CountedPoint[][] {
  const stretches: CountedPoint[][] = []
  points.forEach((point, i) => {
    const before = points[i - 1]
    const continues =
      before?.warmup === point.warmup && parts[i - 1] === parts[i] && point.atMs - before.atMs <= 1.5 * spanMs
    if (continues) stretches.at(-1)!.push(point)
    else stretches.push([point])
  })
  return stretches
}

/** Cuts at multiples of the width. A rest of up to half the width is too short to stand alone. */
function cut(points: readonly CountedPoint[], spanMs: number, widthMs: number): CountedPoint[][] {
  const groups = [...Map.groupBy(points, ({ atMs }) => Math.floor((atMs - spanMs) / widthMs)).values()]
  const isShort = (at: number): boolean => groups.length > 1 && 2 * groups.at(at)!.length * spanMs <= widthMs
  if (isShort(0)) groups.splice(0, 2, groups.slice(0, 2).flat())
  if (isShort(-1)) groups.splice(-2, 2, groups.slice(-2).flat())
  return groups
}

function joined(group: readonly CountedPoint[], spanMs: number): WidePoint {
  const last = group.at(-1)!
  const handled = mean(group, (point) => meansOf(point).handled)
  const times = mergedTimes(group)
  return {
    ...times,
    // The service time is a part of the response time.
    serviceP99: times.serviceP99 && Math.min(times.serviceP99, times.p99 ?? Infinity),
    atMs: last.atMs,
    spanMs: group.length * spanMs,
    warmup: last.warmup,
    target: mean(group, (point) => point.target),
    completed: Math.max(
      handled,
      mean(group, (point) => point.completed),
    ),
    handled,
    responses: mean(group, (point) => meansOf(point).responses),
    failed: mean(group, (point) => meansOf(point).failed),
    dropped: mean(group, (point) => point.dropped),
    inFlight: last.inFlight,
    errors: group.flatMap(({ errors }) => errors),
    problems: [...new Set(group.flatMap(({ problems }) => problems))],
  }
}

/** The counts of a point per second, also if a report has reduced it to its extremes. */
export function meansOf(point: CountedPoint): MeanCounts {
  return point.means ?? { responses: responsesIn(point), handled: handledIn(point), failed: point.failed }
}

function mean<T>(items: readonly T[], valueOf: (item: T) => number): number {
  let sum = 0
  for (const item of items) sum += valueOf(item)
  return sum / Math.max(items.length, 1)
}
