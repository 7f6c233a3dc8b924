import { formatThinkTime, MAX_THINK_MS } from '../../../../shared/task/steps/steps.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import type { Sampler } from '../samplers/sampler.ts'
import { factorOf, gaussianPause, pauseWith, sumOfPauses, type Pause } from '../elements/pauses.ts'
import type { PlanElement } from '../document/plan.ts'
import type { PlanValues } from '../variables/values.ts'
import { isScript } from '../document/element-kinds.ts'

/** Converts timers. Each timer in scope pauses before every request, so their pauses add up. */

/** Timers that set a rate, see `rates.ts`. */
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
  notes: PlanNotes,
  areTogether = false,
): Pause {
  const pauses = scope
    .filter(({ type }) => type !== 'SyncTimer' || !areTogether)
    .map((element) => scaled(pauseOf(element, values, notes), factorOf(element, values)))
  const { minMs, maxMs } = sumOfPauses(pauses)
  const longest = maxMs + Math.min(0, minMs)
  if (longest > MAX_THINK_MS) notes.skip(scope.at(-1)!.place, 'long-pause')
  // The mean is kept. It is reported if that costs more than a tenth of the spread.
  if (longest < 0.9 * (maxMs - minMs))
    for (const { type, place } of scope) if (/^(?:Gaussian|Poisson)/.test(type)) notes.skip(place, 'pause-spread')
  return { minMs: Math.min(MAX_THINK_MS, Math.max(0, minMs)), maxMs: Math.min(MAX_THINK_MS, longest) }
}

function scaled({ minMs, maxMs }: Pause, factor: number): Pause {
  return { minMs: minMs * factor, maxMs: maxMs * factor }
}

/** As in the steps of a task: `500ms`, `1s-3s`. Undefined without a pause. */
export function thinkTimeOf({ minMs, maxMs }: Pause): string | undefined {
  return maxMs < 1 ? undefined : formatThinkTime({ minMs: Math.round(minMs), maxMs: Math.round(maxMs) })
}

function pauseOf(element: PlanElement, values: PlanValues, notes: PlanNotes): Pause {
  const { type, properties } = element
  if (type === 'TestAction' && !/^1?$/.test(properties.text('ActionProcessor.action'))) {
    properties.ignore()
    notes.needsCode(element.place)
    return { minMs: 0, maxMs: 0 }
  }
  const written = properties.text(type === 'TestAction' ? 'ActionProcessor.duration' : 'ConstantTimer.delay')
  const drawn = values.range(written)
  const delay = Math.max(0, drawn?.min ?? values.number(written))
  const longest = Math.max(delay, drawn?.max ?? 0)
  const range = Math.max(0, values.number(properties.text('RandomTimer.range')))
  switch (type) {
    case 'TestAction':
    case 'ConstantTimer':
      return { minMs: delay, maxMs: longest }
    case 'UniformRandomTimer':
      return { minMs: delay, maxMs: longest + range }
    case 'GaussianRandomTimer':
      return sumOfPauses([gaussianPause((delay + longest) / 2, range), pauseWith(0, (longest - delay) ** 2 / 12)])
    case 'PoissonRandomTimer':
      return sumOfPauses([{ minMs: delay, maxMs: longest }, pauseWith(range, range)])
  }
  if (/Timer$/.test(type) && !RATE_TIMERS.test(type) && !isScript(element))
    notes.skip(element.place, type === 'SyncTimer' ? 'sync-timer' : 'unsupported')
  return { minMs: 0, maxMs: 0 }
}
