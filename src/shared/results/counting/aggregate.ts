import { sumOfLimits } from '../limit-counts.ts'
import { mayStay } from '../../task/steps/hold.ts'
import { msg } from '../../messages/en/results.ts'
import { bytesFromJson } from '../../bytes-json.ts'
import { parseDuration } from '../../duration.ts'
import { ErrorGroups } from './totals/error-groups.ts'
import { AppError } from '../../errors.ts'
import { statMs } from './totals/time-figures.ts'
import { namedInThresholds } from './totals/found-names.ts'
import { roundedRate } from '../../format.ts'
import { GeneratorDelay, type SavedDelay } from './totals/generator-delay.ts'
import { healthEvent, HealthRanges, type HealthRange } from '../health-ranges.ts'
import { readCells } from '../histogram.ts'
import { ITERATION_DURATION } from './figures/iterations.ts'
import { profileDuration, type LoadPlan } from '../../task/load/load.ts'
import { JsonText } from '../../changes/change.ts'
import { LoadComparison, type SavedComparison } from './load-comparison.ts'
import type { Measurement, Sums } from './figures/measurement.ts'
import { RunFigures, type MeasuredRun, type SavedFigures } from './figures/run-figures.ts'
import { addSample, ledgerOf, newNodeTotal, type NodeTotal } from './totals/node-total.ts'
import { type MergedSecond, type SavedSecond, OpenSeconds } from './totals/open-second.ts'
import { RECENT_SECONDS } from './figures/recent-totals.ts'
import { plannedRate, sendingEndMs, type RateBasis } from '../../task/load/run-rates.ts'
import type { Sample, ScriptFailure } from '../sample.ts'
import { ReachedLimits, type HoldingLimits, type SavedLimits } from './totals/reached-limits.ts'
import { sampleWithoutRepeats } from './totals/repeated-requests.ts'
import type { ErrorGroup, Ledger, Point, RunEvent, Summary } from '../summary.ts'
import { checkLabels, hasScript, iterationSpec, maxRequests } from '../../task/steps/steps.ts'
import { hasStepCode } from '../../task/code.ts'
import { defaultChecksOf } from './totals/check-share.ts'
import { CodeResults } from './code-results.ts'
import { foundParts, measuredParts, type MeasuredPart } from './totals/measured-parts.ts'
import { TallyTotal, TIMES, type SavedTotal } from './totals/tally-total.ts'
import { timedChecks, type TimedCheck } from './figures/without-delay.ts'
import { durationTrend } from '../../task/load/duration-trend.ts'
import { answeredIn } from './totals/answers.ts'
import {
  endAfterSample,
  longestRunMs,
  NOT_ENDED,
  RunGauges,
  type IterationsEnd,
  type SavedGauges,
} from './series/run-gauges.ts'
import { logFrom, mergeLogs, type WithLog } from '../run-log.ts'
import { mergeServers, type WithServers } from '../../environments/reached-servers.ts'
import { recentFailures, type RecentFailures } from './figures/recent-failures.ts'
import { absencesAfter, NO_ABSENCES, type Absences } from './totals/absent-users.ts'
import { OpenConnections, type HeldInWarmup, type SavedConnections } from './totals/open-connections.ts'
import type { Workload } from '../../task/workload.ts'
import { expandedTask } from '../../task/scenarios/scenarios.ts'
import { WindowSlices, type SavedSlices } from './totals/window-slices.ts'

/** The saved state, as written by {@link RunAggregate.serialize}. The load is stored separately. */
interface Saved extends SavedComparison, SavedFigures, SavedGauges, SavedLimits, WithLog, WithServers {
  total: SavedTotal
  errors: ErrorGroup[]
  health: HealthRange[]
  slices?: SavedSlices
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
 * Collects the samples of one workload from all its nodes: counts are added, histograms merged. {@link figures} has
 * what follows from them.
 *
 * A sample is added to the totals as soon as it arrives. When a second is closed, it becomes a {@link Point}; samples
 * that arrive later are added to the totals only. Each sample must be added once; the collector discards repeated ones.
 */
export class RunAggregate implements Measurement, MeasuredRun {
  figures: RunFigures
  readonly measurements: readonly Measurement[] = [this]
  absences: Absences = NO_ABSENCES
  readonly #spec: Workload
  gauges: RunGauges
  slices: WindowSlices
  openConnections = new OpenConnections()
  /** Labels of the checks; null for a script, whose tallies contain the names of its checks and steps. */
  readonly #expressions: string[] | null
  readonly #parts: MeasuredPart[] | null
  /** Null without code in steps. */
  readonly #code: CodeResults | null
  /** Maximum number of requests of one iteration; null for a script. */
  readonly #declaredRequests: number | null
  #load: LoadPlan
  readonly #timedChecks: TimedCheck[]
  /** Null after a new sample. */
  #sums: Sums | null = null
  /** Null after any change, by which {@link figures} notices that. */
  #basis: RateBasis | null = null
  #total: TallyTotal
  #delay: GeneratorDelay
  #limits: ReachedLimits
  #errors = new ErrorGroups()
  #health = new HealthRanges()
  #nodes = new Map<string, NodeTotal>()
  #open = new OpenSeconds()
  #comparison: LoadComparison
  /** The closed seconds that are still needed: the last 5, and all from `#keptFrom` on. */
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
  scriptFailure: ScriptFailure | null = null
  log: WithLog = {}
  reached: WithServers = {}

