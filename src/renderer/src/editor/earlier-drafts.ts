import type { ReloginSpec, RequestSpec, ScenarioSpec, StepSpec } from '../../../shared/task/task.ts'
import { ownAuthForm } from './connection/auth-form.ts'
import { pairsOf } from './fields/pairs.ts'
import { socketIoForm } from './request/socket-io-form.ts'
import { reloginForm } from './steps/relogin-form.ts'
import type { ScenarioForm, WorkloadForm } from './scenarios/scenario-form.ts'
import { embeddedForm } from './steps/embedded-form.ts'
import type { StepForm, StepsForm } from './steps/step-form.ts'
import type { TaskForm } from './task-form.ts'
import { flowField } from '../../../shared/task/schema/flow-schema.ts'
import { flowForm, flowNode, type FlowForm } from './steps/flow-form.ts'

/** Converts a draft of an earlier release, which holds some fields as they are in a task, such as its tags. */
export function upgradedDraft(draft: TaskForm): TaskForm {
  const scenarios = draft.scenarios.map((one) => {
    const { headers = [], code = {} } = one as Partial<ScenarioForm>
    return { ...one, headers, code }
  })
  if (Array.isArray(draft.tags)) return { ...withLeave(draft), scenarios: scenarios.map(withLeave) }
  return { ...upgradedSteps(draft), tags: pairsOf(draft.tags), scenarios: scenarios.map(upgradedScenario) }
}

/** The tree had no section for the steps of a user that leaves. */
function withLeave<Form extends WorkloadForm>(form: Form): Form {
  if (Object.hasOwn(form.flow, 'leave')) return form
  const lastId = form.flow.lastId + 1
  return { ...form, flow: { ...form.flow, leave: flowNode('leave', { id: lastId }), lastId } }
}

function upgradedScenario({ rest = {}, ...scenario }: ScenarioForm & { rest?: Partial<ScenarioSpec> }): ScenarioForm {
  return {
    ...upgradedSteps(scenario),
    disabled: false,
    vars: pairsOf(rest.vars),
    draw: pairsOf(rest.draw),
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
    follow: rest.follow ?? true,
    embedded: embeddedForm(rest.embedded),
  }
}
