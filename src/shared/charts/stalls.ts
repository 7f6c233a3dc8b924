import { binHighMs } from '../results/heat.ts'
import { unansweredRequests } from '../results/counting/totals/answers.ts'
import { responsesIn, type CountedPoint } from '../results/counting/series/second-counts.ts'

/** Finds the moments that a point of several seconds would hide. */

/** `silent`: no request ended, though some were waiting. `slow`: far slower than the time around it. */
export type StallPart = 'silent' | 'slow'

/** Very slow is this many times the usual slow response, and at least this much more, ms. */
export const SLOW_FACTOR = 4
const SLOW_BY_MS = 200
/** Fewer slow responses than this are outliers. */
const FEWEST_SLOW = 3
/** The usual time is taken from this many periods on each side. */
const NEIGHBOURS = 4
const SHORTEST_PERIOD_MS = 5000

/** The requests per second that ended, with or without a response. */
export function endedIn(point: CountedPoint, spanMs: number): number {
  return (point.means?.responses ?? responsesIn(point)) + unansweredRequests(point.errors) / (spanMs / 1000)
}

/**
 * The part that each point has in a stall, if any. Seconds without responses are normal while users pause, so they count
 * only if a request has waited through them.
 * @param widthMs the length of the points that the seconds will be joined to.
 */
export function stallParts(points: readonly CountedPoint[], spanMs: number, widthMs: number): (StallPart | null)[] {
  const size = Math.ceil(Math.max(widthMs, SHORTEST_PERIOD_MS) / spanMs)
  const limits = slowLimits(points, size)
  const parts = points.map((): StallPart | null => null)
  let [silentFrom, limit] = [0, Infinity]
  points.forEach((point, i) => {
    if (point.max === null) {
      if (endedIn(point, spanMs) > 0) silentFrom = i + 1
      return
    }
    limit = limits[Math.floor(i / size)] ?? Infinity
    const waited = point.max < limit ? 0 : Math.min(i - silentFrom, Math.floor(point.max / spanMs))
    parts.fill('silent', i - waited, i)
    if (waited > 0 || ((point.p95 ?? 0) >= limit && slowerThan(point, limit) >= FEWEST_SLOW)) parts[i] = 'slow'
    silentFrom = i + 1
  })
  // No response has ended this silence yet.
  const waitingFrom = points.findIndex((point, i) => i >= silentFrom && hasSent(point))
  if (waitingFrom >= 0 && (points.length - 1 - waitingFrom) * spanMs >= limit) parts.fill('silent', waitingFrom)
  return parts
}

/** An iteration with several requests is also in flight while its user pauses or holds a connection. */
function hasSent({ requests, inFlight, held }: CountedPoint): boolean {
  return requests === undefined ? inFlight > (held?.open ?? 0) : inFlight > 0 && requests > 0
}

/** For each period of `size` points, the time from which a response is very slow. A lasting change is no stall. */
function slowLimits(points: readonly CountedPoint[], size: number): number[] {
  const highest: number[] = []
  points.forEach(({ p95 }, i) => {
    const period = Math.floor(i / size)
    highest[period] = Math.max(highest[period] ?? 0, p95 ?? 0)
  })
  const known = highest.filter((ms) => ms > 0)
  let seen = 0
  return highest.map((ms) => {
    if (ms === 0) return Infinity
    const at = seen++
    const [before, after] = [known.slice(Math.max(at - NEIGHBOURS, 0), at), known.slice(at + 1, at + 1 + NEIGHBOURS)]
    const usual = Math.max(lowerMedian(before), lowerMedian(after))
    return usual === 0 ? Infinity : Math.max(usual * SLOW_FACTOR, usual + SLOW_BY_MS)
  })
}

/** 0 without values. */
export function lowerMedian(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? 0
}

function slowerThan({ heat }: CountedPoint, ms: number): number {
  let count = 0
  for (let i = 0; i + 1 < heat.length; i += 2) if (binHighMs(heat[i] ?? 0) > ms) count += heat[i + 1] ?? 0
  return count
}
