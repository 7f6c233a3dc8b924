import { rareCounts, type RareCounts } from '../../rare-counts.ts'
import type { CheckCounts, IsDefaultCheck } from './check-share.ts'
import { FoundNames } from './found-names.ts'
import { Histogram, readCells, type Cells } from '../../histogram.ts'
import { MetricTotals, verifyMetrics } from './metric-totals.ts'
import type { StatusTimes, StepTally, StreamTally, Tally } from '../../sample.ts'
import { addSteps, encodedSteps, readSteps, type StepTotal } from './step-total.ts'
import { readStatuses, ResponseTimes } from './response-times.ts'
import { addDurations, noDurations, type DurationSums } from '../../../task/load/duration-trend.ts'
import { answeredIn } from './answers.ts'
import { readStream, StreamTotal } from './stream-total.ts'
import { TracingTotal } from './tracing-total.ts'
import { addCarriedOver, carriedOverField, noneCarriedOver, type CarriedOver } from '../../carried-over.ts'

/** Names of the histograms in a {@link Tally}. */
export const TIMES = ['response', 'service', 'lag', 'firstByte', 'connect', 'tls', 'dns'] as const
const COUNTS = [
  'planned',
  'started',
  'dropped',
  'completed',
  'failed',
  'cancelled',
  'requests',
  'bytesSent',
  'bytesReceived',
] as const

export type TimeName = (typeof TIMES)[number]
export type Counts = Record<(typeof COUNTS)[number], number>

/** Saved form: plain data except for byte arrays. */
export interface SavedTotal extends RareCounts {
  counts: Counts
  unanswered?: number
  failures?: number
  carriedOver?: CarriedOver
  durations?: DurationSums
  statuses: Record<string, number>
  checks: { passed: number; failed: number }[]
  times: Record<TimeName, Uint8Array>
  statusTimes?: StatusTimes
  steps?: StepTally[]
  names?: NonNullable<Tally['names']>
  metrics?: NonNullable<Tally['metrics']>
  stream?: StreamTally
  tracing?: NonNullable<Tally['tracing']>
}

/** Sum of tallies: counts are added, histograms merged. Failures are grouped separately (`error-groups.ts`). */
export class TallyTotal {
  readonly counts: Counts = noCounts()
  /** Not part of `counts`, because a tally leaves out those that are 0. */
  rare: RareCounts = {}
  unanswered = 0
  failures = 0
  readonly carriedOver: CarriedOver = noneCarriedOver()
  readonly durations: DurationSums = noDurations()
  readonly statuses: Record<string, number> = {}
  readonly checks: CheckCounts[] = []
  readonly times = Object.fromEntries(
    TIMES.map((name) => [name, name === 'response' ? new ResponseTimes('growing') : new Histogram('growing')]),
  ) as Record<Exclude<TimeName, 'response'>, Histogram> & { response: ResponseTimes }

  readonly steps: StepTotal[] = []
  /** The names of the elements of `steps` and `checks` that the task does not declare. */
  readonly names: FoundNames
  readonly metrics = new MetricTotals()
  readonly tracing = new TracingTotal()
  /** Null if no response was streamed. */
  stream: StreamTotal | null = null
  readonly #isDefault: IsDefaultCheck | undefined

  /** @param named see {@link FoundNames}. */
  constructor(named?: ReadonlySet<string>, isDefault?: IsDefaultCheck) {
    this.names = new FoundNames(named)
    this.#isDefault = isDefault
  }

  /**
   * Adds a tally and returns its decoded histograms. Throws AppError `bad-input` if one of them is damaged, without
   * adding any part of the tally.
   */
  add(tally: Tally): Record<TimeName, Cells> {
    const cells = Object.fromEntries(TIMES.map((name) => [name, readCells(tally[name])])) as Record<TimeName, Cells>
    const statuses = readStatuses(tally.statusTimes)
    const steps = readSteps(tally.steps)
    const stream = tally.stream === undefined ? null : readStream(tally.stream)
    verifyMetrics(tally)
    this.tracing.add(tally.tracing)
    const places = this.names.placesOf(tally)
    this.metrics.addAll(tally)
    addSteps(this.steps, steps, places.steps)
    if (stream !== null) this.#streamTotal().add(stream)
    for (const name of TIMES) if (name !== 'response') this.times[name].mergeCells(cells[name])
    this.times.response.mergeCells(cells.response, statuses)
    this.#addCounts(tally, places.checks)
    this.failures += tally.failures ?? 0
    this.#addAnswers(tally.completed - answeredIn(tally), tally.durations)
    addCarriedOver(this.carriedOver, tally.carriedOver)
    return cells
  }

