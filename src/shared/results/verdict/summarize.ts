import { interruptionsIn } from '../interruptions.ts'
import { interruptionText, otherCauses } from './first-cause.ts'
import { MASK, maskUrl } from '../../task/masking.ts'
import { msg } from '../../messages/en/results.ts'
import { wasStopped, withStoppingThreshold } from '../run-length.ts'
import { answersOf } from '../counting/answers.ts'
import { isOfK6 } from '../../task/thresholds/k6-metrics.ts'
import type { MetricResult } from '../summary.ts'
import type { Run } from '../run.ts'
import { distributionOf, statMs } from '../counting/figures.ts'
import { significant } from '../../format.ts'
import { english, texts, type Text } from '../../messages/message.ts'
import { arrivalsBetween, HELD_MS, levelsOf, peakRate, peakUsers, plannedIterations } from '../../task/load/load.ts'
import { isSingleRequest } from '../../task/steps/steps.ts'
import type { TaskSpec } from '../../task/task.ts'
import { statusTimesOf } from '../counting/status-results.ts'
import { imbalanceOf } from '../counting/node-total.ts'
import type { Ledger, Point, RunEvent, Summary } from '../summary.ts'
import { smallDelayOf, wereGeneratorsHealthy } from './doubt.ts'
import type { Evidence, JudgedThreshold } from '../counting/evidence.ts'
import type { MeasuredRun, RunFigures } from '../counting/run-figures.ts'
import { warningsOn, withLiveErrors, type WarningInput } from './warnings.ts'
import type { RunView } from '../run.ts'
import { liveVerdict, verdictOf, type LiveVerdict } from './verdict.ts'
import { decideEnding, warning, type Judged } from './decide-ending.ts'
import { requestMetricsOf } from '../counting/request-metrics.ts'
import { namedInThresholds } from '../counting/found-names.ts'
import { mergeServers } from '../../environments/reached-servers.ts'
import { withStartWarnings } from './start-warnings.ts'
import { variantOf } from '../../task/load/load-variant.ts'
import { withSharedRows } from './user-warnings.ts'
import { lostAtEnd } from './lost-at-end.ts'
import { endlessResponses } from './held-warnings.ts'
import { lostStarter, missingLoad, nodeResults } from './node-results.ts'
import { absenceNotes } from './absence-notes.ts'
import { mainRequest } from '../../task/steps/main-request.ts'
import { rareCounts, type RareCounts } from '../rare-counts.ts'
import { withLeft } from '../queue-counts.ts'
import { queueWarnings } from './queue-warnings.ts'
import { hasScenarios } from '../../task/parts.ts'
import { reachedUsers } from '../views/reached-level.ts'

/** Tolerance for comparing instants: larger than rounding errors, far smaller than the time between two arrivals. */
const TOLERANCE_MS = 1e-6

/** Data about the run that the aggregate does not contain. */
export interface SummaryMeta {
  version: string
  run: Pick<
    Run,
    | 'id'
    | 'taskId'
    | 'taskName'
    | 'spec'
    | 'startedAt'
    | 'stoppedBy'
    | 'scenarioOf'
    | 'environment'
    | 'servers'
    | 'preparation'
  >
  lane: string
  /** `failed`: the run could not be executed, see `failure`. `aborted`: it ended early. */
  status: Summary['status']
  failure?: Text
  nodes: readonly { id: string; name: string }[]
  events: readonly RunEvent[]
  points: readonly Point[]
  /** For a run with several scenarios: the scenario thresholds that also count for the verdict. */
  scenarioThresholds?: readonly JudgedThreshold[]
  /** Give a verdict even if the generator was saturated. */
  allowSaturated?: boolean
  /**
   * True if every node has reported everything. Then the planned arrivals are also compared with the load profile.
   * Default: false.
   */
  complete?: boolean
}

type LiveMeta = Pick<SummaryMeta, 'nodes' | 'events' | 'scenarioThresholds'>

