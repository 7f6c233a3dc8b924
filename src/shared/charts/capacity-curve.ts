import { PERIOD_SECONDS, shortTick, unitPer } from '../format.ts'
import type { CapacityView } from '../results/capacity.ts'
import {
  levelFigures,
  levelMark,
  levelName,
  sortedLevels,
  type LevelFigure,
  type SearchWords,
} from '../results/views/capacity-levels.ts'
import { tradeOffs, type TradeOff } from '../results/views/level-figures.ts'
import { decadesAround, decadeTicks, linearTicks } from '../ticks.ts'

/** One figure of a search over the load or the throughput, laid out for an SVG. The screen and the report draw the same. */
export interface CurvePanel {
  name: string
  viewBox: string
  /** `kind` is a CSS class. */
  paths: { kind: string; d: string }[]
  labels: { kind: string; x: number; y: number; anchor: 'start' | 'middle' | 'end'; text: string }[]
  /** A small shape for each tested level. */
  marks: { tone: string; d: string; title: string }[]
}

const [WIDTH, HEIGHT] = [520, 224]
const [LEFT, RIGHT, TOP, BOTTOM] = [64, WIDTH - 24, 20, HEIGHT - 38]
/** If an overload exceeds a time limit by more than this factor, a linear axis would hide the levels that pass. */
const MOST_LINEAR = 8
const SHAPES = {
  held: 'm-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0',
  failed: 'm-3.5-3.5l7 7m0-7l-7 7',
  untrusted: 'm0-3l3 5.5h-6z',
}

/**
 * The deciding goal and the throughput over the load, and for a sweep or a language model the times over the throughput.
 * Empty until a level is judged.
 */
export function capacityCurve(view: CapacityView, words: SearchWords): CurvePanel[] {
  if (view.holds.every(({ outcome }) => outcome === null)) return []
  const [throughput, goal] = levelFigures(view, words)
  const curves = tradeOffs(view, words).map((one) => tradeOffPanel(view, one, words))
  const overLoad = (figure: LevelFigure | undefined): CurvePanel => panelOf(view, figure!, words)
  if (view.levels === undefined) return [overLoad(goal), overLoad(throughput), ...curves]
  return [...curves, overLoad(throughput), overLoad(goal)].slice(0, 2)
}

function tradeOffPanel(
  view: CapacityView,
  { name, x: across, y: up, points }: TradeOff,
  words: SearchWords,
): CurvePanel {
  const max = 1.12 * Math.max(...points.map(({ x }) => x)) || 1
  const xAt = (value: number): number => between(LEFT, RIGHT, value / max)
  const y = valueAxis(
    points.map((point) => point.y),
    up,
  )
  const panel = emptyPanel(name, y, up, words)
  const { labels, marks, paths } = panel
  for (const tick of linearTicks(max, 6))
    labels.push({ kind: '', x: xAt(tick), y: BOTTOM + 16, anchor: 'middle', text: across.tick(tick) })
  labels.push({ kind: '', x: (LEFT + RIGHT) / 2, y: HEIGHT - 5, anchor: 'middle', text: across.name })
  const named: CurvePanel['labels'] = []
  for (const { hold, ...point } of points) {
    const [at, load, { tone, key }] = [
      { x: xAt(point.x), y: y.at(point.y) },
      levelName(view, hold.rate, words),
      levelMark(view, hold),
    ]
    const title = [load, across.text(point.x), up.text(point.y), words(key)].join(' · ')
    marks.push({ tone, d: `M${at.x} ${at.y}${SHAPES[hold.outcome!]}`, title })
    // Times rise and speeds fall, so the line leaves room on opposite sides.
    const isRight = up.isTime !== true || at.x < LEFT + 50
    const name = { kind: 'name', x: at.x + (isRight ? 4 : -6), y: at.y - 7, text: load }
    if (!named.some((other) => Math.abs(other.x - name.x) < 56 && Math.abs(other.y - name.y) < 13))
      named.push({ ...name, anchor: isRight ? 'start' : 'end' })
  }
  labels.push(...named)
  const line = points.flatMap(({ hold, ...point }) =>
    hold.outcome === 'untrusted' ? [] : `${xAt(point.x)} ${y.at(point.y)}`,
  )
  if (line.length > 1) paths.push({ kind: 'line accent', d: `M${line.join('L')}` })
  return panel
}

