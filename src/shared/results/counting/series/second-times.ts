import { binHighMs, binLowMs, rankOf } from '../../heat.ts'
import type { Point, StepPoint } from '../../summary.ts'
import { sum } from '../../../sum.ts'

/** A stored second has no histogram, only coarse bins and a few exact percentiles. Together they give good estimates. */

const PERCENTILES = [
  ['p50', 0.5],
  ['p90', 0.9],
  ['p95', 0.95],
  ['p99', 0.99],
  ['p999', 0.999],
  ['max', 1],
] as const

function binsOf({ heat }: StepPoint): { bin: number; count: number }[] {
  return Array.from({ length: heat.length >> 1 }, (_, i) => ({ bin: heat[2 * i]!, count: heat[2 * i + 1]! }))
}

/** How many responses have a time. */
export function timedIn(point: StepPoint): number {
  return sum(binsOf(point).map(({ count }) => count))
}

/** A typical time for each bin, with the number of its responses. */
export function timesIn(point: StepPoint): { ms: number; count: number }[] {
  const known = PERCENTILES.flatMap(([name]) => point[name] ?? [])
  return binsOf(point).map(({ bin, count }) => ({
    ms: known.find((ms) => ms >= binLowMs(bin) && ms < binHighMs(bin)) ?? binLowMs(bin + 0.5),
    count,
  }))
}

/** The measured times in a bin: those of the responses that are one of the second's percentiles, each once. */
export function measuredTimes(point: Pick<StepPoint, 'heat' | (typeof PERCENTILES)[number][0]>, bin: number): number[] {
  const { heat } = point
  let [all, below, within] = [0, 0, 0]
  for (let i = 0; i + 1 < heat.length; i += 2) {
    all += heat[i + 1]!
    if (heat[i]! < bin) below += heat[i + 1]!
    else if (heat[i] === bin) within = heat[i + 1]!
  }
  const times: number[] = []
  let last = below
  for (const [name, share] of within === 0 ? [] : PERCENTILES) {
    const [rank, ms] = [rankOf(share, all), point[name] ?? 0]
    // A long report joins seconds, and their percentiles then belong to other bins. Stored times are rounded.
    if (rank <= last || rank > below + within || ms < 0.99 * binLowMs(bin) || ms > 1.01 * binHighMs(bin)) continue
    times.push(ms)
    last = rank
  }
  return times
}

/** NaN without responses. */
export function meanTimeIn(point: StepPoint): number {
  return sum(timesIn(point).map(({ ms, count }) => ms * count)) / timedIn(point)
}

/**
 * How many more requests were sent than ended, in a second in which most did not end. A smaller difference says nothing,
 * because redirects and the files of a page are sent but have no time of their own.
 */
export function unansweredIn(point: Point): number {
  const sent = point.requests ?? point.started
  const ended = Math.max(timedIn(point), sum(Object.values(point.statuses))) + point.failed + point.cancelled
  return ended < sent / 4 ? sent - ended : 0
}

/** How many responses took longer than a time. */
export function slowerThan(limitMs: number, point: StepPoint): number {
  const shareOf = (bin: number): number =>
    Math.min(1, Math.max(0, (binHighMs(bin) - limitMs) / (binHighMs(bin) - binLowMs(bin))))
  const all = timedIn(point)
  let slower = sum(binsOf(point).map(({ bin, count }) => count * shareOf(bin)))
  for (const [name, share] of PERCENTILES) {
    const behind = all - Math.ceil(share * all)
    slower = (point[name] ?? 0) > limitMs ? Math.max(slower, behind + 1) : Math.min(slower, behind)
  }
  return slower
}
