import { drawTemplates, type DrawSpec } from '../draw.ts'
import { isClosed, rateStages } from '../load/load.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import type { FlowPart, LoadSpec, ScenarioSpec, StepSpec, TaskSpec } from '../task.ts'
import { partNamedBy } from '../thresholds/group-duration.ts'
import { thresholdOf } from '../thresholds/threshold-parser.ts'
import { EACH_TRANSACTION, formatThreshold } from '../thresholds/threshold.ts'
import { withCommonHeaders } from '../users/common-headers.ts'
import { drawnAtLogin, variesByIteration } from '../users/drawn-uses.ts'
import { blocksIn, stepsIn, transactionsIn } from '../steps/flow.ts'
import { logsOut, namesLogout, sendsPassword } from '../users/logout.ts'
import { visitLength } from '../workload/visit-length.ts'
import { NO_REPLAY, pagesToRepeat, reusedValues, type Reloads, type ReusedValue } from './login-values.ts'

/** A recorded visit logs in each time. This finds its login and logout, and lets each user do them once. */

/** Parts of the iteration. */
export interface Login {
  login: FlowPart[]
  logout: FlowPart[]
}

export interface LoggedInOnce {
  task: TaskSpec
  /**
   * Steps that run once cannot form a transaction. The thresholds of these former transactions now apply to each of their
   * steps.
   */
  movedThresholds: { transaction: string; steps: string[] }[]
  /** The pages after the login that stay in the iteration. */
  repeatedPages: string[]
  reusedValues: ReusedValue[]
}

/** The time for each response, when the size of a pool is chosen. */
const RESPONSE_MS = 1000

/**
 * Returns null if {@link repeatedLogin} finds none. Set the load first: at a rate, only a pool of users stays logged in, so
 * it gets one that is large enough.
 * @param scenario the name of the scenario to change, if the task has any.
 */
export function logInOnce(task: TaskSpec, scenario?: string, reloads = NO_REPLAY): LoggedInOnce | null {
  const visit = scenario === undefined ? task : task.scenarios?.[scenario]
  const found = visit === undefined ? null : repeatedLogin(visit)
  if (visit === undefined || found === null) return null
  const moved = [...found.login, ...found.logout]
  const repeatedPages = pagesOfIteration(visit.steps!, found, reloads)
  const flow = visit.flow?.flatMap((part) =>
    moved.includes(part) ? stepsIn([part]).filter((name) => repeatedPages.includes(name)) : [part],
  )
  const first = stepsIn(found.login).filter((name) => !repeatedPages.includes(name))
  const steps = withOnce(visit.steps!, first, stepsIn(found.logout))
  const { thresholds, movedThresholds } = thresholdsAfter(visit, moved, flow ?? [])
  const changes = {
    steps,
    request: steps[0]!.request,
    load: withPool(visit),
    ...(flow && { flow }),
    ...(visit.thresholds && { thresholds }),
    ...((visit.cookies ?? task.cookies) === true && { cookies: 'user' as const }),
  }
  const changed = (more: Pick<TaskSpec, 'draw'>): TaskSpec => {
    if (scenario === undefined) return { ...task, ...changes, ...more }
    const scenarios = { ...task.scenarios, [scenario]: { ...visit, ...changes, ...more } }
    const { load, request = task.request } = Object.values(scenarios)[0]!
    return { ...task, scenarios, load, request }
  }
  const kept = drawnOfUser(changed({}), scenario)
  return {
    task: changed(Object.keys(kept).length === 0 ? {} : { draw: { ...visit.draw, ...kept } }),
    movedThresholds,
    repeatedPages,
    reusedValues: reusedValues(steps, reloads),
  }
}

/** The names of the steps of a login that cannot run only once, see {@link pagesToRepeat}. */
export function pagesOfIteration(steps: readonly StepSpec[], { login, logout }: Login, reloads?: Reloads): string[] {
  const moved = stepsIn([...login, ...logout])
  return pagesToRepeat(
    stepsIn(login).map((name) => steps.find((step) => step.name === name)!),
    steps.filter(({ name, once, disabled }) => !moved.includes(name) && once === undefined && disabled !== true),
    reloads,
  ).map(({ name }) => name)
}

/** Null if no step sends a password, or the login cannot be told apart from the rest of the visit. */
export function repeatedLogin({ steps = [], flow, stepOrder }: ScenarioSpec): Login | null {
  if (stepOrder === 'weighted' || steps.some(({ once }) => once === 'user')) return null
  const parts = flow ?? steps.flatMap(({ name, once }) => (once === undefined ? [name] : []))
  const enabled = new Map(steps.flatMap((step) => (step.disabled === true ? [] : [[step.name, step] as const])))
  const ofParts = parts.map((part) => stepsIn([part]).flatMap((name) => enabled.get(name) ?? []))
  const login = loginParts(ofParts)
  if (login.length === 0) return null
  const out = parts.findIndex(
    (part, i) => i > login.at(-1)! && (ofParts[i]!.some(logsOut) || transactionsIn([part]).some(namesLogout)),
  )
  // What follows the logout was recorded without a session, so it cannot stay in the iteration.
  const logout = out < 0 ? [] : [...parts.keys()].slice(out)
  const rest = ofParts.filter((_, i) => !login.includes(i) && !logout.includes(i)).flat()
  const logsInAgain = logout.some((i) => ofParts[i]!.some(sendsPassword))
  const found = { login: login.map((i) => parts[i]!), logout: logout.map((i) => parts[i]!) }
  return rest.every(sendsPassword) || logsInAgain || !canRunOnce([...found.login, ...found.logout], parts)
    ? null
    : found
}

