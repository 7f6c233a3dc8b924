import { messageOfField, type Catalog, type Language } from '../../../shared/messages/message.ts'
import type { Comparison } from '../../../shared/compare/compare.ts'
import { errorKey } from '../../../shared/results/counting/totals/error-groups.ts'
import type { RequestBody } from '../../../shared/results/views/sample-request.ts'
import {
  handledIn,
  responsesIn,
  type CountedPoint,
  type MeanCounts,
  type SecondCounts,
} from '../../../shared/results/counting/series/second-counts.ts'
import type { ErrorGroup, HeldPoint, Point, ScenarioSummary, Summary } from '../../../shared/results/summary.ts'
import { loadInResults, type ReachedLoad } from '../../../shared/overview/load.ts'
import { ANSWER_FIGURES, answersFrom, asAnswerLines } from '../../../shared/charts/answer-charts.ts'
import { asMonitored, metricCharts, metricsIn } from '../../../shared/charts/metric-charts.ts'
import type { OwnMetric } from '../../../shared/task/metric-types.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import { packStepSeries, type StepSeries } from './step-series.ts'
import { seriesFigures, type SeriesFigures } from '../../../shared/results/views/series-figures.ts'
import { packSeries, seriesValuesAt, type PackedSeries } from './monitored-data.ts'
import { shortBody } from '../../../shared/results/error-bodies.ts'
import { meanRateLines, type MeanRates } from '../../../shared/results/counting/series/mean-rates.ts'

/** The input for a report of one run. */
export interface ReportInput {
  summary: Summary
  /** The load that the task has planned. Without it, the load is read from the results. */
  planned?: PlannedLoad
  /** The task as text with masked secrets; null if only the results are known. */
  task: TaskTexts | null
  /** Bodies of the requests that failed, without secrets. */
  requests: RequestBody[]
  /** Comparison with the baseline, which is the first of the two runs; null without one. */
  baseline: Comparison | null
  note: string
  tags: Record<string, string>
  language: Language
  /** ms since the epoch. */
  madeAt: number
  /** IANA time zone of the times shown. */
  zone: string
}

export interface PlannedLoad {
  load: ReachedLoad
  /** See `plannedUsers`. */
  users: [number, number][]
}

export interface TaskTexts {
  yaml: string
  curl: string | null
  command: string | null
}

/** The data in the file, which is enough to render the report in both languages. */
export interface ReportData extends Omit<ReportInput, 'summary' | 'planned'>, PlannedLoad {
  schema: 'stampede.report/1'
  summary: Omit<Summary, 'points'>
  /** The texts of its messages in each language. */
  texts: Record<Language, Catalog>
  seconds: PackedSeconds
  /** Only for a slow run. Computed from all seconds. */
  meanRates?: MeanRates
  stepSeries: StepSeries
  /** Only with series of the target. The figures are computed from all seconds. */
  monitored?: PackedSeries & { figures: (SeriesFigures | null)[] }
  /** Only with custom metrics. The columns are the lines of their charts. */
  metricSeries?: PackedSeries & { metrics: OwnMetric[] }
  /** Only for a language model. The columns are `ANSWER_FIGURES`. */
  answerSeries?: PackedSeries
}

/**
 * Limits that keep the file small enough for email: how many error groups have samples, how many samples each group
 * has, and the size of a sample.
 */
const MAX_GROUPS = 16
const MAX_SAMPLES = 3
const MAX_HEAD = 1024
const MAX_BODY = 1024
/** Limit for nodes, events and problems. */
const MAX_ROWS = 200

