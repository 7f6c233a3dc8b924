import { targetAt } from '../../shared/charts/plan-line.ts'
import { sum } from '../../shared/sum.ts'
import { measuredMs } from '../../shared/results/run-length.ts'
import type { Distribution, MetricResult, StepResult, Summary } from '../../shared/results/summary.ts'
import { decisiveChecks } from '../../shared/results/counting/totals/check-share.ts'
import { rateUnitOf } from '../../shared/results/counting/figures/iterations.ts'
import { endedRequestsOf } from '../../shared/results/views/totals.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { scenarioName, SCRIPT_METHOD } from '../../shared/task/script.ts'
import { EACH_TRANSACTION, formatMetric, type Threshold } from '../../shared/task/thresholds/threshold.ts'
import { metricOfThreshold } from '../../shared/task/thresholds/metric-table.ts'
import { parseThreshold } from '../../shared/task/thresholds/threshold-parser.ts'
import { matchesStatus } from '../../shared/task/thresholds/status-filter.ts'
import { withScriptValues, withWrittenNames, type K6Metric } from './k6-script-data.ts'
import { withoutScenario, withScenario } from '../../shared/task/thresholds/scenario-thresholds.ts'
import { initialGauges, busyUsersIn } from '../../shared/results/counting/series/user-gauges.ts'
import { parseTaggedMetric } from '../../shared/task/thresholds/tagged-metric.ts'
import { seriesThresholdOf } from '../../shared/task/thresholds/series-threshold.ts'
import { typeOfK6Metric } from '../../shared/task/thresholds/k6-metrics.ts'
import { hasSeparateHttp, HTTP_METRICS } from '../../shared/task/thresholds/http-metrics.ts'
import { expandedTask } from '../../shared/task/scenarios/scenarios.ts'

/** The results of a run or of one of its scenarios. */
type Results = Omit<Summary, 'schema' | 'version' | 'points' | 'nodes'>

const PERCENTILES = ['p50', 'p75', 'p90', 'p95', 'p99', 'p99.9', 'p99.99'] as const
const NO_TIMES = { unit: 'ms', ...Object.fromEntries(PERCENTILES.map((name) => [name, 0])) }

/**
 * The data that k6 passes to `handleSummary` (k6 documentation, "Custom summary"), for tools that read results of k6.
 * Response times are measured from the due time, so they are stricter than in k6. Service times correspond to those of
 * k6. A task has the rates of its result, and a script those of k6.
 */
export function k6DataOf(summary: Summary, spec: TaskSpec | null = null): K6Data {
  const { summaryTrendStats, summaryTimeUnit = '', thresholds } = spec?.script?.options ?? {}
  const stats = Array.isArray(summaryTrendStats) ? summaryTrendStats.map(String) : undefined
  const named = new Set(
    Object.keys(Object(thresholds) as object).map((name) => parseTaggedMetric(withoutScenario(name).metric)?.name),
  )
  const valuesOf = (results: Results): K6Data['metrics'] =>
    summary.run.method === SCRIPT_METHOD
      ? withScriptValues(metricsOf(results, named), results, measuredMs(summary) / 1000, stats)
      : metricsOf(results)
  const metrics = withScenarios(valuesOf, summary)
  for (const [name, gauge] of Object.entries(usersOf(summary, spec))) metrics[name] = { ...metrics[name], ...gauge }
  const only = summary.scenarios === undefined ? scenarioName(spec?.script ?? {}) : null
  return {
    root_group: checkGroupsOf(summary.scenarios === undefined ? summary : withoutScenarios(summary)),
    options: {
      summaryTrendStats: stats ?? ['avg', 'min', 'med', 'max', 'p(90)', 'p(95)', 'p(99)'],
      summaryTimeUnit,
      noColor: true,
    },
    state: { isStdOutTTY: false, isStdErrTTY: false, testRunDurationMs: summary.run.durationMs },
    metrics: { ...withWrittenNames(metrics, thresholds, only), ...monitoredGauges(summary) },
  }
}

