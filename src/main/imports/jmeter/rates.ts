import { sumOfFlow } from '../../../shared/task/workload/flow.ts'
import type { FlowPart } from '../../../shared/task/task.ts'
import type { Sampler } from './flow.ts'
import type { TimedRate } from './load.ts'
import type { PlanElement } from './plan.ts'
import { RATE_TIMERS } from './timers.ts'
import { rateStagesOf } from './user-stages.ts'
import type { PlanValues } from './values.ts'

/** In these modes, all users share one schedule, so their first requests are delayed too. */
const SHARED = /^[34]$|calcMode\.[45]|shared/i

/** The lowest rate that the throughput timers allow, converted from requests to iterations. */
export function timedRate(
  samplers: readonly Sampler[],
  flow: readonly FlowPart[],
  plan: PlanElement,
  values: PlanValues,
): TimedRate | null {
  const timers = new Set(samplers.flatMap(({ scope }) => scope.filter(({ type }) => RATE_TIMERS.test(type))))
  const rates = [...timers].flatMap((timer): (number | { stages: string[][]; factor: number })[] => {
    const limited = new Set(samplers.filter(({ scope }) => scope.includes(timer)).map(({ name }) => name))
    const count = Math.max(
      1,
      sumOfFlow(flow, 'max', (name) => (limited.has(name) ? 1 : 0)),
    )
    const { properties } = timer
    if (timer.type === 'VariableThroughputTimer')
      return [{ stages: properties.rows('load_profile'), factor: 1 / count }]
    const throughput = values.number(properties.text('throughput'))
    if (throughput <= 0) return []
    if (timer.type === 'PreciseThroughputTimer')
      return [throughput / Math.max(1, values.number(properties.text('throughputPeriod'), 3600)) / count]
    const mode = properties.text('calcMode')
    const isPerUser = mode === '' || mode === '0' || mode === 'calcMode.1' || /this thread only/i.test(mode)
    const group = samplers.find(({ scope }) => scope.includes(timer))!.element
    const users = isPerUser ? Math.max(1, usersOf(group, values)) : 1
    const groups = plan.children.filter(({ type, isEnabled }) => isEnabled && /ThreadGroup$/.test(type)).length
    return [((throughput / 60 / count) * users) / (timer.parent === plan && !isPerUser ? Math.max(1, groups) : 1)]
  })
  const shaped = rates.find((one) => typeof one === 'object')
  if (shaped !== undefined) return { rate: rateStagesOf(shaped.stages, values, 1, shaped.factor), isFirstFree: false }
  const isFirstFree = [...timers].every(
    (timer) =>
      timer.type === 'ConstantThroughputTimer' &&
      !SHARED.test(timer.properties.text('calcMode')) &&
      sumOfFlow(flow, 'max', (name) => (samplers.find((one) => one.name === name)!.scope.includes(timer) ? 1 : 0)) <= 1,
  )
  return rates.length === 0 ? null : { rate: Math.min(...(rates as number[])), isFirstFree }
}

/** Virtual users of the thread group around an element. */
function usersOf(element: PlanElement, values: PlanValues): number {
  for (let at: PlanElement | null = element; at !== null; at = at.parent)
    if (/ThreadGroup$/.test(at.type)) return values.number(at.properties.text('ThreadGroup.num_threads'), 1)
  return 1
}
