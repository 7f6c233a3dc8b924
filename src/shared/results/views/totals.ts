import { roundedRate, type RateUnit } from '../../format.ts'
import { heldOfRun } from '../counting/totals/held-points.ts'
import { answersOfRun } from '../counting/figures/answer-figures.ts'
import { rateUnitOf } from '../counting/figures/iterations.ts'
import { failureRate, sumOfRequests, withHeld, type RequestCounts } from '../failed-requests.ts'
import type { RunTotals } from '../run.ts'
import type { ScenarioSummary, Summary, SummaryWithoutPoints } from '../summary.ts'

/** The results of an ended run or scenario, in the form in which a live run has them. */
export function totalsOfSummary(summary: SummaryWithoutPoints | ScenarioSummary, unit: RateUnit): RunTotals {
  return unit === 'req/s'
    ? totalsOf(summary)
    : {
        ...totalsOf(summary),
        requestRate: roundedRate(summary.requests.perSecond),
        endedRequests: endedRequestsOf(summary),
      }
}

/** The requests of a result that have ended. A request and the redirects that it follows count as one. */
export function endedRequestsOf(
  summary: Pick<Summary, 'ledger' | 'steps' | 'metrics' | 'scenarios' | 'stream'>,
): RequestCounts {
  const parts = (summary.scenarios ?? [summary]).flatMap((one) =>
    rateUnitOf(one) === 'req/s' ? [{ requests: one.ledger.completed, failed: one.ledger.failed }] : one.steps,
  )
  return withHeld(sumOfRequests(parts), summary.stream?.held)
}

function totalsOf({
  ledger,
  rate,
  responseTime,
  serviceTime,
  scheduleLag,
  bytes,
  stream,
  goodput,
}: SummaryWithoutPoints | ScenarioSummary): RunTotals {
  return {
    targetRate: rate.target,
    achievedRate: rate.achieved,
    ...(rate.shownPer && { shownPer: rate.shownPer }),
    planned: ledger.planned,
    started: ledger.started,
    completed: ledger.completed,
    failed: ledger.failed,
    dropped: ledger.dropped,
    errorRate: failureRate(ledger),
    ...(goodput && { goodput }),
    p50: responseTime.p50,
    p90: responseTime.p90,
    p95: responseTime.p95,
    p99: responseTime.p99,
    p999: responseTime['p99.9'],
    max: responseTime.max,
    serviceP50: serviceTime.p50,
    serviceP99: serviceTime.p99,
    lagP99: scheduleLag.p99,
    inFlight: 0,
    bytesReceived: bytes.received,
    ...heldOfRun(stream),
    ...answersOfRun(stream),
  }
}