/** A gauge for each threshold on a monitored series, so that a tool which reads this format sees it fail. */
function monitoredGauges({ thresholds }: Summary): K6Data['metrics'] {
  const gauges: K6Data['metrics'] = {}
  for (const { expression, ok, value } of thresholds) {
    const threshold = seriesThresholdOf(expression)
    if (threshold === null) continue
    const name = formatMetric(threshold)
    const values = { value: value ?? 0, min: value ?? 0, max: value ?? 0 }
    gauges[name] = {
      type: 'gauge',
      contains: 'default',
      values,
      thresholds: { ...gauges[name]?.thresholds, [expression]: { ok } },
    }
  }
  return gauges
}

/**
 * The gauges `vus` and `vus_max`, from the users at the end of each second. As in k6, a run that is
 * shorter than a second has none.
 */
function usersOf(summary: Summary, spec: TaskSpec | null): K6Data['metrics'] {
  const { points, run } = summary
  const users = points.map((point) => Math.max(busyUsersIn(point), usersOfPlan(summary, point.atMs)))
  // The last point ends after the run.
  if (users.at(-1) === 0) users.pop()
  if (users.length === 0) return {}
  const [min, max] = [users.reduce((a, b) => Math.min(a, b)), users.reduce((a, b) => Math.max(a, b))]
  const created = Math.max(max, run.users ?? 0, (spec && initialGauges(expandedTask(spec)))?.vus_max ?? 0)
  const gauge = { type: 'gauge', contains: 'default' }
  return {
    vus: { ...gauge, values: { value: users.at(-1)!, min, max } },
    vus_max: { ...gauge, values: { value: created, min: created, max: created } },
  }
}

/** The users of a task count also between their iterations. A script has no such pauses. */
function usersOfPlan(summary: Summary, atMs: number): number {
  const stop = summary.events.find(({ kind }) => kind === 'stop-requested')
  if (summary.run.method === SCRIPT_METHOD || atMs > (stop?.atMs ?? Infinity)) return 0
  const running = (summary.scenarios ?? [summary]).filter(({ run }) => atMs <= run.durationMs)
  return sum(running.map(({ run: { plan = [], users = 0 } }) => Math.min(users, Math.round(targetAt(plan, atMs) ?? 0))))
}

/** Merges the results of all scenarios. As in k6, checks with the same name are added up. */
function withoutScenarios({ run, checks: all, scenarios = [] }: Summary): Parameters<typeof checkGroupsOf>[0] {
  const checks = Map.groupBy(
    [...scenarios.flatMap((scenario) => scenario.checks), ...all.filter(({ groups }) => groups !== undefined)],
    ({ expression }) => expression,
  )
  return {
    run,
    steps: scenarios.flatMap(({ steps }) => steps),
    checks: [...checks].map(([expression, same]) => ({
      ...same[0],
      expression,
      passed: same.reduce((sum, { passed }) => sum + passed, 0),
      failed: same.reduce((sum, { failed }) => sum + failed, 0),
    })),
  }
}

/** Adds the scenario metrics that have a threshold, such as `http_req_duration{scenario:browse}`. */
function withScenarios(valuesOf: (results: Results) => K6Data['metrics'], summary: Summary): K6Data['metrics'] {
  const all = valuesOf(summary)
  for (const scenario of summary.scenarios ?? []) {
    for (const [metric, result] of Object.entries(valuesOf(scenario))) {
      if (result.thresholds === undefined) continue
      const name = withScenario(metric, scenario.name)
      all[name] = { ...result, thresholds: { ...all[name]?.thresholds, ...result.thresholds } }
    }
  }
  return all
}

