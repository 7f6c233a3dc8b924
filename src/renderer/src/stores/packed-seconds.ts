import { errorKey } from '../../../shared/results/counting/totals/error-groups.ts'
import type { HealthKind } from '../../../shared/results/sample.ts'
import { ANSWER_FIGURES, answersFrom } from '../../../shared/charts/answer-charts.ts'
import type { AnswerPoint, ChartPoint, HeldPoint, StepPoint } from '../../../shared/results/summary.ts'
import type { MonitoredPoint } from '../../../shared/results/views/monitored.ts'
import type { MeasuredPoint, MetricLine } from '../../../shared/charts/metric-charts.ts'
import { PackedMetrics } from './packed-metrics.ts'
import { responsesIn } from '../../../shared/results/counting/series/second-counts.ts'

/**
 * Stores the older seconds of a run in columns, because objects need six times as much memory. Values have three
 * significant digits and counts at most seven, so 4 bytes are enough for each.
 */
const FIGURES = [
  'target',
  'completed',
  'failed',
  'unanswered',
  'dropped',
  'requests',
  'p50',
  'p90',
  'p95',
  'p99',
  'p999',
  'max',
  'serviceP99',
  'lagP99',
  'inFlight',
] as const satisfies readonly (keyof ChartPoint)[]
const STEP_FIGURES = [
  'completed',
  'failed',
  'unanswered',
  'p50',
  'p90',
  'p95',
  'p99',
  'p999',
  'max',
  'serviceP99',
  'inFlight',
] as const satisfies readonly (keyof StepPoint)[]
type Errors = ChartPoint['errors']
type Group = Omit<Errors[number], 'count' | 'answers'> & { answers: string[] }

const NO_PROBLEMS: HealthKind[] = []

/** Returns the same seconds, backed by one packed block. */
export function packSeconds(points: readonly ChartPoint[]): ChartPoint[] {
  const block = new Block(points)
  return points.map((_, index) => new PackedSecond(block, index))
}

class Block {
  /** Milliseconds since the start of the run. 32 bits are enough for 49 days. */
  readonly atMs: Uint32Array
  readonly warmup: Uint8Array
  readonly figures: Columns<(typeof FIGURES)[number]>
  readonly responses: Float32Array
  readonly steps: StepBlock[]
  readonly moreSteps: ChartPoint['moreSteps'][]
  readonly problems: HealthKind[][]
  readonly heat: NumberLists
  readonly monitored: SeriesBlock
  readonly metrics: PackedMetrics
  readonly held: HeldBlock
  readonly answers: AnswerBlock
  /** For each group of a second: its index in `#groups`, its count, and the count of each of its answers. */
  readonly #errors: NumberLists
  readonly #groups: Group[] = []

  constructor(points: readonly ChartPoint[]) {
    this.atMs = Uint32Array.from(points, ({ atMs }) => atMs)
    this.warmup = Uint8Array.from(points, ({ warmup }) => Number(warmup))
    this.figures = new Columns(FIGURES, points)
    this.responses = Float32Array.from(points, responsesIn)
    const steps = points.reduce((max, point) => Math.max(max, point.steps?.length ?? 0), 0)
    this.steps = Array.from({ length: steps }, (_, place) => new StepBlock(points.map((point) => point.steps?.[place])))
    this.moreSteps = points.some(({ moreSteps }) => moreSteps !== undefined)
      ? points.map(({ moreSteps }) => moreSteps)
      : []
    // Problems are rare: a block without any stores no lists.
    this.problems = points.some(({ problems }) => problems.length > 0)
      ? points.map(({ problems }) => (problems.length === 0 ? NO_PROBLEMS : problems))
      : []
    this.heat = new NumberLists(points.map(({ heat }) => heat))
    this.monitored = new SeriesBlock(points)
    this.metrics = new PackedMetrics(points)
    this.held = new HeldBlock(points)
    this.answers = new AnswerBlock(points)
    const indexes = new Map<string, number>()
    this.#errors = new NumberLists(
      points.map(({ errors }) =>
        errors.flatMap(({ count, answers = {}, ...group }) => [
          this.#indexOf({ ...group, answers: Object.keys(answers) }, indexes),
          count,
          ...Object.values(answers),
        ]),
      ),
    )
  }

  errorsOf(index: number): Errors {
    const numbers = this.#errors.at(index)
    const errors: Errors = []
    for (let i = 0; i < numbers.length;) {
      const [{ answers, ...group }, count] = [this.#groups[numbers[i++]!]!, numbers[i++]!]
      const counts = Object.fromEntries(answers.map((answer) => [answer, numbers[i++]!]))
      errors.push({ ...group, count, ...(answers.length > 0 && { answers: counts }) })
    }
    return errors
  }

  #indexOf(group: Group, indexes: Map<string, number>): number {
    const key = `${errorKey(group)} ${group.answers.join()} ${group.isEstimated}`
    const index = indexes.get(key) ?? this.#groups.push(group) - 1
    indexes.set(key, index)
    return index
  }
}