  /** Adds another total, except its steps and `tracing`. Its checks are appended to the existing ones. */
  merge({
    counts,
    rare,
    carriedOver,
    unanswered,
    failures,
    durations,
    statuses,
    checks,
    times,
    metrics,
    stream,
  }: TallyTotal): void {
    for (const name of TIMES) this.times[name].merge(times[name])
    this.metrics.addAll(metrics.encoded())
    if (stream !== null) this.#streamTotal().merge(stream)
    this.failures += failures
    this.#addAnswers(unanswered, durations)
    addCarriedOver(this.carriedOver, carriedOver)
    this.#addCounts({ ...counts, ...rare, statuses, checks: [] })
    for (const check of checks) this.checks.push({ ...check })
  }

  save(): SavedTotal {
    const times = Object.fromEntries(TIMES.map((name) => [name, this.times[name].encode()])) as SavedTotal['times']
    return { counts: this.counts, statuses: this.statuses, checks: this.checks, times, ...this.optional() }
  }

  /** The optional fields of a tally. */
  optional(): Pick<
    Tally,
    | keyof RareCounts
    | 'carriedOver'
    | 'unanswered'
    | 'failures'
    | 'durations'
    | 'statusTimes'
    | 'steps'
    | 'names'
    | 'metrics'
    | 'stream'
    | 'tracing'
  > {
    return {
      ...this.rare,
      ...carriedOverField(this.carriedOver),
      statusTimes: this.times.response.encodeStatuses(),
      ...(this.counts.failed === 0 ? {} : { unanswered: this.unanswered }),
      ...(this.failures === 0 ? {} : { failures: this.failures }),
      ...(this.durations.count === 0 ? {} : { durations: { ...this.durations } }),
      ...encodedSteps(this.steps),
      ...this.names.list(),
      ...this.metrics.encoded(),
      ...this.tracing.encoded(),
      ...(this.stream === null ? {} : { stream: this.stream.encode() }),
    }
  }

  static restore(saved: SavedTotal, named?: ReadonlySet<string>, isDefault?: IsDefaultCheck): TallyTotal {
    const total = new TallyTotal(named, isDefault)
    for (const name of TIMES) if (name !== 'response') total.times[name].mergeEncoded(saved.times[name])
    total.times.response.mergeCells(readCells(saved.times.response), readStatuses(saved.statusTimes))
    const places = total.names.placesOf(saved)
    total.metrics.addAll(saved)
    total.tracing.add(saved.tracing)
    addSteps(total.steps, readSteps(saved.steps), places.steps)
    if (saved.stream !== undefined) total.#streamTotal().add(readStream(saved.stream))
    const { counts, statuses, checks } = saved
    total.#addCounts({ ...counts, ...rareCounts(saved), statuses, checks }, places.checks)
    total.failures = saved.failures ?? 0
    total.#addAnswers(saved.unanswered ?? 0, saved.durations)
    addCarriedOver(total.carriedOver, saved.carriedOver)
    return total
  }

  #addAnswers(unanswered: number, durations: DurationSums | undefined): void {
    this.unanswered += unanswered
    if (durations !== undefined) addDurations(this.durations, durations)
  }

  #streamTotal(): StreamTotal {
    return (this.stream ??= new StreamTotal())
  }

  #addCounts(tally: Counts & RareCounts & Pick<Tally, 'statuses' | 'checks'>, places?: readonly number[]): void {
    addCounts(this.counts, tally)
    this.rare = rareCounts(this.rare, tally)
    addStatuses(this.statuses, tally.statuses)
    tally.checks.forEach(({ passed, failed }, i) => {
      const check = this.#checkAt(places?.[i] ?? i)
      check.passed += passed
      check.failed += failed
    })
  }

  #checkAt(place: number): CheckCounts {
    for (let next = this.checks.length; next <= place; next++)
      this.checks.push({ passed: 0, failed: 0, ...(this.#isDefault?.(next, this.names.checks) && { isDefault: true }) })
    return this.checks[place]!
  }
}

export function noCounts(): Counts {
  return Object.fromEntries(COUNTS.map((name) => [name, 0])) as Counts
}

export function addCounts(to: Counts, from: Counts): void {
  for (const name of COUNTS) to[name] += from[name]
}

export function addStatuses(to: Record<string, number>, from: Record<string, number>): void {
  for (const [status, count] of Object.entries(from)) to[status] = (to[status] ?? 0) + count
}