export function packReport(
  { summary, planned, ...rest }: ReportInput,
  texts: ReportData['texts'] = { en: {}, 'zh-CN': {} },
): ReportData {
  const { points, errors, run, events, nodes, health, scenarios, ...figures } = summary
  const short = {
    ...figures,
    run: { ...run, target: maskUrl(run.target) },
    errors: shortened(errors),
    events: events.slice(0, MAX_ROWS),
    nodes: nodes.slice(0, MAX_ROWS),
    health: { ...health, problems: health.problems.slice(0, MAX_ROWS) },
    ...(scenarios === undefined ? {} : { scenarios: scenarios.map((one) => shortScenario(one, scenarios.length)) }),
  }
  const seconds = packSeconds(points, errors)
  const meanRates = meanRateLines(points, summary.rate.shownPer)
  const indexes = summary.monitoring?.series.map((_, index) => index) ?? []
  return {
    ...rest,
    ...(planned ?? { load: loadInResults(summary), users: [] }),
    schema: 'stampede.report/1',
    summary: short,
    texts,
    seconds,
    ...(meanRates && { meanRates }),
    stepSeries: packStepSeries(summary),
    ...packMetrics(points, seconds.spanMs),
    ...packAnswers(points, seconds.spanMs),
    ...(indexes.length > 0 && {
      monitored: {
        ...packSeries(points, indexes, seconds.spanMs),
        figures: indexes.map((index) => seriesFigures(points, index)),
      },
    }),
  }
}

function packAnswers(points: readonly Point[], spanMs: number): Pick<ReportData, 'answerSeries'> {
  if (points.every(({ answers }) => answers === undefined)) return {}
  const lines = points.map(({ atMs, answers }) => asAnswerLines(atMs, answers))
  return { answerSeries: packSeries(lines, [...ANSWER_FIGURES.keys()], spanMs) }
}

function packMetrics(points: readonly Point[], spanMs: number): Pick<ReportData, 'metricSeries'> {
  const metrics = metricsIn(points)
  if (metrics.length === 0) return {}
  const indexes = metricCharts(metrics).flatMap(({ lines }) => lines.map(({ index }) => index))
  const packed = packSeries(
    points.map((point) => asMonitored(point, metrics)),
    indexes,
    spanMs,
  )
  const columns = Array.from({ length: indexes.at(-1)! + 1 }, (_, i) => packed.columns[indexes.indexOf(i)] ?? [])
  return { metricSeries: { spanMs: packed.spanMs, columns, metrics } }
}

/**
 * Shortens a scenario for the report. The scenarios share one limit for error samples. Their events and problems are
 * dropped, because the run lists them too.
 */
function shortScenario({ run, errors, health, ...figures }: ScenarioSummary, scenarios: number): ScenarioSummary {
  const groups = Math.max(1, Math.floor(MAX_GROUPS / scenarios))
  return {
    ...figures,
    run: { ...run, target: maskUrl(run.target) },
    errors: shortened(errors, groups),
    health: { ...health, problems: [] },
    events: [],
  }
}

/** The first `groups` keep samples. If there are fewer, each keeps more of its different answers. */
function shortened(errors: readonly ErrorGroup[], groups = MAX_GROUPS): ErrorGroup[] {
  const each = Math.floor((MAX_SAMPLES * groups) / Math.min(groups, errors.length))
  return errors.map((group, index) => ({
    ...group,
    samples: group.samples
      .slice(0, index >= groups ? 0 : group.answers ? each : MAX_SAMPLES)
      .map((sample) => ({
        ...sample,
        url: maskUrl(sample.url),
        head: sample.head.length > MAX_HEAD ? `${sample.head.slice(0, MAX_HEAD - 1)}…` : sample.head,
        ...shortBody(sample.body, MAX_BODY, messageOfField(sample, 'message')),
      })),
  }))
}

export function secondsIn({ seconds, summary }: ReportData): Point[] {
  return unpackSeconds(seconds, [...summary.errors, ...(seconds.moreErrors ?? [])])
}

/** The complete summary, for "Download data". */
export function summaryIn(data: ReportData): Summary {
  const { summary, monitored, answerSeries } = data
  const points = secondsIn(data).map((point) => {
    const answers = answerSeries && answersFrom((_, index) => seriesValuesAt(answerSeries, point.atMs)[index] ?? null)
    return {
      ...point,
      ...(monitored && { monitored: seriesValuesAt(monitored, point.atMs) }),
      ...(answers && { answers }),
    }
  })
  return { ...summary, points }
}

/** A chart is not wide enough to show more points than this. */
const MAX_POINTS = 1200

