import { decisiveChecks } from '../../../shared/results/counting/totals/check-share.ts'
import { exact } from '../../../shared/quantity.ts'
import { FAILED_REQUESTS } from '../../../shared/task/thresholds/k6-metrics.ts'
import { formatThreshold, holds, judgeMetric, type Threshold } from '../../../shared/task/thresholds/threshold.ts'
import type { Judgement } from '../../../shared/task/thresholds/judgement.ts'
import { METRIC_TABLE } from '../../../shared/task/thresholds/metric-table.ts'
import { thresholdOf } from '../../../shared/task/thresholds/threshold-parser.ts'
import { roundedFigure, statMs } from '../../../shared/results/counting/totals/time-figures.ts'
import { metricFigures, metricResult } from '../../../shared/results/counting/totals/metric-results.ts'
import { MetricTotals } from '../../../shared/results/counting/totals/metric-totals.ts'
import { measuredMs } from '../../../shared/results/run-length.ts'
import type { MetricTally } from '../../../shared/results/sample.ts'
import { decisiveThresholds, judgedScenario, judgeParent } from '../../../shared/results/scenarios/parent-verdict.ts'
import type { MetricResult, RequestMetrics, Summary, ThresholdResult } from '../../../shared/results/summary.ts'
import { withUnit } from '../../../shared/results/counting/figures/threshold-watch.ts'
import { byThresholds, isByThresholds } from '../../../shared/results/verdict/verdict.ts'
import type { LifecycleResults } from '../../engine/script/call-script.ts'
import { decideEnding, judgedBy, warning, type Judged } from '../../../shared/results/verdict/decide-ending.ts'
import { unmeasuredThresholds } from '../../../shared/results/verdict/warnings.ts'
import { incompleteMetrics } from '../../../shared/results/verdict/name-warnings.ts'
import { addRequestMetrics, requestTimes } from '../../../shared/results/counting/figures/request-metrics.ts'
import { hasSeparateHttp } from '../../../shared/task/thresholds/http-metrics.ts'

export interface LifecycleCalls {
  setup: LifecycleResults
  teardown: LifecycleResults
  /** Thresholds that apply only to the run's scenario. `setup()` and `teardown()` do not count towards them. */
  ofScenario: readonly string[]
  /** The thresholds from the options of the script. Only these include the times and the number of the requests. */
  ofScript: readonly string[]
}

export const NO_RESULTS: LifecycleResults = { checks: [], metrics: [] }

/**
 * Adds what `setup()` and `teardown()` have measured to the results of a run, as k6 does, and evaluates its thresholds
 * again. Returns the same summary if there is nothing to add.
 */
export function withLifecycleResults(summary: Summary, stages: LifecycleCalls): Summary {
  const checks = [...summary.checks, ...stages.setup.checks, ...stages.teardown.checks]
  const totals = mergedMetrics(summary, stages)
  const requests = mergedRequests(summary, stages)
  if (checks.length === summary.checks.length && requests === null && totals.all().length === 0) return summary
  const seconds = measuredMs(summary) / 1000
  const judge = (threshold: Threshold): Judgement | null => {
    if (threshold.everyMs !== undefined || stages.ofScenario.includes(formatThreshold(threshold))) return null
    if (threshold.metric === 'checks') return judgeChecks(threshold, checks)
    const metric = summary.steps.some(({ name }) => name === threshold.step) ? null : totals.get(threshold.step ?? '')
    if (metric !== null) return judgeMetric(threshold, metricFigures(metric, seconds))
    return requests !== null && stages.ofScript.includes(formatThreshold(threshold))
      ? judgeRequests(threshold, requests, seconds)
      : null
  }
  const thresholds = summary.thresholds.map((result) => judgedAgain(result, judge, summary.run.durationMs))
  const metrics = new Map((summary.metrics ?? []).map((metric) => [metric.name, metric]))
  for (const metric of totals.all())
    metrics.set(metric.name, {
      ...metricResult(metric, seconds),
      ...(metric.values && { histogram: metric.values.encode().toBase64() }),
    })
  return {
    ...summary,
    checks,
    thresholds,
    ...(metrics.size === 0 ? {} : { metrics: [...metrics.values()] }),
    ...(requests === null ? {} : { requestMetrics: requests }),
    ...decideEnding(judgedWith({ ...summary, metrics: [...metrics.values()] }, thresholds)),
  }
}

/** The metrics that `setup()` or `teardown()` has recorded, together with their values in the run. */
function mergedMetrics(summary: Summary, { setup, teardown }: LifecycleCalls): MetricTotals {
  const totals = new MetricTotals()
  for (const name of new Set([...setup.metrics, ...teardown.metrics].map((metric) => metric.name))) {
    const ofRun = talliesOf(summary, name)
    if (ofRun === null) continue
    const named = ({ metrics }: LifecycleResults): MetricTally[] => metrics.filter((metric) => metric.name === name)
    // All gauges get the same time, so the value that is added last is the one that is kept.
    const metrics = [...named(setup), ...ofRun, ...named(teardown)]
    totals.addAll({ metrics: metrics.map((metric) => (metric.type === 'gauge' ? { ...metric, atMs: 0 } : metric)) })
  }
  return totals
}