/** One column per figure, each with a value per second. */
class Columns<Name extends string> {
  readonly #columns: Record<Name, Float32Array>

  constructor(
    names: readonly Name[],
    rows: readonly (Partial<Readonly<Record<Name, number | null | undefined>>> | undefined)[],
  ) {
    this.#columns = Object.fromEntries(
      names.map((name) => [name, Float32Array.from(rows, (row) => row?.[name] ?? NaN)]),
    ) as Record<Name, Float32Array>
  }

  at(name: Name, index: number): number | null {
    const value = this.#columns[name][index] ?? NaN
    return Number.isNaN(value) ? null : value
  }
}

/** Takes no room in a run without held connections. */
class HeldBlock {
  readonly #figures: Columns<keyof HeldPoint> | null

  constructor(seconds: readonly (Pick<ChartPoint, 'held'> | undefined)[]) {
    const rows = seconds.map((second) => second?.held)
    this.#figures = rows.some((row) => row !== undefined) ? new Columns(['open', 'lost', 'messages'], rows) : null
  }

  at(index: number): HeldPoint | undefined {
    const of = (name: keyof HeldPoint): number | null => this.#figures?.at(name, index) ?? null
    const open = of('open')
    return open === null ? undefined : { open, lost: of('lost')!, messages: of('messages')! }
  }
}

/** Takes no room in a run without a language model. */
class AnswerBlock {
  readonly #figures: Columns<keyof AnswerPoint> | null

  constructor(seconds: readonly (Pick<ChartPoint, 'answers'> | undefined)[]) {
    const rows = seconds.map((second) => second?.answers)
    this.#figures = rows.some((row) => row !== undefined) ? new Columns(ANSWER_FIGURES, rows) : null
  }

  at(index: number): AnswerPoint | undefined {
    const figures = this.#figures
    return figures === null ? undefined : answersFrom((name) => figures.at(name, index))
  }
}

/** The results of one step for each second. Null for a second without results. */
class StepBlock {
  readonly #figures: Columns<(typeof STEP_FIGURES)[number]>
  readonly #heat: NumberLists
  readonly #held: HeldBlock
  readonly #answers: AnswerBlock

  constructor(seconds: readonly (StepPoint | undefined)[]) {
    this.#figures = new Columns(STEP_FIGURES, seconds)
    this.#heat = new NumberLists(seconds.map((second) => second?.heat ?? []))
    this.#held = new HeldBlock(seconds)
    this.#answers = new AnswerBlock(seconds)
  }

  at(index: number): StepPoint | null {
    const completed = this.#figures.at('completed', index)
    if (completed === null) return null
    const of = (name: (typeof STEP_FIGURES)[number]): number | null => this.#figures.at(name, index)
    const [held, answers] = [this.#held.at(index), this.#answers.at(index)]
    return {
      completed,
      failed: of('failed') ?? 0,
      p50: of('p50'),
      p90: of('p90'),
      p95: of('p95'),
      p99: of('p99'),
      p999: of('p999'),
      max: of('max'),
      serviceP99: of('serviceP99'),
      ...(of('unanswered') !== null && { unanswered: of('unanswered')! }),
      ...(of('inFlight') !== null && { inFlight: of('inFlight')! }),
      ...(held && { held }),
      ...(answers && { answers }),
      heat: this.#heat.at(index),
    }
  }
}

/** The series of the target. One that does not change, such as a limit, takes a single number. */
class SeriesBlock {
  readonly #columns: (Float32Array | number)[]

