import { sumOfLimits } from '../limit-counts.ts'
import { mayStay } from '../../task/steps/hold.ts'
import type { RareCounts } from '../rare-counts.ts'
import { msg } from '../../messages/en/results.ts'
import { bytesFromJson } from '../../bytes-json.ts'
import type { RunTotals } from '../run.ts'
import { parseDuration } from '../../duration.ts'
import { ErrorGroups } from './error-groups.ts'
import { AppError } from '../../errors.ts'
import { statMs } from './figures.ts'
import { namedInThresholds } from './found-names.ts'
import { roundedRate } from '../../format.ts'
import { GeneratorDelay, type HeldBack, type SavedDelay } from './generator-delay.ts'
import { healthEvent, HealthRanges, type HealthRange } from '../health-ranges.ts'
import { readCells, type Histogram } from '../histogram.ts'
import { isShortOfTarget, ITERATION_DURATION, requestsPerSecond } from './iterations.ts'
import { profileDuration, type LoadPlan } from '../../task/load/load.ts'
import { JsonText } from '../../changes/change.ts'
import { LoadComparison, type SavedComparison } from './load-comparison.ts'
import type { MeasuredRun } from './measured-run.ts'
import { addSample, ledgerOf, newNodeTotal, type NodeTotal } from './node-total.ts'
import { timesOf, type MergedSecond, type SavedSecond, OpenSeconds } from './open-second.ts'
import { percentileGrid } from './percentile-grid.ts'
import { errorRateOf, recentTotals } from './recent-totals.ts'
import {
  achievedRate,
  begunRate,
  dueRate,
  isRateUnknown,
  plannedRate,
  sendingEndMs,
  sendingMsOf,
  targetRate,
  type RateBasis,
} from '../../task/load/run-rates.ts'
import type { Sample, ScriptFailure } from '../sample.ts'
import { ReachedLimits, type HoldingLimits, type SavedLimits } from './reached-limits.ts'
import { sampleWithoutRepeats } from './repeated-requests.ts'
import { metricResult } from './metric-results.ts'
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
import { checkLabels, hasScript, iterationSpec, maxRequests } from '../../task/steps/steps.ts'
import { hasStepCode } from '../../task/code.ts'
import type { TaskSpec } from '../../task/task.ts'
import { defaultChecksOf } from './check-share.ts'
import { CodeResults } from './code-results.ts'
import { foundParts, measuredParts, NO_STEP, type MeasuredPart } from './measured-parts.ts'
import { TallyTotal, TIMES, type SavedTotal, type TimeName } from './tally-total.ts'
import type { ThresholdFigures } from '../../task/thresholds/threshold.ts'
import { figuresOfStep } from './status-results.ts'
import { stoppingThreshold } from './threshold-stop.ts'
import { endedRequestsIn, figuresOf, ThresholdWatch } from './threshold-watch.ts'
import {
  timedChecks,
  delayOfPercentiles,
  withoutDelay,
  type TimedCheck,
  type PercentileDelays,
} from './without-delay.ts'
import { durationTrend } from '../../task/load/duration-trend.ts'
import { answeredIn } from './answers.ts'
import {
  endAfterSample,
  longestRunMs,
  NOT_ENDED,
  RunGauges,
  type IterationsEnd,
  type SavedGauges,
} from './run-gauges.ts'
import { logFrom, mergeLogs, type WithLog } from '../run-log.ts'
import { mergeServers, type WithServers } from '../../environments/reached-servers.ts'
import { ShownRates, type RunRates } from './shown-rates.ts'
import { recentFailures, type RecentFailures } from './recent-failures.ts'
import { absencesAfter, NO_ABSENCES, type Absences } from './absent-users.ts'
import { hasFailedUnsent } from './unsent-run.ts'
import { heldOfRun, noneHeldNow } from './held-points.ts'
import { OpenConnections, type SavedConnections } from './open-connections.ts'
import { failureRate } from '../failed-requests.ts'

