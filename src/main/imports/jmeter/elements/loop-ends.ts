import type { PlanElement } from '../document/plan.ts'

/** The ways in which a loop ends other than by its count or its condition. */

export const LOOP = /^(?:Loop|While|Foreach)Controller$/

/** What a Flow Control Action does to the nearest loop, which can be that of the thread group. */
export function exitOf({ type, properties }: PlanElement): 'next' | 'break' | undefined {
  const action = type === 'TestAction' ? properties.text('ActionProcessor.action') : ''
  return action === '4' ? 'next' : action === '5' ? 'break' : undefined
}

/** A thread drops such a loop once it has finished it. JMeter's window never writes this, but other tools do. */
export function isDroppedLoop({ type, properties }: PlanElement): boolean {
  const isEndless = properties.peek('LoopController.loops').trim().startsWith('-')
  return type === 'LoopController' && !isEndless && !properties.flag('LoopController.continue_forever', true)
}

/** The loop count of a thread group, as a text of the plan. A thread ends when it has dropped all that it had. */
export function loopsOf(group: PlanElement): string {
  const written = group.properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  const executed = group.children.filter(
    ({ type, isEnabled }) => isEnabled && /Sampler|Control|Request$|^(?:TestAction|RunTime)$/.test(type),
  )
  const isPlain = /^(?:Setup|Post)?ThreadGroup$/.test(group.type)
  return isPlain && executed.length > 0 && executed.every(isDroppedLoop) ? '1' : written
}

/** A Flow Control Action that code or the flow executes, rather than a pause. */
export function isJump(element: PlanElement): boolean {
  return startsNextLoop(element) || (exitOf(element) ?? stopOf(element)) !== undefined
}

/** What a Flow Control Action stops. */
export function stopOf({ type, properties }: PlanElement): 'thread' | 'test' | undefined {
  if (type !== 'TestAction' || !/^[02]$/.test(properties.text('ActionProcessor.action'))) return undefined
  return properties.text('ActionProcessor.target') === '2' ? 'test' : 'thread'
}

export function startsNextLoop({ properties }: PlanElement): boolean {
  return properties.text('ActionProcessor.action') === '3'
}
