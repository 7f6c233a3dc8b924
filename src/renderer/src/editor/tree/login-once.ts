import { isClosed, rateStages } from '../../../../shared/task/load/load.ts'
import type { ScenarioSpec } from '../../../../shared/task/task.ts'
import { isPasswordName } from '../../../../shared/task/secret-names.ts'
import { visitLength } from '../../../../shared/task/workload/visit-length.ts'
import { checkText } from '../checks/check-form.ts'
import type { WorkloadForm } from '../scenarios/scenario-form.ts'
import { stepsOf, type FlowNode } from '../steps/flow-form.ts'
import type { StepForm, StepsForm } from '../steps/step-form.ts'
import { canBeOnce, endOf, moveToSection } from './node-edits.ts'

/** A recorded visit logs in each time. This finds its login and logout, and lets each user do them once. */

/** Parts of the iteration. */
export interface Login {
  login: FlowNode[]
  logout: FlowNode[]
}

const LOGOUT = /(?:log|sign)[-_]?(?:out|off)\b/i
/** The time for each response, when the size of a pool is chosen. */
const RESPONSE_MS = 1000

/** Null if no step sends a password, or the login cannot be told apart from the rest of the visit. */
export function repeatedLogin(form: StepsForm): Login | null {
  const parts = form.flow.iterations.children
  if (form.flow.user.children.length > 0 || form.stepOrder === 'weighted') return null
  const steps = parts.map((part) =>
    stepsOf([part])
      .map((index) => form.steps[index]!)
      .filter(({ disabled }) => !disabled),
  )
  const at = steps.findIndex((some) => some.some(sendsPassword))
  if (at < 0) return null
  const withRedirects = (i: number): number[] =>
    redirects(steps[i]!.at(-1)) && i + 1 < steps.length ? [i, ...withRedirects(i + 1)] : [i]
  const login = withRedirects(at)
  // The page before it has the form, and may set a cookie. Earlier parts belong to it if it needs their values.
  for (let i = at - 1; i >= 0; i--) {
    const leadsThere = login[0] === i + 1 && redirects(steps[i]!.at(-1))
    if (
      i === at - 1 ||
      leadsThere ||
      needs(
        login.flatMap((k) => steps[k]!),
        steps[i]!,
      )
    )
      login.unshift(i)
  }
  const out = steps.findIndex((some, i) => i > login.at(-1)! && some.some(({ request }) => LOGOUT.test(request.url)))
  const logout = out < 0 ? [] : withRedirects(out)
  const moved = [...login, ...logout]
  const rest = steps.filter((_, i) => !moved.includes(i)).flat()
  if (
    rest.length === 0 ||
    !canBeOnce(
      form,
      moved.map((i) => parts[i]!),
    )
  )
    return null
  return { login: login.map((i) => parts[i]!), logout: logout.map((i) => parts[i]!) }
}

/** @param spec the parsed form. At a rate, only a pool of users stays logged in, so it gets one that is large enough. */
export function logInOnce(form: WorkloadForm, { login, logout }: Login, spec: ScenarioSpec): void {
  moveToSection(form.flow.iterations, login, endOf(form, form.flow.user))
  moveToSection(form.flow.iterations, logout, endOf(form, form.flow.leave))
  if (form.cookies === 'iteration') form.cookies = 'auto'
  const { load } = spec
  if (isClosed(load) || load.userPool !== undefined) return
  const peak = load.rate ?? Math.max(...rateStages(load).map(({ target }) => target))
  form.load.userPool = String(Math.ceil((peak * visitLength(spec, RESPONSE_MS)!.ms) / 1000))
}

function sendsPassword({ request }: StepForm): boolean {
  return [...JSON.stringify(request).matchAll(/\{\{[^{}]{0,200}?\.([\w-]+)\s*\}\}/g)].some(([, name]) =>
    isPasswordName(name!),
  )
}

function redirects(step: StepForm | undefined): boolean {
  return step?.checks.some((check) => /^status == 30[12378]$/.test(checkText(check))) === true
}

function needs(later: readonly StepForm[], earlier: readonly StepForm[]): boolean {
  const used = new Set(JSON.stringify(later).match(/\bstep\.[\w-]+/g))
  return earlier.some(({ extract }) => extract.some(({ name }) => used.has(`step.${name}`)))
}
