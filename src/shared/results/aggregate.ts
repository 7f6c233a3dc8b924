import { msg } from '../messages/en/results.ts'
import { bytesFromJson, bytesToJson } from '../base64.ts'
import type { RunTotals } from './run.ts'
import { parseDuration } from '../duration.ts'
import { ErrorGroups } from './error-groups.ts'
import { AppError } from '../errors.ts'
import { distributionOf, statMs } from './figures.ts'
import { roundedRate } from '../format.ts'
import { GeneratorDelay, type SavedDelay } from './generator-delay.ts'
import { HealthRanges, type HealthRange } from './health-ranges.ts'
import { readCells, type Histogram } from './histogram.ts'
import { ITERATION_DURATION } from './iterations.ts'
import {
  arrivalsBetween,
  jumpsBetween,
  cumulative,
  plannedTotal,
  profileDuration,
  type LoadPlan,
} from '../task/load.ts'
import type { MeasuredRun } from './measured-run.ts'
import { addSample, ledgerOf, newNodeTotal, type NodeTotal } from './node-total.ts'
import { timesOf, type MergedSecond, type SavedSecond, OpenSeconds } from './open-second.ts'
import { recentTotals } from './recent-totals.ts'
import { achievedRate, plannedRate, sendingEndMs, targetRate, type RateBasis } from '../task/run-rates.ts'
import type { Sample, ScriptFailure } from './sample.ts'
import { isShortOfTarget } from './evidence.ts'
import { MissingUsers, type SavedMissingUsers } from './missing-users.ts'
import { LATE_RATE_SECONDS, Shortfall, type SavedShortfall } from './shortfall.ts'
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
} from './summary.ts'
import { checkLabels, hasScript, iterationSpec, mostRequests } from '../task/steps.ts'
import type { TaskSpec } from '../task/task.ts'
import { foundParts, measuredParts, NO_STEP, type MeasuredPart } from './measured-parts.ts'
import { TallyTotal, TIMES, type SavedTotal, type TimeName } from './tally-total.ts'
import type { ThresholdFigures } from '../task/threshold.ts'
import { figuresOf, ThresholdWatch } from './threshold-watch.ts'
import {
  timedChecks,
  delayOfPercentiles,
  withoutDelay,
  type TimedCheck,
  type PercentileDelays,
} from './without-delay.ts'

const RECENT_SECONDS = 5
/** A limit is reported only if it held iterations back for more than this share of the run. */
const LEAST_WAITING_SHARE = 0.05
/**
 * The connection limit counts as reached from this share on, because it is divided among nodes and threads, which do
 * not all reach their parts at once.
 */
const CONNECTIONS_IN_USE = 0.95

/** The measurements of a run, see {@link RunAggregate.measured}. They must not be changed. */
export interface Measured {
  total: TallyTotal
  delay: GeneratorDelay
  /** What the step totals belong to. */
  parts: readonly MeasuredPart[]
  /** The most requests of one iteration. */
  mostRequests: number
  timedChecks: readonly TimedCheck[]
  basis: RateBasis
  figures: ThresholdFigures
}

/** The saved state, as written by {@link RunAggregate.serialize}. The load is stored separately. */
interface Saved {
  total: SavedTotal
  errors: ErrorGroup[]
  health: HealthRange[]
  failingSinceMs: (number | null)[]
  nodes: [string, NodeTotal][]
  open: [number, SavedSecond][]
  shortfall: SavedShortfall
  /** The stored name of the number of reported arrivals. */
  told: number
  overSince: { second: number; count: number } | null
  recent: MergedSecond[]
  next: number
  late: number
  stopAtMs: number | null
  endedAtMs: number | null
  events: RunEvent[]
  /** Missing in a state saved by an older version. */
  delay?: SavedDelay
  crowdedSeconds?: number
  droppingSeconds?: number
  missingUsers?: SavedMissingUsers
  nodeLimit?: ReachedNodeLimit
  scriptFailure?: ScriptFailure
}

