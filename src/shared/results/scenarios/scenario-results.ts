import { JsonText } from '../../changes/change.ts'
import type { RareCounts } from '../rare-counts.ts'
import { msg } from '../../messages/en/results.ts'
import { AppError } from '../../errors.ts'
import type { LoadPlan } from '../../task/load/load.ts'
import { sendingEndMs } from '../../task/load/run-rates.ts'
import type { TaskSpec } from '../../task/task.ts'
import type { ThresholdFigures } from '../../task/thresholds/threshold.ts'
import { namedInThresholds } from '../counting/found-names.ts'
import type { Measured, RunAggregate } from '../counting/aggregate.ts'
import { ErrorGroups } from '../counting/error-groups.ts'
import { distributionOf } from '../counting/figures.ts'
import type { HeldBack } from '../counting/generator-delay.ts'
import type { HealthRange } from '../health-ranges.ts'
import { requestsPerSecond } from '../counting/iterations.ts'
import { isIdleSecond } from '../counting/idle-second.ts'
import type { Histogram } from '../histogram.ts'
import type { HoldingLimits } from '../counting/reached-limits.ts'
import type { MeasuredRun } from '../counting/measured-run.ts'
import { metricResult } from '../counting/metric-results.ts'
import type { NodeTotal } from '../counting/node-total.ts'
import { timesOf, type MergedSecond } from '../counting/open-second.ts'
import { errorRateOf, recentTotals } from '../counting/recent-totals.ts'
import type { RunTotals } from '../run.ts'
import type { ScriptFailure } from '../sample.ts'
import type {
  ErrorGroup,
  Ledger,
  MetricResult,
  Point,
  RunEvent,
  StepResult,
  Summary,
  ThresholdResult,
} from '../summary.ts'
import type { TimeName } from '../counting/tally-total.ts'
import { endedRequestsIn, figuresOf, ThresholdWatch } from '../counting/threshold-watch.ts'
import { delayOfPercentiles, withoutDelay, type PercentileDelays } from '../counting/without-delay.ts'
import { meanRates, mergeHealth, mergeNodes, mergeTotals, rateOfTarget, type MergedTotal } from './merged-total.ts'
import { mergeSeconds } from './merged-second.ts'
import { wholeLoad } from '../../task/load/whole-load.ts'
import { stoppingThreshold } from '../counting/threshold-stop.ts'
import { RunGauges, type SavedGauges } from '../counting/run-gauges.ts'
import { logFrom, mergeLogs, type WithLog } from '../run-log.ts'
import { mergeServers, type WithServers } from '../../environments/reached-servers.ts'
import { ShownRates, type RunRates } from '../counting/shown-rates.ts'
import { hasSentNothing } from '../counting/unsent-run.ts'
import { heldOfRun, noneHeldNow } from '../counting/held-points.ts'
import { OpenConnections, type SavedConnections } from '../counting/open-connections.ts'
import { sumOfFailures } from '../counting/recent-failures.ts'

/**
 * How the master computes the results of the whole run from the scenario runs:
 *
 * - each second: `closeSeconds()` returns the points, `takeEvents()` the events about the task's own thresholds,
 *   `WholeEvents.add()` the events of the scenario runs, `viewOfScenarios()` the view;
 * - to save: `save()` as the field `aggregate` of a `ScenariosState`, with the saved states of the scenario runs;
 * - after a change of master: `restoreScenario()` for each scenario run that has ended, then the constructor;
 * - after the end of all scenario runs: `summarizeScenarios()`.
 */

/** A scenario and the results of its own run, which are kept after that run has ended. */
export interface MeasuredScenario {
  name: string
  aggregate: RunAggregate
}

/** The saved state, as written by {@link ScenarioResults.save}. The results of the scenarios are saved with their runs. */
interface Saved extends SavedGauges {
  next: number
  failingSinceMs: (number | null)[]
  events: RunEvent[]
  openConnections?: SavedConnections
}

const RECENT_SECONDS = 5

/**
 * The results of a run with several scenarios, computed from those of the scenario runs: counts are added, histograms
 * merged. This class itself only tracks the thresholds on the whole run.
 *
 * Each second, after the scenario runs have closed their seconds, call {@link closeSeconds}; it returns the points of
 * the whole run. The run has ended when all scenario runs have.
 */
