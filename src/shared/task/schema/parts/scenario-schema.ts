import { z } from 'zod'
import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/task.ts'
import { msg as flowMsg } from '../../../messages/en/flow.ts'
import { isSame, joinPath } from '../../../plain-input.ts'
import { didYouMean, show } from '../../../suggest.ts'
import { scenarioLoadObject, writtenNames } from './load-schema.ts'
import { scriptPartObject } from './script-schema.ts'
import { SCENARIO, toProblems, type KnownKeys } from './task-problems.ts'
import { workloadShape } from './workload-schema.ts'
import { defined, isRecord } from '../../../records.ts'
import { disabledField } from './step-schema.ts'
import { awaitedBy } from '../../load/scenario-order.ts'
import { parseDuration } from '../../../duration.ts'

/**
 * Reads the scenarios of a task: several workloads that run at the same time. Each is validated like a task of its own,
 * with the fields that it shares with the others. Problems are reported where the field was written.
 */

export const MAX_SCENARIOS = 100
const NAME_CHARACTERS = 100

export const scenarioObject = z.strictObject({
  ...workloadShape,
  load: scenarioLoadObject,
  script: scriptPartObject.optional(),
  disabled: disabledField,
})

export const scenarioRecord = z
  .record(z.string(), scenarioObject)
  .meta({
    minProperties: 1,
    maxProperties: MAX_SCENARIOS,
    description:
      'Several workloads that run at the same time or one after the other, by name. Each has its own load, and uses the fields of the task that it lacks.',
  })

/** Fields of a task or scenario, as written or as read by the schema. */
type Fields = Record<string, unknown>

/** The fields that describe what an iteration sends. */
const SENDS = ['request', 'steps'] as const
const ORDER = ['stepOrder', 'flow'] as const
/** For these fields, the values of the task and of the scenario are merged. */
const MERGED = ['transport', 'headers', 'tags', 'vars', 'draw', 'script', 'code'] as const
/** Fields that only the task can have, not its scenarios. */
const OF_TASK = ['data', 'env', 'rateLimits']

/** The scenarios of a task that are objects, by name; null if the task has no object of scenarios. */
export function scenariosIn(task: unknown): [name: string, scenario: Fields][] | null {
  const scenarios = objectOf(objectOf(task)?.['scenarios'])
  if (scenarios === null) return null
  return Object.entries(scenarios).flatMap(([name, value]) => {
    const scenario = objectOf(value)
    return scenario === null ? [] : [[name, scenario]]
  })
}

/** Turns a scenario into an ordinary task by adding the fields that it inherits. Works before and after validation. */
export function withSharedFields(task: Fields, scenario: Fields): Fields {
  const { scenarios: _, load: __, thresholds: ___, request, steps, stepOrder, flow, cookies, relogin, ...shared } = task
  const has = (name: string): boolean => scenario[name] !== undefined
  const inherited = SENDS.some(has)
    ? has('steps')
      ? { cookies }
      : {}
    : { request, steps, cookies, ...(ORDER.some(has) ? {} : { stepOrder, flow }) }
  const merged = MERGED.map((name): [string, unknown] => [name, mergedValues(name, shared[name], scenario[name])])
  const checks = [scenario['checks'], shared['checks']].flatMap((list) =>
    Array.isArray(list) ? (list as unknown[]) : [],
  )
  return defined<Fields>({
    ...shared,
    ...inherited,
    relogin: logsIn(task, scenario) ? relogin : undefined,
    ...scenario,
    ...Object.fromEntries(merged),
    ...(checks.length === 0 ? {} : { checks }),
  })
}

function logsIn(task: Fields, scenario: Fields): boolean {
  const { steps } = SENDS.some((name) => scenario[name] !== undefined) ? scenario : task
  return Array.isArray(steps) && steps.some((step) => objectOf(step)?.['once'] === 'user')
}

function mergedValues(name: string, shared: unknown, own: unknown): unknown {
  const [first, second] = [objectOf(shared), objectOf(own)]
  if (first === null || second === null) return own ?? shared
  const env = name === 'script' ? { env: mergedValues('env', first['env'], second['env']) } : {}
  return defined<Fields>({ ...first, ...second, ...env })
}

/**
 * Corrects the path of a problem found in a scenario, so that it points to where the field was written: in the scenario
 * or in the task. This is needed because scenarios are validated as ordinary tasks.
 * @param task as written by the user, like `scenario`.
 */
export function placedInScenario(found: Problem, name: string, task: Fields, scenario: Fields): Problem {
  const [, field = '', rest = ''] = /^(\w*)(.*)$/s.exec(found.path) ?? []
  const inScenario = { ...found, path: `${joinPath('scenarios', name)}.${found.path}` }
  if (OF_TASK.includes(field)) return found
  if (field === 'checks') {
    const own = Array.isArray(scenario['checks']) ? scenario['checks'].length : 0
    const index = Number(/^\[(\d+)\]/.exec(rest)?.[1] ?? 0)
    return index < own ? inScenario : { ...found, path: `checks[${index - own}]` }
  }
  const [ofTask, ofScenario] = [objectOf(task[field]), objectOf(scenario[field])]
  const key = /^\.([\w-]+)/.exec(rest)?.[1]
  if (MERGED.some((one) => one === field) && ofTask !== null && ofScenario !== null && key !== undefined)
    return Object.hasOwn(ofScenario, key) || !Object.hasOwn(ofTask, key) ? inScenario : found
  return scenario[field] === undefined && task[field] !== undefined && field !== 'load' ? found : inScenario
}

