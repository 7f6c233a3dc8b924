import { MAX_THINK_MS } from '../../../../shared/task/steps/steps.ts'
import { quoted } from '../code/written-code.ts'
import type { PlanElement } from '../document/plan.ts'
import type { PlanCode } from './plan-code.ts'

/** The processors of the plugin *Inter-Thread Communication*, which pass values between threads through queues. */

export function queueCode(element: PlanElement, plan: PlanCode): string {
  const [{ type, properties }, { values }] = [element, plan.parts]
  const queue = quoted(values.nameOf(`queue ${values.settled(properties.text('FifoName')).trim()}`))
  if (type === 'FifoPutPostProcessor') return `pm.queues.put(${queue}, ${plan.text(element, properties.text('Value'))})`
  const waitMs = Math.min(MAX_THINK_MS, 1000 * values.number(properties.text('Timeout'), Infinity))
  return plan.call(
    'vars.put',
    plan.text(element, properties.text('Variable')),
    `await pm.queues.take(${queue}, ${waitMs})`,
  )
}