/** @param named the metrics that the thresholds of the script name, without the tag `scenario`. */
function metricsOf(summary: Results, named: ReadonlySet<string | undefined> = new Set()): K6Data['metrics'] {
  const { ledger, requests, bytes, run, checks } = summary
  const seconds = measuredMs(summary) / 1000
  /** The metric of a threshold for a single step; k6 calls these submetrics. */
  const stepMetric = (metric: Threshold['metric'], step: StepResult): object => {
    if (metric === 'requests') return counter(step.requests, step.perSecond ?? requests.perSecond)
    if (metric === 'errors') return share(step.failed, step.requests - step.failed)
    return trend(metric === 'service' ? step.serviceTime : step.responseTime, step.requests)
  }
  const { passed, failed } = decisiveChecks(checks)
  const ended = endedRequestsOf(summary)
  const ofSetup = (summary.requestMetrics?.counts['http_reqs'] ?? 0) - requests.sent
  const metrics: Record<string, object> = {
    http_reqs: counter(requests.sent, requests.perSecond),
    ...(ofSetup > 0 && { stampede_setup_teardown_reqs: counter(ofSetup, ofSetup / seconds) }),
    iterations: counter(ledger.completed, summary.rate.achieved),
    dropped_iterations: counter(ledger.dropped, ledger.dropped / seconds),
    http_req_duration: trend(summary.responseTime, requests.sent),
    stampede_service_time: trend(summary.serviceTime, requests.sent),
    stampede_schedule_lag: trend(summary.scheduleLag, requests.sent),
    http_req_connecting: trend(summary.phases.connect, requests.sent),
    http_req_tls_handshaking: trend(summary.phases.tls, requests.sent),
    http_req_waiting: trend(summary.phases.firstByte, requests.sent),
    http_req_failed: share(ended.failed, ended.requests - ended.failed),
    data_received: counter(bytes.received, bytes.received / seconds, 'data'),
    data_sent: counter(bytes.sent, bytes.sent / seconds, 'data'),
    ...(checks.length === 0 ? {} : { checks: share(passed, failed) }),
    ...(hasSeparateHttp(summary.metrics) ? emptyHttpMetrics() : statusMetrics(summary)),
    ...Object.fromEntries((summary.metrics ?? []).map((metric) => [metric.name, ownMetric(metric)])),
  }
  for (const { expression, ok, value } of summary.thresholds) {
    const parsed = parseThreshold(expression)
    if (!parsed.ok || parsed.threshold.status !== undefined || parsed.threshold.metric === 'monitor') continue
    const { step } = parsed.threshold
    const base = k6NameOf(parsed.threshold)
    if (step === EACH_TRANSACTION || base === null) {
      // k6 has no such metrics, so each becomes a gauge.
      const name = `stampede_threshold{${expression}}`
      const gauge = ownMetric({ name, type: 'gauge', value: value ?? 0, min: value ?? 0, max: value ?? 0 })
      metrics[name] = { ...gauge, thresholds: { [expression]: { ok } } }
      continue
    }
    const isOfStep = summary.steps.some((one) => one.name === step)
    const ofRequest = `${base}{name:${step}}`
    if (!isOfStep && named.has(ofRequest))
      metrics[ofRequest] ??= base === 'http_reqs' ? counter(0, 0) : trend(NO_TIMES, 0)
    else if (run.method === SCRIPT_METHOD && !isOfStep && (step !== undefined || base === 'checks'))
      metrics[step ?? base] ??= emptyMetric(parsed.threshold)
    const scenario = summary.scenarios?.find((one) => one.name === step)
    const isOwn = step !== undefined && Object.hasOwn(metrics, step)
    const plain = step === undefined ? base : isOwn ? step : ofRequest
    const name = scenario === undefined ? plain : withScenario(base, scenario.name)
    const result = summary.steps.find((one) => one.name === step)
    if (scenario !== undefined) metrics[name] ??= metricsOf(scenario)[base] ?? {}
    else if (result !== undefined) metrics[name] ??= stepMetric(parsed.threshold.metric, result)
    const metric = metrics[name] as { thresholds?: Record<string, { ok: boolean }> } | undefined
    if (metric !== undefined) metric.thresholds = { ...metric.thresholds, [expression]: { ok } }
  }
  return withStatusThresholds(metrics as K6Data['metrics'], summary)
}

function counter(count: number, rate: number, contains = 'default'): object {
  return { type: 'counter', contains, values: { count, rate } }
}

function emptyHttpMetrics(): Record<string, object> {
  const times = HTTP_METRICS.filter((name) => typeOfK6Metric(name) === 'trend')
  return { ...Object.fromEntries(times.map((name) => [name, trend(NO_TIMES, 0)])), http_req_failed: share(0, 0) }
}

/** The number of responses with each status, and their times if there are several statuses. */
function statusMetrics(summary: Results): Record<string, object> {
  const statuses = Object.keys(summary.statusCodes)
  const metrics: Record<string, object> = {}
  for (const status of statuses) {
    metrics[`http_reqs{status:${status}}`] = statusMetric('requests', status, summary)
    if (statuses.length > 1 && summary.responseTimeByStatus?.[status] !== undefined)
      metrics[`http_req_duration{status:${status}}`] = statusMetric('response', status, summary)
  }
  return metrics
}

