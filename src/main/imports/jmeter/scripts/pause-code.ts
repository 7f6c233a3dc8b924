import type { PlanElement } from '../document/plan.ts'
import { factorOf } from '../elements/pauses.ts'
import type { PlanValues } from '../variables/values.ts'
import type { ThreadCode } from './thread-code.ts'
import { isScript } from '../document/element-kinds.ts'

/** Timers and Flow Control Actions whose pause is computed during the run. */

const RANDOM_DELAYS = new Map([
  ['UniformRandomTimer', 'uniformDelay'],
  ['GaussianRandomTimer', 'gaussianDelay'],
  ['PoissonRandomTimer', 'poissonDelay'],
])

/** Whether the element waits for a time of its own, rather than for a rate or for other users. */
export function isPause(element: PlanElement): boolean {
  const { type, properties } = element
  if (type === 'TestAction') return /^1?$/.test(properties.text('ActionProcessor.action'))
  return type === 'ConstantTimer' || RANDOM_DELAYS.has(type) || (isScript(element) && type.endsWith('Timer'))
}

export function isComputedPause(element: PlanElement, values: PlanValues): boolean {
  if (!isPause(element)) return false
  const [delay, range] = settingsOf(element)
  return isScript(element) || (values.range(delay) === null && values.isComputed(delay)) || values.isComputed(range)
}

/** An expression for the sum of the pauses, in milliseconds. */
export function delayCode(elements: readonly PlanElement[], thread: ThreadCode): string {
  const { plan } = thread
  const delays = elements.map((element) => {
    if (isScript(element)) {
      const code = plan.script(element)
      return code.startsWith('//') ? `(\n${code}\n0)` : thread.once(element, code)
    }
    const [written, range] = settingsOf(element)
    const delay = /^\d*$/.test(written)
      ? String(Number(written))
      : plan.call('wholeNumber', plan.text(element, written))
    const random = RANDOM_DELAYS.get(element.type)
    if (random === undefined) return delay
    const factor = factorOf(element, plan.parts.values)
    return `${factor === 1 ? '' : `${factor} * `}${plan.call(random, delay, plan.text(element, range, ' range'))}`
  })
  return `Math.max(0, ${delays.join(' + ')})`
}

function settingsOf({ type, properties }: PlanElement): [delay: string, range: string] {
  const delay = properties.text(type === 'TestAction' ? 'ActionProcessor.duration' : 'ConstantTimer.delay')
  return [delay.trim(), properties.text('RandomTimer.range')]
}
