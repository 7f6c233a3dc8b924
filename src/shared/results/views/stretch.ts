import type { RatePeriod } from '../../format.ts'
import { ErrorGroups } from '../counting/totals/error-groups.ts'
import { heldOfSeconds } from '../counting/totals/held-points.ts'
import { countsOfSeconds, type CountsOfSeconds } from '../counting/figures/recent-totals.ts'
import type { RunTotals } from '../run.ts'
import type { ChartPoint, ErrorGroup } from '../summary.ts'
import { failureRate } from '../failed-requests.ts'
import { mergedTimes } from './merged-times.ts'

const SECOND_MS = 1000

/** Results of a selected part of a run, from the points of the charts. Counts are exact, percentiles may be estimates. */
export interface Stretch extends CountsOfSeconds, Pick<RunTotals, 'held'> {
  /** Start of the first and end of the last second, in ms since the start of the run. */
  fromMs: number
  toMs: number
  /** True for a single second and for the whole run, whose percentiles are exact. */
  exact: boolean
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

/**
 * Null if there are no points.
 * @param run all points of the run or scenario, and its totals. A range that is just its measured time has these totals,
 *   because the rates of a run also take into account why iterations have ended after the load.
 */
export function stretchOf(
  points: readonly ChartPoint[],
  period?: RatePeriod,
  run?: { points: readonly ChartPoint[]; totals: RunTotals },
): Stretch | null {
  const [first, last] = [points[0], points.at(-1)]
  if (first === undefined || last === undefined) return null
  const isWhole =
    first.atMs === run?.points.find(({ warmup }) => !warmup)?.atMs && last.atMs === run.points.at(-1)?.atMs
  const { serviceP99, lagP99, ...times } = mergedTimes(points)
  return {
    fromMs: first.atMs - SECOND_MS,
    toMs: last.atMs,
    exact: isWhole || points.length === 1,
    ...(isWhole ? figuresOfRun(run.totals) : figuresOfRange(points, times, period)),
    maxServiceP99: isWhole ? run.totals.serviceP99 : serviceP99,
    maxLagP99: isWhole ? run.totals.lagP99 : lagP99,
    maxInFlight: points.reduce((most, { inFlight }) => Math.max(most, inFlight), 0),
    errors: failuresOf(points),
  }
}

type Times = Pick<Stretch, 'p50' | 'p90' | 'p95' | 'p99' | 'max'>
type Figures = CountsOfSeconds & Times & Pick<Stretch, 'errorRate' | 'held'>

function figuresOfRun({ endedRequests: _, ...totals }: RunTotals): Figures {
  return { ...totals, targetRate: totals.targetRate ?? 0 }
}

function figuresOfRange(
  points: readonly ChartPoint[],
  { p50, p90, p95, p99, max }: Times,
  period?: RatePeriod,
): Figures {
  const counts = countsOfSeconds(points, period)
  const { held } = heldOfSeconds(points)
  const mostOpen = points.reduce((most, point) => Math.max(most, point.held?.open ?? 0), 0)
  return {
    ...counts,
    errorRate: failureRate(counts),
    p50,
    p90,
    p95,
    p99,
    max,
    ...(held && { held: { ...held, mostOpen } }),
  }
}

function failuresOf(points: readonly ChartPoint[]): ErrorGroup[] {
  const groups = new ErrorGroups()
  for (const { atMs, errors } of points) groups.add(errors, atMs - SECOND_MS)
  return groups.list()
}