/** With the grid and the limit of the figure. */
function emptyPanel(name: string, y: Axis, { tick, limit }: LevelFigure, words: SearchWords): CurvePanel {
  const panel: CurvePanel = { name, viewBox: `0 0 ${WIDTH} ${HEIGHT}`, paths: [], labels: [], marks: [] }
  const { paths, labels } = panel
  const across = (value: number): string => `M${LEFT} ${y.at(value)}H${RIGHT}`
  paths.push({ kind: 'grid', d: y.ticks.map(across).join('') })
  for (const value of y.ticks)
    labels.push({ kind: '', x: LEFT - 8, y: y.at(value) + 4, anchor: 'end', text: tick(value) })
  if (limit === undefined) return panel
  const text = words('capacity.goalLine', { limit: tick(limit) })
  paths.push({ kind: 'threshold', d: across(limit) })
  labels.push({ kind: 'threshold-name', x: LEFT + 4, y: y.at(limit) - 5, anchor: 'start', text })
  return panel
}

function panelOf(view: CapacityView, figure: LevelFigure, words: SearchWords): CurvePanel {
  const points = sortedLevels(view).flatMap((hold) => {
    const value = figure.valueAt(hold)
    return value === null || hold.outcome === null ? [] : { hold, value, shape: SHAPES[hold.outcome] }
  })
  const [x, y] = [
    loadAxis(view),
    valueAxis(
      points.map(({ value }) => value),
      figure,
    ),
  ]
  const panel = emptyPanel(figure.name, y, figure, words)
  const { paths, labels, marks } = panel
  const centred = (at: number, top: number, text: string, kind = ''): void =>
    void labels.push({ kind, x: at, y: top, anchor: 'middle', text })

  for (const tick of x.ticks) centred(x.at(tick), BOTTOM + 16, shortTick(tick * x.factor))
  const unit = unitPer(view.unit, view.shownPer)
  centred((LEFT + RIGHT) / 2, HEIGHT - 5, words(view.by === 'users' ? 'capacity.byUsers' : 'capacity.loadIn', { unit }))
  const [{ holds }, { planned }] = [view.bounds, view]
  if (holds !== null) {
    paths.push({ kind: 'knee', d: `M${x.at(holds)} ${TOP}V${BOTTOM}` })
    centred(x.at(holds), TOP - 6, levelName(view, holds, words), 'name strong')
  }
  if (planned !== undefined && planned !== holds && x.at(planned) <= RIGHT) {
    paths.push({ kind: 'event', d: `M${x.at(planned)} ${TOP}V${BOTTOM}` })
    const isCrowded = holds !== null && Math.abs(x.at(holds) - x.at(planned)) < 70
    centred(x.at(planned), TOP + (isCrowded ? 8 : -6), words('capacity.planned'), 'name')
  }
  // Of a repeated level, the line takes the last result, as the search does.
  const line = new Map<number, string>()
  for (const { hold, value, shape } of points) {
    const [{ tone, key }, place] = [levelMark(view, hold), `${x.at(hold.rate)} ${y.at(value)}`]
    const title = [levelName(view, hold.rate, words), figure.text(value), words(key)].join(' · ')
    marks.push({ tone, d: `M${place}${shape}`, title })
    if (hold.outcome !== 'untrusted') line.set(hold.rate, place)
  }
  if (line.size > 1) paths.push({ kind: 'line accent', d: `M${[...line.values()].join('L')}` })
  return panel
}

interface Axis {
  ticks: number[]
  at: (value: number) => number
}

/** `factor` converts a level to the unit in which it is shown. */
function loadAxis({ holds, by, shownPer = 's' }: CapacityView): Axis & { factor: number } {
  const max = 1.06 * Math.max(...holds.map(({ rate }) => rate))
  const factor = by === 'users' ? 1 : PERIOD_SECONDS[shownPer]
  const ticks = linearTicks(max * factor, 6).filter((tick) => by !== 'users' || Number.isInteger(tick))
  return { factor, ticks: ticks.map((tick) => tick / factor), at: (level) => between(LEFT, RIGHT, level / max) }
}

function valueAxis(values: number[], { limit, isTime }: LevelFigure): Axis {
  const highest = Math.max(limit ?? 0, ...values)
  if (isTime === true && limit !== undefined && highest > MOST_LINEAR * limit) {
    const { min, max } = decadesAround(Math.min(limit, ...values), highest)
    const at: Axis['at'] = (value) => between(BOTTOM, TOP, Math.log(value / min) / Math.log(max / min))
    return { ticks: decadeTicks(min, max), at }
  }
  const max = highest > 0 ? 1.12 * highest : 1
  return { ticks: linearTicks(max, 5), at: (value) => between(BOTTOM, TOP, value / max) }
}

function between(from: number, to: number, share: number): number {
  return Number((from + (to - from) * Math.max(0, share)).toFixed(1))
}
