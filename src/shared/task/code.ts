import { joinPath } from '../plain-input.ts'
import { isRecord, ofEach } from '../records.ts'
import { namedScenarios, taskAndScenarios } from './parts.ts'

/** JavaScript in a task with steps. Its API is Postman's `pm`. It is only ever executed in a restricted process. */

/** A script, or the file that contains it. `text` is filled in when the file is read, so that every node has it. */
export type Code = string | { file: string; text?: string }

/** What is executed around the request of a step. */
export interface StepCode {
  before?: Code
  after?: Code
}

/** A part of a flow that executes code without a request. */
export interface CodeAction {
  code: Code
  /** For its tests and errors. Default: `code 1`, `code 2` … in the order of the flow. */
  name?: string
  /** A failure always fails the iteration. Only `stop`, the default, also ends it. */
  onFailure?: (typeof ON_FAILURE)[number]
}

export const ON_FAILURE = ['stop', 'continue', 'fail-at-end', 'stop-if-missing', 'next-iteration', 'stop-user'] as const

/** The code of a whole task or scenario. `before` and `after` apply to every step. */
export interface CodeSpec extends StepCode {
  /** Each virtual user executes it once, before its first step. The other scripts can use what it declares. */
  shared?: Code
  /** CommonJS modules by their paths, for `require('./PATH')`. The users of a thread share each. */
  modules?: Record<string, Code>
  /** For the steps that name a group in `groups`, like a folder in Postman. */
  groups?: Record<string, StepCode>
  /**
   * The variables that each user starts with, by scope. What they do not use keeps its default scope: `vars` are
   * variables of the collection, `env` those of the environment, and the columns of data files the data of the iteration.
   */
  variables?: Partial<Record<VariableScope, Record<string, InitialValue>>>
  /** Extracted values and columns that code gets as text, although they come from JSON. */
  asText?: string[]
  /** Set when a run is prepared: requests of code to the first address go to the second, as an environment demands. */
  servers?: Record<string, string>
}

/** From the lowest precedence to the highest. Only `pm.variables` is above them. */
export const VARIABLE_SCOPES = ['globals', 'collection', 'environment', 'data'] as const
export type VariableScope = (typeof VARIABLE_SCOPES)[number]

/**
 * A text may contain `{{vars.…}}` and `{{env.…}}`, and in `data` also columns. As in Postman, a variable with a type
 * converts all its values to that type. `auto` makes a number of a text that looks like one, as newman does in CSV files.
 */
export type InitialValue = string | number | boolean | null | { value: string; type: (typeof VALUE_TYPES)[number] }
export const VALUE_TYPES = ['string', 'number', 'boolean', 'json', 'auto'] as const

/** As it is written, before its variables are filled in. Empty for null. */
export function textOfInitial(initial: InitialValue): string {
  return typeof initial === 'object' ? (initial?.value ?? '') : String(initial)
}

/** Marks a step whose request is filled in and encoded as Postman does it, with the variables `{{pm NAME}}`. */
export interface PostmanOrigin {
  /** For `pm.info` and `setNextRequest`. Default: the name of the step. */
  name?: string
  id?: string
  /** If the URL of the step begins with `url`, code finds `text` in its place, such as `{{baseUrl}}`. */
  base?: { url: string; text: string }
  /** Replaces the scheme and host that result from the variables, as `--server` does in an import. */
  server?: string
  /** The kind of body that code sees, if the step has none, or has a form or a GraphQL query as text. */
  body?: (typeof POSTMAN_BODIES)[number]
  /** The headers that Postman adds by itself. Code does not see them before the request, and can replace them. */
  added?: string[]
  /** The headers from `--header`. No login replaces them, and the log warns if code does. */
  given?: string[]
  /** For `pm.execution.location`. Default: the groups of the step. */
  folders?: string[]
}

/** A stored task keeps the name in `given` when its user deletes the header. */
export function isGivenHeader(
  { postman, request }: { postman?: PostmanOrigin; request: { headers: object } },
  name: string | null,
): boolean {
  const isNamed = (one: string): boolean => one.toLowerCase() === name?.toLowerCase()
  return postman?.given?.some(isNamed) === true && Object.keys(request.headers).some(isNamed)
}

export const POSTMAN_BODIES = ['text', 'json', 'xml', 'html', 'javascript', 'urlencoded', 'graphql'] as const

/** Postman sends no body with these methods unless `disableBodyPruning` is set, even if the request has one. */
export const BODILESS_IN_POSTMAN: ReadonlySet<string> = new Set(['GET', 'HEAD', 'COPY', 'PURGE', 'UNLOCK'])

/** A task or a scenario. */
export interface WithCode {
  code?: CodeSpec | undefined
  steps?: readonly (StepCode & { name: string; groups?: string[]; postman?: PostmanOrigin })[] | undefined
  flow?: readonly unknown[] | undefined
  scenarios?: Record<string, WithCode> | undefined
}

