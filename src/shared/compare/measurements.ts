import { GRID_PERCENTS, percentileGrid } from '../results/counting/figures/percentile-grid.ts'
import { Histogram } from '../results/histogram.ts'
import type { Distribution, StepResult, Summary } from '../results/summary.ts'
import { driftOf } from './drift.ts'
import { METRICS, shareOf, type Metric } from './metrics.ts'
import { secondsOf, type Seconds } from './noise.ts'
import { partKey, type PartName } from './part-name.ts'
import { peersOf, type Peers } from './peers.ts'
import { independent, type Ranks } from './rank-test.ts'
import { measuredMs } from '../results/run-length.ts'
import { failedShare, failureRate, withHeld } from '../results/failed-requests.ts'

/** What is needed to judge the figures of a run, a scenario or a step. */
export interface Measurements {
  part: PartName
  model: Summary['run']['model']
  value(metric: Metric): number | null
  /** The part of a figure that the load generator's own delay may have caused, ms. */
  delay(metric: Metric): number
  /** Empty for a step that the points do not hold. */
  seconds: Seconds
  responses: number
  ranks: Ranks
  /** See {@link driftOf}. */
  drift: number
  /** The number of independent observations behind the share of errors. */
  attempts: number
  /** For a step: all steps of its run or scenario. */
  peers?: Peers
}

/** Returns the figure of a run for a metric. */
export function metricFigure(metric: Metric, { ledger, rate: { achieved }, responseTime }: Summary): number | null {
  if (metric === 'rate') return ledger.completed === 0 ? null : achieved
  if (metric === 'errors') return failureRate(ledger)
  return responseTime[metric satisfies keyof Distribution]
}

/** @param summary a run, or a scenario in the form of a run. */
export function measurementsOf(summary: Summary, part: PartName = {}): Measurements {
  const { run, ledger, points, responseTime } = summary
  const seconds = secondsOf(points)
  const histogram = histogramOf(summary)
  const responses = histogram?.count ?? Math.max(seconds.whole.responses, ledger.completed - ledger.failed)
  const length = measuredMs(summary) / 1000
  const ranks = ranksOf(
    independent(responses, length),
    responseTime,
    histogram === null ? [] : percentileGrid(histogram),
  )
  return {
    part,
    model: run.model,
    value: (metric) => metricFigure(metric, summary),
    delay: (metric) => delayOf(metric, summary),
    seconds,
    responses,
    ranks,
    drift: driftOf(seconds, ranks, length),
    attempts: independent(ledger.completed, length),
  }
}

/** The steps and transactions that were executed. None for a run with scenarios, whose `steps` are the scenarios. */
export function stepMeasurementsOf(summary: Summary, parent: PartName = {}): Measurements[] {
  if (summary.scenarios !== undefined) return []
  const length = measuredMs(summary) / 1000
  const held = summary.points.reduce((most, { steps }) => Math.max(most, steps?.length ?? 0), 0)
  const steps = summary.steps.flatMap((step, place): Measurements | [] => {
    const { name, transaction, includesPauses, requests, failed = 0, responseTime, percentiles = [] } = step
    if (requests === 0) return []
    const errors = failedShare(withHeld({ requests, failed }, step.stream?.held))
    const seconds = secondsOf(place < held ? summary.points : [], place)
    // A request that failed may have no response time.
    const responses = Math.max(seconds.whole.responses, requests - failed)
    const ranks = ranksOf(independent(responses, length), responseTime, percentiles)
    return {
      part: { ...parent, step: name, ...(transaction && { transaction }), ...(includesPauses && { includesPauses }) },
      model: summary.run.model,
      value: (metric) => (metric === 'rate' ? null : metric === 'errors' ? errors : responseTime[metric]),
      delay: (metric) => delayOfStep(metric, step, summary),
      seconds,
      responses,
      ranks,
      drift: driftOf(seconds, ranks, length),
      attempts: independent(requests, length),
    }
  })
  const peers = peersOf(
    steps.map(({ part, ranks }) => [partKey(part), ranks]),
    length,
  )
  return steps.map((step) => ({ ...step, peers }))
}

function histogramOf({ histogram }: Summary): Histogram | null {
  try {
    return histogram === undefined ? null : Histogram.decode(Uint8Array.fromBase64(histogram))
  } catch {
    // A file with a damaged histogram can still be compared by the percentiles that it lists.
    return null
  }
}

export function ranksOf(count: number, times: Partial<Distribution>, grid: readonly number[]): Ranks {
  const known = new Map(GRID_PERCENTS.map((percent, i) => [percent / 100, grid[i] ?? null]))
  known.set(0, times.min ?? null).set(1, times.max ?? null)
  for (const metric of METRICS) {
    const share = shareOf(metric)
    if (share !== null && metric !== 'rate' && metric !== 'errors')
      known.set(share, times[metric] ?? known.get(share) ?? null)
  }
  const quantiles = [...known].flatMap(([share, ms]) => (ms === null ? [] : { share, ms }))
  return { count, quantiles: quantiles.sort((a, b) => a.share - b.share) }
}

/** The delay is stored only for some percentiles; for the others, the next higher one is used as an upper limit. */
function delayOf(metric: Metric, { generatorDelay }: Summary): number {
  const share = shareOf(metric)
  if (generatorDelay === undefined || share === null) return 0
  return generatorDelay[(['p50', 'p90', 'p95'] as const).find((known) => shareOf(known)! >= share) ?? 'p99']
}

/**
 * The delay is measured only for the whole run. A step that was sent late, usually the first, can have more than its
 * share of it, and a transaction has the delay of each of its requests.
 */
function delayOfStep(metric: Metric, step: StepResult, summary: Summary): number {
  if (metric === 'rate' || metric === 'errors') return 0
  // A result file need not have the service times of its steps.
  const { responseTime, serviceTime = responseTime } = step
  const waited = (responseTime[metric] ?? 0) - (serviceTime[metric] ?? 0)
  const requests =
    step.transaction === true ? summary.requests.sent / Math.max(summary.ledger.completed, step.requests) : 1
  return Math.max(delayOf(metric, summary) * Math.max(1, requests), Math.min(waited, delayOf('p99', summary)))
}