/**
 * Creates the summary of a run after its end. Times are rounded here and in the aggregate, not later.
 */
export function summarize({ figures: aggregate }: Pick<MeasuredRun, 'figures'>, meta: SummaryMeta): Summary {
  const ledger = aggregate.ledger()
  const imbalance = imbalanceOf(ledger) ?? (meta.complete === true ? shortOfProfile(aggregate, meta, ledger) : null)
  const evidence = evidenceOf(aggregate, meta, imbalance)
  const results = resultsOf(aggregate, meta, evidence)
  const { schema, version, run, status, ...figures } = results
  const own = withSharedRows(judge(aggregate, meta, evidence, results), meta.run, meta.events)
  const judged = withStartWarnings(own, meta.run.preparation, run)
  return { schema, version, run, status, ...decideEnding(judged), ...figures }
}

function resultsOf(aggregate: RunFigures, meta: SummaryMeta, evidence: Evidence): WarningInput['results'] {
  const { run } = meta
  const { imbalance } = evidence
  const ledger = aggregate.ledger()
  const { targetRate, achievedRate, requestRate, shownPer } = aggregate.rates()
  const { requests, bytesSent, bytesReceived, ...rare } = aggregate.sent()
  return {
    schema: 'stampede.summary/1',
    version: meta.version,
    run: describeRun(aggregate, meta),
    status: meta.status,
    imbalance: imbalance === null ? null : english(imbalance),
    ledger,
    requests: {
      sent: requests,
      succeeded: ledger.completed - ledger.failed,
      failed: ledger.failed,
      perSecond: requestRate,
      ...rare,
      ...(run.scenarioOf === undefined && aggregate.load.isSteady !== true && withLeft(rare)),
    },
    unanswered: aggregate.unanswered,
    rate: { target: targetRate, achieved: achievedRate, ...(shownPer && { shownPer }) },
    responseTime: distributionOf(aggregate.time('response')),
    histogram: aggregate.time('response').encode().toBase64(),
    serviceTime: distributionOf(aggregate.time('service')),
    scheduleLag: distributionOf(aggregate.time('lag')),
    generatorDelay: aggregate.ownDelay(),
    phases: phasesOf(aggregate),
    bytes: { sent: bytesSent, received: bytesReceived },
    statusCodes: aggregate.statusCodes(),
    ...statusTimesOf(aggregate.sums.total),
    errors: aggregate.errors(),
    checks: aggregate.checks(),
    thresholds: aggregate.thresholds(),
    ...streamOf(aggregate),
    ...(aggregate.isScript ? metricsWithValues(aggregate, run.spec) : metricsOf(aggregate, true)),
    steps: isSingleRequest(run.spec)
      ? [
          {
            name: run.taskName,
            requests,
            failed: ledger.failed,
            responseTime: distributionOf(aggregate.time('response')),
            serviceTime: distributionOf(aggregate.time('service')),
          },
        ]
      : aggregate.steps(),
    ...tracingOf(aggregate, run.spec),
    nodes: nodeResults(meta.nodes, aggregate.nodes(), meta.events),
    health: { ok: wereGeneratorsHealthy(evidence), problems: [...evidence.health] },
    events: [...withStoppingThreshold(meta.events, meta.run.stoppedBy)],
    points: [...meta.points],
    ...monitoringOf(aggregate),
    ...aggregate.log,
  }
}

function describeRun(aggregate: RunFigures, { run, lane, events }: SummaryMeta): Summary['run'] {
  const { load } = aggregate
  const { duration: _, ...variant } = variantOf(run.spec)
  return {
    id: run.id,
    taskId: run.taskId,
    name: run.taskName,
    ...targetOf(run.spec),
    startedAt: iso(run.startedAt),
    endedAt: iso(run.startedAt + aggregate.atMs),
    durationMs: Math.round(aggregate.atMs),
    lane,
    model: load.model,
    ...(load.model === 'closed' && {
      users: aggregate.isPeriod ? peakUsers(load) : reachedUsers(run.spec, { events, ...aggregate.elapsed })?.amount,
    }),
    ...(!hasScenarios(run.spec) && { plan: levelsOf(load, Math.round(aggregate.atMs)) }),
    ...(load.warmupMs > 0 && load.warmupMs < HELD_MS && { measuredFromMs: load.warmupMs }),
    ...(run.environment === undefined ? {} : { environment: run.environment }),
    ...variant,
    ...mergeServers([run, aggregate.reached]),
    ...(run.preparation?.machine !== undefined && { machine: run.preparation.machine }),
  }
}

