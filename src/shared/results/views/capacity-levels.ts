import { formatDuration } from '../../duration.ts'
import { count, latency, percent, PERIOD_SECONDS, rate, shortTick, timeTick, unitPer } from '../../format.ts'
import type { searchText } from '../../locales/capacity.ts'
import { translate, translateField } from '../../locales/translate.ts'
import type { Words } from '../../locales/words.ts'
import type { Language } from '../../messages/message.ts'
import { parseThreshold } from '../../task/thresholds/threshold-parser.ts'
import { formatMetric, type Threshold } from '../../task/thresholds/threshold.ts'
import type { CapacityHold, CapacityProgress, CapacityView, LevelThreshold } from '../capacity.ts'
import { shownResult } from '../counting/figures/threshold-value.ts'

/** What the screen, the report and the terminal show of a search. Curve and table take their figures from here. */

export type SearchWords = Words<keyof typeof searchText>

/** Something that is measured at each level. */
export interface LevelFigure {
  name: string
  /** In the unit in which it is shown. */
  valueAt: (hold: CapacityHold) => number | null
  text: (value: number | null) => string
  tick: (value: number) => string
  limit?: number | undefined
  isTime?: boolean
}

const MARKS = {
  held: { shape: '✓', tone: 'ok', key: 'capacity.held' },
  failed: { shape: '✕', tone: 'bad', key: 'capacity.missed' },
  untrusted: { shape: '▲', tone: 'warn', key: 'capacity.untrusted' },
  running: { shape: '◐', tone: 'pending', key: 'capacity.testing' },
  stopped: { shape: '■', tone: 'plain', key: 'capacity.stopped' },
} as const

export function levelMark({ status }: CapacityView, { outcome }: CapacityHold): (typeof MARKS)[keyof typeof MARKS] {
  return MARKS[outcome ?? (status === 'running' ? 'running' : 'stopped')]
}

/** A limit of the test is never red, because it says nothing against the target. */
export function answerTone(view: CapacityView): 'ok' | 'warn' | 'bad' | 'plain' {
  const { status, bounds, planned = 0, preparation } = view
  if (status !== 'finished') return status === 'failed' ? 'bad' : 'plain'
  if (bounds.holds === null || bounds.holds < planned) return bounds.limitedBy === 'target' ? 'bad' : 'warn'
  if (bounds.limitedBy !== 'target' && bounds.limitedBy !== 'ceiling') return 'warn'
  return preparation?.warnings.some(({ changesResult }) => changesResult) === true ? 'warn' : 'ok'
}

/** The notes of a search, and the warnings from before its start that change its result. */
export function answerNotes({ notes = [], preparation }: CapacityView, language: Language): string[] {
  const warnings = preparation?.warnings.filter(({ changesResult }) => changesResult) ?? []
  return [
    ...notes.map((note) => translate(language, note)),
    ...warnings.map((warning) => translateField(language, warning, 'text')),
  ]
}

export function searchTitle({ levels, taskName: name }: CapacityView, words: SearchWords): string {
  return words(levels === undefined ? 'capacity.of' : 'sweep.of', { name })
}

/** Only for the present level. How many levels follow is not known. */
export function timeLeft({ phase, levelLeftMs }: CapacityProgress, words: SearchWords): string {
  if (phase === 'finishing') return ''
  const stepMs = levelLeftMs > 120_000 ? 60_000 : 5000
  return words('capacity.left', { time: formatDuration(Math.max(1, Math.round(levelLeftMs / stepMs)) * stepMs) })
}

/** The load that has passed: `52 users`, or `at least 52 users` if no limit of the target was found above it. */
export function passedLoadText(view: CapacityView, words: SearchWords): string {
  const { holds, limitedBy } = view.bounds
  if (holds === null) return words(limitedBy === 'target' ? 'capacity.noLoad' : 'capacity.unknownLoad')
  const load = levelName(view, holds, words)
  return isNarrowedDown(view) ? load : words('capacity.atLeastLoad', { load })
}

/** Otherwise the load that has passed is only a lower bound of the capacity. */
export function isNarrowedDown({ status, bounds, notes = [] }: CapacityView): boolean {
  const isCutShort = notes.some(({ key }) => key === 'capacity.note.notRecovered')
  return status === 'finished' && bounds.limitedBy === 'target' && !isCutShort
}

export function levelName(
  view: Pick<CapacityView, 'by' | 'unit' | 'shownPer'>,
  level: number,
  words: SearchWords,
): string {
  if (view.by !== 'users') return rate(level, unitPer(view.unit, view.shownPer))
  return words(level === 1 ? 'capacity.user' : 'capacity.userCount', { count: count(level) })
}

/** From the lowest load to the highest. Repeated levels stay in the order of their tests. */
export function sortedLevels({ holds }: CapacityView): CapacityHold[] {
  return [...holds].sort((a, b) => a.rate - b.rate)
}

/** With fewer responses, p95 is just the slowest one. */
export const FEW_RESPONSES = 20

