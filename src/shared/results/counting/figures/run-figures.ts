import { mergeServers, type WithServers } from '../../../environments/reached-servers.ts'
import { roundedRate, type RatePeriod } from '../../../format.ts'
import { sum } from '../../../sum.ts'
import type { LoadPlan } from '../../../task/load/load.ts'
import type { RateBasis } from '../../../task/load/run-rates.ts'
import type { GoodRequests, Threshold, ThresholdFigures } from '../../../task/thresholds/threshold.ts'
import { countersFromZero } from '../../../task/thresholds/own-metrics.ts'
import { failureRate } from '../../failed-requests.ts'
import { mergeHealth, type HealthRange } from '../../health-ranges.ts'
import type { Histogram } from '../../histogram.ts'
import type { RareCounts } from '../../rare-counts.ts'
import { logFrom, mergeLogs, type WithLog } from '../../run-log.ts'
import type { RunTotals } from '../../run.ts'
import type { ScriptFailure } from '../../sample.ts'
import type {
  ErrorGroup,
  Ledger,
  MetricResult,
  Point,
  RunEvent,
  StepResult,
  Summary,
  ThresholdResult,
} from '../../summary.ts'
import type { Absences } from '../totals/absent-users.ts'
import { mergeErrors } from '../totals/error-groups.ts'
import { distributionOf } from '../totals/time-figures.ts'
import type { CodeDelays } from '../totals/generator-delay.ts'
import { heldOfRun, noneHeldNow } from '../totals/held-points.ts'
import { answersOfRun, answersOfSeconds } from './answer-figures.ts'
import { goodOfStep, goodOfWorkload, goodputOf, sumOfGood } from './goodput.ts'
import { ITERATION_DURATION, requestsPerSecond } from './iterations.ts'
import { hasKeptUp, jointRates, requestSeconds, stepSeconds, type JointRates } from './joint-rates.ts'
import { NO_STEP } from '../totals/measured-parts.ts'
import type { Measurement, Sums } from './measurement.ts'
import { metricFigures, metricResult } from '../totals/metric-results.ts'
import { kindOfMetric, MetricTotals } from '../totals/metric-totals.ts'
import { mergeNodes, sumOfLedgers, type NodeTotal } from '../totals/node-total.ts'
import type { HeldInWarmup } from '../totals/open-connections.ts'
import { timesOf, type MergedSecond } from '../totals/open-second.ts'
import { percentileGrid } from './percentile-grid.ts'
import { mergeLimits, type HoldingLimits } from '../totals/reached-limits.ts'
import { sumOfFailures, type RecentFailures } from './recent-failures.ts'
import { errorRateOf, RECENT_SECONDS, recentTotals } from './recent-totals.ts'
import type { RunGauges } from '../series/run-gauges.ts'
import { ShownRates, type RunRates } from './shown-rates.ts'
import { figuresOfStep } from './status-results.ts'
import type { StepTotal } from '../totals/step-total.ts'
import type { TimeName } from '../totals/tally-total.ts'
import { stoppingThreshold } from './threshold-stop.ts'
import { endedRequestsIn, figuresOf, ThresholdWatch } from './threshold-watch.ts'
import { hasFailedUnsent, hasSentNothing } from './unsent-run.ts'
import { delayOfPercentiles, windowWithoutDelay, withoutDelay, type PercentileDelays } from './without-delay.ts'
import type { ExpandedTask } from '../../../task/scenarios/scenarios.ts'
import { ThresholdWindows, type SavedWindows } from './threshold-windows.ts'
import type { MeasuredWindow } from '../totals/window-slices.ts'

/** What has been collected about a run: by `RunAggregate` from samples, or by `ScenarioResults` from its scenarios. */
export interface MeasuredRun {
  readonly figures: RunFigures
  /** One for each scenario, or a single one for a run without scenarios. */
  readonly measurements: readonly Measurement[]
  /** In the order of the measurements. */
  readonly scenarios?: readonly { name: string; aggregate: MeasuredRun }[]
  /** Of all measurements together. */
  readonly sums: Sums
  readonly load: LoadPlan
  readonly gauges: RunGauges
  /** First second that is not closed yet. */
  readonly nextSecond: number
  /** The last 5 closed seconds. */
  readonly recentSeconds: readonly MergedSecond[]
  /** Missing for a run with scenarios, each of which has its own notes about these. */
  readonly absences?: Absences
  readonly heldInWarmup?: HeldInWarmup
}

/** What cannot be derived from the measurements again. */
export interface SavedFigures {
  /** Since when each threshold has been failing. */
  failingSinceMs: (number | null)[]
  windows?: SavedWindows
}