const FIGURES = [
  'target',
  'planned',
  'started',
  'completed',
  'failed',
  'dropped',
  'cancelled',
  'p50',
  'p90',
  'p95',
  'p99',
  'p999',
  'max',
  'serviceP50',
  'serviceP99',
  'lagP99',
  'inFlight',
  'queued',
  'connections',
  'bytesReceived',
  'cpuPercent',
  'loopLagMs',
] as const satisfies readonly (keyof Point)[]
type Figure = (typeof FIGURES)[number]

type ErrorName = Pick<ErrorGroup, 'kind' | 'status' | 'message'>

/** Further ones count as `other`. */
const MAX_MORE_ERRORS = 50

interface PackedSeconds {
  /**
   * Length of one point, ms. If it is above 1000, the points come in pairs. One point of a pair has the lowest values
   * of the pair's whole period, and the other has the highest.
   */
  spanMs: number
  /** For each point, the seconds from the end of the previous one to its own end. */
  advances: number[]
  /** The number of points at the start that are warm-up. */
  warmup: number
  figures: Record<Figure, (number | null)[]>
  /** Only if they do not follow from the other figures. Each count is stored as its difference from `completed`, which is mostly 0. */
  counts?: Record<keyof SecondCounts, number[]>
  /**
   * Only if seconds are joined: the means, from which charts form points of a longer time. `responses` is stored as its
   * difference from `handled`, which is mostly 0.
   */
  means?: Record<keyof MeanCounts, number[]>
  /** Only if users hold connections. */
  held?: Record<keyof HeldPoint, number[]>
  /** For each point: the first non-empty bin of `heat.ts`, then the count of each bin from there on. */
  heat: number[][]
  /** The errors of each point, as pairs: the index of an error group of the run, and its count. */
  errors: number[][]
  /** The groups that the run lacks, because they occurred only in the warm-up. Their indexes follow the run's. */
  moreErrors?: ErrorName[]
  /** For each status, its count in each point. */
  statuses: Record<string, (number | null)[]>
  /** By index, for the points that have any. */
  problems: Record<number, Point['problems']>
}

/**
 * Packs the seconds of a run for a report: column by column, and with several seconds joined for a long run. Figures
 * have few digits, so columns of JSON numbers are as small as base64, and still readable.
 */
function packSeconds(points: readonly Point[], errors: readonly ErrorGroup[]): PackedSeconds {
  const { spanMs, joined } = joinSeconds(points)
  const figures = Object.fromEntries(
    FIGURES.map((name) => [name, joined.map((point) => shorter(point[name]))]),
  ) as PackedSeconds['figures']
  const differences = (of: (point: Point) => number): number[] => joined.map((point) => of(point) - point.completed)
  const needsCounts = spanMs > 1000 || points.some(({ unanswered }) => unanswered !== undefined)
  const indexes = new Map(errors.map((group, index) => [errorKey(group), index]))
  const moreErrors: ErrorName[] = []
  for (const { count: _, answers: __, ...error } of joined.flatMap((point) => (point.warmup ? point.errors : [])))
    if (!indexes.has(errorKey(error)) && moreErrors.length < MAX_MORE_ERRORS)
      indexes.set(errorKey(error), errors.length + moreErrors.push(error) - 1)
  return {
    spanMs,
    advances: joined.map(({ atMs }, i) => (atMs - (joined[i - 1]?.atMs ?? 0)) / 1000),
    warmup: joined.filter(({ warmup }) => warmup).length,
    figures,
    ...(needsCounts && { counts: { responses: differences(responsesIn), handled: differences(handledIn) } }),
    ...(spanMs === 1000 ? {} : { means: packMeans(points, spanMs) }),
    ...(points.some(({ held }) => held) && { held: heldBy((name) => joined.map(({ held }) => held?.[name] ?? 0)) }),
    heat: joined.map(({ heat }) => packHeat(heat)),
    errors: joined.map((point) => point.errors.flatMap((error) => [indexes.get(errorKey(error)) ?? -1, error.count])),
    ...(moreErrors.length > 0 && { moreErrors }),
    statuses: packStatuses(joined),
    problems: Object.fromEntries(joined.flatMap(({ problems }, i) => (problems.length === 0 ? [] : [[i, problems]]))),
  }
}