/** Adds each threshold by status to its submetric, such as `http_req_duration{name:login,status:2xx}`. */
function withStatusThresholds(metrics: K6Data['metrics'], summary: Results): K6Data['metrics'] {
  const all = { ...metrics }
  for (const { expression, ok } of summary.thresholds) {
    const parsed = parseThreshold(expression)
    if (!parsed.ok || parsed.threshold.status === undefined) continue
    const { metric, step, status } = parsed.threshold
    const scenario = summary.scenarios?.find((one) => one.name === step)
    const ofStep = scenario === undefined ? step : undefined
    const tagged = `${k6NameOf(parsed.threshold)}{${ofStep === undefined ? '' : `name:${ofStep},`}status:${status}}`
    const name = scenario === undefined ? tagged : withScenario(tagged, scenario.name)
    const known = all[name] ?? (statusMetric(metric, status, scenario ?? summary, ofStep) as K6Data['metrics'][string])
    all[name] = { ...known, thresholds: { ...known.thresholds, [expression]: { ok } } }
  }
  return all
}

function statusMetric(metric: Threshold['metric'], filter: string, summary: Results, step?: string): object {
  const results = step === undefined ? summary : summary.steps.find((one) => one.name === step && !one.transaction)
  const { count = 0, times = NO_TIMES } = results === undefined ? {} : responsesWithStatus(results, filter)
  if (metric !== 'requests') return trend(times, count)
  return ownMetric({ name: '', type: 'counter', count, perSecond: count * ratePerResponse(summary) })
}

/** What one response adds to a rate, as in thresholds by status. */
function ratePerResponse(summary: Results): number {
  const { ledger, rate, requests, unanswered = 0 } = summary
  return rateUnitOf(summary) === 'req/s'
    ? rate.achieved / Math.max(1, ledger.completed - unanswered)
    : requests.perSecond / Math.max(1, requests.sent)
}

/** The responses with a status or class of statuses, for a submetric such as `http_req_duration{status:2xx}`. */
function responsesWithStatus(
  {
    statusCodes = {},
    responseTimeByStatus,
    responseTime,
  }: Pick<StepResult, 'statusCodes' | 'responseTimeByStatus' | 'responseTime'>,
  filter: string,
): { count: number; times: Distribution | undefined } {
  const all = Object.keys(statusCodes)
  const matching = all.filter((status) => matchesStatus(filter, Number(status)))
  const count = matching.reduce((sum, status) => sum + statusCodes[status]!, 0)
  if (responseTimeByStatus === undefined)
    return { count, times: count > 0 && all.length === 1 ? responseTime : undefined }
  return { count, times: [filter, ...matching].map((key) => responseTimeByStatus[key]).find(Boolean) }
}

/** The data of `k6DataOf` as the text of a JSON file. */
export function k6SummaryOf(summary: Summary, spec: TaskSpec | null = null): string {
  return `${JSON.stringify(k6DataOf(summary, spec), null, 2)}\n`
}

/** As in k6, a metric with a threshold exists even without values. Its type is inferred from the threshold. */
function emptyMetric(threshold: Threshold): object {
  if ('stat' in threshold) return trend(NO_TIMES, 0)
  const figure = threshold.metric === 'custom' ? threshold.figure : 'rate'
  if (figure === 'count') return ownMetric({ name: '', type: 'counter', count: 0, perSecond: 0 })
  return figure === 'value' ? ownMetric({ name: '', type: 'gauge', value: 0, min: 0, max: 0 }) : share(0, 0)
}

/** A metric that the script has created. */
function ownMetric(metric: MetricResult): object {
  switch (metric.type) {
    case 'counter':
      return { type: 'counter', contains: 'default', values: { count: metric.count, rate: metric.perSecond } }
    case 'gauge':
      return { type: 'gauge', contains: 'default', values: { value: metric.value, min: metric.min, max: metric.max } }
    case 'rate':
      return share(metric.passed, metric.total - metric.passed)
    case 'trend':
      return trend(metric, metric.count)
  }
}