/** The limit that a node last reported as reached, the second of that report, and the number of such seconds. */
interface ReachedNodeLimit {
  iterations: number
  lastSecond: number
  seconds: number
}

/**
 * The results of one run, merged from all its nodes. Counts are exact; percentiles come from merged histograms.
 *
 * A sample is added to the totals as soon as it arrives. When a second is closed, it becomes a {@link Point}; samples
 * that arrive later are added to the totals only. Each sample must be added once; the collector discards repeated ones.
 */
export class RunAggregate implements MeasuredRun {
  /** Labels of the checks; null for a script, whose tallies contain the names of everything. */
  readonly #expressions: string[] | null
  readonly #parts: MeasuredPart[] | null
  /** The most requests of one iteration; null for a script. */
  readonly #declaredRequests: number | null
  #load: LoadPlan
  readonly #timedChecks: TimedCheck[]
  /** Number of samples added so far. Without new ones, the measurements are the same. */
  samples = 0
  #total = new TallyTotal()
  #delay: GeneratorDelay
  /** Seconds in which iterations waited because all allowed connections were in use. */
  #waitingSeconds = 0
  /** Seconds in which arrivals were dropped because too many iterations were in progress. */
  #droppingSeconds = 0
  /**
   * True if the user has set the limit of iterations, or if the task is a script, whose pauses are unknown. Otherwise the
   * limit is high enough, and reaching it means that the target is slow.
   */
  readonly #limitMayBeTooLow: boolean
  #nodeLimit: ReachedNodeLimit | null = null
  #errors = new ErrorGroups()
  #health = new HealthRanges()
  #watch: ThresholdWatch
  #nodes = new Map<string, NodeTotal>()
  #open = new OpenSeconds()
  #shortfall = new Shortfall()
  /** Null in the open model, and if a master of an older release has led the run. */
  #missingUsers: MissingUsers | null
  /** Arrivals that the nodes reported as due, including the warm-up. */
  #reported = 0
  /**
   * The latest consecutive closed seconds in which more was executed than was due: the first of them and the number of
   * excess arrivals.
   */
  #overSince: { second: number; count: number } | null = null
  /** The last closed seconds: those of {@link recent}, and all from `#keptFrom` on. */
  #closed: MergedSecond[] = []
  #keptFrom = Infinity
  /** First second that is not closed yet. */
  #next = 0
  /** Iterations completed in seconds after the last one in which any were due. */
  #late = 0
  #stopAtMs: number | null = null
  #endedAtMs: number | null = null
  #events: RunEvent[] = []
  /** Set when the script has marked the run as failed. */
  scriptFailure: ScriptFailure | null = null

  constructor(task: TaskSpec, load: LoadPlan) {
    const spec = iterationSpec(task)
    const isScript = hasScript(spec)
    this.#expressions = isScript ? null : checkLabels(spec)
    this.#parts = isScript ? null : measuredParts(spec)
    this.#declaredRequests = isScript ? null : mostRequests(spec)
    this.#timedChecks = isScript ? [] : timedChecks(spec)
    this.#limitMayBeTooLow = isScript || spec.load.maxInFlight !== undefined
    this.#watch = new ThresholdWatch(spec.thresholds, { isScript })
    this.#delay = newDelay(spec, load)
    this.#missingUsers = load.model === 'closed' ? new MissingUsers(load) : null
    this.#load = load
  }