/** Restores the points, without the figures of individual nodes. */
function unpackSeconds(packed: PackedSeconds, errors: readonly ErrorName[]): Point[] {
  let endMs = 0
  const ends = packed.advances.map((seconds) => (endMs += Math.round(seconds * 1000)))
  return ends.map((atMs, index) => ({
    ...(Object.fromEntries(FIGURES.map((name) => [name, packed.figures[name][index] ?? null])) as Record<
      Figure,
      number
    > &
      Pick<Point, 'p50'>),
    ...unpackCounts(packed, index),
    ...unpackMeans(packed, index),
    ...(packed.held && { held: heldBy((name) => packed.held?.[name][index] ?? 0) }),
    atMs,
    warmup: index < packed.warmup,
    heat: unpackHeat(packed.heat[index] ?? []),
    errors: unpackErrors(packed.errors[index] ?? [], errors),
    statuses: Object.fromEntries(
      Object.entries(packed.statuses).flatMap(([status, counts]) =>
        counts[index] != null ? [[status, counts[index]]] : [],
      ),
    ),
    problems: packed.problems[index] ?? [],
    nodes: [],
  }))
}

/**
 * Reduces a long run to pairs of points. One point of a pair has the lowest values of the seconds that the pair covers,
 * and the other has the highest. So no peak is lost, and no value is an average.
 */
export function joinSeconds(points: readonly Point[]): { spanMs: number; joined: Point[] } {
  const last = points.at(-1)?.atMs ?? 0
  const seconds = Math.ceil(last / 1000 / MAX_POINTS)
  if (seconds <= 1) return { spanMs: 1000, joined: [...points] }
  const spanMs = seconds * 1000
  const pairs = Map.groupBy(points, ({ atMs }) => Math.floor((atMs - 1000) / (2 * spanMs)))
  return { spanMs, joined: [...pairs].flatMap(([pair, group]) => joinPair(group, pair * 2 * spanMs, spanMs)) }
}

function joinPair(group: readonly Point[], fromMs: number, spanMs: number): Point[] {
  const halves = [
    group.filter(({ atMs }) => atMs <= fromMs + spanMs),
    group.filter(({ atMs }) => atMs > fromMs + spanMs),
  ]
  const rises = peakOf(halves[1] ?? []) >= peakOf(halves[0] ?? [])
  return halves.flatMap((half, index) => {
    if (half.length === 0) return []
    // If only one half has seconds, there is only one point, with the highest values.
    const highest = halves.some(({ length }) => length === 0) || (index === 1) === rises
    return [joinHalf(half, group, fromMs + (index + 1) * spanMs, highest)]
  })
}

function joinHalf(
  half: readonly Point[],
  group: readonly Point[],
  atMs: number,
  highest: boolean,
): Point & SecondCounts {
  const first = half[0] as Point
  const extremes = FIGURES.map((name) => [
    name,
    extreme(
      group.map((point) => point[name]),
      highest,
    ),
  ])
  return {
    ...first,
    ...(Object.fromEntries(extremes) as Record<Figure, number>),
    atMs,
    responses: extreme(group.map(responsesIn), highest) ?? 0,
    handled: extreme(group.map(handledIn), highest) ?? 0,
    ...(group.some(({ held }) => held) && { held: joinedHeld(half, group, highest) }),
    heat: [...sumHeat(half)].sort(([a], [b]) => a - b).flat(),
    errors: half.flatMap(({ errors }) => errors),
    statuses: sumStatuses(half.map(({ statuses }) => statuses)),
    problems: [...new Set(half.flatMap(({ problems }) => problems))],
    nodes: [],
  }
}

/** Losses are added up, like errors. */
function joinedHeld(half: readonly Point[], group: readonly Point[], highest: boolean): HeldPoint {
  const lost = half.reduce((all, { held }) => all + (held?.lost ?? 0), 0)
  return {
    ...heldBy(
      (name) =>
        extreme(
          group.map(({ held }) => held?.[name] ?? 0),
          highest,
        ) ?? 0,
    ),
    lost,
  }
}