/** Why a level has not passed, and whether its figures are rough. */
export function levelReason(hold: CapacityHold, language: Language): string {
  const { outcome, sentence, isBrief, responses = 0, connections } = hold
  if (isBrief) return translate(language, { key: 'capacity.brief', params: {} })
  const isRough = responses > 0 && responses < FEW_RESPONSES && connections === undefined
  const reasons = [
    outcome === 'held' ? null : sentence,
    isRough ? { key: 'capacity.few', params: { n: responses } } : null,
  ]
  return reasons.flatMap((one) => (one === null ? [] : translate(language, one))).join(' ')
}

/** The connections or the throughput, the figure of the deciding goal, and then a response time and the errors unless that is one of them. */
export function levelFigures(view: CapacityView, words: SearchWords): LevelFigure[] {
  const results = view.holds.findLast(({ thresholds }) => thresholds !== undefined)?.thresholds ?? []
  const [slowest] = results
    .filter(({ unit, value }) => unit === 'ms' && value !== null)
    .sort((a, b) => shareOfLimit(b) - shareOfLimit(a))
  const time = slowest === undefined ? percentileFigure(view) : goalFigure(slowest)
  const failed = view.holds.findLast((hold) => hold.rate === view.bounds.failsAt && hold.outcome === 'failed')
  const missed = failed?.thresholds?.find(({ ok }) => !ok)
  const goal = missed === undefined ? time : goalFigure(missed)
  const [[amount, ...more], errors] = [amountFigures(view, words), errorFigure(view, words)]
  if (goal.name === 'errors') return [amount, { ...goal, name: errors.name }, time, ...more]
  return [amount, goal, ...(goal.isTime === true ? [] : [time]), errors, ...more]
}

/** Users who stay connected have no throughput. */
export function amountFigures(view: CapacityView, words: SearchWords): [LevelFigure, ...LevelFigure[]] {
  const throughput = throughputFigure(view, words)
  if (view.holds.every(({ connections }) => connections === undefined)) return [throughput]
  const open: LevelFigure = {
    name: words('capacity.connections'),
    valueAt: ({ connections = null }) => connections,
    text: count,
    tick: shortTick,
  }
  return view.holds.some((hold) => (hold.throughput ?? 0) > 0) ? [open, throughput] : [open]
}

/** A search counts successes. A sweep counts all answers, because it shows the goodput beside them. */
function throughputFigure({ counted, levels, unit, shownPer = 's' }: CapacityView, words: SearchWords): LevelFigure {
  const seconds = PERIOD_SECONDS[shownPer]
  return {
    name: counted === undefined ? words('capacity.throughput') : words('capacity.throughputOf', { name: counted }),
    valueAt: ({ achievedRate, throughput = achievedRate }) => {
      const perSecond = levels !== undefined && counted === undefined ? achievedRate : throughput
      return perSecond && perSecond * seconds
    },
    text: (value) => rate(value && value / seconds, counted === undefined ? unitPer(unit, shownPer) : `/${shownPer}`),
    tick: (value) => `${shortTick(value)}/${shownPer}`,
  }
}

export function errorFigure({ unit }: CapacityView, words: SearchWords): LevelFigure {
  const name = words(unit === 'iter/s' ? 'capacity.failedVisits' : 'capacity.errors')
  return { name, valueAt: ({ errorRate }) => errorRate, text: percent, tick: percent }
}

export function goalFigure({ expression, scenario, unit }: LevelThreshold): LevelFigure {
  const threshold = parsed(expression)
  const text: LevelFigure['text'] = (value) => shownResult({ expression, value, unit })
  return {
    name: [scenario ?? [], threshold === undefined ? expression : formatMetric(threshold)].flat().join(': '),
    valueAt: ({ thresholds }) =>
      thresholds?.find((one) => one.expression === expression && one.scenario === scenario)?.value ?? null,
    text,
    tick: unit === 'ms' ? timeTick : unit === '' ? text : (value) => `${shortTick(value)}${unit}`,
    limit: threshold?.limit,
    isTime: unit === 'ms',
  }
}

/** For a search without values of a goal for times. It shows p99 if its levels have measured no p95. */
function percentileFigure(view: CapacityView): LevelFigure {
  const name = view.holds.some(({ p95, p99 }) => p95 === undefined && p99 !== null) ? 'p99' : 'p95'
  const limit = limitOf(view, name)
  return { name, valueAt: (hold) => hold[name] ?? null, text: latency, tick: timeTick, limit, isTime: true }
}

/** The limit that a threshold sets for a metric such as `p95`. */
export function limitOf({ thresholds }: CapacityView, metric: string): number | undefined {
  return thresholds.map(parsed).find((one) => one !== undefined && formatMetric(one) === metric)?.limit
}

function shareOfLimit({ expression, value }: LevelThreshold): number {
  const threshold = parsed(expression)
  return threshold?.operator.startsWith('<') === true ? value! / threshold.limit : 0
}

function parsed(expression: string): Threshold | undefined {
  const read = parseThreshold(expression)
  return read.ok ? read.threshold : undefined
}
