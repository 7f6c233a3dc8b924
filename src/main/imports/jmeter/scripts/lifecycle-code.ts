import { SKIP_REQUEST } from '../../../../shared/task/code.ts'
import type { FlowPart, StepSpec } from '../../../../shared/task/task.ts'
import { parseThinkTime } from '../../../../shared/task/steps/steps.ts'
import { quoted } from '../code/written-code.ts'
import type { PlanElement } from '../document/plan.ts'
import type { PlanValues } from '../variables/values.ts'
import { block, lines, type PlanCode } from './plan-code.ts'
import { isOfQueue } from '../document/element-kinds.ts'

/** A setup or a teardown has steps, but no flow. So what its flow would do becomes code before these steps. */

export interface LifecycleCode {
  /** What precedes each step. */
  before: Map<string, string>
  /** What follows the last one. */
  rest: string
}

const WITHOUT_FLOW = /^(?:Generic|Recording|Transaction|TestFragment|Include|Module|If|CriticalSection)Controller$/

/** Whether one user executes each element of a thread group at most once, and in order. */
export function canBeLifecycle(group: PlanElement, elements: readonly PlanElement[], values: PlanValues): boolean {
  const needsFlow = ({ type, parent }: PlanElement): boolean =>
    /Control(?:ler)?$|^(?:RunTime|ParallelSampler)$/.test(type) &&
    !WITHOUT_FLOW.test(type) &&
    !(type === 'OnceOnlyController' && parent === group)
  return (
    /^(?:Setup|Post)?ThreadGroup$/.test(group.type) &&
    runsOnce(group, values) &&
    !elements.some((one) => needsFlow(one) || isOfQueue(one))
  )
}

function runsOnce({ properties }: PlanElement, values: PlanValues): boolean {
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  return [properties.text('ThreadGroup.num_threads'), loops].every((one) => (values.fixed(one)?.trim() || '1') === '1')
}

/** @param start the code that begins the thread. */
export function lifecycleCode(flow: readonly FlowPart[], start: string, plan: PlanCode): LifecycleCode {
  const before = new Map<string, string>()
  let pending = [start]
  const walk = (parts: readonly FlowPart[], conditions: readonly string[]): void => {
    const condition = conditions.join(' && ')
    for (const part of parts)
      if (typeof part === 'string') {
        before.set(part, lines(...pending, condition && `if (!(${condition})) ${SKIP_REQUEST}`))
        pending = []
      } else if ('if' in part) walk(part.do, [...conditions, `${valueCode(part.if.split(' ')[0]!, plan)} === 'true'`])
      else if ('do' in part) walk(part.do, conditions)
      else
        pending.push(condition === '' ? actionCode(part, plan) : `if (${condition}) ${block(actionCode(part, plan))}`)
  }
  walk(flow, [])
  return { before, rest: pending.length === 1 && before.size === 0 ? '' : lines(...pending) }
}

/** A step that only executes code. */
export function stepOfCode(name: string, code: string, url: string, once?: StepSpec['once']): StepSpec {
  const stage = once === undefined ? {} : { once, onFailure: 'continue' as const }
  return { name, ...stage, request: { method: 'GET', url, headers: {} }, before: lines(code, SKIP_REQUEST) }
}

function actionCode(action: Exclude<FlowPart, string>, plan: PlanCode): string {
  if ('code' in action) return action.code as string
  if ('set' in action) return `pm.variables.set(${quoted(action.set)}, ${templateCode(action.value, plan)})`
  if (!('pause' in action)) throw new Error(`A setup cannot have ${Object.keys(action)[0]}`)
  const { minMs, maxMs } = parseThinkTime(action.pause) ?? {}
  if (minMs === undefined) return `await ${plan.call('sleep', templateCode(action.pause.replace(/ms$/, ''), plan))}`
  const ms = minMs === maxMs ? String(minMs) : plan.call('uniformDelay', String(minMs), `'${maxMs! - minMs}'`)
  return `await ${plan.call('sleep', ms)}`
}

function templateCode(template: string, plan: PlanCode): string {
  const parts = template.split(/\{\{(.*?)\}\}/).map((part, i) => (i % 2 === 1 ? valueCode(part, plan) : quoted(part)))
  return parts.filter((part) => part !== "''").join(' + ') || "''"
}

/** @param variable a value of the user, a column, or a random number. */
function valueCode(variable: string, plan: PlanCode): string {
  const [, min, max = ''] = /^int (\S+) (\S+)$/.exec(variable) ?? []
  if (min === undefined) return `pm.variables.get(${quoted(variable.replace(/^step\./, ''))})`
  return plan.call('__Random', quoted(min), quoted(max)) + (/^0\d/.test(min) ? `.padStart(${min.length}, '0')` : '')
}
