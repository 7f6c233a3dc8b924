import type { StepSpec } from '../../../../shared/task/task.ts'
import { formatStepName } from '../../../../shared/task/thresholds/threshold.ts'
import { affecting, groupAround, type PlanNotes } from '../document/plan-notes.ts'
import type { Draft } from '../../common/repair.ts'
import { scriptKindOf } from '../code/element-code.ts'
import { canPause } from '../document/element-kinds.ts'
import type { Survey } from '../scripts/survey.ts'
import type { Sampler } from './sampler.ts'
import type { PlanElement } from '../document/plan.ts'
import { LOOP, loopsOf, stopOf } from '../elements/loop-ends.ts'

/** What happens after a failed request: the action of its thread group, or that of a *Result Status Action Handler*. */

/** If several apply, the later one in this list wins. */
const ACTIONS = ['continue', 'startnextloop', 'stopthread', 'stoptest'] as const
type Action = (typeof ACTIONS)[number]
/** By the number in a handler. */
const OF_HANDLER: readonly Action[] = ['continue', 'stopthread', 'stoptest', 'stoptest', 'startnextloop']
/** These continue or break the loop around the request. Without another, that is the loop of the thread group. */
const OF_LOOP: Readonly<Record<number, Action>> = { 5: 'startnextloop', 6: 'stopthread' }
const STOPS_TEST = /^(?!\s*\/\/).*(?:\.setS|'s)topTest/m

export function onFailureOf(sampler: Sampler, group: PlanElement, notes: PlanNotes): Pick<StepSpec, 'onFailure'> {
  const action = actionOf(sampler, group, notes)
  // Any other value would keep the run from starting.
  if (!isOfUser(sampler)) return action === 'continue' ? { onFailure: 'continue' } : {}
  return asOnFailure(action, group)
}

/** The same for a sampler that only executes code. */
export function onFailureOfCode(group: PlanElement): Pick<StepSpec, 'onFailure'> {
  return asOnFailure(actionOfGroup(group), group)
}

/** Without pauses, the default does the same as `next-iteration`. */
function asOnFailure(action: Action, group: PlanElement): Pick<StepSpec, 'onFailure'> {
  if (action === 'continue') return { onFailure: 'fail-at-end' }
  if (action === 'stopthread' && repeats(group)) return { onFailure: 'stop-user' }
  return action === 'startnextloop' && hasPauses(group) ? { onFailure: 'next-iteration' } : {}
}

/** The thresholds that stop the run where JMeter stops the test. */
export function stopsOf(
  samplers: readonly Sampler[],
  group: PlanElement,
  notes: PlanNotes,
  survey: Survey | undefined,
): Pick<Draft, 'thresholds' | 'abortOnFail'> {
  const own = samplers.filter(isOfUser)
  const having = (action: Action): Sampler[] => own.filter((one) => actionOf(one, group, notes) === action)
  const stopping = having('stoptest')
  // Where failures do not end iterations, the stopped ones are those that a script has ended.
  const isStoppedByScript =
    having('continue').length + stopping.length === own.length &&
    [...group.all(), ...own.flatMap(({ scope }) => scope)].some((one) => {
      const written = scriptKindOf(one) === null ? undefined : survey?.script(one)
      const code = written?.ok === true ? written.code : ''
      return STOPS_TEST.test(code) || stopOf(one) === 'test'
    })
  const places =
    own.length > 0 && stopping.length === own.length ? [''] : stopping.map(({ name }) => `${formatStepName(name)}: `)
  const thresholds = [...places.map((place) => `${place}errors <= 0%`), ...(isStoppedByScript ? ['stopped <= 0%'] : [])]
  return thresholds.length === 0 ? {} : { thresholds, abortOnFail: true }
}

/** Otherwise the end of its iteration is that of a user anyway. */
function repeats(group: PlanElement): boolean {
  return (
    loopsOf(group).trim() !== '1' ||
    [...group.all()].some(({ type }) => LOOP.test(type) || /^(?:RunTime|ModuleController)$/.test(type))
  )
}

function isOfUser({ once }: Sampler): boolean {
  return once !== 'setup' && once !== 'teardown'
}

function actionOf(sampler: Sampler, group: PlanElement, notes: PlanNotes): Action {
  const owner = isOfUser(sampler) ? group : groupAround(sampler.element)
  const ofGroup = actionOfGroup(owner)
  const ofHandlers = sampler.scope
    .filter(({ type }) => type === 'ResultAction')
    .map(({ properties, place }) => {
      const number = Number(properties.text('OnError.action'))
      const action = OF_HANDLER[number] ?? (mayBeInLoop(sampler.element, owner) ? undefined : OF_LOOP[number])
      if (action === undefined) notes.skip(affecting(owner, place), 'after-error')
      return action ?? 'startnextloop'
    })
  return ACTIONS.findLast((one) => one === ofGroup || ofHandlers.includes(one)) ?? 'continue'
}

/** A request from outside of its thread group is reached through a module, which may be in a loop. */
function mayBeInLoop({ parent }: PlanElement, group: PlanElement): boolean {
  return parent !== group && (parent === null || LOOP.test(parent.type) || mayBeInLoop(parent, group))
}

function actionOfGroup(group: PlanElement): Action {
  const written = group.properties.text('ThreadGroup.on_sample_error').trim().toLowerCase().replace(/now$/, '')
  return ACTIONS.find((one) => one === written) ?? 'continue'
}

const pausing = new WeakMap<PlanElement, boolean>()

/** Whether the plan of a thread group has any. They can reach the group from above, or through a module. */
function hasPauses(group: PlanElement): boolean {
  const plan = group.parent ?? group
  return pausing.getOrInsertComputed(plan, () => [...plan.all()].some(canPause))
}