/** The values of a metric in the run. Null if the values from `setup()` and `teardown()` must not be added to them. */
function talliesOf(summary: Summary, name: string): MetricTally[] | null {
  const metric = summary.metrics?.find((one) => one.name === name)
  if (metric !== undefined)
    return asTallies(metric)?.map((tally) => ({ ...tally, ...(metric.lacks && { lacks: metric.lacks }) })) ?? null
  return name === FAILED_REQUESTS && !hasSeparateHttp(summary.metrics) ? failedRequests(summary) : []
}

function asTallies(metric: MetricResult): MetricTally[] | null {
  const { name, type } = metric
  switch (type) {
    case 'counter':
      return [{ name, type, sum: metric.count }]
    case 'gauge':
      return [{ name, type, last: metric.value, atMs: 0, min: metric.min, max: metric.max }]
    case 'rate':
      return [{ name, type, passed: metric.passed, total: metric.total }]
    case 'trend':
      if (metric.histogram === undefined) return null
      return [
        {
          name,
          type,
          ...(metric.unit === 'ms' ? { isTime: true } : {}),
          values: Uint8Array.fromBase64(metric.histogram),
        },
      ]
  }
}

/**
 * Returns the failed and total requests of the run's steps, without those of `setup()` and `teardown()`. Null unless a
 * threshold uses the failure rate: the combined rate includes requests that the results do not list, so it is shown
 * only when needed.
 */
function failedRequests(summary: Summary): MetricTally[] | null {
  if (!summary.thresholds.some((result) => thresholdOf(result)?.step === FAILED_REQUESTS)) return null
  return (summary.scenarios ?? [summary])
    .flatMap(({ steps }) => steps.filter(({ transaction }) => transaction !== true))
    .map(({ requests, failed }) => ({ name: FAILED_REQUESTS, type: 'rate', passed: failed, total: requests }))
}

/** Null if `setup()` and `teardown()` have sent nothing. */
function mergedRequests({ requestMetrics }: Summary, { setup, teardown }: LifecycleCalls): RequestMetrics | null {
  const added = [setup, teardown].flatMap(({ requests }) => requests ?? [])
  return requestMetrics === undefined || added.length === 0 ? null : added.reduce(addRequestMetrics, requestMetrics)
}

/** Null for a threshold on anything but the number or the times of requests. */
function judgeRequests(threshold: Threshold, requests: RequestMetrics, seconds: number): Judgement | null {
  const { step, status, operator, limit } = threshold
  if (status !== undefined) return null
  const tags = step === undefined ? '' : `{name:${step}}`
  const judged = (value: number | null, unit: Judgement['unit']): Judgement | null =>
    value === null ? null : { value, unit, ok: holds(value, operator, limit) }
  if (threshold.metric === 'requests') {
    const count = requests.counts[`http_reqs${tags}`] ?? null
    return judged(count !== null && threshold.unit === '/s' ? count / seconds : count, threshold.unit)
  }
  if (threshold.metric !== 'response' && threshold.metric !== 'firstByte') return null
  const times = requestTimes(requests, `${METRIC_TABLE[threshold.metric].k6Name}${tags}`)
  return judged(times && statMs(times, threshold.stat), 'ms')
}

function judgeChecks({ operator, limit }: Threshold, checks: Summary['checks']): Judgement | null {
  const { passed, failed } = decisiveChecks(checks)
  if (passed + failed === 0) return null
  const value = exact((passed / (passed + failed)) * 100)
  return { value, unit: '%', ok: holds(value, operator, limit) }
}

/** @param judge returns null if the threshold keeps its previous result. */
function judgedAgain(
  result: ThresholdResult,
  judge: (threshold: Threshold) => Judgement | null,
  atMs: number,
): ThresholdResult {
  const threshold = thresholdOf(result)
  const judged = threshold === null ? null : judge(threshold)
  if (threshold === null || judged === null) return result
  const { value, unit, ok } = judged
  // The tables of checks and of other metrics have the values of these functions too.
  const isOfRequests =
    ['requests', 'response', 'firstByte'].includes(threshold.metric) || threshold.step === FAILED_REQUESTS
  return {
    ...result,
    expression: withUnit(threshold, result.expression, unit),
    value: roundedFigure(value, unit),
    ...(isOfRequests && roundedFigure(value, unit) !== result.value && { includes: 'setup' as const }),
    unit,
    ok,
    failingSinceMs: ok ? null : (result.failingSinceMs ?? atMs),
  }
}

/** The run's verdict with these thresholds. Scenarios keep their own verdicts, which still count towards it. */
function judgedWith(summary: Summary, thresholds: readonly ThresholdResult[]): Judged {
  const before = judgedBy(summary)
  const scenarios = (summary.scenarios ?? []).map(judgedScenario)
  const all = [...thresholds, ...decisiveThresholds(scenarios)]
  const unmeasured = unmeasuredThresholds(all)
  const gap = incompleteMetrics(summary)
  const isNewGap = gap !== null && !before.warnings.some(({ kind }) => kind === 'names-grouped')
  const warnings = [
    ...(isNewGap ? [warning('names-grouped', gap)] : []),
    ...before.warnings.filter(({ kind }) => kind !== 'threshold-not-measured'),
    ...(unmeasured === null ? [] : [warning('threshold-not-measured', unmeasured)]),
  ]
  if (!isByThresholds(before.cause)) return { ...before, warnings }
  return { ...before, ...judgeParent(byThresholds(all, summary.ledger.completed), thresholds, scenarios), warnings }
}
