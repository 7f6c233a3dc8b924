import { count, latency, percent, plainNumber, rate, shortTick, significant, timeTick, unitPer } from '../../format.ts'
import { searchText } from '../../locales/capacity.ts'
import { wordsIn } from '../../locales/words.ts'
import type { Language } from '../../messages/message.ts'
import type { CapacityHold, CapacityView, LevelThreshold, ModelFigures } from '../capacity.ts'
import {
  amountFigures,
  errorFigure,
  goalFigure,
  FEW_RESPONSES,
  levelMark,
  limitOf,
  levelName,
  levelReason,
  sortedLevels,
  type LevelFigure,
  type SearchWords,
} from './capacity-levels.ts'

/** All figures of the levels of a sweep, or of a search of a language model: as a table, and against each other. */

export interface FigureCell {
  text: string
  mark?: { sign: string; tone: ReturnType<typeof levelMark>['tone'] }
}

/** It has a column for each load, because there are more figures than loads. */
export interface FigureTable {
  title: string
  heads: string[]
  /** The run of each load. */
  runIds: string[]
  rows: FigureCell[][]
  notes: string[]
}

/** How a time or a speed changes with the throughput. */
export interface TradeOff {
  name: string
  x: LevelFigure
  y: LevelFigure
  /** From the lowest load to the highest. */
  points: { hold: CapacityHold; x: number; y: number }[]
}

/** Null for any other search, and before the first level. */
export function figureTable(view: CapacityView, language: Language): FigureTable | null {
  const [words, holds, isSweep] = [wordsIn(language, searchText), lastResults(view), view.levels !== undefined]
  if (holds.length === 0 || (!isSweep && !isModel(view))) return null
  const row = (name: string, cellOf: (hold: CapacityHold) => FigureCell): FigureCell[] => [
    { text: name },
    ...holds.map(cellOf),
  ]
  const figures = [
    ...amountFigures(view, words),
    ...goodputFigures(view, words),
    ...(['p50', 'p95', 'p99'] as const).map((stat) => responseFigure(view, stat, words)),
    errorFigure(view, words),
    { name: words('sweep.responses'), valueAt: ({ responses }: CapacityHold) => responses ?? null, text: count },
    ...Object.values(modelFigures(view, words)),
  ].filter(({ valueAt }) => holds.some((hold) => valueAt(hold) !== null))
  const goals = holds.findLast(({ thresholds }) => thresholds !== undefined)?.thresholds ?? []
  const loads = holds.map((hold) => levelName(view, hold.rate, words))
  const reasons = holds.flatMap((hold, i) => {
    const reason = isSweep && !isExplained(hold) ? levelReason(hold, language) : ''
    return reason === '' ? [] : `${loads[i]}: ${reason}`
  })
  return {
    title: words('sweep.figures'),
    heads: [words('capacity.load'), ...loads],
    runIds: holds.map(({ runId }) => runId),
    rows: [
      row(words('capacity.outcome'), (hold) => {
        const { shape: sign, tone, key } = levelMark(view, hold)
        return { text: words(key), mark: { sign, tone } }
      }),
      ...figures.map(({ name, text, valueAt }) => row(name, (hold) => ({ text: text(valueAt(hold)) }))),
      ...goals.map((goal) =>
        row([goal.scenario ?? [], goal.expression].flat().join(': '), (hold) => goalCell(goal, hold)),
      ),
    ],
    notes: [...reasons, ...totalText(view, words)],
  }
}

/** Empty for any other search. */
export function tradeOffs(view: CapacityView, words: SearchWords): TradeOff[] {
  if (view.levels === undefined && !isModel(view)) return []
  const holds = lastResults(view).filter(({ outcome }) => outcome !== null)
  const { tokenRate, firstTextP50, firstTextP95, speedP50 } = modelFigures(view, words)
  const isMeasured = ({ valueAt }: LevelFigure): boolean => holds.some((hold) => valueAt(hold) !== null)
  const x = isMeasured(tokenRate) ? tokenRate : amountFigures(view, words)[0]
  const times = isModel(view)
    ? [firstTextP95, firstTextP50]
    : (['p95', 'p99', 'p50'] as const).map((stat) => responseFigure(view, stat, words))
  const time = times.find(({ limit }) => limit !== undefined) ?? times[0]!
  return [time, speedP50].filter(isMeasured).map((y) => ({
    name: words('sweep.against', { x: x.name.charAt(0).toLowerCase() + x.name.slice(1), y: y.name }),
    x,
    y,
    points: holds.flatMap((hold) => {
      const point = { hold, x: x.valueAt(hold), y: y.valueAt(hold) }
      return point.x === null || point.y === null ? [] : { hold, x: point.x, y: point.y }
    }),
  }))
}

