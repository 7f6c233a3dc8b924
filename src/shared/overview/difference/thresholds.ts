import { latency } from '../../format.ts'
import type { DifferenceWords } from '../../locales/difference.ts'
import type { JudgedThreshold } from '../../results/counting/figures/evidence.ts'
import { partName } from '../../results/counting/figures/threshold-value.ts'
import type { Distribution } from '../../results/summary.ts'
import { judgedLabel, thresholdLimitText } from '../../results/views/labels.ts'
import { thresholdOf } from '../../task/thresholds/threshold-parser.ts'
import { formatMetric, formatStat, holds, type Threshold } from '../../task/thresholds/threshold.ts'
import { goalOf } from '../overview.ts'
import type { Tone } from './blocks.ts'
import type { Pair } from './pair.ts'

/** In the order in which they are listed. What is no longer checked as it was never looks like a success. */
const STATES = {
  broken: { mark: '✕', tone: 'bad' },
  stillMissed: { mark: '✕', tone: 'bad' },
  newMissed: { mark: '✕', tone: 'bad' },
  removed: { mark: '▲', tone: 'warn' },
  loosened: { mark: '▲', tone: 'warn' },
  unmeasured: { mark: '▲', tone: 'warn' },
  partly: { mark: '▲', tone: 'warn' },
  mended: { mark: '✓', tone: 'ok' },
  newMet: { mark: '✓', tone: 'ok' },
  stillMet: { mark: '✓', tone: 'ok' },
} as const

export type ThresholdState = keyof typeof STATES

/** A threshold of either run, with its value in both. */
export interface ThresholdChange {
  /** See {@link thresholdKey}. */
  key: string
  label: string
  before: string
  after: string
  state: ThresholdState
  mark: string
  tone: Tone
  stateText: string
  /** May be empty. */
  note: string
}

type Match = [before: JudgedThreshold | undefined, after: JudgedThreshold | undefined]

export function thresholdChanges(pair: Pair, words: DifferenceWords): ThresholdChange[] {
  const order = Object.keys(STATES)
  return matches(pair.results[0].thresholds, pair.results[1].thresholds)
    .map((match) => changeOfThreshold(match, pair, words))
    .sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state))
}

export function thresholdKey({ scenario, expression }: JudgedThreshold): string {
  return JSON.stringify([scenario, expression])
}

/** Equal thresholds belong together, and then those that differ only in their limit. */
function matches(before: readonly JudgedThreshold[], after: readonly JudgedThreshold[]): Match[] {
  const left = new Set(before)
  const take = (one: JudgedThreshold, keyOf: (one: JudgedThreshold) => string): JudgedThreshold | undefined => {
    const key = keyOf(one)
    const found = [...left].find((other) => keyOf(other) === key)
    if (found !== undefined) left.delete(found)
    return found
  }
  const equal = after.map((one) => take(one, thresholdKey))
  const matched = after.map((one, i): Match => [equal[i] ?? take(one, subjectOf), one])
  return [...matched, ...[...left].map((one): Match => [one, undefined])]
}

function subjectOf(result: JudgedThreshold): string {
  const threshold = thresholdOf(result)
  if (threshold === null) return thresholdKey(result)
  const unit = 'unit' in threshold ? threshold.unit : ''
  return JSON.stringify([result.scenario, formatMetric(threshold), threshold.operator[0], unit, threshold.everyMs])
}

function changeOfThreshold([before, after]: Match, pair: Pair, words: DifferenceWords): ThresholdChange {
  const either = (after ?? before)!
  // If the same transaction decides a threshold in both runs, it is named once, and not after each value.
  const [first, second] = [before, after].map((one) => one?.worst && partName(one.worst))
  const worst = first === second ? first : undefined
  const [was, is] = [before, after].map((one) => one && goalOf(worst ? withoutWorst(one) : one, false, words))
  const state = stateOf(before, after)
  const old = before && thresholdOf(before)
  const unchecked = after === undefined ? timeIn(pair, 1, either) : null
  const notes = [
    worst && `(${worst})`,
    old && after && before.expression !== after.expression && words('diff.limitWas', { limit: limitOf(before, old) }),
    old && unchecked !== null && !holds(unchecked, old.operator, old.limit) && words('diff.wouldMiss'),
    state === 'removed' && unchecked === null && !either.ok && words('diff.wasMissed'),
    after?.value === null && !after.ok && `(${words('diff.state.unmeasured')})`,
    is?.doubt,
  ]
  return {
    key: thresholdKey(either),
    label: judgedLabel(either, words),
    before: was?.value ?? latency(timeIn(pair, 0, either)),
    after: is?.value ?? latency(unchecked),
    state,
    ...STATES[state],
    stateText: words(`diff.state.${state}`),
    note: notes.filter(Boolean).join(' '),
  }
}

function withoutWorst({ worst: _, ...result }: JudgedThreshold): JudgedThreshold {
  return result
}

/** A metric of a script that is no time has a limit without a unit. */
function limitOf({ unit }: JudgedThreshold, threshold: Threshold): string {
  return 'stat' in threshold && unit !== 'ms' ? String(threshold.limit) : thresholdLimitText(threshold)
}

function stateOf(before: JudgedThreshold | undefined, after: JudgedThreshold | undefined): ThresholdState {
  if (after === undefined) return 'removed'
  if (!after.ok) return before === undefined ? 'newMissed' : before.ok ? 'broken' : 'stillMissed'
  // The threshold of a script holds if nothing was measured, which mends nothing.
  if (after.value === null && before?.value != null) return 'unmeasured'
  const old = before === undefined || before.expression === after.expression ? null : thresholdOf(before)
  if (old !== null && after.value !== null && !holds(after.value, old.operator, old.limit)) return 'loosened'
  if (after.missedBy !== undefined) return 'partly'
  return before === undefined ? 'newMet' : before.ok ? 'stillMet' : 'mended'
}

/** The response time that a threshold is about, in a run that does not have it. Null if that is not known for sure. */
function timeIn(pair: Pair, run: 0 | 1, result: JudgedThreshold): number | null {
  const threshold = thresholdOf(result)
  if (threshold?.metric !== 'response' || threshold.status !== undefined || result.unit !== 'ms') return null
  const stat = formatStat(threshold.stat)
  const { scenario } = result
  if (threshold.step === undefined) {
    const part = scenario === undefined ? pair : pair.scenarios.find(({ name }) => name === scenario)
    return part?.metrics.find(({ metric }) => metric === stat)?.figures[run]?.value ?? null
  }
  const rows = pair.rows[run].filter(
    (row) => row.step === threshold.step && (scenario ?? row.scenario) === row.scenario,
  )
  return rows.length === 1 ? timeOfStat(rows[0]!.times, stat) : null
}

/** Null for a percentile that results do not list. */
export function timeOfStat(times: Distribution | undefined, stat: string): number | null {
  const value = (times as Record<string, unknown> | undefined)?.[stat]
  return typeof value === 'number' ? value : null
}
