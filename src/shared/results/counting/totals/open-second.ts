import { addFailures, errorKey, REMAINDER } from './error-groups.ts'
import { shownMs } from './time-figures.ts'
import { FoundNames } from './found-names.ts'
import { heatOf } from '../../heat.ts'
import { Histogram, type Cells } from '../../histogram.ts'
import type { ErrorTally, HealthKind, Sample, Tally } from '../../sample.ts'
import { addSteps, encodedSteps, newStepTotal, readSteps, type StepTotal, clearSteps } from './step-total.ts'
import { MAX_NODES_PER_POINT, MAX_STEPS_PER_POINT, type HeldPoint, type Point, type StepPoint } from '../../summary.ts'
import { addCounts, addStatuses, noCounts, type Counts } from './tally-total.ts'
import { answeredIn, unansweredField } from './answers.ts'
import { answersOfPoint, withAnswers } from './answer-points.ts'
import type { StreamTotal } from './stream-total.ts'
import { heldIn, heldTogether } from './held-points.ts'
import { addCharted, metricsOfPoint } from './metric-points.ts'
import { MetricTotals } from './metric-totals.ts'
import { connectMsOf, highestField, ownLagOf } from './own-lag.ts'
import { writeSteps } from '../../more-steps.ts'
import { joinTimings, timingsIn, timingsOfPoint } from './server-timings.ts'
import type { ServerTimingPoint } from '../../tracing.ts'

/** A closed second: the point for the charts, and the histograms for the results of the last few seconds. */
export interface MergedSecond extends SavedTimes, Pick<Tally, 'metrics' | 'stream'> {
  point: Point
}

export interface SecondFrame {
  second: number
  warmup: boolean
  /** Mean planned rate in this second, in iterations per second. */
  target: number
}

/** Histograms of one second. They are cleared and reused, because creating them takes longer than filling them. */
export interface SecondTimes {
  response: Histogram
  service: Histogram
  lag: Histogram
  /** Can be longer than the task's list of steps, because the array is reused from an earlier second. */
  steps: StepTotal[]
}

interface SavedTimes {
  response: Uint8Array
  service: Uint8Array
  lag: Uint8Array
}

/** Saved form: plain data except for byte arrays. */
export interface SavedSecond extends SavedTimes, Pick<Tally, 'metrics' | 'stream'> {
  counts: Counts
  due: number
  /** Only the answered iterations. */
  completed: number
  answeredInWarmup?: number
  generators: Generators
  errors: ErrorTally[]
  statuses: Record<string, number>
  nodes: Row[]
  steps?: Tally['steps']
  isScript?: true
  serverTiming?: ServerTimingPoint[]
  held?: HeldPoint | undefined
}

/**
 * State of the generators at the end of the second: the sum over all nodes for numbers of iterations and connections,
 * the highest value for CPU and delays.
 */
type Generators = Pick<
  Point,
  'inFlight' | 'queued' | 'connections' | 'cpuPercent' | 'loopLagMs' | 'ownLagMs' | 'connectMs' | 'problems'
>
type Row = Point['nodes'][number]

/** Limit for groups of failures per second. The groups of the whole run have a higher limit. */
const MAX_ERRORS = 50
/** When a point cannot list all nodes, those above one of these limits get priority. */
const NOTABLE_ABOVE = { cpuPercent: 90, loopLagMs: 20, lagMs: 5 }
const TIMED = ['response', 'service', 'lag'] as const

const nodeLag = new Histogram('growing')

/**
 * A second that is not closed yet. Samples are merged as they arrive, so that the memory of the master does not grow
 * with the number of nodes.
 */
export class OpenSecond {
  readonly times: SecondTimes
  readonly #counts = noCounts()
  readonly #errors = new Map<string, ErrorTally>()
  readonly #statuses: Record<string, number> = {}
  readonly #nodes: Row[] = []
  readonly #metrics = new MetricTotals()
  #generators: Generators = { inFlight: 0, queued: 0, connections: 0, cpuPercent: 0, loopLagMs: 0, problems: [] }
  #serverTiming: ServerTimingPoint[] = []
  #held: HeldPoint | undefined
  #answers: StreamTotal | undefined
  #due = 0
  #answered = 0
  #answeredInWarmup = 0
  #steps = 0
  /** A script lists no steps in a second in which none of its requests ended. */
  #isScript = false

  /** @param times empty histograms, used only by this second until it is closed. */
  constructor(times: SecondTimes) {
    this.times = times
  }