/** The results in the format of `k6 run --summary-export`, in which `false` marks a threshold that was met. */
export function k6ExportOf(summary: Summary, spec: TaskSpec | null = null): string {
  const { root_group: root, metrics } = k6DataOf(summary, spec)
  const flat = Object.entries(metrics).map(([name, { type, values, thresholds }]) => {
    const { rate, ...others } = values
    const judged = Object.entries(thresholds ?? {}).map(([expression, { ok }]): [string, boolean] => [expression, !ok])
    const figures: object = type === 'rate' ? { ...others, value: rate } : values
    return [name, judged.length === 0 ? figures : { ...figures, thresholds: Object.fromEntries(judged) }] as const
  })
  return `${JSON.stringify({ root_group: exportedGroup(root), metrics: Object.fromEntries(flat) }, null, 2)}\n`
}

interface K6Data {
  root_group: CheckGroup
  options: object
  state: object
  metrics: Record<string, K6Metric>
}

interface Share {
  type: 'rate'
  contains: 'default'
  values: { rate: number; passes: number; fails: number }
}

function share(passes: number, fails: number): Share {
  return {
    type: 'rate',
    contains: 'default',
    values: { rate: passes + fails === 0 ? 0 : passes / (passes + fails), passes, fails },
  }
}

function trend(times: Partial<Omit<Distribution, 'unit'>> & { unit: string }, count: number): object {
  const percentiles = PERCENTILES.filter((name) => times[name] !== undefined)
  return {
    type: 'trend',
    contains: times.unit === 'ms' ? 'time' : 'default',
    values: {
      avg: times.mean ?? 0,
      min: times.min ?? 0,
      med: times.p50 ?? 0,
      max: times.max ?? 0,
      count,
      ...Object.fromEntries(percentiles.map((name) => [`p(${name.slice(1)})`, times[name] ?? 0])),
    },
  }
}

/** Null if k6 has no metric for the threshold. Empty for a script's own metric, which the threshold names as its step. */
function k6NameOf(threshold: Threshold): string | null {
  if (threshold.everyMs !== undefined) return null
  return threshold.metric === 'custom' ? '' : (metricOfThreshold(threshold)?.k6Name ?? null)
}

/** A group of checks as k6 passes it to `handleSummary`. */
interface CheckGroup {
  /** Empty for the checks outside of groups. */
  name: string
  path: string
  id: string
  groups: CheckGroup[]
  checks: { name: string; path: string; id: string; passes: number; fails: number }[]
}

/** The checks in these functions of a script form separate groups. */
const STAGES = ['setup', 'teardown']

/** Builds the tree of groups from the prefixes of the check names, such as `checkout: pay: status is 200`. */
export function checkGroupsOf({ run, steps, checks }: Pick<Summary, 'run' | 'steps' | 'checks'>): CheckGroup {
  const groups = steps.filter(({ transaction }) => transaction === true).map(({ name }) => name)
  groups.push(...new Set(checks.flatMap((check) => check.groups ?? [])))
  const names = run.method === SCRIPT_METHOD ? [...groups, ...STAGES].sort((a, b) => b.length - a.length) : []
  const root = emptyGroup('', '')
  for (const { expression, passed: passes, failed: fails } of checks) {
    let group = root
    let name = expression
    for (;;) {
      const next = names.find((one) => name.startsWith(`${one}: `))
      if (next === undefined) break
      group = innerGroup(group, next)
      name = name.slice(next.length + 2)
    }
    group.checks.push({ name, path: `${group.path}::${name}`, id: expression, passes, fails })
  }
  return root
}

function innerGroup(outer: CheckGroup, name: string): CheckGroup {
  const known = outer.groups.find((group) => group.name === name)
  if (known !== undefined) return known
  const group = emptyGroup(name, `${outer.path}::${name}`)
  outer.groups.push(group)
  return group
}

function emptyGroup(name: string, path: string): CheckGroup {
  return { name, path, id: path, groups: [], checks: [] }
}

/** Converts a group to the format of `k6 run --summary-export`, which has objects keyed by name instead of lists. */
export function exportedGroup(group: CheckGroup): object {
  return {
    ...group,
    groups: Object.fromEntries(group.groups.map((one) => [one.name, exportedGroup(one)])),
    checks: Object.fromEntries(group.checks.map((check) => [check.name, check])),
  }
}
