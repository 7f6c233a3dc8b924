import { binLowMs } from '../results/heat.ts'
import type { ChartPoint } from '../results/summary.ts'
import { FEW_FOR_ANY, pooledSeconds } from './pooled-seconds.ts'

/**
 * Converts the seconds of a run to the columns of line charts. `spanMs` is the length of one point: a second by
 * default, more if several were joined for a long run. `maxValues` limits the number of values. If there are more,
 * neighbours are reduced to their lowest and highest value, so two values per pixel are sufficient.
 */

/**
 * With fewer responses than this, a p99 is mostly noise and is drawn as a dot. With fewer than FEW_FOR_ANY, only the
 * maximum is shown.
 */
const FEW_FOR_P99 = 100

/** If the run covered less than this part of its last second, that second is too short to give a rate. */
const MIN_SHARE = 0.2

export type Column = (number | null)[]

/** `x` is in ms since the start of the run. Columns contain null where there is a gap. */
export interface Columns<Key extends string> {
  x: number[]
  columns: Record<Key, Column>
}

type Figure = (point: ChartPoint) => number | null

/**
 * Builds the columns. A point is drawn at the middle of its second, because its figures are averages over it. The first
 * and the last one are extended to the edges of their seconds, so that a single point is visible as a line. A missing
 * second leaves a gap.
 */
function columnsOf<Key extends string>(
  points: readonly ChartPoint[],
  spanMs: number,
  maxValues: number,
  picks: Readonly<Record<Key, Figure>>,
): Columns<Key> {
  const steps = withEdges(withGaps(points, spanMs), spanMs)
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

interface Step {
  x: number
  point: ChartPoint | null
}

function withGaps(points: readonly ChartPoint[], spanMs: number): Step[] {
  const steps: Step[] = []
  let lastMs: number | undefined
  for (const point of points) {
    if (lastMs !== undefined && point.atMs - lastMs > 1.5 * spanMs) steps.push({ x: lastMs + spanMs / 2, point: null })
    steps.push({ x: point.atMs - spanMs / 2, point })
    lastMs = point.atMs
  }
  return steps
}

function withEdges(steps: Step[], spanMs: number): Step[] {
  const [first, last] = [steps[0], steps.at(-1)]
  if (first === undefined || last === undefined) return steps
  return [{ x: first.x - spanMs / 2, point: first.point }, ...steps, { x: last.x + spanMs / 2, point: last.point }]
}

const ifEnough =
  (min: number, pick: Figure): Figure =>
  (point) =>
    point.completed >= min ? pick(point) : null

// Defined once, because functions created during each drawing would be compiled again each time.
const LATENCY = {
  p50: ifEnough(FEW_FOR_ANY, (point) => point.p50),
  p95: ifEnough(FEW_FOR_ANY, (point) => point.p95),
  p99: ifEnough(FEW_FOR_P99, (point) => point.p99),
  service: ifEnough(FEW_FOR_P99, (point) => point.serviceP99),
}
const RATE = {
  achieved: (point: ChartPoint) => point.completed,
  failed: (point: ChartPoint) => point.failed,
  target: (point: ChartPoint) => point.target,
}

export function latencyColumns(
  points: readonly ChartPoint[],
  spanMs = 1000,
  maxValues = Infinity,
): Columns<keyof typeof LATENCY> {
  const pooled = pooledSeconds(points, spanMs)
  return columnsOf(pooled.points, pooled.spanMs, maxValues, LATENCY)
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
  return columnsOf(untilEnd(points, spanMs, endMs), spanMs, maxValues, RATE)
}

/** The last second of the line drawn from `rateColumns`; null without points. */
export function lastRate(
  points: readonly ChartPoint[],
  spanMs = 1000,
  endMs = Infinity,
): Pick<ChartPoint, 'atMs' | 'completed'> | null {
  return untilEnd(points, spanMs, endMs).at(-1) ?? null
}

/** Leaves out the seconds after sending has ended, and scales the counts of a partial last second to a full one. */
export function untilEnd(points: readonly ChartPoint[], spanMs: number, endMs: number): readonly ChartPoint[] {
  if (endMs === Infinity) return points
  const lastWithTarget = points.findLastIndex(({ target }) => target > 0)
  const last = lastWithTarget === -1 ? points.length - 1 : lastWithTarget
  const point = points[last]
  if (point === undefined) return points
  const share = Math.min((endMs - point.atMs + spanMs) / spanMs, 1)
  if (share < MIN_SHARE) return points.slice(0, Math.max(last, 1))
  const whole = { ...point, completed: point.completed / share, failed: point.failed / share }
  return [...points.slice(0, last), whole]
}

/**
 * Returns the dots of the latency chart: each point's maximum, and its p99 if it has few responses. If there are more
 * than `maxValues` points, neighbouring points share one dot with their highest value.
 */
export function latencyDots(seconds: readonly ChartPoint[], secondMs = 1000, maxValues = Infinity): Dot[] {
  // Join the seconds in the same way as for the lines, so that no maximum lies below a percentile.
  const { points, spanMs } = pooledSeconds(seconds, secondMs)
  const width = Math.max(Math.ceil(points.length / maxValues), 1)
  const dots: Dot[] = []
  for (let i = 0; i < points.length; i++) {
    const point = points[i] as ChartPoint
    // The last pool can be shorter than the others.
    const dot = dotOf(point, spanMs === secondMs ? spanMs : point.atMs % spanMs || spanMs)
    const last = dots.at(-1)
    if (last === undefined || i % width === 0) dots.push(dot)
    else
      dots[dots.length - 1] = {
        x: (dot.max ?? 0) > (last.max ?? 0) ? dot.x : last.x,
        max: higher(dot.max, last.max),
        fewP99: higher(dot.fewP99, last.fewP99),
      }
  }
  return dots
}

function dotOf(point: ChartPoint, spanMs: number): Dot {
  return {
    x: point.atMs - spanMs / 2,
    max: point.max,
    fewP99: point.completed >= FEW_FOR_ANY && point.completed < FEW_FOR_P99 ? point.p99 : null,
  }
}

export interface Dot {
  x: number
  max: number | null
  fewP99: number | null
}

function higher(one: number | null, other: number | null): number | null {
  return one === null || other === null ? (one ?? other) : Math.max(one, other)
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