  /** Arrivals that the nodes reported as due, including the warm-up. */
  get due(): number {
    return this.#due
  }

  /** Answered iterations, without the warm-up. */
  get answered(): number {
    return this.#answered
  }

  /**
   * `cells` are the decoded histograms of the sample. Those of the warm-up, if any, are decoded here.
   * @param names maps the steps of a script to their indexes in the results of the run.
   */
  add(
    nodeId: string,
    sample: Sample,
    cells: Readonly<Record<(typeof TIMED)[number], Cells>>,
    names = new FoundNames(),
  ): void {
    const { tally, warmup } = sample
    for (const name of TIMED) {
      this.times[name].mergeCells(cells[name])
      if (warmup !== null) this.times[name].mergeEncoded(warmup[name])
    }
    for (const part of warmup === null ? [tally] : [tally, warmup]) {
      this.#count(part)
      addCharted(this.#metrics, part)
      if (part.stream?.held !== undefined) this.#held = heldTogether([this.#held, heldIn(part)]).held
      this.#answers = withAnswers(this.#answers, part.stream)
      if (part.tracing !== undefined)
        this.#serverTiming = joinTimings([...this.#serverTiming, ...timingsIn(part.tracing)])
      this.#addSteps(part.steps, names.placesOf(part).steps)
    }
    this.#isScript ||= tally.names !== undefined
    this.#answered += answeredIn(tally)
    if (warmup !== null) this.#answeredInWarmup += answeredIn(warmup)
    this.#generators = withSample(this.#generators, sample, connectMsOf(sample))
    this.#nodes.push(rowOf(nodeId, sample, cells.lag))
  }

  close({ second, warmup, target }: SecondFrame): MergedSecond {
    const { planned, started, completed, failed, dropped, cancelled, bytesReceived } = this.#counts
    const { response, service, lag } = this.times
    const point: Point = {
      atMs: (second + 1) * 1000,
      warmup,
      target,
      ...timesOf(response, service, lag),
      planned,
      started,
      completed,
      failed,
      dropped,
      cancelled,
      bytesReceived,
      ...this.#generators,
      errors: mostFrequent([...this.#errors.values()]),
      statuses: this.#statuses,
      heat: heatOf(response),
      nodes: mostRelevant(this.#nodes),
      ...timingsOfPoint(this.#serverTiming),
      ...metricsOfPoint(this.#metrics),
      ...(this.#held && { held: this.#held }),
      ...answersOfPoint(this.#answers),
      ...(this.#steps === 0 && !this.#isScript
        ? {}
        : { requests: this.#counts.requests, ...stepsOfPoint(this.#ownSteps) }),
    }
    Object.assign(point, unansweredField(point, this.#answered + this.#answeredInWarmup))
    return { point, ...encoded(this.times), ...this.#metrics.encoded(), ...this.#encodedAnswers }
  }

  save(): SavedSecond {
    return {
      ...encoded(this.times),
      counts: this.#counts,
      due: this.#due,
      completed: this.#answered,
      ...(this.#answeredInWarmup > 0 && { answeredInWarmup: this.#answeredInWarmup }),
      generators: this.#generators,
      errors: [...this.#errors.values()],
      statuses: this.#statuses,
      nodes: mostRelevant(this.#nodes),
      ...(this.#isScript ? { isScript: true } : {}),
      ...encodedSteps(this.#ownSteps),
      ...this.#encodedAnswers,
      ...this.#metrics.encoded(),
      ...(this.#serverTiming.length === 0 ? {} : { serverTiming: this.#serverTiming }),
      ...(this.#held && { held: this.#held }),
    }
  }

  static restore(saved: SavedSecond, times: SecondTimes): OpenSecond {
    const second = new OpenSecond(times)
    for (const name of TIMED) times[name].mergeEncoded(saved[name])
    second.#count({ ...saved.counts, errors: saved.errors, statuses: saved.statuses })
    second.#isScript = saved.isScript === true
    second.#due = saved.due
    second.#metrics.addAll(saved)
    second.#held = saved.held
    second.#answers = withAnswers(undefined, saved.stream)
    second.#serverTiming = saved.serverTiming ?? []
    second.#answered = saved.completed
    second.#answeredInWarmup = saved.answeredInWarmup ?? 0
    second.#generators = saved.generators
    second.#nodes.push(...saved.nodes)
    second.#addSteps(saved.steps)
    return second
  }

  get #encodedAnswers(): Pick<Tally, 'stream'> {
    return this.#answers === undefined ? {} : { stream: this.#answers.encode() }
  }

  get #ownSteps(): StepTotal[] {
    return this.times.steps.slice(0, this.#steps)
  }

  #addSteps(steps: Tally['steps'] = [], places: readonly number[] = []): void {
    const shown = steps
      .map((step, i) => ({ step, place: places[i] ?? i }))
      .filter(({ step, place }) => place < MAX_STEPS_PER_POINT || step.requests + step.failed > 0)
    this.#steps = shown.reduce((max, { place }) => Math.max(max, place + 1), this.#steps)
    addSteps(
      this.times.steps,
      readSteps(shown.map(({ step }) => step)),
      shown.map(({ place }) => place),
    )
  }

  #count(tally: Counts & Pick<Tally, 'errors' | 'statuses'>): void {
    addCounts(this.#counts, tally)
    this.#due += tally.planned
    addStatuses(this.#statuses, tally.statuses)
    for (const error of tally.errors) {
      const key = errorKey(error)
      const group = this.#errors.get(key)
      if (group === undefined) this.#errors.set(key, { ...error })
      else addFailures(group, error)
    }
  }
}

/** The response, service and lag times that both points and totals contain. */
export function timesOf(response: Histogram, service: Histogram, lag: Histogram) {
  return {
    ...percentilesOf(response),
    serviceP50: shownMs(service, 50),
    serviceP99: shownMs(service, 99),
    lagP99: shownMs(lag, 99),
  }
}

function percentilesOf(times: Histogram) {
  return {
    p50: shownMs(times, 50),
    p90: shownMs(times, 90),
    p95: shownMs(times, 95),
    p99: shownMs(times, 99),
    p999: shownMs(times, 99.9),
    max: shownMs(times, 'max'),
  }
}

/** Stands for later steps without requests, which a point leaves out. A script can have hundreds of them. */
const IDLE = stepPointOf(newStepTotal())

function stepsOfPoint(totals: readonly StepTotal[]): Pick<Point, 'steps' | 'moreSteps'> {
  const steps = totals.map((total, i) =>
    i >= MAX_STEPS_PER_POINT && total.requests + total.failed === 0 ? IDLE : stepPointOf(total),
  )
  const later = steps.splice(MAX_STEPS_PER_POINT)
  return later.length === 0 ? { steps } : { steps, moreSteps: writeSteps(later, MAX_STEPS_PER_POINT) }
}

function stepPointOf({ requests, failed, response, service, stream }: StepTotal): StepPoint {
  return {
    completed: requests,
    failed,
    ...percentilesOf(response),
    serviceP99: shownMs(service, 99),
    ...answersOfPoint(stream),
    heat: heatOf(response),
  }
}

function encoded({ response, service, lag }: SecondTimes): SavedTimes {
  return { response: response.encode(), service: service.encode(), lag: lag.encode() }
}

function withSample(
  sum: Generators,
  { inFlight, queued, connections, vitals, problems }: Sample,
  connectMs: number | undefined,
): Generators {
  const kinds: HealthKind[] = problems.map(({ kind }) => kind).filter((kind) => !sum.problems.includes(kind))
  return {
    inFlight: sum.inFlight + inFlight,
    queued: sum.queued + queued,
    connections: sum.connections + connections,
    cpuPercent: Math.max(sum.cpuPercent, vitals.threadCpuPercent),
    loopLagMs: Math.max(sum.loopLagMs, vitals.loopLagMs),
    ownLagMs: Math.max(sum.ownLagMs ?? 0, ownLagOf(vitals)),
    ...highestField('connectMs', [sum, { connectMs }]),
    problems: kinds.length === 0 ? sum.problems : [...sum.problems, ...new Set(kinds)],
  }
}

function rowOf(id: string, { tally, warmup, vitals }: Sample, lag: Cells): Row {
  nodeLag.clear()
  nodeLag.mergeCells(lag)
  if (warmup !== null) nodeLag.mergeEncoded(warmup.lag)
  return {
    id,
    started: tally.started + (warmup?.started ?? 0),
    completed: tally.completed + (warmup?.completed ?? 0),
    cpuPercent: vitals.threadCpuPercent,
    loopLagMs: vitals.loopLagMs,
    lagP99: shownMs(nodeLag, 99),
    threads: vitals.threads,
    ownLagMs: ownLagOf(vitals),
  }
}

/** Sorts failures by frequency; those beyond the limit are counted together as `other`. */
export function mostFrequent(errors: readonly ErrorTally[]): ErrorTally[] {
  const sorted = errors.toSorted((a, b) => b.count - a.count)
  const rest = sorted.splice(MAX_ERRORS).reduce((all, { count }) => all + count, 0)
  return rest === 0 ? sorted : [...sorted, { ...REMAINDER, count: rest }]
}

/**
 * Limits the number of rows. Nodes with problems come first, then the others by id, so that the selection is the same
 * every second.
 */
export function mostRelevant(nodes: readonly Row[]): Row[] {
  if (nodes.length <= MAX_NODES_PER_POINT) return [...nodes]
  const trouble = ({ cpuPercent, loopLagMs, ownLagMs = 0 }: Row): boolean =>
    cpuPercent > NOTABLE_ABOVE.cpuPercent || loopLagMs > NOTABLE_ABOVE.loopLagMs || ownLagMs > NOTABLE_ABOVE.lagMs
  return nodes
    .toSorted((a, b) => Number(trouble(b)) - Number(trouble(a)) || (a.id < b.id ? -1 : 1))
    .slice(0, MAX_NODES_PER_POINT)
}

/** How many sets of histograms are kept for reuse. */
const MAX_SPARE = 3
/**
 * How many seconds have histograms, which take 3.5 MB with 20 steps. Hundreds are open when one node after the other
 * sends the samples that it has kept during an outage.
 */
const MAX_DECODED = 6

/** The seconds of a run that are not closed yet. The histograms of closed seconds are reused. */
export class OpenSeconds {
  readonly #open = new Map<number, OpenSecond>()
  /** The other open seconds, which have waited longest for their missing samples. */
  readonly #encoded = new Map<number, SavedSecond>()
  readonly #spare: SecondTimes[] = []

  has(second: number): boolean {
    return this.#open.has(second) || this.#encoded.has(second)
  }

  /** Returns a second, and opens it if necessary. */
  of(second: number): OpenSecond {
    const known = this.#open.get(second)
    if (known !== undefined) return known
    if (this.#open.size >= MAX_DECODED) this.#encodeOldest()
    const saved = this.#encoded.get(second)
    const open = saved === undefined ? new OpenSecond(this.#times()) : OpenSecond.restore(saved, this.#times())
    this.#encoded.delete(second)
    this.#open.set(second, open)
    return open
  }

  /** Arrivals that the nodes reported as due in a second. */
  dueIn(second: number): number {
    return (this.#open.get(second) ?? this.#encoded.get(second))?.due ?? 0
  }

  /** Arrivals that the nodes reported as due in all open seconds. */
  get due(): number {
    return [...this.#open.values(), ...this.#encoded.values()].reduce((sum, { due }) => sum + due, 0)
  }

  /** Answered iterations in all open seconds, without the warm-up. */
  get answered(): number {
    return [...this.#open.values(), ...this.#encoded.values()].reduce(
      (sum, second) => sum + (second instanceof OpenSecond ? second.answered : second.completed),
      0,
    )
  }

  /** Closes a second. Without any samples it becomes an empty point. */
  close(frame: SecondFrame): MergedSecond {
    const open = this.of(frame.second)
    const merged = open.close(frame)
    this.#open.delete(frame.second)
    if (this.#spare.length < MAX_SPARE) this.#spare.push(open.times)
    return merged
  }

  save(): [number, SavedSecond][] {
    return [...this.#encoded, ...[...this.#open].map(([second, open]): [number, SavedSecond] => [second, open.save()])]
  }

  static restore(saved: readonly (readonly [number, SavedSecond])[]): OpenSeconds {
    const seconds = new OpenSeconds()
    for (const [second, open] of saved) {
      seconds.#encoded.set(second, open)
      // Decoded once, so that damaged data is noticed here.
      seconds.of(second)
    }
    return seconds
  }

  #encodeOldest(): void {
    const [second, open] = this.#open.entries().next().value!
    this.#encoded.set(second, open.save())
    this.#open.delete(second)
    this.#spare.push(open.times)
  }

  #times(): SecondTimes {
    const times = this.#spare.pop() ?? {
      response: new Histogram('growing'),
      service: new Histogram('growing'),
      lag: new Histogram('growing'),
      steps: [],
    }
    clearSteps(times.steps)
    for (const histogram of [times.response, times.service, times.lag]) histogram.clear()
    return times
  }
}
