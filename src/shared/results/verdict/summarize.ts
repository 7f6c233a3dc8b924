import { interruptionsIn } from '../interruptions.ts'
import { interruptionText, otherCauses } from './first-cause.ts'
import { MASK, maskUrl } from '../../task/masking.ts'
import { msg } from '../../messages/en/results.ts'
import { wasStopped, withStoppingThreshold } from '../run-length.ts'
import { answersOf } from '../counting/totals/answers.ts'
import { isOfK6 } from '../../task/thresholds/k6-metrics.ts'
import type { MetricResult } from '../summary.ts'
import type { Run } from '../run.ts'
import { distributionOf, statMs } from '../counting/totals/time-figures.ts'
import { english, texts, type Text } from '../../messages/message.ts'
import {
  arrivalsBetween,
  AWAITED_START_MS,
  levelsOf,
  peakRate,
  peakUsers,
  plannedIterations,
} from '../../task/load/load.ts'
import { isSingleRequest } from '../../task/steps/steps.ts'
import type { TaskSpec } from '../../task/task.ts'
import { statusTimesOf } from '../counting/figures/status-results.ts'
import { imbalanceOf } from '../counting/totals/node-total.ts'
import type { Ledger, Point, RunEvent, Summary } from '../summary.ts'
import { smallDelayOf, wereGeneratorsHealthy } from './doubt.ts'
import type { Evidence, JudgedThreshold } from '../counting/figures/evidence.ts'
import type { MeasuredRun, RunFigures } from '../counting/figures/run-figures.ts'
import { dilutedErrors, warningsOn, withLiveErrors, type WarningInput } from './warnings.ts'
import type { RunView } from '../run.ts'
import { liveVerdict, verdictOf, type LiveVerdict } from './verdict.ts'
import { decideEnding, warning, type Judged } from './decide-ending.ts'
import { requestMetricsOf } from '../counting/figures/request-metrics.ts'
import { namedInThresholds } from '../counting/totals/found-names.ts'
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
import { onlyWorkload } from '../../task/workload.ts'
import { releaseIn } from '../release.ts'

/** Tolerance for comparing instants: larger than rounding errors, far smaller than the time between two arrivals. */
const TOLERANCE_MS = 1e-6

/** Data about the run that its figures do not contain. */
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
 * Creates the summary of a run after its end. Times are rounded here and in `RunFigures`, not later.
 */
export function summarize({ figures }: Pick<MeasuredRun, 'figures'>, meta: SummaryMeta): Summary {
  const ledger = figures.ledger()
  const imbalance = imbalanceOf(ledger) ?? (meta.complete === true ? shortOfProfile(figures, meta, ledger) : null)
  const evidence = evidenceOf(figures, meta, imbalance)
  const results = resultsOf(figures, meta, evidence)
  const { schema, version, run, status, ...rest } = results
  const own = withSharedRows(judge(figures, meta, evidence, results), meta.run, meta.events)
  const judged = withStartWarnings(own, meta.run.preparation, run)
  return { schema, version, run, status, ...decideEnding(judged), ...rest }
}

