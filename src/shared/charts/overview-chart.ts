import { count, percent, rate, rateShort, shortTick, timeTick, periodOf, type ShownUnit } from '../format.ts'
import { heldOfSeconds } from '../results/counting/totals/held-points.ts'
import { quantileIn, timingText, type Percentile, type Timing } from '../results/views/merged-times.ts'
import type { RunTotals } from '../results/run.ts'
import type { ThresholdResult } from '../results/summary.ts'
import type { CountedPoint } from '../results/counting/series/second-counts.ts'
import { parseThreshold } from '../task/thresholds/threshold-parser.ts'
import { formatStat } from '../task/thresholds/threshold.ts'
import type { Band } from './bands.ts'
import { periodText, spanText, type ChartWords } from './chart-words.ts'
import { heldColumns, untilEnd, type Column } from './columns.ts'
import type { LatencyScale } from './latency-scale.ts'
import { latencySteps, lineSteps, type LineStep } from './line-steps.ts'
import { meanRateLines, rateAxis } from '../results/counting/series/mean-rates.ts'
import { targetAt, plannedUsersAt } from './plan-line.ts'
import { pointsWithin } from './plot-box.ts'
import { endedIn, stallParts } from './stalls.ts'
import { decadesAround, decadeTicks, linearTicks } from '../ticks.ts'
import { meansOf, widePoints, type WidePoint } from './wide-points.ts'
import { failureRate } from '../results/failed-requests.ts'

/**
 * The one chart of the first screen: load, response time and errors, as lanes above each other on one time axis. Each
 * lane has its own title and scale. The screen and the report only draw it.
 */
export interface OverviewChart {
  range: Band
  /** From top to bottom. */
  lanes: OverviewLane[]
  /** Periods in which requests waited and none ended, to be shaded in all lanes. `stallName` is their legend. */
  stalls: Band[]
  stallName: string
  /** The visible part of the warm-up, to be shaded likewise. The figures beside the chart leave it out. */
  warmup: (Band & { name: string }) | null
  /** The usual length of a point, and the same in words (empty for a second). */
  spanMs: number
  note: string
  /** Describes the chart for screen readers. */
  label: string
  /** The tooltip at an instant. Null where the run has no point. */
  readingAt: (ms: number) => OverviewReading | null
}

export interface OverviewLane {
  key: 'users' | 'rate' | 'open' | 'messages' | 'time' | 'errors'
  title: string
  /** Follows the title in smaller letters. May be empty. */
  sub: string
  /** Its height, relative to the other lanes. */
  weight: number
  /** `heightOn(scale, value)` places a value. */
  scale: LatencyScale
  tickLabel: (value: number) => string
  /** In the order of drawing. */
  lines: OverviewLine[]
  /** A horizontal line. */
  goal: { value: number; label: string } | null
}

export interface OverviewLine {
  /** For the legend. Empty if the title of the lane says it. */
  name: string
  /** The name of a colour token. */
  colour: 'accent' | 'target' | 'p50' | 'p95' | 'bad'
  style: 'line' | 'area' | 'dashed'
  /** In ms since the start of the run. A plan may reach beyond the range, so clip it. */
  x: number[]
  values: Column
}

export interface OverviewReading extends Band {
  /** `01:00–01:05` */
  title: string
  rows: { name: string; value: string; colour: OverviewLine['colour'] }[]
}

type Corners = readonly (readonly [ms: number, value: number])[]

export interface OverviewInput {
  /** Of the whole run. */
  points: readonly CountedPoint[]
  /** The length of these points. Default: a second. */
  spanMs?: number
  range: Band
  /** When the run ended, ms since its start. Null while it runs. */
  endMs: number | null
  /** From `activeUsers`, which adds up scenarios. If it is empty, the load is shown as a rate. */
  users: Corners
  /** The planned rate, `RunView.plan`. Without it, the target is taken from the points. */
  plan?: Corners
  /** Whether some scenarios have a rate. Beside scenarios of users, the points then have no target. */
  hasRates?: boolean
  unit: ShownUnit
  thresholds: readonly Pick<ThresholdResult, 'expression' | 'ok'>[]
}

