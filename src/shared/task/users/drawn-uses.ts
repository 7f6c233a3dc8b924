import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/flow.ts'
import { drawnPerUser, drawTemplates } from '../draw.ts'
import { DRAWN, variablesOf, type Variable } from '../expressions/template-text.ts'
import type { StepSpec, TaskSpec } from '../task.ts'
import { mentionsOf } from '../code/code-mentions.ts'
import { isLogin } from '../steps/steps.ts'
import { variablesUsed } from '../values/template-problems.ts'
import { keepsUsers } from './user-rows.ts'

/** Which parts of a task without scenarios read which values of `draw`. */

const VARYING: ReadonlySet<Variable['kind']> = new Set([
  'seq',
  'uuid',
  'now',
  'date',
  'int',
  'pick',
  'string',
  'digits',
  'words',
])

/** The names that these steps read, also in their code and through other drawn values. */
export function drawnReadBy(spec: TaskSpec, steps: StepSpec[]): string[] {
  const [first] = steps
  if (first === undefined) return []
  const { checks, auth, code } = spec
  const hasAuth = auth !== undefined && steps.some((step) => step.auth === undefined)
  const part = { request: first.request, steps, checks, ...(hasAuth && { auth }), ...(code && { code }) }
  const { names } = mentionsOf({ ...part, onlyReached: true })
  const ofCode = Object.keys(spec.draw ?? {}).filter((name) => names.has(`${DRAWN}.${name}`))
  return withSources(spec, [...drawnIn(variablesUsed(part)), ...ofCode])
}

/** The names that the conditions, pauses and values of the flow read. */
export function drawnReadByFlow(spec: TaskSpec): string[] {
  const { request, flow = [] } = spec
  return withSources(spec, drawnIn(variablesUsed({ request, steps: [], flow })))
}

/** The names that a login reads, divided by whether anything else reads them too. */
export function drawnAtLogin(spec: TaskSpec): { shared: string[]; own: string[] } {
  const { true: logins = [], false: others = [] } = Object.groupBy(
    (spec.steps ?? []).filter(({ once }) => once !== 'setup' && once !== 'teardown'),
    (step) => `${isLogin(step)}` as const,
  )
  const later = [...drawnReadBy(spec, others), ...drawnReadByFlow(spec)]
  const read = drawnReadBy(spec, logins)
  return { shared: read.filter((name) => later.includes(name)), own: read.filter((name) => !later.includes(name)) }
}

/** Whether a value has a random part, a time or a number of its own in each iteration. */
export function variesByIteration({ draw = {} }: TaskSpec, name: string): boolean {
  const entry = draw[name]
  return typeof entry === 'string' && variablesOf(entry).some((one) => VARYING.has(one.kind) && !('shared' in one))
}

/** Warns if a user logs in with one value, and goes on with others. */
export function drawWarnings(spec: TaskSpec): Problem[] {
  const { draw, load } = spec
  if (draw === undefined || !keepsUsers(load) || load.iterationsPerUser === 1) return []
  return drawnAtLogin(spec)
    .shared.filter((name) => variesByIteration(spec, name))
    .map((name) => problem(`draw.${name}`, msg('draw.leavesLogin', { name }), msg('draw.oncePerUser', { name })))
}

/** Each scenario counts `{{seq}}` from 1, so users of different scenarios would draw the same value from it. */
export function sameNumberWarnings(scenarios: readonly TaskSpec[]): Problem[] {
  const uses = scenarios.flatMap((spec) => {
    const [templates, read] = [drawTemplates(spec.draw), drawnReadBy(spec, spec.steps ?? [])]
    return drawnPerUser(spec.draw)
      .filter((name) => read.includes(name) && /^seq(?:,seq)*$/.test(kindsIn(templates[name]!).join()))
      .map((name) => ({ name, template: templates[name]! }))
  })
  return [...Map.groupBy(uses, ({ name, template }) => `${name} ${template}`).values()]
    .filter((same) => same.length > 1)
    .map(([use]) => problem(`draw.${use!.name}`, msg('draw.sameNumber'), msg('draw.tellApart')))
}

function kindsIn(template: string): Variable['kind'][] {
  return variablesOf(template).flatMap(({ kind }) => (kind === 'env' ? [] : kind))
}

/** Only steps are executed by users that keep values. */
export function userDrawProblems(spec: TaskSpec): Problem[] {
  const { draw, steps, load, request, auth, checks } = spec
  if (draw === undefined || steps !== undefined || !keepsUsers(load)) return []
  const read = withSources(spec, drawnIn(variablesUsed({ request, checks, ...(auth && { auth }) })))
  return drawnPerUser(draw)
    .filter((name) => read.includes(name))
    .map((name) => problem(`draw.${name}`, msg('draw.needsSteps'), msg('draw.useSteps')))
}

function drawnIn(variables: readonly Variable[]): string[] {
  return variables.flatMap((one) => (one.kind === 'data' && one.data === DRAWN ? one.column : []))
}

/** Adds the values from which these are made. One that a user keeps no longer depends on any. */
function withSources({ draw = {} }: TaskSpec, names: readonly string[]): string[] {
  const [all, templates] = [new Set(names), drawTemplates(draw)]
  for (const name of all)
    if (typeof draw[name] === 'string') for (const source of drawnIn(variablesOf(templates[name]!))) all.add(source)
  return [...all]
}
