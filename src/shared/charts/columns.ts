import { binLowMs } from '../results/heat.ts'
import type { ChartPoint } from '../results/summary.ts'
import { monitoredIn, type MonitoredPoint } from '../results/views/monitored.ts'
import { handledIn, responsesIn } from '../results/counting/series/second-counts.ts'
import { latencySteps, lineSteps, type LineStep } from './line-steps.ts'
import type { WidePoint } from './wide-points.ts'

/**
 * Converts the seconds of a run to the columns of line charts. `spanMs` is the length of one point: a second by
 * default, more if several were joined for a long run. `maxValues` limits the number of values. If there are more,
 * neighbours are reduced to their lowest and highest value, so two values per pixel are sufficient.
 */

/** If the run covered less than this part of its last second, that second is too short to give a rate. */
const MIN_SHARE = 0.2

export type Column = (number | null)[]

/** `x` is in ms since the start of the run. Columns contain null where there is a gap. */
export interface Columns<Key extends string> {
  x: number[]
  columns: Record<Key, Column>
}

type Figure = (point: ChartPoint) => number | null
type Step = LineStep<ChartPoint>

function columnsOf<Key extends string>(
  steps: readonly Step[],
  maxValues: number,
  picks: Readonly<Record<Key, Figure>>,
): Columns<Key> {
  const columns = {} as Record<Key, Column>
  for (const key of Object.keys(picks) as Key[]) columns[key] = columnOf(steps, picks[key])
  return reduced({ x: timesOf(steps), columns }, maxValues)
}

function timesOf(steps: readonly Step[]): number[] {
  const times: number[] = []
  for (const { x } of steps) times.push(x)
  return times
}

function columnOf(steps: readonly Step[], pick: Figure): Column {
  const column: Column = []
  for (const { point } of steps) column.push(point === null ? null : pick(point))
  return column
}

/**
 * Reduces each group of neighbours to two values per column, the lowest and the highest in their original order. A
 * group never spans the border of a gap.
 */
function reduced<Key extends string>({ x, columns }: Columns<Key>, maxValues: number): Columns<Key> {
  if (x.length <= maxValues) return { x, columns }
  const keys = Object.keys(columns) as Key[]
  const all = keys.map((key) => columns[key])
  const thin: Columns<Key> = {
    x: [],
    columns: Object.fromEntries(keys.map((key) => [key, [] as Column])) as Record<Key, Column>,
  }
  const width = Math.ceil((2 * x.length) / maxValues)
  for (let from = 0; from < x.length;) {
    const to = endOfStretch(all, from, Math.min(from + width, x.length))
    const single = to - from === 1
    thin.x.push(x[from] ?? 0)
    if (!single) thin.x.push(x[to - 1] ?? 0)
    for (const key of keys) {
      const [earlier, later] = extremes(columns[key], from, to)
      thin.columns[key].push(earlier)
      if (!single) thin.columns[key].push(later)
    }
    from = to
  }
  return thin
}

/** Returns the end of the group that starts at `from`, at most `limit`. A group has only gaps or only values. */
function endOfStretch(columns: readonly Column[], from: number, limit: number): number {
  const gap = isGap(columns, from)
  let to = from + 1
  while (to < limit && isGap(columns, to) === gap) to++
  return to
}

function isGap(columns: readonly Column[], i: number): boolean {
  for (const column of columns) if (column[i] !== null) return false
  return true
}

function extremes(column: Column, from: number, to: number): [number | null, number | null] {
  let [low, high] = [from, from]
  for (let i = from; i < to; i++) {
    const value = column[i] ?? null
    if (value === null) continue
    if (value < (column[low] ?? Infinity)) low = i
    if (value > (column[high] ?? -Infinity)) high = i
  }
  return [column[Math.min(low, high)] ?? null, column[Math.max(low, high)] ?? null]
}

// Defined once, because functions created during each drawing would be compiled again each time.
const LATENCY = {
  p50: (point: ChartPoint) => point.p50,
  p95: (point: ChartPoint) => point.p95,
  p99: (point: ChartPoint) => point.p99,
  service: (point: ChartPoint) => point.serviceP99,
}
const RATE = {
  achieved: handledIn,
  failed: (point: ChartPoint) => point.failed,
  target: (point: ChartPoint) => point.target,
}

export function latencyColumns(
  points: readonly ChartPoint[],
  spanMs = 1000,
  maxValues = Infinity,
): Columns<keyof typeof LATENCY> {
  return columnsOf(latencySteps(points, spanMs), maxValues, LATENCY)
}

/**
 * Rates in iterations per second.
 * @param endMs when the run ended. Keeps the line from dropping just because the last second is incomplete.
 */
export function rateColumns(
  points: readonly ChartPoint[],
  spanMs = 1000,
  maxValues = Infinity,
  endMs = Infinity,
): Columns<keyof typeof RATE> {
  return columnsOf(lineSteps(untilEnd(points, spanMs, endMs), spanMs), maxValues, RATE)
}

