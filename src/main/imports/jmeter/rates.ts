import type { Sampler } from './sampler.ts'
import { inSeconds, type TimedRate } from './load.ts'
import type { PlanElement } from './document/plan.ts'
import { RATE_TIMERS } from './timers.ts'
import { rateStagesOf } from './user-stages.ts'
import type { PlanValues } from './values.ts'
import type { ImportNotes } from '../common/notes.ts'

/** These modes count the users of all thread groups. */
const ALL_THREADS = /^(?:1|calcMode\.2|all active threads)$/i
const ALL_SHARED = /^(?:3|calcMode\.4|all active threads \(shared\))$/i

/** The lowest rate that the throughput timers allow, converted from requests to iterations. */
export function timedRate(samplers: readonly Sampler[], plan: PlanElement, values: PlanValues): TimedRate | null {
  const timers = new Set(samplers.flatMap(({ scope }) => scope.filter(({ type }) => RATE_TIMERS.test(type))))
  const rates = [...timers].flatMap((timer): (number | { stages: string[][]; factor: number })[] => {
    const count = requestsUnder(timer, samplers) || 1
    const { properties } = timer
    const group = samplers.find(({ scope }) => scope.includes(timer))!.element
    if (timer.type === 'VariableThroughputTimer')
      return [{ stages: properties.rows('load_profile'), factor: shareOf(timer, group, plan, values) / count }]
    const throughput = values.number(properties.text('throughput'))
    if (throughput <= 0) return []
    if (timer.type === 'PreciseThroughputTimer')
      return [throughput / Math.max(1, values.number(properties.text('throughputPeriod'), 3600)) / count]
    const isPerUser = pacesEachUser(timer)
    const users = isPerUser ? Math.max(1, usersOf(group, values)) : 1
    return [(throughput / 60 / count) * users * shareOf(timer, group, plan, values)]
  })
  const isPause = ({ type }: PlanElement): boolean => type.endsWith('Timer') && !RATE_TIMERS.test(type)
  const needsUsers =
    values.hasCode ||
    samplers.some(
      ({ once, scope, element }) =>
        once === 'user' || scope.some(isPause) || element.parent?.children.some(({ type }) => type === 'TestAction'),
    )
  const shaped = rates.find((one) => typeof one === 'object')
  if (shaped !== undefined)
    return { rate: rateStagesOf(shaped.stages, values, 1, shaped.factor), isFirstFree: false, needsUsers }
  const isFirstFree = [...timers].every(
    (timer) => timer.type === 'ConstantThroughputTimer' && requestsUnder(timer, samplers) <= 1,
  )
  return rates.length === 0 ? null : { rate: Math.min(...(rates as number[])), isFirstFree, needsUsers }
}

/** The part of the throughput for the thread group of a request. Groups that share a timer divide it by their users. */
function shareOf(timer: PlanElement, request: PlanElement, plan: PlanElement, values: PlanValues): number {
  const mode = timer.properties.text('calcMode')
  const isAmongUsers = timer.type === 'VariableThroughputTimer' || ALL_SHARED.test(mode)
  if (!ALL_THREADS.test(mode) && !(isAmongUsers && timer.parent === plan)) return 1
  if (plan.properties.flag('TestPlan.serialize_threadgroups')) return 1
  const groups = plan.children.filter(({ type, isEnabled }) => isEnabled && /^(?!Setup|Post)\w*ThreadGroup$/.test(type))
  const all = groups.reduce((sum, group) => sum + usersOf(group, values), 0)
  return groups.length > 1 && all > 0 ? usersOf(request, values) / all : 1
}

/** The mean number of requests that a timer delays in an iteration. */
function requestsUnder(timer: PlanElement, samplers: readonly Sampler[]): number {
  return samplers.reduce((sum, { scope, perIteration }) => sum + (scope.includes(timer) ? perIteration : 0), 0)
}

function pacesEachUser({ type, properties }: PlanElement): boolean {
  return (
    type === 'ConstantThroughputTimer' && /^(?:0|calcMode\.1)?$|this thread only/i.test(properties.text('calcMode'))
  )
}

/** Reports the timers that spread the requests of an iteration over its time. */
export function noteSpacing(samplers: readonly Sampler[], notes: ImportNotes): void {
  for (const timer of new Set(samplers.flatMap(({ scope }) => scope.filter(({ type }) => RATE_TIMERS.test(type))))) {
    if (requestsUnder(timer, samplers) > 1) notes.skip(timer.place, 'paced-iterations')
  }
}

/** The time per iteration, if the timers limit each user by itself. */
export function pacingOf(group: PlanElement, samplers: readonly Sampler[], values: PlanValues): string | undefined {
  const repeated = samplers.filter(({ once }) => once === undefined)
  const timed = timedRate(repeated, group, values)
  if (timed === null) {
    const actions = group.children.filter(({ type, isEnabled }) => isEnabled && type === 'TestAction')
    const timer = actions.flatMap(({ children }) => children).find((one) => one.isEnabled && pacesEachUser(one))
    const perMinute = values.number(timer?.properties.text('throughput') ?? '')
    return perMinute > 0 ? inSeconds(60 / perMinute) : undefined
  }
  const timers = samplers.flatMap(({ scope }) => scope.filter(({ type }) => RATE_TIMERS.test(type)))
  if (typeof timed.rate !== 'number' || !timers.every(pacesEachUser)) return undefined
  return inSeconds(Math.max(0.001, Math.max(1, usersOf(group, values)) / timed.rate))
}

/** Virtual users of the thread group around an element. */
function usersOf(element: PlanElement, values: PlanValues): number {
  for (let at: PlanElement | null = element; at !== null; at = at.parent)
    if (/ThreadGroup$/.test(at.type))
      return values.number(at.properties.text('ThreadGroup.num_threads') || at.properties.text('TargetLevel'), 1)
  return 1
}