export class ScenarioResults implements MeasuredRun {
  readonly #spec: TaskSpec
  readonly gauges: RunGauges
  readonly #openConnections: OpenConnections
  readonly #shown: ShownRates
  readonly #scenarios: readonly MeasuredScenario[]
  readonly #watch: ThresholdWatch
  /** Names of steps and metrics in the thresholds on the whole run. */
  readonly #named: ReadonlySet<string>
  #recent: MergedSecond[] = []
  /** First second that is not closed yet. */
  #next = 0
  #events: RunEvent[] = []
  #merged: { of: string; total: MergedTotal } | null = null

  /**
   * @param spec the task with all scenarios.
   * @param scenarios in the order of the task.
   * @param saved written by {@link save}. Throws AppError `bad-input` for another text.
   */
  constructor(spec: TaskSpec, scenarios: readonly MeasuredScenario[], saved?: string) {
    const { next, failingSinceMs, events, openConnections, ...gauges } = saved === undefined ? NEW : parsed(saved)
    this.#scenarios = scenarios
    this.#spec = spec
    this.#openConnections = new OpenConnections(openConnections)
    this.#shown = new ShownRates(spec, () => this.#total.total)
    this.gauges = new RunGauges(spec, gauges)
    this.#named = namedInThresholds(spec)
    this.#watch = new ThresholdWatch(spec.thresholds, {
      isScript: this.isScript,
      failingSinceMs,
      scenarios: spec.scenarios,
    })
    this.#events = [...events]
    this.#next = next
    for (let second = Math.max(0, next - RECENT_SECONDS); second < next; second++) this.#keep(this.#merge(second))
    this.#readFrom(next)
  }

  /**
   * Closes each second that is already closed in every running scenario. Returns the new points, except for empty ones
   * after sending has ended.
   */
  closeSeconds(): Point[] {
    const points: Point[] = []
    while (this.#next < this.#closable) points.push(this.#closeSecond(this.#next))
    this.#readFrom(this.#next)
    const sendingMs = Math.max(
      ...this.#scenarios.map(({ aggregate: { load, stoppedAtMs } }) => sendingEndMs(load, stoppedAtMs)),
    )
    return points.filter((point) => point.atMs - 1000 < sendingMs || !isIdleSecond(point))
  }

  /** Returns the events about the thresholds on the whole run since the last call. */
  takeEvents(): RunEvent[] {
    return this.#events.splice(0)
  }

  /** This object's state as text, without the scenario runs, so that another master can continue the run. */
  save(): JsonText {
    return new JsonText({
      next: this.#next,
      failingSinceMs: this.#watch.save(),
      ...this.gauges.save(),
      ...this.#openConnections.save(),
      events: this.#events,
    } satisfies Saved)
  }

  get scenarios(): readonly MeasuredScenario[] {
    return this.#scenarios
  }

  // ── Counts and times ──

  get load(): LoadPlan {
    return wholeLoad(this.#all((aggregate) => aggregate.load))
  }

  get atMs(): number {
    return this.ended ? Math.max(...this.#all(({ atMs }) => atMs)) : this.#next * 1000
  }

  get ended(): boolean {
    return this.#scenarios.every(({ aggregate }) => aggregate.ended)
  }

  /** When the last stop was ordered, in ms of the run. Null if there was none, or a scenario kept running after it. */
  get stoppedAtMs(): number | null {
    const stops = this.#all(({ stoppedAtMs }) => stoppedAtMs).filter((stop) => stop !== null)
    const lastMs = Math.max(...stops)
    const isWhole = this.#scenarios.every(
      ({ aggregate: { stoppedAtMs, ended, atMs } }) => stoppedAtMs !== null || (ended && atMs <= lastMs),
    )
    return stops.length > 0 && isWhole ? lastMs : null
  }

  ledger(): Ledger {
    const ledgers = this.#all((aggregate) => aggregate.ledger())
    const sum = (of: keyof Ledger): number => ledgers.reduce((all, ledger) => all + ledger[of], 0)
    return {
      planned: sum('planned'),
      started: sum('started'),
      dropped: sum('dropped'),
      lost: sum('lost'),
      completed: sum('completed'),
      failed: sum('failed'),
      cancelled: sum('cancelled'),
    }
  }

  get overload(): number {
    return this.#all(({ overload }) => overload).reduce((all, count) => all + count, 0)
  }

  /** The value of the scenario that is affected most. */
  get missingUsers(): number {
    return Math.max(0, ...this.#all(({ missingUsers }) => missingUsers))
  }

  get keptUp(): boolean {
    return this.#all(({ keptUp }) => keptUp).every(Boolean)
  }

  get unanswered(): number {
    return this.#all(({ unanswered }) => unanswered).reduce((all, count) => all + count, 0)
  }

  get inProgress(): number {
    return this.#all(({ inProgress }) => inProgress).reduce((all, count) => all + count, 0)
  }

  get hasFailedUnsent(): boolean {
    const isUnsent = this.#all((part) => part.hasFailedUnsent || hasSentNothing(part)).every(Boolean)
    return isUnsent && this.#all(({ hasFailedUnsent }) => hasFailedUnsent).some(Boolean)
  }

  get hasOnlyWarmup(): boolean {
    return this.ledger().planned === 0 && this.#all(({ hasOnlyWarmup }) => hasOnlyWarmup).some(Boolean)
  }

  totals(): RunTotals {
    const { planned, started, completed, failed, dropped } = this.ledger()
    const { total, parts } = this.#total
    const { times, counts } = total
    const { requestRate, ...rates } = this.rates()
    return {
      ...rates,
      ...(this.#isSingleRequest ? {} : { requestRate, endedRequests: endedRequestsIn(total, parts) }),
      planned,
      started,
      completed,
      failed,
      dropped,
      ...errorRateOf({ completed, failed }, this.inProgress),
      ...timesOf(times.response, times.service, times.lag),
      inFlight: this.#recent.at(-1)?.point.inFlight ?? 0,
      bytesReceived: counts.bytesReceived,
      ...heldOfRun(this.stream(), this.ended ? undefined : this.#recent.at(-1)?.point),
    }
  }

  recent(): RunTotals {
    if (this.ended || this.#recent.length === 0) return this.totals()
    const failures = this.#all((aggregate) => aggregate.recentFailures(this.atMs - RECENT_SECONDS * 1000))
    const recent = recentTotals(this.#recent, this.#hasTarget, sumOfFailures(failures))
    return { ...noneHeldNow(this.#total.total), ...this.#shown.recent(recent) }
  }

  /** Iterations that waited for a connection at the end of the last closed second. */
  get queued(): number {
    return this.#recent.at(-1)?.point.queued ?? 0
  }

  rates(): RunRates {
    const { target, achieved } = meanRates(this.#ofScenarios())
    const { counts } = this.#total.total
    const rate = { achieved, seconds: this.#judgedMs / 1000, hasSteps: this.#hasSteps }
    return this.#shown.rounded(this.#hasTarget ? target : null, achieved, requestsPerSecond(rate, counts))
  }

  sent(): { requests: number; bytesSent: number; bytesReceived: number } & RareCounts {
    const { counts, rare } = this.#total.total
    const { requests, bytesSent, bytesReceived } = counts
    return { requests, ...rare, bytesSent, bytesReceived }
  }

  time(name: TimeName): Histogram {
    return this.#total.total.times[name]
  }

  errors(): ErrorGroup[] {
    const groups = new ErrorGroups()
    for (const { firstAtMs, samples, ...cause } of this.#all((aggregate) => aggregate.errors()).flat()) {
      groups.add([cause], firstAtMs)
      groups.keep(samples)
    }
    return groups.list()
  }

  statusCodes(): Record<string, number> {
    return { ...this.#total.total.statuses }
  }

  /** The checks of all scenarios, each prefixed with the name of its scenario. */
  checks(): Summary['checks'] {
    return this.#scenarios.flatMap(({ name, aggregate }) =>
      aggregate.checks().map((check) => ({ ...check, expression: `${name}: ${check.expression}` })),
    )
  }

  stream(): Summary['stream'] | null {
    return this.#total.total.stream?.result(this.#judgedMs / 1000) ?? null
  }

  /** One row for each scenario, which counts its iterations. */
  steps(): StepResult[] {
    return this.#scenarios.map(({ name, aggregate }) => {
      const { completed, failed } = aggregate.ledger()
      const stream = aggregate.stream()
      return {
        name,
        requests: completed,
        failed,
        responseTime: distributionOf(aggregate.time('response')),
        serviceTime: distributionOf(aggregate.time('service')),
        ...(stream?.held && { stream }),
      }
    })
  }

  metrics(): MetricResult[] {
    // `iteration_duration` would only repeat the response time.
    if (this.#isSingleRequest) return []
    return this.#total.total.metrics.all().map((metric) => metricResult(metric, this.#judgedMs / 1000))
  }

  measured(): MergedTotal {
    return this.#total
  }

  // ── What the verdict depends on ──

  thresholds(): ThresholdResult[] {
    const measured = this.#ofScenarios()
    return this.#watch.results(this.#figures(measured), this.#figuresWithoutDelay(measured), this.ended)
  }

  /** The failing threshold on the whole run that stops the run if `abortOnFail` is set, or null. */
  get failingThreshold(): string | null {
    return stoppingThreshold(this.#spec, this, this.#watch.isFailing)
  }

  get isScript(): boolean {
    return this.#scenarios.every(({ aggregate }) => aggregate.isScript)
  }

  get log(): WithLog {
    return mergeLogs(this.#scenarios.map(({ name, aggregate }) => logFrom({ scenario: name }, aggregate.log)))
  }

  get reached(): WithServers {
    return mergeServers(this.#scenarios.map(({ aggregate }) => aggregate.reached))
  }

  get scriptFailure(): ScriptFailure | null {
    const failures = this.#all(({ scriptFailure }) => scriptFailure).filter((failure) => failure !== null)
    return failures.find(({ endsRun }) => endsRun) ?? failures[0] ?? null
  }

  ownDelay(): PercentileDelays {
    return delayOfPercentiles(this.time('response'), this.#total.delay.delays)
  }

  heldBack(): HeldBack {
    return this.#total.delay.heldBack
  }

  holdingLimits(): HoldingLimits {
    const all = this.#all((aggregate) => aggregate.holdingLimits())
    return {
      connections: sumOfReached(all.map(({ connections }) => connections)),
      iterations: sumOfReached(all.map(({ iterations }) => iterations)),
      ofNode: all.find(({ ofNode }) => ofNode !== null)?.ofNode ?? null,
      maxRate: all.find(({ maxRate }) => maxRate !== null)?.maxRate ?? null,
    }
  }

  health(): HealthRange[] {
    return mergeHealth(this.#all((aggregate) => aggregate.health()).flat())
  }

  nodes(): ReadonlyMap<string, Readonly<NodeTotal>> {
    return mergeNodes(this.#all((aggregate) => [...aggregate.nodes()]).flat())
  }

  // ── Private ──

  #all<T>(of: (aggregate: RunAggregate) => T): T[] {
    return this.#scenarios.map(({ aggregate }) => of(aggregate))
  }

  /** Whether every iteration of every scenario is a single request. */
  get #isSingleRequest(): boolean {
    return this.#scenarios.every(({ aggregate }) => aggregate.isSingleRequest)
  }

  /** Whether every scenario has a target rate. */
  get #hasTarget(): boolean {
    return this.#scenarios.every(({ aggregate }) => aggregate.load.model === 'open')
  }

  /** First second that cannot be closed yet. */
  get #closable(): number {
    const running = this.#scenarios.filter(({ aggregate }) => !aggregate.ended)
    return running.length === 0
      ? Math.max(...this.#all(({ nextSecond }) => nextSecond))
      : Math.min(...running.map(({ aggregate }) => aggregate.nextSecond))
  }

  #closeSecond(second: number): Point {
    const merged = this.#merge(second)
    this.#keep(merged)
    this.#next = second + 1
    const { point } = merged
    this.gauges.closeSecond(point)
    if (!point.warmup) this.#events.push(...this.#watch.judge(this.#figures(this.#ofScenarios()), point.atMs))
    return point
  }

  #merge(second: number): MergedSecond {
    return mergeSeconds(
      second,
      this.#all((aggregate) => aggregate.closedSecond(second)),
      { hasTarget: this.#hasTarget, measuredFromMs: this.#measuredFromMs },
    )
  }

  #keep(second: MergedSecond): void {
    this.#shown.add(second.point)
    this.#recent = [...this.#recent, second].slice(-RECENT_SECONDS)
  }

  #readFrom(second: number): void {
    for (const { aggregate } of this.#scenarios) aggregate.keepClosedFrom(second)
  }

  #ofScenarios(): Measured[] {
    return this.#all((aggregate) => aggregate.measured())
  }

  /** The measurements of all scenarios, merged again only when there are new samples. */
  get #total(): MergedTotal {
    const of = this.#all(({ samples }) => samples).join()
    if (this.#merged?.of === of) return this.#merged.total
    const merged = mergeTotals(this.#ofScenarios(), this.#named)
    this.#openConnections.follow(this.#all(({ openConnections }) => openConnections))
    this.#openConnections.writeTo(merged.total, merged.parts)
    this.#merged = { of, total: merged }
    return merged
  }

  /** When the first scenario has begun and its warm-up is over, ms of the run. */
  get #measuredFromMs(): number {
    return Math.min(...this.#all(({ load }) => load.warmupMs))
  }

  /** Duration of the run so far, without the warm-up. */
  get #hasSteps(): boolean {
    return this.#scenarios.some(({ aggregate }) => !aggregate.isSingleRequest)
  }

  get #judgedMs(): number {
    return Math.max(0, this.atMs - this.#measuredFromMs)
  }

  #figures(measured: readonly Measured[]): ThresholdFigures {
    const { total, parts } = this.#total
    const { achieved } = meanRates(measured)
    const rates = {
      ofTarget: rateOfTarget(measured),
      achieved,
      seconds: this.#judgedMs / 1000,
      hasSteps: this.#hasSteps,
      inProgress: this.inProgress,
      isScript: this.isScript,
    }
    return this.#withScenarios(this.gauges.addTo(figuresOf(total, rates, parts)), (i) => measured[i]!.figures)
  }

  #figuresWithoutDelay(measured: readonly Measured[]): ThresholdFigures {
    const { total, delay, parts, timedChecks, maxRequests } = this.#total
    const whole = withoutDelay(this.#figures(measured), total, delay, timedChecks, parts, maxRequests)
    return this.#withScenarios(whole, (i) => {
      const run = measured[i]!
      return withoutDelay(run.figures, run.total, run.delay, run.timedChecks, run.parts, run.maxRequests)
    })
  }

  /** Lets thresholds refer to a scenario by name, in the same way as to a step. */
  #withScenarios(whole: ThresholdFigures, figuresAt: (place: number) => ThresholdFigures): ThresholdFigures {
    return {
      ...whole,
      parts: () =>
        this.#scenarios.flatMap(({ name: scenario }, place) => {
          const own = figuresAt(place)
          const transactions = own
            .parts()
            .map(({ part, figures, ...rest }) => ({
              ...rest,
              part: { scenario, ...part },
              figures: { ...figures, perSecond: own.perSecond.bind(own) },
            }))
          return [...transactions, { part: { scenario }, figures: own }]
        }),
      ofStep: (name) => {
        const place = this.#scenarios.findIndex((scenario) => scenario.name === name)
        return place < 0 ? whole.ofStep(name) : figuresAt(place)
      },
    }
  }
}

const NEW: Saved = { next: 0, failingSinceMs: [], events: [] }

function parsed(saved: string): Saved {
  try {
    return JSON.parse(saved) as Saved
  } catch (cause) {
    throw new AppError('bad-input', msg('run.stateDamaged'), { cause })
  }
}

/** The sum of the limits that scenarios have reached; null if none has. */
function sumOfReached(limits: readonly (number | null)[]): number | null {
  const reached = limits.filter((limit) => limit !== null)
  return reached.length === 0 ? null : reached.reduce((all, limit) => all + limit, 0)
}