function isModel({ holds }: CapacityView): boolean {
  return holds.some(({ model }) => model !== undefined)
}

/** Of a repeated level, the last result counts. */
function lastResults(view: CapacityView): CapacityHold[] {
  return [...new Map(sortedLevels(view).map((hold) => [hold.rate, hold])).values()]
}

/** Whether the rows of the thresholds say all about a level. */
function isExplained({ outcome, behind, thresholds = [], responses = 0 }: CapacityHold): boolean {
  return outcome === 'failed' && behind === undefined && thresholds.some(({ ok }) => !ok) && responses >= FEW_RESPONSES
}

function goalCell(goal: LevelThreshold, hold: CapacityHold): FigureCell {
  const { text, valueAt } = goalFigure(goal)
  const result = hold.thresholds?.find((one) => one.expression === goal.expression && one.scenario === goal.scenario)
  const mark = result?.ok ? ({ sign: '✓', tone: 'ok' } as const) : ({ sign: '✕', tone: 'bad' } as const)
  return { text: text(valueAt(hold)), ...(result !== undefined && (result.value !== null || !result.ok) && { mark }) }
}

function totalText({ total }: CapacityView, words: SearchWords): string[] {
  if (total === undefined) return []
  const { requests, tokens = null, promptTokens = null } = total
  const counts = { requests: count(requests), tokens: count(tokens), promptTokens: count(promptTokens) }
  return [words(tokens === null ? 'sweep.total' : 'sweep.totalTokens', counts)]
}

function goodputFigures(
  { shownPer }: CapacityView,
  words: SearchWords,
): Pick<LevelFigure, 'name' | 'valueAt' | 'text'>[] {
  const text: LevelFigure['text'] = (value) => rate(value, unitPer('req/s', shownPer))
  return [
    { name: words('sweep.goodput'), valueAt: ({ goodput }) => goodput?.perSecond ?? null, text },
    { name: words('sweep.goodShare'), valueAt: ({ goodput }) => goodput?.share ?? null, text: percent },
  ]
}

function responseFigure(view: CapacityView, stat: 'p50' | 'p95' | 'p99', words: SearchWords): LevelFigure {
  const name = words('sweep.response', { stat })
  return { name, valueAt: (hold) => hold[stat] ?? null, ...TIME, limit: limitOf(view, stat) }
}

const TIME = { text: latency, tick: timeTick, isTime: true }
const AMOUNT = {
  text: (value: number | null) =>
    plainNumber(value !== null && value < 100 ? significant(value) : value && Math.round(value)),
  tick: shortTick,
}

/** In the order of the table. */
function modelFigures(view: CapacityView, words: SearchWords): Record<keyof ModelFigures, LevelFigure> {
  const of = (key: keyof ModelFigures): Pick<LevelFigure, 'valueAt'> => ({
    valueAt: ({ model }) => model?.[key] ?? null,
  })
  const time = (name: 'firstText' | 'tokenGap', stat: 50 | 95): LevelFigure => ({
    ...TIME,
    ...of(`${name}P${stat}`),
    name: words(`sweep.${name}`, { stat: `p${stat}` }),
    limit: limitOf(view, `stream.${name}.p${stat}`),
  })
  const amount = (key: 'tokenRate' | 'promptTokenRate' | 'promptLength' | 'answerLength'): LevelFigure => ({
    ...AMOUNT,
    ...of(key),
    name: words(`sweep.${key}`),
  })
  const speed = { name: words('sweep.speed', { stat: 'p50' }), limit: limitOf(view, 'stream.tokensPerSecond.p50') }
  return {
    tokenRate: amount('tokenRate'),
    speedP50: { ...AMOUNT, ...of('speedP50'), ...speed },
    firstTextP50: time('firstText', 50),
    firstTextP95: time('firstText', 95),
    tokenGapP50: time('tokenGap', 50),
    tokenGapP95: time('tokenGap', 95),
    promptLength: amount('promptLength'),
    answerLength: amount('answerLength'),
    promptTokenRate: amount('promptTokenRate'),
  }
}
