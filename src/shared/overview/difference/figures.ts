import { comparedParts, mayHaveChanged, type ComparedPart } from '../../compare/cannot-tell.ts'
import type { Change, ComparedMetric } from '../../compare/comparison.ts'
import { partKey } from '../../compare/part-name.ts'
import { latency } from '../../format.ts'
import type { JudgedThreshold } from '../../results/counting/figures/evidence.ts'
import { thresholdOf } from '../../task/thresholds/threshold-parser.ts'
import { EACH_TRANSACTION, formatStat, type Stat, type Threshold } from '../../task/thresholds/threshold.ts'
import { kindOfMetric, mainChanges, type Changed } from '../change.ts'
import { rowOfPart, type Pair } from './pair.ts'
import { timeOfStat } from './thresholds.ts'

/** Chooses the few figures that stand for a comparison. */

export interface ShownFigure {
  part: ComparedPart
  /** The figure that the verdict is about. */
  judged: ComparedMetric
  verdict: Change
  /** What is shown, such as `p95`: for a response time the percentile of its threshold, otherwise that of `judged`. */
  stat: string
  values: [before: number, after: number]
  /** The threshold on exactly this figure. */
  limit?: TimeLimit
}

export interface TimeLimit {
  result: JudgedThreshold
  threshold: Threshold & { stat: Stat }
}

/** The changes beyond noise: the worse ones first, and among those the ones that miss their threshold. */
export function changedFigures(pair: Pair): ShownFigure[] {
  const all = mainChanges(pair, pair.rows[1])
  const rank = ({ verdict, limit, values }: ShownFigure): number =>
    verdict === 'better' ? 2 : limit !== undefined && isOver(limit, values[1]) ? 0 : 1
  return all
    .filter((one) => !all.some((other) => follows(one, other)))
    .flatMap(({ part, metric, verdict }) => shownFigure(pair, part, metric, verdict) ?? [])
    .sort((a, b) => rank(a) - rank(b))
}

/** If no change is known: the transactions or steps that may have changed, then the slowest. Or else the whole run. */
export function slowestFigures(pair: Pair): ShownFigure[] {
  const figuresOf = (parts: readonly ComparedPart[]): ShownFigure[] =>
    parts.flatMap((part) => {
      const p95 = part.metrics.find(({ metric }) => metric === 'p95')
      return (p95 && shownFigure(pair, part, p95, p95.figures[1]!.verdict)) ?? []
    })
  const [whole, ...parts] = comparedParts(pair)
  const doubt = ({ part }: ShownFigure): number => Number(mayHaveChanged(part))
  const slowest = figuresOf(outerParts(pair, parts)).sort((a, b) => doubt(b) - doubt(a) || b.values[1] - a.values[1])
  return slowest.length > 0 ? slowest : figuresOf([whole!])
}

/** Transactions, the steps outside of them, and scenarios that have neither. */
export function outerParts(pair: Pair, parts: readonly ComparedPart[]): ComparedPart[] {
  const rows = pair.rows.flat()
  const inner = new Set(rows.filter(({ within, transaction }) => within !== undefined && !transaction).map(partKey))
  const divided = new Set(pair.steps.map(({ scenario }) => scenario))
  return parts.filter((part) =>
    part.step === undefined ? part.scenario !== undefined && !divided.has(part.scenario) : !inner.has(partKey(part)),
  )
}

/** Whether a change says nothing that the other has not said. */
function follows(one: Changed, other: Changed): boolean {
  const [kind, otherKind] = [kindOfMetric(one.metric), kindOfMetric(other.metric)]
  const contains = one.part.step === undefined && (one.part.scenario ?? other.part.scenario) === other.part.scenario
  if (one === other || otherKind !== 'time') return false
  // Slower responses make visits longer, and users then complete fewer of them.
  if (kind === 'iteration' || kind === 'rate') return contains && one.verdict === other.verdict
  if (kind !== 'time') return false
  // A slow part is executed less often, which lowers the percentiles of all requests.
  return contains && other.part.step !== undefined && one.verdict === 'better' && other.verdict === 'worse'
}

function shownFigure(pair: Pair, part: ComparedPart, judged: ComparedMetric, verdict: Change): ShownFigure | null {
  const [before = null, after = null] = judged.figures.map(({ value }) => value)
  if (before === null || after === null) return null
  const own: ShownFigure = { part, judged, verdict, stat: judged.metric, values: [before, after] }
  if (kindOfMetric(judged) !== 'time') return own
  for (const limit of limitsOf(pair, part)) {
    const stat = formatStat(limit.threshold.stat)
    const rated = part.metrics.find(({ metric }) => metric === stat)
    const [from = null, to = null] = [0, 1].map((run) => rated?.figures[run]?.value ?? timeOf(pair, run, part, limit))
    if (from === null || to === null) continue
    const found = rated?.figures[1]?.verdict ?? 'not-judged'
    const hasChanged = verdict === 'worse' || verdict === 'better'
    // A percentile that has stayed the same cannot stand for one that has changed.
    const isAlike =
      to > from === after > before && (found !== 'within-noise' || isOver(limit, from) !== isOver(limit, to))
    if (hasChanged && !isAlike) continue
    const isOwn = limit.threshold.step === EACH_TRANSACTION || isAbout(limit, part, to)
    return { ...own, stat, values: [from, to], ...(isOwn && { limit }) }
  }
  return own
}

export function isOver({ threshold: { operator, limit } }: TimeLimit, ms: number): boolean {
  return operator === '<' ? ms >= limit : ms > limit
}

/** A threshold of the run covers all steps of that name, in all scenarios. Its value is then not that of one part. */
function isAbout({ result, threshold }: TimeLimit, part: ComparedPart, ms: number): boolean {
  return (threshold.step ?? result.scenario) === (part.step ?? part.scenario) && latency(result.value) === latency(ms)
}

function timeOf(pair: Pair, run: number, part: ComparedPart, limit: TimeLimit): number | null {
  const listed = timeOfStat(rowOfPart(pair.rows[run]!, part)?.times, formatStat(limit.threshold.stat))
  const { scenario, expression } = limit.result
  const result = pair.results[run]!.thresholds.find((one) => one.scenario === scenario && one.expression === expression)
  const isSame = (limit.threshold.step ?? scenario) === (part.step ?? part.scenario)
  return listed ?? (isSame && scenario === part.scenario ? (result?.value ?? null) : null)
}

/** The upper limits on response times that concern a part: its own first, and of those the missed ones. */
function limitsOf({ results }: Pair, part: ComparedPart): TimeLimit[] {
  const distance = ({ result: { scenario, worst }, threshold: { step } }: TimeLimit): number => {
    if (scenario !== undefined && scenario !== part.scenario) return Infinity
    if ((step ?? scenario) === (part.step ?? part.scenario)) return 0
    // Results show that a step is a covered login only if it is the worst.
    const isWorst =
      worst !== undefined && worst.transaction === part.step && (worst.scenario ?? scenario) === part.scenario
    if (step === EACH_TRANSACTION) return part.transaction === true || isWorst ? 1 : Infinity
    return step === undefined || step === part.scenario ? 2 : Infinity
  }
  return results[1].thresholds
    .flatMap((result) => {
      const threshold = thresholdOf(result)
      const isTime =
        threshold?.metric === 'response' &&
        (threshold.status ?? threshold.everyMs) === undefined &&
        result.unit === 'ms'
      return isTime && threshold.operator.startsWith('<') ? { result, threshold } : []
    })
    .filter((limit) => distance(limit) < Infinity)
    .sort((a, b) => distance(a) - distance(b) || Number(a.result.ok) - Number(b.result.ok))
}
