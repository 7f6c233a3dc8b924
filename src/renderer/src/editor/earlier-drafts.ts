import type { ReloginSpec, RequestSpec, ScenarioSpec, StepSpec } from '../../../shared/task/task.ts'
import { ownAuthForm } from './connection/auth-form.ts'
import { drawRows } from './data/draw-form.ts'
import { pairsOf } from './fields/pairs.ts'
import { socketIoForm } from './request/socket-io-form.ts'
import { reloginForm } from './steps/relogin-form.ts'
import { retryForm } from './steps/retry-form.ts'
import type { ScenarioForm, WorkloadForm } from './scenarios/scenario-form.ts'
import { embeddedForm } from './steps/embedded-form.ts'
import type { StepForm, StepsForm } from './steps/step-form.ts'
import type { TaskForm } from './task-form.ts'
import { flowField } from '../../../shared/task/schema/flow-schema.ts'
import { flowForm, flowNode, SECTIONS, type FlowForm } from './steps/flow-form.ts'

/** Converts a draft of an earlier release, which holds some fields as they are in a task, such as its tags. */
export function upgradedDraft(draft: TaskForm): TaskForm {
  const scenarios = draft.scenarios.map((one) => {
    const { headers = [], code = {}, after = [] } = one as Partial<ScenarioForm>
    return { ...one, headers, code, after }
  })
  if (Array.isArray(draft.tags)) return { ...withSections(draft), scenarios: scenarios.map(withSections) }
  return { ...upgradedSteps(draft), tags: pairsOf(draft.tags), scenarios: scenarios.map(upgradedScenario) }
}

/** The tree had no sections for a refresh and for the steps of a user that leaves, and steps had no `retry`. */
function withSections<Form extends WorkloadForm>(form: Form): Form {
  const flow = { ...form.flow }
  for (const section of SECTIONS)
    if (!Object.hasOwn(flow, section)) flow[section] = flowNode(section, { id: ++flow.lastId })
  return { ...form, flow, steps: form.steps.map((step) => ({ retry: retryForm(), ...(step as object) }) as StepForm) }
}

function upgradedScenario({ rest = {}, ...scenario }: ScenarioForm & { rest?: Partial<ScenarioSpec> }): ScenarioForm {
  return {
    ...upgradedSteps(scenario),
    disabled: false,
    vars: pairsOf(rest.vars),
    draw: drawRows(rest.draw),
    tags: pairsOf(rest.tags),
    script: { exec: rest.script?.exec ?? '', env: pairsOf(rest.script?.env) },
  }
}

function upgradedSteps<Form extends WorkloadForm>(form: Form): Form {
  const { pacing = '', relogin } = form as unknown as { pacing?: string; relogin?: ReloginSpec }
  return {
    ...form,
    pacing,
    relogin: reloginForm(relogin),
    load: { userPool: '', ...(form.load as object) },
    steps: form.steps.map(upgradedStep),
    statesSequence: false,
    flow: upgradedFlow(form),
  }
}

/** The flow was a JSON text. If it is not valid, the steps are put in sequence. */
function upgradedFlow({ steps, stepOrder, flow }: StepsForm): FlowForm {
  try {
    return flowForm(steps, stepOrder === 'flow' ? flowField.parse(JSON.parse(flow as unknown as string)) : [])
  } catch {
    return flowForm(steps)
  }
}

function upgradedStep({ rest = {}, ...step }: StepForm & { rest?: Partial<StepSpec> }): StepForm {
  const { socket, ...request }: StepForm['request'] & { socket?: Partial<RequestSpec> } = step.request
  return {
    ...step,
    request: { ...request, socketio: socketIoForm(socket?.socketio), close: socket?.close },
    auth: ownAuthForm(rest.auth),
    disabled: false,
    retry: retryForm(),
    follow: rest.follow ?? true,
    embedded: embeddedForm(rest.embedded),
  }
}