function heldBy<T>(valueOf: (name: keyof HeldPoint) => T): Record<keyof HeldPoint, T> {
  return { open: valueOf('open'), lost: valueOf('lost'), messages: valueOf('messages') }
}

function peakOf(points: readonly Point[]): number {
  return points.reduce((peak, { p99, completed }) => Math.max(peak, p99 ?? completed), 0)
}

function extreme(values: readonly (number | null)[], highest: boolean): number | null {
  const known = values.filter((value) => value !== null)
  if (known.length === 0) return null
  return highest ? Math.max(...known) : Math.min(...known)
}

/** Returns the number of responses in each bin of `heat.ts`. */
export function sumHeat(points: readonly Pick<Point, 'heat'>[]): Map<number, number> {
  const sums = new Map<number, number>()
  for (const { heat } of points)
    for (let i = 0; i + 1 < heat.length; i += 2)
      sums.set(heat[i] ?? 0, (sums.get(heat[i] ?? 0) ?? 0) + (heat[i + 1] ?? 0))
  return sums
}

function sumStatuses(all: readonly Record<string, number>[]): Record<string, number> {
  const sums: Record<string, number> = {}
  for (const statuses of all)
    for (const [status, count] of Object.entries(statuses)) sums[status] = (sums[status] ?? 0) + count
  return sums
}

/** Rounds to the precision of summaries, because the rates of a ramp have many digits. */
function shorter(value: number | null): number | null {
  return value === null ? null : Number(value.toPrecision(Math.abs(value) >= 1000 ? 12 : 4))
}

function packStatuses(points: readonly Point[]): PackedSeconds['statuses'] {
  const found = new Set(points.flatMap(({ statuses }) => Object.keys(statuses)))
  return Object.fromEntries(
    [...found].map((status) => [status, points.map(({ statuses }) => statuses[status] ?? null)]),
  )
}

function packHeat(heat: readonly number[]): number[] {
  const first = heat[0]
  if (first === undefined) return []
  const counts: number[] = []
  for (let i = 0; i + 1 < heat.length; i += 2) counts[(heat[i] ?? 0) - first] = heat[i + 1] ?? 0
  return [first, ...Array.from(counts, (count: number | undefined) => count ?? 0)]
}

function packMeans(points: readonly Point[], spanMs: number): NonNullable<PackedSeconds['means']> {
  const groups = [...Map.groupBy(points, ({ atMs }) => Math.floor((atMs - 1000) / spanMs)).values()]
  const means = (of: (point: Point) => number): number[] =>
    groups.map((group) => Number((group.reduce((sum, point) => sum + of(point), 0) / group.length).toPrecision(3)))
  return {
    responses: means((point) => responsesIn(point) - handledIn(point)),
    handled: means(handledIn),
    failed: means(({ failed }) => failed),
  }
}

function unpackMeans({ means }: PackedSeconds, index: number): Pick<CountedPoint, 'means'> {
  if (means === undefined) return {}
  const handled = means.handled[index]!
  return { means: { responses: Math.max(handled + means.responses[index]!, 0), handled, failed: means.failed[index]! } }
}

function unpackCounts({ counts, figures }: PackedSeconds, index: number): Partial<SecondCounts> {
  const count = (differences: number[]): number => (figures.completed[index] ?? 0) + (differences[index] ?? 0)
  return counts === undefined ? {} : { responses: count(counts.responses), handled: count(counts.handled) }
}

function unpackHeat([first, ...counts]: readonly number[]): number[] {
  return first === undefined ? [] : counts.flatMap((count, index) => (count === 0 ? [] : [first + index, count]))
}

function unpackErrors(packed: readonly number[], groups: readonly ErrorName[]): Point['errors'] {
  const errors: Point['errors'] = []
  for (let i = 0; i + 1 < packed.length; i += 2) {
    const { kind = 'other', status = 0, message = 'other' } = groups[packed[i] ?? -1] ?? {}
    errors.push({ kind, status, message, count: packed[i + 1] ?? 0 })
  }
  return errors
}
