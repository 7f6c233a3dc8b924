import type { RequestSpec, StepSpec, TaskSpec } from '../../../../shared/task/task.ts'
import { checkRow, checkText, type CheckRow } from '../checks/check-form.ts'
import { renameInThresholds, type ThresholdRow } from '../checks/threshold-form.ts'
import { filled } from '../fields/filled.ts'
import { addToFlow, flowText, removeFromFlow, renameInFlow } from './flow-form.ts'
import { requestForm, requestInput, type RequestForm } from '../request/request-form.ts'
import { ownAuthForm, ownAuthInput, type AuthForm } from '../connection/auth-form.ts'
import type { ReloginForm } from '../scenarios/relogin-form.ts'
import { embeddedForm, embeddedInput, type EmbeddedForm } from './embedded-form.ts'
import { extractFields, extractText, type ExtractRow } from './extract-form.ts'

/** One request of an iteration. A single-request task is held as one step, of which only `request` is used. */
export interface StepForm {
  name: string
  request: RequestForm
  extract: ExtractRow[]
  checks: CheckRow[]
  thinkTime: string
  weight: string
  onFailure: NonNullable<StepSpec['onFailure']>
  /** `iterations`: the step is executed in every iteration. */
  once: 'iterations' | NonNullable<StepSpec['once']>
  /** Null: the step inherits the authentication of its scenario or task. */
  auth: AuthForm | null
  /** False: redirects are not followed, whatever the connection settings say. */
  follow: boolean
  embedded: EmbeddedForm
}

/** With `flow`, the task's `flow` field determines the order. */
export type StepOrder = 'sequence' | 'weighted' | 'flow'

/** `auto`: cookies are kept per virtual user if a step is executed once per user, otherwise per iteration. */
export type Cookies = 'auto' | 'iteration' | 'user' | 'off'

const COOKIES = { auto: undefined, iteration: true, user: 'user', off: false } as const

export function cookiesForm(cookies: TaskSpec['cookies']): Cookies {
  return (Object.keys(COOKIES) as Cookies[]).find((name) => COOKIES[name] === cookies) ?? 'auto'
}

export function cookiesInput(cookies: Cookies): Pick<TaskSpec, 'cookies'> {
  const value = COOKIES[cookies]
  return value === undefined ? {} : { cookies: value }
}

/** The fields of a task that change when steps are added, moved or removed. */
export interface StepsForm {
  /** Always at least one. */
  steps: StepForm[]
  /** False: the task is a single request, held by the only step. */
  stepwise: boolean
  stepOrder: StepOrder
  /** JSON text. It is used only with the order `flow`, but not cleared when another order is selected. */
  flow: string
  cookies: Cookies
  /** Empty: a virtual user starts its next iteration at once. */
  pacing: string
  relogin: ReloginForm
  /** Checks of every response. */
  checks: CheckRow[]
  thresholds: ThresholdRow[]
}

export function stepForm(step: StepSpec): StepForm {
  const { name, request, extract, checks, thinkTime, weight, onFailure, once, auth, follow, embedded } = step
  return {
    name,
    request: requestForm(request),
    extract: Object.entries(extract ?? {}).map(([saved, expression]) => ({
      name: saved,
      ...extractFields(expression),
    })),
    checks: (checks ?? []).map(checkRow),
    thinkTime: thinkTime ?? '',
    weight: weight === undefined ? '' : String(weight),
    onFailure: onFailure ?? 'stop',
    once: once ?? 'iterations',
    auth: ownAuthForm(auth),
    follow: follow ?? true,
    embedded: embeddedForm(embedded),
  }
}

export function soleStep(request: RequestSpec): StepForm {
  return stepForm({ name: '', request })
}

/** Returns the input for the parser. The weight is left out while the steps run in sequence. */
export function stepInput(step: StepForm, weighted: boolean): Record<string, unknown> {
  const extract = step.extract.filter(
    ({ name, where, source }) => name.trim() !== '' || (where !== '' && source !== 'status'),
  )
  return {
    ...filled({ name: step.name }),
    request: requestInput(step.request),
    ...(extract.length === 0
      ? {}
      : { extract: Object.fromEntries(extract.map((row) => [row.name.trim(), extractText(row)])) }),
    ...(step.checks.length === 0 ? {} : { checks: step.checks.map(checkText) }),
    ...filled({ thinkTime: step.thinkTime, weight: weighted ? step.weight : '' }),
    ...(step.onFailure === 'stop' ? {} : { onFailure: step.onFailure }),
    ...(step.once === 'iterations' ? {} : { once: step.once }),
    ...ownAuthInput(step.auth),
    ...(step.follow ? {} : { follow: false }),
    ...embeddedInput(step.embedded),
  }
}

/**
 * Returns the names of the values that earlier steps extract. In random order, no step counts as earlier; in a flow,
 * every step does.
 */
export function extractedBefore({ steps, stepwise, stepOrder }: StepsForm, index: number): string[] {
  if (!stepwise || stepOrder === 'weighted') return []
  return (stepOrder === 'flow' ? steps : steps.slice(0, index)).flatMap(({ extract }) =>
    extract.map(({ name }) => name),
  )
}