/** What is derived from one state of the measurements, and needed several times. */
interface Derived {
  bases: readonly RateBasis[]
  nextSecond: number
  rates?: JointRates
  errors?: ErrorGroup[]
  row?: StepResult
  values?: ThresholdFigures
  windows?: Map<Threshold, MeasuredWindow | null>
  valuesWithoutDelay?: ThresholdFigures
}

/**
 * Derives the totals, rates, times and threshold values of a run from its measurements. It is the only code that does,
 * for an ordinary run, a scenario, the parent run of scenarios and a level of a search alike. Without the warm-up,
 * unless stated otherwise.
 */
export class RunFigures {
  readonly #spec: ExpandedTask
  readonly #run: MeasuredRun
  readonly #shown: ShownRates
  readonly #watch: ThresholdWatch
  readonly #windows: ThresholdWindows
  /** The counters that code names, all at 0. Each stands in until its counter has a value. */
  readonly #zeros = new MetricTotals()
  #last: Derived | null = null

  constructor(
    spec: ExpandedTask,
    run: MeasuredRun,
    { failingSinceMs, windows }: SavedFigures = { failingSinceMs: [] },
  ) {
    this.#windows = new ThresholdWindows(spec.thresholds, run, windows)
    this.#spec = spec
    this.#run = run
    for (const name of spec.workloads.flatMap((one) => countersFromZero(one.spec)))
      this.#zeros.record(kindOfMetric({ name, type: 'counter' }), 0, 0)
    this.#shown = new ShownRates(spec, () => run.sums.total)
    this.#watch = new ThresholdWatch(spec.thresholds, {
      isScript: this.isScript,
      failingSinceMs,
      workloads: spec.workloads,
    })
  }

  /** Judges the thresholds after a second was closed. Returns an event for each that began to fail or recovered. */
  judgeSecond(point: Point): RunEvent[] {
    this.#shown.add(point)
    return point.warmup || this.#spec.thresholds.length === 0 ? [] : this.#watch.judge(this.#values, point.atMs)
  }

  save(): SavedFigures {
    return { failingSinceMs: this.#watch.save(), ...this.#windows.save() }
  }

  // ── Course ──

  get load(): LoadPlan {
    return this.#run.load
  }

  /** Progress of the run in ms: its end, or the end of the last closed second. */
  get atMs(): number {
    const lastMs = Math.max(...this.#all(({ basis }) => basis.atMs))
    return this.ended ? lastMs : Math.min(lastMs, this.#run.nextSecond * 1000)
  }

  /** How long the run and each of its scenarios have lasted, as in their results. */
  get elapsed(): { elapsedMs: number; scenarios: { name: string; elapsedMs: number }[] | undefined } {
    const scenarios = this.#run.scenarios?.map(({ name, aggregate }) => ({
      name,
      elapsedMs: Math.round(aggregate.figures.atMs),
    }))
    return { elapsedMs: Math.round(this.atMs), scenarios }
  }

  /** Whether these are the figures of a period in a capacity search, whose load is not that of the task. */
  get isPeriod(): boolean {
    return this.#run.measurements.every(({ basis }) => basis.load.isSteady === true)
  }

  /** Duration of the run so far. */
  get #seconds(): number {
    return Math.max(0, this.atMs - this.load.warmupMs) / 1000
  }

  /** What the requests are divided by. As in k6, a script has the whole duration. */
  get #requestSeconds(): number {
    return (this.isScript ? null : requestSeconds(this.#run.measurements)) ?? this.#seconds
  }

  /** Null if the step has the rates of the run. */
  #stepSeconds(step: StepTotal): number | null {
    return this.isScript || this.#run.scenarios ? null : stepSeconds(this.#run.measurements[0]!.basis, step)
  }

  get ended(): boolean {
    return this.#run.measurements.every(({ basis }) => basis.ended)
  }

  /** When the last stop was ordered, in ms of the run. Null if there was none, or a scenario kept running after it. */
  get stoppedAtMs(): number | null {
    const bases = this.#all(({ basis }) => basis)
    const lastMs = Math.max(...bases.map(({ stopAtMs }) => stopAtMs ?? -Infinity))
    const isStopped = bases.every(({ stopAtMs, ended, atMs }) => stopAtMs !== null || (ended && atMs <= lastMs))
    return isStopped ? lastMs : null
  }

  get isScript(): boolean {
    return this.#run.measurements.every(({ isScript }) => isScript)
  }

  /** Whether an iteration can send several requests. */
  get #hasSteps(): boolean {
    return this.#run.measurements.some(({ isSingleRequest }) => !isSingleRequest)
  }

  // ── Counts, rates and times ──

  get sums(): Sums {
    return this.#run.sums
  }

  ledger(): Ledger {
    return sumOfLedgers(this.#all((one) => one.ledger()))
  }

  get inProgress(): number {
    return sum(this.#all(({ inProgress }) => inProgress))
  }

  /** Failed iterations in which a request got no response. */
  get unanswered(): number {
    return this.sums.total.unanswered + this.sums.total.carriedOver.unanswered
  }

  /** Iterations that waited for a connection at the end of the last closed second. */
  get queued(): number {
    return this.#run.recentSeconds.at(-1)?.point.queued ?? 0
  }

  totals(): RunTotals {
    const { planned, started, completed, failed, dropped } = this.ledger()
    const { total, parts } = this.sums
    const { requestRate, ...rates } = this.rates()
    const last = this.#run.recentSeconds.at(-1)?.point
    const stream = this.stream()
    return {
      ...rates,
      ...(this.#hasSteps && { requestRate, endedRequests: endedRequestsIn(total, parts) }),
      planned,
      started,
      completed,
      failed,
      dropped,
      ...errorRateOf({ completed, failed }, this.inProgress),
      ...this.goodput(),
      ...timesOf(total.times.response, total.times.service, total.times.lag),
      inFlight: last?.inFlight ?? 0,
      bytesReceived: total.counts.bytesReceived,
      ...heldOfRun(stream, this.ended ? undefined : last),
      ...answersOfRun(stream),
    }
  }

  /** Results of the last 5 closed seconds, including the warm-up; after the end, those of the whole run. */
  recent(): RunTotals {
    const seconds = this.#run.recentSeconds
    if (this.ended || seconds.length === 0) return this.totals()
    const recent = recentTotals(seconds, this.load.model === 'open', this.#recentFailures)
    const { total } = this.sums
    return { ...noneHeldNow(total), ...this.#shown.recent(recent), ...answersOfSeconds(seconds, total.stream) }
  }

  /** Share of failed iterations in the last 5 closed seconds, 0–1. Null if fewer are closed or nothing happened in them. */
  recentErrorRate(): number | null {
    if (this.#run.recentSeconds.length < RECENT_SECONDS) return null
    const { iterations, failed } = this.#recentFailures
    return failureRate({ failed, completed: iterations })
  }

  get #recentFailures(): RecentFailures {
    const fromMs = this.#run.recentSeconds[0]!.point.atMs - 1000
    return sumOfFailures(this.#all((one) => one.recentFailures(fromMs)))
  }

  /** Rounded for display. */
  rates(): RunRates {
    const { target, achieved } = this.#rates
    const rate = { achieved, seconds: this.#requestSeconds, hasSteps: this.#hasSteps }
    return this.#shown.rounded(target, achieved, requestsPerSecond(rate, this.sums.total.counts))
  }

  get #rates(): JointRates {
    const derived = this.#derived
    return (derived.rates ??= jointRates(derived.bases))
  }

  goodput(): Pick<Summary, 'goodput'> {
    const values = this.#values
    return goodputOf(values.good, values.perSecond(values.good.requests, 'responses'), this.ratePeriod)
  }

  /** The sums of a run with scenarios lack the steps that no threshold names, so each scenario is asked. */
  get #good(): GoodRequests {
    return sumOfGood(this.#all(({ sums, isScript }) => goodOfWorkload(sums.total, sums.parts, isScript)))
  }

  /** The period in which rates are shown. */
  get ratePeriod(): RatePeriod {
    return this.#shown.period
  }

  sent(): { requests: number; bytesSent: number; bytesReceived: number } & RareCounts {
    const { counts, rare } = this.sums.total
    return { requests: counts.requests, ...rare, bytesSent: counts.bytesSent, bytesReceived: counts.bytesReceived }
  }

  time(name: TimeName): Histogram {
    return this.sums.total.times[name]
  }

  /** Groups of failures, the most frequent first. */
  errors(): ErrorGroup[] {
    return (this.#derived.errors ??= this.#joined((one) => one.errors(), mergeErrors))
  }

  statusCodes(): Record<string, number> {
    return { ...this.sums.total.statuses }
  }

  /** Those of a scenario begin with its name. */
  checks(): Summary['checks'] {
    return this.#run.measurements.flatMap((one, place) => {
      const name = this.#run.scenarios?.[place]?.name
      return one.checks().map((check) => ({ ...check, ...(name && { expression: `${name}: ${check.expression}` }) }))
    })
  }

  /** Timing of streamed responses; null if there were none. */
  stream(): Summary['stream'] | null {
    return this.sums.total.stream?.result(this.#seconds) ?? null
  }

  /** A row for each step and transaction, or for each scenario. Empty if the task is a single request. */
  steps(): StepResult[] {
    return this.#run.scenarios?.map(({ name, aggregate }) => aggregate.figures.#asRow(name)) ?? this.#stepRows()
  }

  #stepRows(): StepResult[] {
    const listed = this.sums.parts.slice(0, this.#run.measurements[0]!.listedParts)
    const period = this.ratePeriod
    return listed.map(({ name, transaction, includesPauses, within }, place) => {
      const step = this.sums.total.steps[place] ?? NO_STEP
      const { requests, failed, retried, unsent, response } = step
      const { times, statuses } = figuresOfStep(step)
      const seconds = this.#stepSeconds(step) ?? this.#seconds
      const good = goodOfStep(step)
      return {
        name,
        ...(transaction === undefined ? {} : { transaction }),
        ...(includesPauses && { includesPauses }),
        ...(within === undefined ? {} : { within }),
        requests,
        perSecond: seconds > 0 ? roundedRate(requests / seconds, period) : 0,
        ...(retried > 0 && { retried }),
        failed,
        ...(unsent > 0 && { unsent }),
        ...goodputOf(good, seconds > 0 ? good.requests / seconds : 0, period),
        ...times,
        ...(this.ended || this.load.isSteady ? { percentiles: percentileGrid(response) } : {}),
        ...statuses,
        ...(step.stream && { stream: step.stream.result(this.#seconds) }),
      }
    })
  }

  /** A scenario as a row of its parent run, which counts its iterations. */
  #asRow(name: string): StepResult {
    const { completed, failed } = this.ledger()
    const stream = this.stream()
    return (this.#derived.row ??= {
      name,
      requests: completed,
      perSecond: this.rates().achievedRate,
      failed,
      ...this.goodput(),
      responseTime: distributionOf(this.time('response')),
      serviceTime: distributionOf(this.time('service')),
      ...(stream && { stream }),
    })
  }

  /** The metrics that code has created, and `iteration_duration` unless that would only repeat the response time. */
  metrics(): MetricResult[] {
    const { metrics } = this.sums.total
    return [
      ...metrics.all().filter(({ name }) => this.#hasSteps || name !== ITERATION_DURATION.name),
      ...this.#zeros.all().filter(({ name }) => metrics.get(name) === null),
    ].map((metric) => metricResult(metric, this.#seconds))
  }

  nodes(): ReadonlyMap<string, Readonly<NodeTotal>> {
    return this.#joined((one) => one.nodes(), mergeNodes)
  }

  // ── Thresholds ──

  thresholds(): ThresholdResult[] {
    if (this.#spec.thresholds.length === 0) return []
    return this.#watch.results(this.#values, this.#valuesWithoutDelay, this.ended)
  }

  /** The failing threshold that stops the run if `abortOnFail` is set, or null. */
  get failingThreshold(): string | null {
    return stoppingThreshold(this.#spec, this, this.#watch.isFailing)
  }

  /** The unrounded values that thresholds are compared with. */
  get #values(): ThresholdFigures {
    return (this.#derived.values ??= this.#withScenarios(this.#ownValues(), (scenario) => scenario.#values))
  }

  #ownValues(): ThresholdFigures {
    const { isScript, inProgress, sums } = this
    const times = { seconds: this.#seconds, requestSeconds: this.#requestSeconds }
    const rates = { ...this.#rates, ...times, hasSteps: this.#hasSteps, isScript, inProgress, good: this.#good }
    const figures = figuresOf(sums.total, rates, sums.parts, (step) => this.#stepSeconds(step))
    const ofMetric: ThresholdFigures['ofMetric'] = (name) => {
      const zero = this.#zeros.get(name)
      return figures.ofMetric(name) ?? (zero && metricFigures(zero, times.seconds))
    }
    return this.gauges.addTo({ ...figures, ofMetric, worstWindow: (threshold) => this.#worstWindow(threshold) })
  }

  #worstWindow(threshold: Threshold): MeasuredWindow | null {
    return (this.#derived.windows ??= new Map()).getOrInsertComputed(threshold, () => this.#windows.worst(threshold))
  }

  get #valuesWithoutDelay(): ThresholdFigures {
    const { total, delay, timedChecks, parts, maxRequests } = this.sums
    const worstWindow: ThresholdFigures['worstWindow'] = (threshold) => {
      const [window, part] = [this.#worstWindow(threshold), parts.find(({ name }) => name === threshold.step)]
      return window && windowWithoutDelay(threshold, window, delay, part?.maxRequests ?? 1)
    }
    return (this.#derived.valuesWithoutDelay ??= this.#withScenarios(
      { ...withoutDelay(this.#values, total, delay, timedChecks, parts, maxRequests), worstWindow },
      (scenario) => scenario.#valuesWithoutDelay,
    ))
  }

  /** Lets thresholds refer to a scenario by name, in the same way as to a step. */
  #withScenarios(all: ThresholdFigures, valuesOf: (scenario: RunFigures) => ThresholdFigures): ThresholdFigures {
    const { scenarios } = this.#run
    if (scenarios === undefined) return all
    return {
      ...all,
      parts: () =>
        scenarios.flatMap(({ name: scenario, aggregate }) => {
          const own = valuesOf(aggregate.figures)
          const transactions = own
            .parts()
            .map(({ part, figures, ...rest }) => ({
              ...rest,
              part: { scenario, ...part },
              figures: { perSecond: own.perSecond.bind(own), ...figures },
            }))
          return [...transactions, { part: { scenario }, figures: own }]
        }),
      ofStep(name, onlyTransaction) {
        const scenario = onlyTransaction ? undefined : scenarios.find((one) => one.name === name)
        return scenario === undefined ? all.ofStep(name, onlyTransaction) : valuesOf(scenario.aggregate.figures)
      },
    }
  }

  // ── What else the verdict depends on ──

  get gauges(): RunGauges {
    return this.#run.gauges
  }

  get absences(): Absences | undefined {
    return this.#run.absences
  }

  get heldInWarmup(): HeldInWarmup | undefined {
    return this.#run.heldInWarmup
  }

  get overload(): number {
    return sum(this.#all(({ overload }) => overload))
  }

  /** Of the scenario that is affected most. */
  get missingUsers(): number {
    return Math.max(...this.#all(({ missingUsers }) => missingUsers))
  }

  get keptUp(): boolean {
    return this.#run.measurements.every(hasKeptUp)
  }

  /** Whether nothing was sent, because each iteration of the run, or of one of its scenarios, has failed before. */
  get hasFailedUnsent(): boolean {
    const scenarios = this.#run.scenarios?.map(({ aggregate }) => aggregate.figures)
    if (scenarios === undefined) return hasFailedUnsent(this.#spec.workloads[0]!.spec, this)
    const isUnsent = scenarios.every((one) => one.hasFailedUnsent || hasSentNothing(one))
    return isUnsent && scenarios.some((one) => one.hasFailedUnsent)
  }

  get hasOnlyWarmup(): boolean {
    return this.sums.total.counts.planned === 0 && this.#run.measurements.some(({ hasOnlyWarmup }) => hasOnlyWarmup)
  }

  get scriptFailure(): ScriptFailure | null {
    const failures = this.#all(({ scriptFailure }) => scriptFailure).filter((failure) => failure !== null)
    return failures.find(({ endsRun }) => endsRun) ?? failures[0] ?? null
  }

  get log(): WithLog {
    const { scenarios, measurements } = this.#run
    if (scenarios === undefined) return measurements[0]!.log
    return mergeLogs(scenarios.map(({ name }, place) => logFrom({ scenario: name }, measurements[place]!.log)))
  }

  get reached(): WithServers {
    return this.#joined(({ reached }) => reached, mergeServers)
  }

  /** How much of the response times may be delay caused by the generators. */
  ownDelay(): PercentileDelays {
    return delayOfPercentiles(this.time('response'), this.sums.delay.delays)
  }

  /** See `heldBack` in `Evidence`. */
  heldBack(): CodeDelays {
    return this.sums.delay.heldBack
  }

  holdingLimits(): HoldingLimits {
    return this.#joined((one) => one.holdingLimits(), mergeLimits)
  }

  health(): HealthRange[] {
    return this.#joined((one) => one.health(), mergeHealth)
  }

  #all<T>(of: (measurement: Measurement) => T): T[] {
    return this.#run.measurements.map(of)
  }

  /** Merges a value of all measurements. A single one needs no copy. */
  #joined<T>(of: (measurement: Measurement) => T, merge: (values: T[]) => T): T {
    const values = this.#all(of)
    return values.length === 1 ? values[0]! : merge(values)
  }

  get #derived(): Derived {
    const { nextSecond, measurements } = this.#run
    const last = this.#last
    if (last?.nextSecond === nextSecond && measurements.every(({ basis }, i) => basis === last.bases[i])) return last
    return (this.#last = { nextSecond, bases: this.#all(({ basis }) => basis) })
  }
}