  /** Throws AppError `bad-input` for a sample with damaged histograms, without counting any part of it. */
  add(nodeId: string, sample: Sample): void {
    const { second, tally, warmup, failure } = sample
    if (warmup !== null) for (const name of TIMES) readCells(warmup[name])
    if (tally.late !== undefined) readCells(tally.late)
    const cells = this.#total.add(tally)
    this.samples++
    if (failure !== undefined && this.scriptFailure?.endsRun !== true) this.scriptFailure = failure
    this.#delay.add(sample)
    this.#missingUsers?.add(sample)
    if (sample.reachedLimit !== undefined && second > (this.#nodeLimit?.lastSecond ?? -1))
      this.#nodeLimit = {
        iterations: sample.reachedLimit,
        lastSecond: second,
        seconds: (this.#nodeLimit?.seconds ?? 0) + 1,
      }
    addSample(this.#node(nodeId), sample)
    if (second * 1000 >= sendingEndMs(this.#load, this.#stopAtMs)) this.#late += tally.completed
    this.#errors.add(tally.errors, Math.max(second * 1000, this.#load.warmupMs))
    this.#errors.keep(
      sample.errorSamples.filter(({ atMs }) => atMs >= this.#load.warmupMs).map((failed) => ({ ...failed, nodeId })),
    )
    for (const { atMs, kind, detail, others } of this.#health.add(nodeId, second, sample.problems)) {
      this.#events.push({
        atMs,
        kind: 'generator-problem',
        detail: { node: nodeId, kind, detail, ...(others === undefined ? {} : { others }) },
      })
    }
    const planned = plannedOf(sample)
    this.#reported += planned
    if (second < this.#next) this.#addLate(second, planned)
    else this.#open.of(second).add(nodeId, sample, cells, this.#total.names)
  }

  /** Only uniform arrivals have an exact number for each second, so only they can exceed it. */
  #addLate(second: number, planned: number): void {
    const isExact = this.#load.model === 'open' && this.#load.arrivals !== 'poisson'
    const counted = isExact ? planned : Math.min(planned, this.#shortfall.missingIn(second))
    this.#shortfall.addLate(second, counted, this.#isAfterChange(second))
  }

  /**
   * Closes a second: merges the samples that have arrived and evaluates the thresholds. Missing nodes are left out.
   * `reportedShare` is the share of all arrivals assigned to the nodes that have reported. It is used only for random
   * arrivals, whose number in a second cannot be computed.
   */
  closeSecond(second: number, reportedShare = 1): Point {
    const target = plannedRate(this.#load, this.#stopAtMs, second * 1000, (second + 1) * 1000) ?? 0
    const warmup = (second + 1) * 1000 <= this.#load.warmupMs
    this.#compareWithDue(second, reportedShare)
    if ((second + 1) * 1000 <= sendingEndMs(this.#load, this.#stopAtMs)) this.#missingUsers?.close(second)
    const merged = this.#open.close({ second, warmup, target: roundedRate(target) })
    this.#next = Math.max(this.#next, second + 1)
    this.#closed.push(merged)
    this.#dropClosed()
    if (!warmup) this.#events.push(...this.#watch.judge(this.#figures(), merged.point.atMs))
    if (!warmup && isShortOfConnections(merged.point, this.#load)) this.#waitingSeconds++
    if (!warmup && this.#limitMayBeTooLow && isAtIterationLimit(merged.point, this.#load)) this.#droppingSeconds++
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
   */
  end(atMs: number): void {
    if (this.#endedAtMs !== null) return
    const sendingMs = Math.min(atMs, sendingEndMs(this.#load, this.#stopAtMs))
    for (let second = this.#next; second * 1000 < sendingMs; second++)
      this.#compareWithDue(second, this.#open.has(second) ? 1 : 0)
    this.#endedAtMs = atMs
    if (this.#stopAtMs !== null) this.#shortfall.stopIn(Math.floor(this.#stopAtMs / 1000))
    else if (atMs >= sendingMs) this.#countRandomArrivals()
    this.#reportOverload()
  }

  /**
   * Counts the iterations as lost that virtual users should have executed but did not. Call it after {@link end}.
   * @param requests iterations planned after the warm-up. @param rows unique rows, which the warm-up uses as well.
   */
  countUnexecuted(requests: number, rows: number = Infinity): void {
    const missing = Math.min(requests - this.#reportedAfterWarmup, rows - this.#reported)
    this.#shortfall = Shortfall.of(Math.max(0, missing))
  }

  /** Records that a node was given up. */
  loseNode(nodeId: string, atMs: number): void {
    this.#node(nodeId).lostAtMs = atMs
  }

  /** Records that a node has returned after it was given up. */
  regainNode(nodeId: string): void {
    this.#node(nodeId).lostAtMs = null
  }

  /** Records that some seconds of a node are missing for good. */
  markGap(nodeId: string): void {
    this.#node(nodeId).gap = true
  }

  ledger(): Ledger {
    return ledgerOf(this.#nodes.values(), this.#shortfall.lost, this.#endedAtMs !== null)
  }

  /** Arrivals executed in excess of those that were due, because two nodes executed the same ones or stopped late. */
  get overload(): number {
    return this.#shortfall.over
  }

  get keptUp(): boolean {
    const basis = this.#basis()
    const sendingMs = Math.min(this.atMs, sendingEndMs(this.#load, this.#stopAtMs)) - this.#load.warmupMs
    if (this.#load.model === 'closed' || sendingMs <= 0) return true
    const dueRate = Math.min(targetRate(basis) ?? 0, (this.ledger().planned * 1000) / sendingMs)
    return !isShortOfTarget({ targetRate: dueRate, achievedRate: achievedRate(basis) })
  }

  get hasOnlyWarmup(): boolean {
    return this.#reported > 0 && this.#reportedAfterWarmup === 0
  }

  get missingUsers(): number {
    return this.#missingUsers?.fraction ?? 0
  }

  /** Results of the whole run so far, without the warm-up. */
  totals(): RunTotals {
    const { planned, started, completed, failed, dropped } = this.ledger()
    const { response, service, lag } = this.#total.times
    const { requestRate, ...rates } = this.rates()
    return {
      ...rates,
      ...(this.isSingleRequest ? {} : { requestRate }),
      planned,
      started,
      completed,
      failed,
      dropped,
      errorRate: completed === 0 ? null : failed / completed,
      ...timesOf(response, service, lag),
      inFlight: this.#recent.at(-1)?.point.inFlight ?? 0,
      bytesReceived: this.#total.counts.bytesReceived,
    }
  }

  /** Results of the last 5 closed seconds, including the warm-up; after the end, those of the whole run. */
  recent(): RunTotals {
    if (this.#endedAtMs !== null || this.#recent.length === 0) return this.totals()
    return recentTotals(this.#recent, this.#load.model === 'open')
  }

  /**
   * Share of failed iterations in the last 5 closed seconds, 0–1. Null if fewer seconds are closed or nothing completed
   * in them.
   */
  recentErrorRate(): number | null {
    if (this.#recent.length < RECENT_SECONDS) return null
    const sum = (of: 'completed' | 'failed'): number => this.#recent.reduce((all, { point }) => all + point[of], 0)
    const completed = sum('completed')
    return completed === 0 ? null : sum('failed') / completed
  }

  /** Rates of the run so far, without the warm-up, rounded for display. */
  rates(): { targetRate: number | null; achievedRate: number; requestRate: number } {
    const target = targetRate(this.#basis())
    const achieved = achievedRate(this.#basis())
    const { started, requests } = this.#total.counts
    return {
      targetRate: target === null ? null : roundedRate(target),
      achievedRate: roundedRate(achieved),
      requestRate: roundedRate(started === 0 ? achieved : (achieved * requests) / started),
    }
  }

  /** Groups of failures, the most frequent first. */
  errors(): ErrorGroup[] {
    return this.#errors.list()
  }

  statusCodes(): Record<string, number> {
    return { ...this.#total.statuses }
  }

  checks(): { expression: string; passed: number; failed: number }[] {
    return (this.#expressions ?? this.#total.names.checks).map((expression, i) => ({
      expression,
      passed: 0,
      failed: 0,
      ...this.#total.checks[i],
    }))
  }

  /** Timing of streamed responses; null if there were none. */
  stream(): Summary['stream'] | null {
    const { stream } = this.#total
    return stream === null
      ? null
      : { chunks: stream.chunks, firstChunk: distributionOf(stream.firstChunk), gap: distributionOf(stream.gap) }
  }

  /** What the step tallies belong to, in their order. */
  get #measured(): MeasuredPart[] {
    return this.#parts ?? foundParts(this.#total)
  }

  /** Results of each step and transaction; empty for a task without steps. */
  steps(): StepResult[] {
    return this.#measured.map(({ name, transaction }, i) => {
      const { requests, failed, response, service } = this.#total.steps[i] ?? NO_STEP
      return {
        name,
        ...(transaction === undefined ? {} : { transaction }),
        requests,
        failed,
        responseTime: distributionOf(response),
        serviceTime: distributionOf(service),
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

  /** The most requests of one iteration. A script has no such limit, so this is the mean. */
  get #mostRequests(): number {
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
      withoutDelay(figures, this.#total, this.#delay, this.#timedChecks, this.#measured, this.#mostRequests),
      this.#endedAtMs !== null,
    )
  }

  /** Whether a threshold currently fails, and would also fail without the delay caused by the generators. */
  get isFailing(): boolean {
    return this.#watch.isFailing && this.thresholds().some(({ ok, withoutDelay: other }) => !ok && other === undefined)
  }

  /** How much of the response times may be delay caused by the generators. */
  ownDelay(): PercentileDelays {
    return delayOfPercentiles(this.#total.times.response, this.#delay.delays)
  }

  /** See `heldBack` in `Evidence`. */
  heldBack(): { unsent: number; saturated: number } {
    const { unsent, saturated } = this.#delay
    return { unsent, saturated }
  }

  /** The connection limit, if iterations waited for it during more than 5 % of the run; otherwise null. */
  get scarceConnections(): number | null {
    return this.#load.model === 'open' && this.#isLasting(this.#waitingSeconds) ? this.#load.maxConnections : null
  }

  /** The limit of iterations in progress, if it dropped arrivals during more than 5 % of the run; otherwise null. */
  get scarceIterations(): number | null {
    return this.#load.model === 'open' && this.#isLasting(this.#droppingSeconds) ? this.#load.maxInFlight : null
  }

  get scarceOnNode(): number | null {
    return this.#nodeLimit !== null && this.#isLasting(this.#nodeLimit.seconds) ? this.#nodeLimit.iterations : null
  }

  #isLasting(seconds: number): boolean {
    return seconds * 1000 > LEAST_WAITING_SHARE * (this.atMs - this.#load.warmupMs)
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

  sent(): { requests: number; resent: number; bytesSent: number; bytesReceived: number } {
    const { requests, bytesSent, bytesReceived } = this.#total.counts
    return { requests, resent: this.#total.resent, bytesSent, bytesReceived }
  }

  /** Progress of the run in ms: its end, or the end of the last closed second. */
  get atMs(): number {
    return this.#endedAtMs ?? this.#next * 1000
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
   * For the results of several runs together: keeps the closed seconds from this one on, until the next call. Without
   * a call, only the last 5 are available.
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

  /** For the results of several runs together: what the results of this run are computed from. */
  measured(): Measured {
    return {
      total: this.#total,
      delay: this.#delay,
      parts: this.#measured,
      mostRequests: this.#mostRequests,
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
    return bytesToJson({
      total: this.#total.save(),
      errors: this.#errors.list(),
      health: this.#health.list(),
      failingSinceMs: this.#watch.save(),
      nodes: [...this.#nodes],
      open: this.#open.save(),
      shortfall: this.#shortfall.save(),
      told: this.#reported,
      overSince: this.#overSince,
      recent: this.#closed,
      next: this.#next,
      late: this.#late,
      stopAtMs: this.#stopAtMs,
      endedAtMs: this.#endedAtMs,
      events: this.#events,
      delay: this.#delay.save(),
      crowdedSeconds: this.#waitingSeconds,
      droppingSeconds: this.#droppingSeconds,
      ...(this.#missingUsers === null ? {} : { missingUsers: this.#missingUsers.save() }),
      ...(this.#nodeLimit === null ? {} : { nodeLimit: this.#nodeLimit }),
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
    this.#total = TallyTotal.restore(saved.total)
    this.#errors = ErrorGroups.restore(saved.errors)
    this.#health = HealthRanges.restore(saved.health)
    this.#watch = new ThresholdWatch(spec.thresholds, { isScript: this.isScript, failingSinceMs: saved.failingSinceMs })
    this.#nodes = new Map(saved.nodes)
    this.#open = OpenSeconds.restore(saved.open)
    this.#shortfall = new Shortfall(saved.shortfall)
    this.#reported = saved.told
    this.#overSince = saved.overSince
    this.#closed = saved.recent
    this.#next = saved.next
    this.#late = saved.late
    this.#stopAtMs = saved.stopAtMs
    this.#endedAtMs = saved.endedAtMs
    this.#events = saved.events
    if (saved.delay !== undefined) this.#delay.restore(saved.delay)
    this.#waitingSeconds = saved.crowdedSeconds ?? 0
    this.#droppingSeconds = saved.droppingSeconds ?? 0
    this.#missingUsers =
      this.#load.model === 'closed' && saved.missingUsers !== undefined
        ? new MissingUsers(this.#load, saved.missingUsers)
        : null
    this.#nodeLimit = saved.nodeLimit ?? null
    this.scriptFailure = saved.scriptFailure ?? null
  }

  get #recent(): MergedSecond[] {
    return this.#closed.slice(-RECENT_SECONDS)
  }

  #dropClosed(): void {
    const unused = this.#closed.length - RECENT_SECONDS
    const kept = this.#closed.findIndex(({ point }) => point.atMs > this.#keptFrom * 1000)
    if (unused > 0) this.#closed.splice(0, kept < 0 ? unused : Math.min(unused, kept))
  }

  /** Compares the arrivals that the nodes reported for a second with those that were due. */
  #compareWithDue(second: number, reportedShare: number): void {
    if (this.#load.model === 'closed') return
    const reported = this.#open.dueIn(second)
    const due = this.#dueIn(second)
    // Arrivals of this second are not excess: some nodes receive the stop a moment later than others.
    if (this.#stopAtMs !== null && (second + 1) * 1000 > this.#stopAtMs) due.all = Math.max(due.all, reported)
    const random = this.#load.arrivals === 'poisson'
    const over = this.#shortfall.close(
      second,
      random ? { ...due, all: reported + Math.round(due.all * (1 - reportedShare)) } : due,
      reported,
      this.#isAfterChange(second),
    )
    if (over === 0) return this.#reportOverload()
    this.#overSince = { second: this.#overSince?.second ?? second, count: (this.#overSince?.count ?? 0) + over }
  }

  #isAfterChange(second: number): boolean {
    const load = this.#load
    return load.model === 'open' && jumpsBetween(load.profile, (second - LATE_RATE_SECONDS) * 1000, (second + 1) * 1000)
  }

  #dueIn(second: number): { all: number; judged: number } {
    if (this.#load.model === 'closed') return { all: 0, judged: 0 }
    const { profile, warmupMs } = this.#load
    const toMs = Math.min((second + 1) * 1000, this.#stopAtMs ?? Infinity)
    const between = (fromMs: number): number => {
      const { first, end } = arrivalsBetween(profile, fromMs, Math.max(fromMs, toMs))
      return end - first
    }
    return { all: between(second * 1000), judged: between(Math.max(second * 1000, warmupMs)) }
  }

  /**
   * The number of random arrivals in one second is unknown, but their total for the run is fixed. If some are missing, the
   * part of them that was due in the warm-up is estimated, and does not count as lost.
   */
  #countRandomArrivals(): void {
    if (this.#load.model === 'closed' || this.#load.arrivals !== 'poisson') return
    const { profile, warmupMs } = this.#load
    const missing = plannedTotal(profile) - this.#reported
    const missingInWarmup = Math.round(cumulative(profile, warmupMs)) - (this.#reported - this.#reportedAfterWarmup)
    this.#shortfall = Shortfall.of(missing <= 0 ? missing : Math.max(0, missing - Math.max(0, missingInWarmup)))
  }

  get #reportedAfterWarmup(): number {
    return ledgerOf(this.#nodes.values(), 0, true).planned
  }

  #reportOverload(): void {
    const over = this.#overSince
    this.#overSince = null
    if (over !== null) this.#events.push({ atMs: over.second * 1000, kind: 'overload', detail: { count: over.count } })
  }

  #node(nodeId: string): NodeTotal {
    const node = this.#nodes.get(nodeId) ?? newNodeTotal()
    this.#nodes.set(nodeId, node)
    return node
  }

  #basis(): RateBasis {
    const completed = this.#total.counts.completed - (this.ended ? 0 : this.#open.completed)
    return {
      load: this.#load,
      stopAtMs: this.#stopAtMs,
      atMs: this.atMs,
      ended: this.ended,
      completed,
      late: Math.min(this.#late, completed),
      cancelled: this.#total.counts.cancelled,
      leastMs: leastIterationMs(this.#total),
    }
  }

  #figures(): ThresholdFigures {
    const basis = this.#basis()
    const target = targetRate(basis)
    const achieved = achievedRate(basis)
    const ofTarget = target === null || target === 0 ? null : achieved / target
    return figuresOf(this.#total, { ofTarget, achieved, seconds: this.#judgedSeconds }, this.#measured)
  }
}

/** The mean pauses of an iteration plus the fastest response, but at least the duration of the fastest iteration, ms. */
function leastIterationMs({ metrics, times: { response, lag } }: TallyTotal): number {
  const fastestMs = statMs(response, 'min') ?? 0
  const iterations = metrics.get(ITERATION_DURATION.name)?.values
  if (iterations == null || iterations.count === 0) return fastestMs
  const waitingMs = ((statMs(response, 'mean') ?? 0) * response.count) / iterations.count + (statMs(lag, 'mean') ?? 0)
  return Math.max(iterations.min ?? 0, (iterations.mean ?? 0) - waitingMs + fastestMs)
}

function plannedOf({ tally, warmup }: Sample): number {
  return tally.planned + (warmup?.planned ?? 0)
}

/** A request waits for the event loop once after the pause before it, and once for its response. */
function newDelay({ steps, transport }: TaskSpec, load: LoadPlan): GeneratorDelay {
  const runMs = load.model === 'closed' ? Infinity : profileDuration(load.profile) - load.warmupMs
  return new GeneratorDelay({
    timeoutMs: parseDuration(transport.timeout) ?? Infinity,
    runMs,
    reads: steps === undefined ? 1 : 2,
  })
}

/**
 * Whether iterations wait because the connection limit is reached. Over HTTP/2 it limits concurrent requests instead.
 */
function isShortOfConnections({ queued, inFlight, connections }: Point, load: LoadPlan): boolean {
  return (
    load.model === 'open' && queued > 0 && Math.max(inFlight, connections) >= CONNECTIONS_IN_USE * load.maxConnections
  )
}

/**
 * Whether arrivals were dropped because too many iterations were in progress. If less than half of the limit is in use,
 * the drops have another cause, such as a data file with no rows left.
 */
function isAtIterationLimit({ dropped, queued, inFlight }: Point, load: LoadPlan): boolean {
  return load.model === 'open' && dropped > 0 && inFlight + queued >= load.maxInFlight / 2
}