/** Returns an unused name for the value at a path: `$.data.token` → `token`. */
export function nameFor(path: string, steps: readonly StepForm[]): string {
  const taken = steps.flatMap(({ extract }) => extract.map(({ name }) => name))
  const last = /([\p{L}_][\p{L}\p{N}_-]*)[^\p{L}_]*$/u.exec(path)?.[1]?.replace(/[^\w-]+/g, '') ?? ''
  const stem = /^[A-Za-z_]/.test(last) ? last.slice(0, 60) : 'value'
  let name = stem
  for (let n = 2; taken.includes(name); n++) name = `${stem}${String(n)}`
  return name
}

/** Changes the order. A new flow begins with all steps in sequence. */
export function setStepOrder(form: StepsForm, order: StepOrder): void {
  if (order === 'flow' && form.flow.trim() === '')
    form.flow = flowText(form.steps.filter(isInFlow).map(({ name }) => name))
  form.stepOrder = order
}

/** Sets when a step is executed, and adds it to the flow or removes it from there. */
export function setOnce(form: StepsForm, step: StepForm, once: StepForm['once']): void {
  const wasInFlow = isInFlow(step)
  step.once = once
  if (isInFlow(step) !== wasInFlow) form.flow = (wasInFlow ? removeFromFlow : addToFlow)(form.flow, step.name)
}

/** Steps that are executed only once are not part of a flow. */
function isInFlow({ once }: StepForm): boolean {
  return once === 'iterations'
}

/** Renames a step. The flow and the thresholds are updated too, unless another step has the old or the new name. */
export function renameStep(form: StepsForm, index: number, name: string): void {
  const step = form.steps[index]
  if (step === undefined) return
  const isTaken = form.steps.some((other) => other !== step && (other.name === step.name || other.name === name))
  if (!isTaken) {
    form.flow = renameInFlow(form.flow, step.name, name)
    renameInThresholds(form.thresholds, step.name, name)
  }
  step.name = name
}

/** Appends a step that uses the same host as the last one. Returns its index. */
export function addStep(form: StepsForm): number {
  const last = form.steps.at(-1)
  if (!form.stepwise && last !== undefined) last.name = 'step 1'
  form.stepwise = true
  const origin = /^[a-z][a-z0-9+.-]*:\/\/[^/?#]*/i.exec(last?.request.url ?? '')?.[0] ?? ''
  const step = soleStep({ method: 'GET', url: origin === '' ? '' : `${origin}/`, headers: {} })
  const name = freeStepName(form.steps, `step ${String(form.steps.length + 1)}`)
  form.flow = addToFlow(form.flow, name)
  return form.steps.push({ ...step, name }) - 1
}

/** Inserts a copy after a step. Returns its index. */
export function duplicateStep(form: StepsForm, index: number): number {
  const copy = JSON.parse(JSON.stringify(form.steps[index])) as StepForm
  const name = freeStepName(form.steps, `${copy.name} 2`)
  if (isInFlow(copy)) form.flow = addToFlow(form.flow, name)
  form.steps.splice(index + 1, 0, { ...copy, name })
  return index + 1
}

/**
 * Removes a step. If only one step is left, the task becomes a single request, unless that step has settings that a
 * single request lacks, such as a think time. Removing the only step also turns it into a single request.
 * @param selected the index of the selected step.
 * @returns the new index of the selected step.
 */
export function removeStep(form: StepsForm, index: number, selected: number): number {
  const isOnly = form.steps.length === 1
  if (!isOnly) for (const { name } of form.steps.splice(index, 1)) form.flow = removeFromFlow(form.flow, name)
  const [first] = form.steps
  if (form.steps.length === 1 && first !== undefined && (isOnly || !needsStep(first))) {
    form.stepwise = false
    form.checks.unshift(...first.checks)
    first.checks = []
  }
  return Math.min(selected > index ? selected - 1 : selected, form.steps.length - 1)
}

function needsStep({ thinkTime, auth, follow, embedded, request }: StepForm): boolean {
  return (
    thinkTime.trim() !== '' ||
    auth !== null ||
    !follow ||
    embedded.isOn ||
    request.socketio.isOn ||
    request.close === true
  )
}

/**
 * Moves a step to another index.
 * @param selected the index of the selected step, which stays selected.
 * @returns the new index of the selected step.
 */
export function moveStep(form: StepsForm, from: number, to: number, selected: number): number {
  const shown = form.steps[selected]
  form.steps.splice(to, 0, ...form.steps.splice(from, 1))
  return form.steps.findIndex((step) => step === shown)
}

/** Returns an unused name for a step: `list 2`, or `list 3` if a step already has that name. */
function freeStepName(steps: readonly StepForm[], wanted: string): string {
  const base = wanted.replace(/ \d+$/, '')
  let name = wanted
  for (let n = 2; steps.some((step) => step.name === name); n++) name = `${base} ${String(n)}`
  return name
}