/** About three pixels for each. */
const MAX_POINTS = 300
/** If the times exceed their goal by more than this factor, a linear scale would press the goal to the bottom. */
const MOST_LINEAR = 8

/** A lane, and its rows in the tooltip of a point. */
type Built = [OverviewLane, (point: WidePoint, middleMs: number) => OverviewReading['rows']]

/** The points in view, with their usual length. */
interface Scene extends OverviewInput {
  wide: readonly WidePoint[]
  widthMs: number
  words: ChartWords
}

export function overviewChart(input: OverviewInput, words: ChartWords): OverviewChart {
  const { points, spanMs = 1000, range, endMs, users } = input
  const isRate = users.length === 0
  const of = isRate && input.unit.startsWith('iter') ? 'iterations' : 'requests'
  const shown = widePoints(points, { range, spanMs, of, isLive: endMs === null, maxPoints: MAX_POINTS })
  const scene: Scene = { ...input, wide: shown.points, widthMs: shown.spanMs, words }
  const hasTarget = (input.plan ?? []).length > 0 || points.some(({ target }) => target > 0)
  const warmupMs =
    points[0]?.warmup === true ? (points.find(({ warmup }) => !warmup)?.atMs ?? range.toMs + spanMs) - spanMs : 0
  const built = [
    ...(isRate ? [rateLane(scene, hasTarget)] : [usersLane(scene)]),
    // The users are only a part of the load if other scenarios have a rate.
    ...(!isRate && (hasTarget || input.hasRates === true) ? [responsesLane(scene)] : []),
    ...heldLanes(scene),
    timeLane(scene),
    errorLane(scene),
  ]
  return {
    range,
    lanes: built.map(([lane]) => lane),
    stalls: silences(scene),
    stallName: words('chart.stall'),
    warmup: warmupMs > range.fromMs ? { fromMs: range.fromMs, toMs: warmupMs, name: words('chart.warmup') } : null,
    spanMs: shown.spanMs,
    note: spanText(shown.spanMs, words),
    label: words(isRate ? 'chart.overviewOfRate' : 'chart.overviewOfUsers'),
    readingAt(ms) {
      const point = shown.points.find(({ atMs }) => atMs >= ms)
      const lengthMs = point?.spanMs ?? shown.spanMs
      if (point === undefined || ms < point.atMs - lengthMs) return null
      const rows = built.flatMap(([, rowsOf]) => rowsOf(point, point.atMs - lengthMs / 2))
      return { fromMs: point.atMs - lengthMs, toMs: point.atMs, title: periodText(point.atMs, lengthMs), rows }
    },
  }
}

/** The parts of the time axis that all lanes shade. */
export function shadedBands({ warmup, stalls }: OverviewChart): (Band & { kind: 'warmup' | 'stall' })[] {
  const bands = stalls.map((band) => ({ ...band, kind: 'stall' as const }))
  return warmup === null ? bands : [{ ...warmup, kind: 'warmup' }, ...bands]
}

function usersLane({ users, range, endMs, words }: Scene): Built {
  const [title, peak] = [words('chart.users'), Math.max(1, ...users.map(([, value]) => value))]
  const scale = linear(1.1 * peak)
  // The highest number of users is the figure that readers look for.
  scale.ticks = [0, peak]
  const line = cornerLine([...users, [Math.max(range.toMs, users.at(-1)![0]), users.at(-1)![1]]])
  const lines: OverviewLine[] = [{ name: '', colour: 'accent', style: 'area', ...line }]
  const sub = endMs === null && line.values.some((value) => value !== peak) ? words('chart.asPlanned') : ''
  return [
    { key: 'users', title, sub, weight: 2, scale, tickLabel: count, lines, goal: null },
    (_, ms) => [{ name: title, value: count(plannedUsersAt(users, ms)), colour: 'accent' }],
  ]
}