  constructor(task: Workload, load: LoadPlan) {
    const spec = iterationSpec(task)
    const isScript = hasScript(spec)
    this.#spec = spec
    this.gauges = new RunGauges(expandedTask(spec))
    this.slices = new WindowSlices(spec)
    this.#total = new TallyTotal(namedInThresholds(spec), defaultChecksOf(spec))
    this.#expressions = isScript ? null : checkLabels(spec)
    this.#parts = isScript ? null : measuredParts(spec)
    this.#code = hasStepCode(spec) ? new CodeResults(spec) : null
    this.#declaredRequests = isScript ? null : maxRequests(spec)
    this.#timedChecks = isScript ? [] : timedChecks(spec)
    this.#limits = new ReachedLimits()
    this.#delay = newDelay(spec, load)
    this.#load = load
    this.#comparison = this.#newComparison(task)
    this.figures = new RunFigures(expandedTask(spec), this)
  }

  /** Throws AppError `bad-input` for a sample with damaged histograms, without counting any part of it. */
  add(nodeId: string, reported: Sample): void {
    const sample = sampleWithoutRepeats(reported)
    const { second, tally, warmup, failure } = sample
    if (warmup !== null) for (const name of TIMES) readCells(warmup[name])
    readCells(tally.late)
    const cells = this.#total.add(tally)
    this.#sums = this.#basis = null
    if (!this.slices.isEmpty) this.slices.add(second, tally, this.#measured, this.#total.names.placesOf(tally).steps)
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
    const merged = this.#open.close({ second, warmup, target: roundedRate(target, this.figures.ratePeriod) })
    this.#next = Math.max(this.#next, second + 1)
    // An edition does not look for changes in what is frozen.
    this.#closed.push(Object.freeze(merged))
    this.gauges.closeSecond(merged.point)
    this.openConnections.closeSecond(merged.point)
    this.#dropClosed()
    this.#basis = null
    this.#events.push(...this.figures.judgeSecond(merged.point))
    // The last window stays open for the responses after the load, and the parent run may be behind.
    this.slices.dropBefore(Math.min(this.#next, this.#keptFrom, sendingEndMs(this.#load, this.#stopAtMs) / 1000))
    if (!warmup) this.#limits.addPoint(merged.point, this.#load)
    return merged.point
  }

  /** Replaces the load after a change of the target rate. It applies to the seconds closed from now on. */
  setLoad(load: LoadPlan): void {
    this.#load = load
    this.#basis = null
  }

  /**
   * Records that a stop was ordered.
   * @param atMs when sending stops, in ms since the start of the run.
   */
  stop(atMs: number): void {
    this.#stopAtMs = atMs
    this.#basis = null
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
    this.#basis = null
    this.#comparison.end(this.#total.counts.planned)
    if (isAbandoned) this.#comparison.countRest(Math.max(this.#next, Math.ceil(sendingMs / 1000)) * 1000)
  }

  /** Adds the iterations that virtual users did not execute to the lost ones. Call it after {@link end}. */
  countUnexecuted(): void {
    this.#basis = null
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

  get overload(): number {
    return this.#comparison.excess
  }

  /** How many iterations of the ledger began in the warm-up. */
  get carriedOver(): number {
    return this.#total.carriedOver.started
  }

  get inProgress(): number {
    const { started, completed, cancelled } = this.ledger()
    // Users who stay connected have mostly begun before a period of a search.
    const staying =
      this.load.isSteady === true && mayStay(this.#spec) ? (this.recentSeconds.at(-1)?.point.held?.open ?? 0) : 0
    const counted = Math.max(0, started - completed - cancelled)
    // An iteration that has held its connection since the warm-up enters the ledger only when that ends.
    const sinceWarmup = (this.#total.stream?.fromWarmup ?? 0) - this.carriedOver
    const holding = Math.min(counted + sinceWarmup, this.recentSeconds.at(-1)?.point.inFlight ?? 0)
    return this.ended ? 0 : Math.max(staying, counted, holding)
  }

  get hasOnlyWarmup(): boolean {
    return this.#comparison.reported > 0 && this.#total.counts.planned === 0
  }

  get missingUsers(): number {
    return this.#comparison.missingUsers
  }

  recentFailures(fromMs: number): RecentFailures {
    const points = this.recentSeconds.map(({ point }) => point).filter(({ atMs }) => atMs > fromMs)
    return recentFailures(points, this.sums.parts, this.#total)
  }

  errors(): ErrorGroup[] {
    return this.#errors.list()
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

  /** The steps and transactions, in the order of the step tallies. */
  get #measured(): MeasuredPart[] {
    const parts = this.#parts ?? foundParts(this.#total)
    return this.#code === null ? parts : [...parts, ...this.#code.parts(this.#total.names.steps)]
  }

  get listedParts(): number {
    return (this.#parts?.length ?? 0) + this.#total.names.steps.length
  }

  /** Maximum number of requests of one iteration. A script has no such limit, so its mean is used. */
  get #maxRequests(): number {
    const { requests, completed } = this.#total.counts
    return this.#declaredRequests ?? Math.ceil(requests / Math.max(1, completed))
  }

  get isSingleRequest(): boolean {
    return this.#parts?.length === 0
  }

  get isScript(): boolean {
    return this.#expressions === null
  }

  holdingLimits(): HoldingLimits {
    return this.#limits.limits(this.#load, this.atMs)
  }

  health(): HealthRange[] {
    return this.#health.list().sort((a, b) => a.atMs - b.atMs)
  }

  nodes(): ReadonlyMap<string, Readonly<NodeTotal>> {
    return this.#nodes
  }

  /** Progress of the run in ms: its end, or the end of the last closed second. */
  get atMs(): number {
    return Math.min(this.#endedAtMs ?? this.#next * 1000, longestRunMs(this.#iterationsEnd, this.#load, this.#stopAtMs))
  }

  /** How far the samples reach, ms of the run. After the last one, that is the end of the last iteration. */
  get sampledMs(): number {
    return this.#iterationsEnd.atMs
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

  get recentSeconds(): MergedSecond[] {
    return this.#closed.slice(-RECENT_SECONDS)
  }

  get heldInWarmup(): HeldInWarmup {
    return this.openConnections.inWarmup
  }

  get sums(): Sums {
    return (this.#sums ??= {
      total: this.#total,
      delay: this.#delay,
      parts: this.#measured,
      maxRequests: this.#maxRequests,
      timedChecks: this.#timedChecks,
    })
  }

  get basis(): RateBasis {
    return (this.#basis ??= this.#newBasis())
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
      ...this.figures.save(),
      ...this.slices.save(),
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
  static restore(spec: Workload, load: LoadPlan, json: string): RunAggregate {
    const aggregate = new RunAggregate(spec, load)
    try {
      aggregate.#restoreFrom(bytesFromJson(json) as Saved, spec)
    } catch (cause) {
      throw new AppError('bad-input', msg('run.stateDamaged'), { cause })
    }
    return aggregate
  }

  #restoreFrom(saved: Saved, spec: Workload): void {
    this.#total = TallyTotal.restore(saved.total, namedInThresholds(spec), defaultChecksOf(this.#spec))
    this.#errors = ErrorGroups.restore(saved.errors)
    this.#health = HealthRanges.restore(saved.health)
    this.figures = new RunFigures(expandedTask(this.#spec), this, saved)
    this.slices = new WindowSlices(this.#spec, saved.slices)
    this.#nodes = new Map(saved.nodes)
    this.#open = OpenSeconds.restore(saved.open)
    this.#comparison = this.#newComparison(spec, saved)
    this.#closed = saved.recent
    this.gauges = new RunGauges(expandedTask(this.#spec), saved)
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
    this.#limits = new ReachedLimits(saved)
    this.scriptFailure = saved.scriptFailure ?? null
    this.log = mergeLogs([saved])
    this.reached = mergeServers([saved])
  }

  #dropClosed(): void {
    const unused = this.#closed.length - RECENT_SECONDS
    const kept = this.#closed.findIndex(({ point }) => point.atMs > this.#keptFrom * 1000)
    if (unused > 0) this.#closed.splice(0, kept < 0 ? unused : Math.min(unused, kept))
  }

  #newComparison(task: Workload, saved?: SavedComparison): LoadComparison {
    return new LoadComparison(task, this, (event) => this.#events.push(event), saved)
  }

  /** The results of a node, in order to change them. */
  #node(nodeId: string): NodeTotal {
    this.#basis = null
    const node = this.#nodes.get(nodeId) ?? newNodeTotal()
    this.#nodes.set(nodeId, node)
    return node
  }

  #newBasis(): RateBasis {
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

/** A step's request can wait for the event loop twice: after the pause before it, and for its response. */
function newDelay({ steps, transport }: Workload, load: LoadPlan): GeneratorDelay {
  const runMs = load.model === 'closed' ? Infinity : profileDuration(load.profile) - load.warmupMs
  return new GeneratorDelay({
    timeoutMs: parseDuration(transport.timeout) ?? Infinity,
    runMs,
    reads: steps === undefined ? 1 : 2,
    isClosed: load.model === 'closed',
  })
}
