import { formatThinkTime, MAX_THINK_MS } from '../../../shared/task/steps.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { Sampler } from './flow.ts'
import type { PlanElement } from './plan.ts'
import { isScript } from './scripts.ts'
import type { PlanValues } from './values.ts'

/** Timers. All in scope pause before each request, one after the other. */

export interface Pause {
  leastMs: number
  mostMs: number
}

/** Timers that set a rate, see `load.ts`. */
export const RATE_TIMERS = /^(?:ConstantThroughputTimer|PreciseThroughputTimer|VariableThroughputTimer)$/

/** Whether all users wait for each other before a request. */
export function waitForAll(sampler: Sampler | undefined, users: number, values: PlanValues): boolean {
  return (sampler?.scope ?? []).some(({ type, properties }) => {
    const size = values.number(properties.text('groupSize'))
    return type === 'SyncTimer' && (size === 0 || size >= users)
  })
}

/** @param areTogether the users start together, so they need not wait for each other. */
export function pauseIn(
  scope: readonly PlanElement[],
  values: PlanValues,
  notes: ImportNotes,
  areTogether = false,
): Pause {
  const pauses = scope
    .filter(({ type }) => type !== 'SyncTimer' || !areTogether)
    .map((element) => pauseOf(element, values, notes))
  const sum = (key: keyof Pause): number =>
    Math.min(
      MAX_THINK_MS,
      pauses.reduce((total, pause) => total + pause[key], 0),
    )
  return { leastMs: sum('leastMs'), mostMs: sum('mostMs') }
}

/** As in the steps of a task: `500ms`, `1s-3s`. Undefined without a pause. */
export function thinkTimeOf({ leastMs, mostMs }: Pause): string | undefined {
  return mostMs < 1 ? undefined : formatThinkTime({ leastMs: Math.round(leastMs), mostMs: Math.round(mostMs) })
}

function pauseOf(element: PlanElement, values: PlanValues, notes: ImportNotes): Pause {
  const { type, properties } = element
  const delay = Math.max(0, values.number(properties.text('ConstantTimer.delay')))
  const range = Math.max(0, values.number(properties.text('RandomTimer.range')))
  switch (type) {
    case 'ConstantTimer':
      return { leastMs: delay, mostMs: delay }
    case 'UniformRandomTimer':
      return { leastMs: delay, mostMs: delay + range }
    // Tasks only have uniformly distributed pauses, so use the mean ± one standard deviation (`range`).
    case 'GaussianRandomTimer':
      return { leastMs: Math.max(0, delay - range), mostMs: delay + range }
    case 'PoissonRandomTimer':
      return { leastMs: delay + range, mostMs: delay + range }
  }
  if (/Timer$/.test(type) && !RATE_TIMERS.test(type) && !isScript(element)) notes.skip(element.place, 'unsupported')
  return { leastMs: 0, mostMs: 0 }
}
