import { ANSWER_FIGURES } from '../../shared/charts/answer-charts.ts'
import { msg } from '../../shared/messages/en/results.ts'
import { AppError } from '../../shared/errors.ts'
import { reportedTokens, SILENCE } from '../../shared/results/counting/totals/answer-points.ts'
import { Histogram } from '../../shared/results/histogram.ts'
import type { Point, StepPoint, Summary } from '../../shared/results/summary.ts'
import { responsesIn } from '../../shared/results/counting/series/second-counts.ts'

/** Columns are only added at the end, because spreadsheets refer to them by position. */
const COLUMNS = [
  'atMs',
  'target',
  'planned',
  'started',
  'completed',
  'failed',
  'dropped',
  'p50',
  'p90',
  'p95',
  'p99',
  'max',
  'serviceP99',
  'lagP99',
  'inFlight',
  'requests',
] as const satisfies readonly (keyof Point)[]

/** The figures that are repeated for each scenario, such as `p99 (browse)`. */
const OF_SCENARIO = [
  'planned',
  'completed',
  'failed',
  'p50',
  'p95',
  'p99',
  'max',
] as const satisfies readonly (keyof StepPoint)[]

/** One line per second; values that were not measured are empty. New columns go last, so that others keep their place. */
export function csvOf({
  points,
  scenarios = [],
  monitoring,
  stream,
}: Pick<Summary, 'points' | 'scenarios' | 'monitoring' | 'stream'>): string {
  const series = monitoring?.series ?? []
  const ofHeld = points.some(({ held }) => held !== undefined) ? (['open', 'lost', 'messages'] as const) : []
  const ofAnswers = points.some(({ answers }) => answers !== undefined) ? ANSWER_FIGURES : []
  const heads = [
    ...COLUMNS,
    ...scenarios.flatMap(({ name }) => OF_SCENARIO.map((column) => quoted(column, name))),
    'responses',
    // With the prefix, no spreadsheet takes a name for a formula.
    ...series.map(({ name, monitor, subject }) => quoted(`monitor.${name}`, `${monitor} ${subject}`.trim())),
    ...ofHeld.map((name) => `held.${name}`),
    ...ofAnswers.map((name) => `answers.${name}`),
  ]
  const rows = points.map((point) => {
    // A point without a request count has one request per iteration.
    const whole = { ...point, requests: point.requests ?? point.started }
    const parts = scenarios.flatMap((_, i) => OF_SCENARIO.map((column) => point.steps?.[i]?.[column]))
    const answers = reportedTokens(point.answers ?? SILENCE, stream)
    return [
      ...COLUMNS.map((column) => whole[column]),
      ...parts,
      responsesIn(point),
      ...series.map((_, i) => point.monitored?.[i]),
      ...ofHeld.map((name) => point.held?.[name] ?? 0),
      ...ofAnswers.map((name) => answers[name]),
    ]
      .map((value) => value ?? '')
      .join(',')
  })
  return `${[heads.join(','), ...rows].join('\n')}\n`
}

function quoted(column: string, source: string): string {
  const head = `${column} (${source})`.replace(/\p{Cc}/gu, ' ')
  return /[",]/.test(head) ? `"${head.replaceAll('"', '""')}"` : head
}

/** Number of lines for each halving of the distance to 100 %, as in HdrHistogram. */
const PER_HALVING = 5

/** The response time distribution in ms, in the text format that HdrHistogram's plotter and other tools read. */
export function hgrmOf({ histogram, run }: Summary): string {
  if (histogram === undefined)
    throw new AppError('bad-input', msg('report.noHistogram', { id: run.id }), { hint: msg('report.runAgain') })
  const whole = new Histogram()
  whole.mergeEncoded(Uint8Array.fromBase64(histogram))
  const lines = ['       Value     Percentile TotalCount 1/(1-Percentile)', '', ...rows(whole)]
  const ms = (us: number | null): string => ((us ?? 0) / 1000).toFixed(3)
  lines.push(
    `#[Mean    = ${ms(whole.mean).padStart(12)}, StdDeviation   = ${ms(deviation(whole)).padStart(12)}]`,
    `#[Max     = ${ms(whole.max).padStart(12)}, Total count    = ${String(whole.count).padStart(12)}]`,
    '#[Buckets =           20, SubBuckets     =         2048]',
  )
  return `${lines.join('\n')}\n`
}

function rows(histogram: Histogram): string[] {
  const slots: { us: number; below: number }[] = []
  let below = 0
  histogram.forEach((us, count) => slots.push({ us, below: (below += count) }))
  const lines: string[] = []
  let at = 0
  for (const part of parts(histogram.count)) {
    while (at < slots.length - 1 && (slots[at]?.below ?? 0) < part * histogram.count * (1 - 1e-12)) at++
    const slot = slots[at]
    if (slot === undefined) break
    const value = part === 1 ? (histogram.max ?? slot.us) : slot.us
    lines.push(
      `${(value / 1000).toFixed(3).padStart(12)} ${part.toFixed(12).padStart(14)} ${String(slot.below).padStart(10)}${part === 1 ? '' : ` ${(1 / (1 - part)).toFixed(2).padStart(14)}`}`,
    )
  }
  return lines
}

/** Percentiles from 0 towards 1 in ever smaller steps, down to a single response. */
function parts(count: number): number[] {
  const found: number[] = []
  for (let left = 1; count > 0 && left * count >= 0.5; left /= 2)
    for (let i = 0; i < PER_HALVING; i++) found.push(1 - left + (left / 2) * (i / PER_HALVING))
  return [...found, ...(count > 0 ? [1] : [])]
}

function deviation(histogram: Histogram): number {
  const mean = histogram.mean ?? 0
  let squares = 0
  histogram.forEach((us, count) => (squares += count * (us - mean) ** 2))
  return histogram.count === 0 ? 0 : Math.sqrt(squares / histogram.count)
}