/** The indexes of the parts that belong to the login. @param parts the steps of each part. */
function loginParts(parts: readonly (readonly StepSpec[])[]): number[] {
  const at = parts.findIndex((steps) => steps.some(sendsPassword))
  if (at < 0) return []
  const login = [at]
  for (let i = at; i + 1 < parts.length && redirects(parts[i]!.at(-1)); i++) login.push(i + 1)
  // The page before it has the form, and may set a cookie. Earlier parts belong to it if it needs their values, or if
  // they expect the user to be refused.
  for (let i = at - 1; i >= 0; i--) {
    const [steps, later] = [parts[i]!, login.flatMap((k) => parts[k]!)]
    const leadsThere = login[0] === i + 1 && redirects(steps.at(-1))
    if (i === at - 1 || leadsThere || needs(later, steps) || steps.some(expectsRefusal)) login.unshift(i)
  }
  const earlier = [...parts.keys()].filter((i) => i < at && !login.includes(i))
  const [before, after] = [earlier.map((i) => parts[i]!), parts.slice(login.at(-1)! + 1).flat()]
  return isEntrance(before, after) ? [...earlier, ...login].toSorted((one, other) => one - other) : login
}

/**
 * Whether the user has only opened one page on the way to the login. With a session, such a page often redirects. Several
 * pages are a part of the visit, as in a shop that asks for the login at the checkout.
 */
function isEntrance(parts: readonly (readonly StepSpec[])[], later: readonly StepSpec[]): boolean {
  const isOnePage = parts.slice(0, -1).every((steps) => redirects(steps.at(-1)))
  return isOnePage && parts[0]?.[0]?.request.method === 'GET' && !needs(later, parts.flat())
}

function redirects(step: StepSpec | undefined): boolean {
  return step?.checks?.some((check) => /^status == 30[12378]$/.test(check)) === true
}

function expectsRefusal({ checks = [] }: StepSpec): boolean {
  return checks.some((check) => /^status == 40[13]$|^header location contains .*(?:log|sign)[-_]?in\b/i.test(check))
}

function needs(later: readonly StepSpec[], earlier: readonly StepSpec[]): boolean {
  const used = new Set(JSON.stringify(later).match(/\bstep\.[\w-]+/g))
  return earlier.some(({ extract = {} }) => Object.keys(extract).some((name) => used.has(`step.${name}`)))
}

/** Whether some parts of a flow always execute each of their steps, and no other part executes one of these. */
function canRunOnce(parts: readonly FlowPart[], flow: readonly FlowPart[]): boolean {
  const names = new Set(stepsIn(parts))
  return (
    blocksIn(parts).every((block) => ('transaction' in block || 'parallel' in block) && block.disabled !== true) &&
    stepsIn(flow).filter((name) => names.has(name)).length === names.size
  )
}

/** Steps with `once` are executed in the order in which they are written. */
function withOnce(steps: readonly StepSpec[], first: readonly string[], last: readonly string[]): StepSpec[] {
  const named = (name: string): StepSpec => steps.find((step) => step.name === name)!
  const others = steps.filter(({ name }) => !first.includes(name) && !last.includes(name))
  return [
    ...others.filter(({ once }) => once === 'setup'),
    ...first.map((name): StepSpec => ({ ...named(name), once: 'user' })),
    ...others.filter(({ once }) => once !== 'setup'),
    ...last.map(named).map(({ thinkTime: _, ...step }): StepSpec => ({ ...step, once: 'leave' })),
  ]
}

function thresholdsAfter(
  { thresholds: written = [] }: ScenarioSpec,
  moved: readonly FlowPart[],
  flow: readonly FlowPart[],
): Pick<LoggedInOnce, 'movedThresholds'> & { thresholds: string[] } {
  const remaining = transactionsIn(flow)
  const stepsOf = (name: string): string[] =>
    stepsIn(blocksIn(moved).filter((block) => 'transaction' in block && block.transaction === name))
  const named = new Set<string>()
  const thresholds = written.flatMap((expression) => {
    const threshold = thresholdOf({ expression })
    const name = partNamedBy(threshold?.step)
    if (threshold === null || name === undefined) return [expression]
    const on = (names: string[]): string[] => names.map((step) => formatThreshold({ ...threshold, step }))
    if (name === EACH_TRANSACTION) return remaining.length === 0 ? on(stepsIn(moved)) : [expression]
    if (stepsOf(name).length === 0) return [expression]
    named.add(name)
    return [...(remaining.includes(name) ? [expression] : []), ...on(stepsOf(name))]
  })
  return {
    thresholds: [...new Set(thresholds)],
    movedThresholds: [...named].map((transaction) => ({ transaction, steps: stepsOf(transaction) })),
  }
}

function withPool(visit: ScenarioSpec): LoadSpec {
  const { load } = visit
  if (isClosed(load) || load.userPool !== undefined) return load
  const peak = load.rate ?? Math.max(...rateStages(load).map(({ target }) => target))
  const { script: _, ...steps } = visit
  return { ...load, userPool: Math.max(1, Math.ceil((peak * visitLength(steps, RESPONSE_MS)!.ms) / 1000)) }
}

/** The random values that both the login and later steps send, such as the id of a device. Each user must keep them. */
function drawnOfUser(task: TaskSpec, scenario = ''): DrawSpec {
  const { spec } = workloadsIn(withCommonHeaders(task)).find(({ name }) => name === scenario)!
  const templates = drawTemplates(spec.draw)
  const names = drawnAtLogin(spec).shared.filter((name) => variesByIteration(spec, name))
  return Object.fromEntries(names.map((name) => [name, { value: templates[name]!, once: 'user' }]))
}
