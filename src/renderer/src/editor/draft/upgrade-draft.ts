import type { ReloginSpec, RequestSpec, ScenarioSpec, StepSpec, Task } from '../../../../shared/task/task.ts'
import type { StoredDraft } from '../../stores/documents/drafts.ts'
import { earlierDraftKeys } from '../../stores/draft-key.ts'
import { remembered } from '../../stores/remembered.ts'
import { authForm, ownAuthForm, type AuthForm } from '../connection/auth-form.ts'
import type { DataRow } from '../data/data-form.ts'
import { drawRows } from '../data/draw-form.ts'
import { pairsOf } from '../fields/pairs.ts'
import { socketIoForm } from '../request/socket-io-form.ts'
import { reloginForm } from '../steps/relogin-form.ts'
import { retryForm } from '../steps/retry-form.ts'
import type { ScenarioForm, WorkloadForm } from '../scenarios/scenario-form.ts'
import { embeddedForm } from '../steps/embedded-form.ts'
import { cookiesForm, type StepForm, type StepsForm } from '../steps/step-form.ts'
import { emptyForm, type TaskForm } from './task-form.ts'
import type { TaskValue } from './task-value.ts'
import { flowField } from '../../../../shared/task/schema/parts/flow-schema.ts'
import { flowForm, flowNode, SECTIONS, type FlowForm } from '../steps/flow-form.ts'

/** Takes a draft of 0.5.0 or earlier out of the browser's storage. It has no base, only the version that it began from. */
export function takeEarlierDraft(id: string | null, task: Task | null): StoredDraft<TaskValue> | null {
  const [key] = earlierDraftKeys(id)
  if (key === undefined) return null
  const [json, began] = [remembered(key)!, remembered(`${key}.version`)]
  for (const one of [key, `${key}.version`]) localStorage.removeItem(one)
  const isCurrent = task !== null && began === (task.file?.version ?? hashOf(JSON.stringify(task.spec)))
  try {
    const value = upgradeDraft(JSON.parse(json) as Partial<TaskForm>) as TaskValue
    return { value, version: id === null ? null : isCurrent ? task.version : '' }
  } catch {
    return null
  }
}

/** FNV-1a. */
function hashOf(text: string): string {
  let hash = 0x811c9dc5
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193)
  return String(hash)
}

/** Converts a stored draft of any release to today's form. A format shows by the fields that it lacks. */
export function upgradeDraft(stored: Partial<TaskForm>): TaskForm {
  const empty = emptyForm()
  const filled = { ...empty, ...stored }
  const draft = typeof filled.cookies === 'boolean' ? fromFirstBuild(filled, empty) : filled
  // Drafts of 0.1.0 hold some fields as they are in a task, such as its tags.
  const form = Array.isArray(draft.tags)
    ? draft
    : { ...upgradedSteps(draft), tags: pairsOf(draft.tags), scenarios: draft.scenarios.map(upgradedScenario) }
  return { ...withLaterFields(form), auth: wholeAuth(form.auth), scenarios: form.scenarios.map(wholeScenario) }
}

/** Makes a draft of the first build of 0.1.0 one of the second. It has its virtual users in `connections`. */
function fromFirstBuild(draft: TaskForm, empty: TaskForm): TaskForm {
  const { model, connections, requests } = draft.load
  return {
    ...draft,
    cookies: cookiesForm(draft.cookies ? undefined : false),
    load: {
      ...empty.load,
      ...draft.load,
      ...(model === 'closed' && { users: connections, connections: '' }),
      requests: requests || null,
    },
    steps: draft.steps.map((step) => ({
      ...step,
      once: 'iterations',
      request: { ...step.request, sendsEmpty: false },
    })),
    data: draft.data.map((row): DataRow => ({ ...row, header: null, secret: [], isHeadless: false })),
  }
}

function wholeScenario(scenario: ScenarioForm): ScenarioForm {
  const { headers = [], code = {}, after = [] } = scenario as Partial<ScenarioForm>
  return { ...withLaterFields(scenario), headers, code, after, auth: scenario.auth && wholeAuth(scenario.auth) }
}

/** Adds the fields of the types that a release did not have yet. */
function wholeAuth(auth: AuthForm): AuthForm {
  return { ...authForm(undefined), ...auth }
}

/** Adds the fields of loads and steps, and the sections of the tree, that a release did not have yet. */
function withLaterFields<Form extends WorkloadForm>(form: Form): Form {
  const flow = { ...form.flow }
  for (const section of SECTIONS)
    if (!Object.hasOwn(flow, section)) flow[section] = flowNode(section, { id: ++flow.lastId })
  return {
    ...form,
    flow,
    load: { userPool: '', excludeRamp: false, cutOff: false, iterationsPerUser: '', ...(form.load as object) },
    steps: form.steps.map(
      (step) =>
        ({
          retry: retryForm(),
          rateLimit: '',
          cleanup: false,
          ...(step as object),
          auth: step.auth && wholeAuth(step.auth),
        }) as StepForm,
    ),
  }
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
