import type { RunTotals } from '../../run.ts'
import { roundedRate, type RatePeriod } from '../../../format.ts'
import { Histogram, readCells, type Cells } from '../../histogram.ts'
import { timesOf, type MergedSecond } from '../totals/open-second.ts'
import type { ChartPoint, Point } from '../../summary.ts'
import { answeredIn } from '../totals/answers.ts'
import { heldOfSeconds } from '../totals/held-points.ts'
import { highestField } from '../totals/own-lag.ts'
import type { RecentFailures } from './recent-failures.ts'

/** The live results are those of this many closed seconds. */
export const RECENT_SECONDS = 5

/** Results of a few closed seconds: counts are added, histograms merged. `open`: the run has a target rate. */
export function recentTotals(seconds: readonly MergedSecond[], open: boolean, failures: RecentFailures): RunTotals {
  const sum = (of: (point: Point) => number): number => seconds.reduce((total, { point }) => total + of(point), 0)
  const points = seconds.map(({ point }) => point)
  const counts = countsOfSeconds(points)
  return {
    ...counts,
    ...(!open && { targetRate: null }),
    ...(counts.requestRate !== undefined && { endedRequests: failures.endedRequests }),
    planned: sum((point) => point.planned),
    started: sum((point) => point.started),
    ...errorRateOf(counts, failures.iterations - counts.completed),
    ...timesOf(merged(seconds, 'response'), merged(seconds, 'service'), merged(seconds, 'lag')),
    ...highestField('ownLagMs', points),
    inFlight: seconds.at(-1)?.point.inFlight ?? 0,
    bytesReceived: sum((point) => point.bytesReceived),
    ...heldOfSeconds(points),
  }
}

export interface CountsOfSeconds extends Pick<
  RunTotals,
  'achievedRate' | 'requestRate' | 'completed' | 'failed' | 'dropped'
> {
  targetRate: number
}

/** The counts and mean rates of consecutive seconds: the latest ones of a live run, or a zoomed range. */
export function countsOfSeconds(points: readonly ChartPoint[], period?: RatePeriod): CountsOfSeconds {
  const sum = (of: (point: ChartPoint) => number): number => points.reduce((total, point) => total + of(point), 0)
  const mean = (of: (point: ChartPoint) => number): number => roundedRate(sum(of) / points.length, period)
  return {
    targetRate: mean((point) => point.target),
    achievedRate: mean(answeredIn),
    ...(points.some(({ requests }) => requests !== undefined) && { requestRate: mean((point) => point.requests ?? 0) }),
    completed: sum((point) => point.completed),
    failed: sum((point) => point.failed),
    dropped: sum((point) => point.dropped),
  }
}

/** Failed iterations end first, so those in progress count too. */
export function errorRateOf(
  { completed, failed }: Pick<RunTotals, 'completed' | 'failed'>,
  inProgress: number,
): Pick<RunTotals, 'errorRate' | 'begun'> {
  const begun = completed + Math.max(0, inProgress)
  return { errorRate: completed === 0 ? null : failed / begun, ...(begun > completed && { begun }) }
}

/** Reused, because creating a histogram takes longer than filling it. */
const recent = { response: new Histogram(), service: new Histogram(), lag: new Histogram() }

function merged(seconds: readonly MergedSecond[], name: keyof typeof recent): Histogram {
  const histogram = recent[name]
  histogram.clear()
  for (const second of seconds) histogram.mergeCells(cellsOf(second[name]))
  return histogram
}

/** Caches decoded histograms, because each second is merged several times and decoding is slower than merging. */
const decoded = new WeakMap<Uint8Array, Cells>()

function cellsOf(bytes: Uint8Array): Cells {
  const cells = decoded.get(bytes) ?? readCells(bytes)
  decoded.set(bytes, cells)
  return cells
}
