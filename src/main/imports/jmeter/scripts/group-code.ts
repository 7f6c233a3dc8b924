import type { StepSpec } from '../../../../shared/task/task.ts'
import { blocksIn } from '../../../../shared/task/steps/flow.ts'
import type { StepNames } from '../../common/names.ts'
import type { Draft } from '../../common/repair.ts'
import { isRequest } from '../document/element-kinds.ts'
import type { PlanElement } from '../document/plan.ts'
import { baseOf } from '../requests/request.ts'
import { computedDefinitions } from './initial-values.ts'
import { lines } from './plan-code.ts'
import { stepOfCode, type LifecycleCode } from './lifecycle-code.ts'
import type { ThreadCode } from './thread-code.ts'
import { scriptKindOf } from '../code/element-code.ts'

/** Completes the task of a thread group with its shared code, and with the code that has no request to stand beside. */

export interface GroupCode {
  thread: ThreadCode
  group: PlanElement
  stages: readonly (LifecycleCode & { group: PlanElement; once: StepSpec['once'] })[]
  names: StepNames
  /** It has the setup of the plan. */
  isFirst: boolean
  isOneLoop: boolean
  server: string | undefined
}

/** Whether a thread group has no request, but is still executed: it has a script sampler, or sets properties. */
export function isOnlyCode({ thread: { plan }, group }: GroupCode): boolean {
  const { survey } = plan.parts
  const own = [...group.all()]
  const { named, isOpen } = survey.names(own, 'propertyWrites')
  const hasSampler = own.some((one) => scriptKindOf(one) === 'sampler' && survey.script(one).ok)
  return !own.some(isRequest) && (hasSampler || isOpen || named.size > 0)
}

export function withGroupCode(draft: Draft, parts: GroupCode): Draft {
  const { thread, group, stages, names, isFirst } = parts
  const url = `${parts.server ?? serverOf(draft, thread)}/`
  const stageOf = (once: StepSpec['once']): StepSpec[] =>
    stages
      .filter((stage) => stage.once === once)
      .flatMap(({ before, rest, group: { name } }) => [
        ...[...before].map(([stepName, code]): StepSpec => {
          const step = draft.steps.find((one) => one.name === stepName)
          if (step === undefined) return stepOfCode(stepName, code, url, once)
          return code === '' ? step : { ...step, before: lines(code, (step.before as string | undefined) ?? '') }
        }),
        ...(rest === '' ? [] : [stepOfCode(names.of(name), rest, url, once)]),
      ])
  const setup = stageOf('setup')
  if (isFirst && setup.length === 0 && computedDefinitions(thread.plan).length > 0)
    setup.push(stepOfCode(names.of('User Defined Variables'), '// The shared code evaluates them here.', url, 'setup'))
  const own = draft.steps.filter(({ once }) => once === undefined)
  // A scenario needs a step.
  const idle = own.length > 0 ? [] : [stepOfCode(names.of(group.name), '', url)]
  const steps = [...setup, ...own, ...idle, ...stageOf('teardown')]
  const flow = [...(draft.flow ?? []), ...idle.map(({ name }) => name)]
  const scripts = [
    ...steps.flatMap(({ before, after }) => [before, after]),
    ...blocksIn(flow).map((part) => 'code' in part && part.code),
  ].filter((code) => typeof code === 'string')
  return { ...draft, steps, flow, code: thread.spec(group, scripts.join('\n'), parts.isOneLoop) }
}

/** A server that the plan uses anyway. Nothing is sent to it. */
function serverOf({ steps }: Draft, { plan: { parts } }: ThreadCode): string {
  const ofPlan = parts.elements
    .filter((element) => isRequest(element) || element.type === 'ConfigTestElement')
    .map(({ properties }) => baseOf([properties], parts.values))
  const ofSteps = steps.map(({ request }) => /^https?:\/\/[^/]+/.exec(request.url)?.[0])
  return [...ofSteps, ...ofPlan].find((server) => server != null) ?? 'http://127.0.0.1:8080'
}