const RECENT_SECONDS = 5
/** During a run, this many iterations can be in progress by chance, without the target falling behind. */
const FEW_ITERATIONS = 5

/** The measurements of a run, see {@link RunAggregate.measured}. They must not be changed. */
export interface Measured {
  total: TallyTotal
  delay: GeneratorDelay
  /** The steps and transactions, in the order of `total.steps`. */
  parts: readonly MeasuredPart[]
  /** Maximum number of requests of one iteration. */
  maxRequests: number
  timedChecks: readonly TimedCheck[]
  basis: RateBasis
  figures: ThresholdFigures
}

/** The saved state, as written by {@link RunAggregate.serialize}. The load is stored separately. */
interface Saved extends SavedComparison, SavedGauges, SavedLimits, WithLog, WithServers {
  total: SavedTotal
  errors: ErrorGroup[]
  health: HealthRange[]
  failingSinceMs: (number | null)[]
  nodes: [string, NodeTotal][]
  open: [number, SavedSecond][]
  recent: MergedSecond[]
  next: number
  late: number
  stopAtMs: number | null
  endedAtMs: number | null
  events: RunEvent[]
  /** Missing in a state saved by an older version. */
  delay?: SavedDelay
  iterationsEnd?: IterationsEnd
  absences?: Absences
  openConnections?: SavedConnections
  scriptFailure?: ScriptFailure
}

/**
 * The results of one run, merged from all its nodes. Counts are exact; percentiles come from merged histograms.
 *
 * A sample is added to the totals as soon as it arrives. When a second is closed, it becomes a {@link Point}; samples
 * that arrive later are added to the totals only. Each sample must be added once; the collector discards repeated ones.
 */
export class RunAggregate implements MeasuredRun {
  absences: Absences = NO_ABSENCES
  readonly #spec: TaskSpec
  gauges: RunGauges
  openConnections = new OpenConnections()
  readonly #shown: ShownRates
  /** Labels of the checks; null for a script, whose tallies contain the names of its checks and steps. */
  readonly #expressions: string[] | null
  readonly #parts: MeasuredPart[] | null
  /** Null without code in steps. */
  readonly #code: CodeResults | null
  /** Maximum number of requests of one iteration; null for a script. */
  readonly #declaredRequests: number | null
  #load: LoadPlan
  readonly #timedChecks: TimedCheck[]
  /** Number of samples added so far. The measurements change only when this number does. */
  samples = 0
  #total: TallyTotal
  #delay: GeneratorDelay
  #limits: ReachedLimits
  #errors = new ErrorGroups()
  #health = new HealthRanges()
  #watch: ThresholdWatch
  #nodes = new Map<string, NodeTotal>()
  #open = new OpenSeconds()
  #comparison: LoadComparison
  /** The closed seconds that are still needed: the last 5 for {@link recent}, and all from `#keptFrom` on. */
  #closed: MergedSecond[] = []
  #keptFrom = Infinity
  /** First second that is not closed yet. */
  #next = 0
  /** Iterations that were answered after the last second in which load was sent. */
  #late = 0
  #iterationsEnd = NOT_ENDED
  #stopAtMs: number | null = null
  #endedAtMs: number | null = null
  #events: RunEvent[] = []
  /** Set when the script has marked the run as failed. */
  scriptFailure: ScriptFailure | null = null
  log: WithLog = {}
  reached: WithServers = {}

  constructor(task: TaskSpec, load: LoadPlan) {
    const spec = iterationSpec(task)
    const isScript = hasScript(spec)
    this.#spec = spec
    this.gauges = new RunGauges(spec)
    this.#shown = new ShownRates(spec, () => this.#total)
    this.#total = new TallyTotal(namedInThresholds(spec), defaultChecksOf(spec))
    this.#expressions = isScript ? null : checkLabels(spec)
    this.#parts = isScript ? null : measuredParts(spec)
    this.#code = hasStepCode(spec) ? new CodeResults(spec) : null
    this.#declaredRequests = isScript ? null : maxRequests(spec)
    this.#timedChecks = isScript ? [] : timedChecks(spec)
    this.#limits = newLimits(spec)
    this.#watch = new ThresholdWatch(spec.thresholds, { isScript })
    this.#delay = newDelay(spec, load)
    this.#load = load
    this.#comparison = this.#newComparison(task)
  }