function rateLane(scene: Scene, hasTarget: boolean): Built {
  const { points, spanMs = 1000, wide, widthMs, endMs, plan = [], unit, words } = scene
  const steps = lineSteps(untilEnd(wide, widthMs, endMs ?? Infinity), widthMs)
  const means = spanMs === 1000 ? meanRateLines(points, periodOf(unit)) : null
  const achieved = means ? { x: means.x, values: means.columns.achieved } : lineOf(steps, (one) => meansOf(one).handled)
  const target = plan.length > 0 ? cornerLine(plan) : lineOf(steps, (point) => point.target)
  const lines: OverviewLine[] = [
    { name: hasTarget ? words('chart.completed') : '', colour: 'accent', style: 'area', ...achieved },
  ]
  if (hasTarget) lines.push({ name: words('chart.targetRate'), colour: 'target', style: 'dashed', ...target })
  const { peak, ticks, label } = rateAxis(1.15 * highest(lines), periodOf(unit))
  const scale = { ...linear(peak), ticks: ticks.filter((_, i) => ticks.length < 4 || i % 2 === 0) }
  const sub = words(`chart.per.${unit}`)
  return [
    { key: 'rate', title: words('chart.load'), sub, weight: 2, scale, tickLabel: label, lines, goal: null },
    (point, ms) => {
      const mean = means?.columns.achieved[means.x.findIndex((x) => x >= ms)]
      const values = [mean ?? meansOf(point).handled, targetAt(plan, ms) ?? point.target]
      return lines.map(({ name, colour }, i) => ({
        name: name || words('chart.load'),
        value: rate(values[i]!, unit),
        colour,
      }))
    },
  ]
}

function responsesLane({ wide, widthMs, words }: Scene): Built {
  const valueOf = (point: WidePoint): number => meansOf(point).responses
  const lines: OverviewLine[] = [
    { name: '', colour: 'accent', style: 'area', ...lineOf(lineSteps(wide, widthMs), valueOf) },
  ]
  const [title, sub, scale] = [words('chart.load'), words('chart.per.req/s'), linear(1.15 * (highest(lines) || 1))]
  return [
    { key: 'rate', title, sub, weight: 2, scale, tickLabel: shortTick, lines, goal: null },
    (point) => [{ name: title, value: rate(valueOf(point)), colour: 'accent' }],
  ]
}

/** Drawn from single seconds, because wide points would hide a short loss of all connections. */
function heldLanes(scene: Scene): Built[] {
  const { points, spanMs = 1000, range, endMs, words } = scene
  if (!points.some(({ held }) => (held?.open ?? 0) > 0)) return []
  // The end of the load closes all connections, which must not look like their loss.
  const seen = pointsWithin(points, range.fromMs, range.toMs, spanMs).filter(({ atMs }) => atMs < (endMs ?? Infinity))
  const { x, columns } = heldColumns(seen, spanMs, 4 * MAX_POINTS)
  const lane = (key: 'open' | 'messages', sub: string): OverviewLane => {
    const lines: OverviewLine[] = [{ name: '', colour: 'accent', style: 'area', x, values: columns[key] }]
    const peak = highest(lines) || 1
    const scale = { ...linear(1.1 * peak), ticks: [0, peak] }
    return { key, title: words(`chart.${key}`), sub, weight: 2, scale, tickLabel: count, lines, goal: null }
  }
  return [
    [
      lane('open', ''),
      (point) => [
        { name: words('chart.open'), value: count(heldDuring(point, scene).open), colour: 'accent' },
        { name: words('chart.lost'), value: count(heldDuring(point, scene).lost), colour: 'bad' },
      ],
    ],
    [
      lane('messages', words('chart.perSecond')),
      (point) => {
        const value = `${rateShort(heldDuring(point, scene).messagesPerSecond)}/s`
        return [{ name: words('chart.messages'), value, colour: 'accent' }]
      },
    ],
  ]
}

