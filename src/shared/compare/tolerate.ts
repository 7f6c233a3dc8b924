import { inputError } from '../errors.ts'
import type { Summary } from '../results/summary.ts'
import {
  DEFAULT_TOLERANCE,
  formatTolerance,
  toleranceProblems,
  tolerancesIn,
  type Tolerance,
} from '../task/thresholds/tolerance.ts'
import { sum } from '../sum.ts'
import type { ComparedFigure, ComparedMetric, ComparedStep } from './comparison.ts'
import { shareOf, timingOf, type Metric, type RowMetric } from './metrics.ts'
import type { Measurements } from './measurements.ts'
import { timeAt } from './rank-test.ts'
import type { PartName } from './part-name.ts'

/** Decides which changes for the worse are small enough to be accepted, although they are more than noise. */

/** The tolerances that a run is judged by. That of the whole run comes first. */
export function tolerancesOf({ run }: Summary): Tolerance[] {
  const own = tolerancesIn(run.tolerances)
  const whole = own.find(({ name }) => name === undefined) ?? DEFAULT_TOLERANCE
  return [whole, ...own.filter((one) => one !== whole)]
}

/**
 * Replaces the tolerances that runs have from their tasks. Throws AppError `bad-input` for an invalid one, and for a name
 * that none of the runs has.
 * @param place what problems name as their place, such as a flag.
 */
export function withTolerances<Run extends { summary: Summary }>(
  runs: readonly Run[],
  texts: readonly string[] | undefined,
  place: string,
): Run[] {
  if (texts === undefined) return [...runs]
  requireTolerances(texts, runs, place)
  const tolerances = tolerancesIn(texts).map(formatTolerance)
  return runs.map((one) => ({ ...one, summary: { ...one.summary, run: { ...one.summary.run, tolerances } } }))
}

/** Throws as {@link withTolerances} does. */
export function requireTolerances(
  texts: readonly string[],
  runs: readonly { summary: Summary }[],
  place: string,
): void {
  const parts = runs.flatMap(({ summary }) => [summary, ...(summary.scenarios ?? [])]).flatMap(({ steps }) => steps)
  const names = [...new Set(parts.map(({ name }) => name))]
  const [first, ...others] = toleranceProblems(texts, names).map((one) => ({ ...one, path: place }))
  if (first !== undefined) throw inputError([first, ...others])
}

/**
 * The tolerance of a part: its own, or else that of the transaction around it, of its scenario, or of the run.
 * @param summary of the run or scenario that the part belongs to.
 */
export function toleranceOf(all: readonly Tolerance[], part: PartName, { steps }: Pick<Summary, 'steps'>): Tolerance {
  if (all.length === 1) return all[0]!
  // The only step of a run is judged as that run.
  const names = namesAround(part.step ?? (steps.length === 1 ? steps[0]!.name : undefined), { steps })
  return [...names, part.scenario].flatMap((wanted) => all.find(({ name }) => name === wanted) ?? [])[0] ?? all[0]!
}

/** The name of a step, and those of the transactions around it, from the inside out. */
export function namesAround(step: string | undefined, { steps }: Pick<Summary, 'steps'>): string[] {
  const names = new Set(step === undefined ? [] : [step])
  for (const name of names) names.add(steps.find((one) => one.name === name)?.within ?? name)
  return [...names]
}

/** A step or a scenario, whose times are contained in those of something else. */
export interface InnerPart extends Pick<ComparedStep, 'metrics'> {
  tolerance: Tolerance
  /** In the first run. */
  responses: number
}

/**
 * Raises the tolerance of a run, a scenario or a transaction by the time that its parts have lost within larger
 * tolerances of their own. Otherwise what is accepted for a step would still fail everything that contains it.
 * @param whole of the first run. Missing for a transaction, which takes as much longer as its steps.
 */
export function withRoomFor(
  tolerance: Tolerance,
  parts: readonly InnerPart[],
  run: number,
  metric: RowMetric,
  whole?: Measurements,
): Tolerance {
  const laxer = parts.filter(({ tolerance: own }) => own.percent > tolerance.percent || own.ms > tolerance.ms)
  const lost = sum(laxer.map((part) => acceptedLoss(part, run)))
  if (lost === 0 || whole === undefined || timingOf(metric) !== null) return { ...tolerance, ms: tolerance.ms + lost }
  const share = sum(laxer.map(({ responses }) => responses)) / Math.max(1, whole.responses)
  const rank = shareOf(metric as Metric)
  // However slow 1 % of the responses become, they raise the median at most to the former p51.
  const reach =
    rank === null
      ? lost * share
      : rank + share > 1
        ? lost
        : timeAt(rank + share, whole.ranks) - timeAt(rank, whole.ranks)
  return { ...tolerance, ms: tolerance.ms + Math.min(lost, reach) }
}

function acceptedLoss({ metrics, tolerance }: InnerPart, run: number): number {
  const times = metrics.filter(({ metric }) => timingOf(metric) === null && shareOf(metric as Metric) !== null)
  const each = times.map(({ figures }) => {
    const [from, to] = [figures[0]?.value ?? 0, figures[run]?.value ?? 0]
    return from === 0 ? 0 : Math.min(to - from, Math.max(tolerance.ms, (from * tolerance.percent) / 100))
  })
  return Math.max(0, ...each)
}

/**
 * Marks a worse figure as tolerated if it is within the tolerance. More errors never are, and neither is falling behind
 * a target rate.
 * @param summary of the later run.
 */
export function tolerated(
  figure: ComparedFigure,
  { metric, unit }: Pick<ComparedMetric, 'metric' | 'unit'>,
  { percent, ms }: Tolerance,
  summary: Summary,
): ComparedFigure {
  const { verdict, value, change } = figure
  if (verdict !== 'worse' || !value || change === null || unit === 'share') return figure
  if (metric === 'rate' && summary.run.model === 'open') return figure
  // Half the speed is twice the time.
  const longer = change > 0 ? change : 1 / (1 + change) - 1
  const time = timeOf(metric, unit, value, summary)
  const isWithin = longer * 100 <= percent + ROUNDING || (time !== null && time - time / (1 + longer) <= ms + ROUNDING)
  return isWithin ? { ...figure, verdict: 'tolerated' } : figure
}

const ROUNDING = 1e-9

/** The time to which the absolute tolerance applies, ms. Null if only the relative one does. */
function timeOf(metric: RowMetric, unit: ComparedMetric['unit'], value: number, summary: Summary): number | null {
  // Users who wait longer complete less, so their throughput counts as the time that each of them has for a request.
  if (metric === 'rate') return summary.run.users ? (1000 * summary.run.users) / summary.requests.perSecond : null
  // A few ms for each token add up to seconds.
  return unit === 'ms' && timingOf(metric)?.timing !== 'tokenGap' ? value : null
}
