import { arrivedBetween } from '../../test/support/arrivals.ts'

/**
 * How long the share of a lost node was not sent by any node, ms: the requests missing at the target, divided by the
 * rate of that share. Uses only the arrivals, no data of the product.
 */
export function uncarriedMs(
  arrivals: readonly number[],
  since: number,
  until: number,
  rate: number,
  share: number,
): number {
  const due = (rate * (until - since)) / 1000
  return ((due - arrivedBetween(arrivals, since, until)) * 1000) / (rate * share)
}

/**
 * The instant at which the rate of a node changed, ms since the epoch: the intersection of the lines through its
 * arrivals before and after the change. Late arrivals do not affect it. NaN if the rate is the same.
 */
export function kneeOf(arrivals: readonly number[], before: Stretch, after: Stretch): number {
  const [slow, fast] = [lineThrough(arrivals, before), lineThrough(arrivals, after)]
  const knee = (slow.offset - fast.offset) / (fast.perMs - slow.perMs)
  return Math.abs(fast.perMs - slow.perMs) < 0.2 * slow.perMs ? NaN : arrivals[0]! + knee
}

/** A period, ms since the epoch. */
export interface Stretch {
  from: number
  to: number
}

/**
 * Fits a line to the number of arrivals over time, as if none had been late. On a busy machine some requests are late
 * but none is early, so the line is the longest edge of the upper convex hull.
 */
function lineThrough(arrivals: readonly number[], { from, to }: Stretch): { perMs: number; offset: number } {
  const hull: Point[] = []
  for (const [n, at] of arrivals.entries()) if (at >= from && at < to) extend(hull, { x: at - arrivals[0]!, n })
  const edges = hull.slice(1).map((end, i) => ({ start: hull[i]!, end }))
  const longest = edges.reduce(
    (long, edge) => (edge.end.x - edge.start.x > long.end.x - long.start.x ? edge : long),
    edges[0] ?? { start: NOWHERE, end: NOWHERE },
  )
  const perMs = slope(longest.start, longest.end)
  return { perMs, offset: longest.start.n - perMs * longest.start.x }
}

interface Point {
  x: number
  n: number
}

const NOWHERE: Point = { x: NaN, n: NaN }

/** Adds a point that is to the right of all others, or above the last one. */
function extend(hull: Point[], point: Point): void {
  while (hull.length > 1 && slope(hull.at(-2)!, point) >= slope(hull.at(-2)!, hull.at(-1)!)) hull.pop()
  hull.push(point)
}

function slope(from: Point, to: Point): number {
  return to.x === from.x ? Infinity : (to.n - from.n) / (to.x - from.x)
}

/** Difference between the first and the last instant. */
export function apart(instants: readonly number[]): number {
  return Math.max(...instants) - Math.min(...instants)
}