function heldDuring({ atMs, spanMs: lengthMs }: WidePoint, scene: Scene): NonNullable<RunTotals['held']> {
  const fromMs = atMs - (lengthMs ?? scene.widthMs)
  const near = pointsWithin(scene.points, fromMs, atMs, scene.spanMs)
  const { held } = heldOfSeconds(near.filter((point) => point.atMs > fromMs && point.atMs <= atMs))
  return held ?? { open: 0, lost: 0, messagesPerSecond: 0 }
}

function timeLane({ wide, widthMs, thresholds, words }: Scene): Built {
  const goal = goalOf(thresholds)
  const upper = goal === null || goal.stat === 50 ? 95 : goal.stat
  const name = (stat: number): string => {
    if (stat === 50) return words('chart.median')
    return stat === 100 ? words('chart.slowest') : words('chart.percentile', { stat })
  }
  const stats = [
    { stat: 50, colour: 'p50' },
    { stat: upper, colour: 'p95' },
  ] as const
  const steps = latencySteps(wide, widthMs)
  const lines = stats.map(({ stat, colour }): OverviewLine => {
    return { name: name(stat), colour, style: 'line', ...lineOf(steps, (point) => timeIn(point, stat).ms) }
  })
  const isEstimated = wide.some((point) => stats.some(({ stat }) => timeIn(point, stat).isEstimate))
  const scale = timeScale(lines, goal?.limit)
  const label =
    goal &&
    words('chart.goal', { stat: formatStat(goal.stat === 100 ? 'max' : goal.stat), limit: timeTick(goal.limit) })
  return [
    {
      key: 'time',
      title: words('chart.responseTime'),
      sub: [scale.log && words('chart.logScale'), isEstimated && words('chart.estimated')].filter(Boolean).join(' · '),
      weight: 4,
      scale,
      tickLabel: (ms) => (ms === 0 ? '0' : timeTick(ms)),
      lines,
      goal: goal && { value: goal.limit, label: label! },
    },
    (point) => stats.map(({ stat, colour }) => ({ name: name(stat), value: timingText(timeIn(point, stat)), colour })),
  ]
}

/** The goal for all response times that the chart shows: a missed one, otherwise that for p95, otherwise the first. */
function goalOf(thresholds: OverviewInput['thresholds']): { stat: number; limit: number } | null {
  const goals = thresholds.flatMap(({ expression, ok }) => {
    const parsed = parseThreshold(expression)
    if (!parsed.ok || parsed.threshold.metric !== 'response') return []
    const { step, status, stat, operator, limit } = parsed.threshold
    if (step !== undefined || status !== undefined || !operator.startsWith('<') || !(limit > 0)) return []
    return stat === 'min' || stat === 'mean' ? [] : [{ stat: stat === 'max' ? 100 : stat, limit, ok }]
  })
  return goals.find(({ ok }) => !ok) ?? goals.find(({ stat }) => stat === 95) ?? goals[0] ?? null
}

const STORED: Partial<Record<number, Percentile | 'max'>> = {
  50: 'p50',
  90: 'p90',
  95: 'p95',
  99: 'p99',
  99.9: 'p999',
  100: 'max',
}

function timeIn(point: WidePoint, stat: number): Timing {
  const stored = STORED[stat] ?? (point.max === null ? 'max' : undefined)
  if (stored !== undefined)
    return { ms: point[stored], isEstimate: point.estimates?.some((name) => name === stored) === true }
  const { ms, isEstimate } = quantileIn([point], stat / 100)
  return {
    ms: ms && Math.min(Math.max(ms, stat > 50 ? (point.p50 ?? 0) : 0), point.max!),
    isEstimate: isEstimate || (point.estimates ?? []).length > 0,
  }
}

