import { roundedRate, type RatePeriod } from '../../format.ts'
import { answeredInAll } from '../counting/answers.ts'
import { ErrorGroups } from '../counting/error-groups.ts'
import { heldOfSeconds } from '../counting/held-points.ts'
import type { RunTotals } from '../run.ts'
import type { ChartPoint, ErrorGroup } from '../summary.ts'
import { failureRate } from '../failed-requests.ts'
import { mergedTimes } from './merged-times.ts'

const SECOND_MS = 1000

/** Results of a selected part of a run, from the points of the charts. Counts are exact, percentiles may be estimates. */
export interface Stretch extends Pick<RunTotals, 'held'> {
  /** Start of the first and end of the last second, in ms since the start of the run. */
  fromMs: number
  toMs: number
  /** True for a single second, whose percentiles are exact. */
  exact: boolean
  /** Mean rates, in iterations per second. */
  targetRate: number
  achievedRate: number
  /** Requests sent per second. Missing if every iteration is a single request. */
  requestRate?: number
  completed: number
  failed: number
  dropped: number
  /** Share of failed iterations, 0–1; null if none completed. */
  errorRate: number | null
  /** Response time in ms; null if none was recorded. */
  p50: number | null
  p90: number | null
  p95: number | null
  p99: number | null
  max: number | null
  /** The highest p99 of any single second, ms. It is an upper limit for the p99 of all these seconds together. */
  maxServiceP99: number | null
  maxLagP99: number | null
  maxInFlight: number
  /** Groups of failures without samples, the most frequent first. */
  errors: ErrorGroup[]
}

/** Null if there are no points. */
export function stretchOf(points: readonly ChartPoint[], period?: RatePeriod): Stretch | null {
  const [first, last] = [points[0], points.at(-1)]
  if (first === undefined || last === undefined) return null
  const sum = (of: (point: ChartPoint) => number): number => points.reduce((total, point) => total + of(point), 0)
  const [completed, failed] = [sum((point) => point.completed), sum((point) => point.failed)]
  const { p50, p90, p95, p99, max, serviceP99, lagP99 } = mergedTimes(points)
  const { held } = heldOfSeconds(points)
  const mostOpen = points.reduce((most, point) => Math.max(most, point.held?.open ?? 0), 0)
  return {
    ...(held && { held: { ...held, mostOpen } }),
    fromMs: first.atMs - SECOND_MS,
    toMs: last.atMs,
    exact: points.length === 1,
    targetRate: roundedRate(sum((point) => point.target) / points.length, period),
    achievedRate: roundedRate(answeredInAll(points) / points.length, period),
    ...(points.every(({ requests }) => requests === undefined)
      ? {}
      : { requestRate: roundedRate(sum((point) => point.requests ?? 0) / points.length) }),
    completed,
    failed,
    dropped: sum((point) => point.dropped),
    errorRate: failureRate({ failed, completed }),
    p50,
    p90,
    p95,
    p99,
    max,
    maxServiceP99: serviceP99,
    maxLagP99: lagP99,
    maxInFlight: points.reduce((most, { inFlight }) => Math.max(most, inFlight), 0),
    errors: failuresOf(points),
  }
}

function failuresOf(points: readonly ChartPoint[]): ErrorGroup[] {
  const groups = new ErrorGroups()
  for (const { atMs, errors } of points) groups.add(errors, atMs - SECOND_MS)
  return groups.list()
}