function resultsOf(figures: RunFigures, meta: SummaryMeta, evidence: Evidence): WarningInput['results'] {
  const { run } = meta
  const { imbalance } = evidence
  const ledger = figures.ledger()
  const { targetRate, achievedRate, requestRate, shownPer } = figures.rates()
  const { requests, bytesSent, bytesReceived, ...rare } = figures.sent()
  return {
    schema: 'stampede.summary/1',
    version: meta.version,
    run: describeRun(figures, meta),
    status: meta.status,
    imbalance: imbalance === null ? null : english(imbalance),
    ledger,
    requests: {
      sent: requests,
      succeeded: ledger.completed - ledger.failed,
      failed: ledger.failed,
      perSecond: requestRate,
      ...rare,
      ...(run.scenarioOf === undefined && figures.load.isSteady !== true && withLeft(rare)),
    },
    unanswered: figures.unanswered,
    ...figures.goodput(),
    rate: { target: targetRate, achieved: achievedRate, ...(shownPer && { shownPer }) },
    responseTime: distributionOf(figures.time('response')),
    histogram: figures.time('response').encode().toBase64(),
    serviceTime: distributionOf(figures.time('service')),
    scheduleLag: distributionOf(figures.time('lag')),
    generatorDelay: figures.ownDelay(),
    phases: phasesOf(figures),
    bytes: { sent: bytesSent, received: bytesReceived },
    statusCodes: figures.statusCodes(),
    ...statusTimesOf(figures.sums.total),
    errors: figures.errors(),
    checks: figures.checks(),
    thresholds: figures.thresholds(),
    ...streamOf(figures),
    ...(figures.isScript ? metricsWithValues(figures, run.spec) : metricsOf(figures, true)),
    steps: isSingleRequest(run.spec)
      ? [
          {
            name: run.taskName,
            requests,
            failed: ledger.failed,
            responseTime: distributionOf(figures.time('response')),
            serviceTime: distributionOf(figures.time('service')),
          },
        ]
      : figures.steps(),
    ...tracingOf(figures, run.spec),
    nodes: nodeResults(meta.nodes, figures.nodes(), meta.events),
    health: { ok: wereGeneratorsHealthy(evidence), problems: [...evidence.health] },
    events: [...withStoppingThreshold(meta.events, meta.run.stoppedBy)],
    points: [...meta.points],
    ...monitoringOf(figures),
    ...figures.log,
  }
}

