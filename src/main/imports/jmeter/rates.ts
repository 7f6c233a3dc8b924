import { sumOfFlow } from '../../../shared/task/workload/flow.ts'
import type { FlowPart } from '../../../shared/task/task.ts'
import { onlySteps } from '../common/flow-parts.ts'
import type { Sampler } from './flow.ts'
import { inSeconds, type TimedRate } from './load.ts'
import type { PlanElement } from './plan.ts'
import { RATE_TIMERS } from './timers.ts'
import { rateStagesOf } from './user-stages.ts'
import type { PlanValues } from './values.ts'
import { SLOW_RATE } from '../../../shared/task/load/rate-text.ts'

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
      sumOfFlow(flow, 'max', (name) => (limited.has(name) ? 1 : 0), 1),
    )
    const { properties } = timer
    if (timer.type === 'VariableThroughputTimer')
      return [{ stages: properties.rows('load_profile'), factor: 1 / count }]
    const throughput = values.number(properties.text('throughput'))
    if (throughput <= 0) return []
    if (timer.type === 'PreciseThroughputTimer')
      return [throughput / Math.max(1, values.number(properties.text('throughputPeriod'), 3600)) / count]
    const isPerUser = pacesEachUser(timer)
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

function pacesEachUser({ type, properties }: PlanElement): boolean {
  return (
    type === 'ConstantThroughputTimer' && /^(?:0|calcMode\.1)?$|this thread only/i.test(properties.text('calcMode'))
  )
}

/**
 * The time per iteration that timers give each user, where a target rate cannot replace them: the timer belongs to a
 * Flow Control Action, the users stay logged in, or the rate is too low.
 */
export function pacingOf(
  group: PlanElement,
  samplers: readonly Sampler[],
  flow: readonly FlowPart[],
  values: PlanValues,
): string | undefined {
  const repeated = samplers.filter(({ once }) => once === undefined)
  const timed = timedRate(repeated, onlySteps(flow, new Set(repeated.map(({ name }) => name))), group, values)
  if (timed === null) {
    const actions = group.children.filter(({ type, isEnabled }) => isEnabled && type === 'TestAction')
    const timer = actions.flatMap(({ children }) => children).find((one) => one.isEnabled && pacesEachUser(one))
    const perMinute = values.number(timer?.properties.text('throughput') ?? '')
    return perMinute > 0 ? inSeconds(60 / perMinute) : undefined
  }
  const timers = samplers.flatMap(({ scope }) => scope.filter(({ type }) => RATE_TIMERS.test(type)))
  if (typeof timed.rate !== 'number' || !timers.every(pacesEachUser)) return undefined
  const needsUsers = timed.rate < SLOW_RATE || samplers.some(({ once }) => once === 'user')
  return needsUsers ? inSeconds(Math.max(1, usersOf(group, values)) / timed.rate) : undefined
}

/** Virtual users of the thread group around an element. */
function usersOf(element: PlanElement, values: PlanValues): number {
  for (let at: PlanElement | null = element; at !== null; at = at.parent)
    if (/ThreadGroup$/.test(at.type)) return values.number(at.properties.text('ThreadGroup.num_threads'), 1)
  return 1
}
