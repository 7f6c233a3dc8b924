import { bytes, count, elapsed } from '../../format.ts'
import { msg } from '../../messages/en/findings.ts'
import type { Message } from '../../messages/message.ts'
import { seriesSource } from '../evidence/overload.ts'
import { known, mean, median, quantile, split, sum } from '../evidence/statistics.ts'
import type { Second, Timeline } from '../evidence/timeline.ts'

export interface Growth {
  rule: string
  sentence: Message
  seconds: Second[]
  /** In `Monitoring.series`. */
  index: number
}

const MIN_DURATION_MS = 5 * 60_000
/** Caches and heaps fill up in this first share of the time. */
const SETTLING = 0.2
const PERIODS = 6

const KINDS = [
  {
    rule: 'memory-growth',
    key: 'finding.memoryGrowth',
    signals: ['runtime.heap', 'process.memory'],
    least: 20e6,
    format: bytes,
  },
  { rule: 'files-growth', key: 'finding.filesGrowth', signals: ['process.files'], least: 20, format: count },
] as const

/** Memory and open files that keep growing under a constant load. */
export function growthIn({ seconds: all, series }: Timeline): Growth[] {
  const constant = longestConstant(all)
  // The first second of a run may be incomplete.
  if (durationOf(constant) < MIN_DURATION_MS - 2000) return []
  const seconds = constant.slice(SETTLING * constant.length)
  const periods = split(seconds, PERIODS)
  // Requests that pile up hold memory and sockets.
  const backlog = periods.map((period) => median(period.map(({ inFlight }) => inFlight)))
  if (backlog.at(-1)! > 1.5 * backlog[0]! + 10) return []
  const duration = elapsed((durationOf(seconds) * (PERIODS - 1)) / PERIODS)
  return KINDS.flatMap(({ rule, key, signals, least, format }) =>
    series
      .flatMap((info, index) => {
        if (!signals.some((signal) => signal === info.signal)) return []
        const values = periods.map((period) => known(period.map(({ monitored }) => monitored?.[index])))
        // The lowest values are what is left after garbage collection.
        const floors = values.map((period) => quantile(period, 0))
        if (!keepsGrowing(floors, least) || (info.signal === 'runtime.heap' && !values.every(wasCollected))) return []
        const figures = {
          source: seriesSource(info),
          before: format(floors[0]!),
          after: format(floors.at(-1)!),
          duration,
        }
        return { rule, sentence: msg(key, figures), seconds, index }
      })
      .slice(0, 1),
  )
}

/** Growth that slows down is a cache that fills, and a single jump is no trend. */
function keepsGrowing(floors: readonly number[], least: number): boolean {
  const steps = floors.slice(1).map((floor, i) => floor - floors[i]!)
  return (
    sum(steps) >= Math.max(least, 0.1 * floors[0]!) &&
    steps.every((step) => step >= 0.2 * mean(steps)) &&
    sum(steps.slice(-2)) >= 0.6 * sum(steps.slice(0, 2))
  )
}

function wasCollected(heap: readonly number[]): boolean {
  return heap.some((used, i) => used < (heap[i - 1] ?? 0))
}

function longestConstant(seconds: readonly Second[]): Second[] {
  let longest: Second[] = []
  let current: Second[] = []
  for (const second of seconds) {
    if (Math.abs(second.load - (current[0]?.load ?? 0)) > 0.05 * second.load) current = []
    current.push(second)
    if (current.length > longest.length) longest = current
  }
  return longest
}

function durationOf(seconds: readonly Second[]): number {
  return seconds.length === 0 ? 0 : seconds.at(-1)!.atMs - seconds[0]!.atMs + 1000
}