  constructor(points: readonly MonitoredPoint[]) {
    const length = points.reduce((max, { monitored }) => Math.max(max, monitored?.length ?? 0), 0)
    this.#columns = Array.from({ length }, (_, series) => {
      const values = points.map(({ monitored }) => monitored?.[series] ?? NaN)
      const [first = NaN] = values
      return values.every((value) => Object.is(value, first)) ? first : new Float32Array(values)
    })
  }

  at(series: number, index: number): number | null {
    const column = this.#columns[series] ?? NaN
    const value = typeof column === 'number' ? column : (column[index] ?? NaN)
    return Number.isNaN(value) ? null : value
  }
}

type Numbers = Uint8Array | Uint16Array | Uint32Array

/** Lists of integers, stored one after another with as many bytes as the largest number needs. */
class NumberLists {
  readonly #numbers: Numbers
  readonly #ends: Uint32Array

  constructor(lists: readonly ArrayLike<number>[]) {
    let end = 0
    this.#ends = Uint32Array.from(lists, ({ length }) => (end += length))
    const max = lists.reduce((found, list) => Math.max(found, greatest(list)), 0)
    this.#numbers = max < 2 ** 8 ? new Uint8Array(end) : max < 2 ** 16 ? new Uint16Array(end) : new Uint32Array(end)
    lists.forEach((list, i) => this.#numbers.set(list, this.#startOf(i)))
  }

  at(index: number): Numbers {
    return this.#numbers.subarray(this.#startOf(index), this.#ends[index])
  }

  #startOf(index: number): number {
    return this.#ends[index - 1] ?? 0
  }
}

function greatest(list: ArrayLike<number>): number {
  let max = 0
  for (let i = 0; i < list.length; i++) max = Math.max(max, list[i] ?? 0)
  return max
}

/** One second of a block, with the same properties as the point that was packed. */
class PackedSecond implements ChartPoint, MonitoredPoint, MeasuredPoint {
  readonly #block: Block
  readonly #index: number

  constructor(block: Block, index: number) {
    this.#block = block
    this.#index = index
  }

  get atMs(): number {
    return this.#block.atMs[this.#index] ?? 0
  }
  get warmup(): boolean {
    return this.#block.warmup[this.#index] === 1
  }
  get target(): number {
    return this.#figure('target') ?? 0
  }
  get completed(): number {
    return this.#figure('completed') ?? 0
  }
  get failed(): number {
    return this.#figure('failed') ?? 0
  }
  get unanswered(): number | undefined {
    return this.#figure('unanswered') ?? undefined
  }
  get dropped(): number {
    return this.#figure('dropped') ?? 0
  }
  get requests(): number | undefined {
    return this.#figure('requests') ?? undefined
  }
  get responses(): number {
    return this.#block.responses[this.#index] ?? 0
  }
  get inFlight(): number {
    return this.#figure('inFlight') ?? 0
  }
  get p50(): number | null {
    return this.#figure('p50')
  }
  get p90(): number | null {
    return this.#figure('p90')
  }
  get p95(): number | null {
    return this.#figure('p95')
  }
  get p99(): number | null {
    return this.#figure('p99')
  }
  get p999(): number | null {
    return this.#figure('p999')
  }
  get max(): number | null {
    return this.#figure('max')
  }
  get serviceP99(): number | null {
    return this.#figure('serviceP99')
  }
  get lagP99(): number | null {
    return this.#figure('lagP99')
  }
  get problems(): HealthKind[] {
    return this.#block.problems[this.#index] ?? NO_PROBLEMS
  }
  get heat(): ArrayLike<number> {
    return this.#block.heat.at(this.#index)
  }
  get errors(): Errors {
    return this.#block.errorsOf(this.#index)
  }
  get held(): HeldPoint | undefined {
    return this.#block.held.at(this.#index)
  }
  get answers(): AnswerPoint | undefined {
    return this.#block.answers.at(this.#index)
  }
  get moreSteps(): string | undefined {
    return this.#block.moreSteps[this.#index]
  }
  get steps(): StepPoint[] | undefined {
    const steps = this.#block.steps.flatMap((step) => step.at(this.#index) ?? [])
    return steps.length === 0 ? undefined : steps
  }

  get packedMetrics(): PackedMetrics {
    return this.#block.metrics
  }

  metricAt(name: string, line: MetricLine): number | null {
    return this.#block.metrics.at(name, line, this.#index)
  }

  monitoredAt(series: number): number | null {
    return this.#block.monitored.at(series, this.#index)
  }

  #figure(name: (typeof FIGURES)[number]): number | null {
    return this.#block.figures.at(name, this.#index)
  }
}