/** The answered requests of each second, exactly as they were counted. `peak` is the top of the axis. */
export function requestLine(
  points: readonly ChartPoint[],
  spanMs = 1000,
  maxValues = Infinity,
): { x: number[]; responses: Column; peak: number } {
  const { x, columns } = columnsOf(lineSteps(points, spanMs), maxValues, { responses: responsesIn })
  const highest = columns.responses.reduce<number>((max, value) => Math.max(max, value ?? 0), 1)
  return { x, ...columns, peak: highest * 1.1 }
}

const HELD = {
  open: (point: ChartPoint) => point.held?.open ?? 0,
  messages: (point: ChartPoint) => point.held?.messages ?? 0,
}

export function heldColumns(
  points: readonly ChartPoint[],
  spanMs: number,
  maxValues: number,
): Columns<keyof typeof HELD> {
  return columnsOf(lineSteps(points, spanMs), maxValues, HELD)
}

/** Series of the target, by their indexes. A value between two gaps is as wide as its second, so that it is visible. */
export function monitoredColumns(
  points: readonly MonitoredPoint[],
  indexes: readonly number[],
  spanMs = 1000,
  maxValues = Infinity,
): { x: number[]; columns: Record<number, Column> } {
  const steps = lineSteps(points, spanMs)
  const all = indexes.map((index) => steps.map(({ point }) => point && monitoredIn(point, index)))
  const [x, rows]: [number[], number[]] = [[], []]
  steps.forEach((step, i) => {
    if (all.some((column) => column[i] !== null && column[i - 1] === null && column[i + 1] === null)) {
      x.push(step.x - spanMs / 2, step.x + spanMs / 2)
      rows.push(i, i)
    } else {
      x.push(step.x)
      rows.push(i)
    }
  })
  const columns = Object.fromEntries(indexes.map((index, k) => [index, rows.map((i) => all[k]?.[i] ?? null)]))
  return reduced({ x, columns }, maxValues)
}

/** The last second of the line drawn from `rateColumns`; null without points. */
export function lastRate(
  points: readonly ChartPoint[],
  spanMs = 1000,
  endMs = Infinity,
): Pick<ChartPoint, 'atMs' | 'completed'> | null {
  const last = untilEnd(points, spanMs, endMs).at(-1)
  return last === undefined ? null : { atMs: last.atMs, completed: handledIn(last) }
}

/**
 * Keeps the rate from dropping only because the last second is incomplete. If that second is lower than the one before,
 * it is scaled to a full second, or left out if it is very short or holds only the last responses of the load.
 * Iterations that take several seconds to finish are shown as they ended.
 */
export function untilEnd(points: readonly WidePoint[], spanMs: number, endMs: number): readonly WidePoint[] {
  const [before, last] = [points.at(-2), points.at(-1)]
  if (endMs === Infinity || last === undefined) return points
  if (before !== undefined && (last.completed >= before.completed || last.failed > before.failed)) return points
  const earlier = points.slice(0, -1)
  if (last.target === 0 && earlier.some(({ target }) => target > 0)) return before?.target === 0 ? points : earlier
  const lengthMs = last.spanMs ?? spanMs
  const share = Math.min((endMs - last.atMs + lengthMs) / lengthMs, 1)
  if (share === 1) return points
  if (share < MIN_SHARE) return before === undefined ? points : earlier
  const factor = Math.min(1 / share, (before?.completed ?? Infinity) / last.completed)
  return [...earlier, { ...last, handled: handledIn(last) * factor, failed: last.failed * factor }]
}

/**
 * Returns the dots of the latency chart: each point's maximum. If there are more than `maxValues` points, neighbouring
 * points share one dot with their highest value.
 */
export function latencyDots(points: readonly ChartPoint[], spanMs = 1000, maxValues = Infinity): Dot[] {
  const width = Math.max(Math.ceil(points.length / maxValues), 1)
  const dots: Dot[] = []
  points.forEach(({ atMs, max }, i) => {
    const place = Math.floor(i / width)
    if (i % width === 0 || (max ?? 0) > (dots[place]?.max ?? 0)) dots[place] = { x: atMs - spanMs / 2, max }
  })
  return dots
}

export interface Dot {
  x: number
  max: number | null
}

/** The highest number of responses in any second; 0 without points. */
export function maxCompleted(points: readonly ChartPoint[]): number {
  let highest = 0
  for (const { completed } of points) highest = Math.max(highest, completed)
  return highest
}

export type RangePoint = Pick<ChartPoint, 'p50' | 'max'> & Partial<Pick<ChartPoint, 'heat'>>

/**
 * The range of the response time axis, ms: from half the lowest p50 to the highest maximum. If the points have heat map
 * cells, the range also includes the lowest cell. Null without responses.
 */
export function latencyRange(points: readonly RangePoint[]): { low: number; high: number } | null {
  let low = Infinity
  let high = 0
  for (const { p50, max, heat } of points) {
    const lowestBin = heat?.[0]
    if (lowestBin !== undefined) low = Math.min(low, binLowMs(lowestBin))
    if (p50 !== null && p50 > 0) low = Math.min(low, p50 / 2)
    if (max !== null) high = Math.max(high, max)
  }
  return high > 0 ? { low: Math.min(low, high), high } : null
}
