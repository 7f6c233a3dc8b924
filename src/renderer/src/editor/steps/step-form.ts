import { defined } from '../../../../shared/records.ts'
import type { Protocol } from '../../../../shared/task/protocol.ts'
import { limitsOf } from '../../../../shared/task/steps/rate-limits.ts'
import { limitNames } from '../load/rate-limit-form.ts'
import type { RequestSpec, StepSpec, TaskSpec } from '../../../../shared/task/task.ts'
import { checkRow, checkText, type CheckRow } from '../checks/check-form.ts'
import { splitMetric, type ThresholdRow } from '../checks/threshold-form.ts'
import { hasScripts, stepCodeInput } from '../code/code-form.ts'
import { deepCopy } from '../fields/deep-copy.ts'
import { filled } from '../fields/filled.ts'
import { byName } from '../fields/pairs.ts'
import type { FlowForm } from './flow-form.ts'
import { answersFor, expectFields } from '../request/expect-form.ts'
import { heartbeatInput } from '../request/heartbeat-form.ts'
import { requestForm, requestInput, responseSource, withProtocol, type RequestForm } from '../request/request-form.ts'
import { beginsWithVariable } from '../request/request-protocol.ts'
import { ownAuthForm, ownAuthInput, type AuthForm } from '../connection/auth-form.ts'
import { reloginInput, type ReloginForm } from './relogin-form.ts'
import { retryForm, retryInput, type RetryForm } from './retry-form.ts'
import { embeddedForm, embeddedInput, type EmbeddedForm } from './embedded-form.ts'
import { extractFields, extractText, type ExtractRow } from './extract-form.ts'

/** One request of an iteration. A single-request task is held as one step, of which only `request` is used. */
export interface StepForm extends Pick<StepSpec, 'before' | 'after' | 'groups' | 'postman'> {
  name: string
  request: RequestForm
  extract: ExtractRow[]
  checks: CheckRow[]
  thinkTime: string
  /** Names, with commas. */
  rateLimit: string
  weight: string
  onFailure: NonNullable<StepSpec['onFailure']>
  retry: RetryForm
  /** `iterations`: the step is executed in every iteration. */
  once: 'iterations' | NonNullable<StepSpec['once']>
  cleanup: boolean
  /** Null: the step inherits the authentication of its scenario or task. */
  auth: AuthForm | null
  /** False: redirects are not followed, whatever the connection settings say. */
  follow: boolean
  embedded: EmbeddedForm
  disabled: boolean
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
  /** The task says `stepOrder: sequence`, although that is the default. */
  statesSequence: boolean
  /** Has all steps. It is written to the task only with the order `flow`. */
  flow: FlowForm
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
  const { before, after, groups, postman, metrics = {} } = step
  return {
    name,
    request: requestForm(request),
    extract: Object.entries(extract ?? {}).map(([saved, expression]) => ({
      name: saved,
      ...extractFields(expression),
      ...(Object.hasOwn(metrics, saved) && { metric: metrics[saved] }),
    })),
    checks: (checks ?? []).map(checkRow),
    thinkTime: thinkTime ?? '',
    rateLimit: limitsOf(step).join(', '),
    weight: weight === undefined ? '' : String(weight),
    onFailure: onFailure ?? 'stop',
    retry: retryForm(step.retry),
    once: once ?? 'iterations',
    cleanup: step.cleanup === true,
    auth: ownAuthForm(auth),
    follow: follow ?? true,
    embedded: embeddedForm(embedded),
    disabled: step.disabled === true,
    ...deepCopy(defined<object>({ before, after, groups, postman })),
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
  const metrics = extract.flatMap(({ name, metric }) => (metric === undefined ? [] : [[name.trim(), metric] as const]))
  return {
    ...filled({ name: step.name }),
    request: requestInput(step.request),
    ...(extract.length === 0 ? {} : { extract: byName(extract.map((row) => [row.name.trim(), extractText(row)])) }),
    ...(metrics.length > 0 && { metrics: Object.fromEntries(metrics) }),
    ...(step.checks.length === 0 ? {} : { checks: step.checks.map(checkText) }),
    ...stepCodeInput(step),
    ...(step.groups?.length ? { groups: step.groups } : {}),
    ...(step.postman && { postman: step.postman }),
    ...filled({ thinkTime: step.thinkTime, weight: weighted ? step.weight : '' }),
    ...(limitNames(step.rateLimit).length > 0 && { rateLimit: limitNames(step.rateLimit) }),
    ...(step.onFailure === 'stop' ? {} : { onFailure: step.onFailure }),
    ...retryInput(step.retry),
    ...(step.once === 'iterations' ? {} : { once: step.once }),
    ...(step.cleanup && mayCleanUp(step, weighted) && { cleanup: true }),
    ...ownAuthInput(step.auth),
    ...(step.follow ? {} : { follow: false }),
    ...embeddedInput(step.embedded),
    ...(step.disabled && { disabled: true }),
  }
}

/** Only an iteration of several steps has something to clean up. */
export function mayCleanUp({ once }: StepForm, weighted: boolean): boolean {
  return once === 'iterations' && !weighted
}

/** Changes the scheme of the URL, and switches off what the new protocol would refuse. */
export function setProtocol(step: StepForm, protocol: Protocol): void {
  const { request } = step
  if (beginsWithVariable(request.url)) request.variableProtocol = protocol
  else request.url = withProtocol(request.url, protocol)
  if (!answersFor(responseSource(request)).includes(expectFields(request.expect).answer)) request.expect = ''
  if (protocol === 'http') return
  if (protocol !== 'websocket') step.follow = true
  step.embedded.isOn = false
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

/** If only one step is left, the task becomes a single request, unless that would lose a name or a setting. */
export function toSingleRequest(form: StepsForm): void {
  const [first, second] = form.steps
  if (first === undefined || second !== undefined || needsStep(first)) return
  const settings = { ...cookiesInput(form.cookies), ...reloginInput(form.relogin), ...filled({ pacing: form.pacing }) }
  const isJudged = form.thresholds.some(({ metric }) => splitMetric(metric).step !== '')
  if (form.stepOrder === 'flow' || Object.keys(settings).length > 0 || isJudged) return
  form.stepwise = false
  form.checks.unshift(...first.checks)
  first.checks = []
}

/** Whether the step has one of the fields for code. */
export function usesCode(step: StepForm): boolean {
  return hasScripts(step) || (step.groups ?? []).length > 0 || step.postman !== undefined
}

function needsStep(step: StepForm): boolean {
  const { name: _, request: __, checks: ___, ...settings } = stepInput(step, false)
  const { hold, socketio, close } = step.request
  const isNamed = !/^(?:step \d+)?$/.test(step.name.trim())
  const staysOpen = (hold ?? heartbeatInput(step.request.heartbeat)) !== undefined
  return isNamed || Object.keys(settings).length > 0 || staysOpen || socketio.isOn || close === true
}