  /** Throws AppError `bad-input` for a sample with damaged histograms, without counting any part of it. */
  add(nodeId: string, reported: Sample): void {
    const sample = sampleWithoutRepeats(reported)
    const { second, tally, warmup, failure } = sample
    if (warmup !== null) for (const name of TIMES) readCells(warmup[name])
    readCells(tally.late)
    const cells = this.#total.add(tally)
    this.samples++
    this.openConnections.add(sample, this.#parts ?? [], this.#load.warmupMs)
    this.openConnections.writeTo(this.#total, this.#parts ?? [])
    if (failure !== undefined && this.scriptFailure?.endsRun !== true) this.scriptFailure = failure
    if (sample.scriptLog !== undefined) this.log = mergeLogs([this.log, logFrom({ nodeId, second }, sample)])
    if (sample.servers !== undefined) this.reached = mergeServers([this.reached, sample])
    this.#delay.add(sample)
    this.#limits.addSample(sample)
    this.#iterationsEnd = endAfterSample(this.#iterationsEnd, sample)
    if (this.#load.model === 'closed') this.absences = absencesAfter(this.absences, sample)
    const node = this.#node(nodeId)
    this.#comparison.add(sample, second < this.#next, node.lostAtMs !== null)
    addSample(node, sample)
    if (second * 1000 >= sendingEndMs(this.#load, this.#stopAtMs)) this.#late += answeredIn(tally)
    this.#errors.add(tally.errors, Math.max(second * 1000, this.#load.warmupMs))
    this.#errors.keep(
      sample.errorSamples.filter(({ atMs }) => atMs >= this.#load.warmupMs).map((failed) => ({ ...failed, nodeId })),
    )
    this.#events.push(...this.#health.add(nodeId, second, sample.problems).map(healthEvent))
    if (second >= this.#next) this.#open.of(second).add(nodeId, sample, cells, this.#total.names)
  }

  /**
   * Closes a second: merges the samples that have arrived and evaluates the thresholds. Missing nodes are left out.
   * `reportedShare` is the share of all arrivals assigned to the nodes that have reported. It is used only for random
   * arrivals, whose number in a second cannot be computed.
   */
  closeSecond(second: number, reportedShare = 1): Point {
    const target = plannedRate(this.#load, this.#stopAtMs, second * 1000, (second + 1) * 1000) ?? 0
    const warmup = (second + 1) * 1000 <= this.#load.warmupMs
    this.#comparison.closeSecond(second, this.#open.dueIn(second), reportedShare)
    const merged = this.#open.close({ second, warmup, target: roundedRate(target, this.#shown.period) })
    this.#next = Math.max(this.#next, second + 1)
    this.#closed.push(merged)
    this.gauges.closeSecond(merged.point)
    this.openConnections.closeSecond(merged.point)
    this.#shown.add(merged.point)
    this.#dropClosed()
    if (!warmup) this.#events.push(...this.#watch.judge(this.#figures(), merged.point.atMs))
    if (!warmup) this.#limits.addPoint(merged.point, this.#load)
    return merged.point
  }

  /** Replaces the load after a change of the target rate. It applies to the seconds closed from now on. */
  setLoad(load: LoadPlan): void {
    this.#load = load
  }

  /**
   * Records that a stop was ordered.
   * @param atMs when sending stops, in ms since the start of the run.
   */
  stop(atMs: number): void {
    this.#stopAtMs = atMs
  }

  /**
   * Ends the run, after the last responses. Repeated calls have no effect.
   * @param atMs in ms since the start of the run.
   * @param isAbandoned no node was left, so the load up to the planned end is missing.
   */
  end(atMs: number, isAbandoned = false): void {
    if (this.#endedAtMs !== null) return
    const sendingMs = Math.min(atMs, sendingEndMs(this.#load, this.#stopAtMs))
    if (this.#load.model === 'open')
      for (let second = this.#next; second * 1000 < sendingMs; second++)
        this.#comparison.closeSecond(second, this.#open.dueIn(second), this.#open.has(second) ? 1 : 0)
    this.#endedAtMs = atMs
    this.#comparison.end(this.#total.counts.planned)
    if (isAbandoned) this.#comparison.countRest(Math.max(this.#next, Math.ceil(sendingMs / 1000)) * 1000)
  }

  /** Adds the iterations that virtual users did not execute to the lost ones. Call it after {@link end}. */
  countUnexecuted(): void {
    if (this.scriptFailure?.endsRun !== true)
      this.#comparison.countUnexecuted(this.#total.counts.planned, this.#total.rare.stoppedUsers)
  }

  /** Records that a node was declared lost. */
  loseNode(nodeId: string, atMs: number): void {
    this.#node(nodeId).lostAtMs = atMs
  }

  /** Records that a lost node has returned. */
  regainNode(nodeId: string): void {
    this.#node(nodeId).lostAtMs = null
  }

  /** Records that some samples of a node will never arrive. */
  markGap(nodeId: string): void {
    this.#node(nodeId).gap = true
  }

  /** A period in the middle of a run accounts for the iterations that ended in it. */
  ledger(): Ledger {
    const ledger = this.#reported()
    const started = ledger.completed + ledger.cancelled
    return this.#load.isSteady ? { ...ledger, started, planned: started + ledger.dropped + ledger.lost } : ledger
  }

  #reported(): Ledger {
    return ledgerOf(this.#nodes.values(), this.#comparison.lost, this.#endedAtMs !== null)
  }

  /** Arrivals executed in excess of those that were due, because two nodes executed the same ones or stopped late. */
  get overload(): number {
    return this.#comparison.excess
  }

  get keptUp(): boolean {
    const basis = this.#basis()
    const sendingMs = sendingMsOf(basis)
    if (this.#load.model === 'closed' || sendingMs <= 0) return true
    if (isRateUnknown(basis) && this.#total.times.response.count > 0) return true
    const expected = Math.min(targetRate(basis) ?? 0, dueRate(basis) ?? 0)
    const achieved = achievedRate(basis)
    const isNegligible = !this.ended && ((expected - achieved) * sendingMs) / 1000 <= FEW_ITERATIONS
    return isNegligible || !isShortOfTarget({ targetRate: expected, achievedRate: achieved })
  }

  get unanswered(): number {
    return this.#total.unanswered + this.#total.carriedOver.unanswered
  }

  /** How many iterations of the ledger began in the warm-up. */
  get carriedOver(): number {
    return this.#total.carriedOver.started
  }

  /** Iterations of the ledger that have begun, and may still end. */
  get inProgress(): number {
    const { started, completed, cancelled } = this.ledger()
    // Users who stay connected have mostly begun before a period of a search.
    const staying =
      this.load.isSteady === true && mayStay(this.#spec) ? (this.#recent.at(-1)?.point.held?.open ?? 0) : 0
    const counted = Math.max(0, started - completed - cancelled)
    // An iteration that has held its connection since the warm-up enters the ledger only when that ends.
    const sinceWarmup = (this.#total.stream?.fromWarmup ?? 0) - this.carriedOver
    const holding = Math.min(counted + sinceWarmup, this.#recent.at(-1)?.point.inFlight ?? 0)
    return this.ended ? 0 : Math.max(staying, counted, holding)
  }

  get hasFailedUnsent(): boolean {
    return hasFailedUnsent(this.#spec, this)
  }

  get hasOnlyWarmup(): boolean {
    return this.#comparison.reported > 0 && this.#total.counts.planned === 0
  }

  get missingUsers(): number {
    return this.#comparison.missingUsers
  }

  /** Results of the whole run so far, without the warm-up. */
  totals(): RunTotals {
    const { planned, started, completed, failed, dropped } = this.ledger()
    const { response, service, lag } = this.#total.times
    const { requestRate, ...rates } = this.rates()
    return {
      ...rates,
      ...(this.isSingleRequest ? {} : { requestRate, endedRequests: endedRequestsIn(this.#total, this.#measured) }),
      planned,
      started,
      completed,
      failed,
      dropped,
      ...errorRateOf({ completed, failed }, this.inProgress),
      ...timesOf(response, service, lag),
      inFlight: this.#recent.at(-1)?.point.inFlight ?? 0,
      bytesReceived: this.#total.counts.bytesReceived,
      ...heldOfRun(this.stream(), this.ended ? undefined : this.#recent.at(-1)?.point),
    }
  }

  /** Results of the last 5 closed seconds, including the warm-up; after the end, those of the whole run. */
  recent(): RunTotals {
    if (this.#endedAtMs !== null || this.#recent.length === 0) return this.totals()
    const recent = recentTotals(this.#recent, this.#load.model === 'open', this.recentFailures())
    return { ...noneHeldNow(this.#total), ...this.#shown.recent(recent) }
  }

  /** The failures of the last 5 closed seconds, as far as they are after `fromMs`. */
  recentFailures(fromMs = 0): RecentFailures {
    const points = this.#recent.map(({ point }) => point).filter(({ atMs }) => atMs > fromMs)
    return recentFailures(points, this.#measured, this.#total)
  }

  /**
   * Share of failed iterations in the last 5 closed seconds, 0–1. Null if fewer seconds are closed or nothing happened
   * in them.
   */
  recentErrorRate(): number | null {
    if (this.#recent.length < RECENT_SECONDS) return null
    const { iterations, failed } = this.recentFailures()
    return failureRate({ failed, completed: iterations })
  }

  /** Rates of the run so far, without the warm-up, rounded for display. */
  rates(): RunRates {
    const target = targetRate(this.#basis())
    const achieved = achievedRate(this.#basis())
    const { counts } = this.#total
    return this.#shown.rounded(
      target,
      achieved,
      requestsPerSecond({ achieved, seconds: this.#judgedSeconds, hasSteps: !this.isSingleRequest }, counts),
    )
  }

  /** Groups of failures, the most frequent first. */
  errors(): ErrorGroup[] {
    return this.#errors.list()
  }

  statusCodes(): Record<string, number> {
    return { ...this.#total.statuses }
  }

  checks(): Summary['checks'] {
    const checks = [...(this.#expressions ?? []), ...this.#total.names.checks].map((expression, i) => ({
      expression,
      passed: 0,
      failed: 0,
      ...this.#total.checks[i],
    }))
    return this.#code?.byStep(checks) ?? checks
  }

  /** Timing of streamed responses; null if there were none. */
  stream(): Summary['stream'] | null {
    return this.#total.stream?.result(this.#judgedSeconds) ?? null
  }

  /** The steps and transactions, in the order of the step tallies. */
  get #measured(): MeasuredPart[] {
    const parts = this.#parts ?? foundParts(this.#total)
    return this.#code === null ? parts : [...parts, ...this.#code.parts(this.#total.names.steps)]
  }

  /** Results of each step and transaction; empty for a task without steps. */
  steps(): StepResult[] {
    // The last parts can be requests that a threshold names, and that code has not sent.
    const shown = this.#measured.slice(0, (this.#parts?.length ?? 0) + this.#total.names.steps.length)
    return shown.map(({ name, transaction, includesPauses, within }, i) => {
      const step = this.#total.steps[i] ?? NO_STEP
      const { requests, failed, retried, response } = step
      const { times, statuses } = figuresOfStep(step)
      return {
        name,
        ...(transaction === undefined ? {} : { transaction }),
        ...(includesPauses && { includesPauses }),
        ...(within === undefined ? {} : { within }),
        requests,
        ...(retried > 0 && { retried }),
        failed,
        ...times,
        ...(this.ended || this.#load.isSteady ? { percentiles: percentileGrid(response) } : {}),
        ...statuses,
        ...(step.stream?.held && { stream: step.stream.result(this.#judgedSeconds) }),
      }
    })
  }

  /** Metrics that a script has created; empty for other tasks. */
  metrics(): MetricResult[] {
    return this.#total.metrics.all().map((metric) => metricResult(metric, this.#judgedSeconds))
  }

  /** Duration of the run so far, without the warm-up. */
  get #judgedSeconds(): number {
    return Math.max(0, this.atMs - this.#load.warmupMs) / 1000
  }

  /** Maximum number of requests of one iteration. A script has no such limit, so its mean is used. */
  get #maxRequests(): number {
    const { requests, completed } = this.#total.counts
    return this.#declaredRequests ?? Math.ceil(requests / Math.max(1, completed))
  }

  /** Whether every iteration is a single request. */
  get isSingleRequest(): boolean {
    return this.#parts?.length === 0
  }

  get isScript(): boolean {
    return this.#expressions === null
  }

  thresholds(): ThresholdResult[] {
    const figures = this.#figures()
    return this.#watch.results(
      figures,
      withoutDelay(figures, this.#total, this.#delay, this.#timedChecks, this.#measured, this.#maxRequests),
      this.#endedAtMs !== null,
    )
  }

  /** The failing threshold that stops the run if `abortOnFail` is set, or null. */
  get failingThreshold(): string | null {
    return stoppingThreshold(this.#spec, this, this.#watch.isFailing)
  }

  /** How much of the response times may be delay caused by the generators. */
  ownDelay(): PercentileDelays {
    return delayOfPercentiles(this.#total.times.response, this.#delay.delays)
  }

  /** See `heldBack` in `Evidence`. */
  heldBack(): HeldBack {
    return this.#delay.heldBack
  }

  holdingLimits(): HoldingLimits {
    return this.#limits.limits(this.#load, this.atMs)
  }

  /** Problems of the generators, ordered by their start. */
  health(): HealthRange[] {
    return this.#health.list().sort((a, b) => a.atMs - b.atMs)
  }

  nodes(): ReadonlyMap<string, Readonly<NodeTotal>> {
    return this.#nodes
  }

  time(name: TimeName): Histogram {
    return this.#total.times[name]
  }

  sent(): { requests: number; bytesSent: number; bytesReceived: number } & RareCounts {
    const { requests, bytesSent, bytesReceived } = this.#total.counts
    return { requests, ...this.#total.rare, bytesSent, bytesReceived }
  }

  /** Progress of the run in ms: its end, or the end of the last closed second. */
  get atMs(): number {
    return Math.min(this.#endedAtMs ?? this.#next * 1000, longestRunMs(this.#iterationsEnd, this.#load, this.#stopAtMs))
  }

  get ended(): boolean {
    return this.#endedAtMs !== null
  }

  /** When the run was ordered to stop, in ms since its start; null if it was not. */
  get stoppedAtMs(): number | null {
    return this.#stopAtMs
  }

  get load(): LoadPlan {
    return this.#load
  }

  /**
   * Keeps the closed seconds from `second` on until the next call, so that they can be merged with those of other
   * scenarios. By default, only the last 5 are kept.
   */
  keepClosedFrom(second: number): void {
    this.#keptFrom = second
    this.#dropClosed()
  }

  /** One of the last closed seconds. Undefined if it is not closed yet, or no longer kept. */
  closedSecond(second: number): MergedSecond | undefined {
    return this.#closed.find(({ point }) => point.atMs === (second + 1) * 1000)
  }

  /** First second that is not closed yet. */
  get nextSecond(): number {
    return this.#next
  }

  /** The measurements behind the results of this run. They are merged with those of other scenarios. */
  measured(): Measured {
    return {
      total: this.#total,
      delay: this.#delay,
      parts: this.#measured,
      maxRequests: this.#maxRequests,
      timedChecks: this.#timedChecks,
      basis: this.#basis(),
      figures: this.#figures(),
    }
  }

  /** Returns the events about thresholds and generators since the last call. */
  takeEvents(): RunEvent[] {
    return this.#events.splice(0)
  }

  /** The whole state except the load, as text, so that another master can continue the run. */
  serialize(): string {
    return this.save().toJSON()
  }

  /** As {@link serialize}, before it is written. It changes with the results. */
  save(): JsonText {
    return new JsonText({
      total: this.#total.save(),
      errors: this.#errors.list(),
      health: this.#health.list(),
      failingSinceMs: this.#watch.save(),
      ...this.gauges.save(),
      ...this.openConnections.save(),
      nodes: [...this.#nodes],
      open: this.#open.save(),
      ...this.#comparison.save(),
      recent: this.#closed,
      next: this.#next,
      late: this.#late,
      iterationsEnd: this.#iterationsEnd,
      absences: this.absences,
      stopAtMs: this.#stopAtMs,
      endedAtMs: this.#endedAtMs,
      events: this.#events,
      delay: this.#delay.save(),
      ...this.#limits.save(),
      ...this.log,
      ...this.reached,
      ...(this.scriptFailure === null ? {} : { scriptFailure: this.scriptFailure }),
    } satisfies Saved)
  }

  /** Throws AppError `bad-input` for a text that {@link serialize} did not write. */
  static restore(spec: TaskSpec, load: LoadPlan, json: string): RunAggregate {
    const aggregate = new RunAggregate(spec, load)
    try {
      aggregate.#restoreFrom(bytesFromJson(json) as Saved, spec)
    } catch (cause) {
      throw new AppError('bad-input', msg('run.stateDamaged'), { cause })
    }
    return aggregate
  }

  #restoreFrom(saved: Saved, spec: TaskSpec): void {
    this.#total = TallyTotal.restore(saved.total, namedInThresholds(spec), defaultChecksOf(this.#spec))
    this.#errors = ErrorGroups.restore(saved.errors)
    this.#health = HealthRanges.restore(saved.health)
    this.#watch = new ThresholdWatch(spec.thresholds, { isScript: this.isScript, failingSinceMs: saved.failingSinceMs })
    this.#nodes = new Map(saved.nodes)
    this.#open = OpenSeconds.restore(saved.open)
    this.#comparison = this.#newComparison(spec, saved)
    this.#closed = saved.recent
    this.gauges = new RunGauges(this.#spec, saved)
    this.openConnections = new OpenConnections(saved.openConnections)
    this.openConnections.writeTo(this.#total, this.#parts ?? [])
    this.#next = saved.next
    this.#late = saved.late
    this.#iterationsEnd = saved.iterationsEnd ?? NOT_ENDED
    this.absences = saved.absences ?? NO_ABSENCES
    this.#stopAtMs = saved.stopAtMs
    this.#endedAtMs = saved.endedAtMs
    this.#events = saved.events
    if (saved.delay !== undefined) this.#delay.restore(saved.delay)
    this.#limits = newLimits(spec, saved)
    this.scriptFailure = saved.scriptFailure ?? null
    this.log = mergeLogs([saved])
    this.reached = mergeServers([saved])
  }

  get #recent(): MergedSecond[] {
    return this.#closed.slice(-RECENT_SECONDS)
  }

  #dropClosed(): void {
    const unused = this.#closed.length - RECENT_SECONDS
    const kept = this.#closed.findIndex(({ point }) => point.atMs > this.#keptFrom * 1000)
    if (unused > 0) this.#closed.splice(0, kept < 0 ? unused : Math.min(unused, kept))
  }

  #newComparison(task: TaskSpec, saved?: SavedComparison): LoadComparison {
    return new LoadComparison(task, this, (event) => this.#events.push(event), saved)
  }

  #node(nodeId: string): NodeTotal {
    const node = this.#nodes.get(nodeId) ?? newNodeTotal()
    this.#nodes.set(nodeId, node)
    return node
  }

  #basis(): RateBasis {
    const { counts, unanswered, durations, carriedOver, rare } = this.#total
    const { planned, dropped, lost } = this.#reported()
    // A rate is compared with the arrivals after the warm-up. Virtual users spend measured time on earlier ones too.
    const earlier = this.#load.model === 'closed' ? carriedOver.completed - carriedOver.unanswered : 0
    const answered = earlier + counts.completed - unanswered - (this.ended ? 0 : this.#open.answered)
    return {
      load: this.#load,
      stopAtMs: this.#stopAtMs,
      atMs: this.atMs,
      ended: this.ended,
      planned: planned - carriedOver.started - (this.ended ? 0 : this.#open.due),
      answered,
      carriedOver: earlier,
      missed: unanswered + dropped + lost,
      endedEarly: !this.isSingleRequest && counts.failed === counts.completed ? counts.failed : 0,
      trend: durationTrend(durations),
      late: Math.min(this.#late, answered),
      cancelled: this.#total.counts.cancelled,
      unfinished: {
        all: (rare.cutShort ?? 0) + (rare.unsentAtEnd ?? 0),
        held: sumOfLimits(rare.rateLimits, 'stillWaiting'),
      },
      minMs: minIterationMs(this.#total, this.#delay),
    }
  }

  #figures(): ThresholdFigures {
    const basis = this.#basis()
    const due = dueRate(basis)
    const achieved = achievedRate(basis)
    const ofTarget = due === null || due === 0 || isRateUnknown(basis) ? null : achieved / due
    const begun = begunRate(basis)
    const rates = { ofTarget, achieved, begun, seconds: this.#judgedSeconds, hasSteps: !this.isSingleRequest }
    return this.gauges.addTo(
      figuresOf(this.#total, { ...rates, isScript: this.isScript, inProgress: this.inProgress }, this.#measured),
    )
  }
}

/**
 * How long an iteration would take if the target always responded as fast as it can, ms. This is the mean of its pauses
 * plus the fastest response time, but never less than the fastest iteration.
 */
function minIterationMs(total: TallyTotal, delay: GeneratorDelay): number {
  const { response, service, lag } = total.times
  // An overloaded generator delays even the fastest iteration. That time is not a pause.
  const delayMs = typicalDelayMs(total, delay)
  const fastestMs = Math.max((statMs(response, 'min') ?? 0) - delayMs, statMs(service, 'min') ?? 0)
  const iterations = total.metrics.get(ITERATION_DURATION.name)?.values
  if (iterations == null || iterations.count === 0) return fastestMs
  const waitingMs = ((statMs(response, 'mean') ?? 0) * response.count) / iterations.count + (statMs(lag, 'mean') ?? 0)
  // The queue at a rate limit is a backlog, like one at the target.
  const heldMs = sumOfLimits(total.rare.rateLimits, 'waitedMs') / (iterations.count + (total.rare.unsentAtEnd ?? 0))
  return Math.max(0, (iterations.min ?? 0) - delayMs, (iterations.mean ?? 0) - waitingMs - heldMs + fastestMs)
}

/** The part of the median schedule lag that the generators may have caused, ms. */
function typicalDelayMs({ times: { lag } }: TallyTotal, { delays }: GeneratorDelay): number {
  return delays.count > lag.count / 2 ? Math.min(statMs(lag, 50) ?? 0, statMs(delays, 50) ?? 0) : 0
}

function newLimits(spec: TaskSpec, saved?: SavedLimits): ReachedLimits {
  return new ReachedLimits(hasScript(spec) || (spec.load.maxInFlight ?? spec.load.userPool) !== undefined, saved)
}

/** A step's request can wait for the event loop twice: after the pause before it, and for its response. */
function newDelay({ steps, transport }: TaskSpec, load: LoadPlan): GeneratorDelay {
  const runMs = load.model === 'closed' ? Infinity : profileDuration(load.profile) - load.warmupMs
  return new GeneratorDelay({
    timeoutMs: parseDuration(transport.timeout) ?? Infinity,
    runMs,
    reads: steps === undefined ? 1 : 2,
    isClosed: load.model === 'closed',
  })
}