function describeRun(figures: RunFigures, { run, lane, events }: SummaryMeta): Summary['run'] {
  const { load } = figures
  const { duration: _, ...variant } = variantOf(run.spec)
  const release = releaseIn(run.spec.tags)
  return {
    id: run.id,
    taskId: run.taskId,
    name: run.taskName,
    ...targetOf(run.spec),
    startedAt: iso(run.startedAt),
    endedAt: iso(run.startedAt + figures.atMs),
    durationMs: Math.round(figures.atMs),
    lane,
    model: load.model,
    ...(load.model === 'closed' && {
      users: figures.isPeriod ? peakUsers(load) : reachedUsers(run.spec, { events, ...figures.elapsed })?.amount,
    }),
    ...(!hasScenarios(run.spec) && { plan: levelsOf(load, Math.round(figures.atMs)) }),
    ...(load.warmupMs > 0 && load.warmupMs < AWAITED_START_MS && { measuredFromMs: load.warmupMs }),
    ...(run.environment === undefined ? {} : { environment: run.environment }),
    ...variant,
    ...mergeServers([run, figures.reached]),
    ...(run.preparation?.machine !== undefined && { machine: run.preparation.machine }),
    ...(release !== null && { release }),
    ...(run.spec.tolerances && { tolerances: run.spec.tolerances }),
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

function phasesOf(figures: RunFigures): Summary['phases'] {
  return {
    dns: distributionOf(figures.time('dns')),
    connect: distributionOf(figures.time('connect')),
    tls: distributionOf(figures.time('tls')),
    firstByte: distributionOf(figures.time('firstByte')),
  }
}

/**
 * The current explanation of the verdict while the run continues.
 * @param queued iterations waiting for a connection in the last closed second.
 */
export function judgeLive({ figures }: Pick<MeasuredRun, 'figures'>, meta: LiveMeta, queued: number): LiveVerdict {
  const evidence = { ...evidenceOf(figures, meta, null), queued }
  return withLiveErrors(liveVerdict(evidence), figures, evidence)
}

/** The figures that the view of an active run shows. */
export function resultsSoFar(
  { figures }: Pick<MeasuredRun, 'figures'>,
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
    thresholds: figures.thresholds(),
    totals: figures.totals(),
    recent: figures.recent(),
    ...figures.log,
    errors: figures.errors(),
    statusCodes: figures.statusCodes(),
    ...statusTimesOf(figures.sums.total),
    checks: figures.checks(),
    steps: figures.steps(),
    ...rareCounts(figures.sent()),
    ...(!isScenario && withLeft(figures.sent())),
    ...metricsOf(figures),
    ...figures.sums.total.tracing.result(),
    ...monitoringOf(figures),
    ...streamOf(figures),
  }
}

function judge(
  figures: RunFigures,
  { run, status, failure, events, nodes, allowSaturated = false }: SummaryMeta,
  evidence: Evidence,
  results: WarningInput['results'],
): Judged {
  const { stoppedAtMs, gauges } = figures
  const stopped = stoppedAtMs !== null
  const stoppedBy = stopped ? (run.stoppedBy ?? null) : null
  const { named, ...headline } = verdictOf(evidence, { status, failure, allowSaturated, stopped, stoppedBy })
  const { cause } = headline
  const isScenario = run.scenarioOf !== undefined
  const ofMonitors = status === 'failed' ? [] : (gauges.monitored?.problems() ?? [])
  const absent = status === 'failed' ? { warnings: [], remarks: [] } : absenceNotes(figures)
  const delay = cause === 'no-thresholds' ? smallDelayOf(evidence) : null
  return {
    ...headline,
    warnings: [
      ...headline.warnings,
      ...(isScenario ? [] : otherCauses(evidence.interruptions, named)).map((one) =>
        warning('interrupted', interruptionText(one)),
      ),
      ...(!hasScenarios(run.spec) && status === 'finished' ? lostAtEnd(figures, nodes, cause) : []),
      ...warningsOn({ spec: run.spec, cause, evidence, results, stoppedAtMs, isScenario }),
      ...absent.warnings,
      ...(isScenario || status === 'failed' ? [] : queueWarnings(results)),
      ...ofMonitors.map((problem) => warning('monitor', problem)),
    ],
    remarks: [
      ...(delay === null ? [] : [texts({ text: delay })]),
      ...absent.remarks,
      ...(isScenario ? [] : dilutedErrors(results)),
      ...(isScenario || status === 'failed' ? [] : missingLoad(evidence)),
      ...lostStarter(events, nodes.length),
      ...(hasScenarios(run.spec) ? [] : endlessResponses({ spec: onlyWorkload(run.spec), results })),
    ],
  }
}

function evidenceOf(
  figures: RunFigures,
  { nodes, events, scenarioThresholds = [] }: LiveMeta,
  imbalance: Text | null,
): Evidence {
  const [totals, errors] = [figures.totals(), figures.errors()]
  const { hasFailedUnsent } = figures
  return {
    totals,
    queued: 0,
    thresholds: [...figures.thresholds(), ...scenarioThresholds],
    errors,
    // An open connection has got its response, even if that was before the measured time.
    responses: hasFailedUnsent
      ? 0
      : Math.max(answersOf(totals, errors, figures.statusCodes()), totals.held?.mostOpen ?? totals.held?.open ?? 0),
    hasFailedUnsent,
    health: figures.health().map((range) => ({ ...range, node: nameOf(nodes, range.node) })),
    fromMs: figures.load.warmupMs,
    toMs: figures.atMs,
    lost: {
      count: figures.ledger().lost,
      capped: events.some(({ kind, detail }) => kind === 'deficit' && detail['perSecond'] !== 0),
      areConnectedUsers:
        totals.held !== undefined && figures.load.model === 'closed' && plannedIterations(figures.load) === null,
    },
    interruptions: interruptionsIn(events),
    overload: figures.overload,
    missingUsers: figures.missingUsers,
    keptUp: figures.keptUp,
    peakRate: figures.load.model === 'open' ? peakRate(figures.load.profile, 0, figures.atMs) : undefined,
    heldInWarmup: figures.heldInWarmup,
    endedInWarmup: figures.hasOnlyWarmup ? { data: exhaustedData(events) } : null,
    errorLimit: errorLimitOf(events),
    isScript: figures.isScript,
    scriptFailure: figures.scriptFailure,
    heldBack: figures.heldBack(),
    ownDelay: figures.ownDelay(),
    limits: figures.holdingLimits(),
    unsentAtEnd: figures.sent().unsentAtEnd,
    waitedAt: longestWaitedAt(figures),
    imbalance,
  }
}

/** See `Evidence.waitedAt`. */
function longestWaitedAt(figures: RunFigures): Evidence['waitedAt'] {
  const [limit] = (figures.sent().rateLimits ?? []).toSorted((a, b) => b.waitedMs - a.waitedMs)
  if (limit === undefined || limit.waitedMs === 0) return undefined
  const responses = figures.time('response')
  const ofTargetMs = responses.count * (statMs(responses, 'mean') ?? 0)
  const runMs = figures.atMs - figures.load.warmupMs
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
 * warm-up is fixed, and `RunAggregate` checks that.
 */
function shortOfProfile(figures: RunFigures, meta: SummaryMeta, ledger: Ledger): Text | null {
  const { load } = figures
  if (load.model === 'closed' || load.arrivals === 'poisson') return null
  if (meta.status !== 'finished' || figures.stoppedAtMs !== null) return null
  const held = (fromMs: number): number => {
    const { first, end } = arrivalsBetween(load.profile, fromMs, Infinity)
    return end - first
  }
  const planned = ledger.planned - figures.sums.total.carriedOver.started
  // Excess arrivals were either executed twice, or only too early because a lower rate arrived late.
  const withoutExcess = planned - figures.overload
  if (withoutExcess > held(load.warmupMs - TOLERANCE_MS))
    return msg('ledger.profile', { held: held(load.warmupMs), planned: withoutExcess })
  if (planned < held(load.warmupMs + TOLERANCE_MS)) return msg('ledger.profile', { held: held(load.warmupMs), planned })
  return null
}

function monitoringOf({ gauges: { monitored }, ended }: RunFigures): Pick<Summary, 'monitoring'> {
  return monitored === null ? {} : { monitoring: monitored.monitoring(ended) }
}

function tracingOf(figures: RunFigures, spec: TaskSpec): Pick<Summary, 'tracing'> {
  const { tracing } = figures.sums.total.tracing.result()
  const link = spec.tracing?.link
  if (tracing === undefined) return {}
  return { tracing: link === undefined ? tracing : { link: withoutSecrets(link), ...tracing } }
}

/** Timing of streamed responses, if there were any. */
function streamOf(figures: RunFigures): Pick<Summary, 'stream'> {
  const stream = figures.stream()
  return stream == null ? {} : { stream }
}

/** @param withValues custom trends keep their histograms, to which the values of the setup and the teardown are added. */
export function metricsOf(figures: RunFigures, withValues = false): Pick<Summary, 'metrics'> {
  const metrics = figures.metrics().map((one) => (withValues && !isOfK6(one.name) ? withHistogram(one, figures) : one))
  return metrics.length === 0 ? {} : { metrics }
}

/** A script keeps its histograms, for the values of `setup()` and `teardown()` and for the percentiles of its summary. */
function metricsWithValues(figures: RunFigures, spec: TaskSpec): Pick<Summary, 'metrics' | 'requestMetrics'> {
  const { total, parts } = figures.sums
  const metrics = figures.metrics().map((metric) => withHistogram(metric, figures))
  return {
    ...(metrics.length === 0 ? {} : { metrics }),
    requestMetrics: requestMetricsOf(total, parts, namedInThresholds(spec)),
  }
}

function withHistogram(metric: MetricResult, figures: RunFigures): MetricResult {
  const values = figures.sums.total.metrics.get(metric.name)?.values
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