export function targetOf(spec: Run['spec']): Pick<Summary['run'], 'target' | 'method' | 'firstStep'> {
  const [main, first] = [mainRequest(spec), spec.request]
  return {
    target: withoutSecrets(main.url),
    method: main.method,
    ...(main !== first && {
      firstStep: { target: withoutSecrets(first.url).replace(/[?#].*/s, ''), method: first.method },
    }),
  }
}

function phasesOf(aggregate: RunFigures): Summary['phases'] {
  return {
    dns: distributionOf(aggregate.time('dns')),
    connect: distributionOf(aggregate.time('connect')),
    tls: distributionOf(aggregate.time('tls')),
    firstByte: distributionOf(aggregate.time('firstByte')),
  }
}

/**
 * The current explanation of the verdict while the run continues.
 * @param queued iterations waiting for a connection in the last closed second.
 */
export function judgeLive(
  { figures: aggregate }: Pick<MeasuredRun, 'figures'>,
  meta: LiveMeta,
  queued: number,
): LiveVerdict {
  const evidence = { ...evidenceOf(aggregate, meta, null), queued }
  return withLiveErrors(liveVerdict(evidence), aggregate, evidence)
}

/** The figures that the view of an active run shows. */
export function resultsSoFar(
  { figures: aggregate }: Pick<MeasuredRun, 'figures'>,
  isScenario = false,
): Pick<
  RunView,
  | 'thresholds'
  | 'totals'
  | 'recent'
  | 'errors'
  | 'statusCodes'
  | 'responseTimeByStatus'
  | 'checks'
  | 'steps'
  | 'metrics'
  | 'stream'
  | 'scriptLog'
  | keyof RareCounts
  | 'tracing'
  | 'monitoring'
> {
  return {
    thresholds: aggregate.thresholds(),
    totals: aggregate.totals(),
    recent: aggregate.recent(),
    ...aggregate.log,
    errors: aggregate.errors(),
    statusCodes: aggregate.statusCodes(),
    ...statusTimesOf(aggregate.sums.total),
    checks: aggregate.checks(),
    steps: aggregate.steps(),
    ...rareCounts(aggregate.sent()),
    ...(!isScenario && withLeft(aggregate.sent())),
    ...metricsOf(aggregate),
    ...aggregate.sums.total.tracing.result(),
    ...monitoringOf(aggregate),
    ...streamOf(aggregate),
  }
}

function judge(
  aggregate: RunFigures,
  { run, status, failure, events, nodes, allowSaturated = false }: SummaryMeta,
  evidence: Evidence,
  results: WarningInput['results'],
): Judged {
  const { stoppedAtMs, gauges } = aggregate
  const stopped = stoppedAtMs !== null
  const stoppedBy = stopped ? (run.stoppedBy ?? null) : null
  const { named, ...headline } = verdictOf(evidence, { status, failure, allowSaturated, stopped, stoppedBy })
  const { cause } = headline
  const isScenario = run.scenarioOf !== undefined
  const ofMonitors = status === 'failed' ? [] : (gauges.monitored?.problems() ?? [])
  const absent = status === 'failed' ? { warnings: [], remarks: [] } : absenceNotes(aggregate)
  const delay = cause === 'no-thresholds' ? smallDelayOf(evidence) : null
  return {
    ...headline,
    warnings: [
      ...headline.warnings,
      ...(isScenario ? [] : otherCauses(evidence.interruptions, named)).map((one) =>
        warning('interrupted', interruptionText(one)),
      ),
      ...(run.spec.scenarios === undefined && status === 'finished' ? lostAtEnd(aggregate, nodes, cause) : []),
      ...warningsOn({ spec: run.spec, cause, evidence, results, stoppedAtMs, isScenario }),
      ...absent.warnings,
      ...(isScenario || status === 'failed' ? [] : queueWarnings(results)),
      ...ofMonitors.map((problem) => warning('monitor', problem)),
    ],
    remarks: [
      ...(delay === null ? [] : [texts({ text: delay })]),
      ...absent.remarks,
      ...(isScenario || status === 'failed' ? [] : missingLoad(evidence)),
      ...lostStarter(events, nodes.length),
      ...endlessResponses({ spec: run.spec, results }),
    ],
  }
}

function evidenceOf(
  aggregate: RunFigures,
  { nodes, events, scenarioThresholds = [] }: LiveMeta,
  imbalance: Text | null,
): Evidence {
  const [totals, errors] = [aggregate.totals(), aggregate.errors()]
  const { hasFailedUnsent } = aggregate
  return {
    totals,
    queued: 0,
    thresholds: [...aggregate.thresholds(), ...scenarioThresholds],
    errors,
    // An open connection has got its response, even if that was before the measured time.
    responses: hasFailedUnsent
      ? 0
      : Math.max(answersOf(totals, errors, aggregate.statusCodes()), totals.held?.mostOpen ?? totals.held?.open ?? 0),
    hasFailedUnsent,
    health: aggregate.health().map((range) => ({ ...range, node: nameOf(nodes, range.node) })),
    fromMs: aggregate.load.warmupMs,
    toMs: aggregate.atMs,
    lost: {
      count: aggregate.ledger().lost,
      capped: events.some(({ kind, detail }) => kind === 'deficit' && detail['perSecond'] !== 0),
      areConnectedUsers:
        totals.held !== undefined && aggregate.load.model === 'closed' && plannedIterations(aggregate.load) === null,
    },
    interruptions: interruptionsIn(events),
    overload: aggregate.overload,
    missingUsers: aggregate.missingUsers,
    keptUp: aggregate.keptUp,
    peakRate: aggregate.load.model === 'open' ? peakRate(aggregate.load.profile, 0, aggregate.atMs) : undefined,
    heldInWarmup: aggregate.heldInWarmup,
    endedInWarmup: aggregate.hasOnlyWarmup ? { data: exhaustedData(events) } : null,
    errorLimit: errorLimitOf(events),
    isScript: aggregate.isScript,
    scriptFailure: aggregate.scriptFailure,
    heldBack: aggregate.heldBack(),
    ownDelay: aggregate.ownDelay(),
    limits: aggregate.holdingLimits(),
    unsentAtEnd: aggregate.sent().unsentAtEnd,
    waitedAt: longestWaitedAt(aggregate),
    imbalance,
  }
}

/** See `Evidence.waitedAt`. */
function longestWaitedAt(aggregate: RunFigures): Evidence['waitedAt'] {
  const [limit] = (aggregate.sent().rateLimits ?? []).toSorted((a, b) => b.waitedMs - a.waitedMs)
  if (limit === undefined || limit.waitedMs === 0) return undefined
  const responses = aggregate.time('response')
  const ofTargetMs = responses.count * (statMs(responses, 'mean') ?? 0)
  const runMs = aggregate.atMs - aggregate.load.warmupMs
  return { name: limit.name, isBottleneck: limit.waitedMs > Math.max(ofTargetMs, runMs / 2) }
}

/** The name of the data whose unique rows ended the run; null if it ended for another reason. */
function exhaustedData(events: readonly RunEvent[]): string | null {
  const data = events.find(({ kind }) => kind === 'rows-limited')?.detail['data']
  return data === undefined || wasStopped({ events }) ? null : String(data)
}

function errorLimitOf(events: readonly RunEvent[]): Evidence['errorLimit'] {
  const detail = events.find(
    ({ kind, detail: { scenario } }) => kind === 'error-limit' && scenario === undefined,
  )?.detail
  return detail === undefined ? null : { errorRate: Number(detail['errorRate']), limit: Number(detail['limit']) }
}

/**
 * Checks that the nodes together planned exactly as many iterations as the load profile. An iteration that is due
 * exactly at the end of the warm-up may be counted or not. Random arrivals are skipped: only their total including the
 * warm-up is fixed, and the aggregate checks that.
 */
function shortOfProfile(aggregate: RunFigures, meta: SummaryMeta, ledger: Ledger): Text | null {
  const { load } = aggregate
  if (load.model === 'closed' || load.arrivals === 'poisson') return null
  if (meta.status !== 'finished' || aggregate.stoppedAtMs !== null) return null
  const held = (fromMs: number): number => {
    const { first, end } = arrivalsBetween(load.profile, fromMs, Infinity)
    return end - first
  }
  const planned = ledger.planned - aggregate.sums.total.carriedOver.started
  // Excess arrivals were either executed twice, or only too early because a lower rate arrived late.
  const withoutExcess = planned - aggregate.overload
  if (withoutExcess > held(load.warmupMs - TOLERANCE_MS))
    return msg('ledger.profile', { held: held(load.warmupMs), planned: withoutExcess })
  if (planned < held(load.warmupMs + TOLERANCE_MS)) return msg('ledger.profile', { held: held(load.warmupMs), planned })
  return null
}

function monitoringOf({ gauges: { monitored }, ended }: RunFigures): Pick<Summary, 'monitoring'> {
  return monitored === null ? {} : { monitoring: monitored.monitoring(ended) }
}

function tracingOf(aggregate: RunFigures, spec: TaskSpec): Pick<Summary, 'tracing'> {
  const { tracing } = aggregate.sums.total.tracing.result()
  const link = spec.tracing?.link
  if (tracing === undefined) return {}
  return { tracing: link === undefined ? tracing : { link: withoutSecrets(link), ...tracing } }
}

/** Timing of streamed responses, if there were any. */
function streamOf(aggregate: RunFigures): Pick<Summary, 'stream'> {
  const stream = aggregate.stream()
  return stream == null ? {} : { stream }
}

/** @param withValues custom trends keep their histograms, to which the values of the setup and the teardown are added. */
export function metricsOf(aggregate: RunFigures, withValues = false): Pick<Summary, 'metrics'> {
  const metrics = aggregate
    .metrics()
    .map((one) => (withValues && !isOfK6(one.name) ? withHistogram(one, aggregate) : one))
  return metrics.length === 0 ? {} : { metrics }
}

/** A script keeps its histograms, for the values of `setup()` and `teardown()` and for the percentiles of its summary. */
function metricsWithValues(aggregate: RunFigures, spec: TaskSpec): Pick<Summary, 'metrics' | 'requestMetrics'> {
  const { total, parts } = aggregate.sums
  const metrics = aggregate.metrics().map((metric) => withHistogram(metric, aggregate))
  return {
    ...(metrics.length === 0 ? {} : { metrics }),
    requestMetrics: requestMetricsOf(total, parts, namedInThresholds(spec)),
  }
}

function withHistogram(metric: MetricResult, aggregate: RunFigures): MetricResult {
  const values = aggregate.sums.total.metrics.get(metric.name)?.values
  return metric.type !== 'trend' || values == null ? metric : { ...metric, histogram: values.encode().toBase64() }
}

function nameOf(nodes: SummaryMeta['nodes'], id: string): string {
  return nodes.find((node) => node.id === id)?.name ?? id
}

function iso(at: number): string {
  return new Date(at).toISOString()
}

/** Masks the secrets in a URL. One without secrets is returned unchanged, which `maskUrl` does not guarantee. */
function withoutSecrets(url: string): string {
  const masked = maskUrl(url)
  return masked.includes(MASK) ? masked : url
}