/** Converts a zod issue inside a scenario to problems. Returns null for issues elsewhere in the task. */
export function scenarioIssue(issue: z.core.$ZodIssue, keys: KnownKeys): Problem[] | null {
  const [field, name, ...path] = issue.path
  if (field !== 'scenarios' || name === undefined) return null
  const at = joinPath('scenarios', String(name))
  return toProblems({ ...issue, path }, keys, SCENARIO).map((found) =>
    OF_TASK.includes(found.path)
      ? problem(`${at}.${found.path}`, msg('scenario.ofTask', { field: found.path }), msg('scenario.moveToTask'))
      : { ...found, path: found.path === '' ? at : `${at}.${found.path}` },
  )
}

/**
 * Reports problems of the list of scenarios, and fields of the task that no scenario uses.
 * @param task as written.
 */
export function scenarioListProblems(task: Fields): Problem[] {
  const scenarios = scenariosIn(task)
  if (scenarios === null) return []
  const names = Object.keys(task['scenarios'] as Fields)
  if (names.length === 0) return [problem('scenarios', msg('scenario.none'), msg('scenario.example'))]
  if (names.length > MAX_SCENARIOS)
    return [
      problem(
        'scenarios',
        msg('scenario.tooMany', { most: MAX_SCENARIOS, count: names.length }),
        msg('scenario.split'),
      ),
    ]
  const unused = scenarios.every(([, own]) => SENDS.some((name) => own[name] !== undefined))
    ? [...SENDS, ...ORDER].filter((name) => task[name] !== undefined)
    : []
  return [
    ...names.flatMap((name, i) => nameProblems(name, names.slice(0, i))),
    ...orderProblems(scenarios),
    ...(task['load'] === undefined ? [] : [problem('load', msg('scenario.ownLoad'), msg('scenario.moveLoad'))]),
    ...(task['relogin'] === undefined || scenarios.some(([, own]) => logsIn(task, own))
      ? []
      : [problem('relogin', flowMsg('relogin.needsLogin'), flowMsg('relogin.markLogin'))]),
    ...unused.map((name) => problem(name, msg('scenario.unusedField', { field: name }), msg('hint.remove'))),
  ]
}

/** Reports scenarios that would wait for ever. */
function orderProblems(scenarios: readonly [name: string, scenario: Fields][]): Problem[] {
  const afters = new Map(scenarios.map(([name, { load }]) => [name, writtenNames(objectOf(load)?.['after']) ?? []]))
  return [...afters].flatMap(([name, after]) => {
    const at = `${joinPath('scenarios', name)}.load.after`
    const others = [...afters.keys()].filter((other) => other !== name)
    const unknown = after.find((other) => !afters.has(other))
    if (unknown !== undefined) {
      const hint = parseDuration(unknown) === null ? didYouMean(unknown, others) : msg('after.useStartAfter')
      return [problem(at, msg('after.unknown', { name: show(unknown) }), hint)]
    }
    const isCircle = awaitedBy(name, (one) => afters.get(one)).has(name)
    return isCircle ? [problem(at, msg('after.circle', { name: show(name) }), msg('after.breakCircle'))] : []
  })
}

function nameProblems(name: string, before: readonly string[]): Problem[] {
  const at = joinPath('scenarios', name)
  const isValid =
    name !== '' &&
    name === name.trim() &&
    name.length <= NAME_CHARACTERS &&
    name.isWellFormed() &&
    !/[\u0000-\u001f\u007f]/.test(name)
  if (!isValid)
    return [
      problem(
        at,
        msg('scenario.nameInvalid', { name: show(name) }),
        msg('scenario.nameRule', { most: NAME_CHARACTERS }),
      ),
    ]
  const twin = before.find((other) => other.toLowerCase() === name.toLowerCase())
  return twin === undefined
    ? []
    : [problem(at, msg('scenario.nameTwice', { one: show(twin), other: show(name) }), msg('scenario.uniqueNames'))]
}

/**
 * Removes the `load` and `request` of a parsed task with scenarios, which repeat those of its first scenario.
 * @param task as written.
 */
export function withoutFirstScenario(task: unknown): unknown {
  const scenarios = scenariosIn(task)
  if (scenarios === null || scenarios.length === 0) return task
  const { load, request, ...rest } = task as Fields
  const [, first] = scenarios[0]!
  const step = objectOf(Array.isArray(first['steps']) ? first['steps'][0] : undefined)
  const isRepeated =
    isSame(request, first['request'] ?? step?.['request']) &&
    scenarios.every(([, own]) => SENDS.some((name) => own[name] !== undefined))
  return defined<Fields>({
    ...rest,
    load: isSame(load, first['load']) ? undefined : load,
    request: isRepeated ? undefined : request,
  })
}

function objectOf(value: unknown): Fields | null {
  return isRecord(value) ? value : null
}