/** Whether the task or one of its scenarios has code in its steps or its flow. A k6 script does not count. */
export function hasStepCode(spec: WithCode): boolean {
  const has = ({ code, steps = [], flow }: WithCode): boolean =>
    code !== undefined ||
    steps.some(({ before, after, postman }) => postman !== undefined || isExecuted(before) || isExecuted(after)) ||
    hasFlowCode(flow)
  return taskAndScenarios(spec).some(has)
}

/** Nothing but `//` lines needs no rights. An import leaves a script like that if it cannot translate it. */
function isExecuted(code: Code | undefined): boolean {
  return typeof code === 'string' ? !code.includes('//') || /^[ \t]*(?!\/\/|[ \t])./m.test(code) : code !== undefined
}

export const SKIP_REQUEST = 'pm.execution.skipRequest()'

const FLOW_LISTS = ['do', 'else', 'choose']

function hasFlowCode(parts: unknown): boolean {
  return (
    Array.isArray(parts) &&
    parts.some(
      (part) => isRecord(part) && (part['code'] !== undefined || FLOW_LISTS.some((key) => hasFlowCode(part[key]))),
    )
  )
}

/** Applies a change to each part of a flow that has code, in their order. The flow need not be valid yet. */
export function mapFlowCode<Parts>(
  parts: Parts,
  change: (action: CodeAction, path: string) => unknown,
  path = 'flow',
): Parts {
  if (!hasFlowCode(parts)) return parts
  return (parts as unknown[]).map((part, i) => {
    if (!isRecord(part)) return part
    if (part['code'] !== undefined) return change(part as unknown as CodeAction, `${path}[${i}]`)
    const lists = new Map(FLOW_LISTS.map((key) => [key, mapFlowCode(part[key], change, `${path}[${i}].${key}`)]))
    return ofEach(part, (value, key) => lists.get(key) ?? value)
  }) as Parts
}

/** Whether the task needs the restricted process. */
export function hasCode(spec: WithCode & { script?: object | undefined }): boolean {
  return spec.script !== undefined || hasStepCode(spec)
}

/** Whether it executes JavaScript of its author, and so needs `--allow-scripts`. Steps from Postman may have none. */
export function needsScriptRights(spec: WithCode & { script?: object | undefined }): boolean {
  const { script, code = {}, steps = [], flow } = spec
  return (
    script !== undefined ||
    Object.keys(code).some((key) => key !== 'variables' && key !== 'servers') ||
    steps.some(({ before, after }) => isExecuted(before) || isExecuted(after)) ||
    hasFlowCode(flow) ||
    namedScenarios(spec).some(([, scenario]) => needsScriptRights(scenario))
  )
}

/** Where a script is written. */
export interface CodePlace {
  /** Within its task or scenario: `code.shared`, `code.groups.NAME.after`, `steps[2].before` or `flow[1].do[0].code`. */
  path: string
  /** In messages and stack traces: the name of its file, or such as `Log in (before)` and `task (after)`. */
  label: string
  text: string
}

function placed(code: Code | undefined, path: string, label: string): CodePlace[] {
  if (code === undefined) return []
  if (typeof code === 'string') return [{ path, label, text: code }]
  return [{ path, label: code.file || label, text: code.text ?? 'throw new Error("the file was not read")' }]
}

export function sharedCode({ code }: WithCode): CodePlace[] {
  return placed(code?.shared, 'code.shared', 'shared code')
}

/** By the names of the modules. */
export function moduleCode({ code }: WithCode): Map<string, CodePlace> {
  const modules = Object.entries(code?.modules ?? {})
  return new Map(modules.map(([name, one]) => [name, placed(one, joinPath('code.modules', name), name)[0]!]))
}

/** The scripts of one side of a step, in the order of Postman: those of the task, of the groups, and of the step. */
export function codeOfStep({ code = {}, steps = [] }: WithCode, index: number, side: keyof StepCode): CodePlace[] {
  const step = steps[index]!
  return [
    ...placed(code[side], `code.${side}`, `task (${side})`),
    ...(step.groups ?? []).flatMap((name) =>
      placed(code.groups?.[name]?.[side], `code.groups.${name}.${side}`, `${name} (group, ${side})`),
    ),
    ...placed(isExecuted(step[side]) ? step[side] : undefined, `steps[${index}].${side}`, `${step.name} (${side})`),
  ]
}

/** The parts of the flow that have code, in their order. */
export function flowCode({ flow }: WithCode): (CodeAction & { name: string; place: CodePlace })[] {
  const found: ReturnType<typeof flowCode> = []
  mapFlowCode(flow, (action, path) => {
    const { code, name = `code ${found.length + 1}` } = action
    found.push({ ...action, name, place: placed(code, `${path}.code`, `${name} (flow)`)[0]! })
  })
  return found
}

/** All scripts that a task without scenarios can execute, each once. */
export function codePlaces(spec: WithCode): CodePlace[] {
  const ofSteps = (spec.steps ?? []).flatMap((_, i) => [
    ...codeOfStep(spec, i, 'before'),
    ...codeOfStep(spec, i, 'after'),
  ])
  return [
    ...new Map(
      [...sharedCode(spec), ...moduleCode(spec).values(), ...ofSteps, ...flowCode(spec).map(({ place }) => place)].map(
        (place) => [place.path, place],
      ),
    ).values(),
  ]
}