function timeScale(lines: readonly OverviewLine[], limit?: number): LatencyScale {
  const high = highest(lines)
  if (limit === undefined || high <= MOST_LINEAR * limit)
    return linear(Math.max(1.1 * high, 1.25 * (limit ?? 0)) || 100, 3)
  const low = Math.min(limit / 2, ...lines[0]!.values.filter((ms) => ms !== null))
  const { min, max } = decadesAround(low, high)
  const ticks = decadeTicks(min, max)
  return { log: true, min, max, ticks: ticks.filter((_, i) => ticks.length < 6 || i % 2 === 0) }
}

function errorLane(scene: Scene): Built {
  const { wide, widthMs, endMs, words } = scene
  // The last few responses after the end of the load would turn one failure into 100 %.
  const [before, last] = [wide.at(-2), wide.at(-1)]
  const ended = (point: WidePoint): number => endedIn(point, point.spanMs ?? widthMs)
  const isRest = endMs !== null && before && last && last.atMs > endMs && ended(last) < ended(before) / 4
  const shareIn = (point: WidePoint): number => {
    const lengthMs = point.spanMs ?? widthMs
    const failures = point.errors.reduce((sum, error) => sum + error.count, 0) / (lengthMs / 1000)
    if (failures > 0) {
      const { open, lost } = heldDuring(point, scene)
      // Any connection that is still open could have been lost too.
      const exposed = lost > 0 ? (lost + open) / (lengthMs / 1000) : 0
      return failures / Math.max(failures, endedIn(point, lengthMs), exposed)
    }
    // The points of a step or a scenario have no list of errors.
    return point.lagP99 === null && point.failed > 0 ? Math.min(1, failureRate(point) ?? 1) : 0
  }
  const line = lineOf(lineSteps(isRest ? wide.slice(0, -1) : wide, widthMs), shareIn)
  const most = highest([line])
  const top = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5].find((share) => share >= most) ?? 1
  const title = words('chart.errors')
  return [
    {
      key: 'errors',
      title,
      sub: words(most === 0 ? 'chart.noErrors' : 'chart.ofRequests'),
      weight: most === 0 ? 0.5 : 1.5,
      scale: { log: false, min: 0, max: top, ticks: most === 0 ? [0] : [0, top] },
      tickLabel: (share) => `${Math.round(share * 100)}%`,
      lines: [{ name: '', colour: most === 0 ? 'target' : 'bad', style: 'area', ...line }],
      goal: null,
    },
    (point) => [{ name: title, value: percent(shareIn(point)), colour: 'bad' }],
  ]
}

function silences({ points, spanMs = 1000, widthMs, range }: Scene): Band[] {
  const seen = pointsWithin(points, range.fromMs, range.toMs, spanMs)
  const bands: Band[] = []
  stallParts(seen, spanMs, widthMs).forEach((part, i) => {
    if (part !== 'silent') return
    const [last, { atMs }] = [bands.at(-1), seen[i]!]
    if (last?.toMs === atMs - spanMs) last.toMs = atMs
    else bands.push({ fromMs: atMs - spanMs, toMs: atMs })
  })
  return bands
}

type Line = Pick<OverviewLine, 'x' | 'values'>

function lineOf(steps: readonly LineStep<WidePoint>[], valueOf: (point: WidePoint) => number | null): Line {
  return { x: steps.map(({ x }) => x), values: steps.map(({ point }) => point && valueOf(point)) }
}

function cornerLine(corners: Corners): Line {
  return { x: corners.map(([ms]) => ms), values: corners.map(([, value]) => value) }
}

function highest(lines: readonly Line[]): number {
  return lines.flatMap(({ values }) => values).reduce<number>((max, value) => Math.max(max, value ?? 0), 0)
}

function linear(max: number, ticks = 2): LatencyScale {
  return { log: false, min: 0, max, ticks: linearTicks(max, ticks + 1) }
}
