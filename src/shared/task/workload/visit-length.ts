import type { FlowPart, StepSpec, TaskSpec } from '../task.ts'
import { isAction, isLoop, repetitionsOf } from '../steps/flow.ts'
import { parseThinkTime, rateUnit } from '../steps/steps.ts'
import { unitPer, type RatePeriod, type ShownUnit } from '../../format.ts'
import { isClosed, rateStages } from '../load/load.ts'
import { SLOW_RATE } from '../load/rate-text.ts'
import { hasScenarios, namedScenarios } from '../parts.ts'

/** What a task or scenario tells about the length of a visit (one iteration), before it has run. */
export interface VisitLength {
  /** Mean time from the start of a user's visit to the start of its next one: `busyMs`, or the pacing if that is longer. */
  ms: number
  /** Mean time of the pauses, of holding connections for a time, and of the assumed responses. */
  busyMs: number
  pausesMs: number
  /** The pacing determines `ms`. */
  isPaced: boolean
  /** The length depends on responses. Each loop is counted once, and each condition as true half of the time. */
  isGuess: boolean
}

export type Visit = Pick<TaskSpec, 'steps' | 'stepOrder' | 'flow' | 'pacing'> & { script?: unknown }

/**
 * Estimates the mean length of a visit, without disabled steps and those that run only once. Null for a script, whose
 * pauses are known only when it runs.
 * @param responseMs the time to assume for each response.
 */
export function visitLength(visit: Visit, responseMs = 0): VisitLength | null {
  if (visit.script !== undefined) return null
  const pauses = meanPauses(visit)
  const heldMs = meanOfVisit(visit, ({ request }) => meanMs(request.hold)).sum
  const busyMs = pauses.sum + heldMs + responseMs * (visit.steps === undefined ? 1 : meanOfVisit(visit, () => 1).sum)
  const { minMs, maxMs } = parseThinkTime(visit.pacing ?? '') ?? { minMs: 0, maxMs: 0 }
  // With a range, a visit waits only if the pacing that it draws is longer than itself.
  const waitMs =
    busyMs >= maxMs ? 0 : busyMs <= minMs ? (minMs + maxMs) / 2 - busyMs : (maxMs - busyMs) ** 2 / (2 * (maxMs - minMs))
  return { ms: busyMs + waitMs, busyMs, pausesMs: pauses.sum, isPaced: waitMs > 0, isGuess: pauses.isGuess }
}

function meanPauses(visit: Visit): { sum: number; isGuess: boolean } {
  return meanOfVisit(visit, ({ thinkTime }) => meanMs(thinkTime), undefined, meanMs)
}

/** The mean of a pause such as `1s-3s`; 0 if there is none. */
export function meanMs(time = ''): number {
  const range = parseThinkTime(time)
  return range === null ? 0 : (range.minMs + range.maxMs) / 2
}

/** The mean pause at the end of a visit, which iterations at a rate leave out. @param visit without disabled parts. */
export function lastPauseMs(visit: Visit): number {
  const endOf = (parts: readonly FlowPart[] = []): FlowPart[] =>
    parts.slice(-1).flatMap((part): FlowPart[] => {
      if (typeof part === 'string' || 'parallel' in part || isAction(part)) return [part]
      if ('choose' in part) return [{ choose: part.choose.map((one) => ({ ...one, do: endOf(one.do) })) }]
      return 'if' in part ? [{ ...part, do: endOf(part.do), else: endOf(part.else) }] : endOf(part.do)
    })
  return meanPauses({ ...visit, flow: endOf(flowOfVisit(visit)) }).sum
}

/** What each visit executes, whichever way its order is written. */
export function flowOfVisit({ steps = [], stepOrder, flow }: Visit): FlowPart[] {
  if (flow !== undefined) return flow
  const repeated = steps.filter(({ once, disabled }) => once === undefined && disabled !== true)
  if (stepOrder !== 'weighted') return repeated.map(({ name }) => name)
  return [{ choose: repeated.map(({ name, weight = 1 }) => ({ weight, do: [name] })) }]
}

/**
 * The mean sum of a cost over the steps of one visit. Of parallel steps, the highest counts.
 * @param counted a transaction that costs 1, whatever its steps cost.
 */
export function meanOfVisit(
  visit: Visit,
  costOf: (step: StepSpec) => number,
  counted?: string,
  costOfPause?: (pause: string) => number,
): { sum: number; isGuess: boolean } {
  const costs = new Map(visit.steps?.map((step) => [step.name, step.disabled === true ? 0 : costOf(step)]))
  let isGuess = false
  const sumOf = (parts: readonly FlowPart[] = []): number => parts.reduce((sum, part) => sum + meanOf(part), 0)
  function meanOf(part: FlowPart): number {
    if (typeof part === 'string') return costs.get(part) ?? 0
    if (part.disabled === true) return 0
    if (isAction(part)) return 'pause' in part ? (costOfPause?.(part.pause) ?? 0) : 0
    if ('transaction' in part && part.transaction === counted) return 1
    if ('parallel' in part) return Math.max(0, ...part.parallel.map(meanOf))
    if ('choose' in part) {
      const weights = part.choose.reduce((sum, { weight = 1 }) => sum + weight, 0)
      return part.choose.reduce((sum, { weight = 1, do: parts }) => sum + weight * sumOf(parts), 0) / (weights || 1)
    }
    const inner = sumOf(part.do)
    if ('repeat' in part) {
      const { min, max } = repetitionsOf(part.repeat)
      return (inner * (min + max)) / 2
    }
    const other = 'if' in part ? sumOf(part.else) : inner
    isGuess ||= inner !== other || (isLoop(part) && inner > 0)
    return (inner + other) / 2
  }
  const sum = sumOf(flowOfVisit(visit))
  return { sum, isGuess }
}

/** Visits of at least this length are counted per hour. */
const SLOW_VISIT_MS = 5000

type VisitWithLoad = Visit & Pick<TaskSpec, 'load' | 'scenarios'>

/**
 * The period in which the rates of a task or scenario are shown: as its rate was written, and per hour for users with
 * slow visits.
 * @param measuredMs the mean length of the iterations of a run, which is all that is known about a script.
 */
export function ratePeriod(spec: VisitWithLoad, measuredMs = 0): RatePeriod {
  const { load } = spec
  if (hasScenarios(spec))
    return commonPeriod(
      namedScenarios(spec).flatMap(([, one]) => (one.disabled === true ? [] : ratePeriod(one, measuredMs))),
    )
  if (isClosed(load)) return Math.max(visitLength(spec)?.ms ?? 0, measuredMs) >= SLOW_VISIT_MS ? 'h' : 's'
  const peak = load.rate ?? Math.max(...rateStages(load).map(({ target }) => target))
  return load.shownPer ?? (peak < SLOW_RATE ? 'h' : 's')
}

/** Of several scenarios, the shortest period applies. */
export function commonPeriod(periods: readonly RatePeriod[]): RatePeriod {
  return (['s', 'm', 'h'] as const).find((period) => periods.includes(period)) ?? 's'
}

/** The unit in which the rates of a task are shown, such as `iter/h`. `rate` in `format.ts` converts to it. */
export function shownUnit(spec: VisitWithLoad & Pick<TaskSpec, 'script'>, measuredMs = 0): ShownUnit {
  return unitPer(rateUnit(spec), ratePeriod(spec, measuredMs))
}
