import { joinPath } from '../plain-input.ts'

/** JavaScript in a task with steps. Its API is Postman's `pm`. It is only ever executed in a restricted process. */

/** A script, or the file that contains it. `text` is filled in when the file is read, so that every node has it. */
export type Code = string | { file: string; text?: string }

/** What is executed around the request of a step. */
export interface StepCode {
  before?: Code
  after?: Code
}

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
  /** For `pm.execution.location`. Default: the groups of the step. */
  folders?: string[]
}

/** Steps of other imports use Postman's syntax too, but not all its habits. A request of a collection lists `added`. */
export function isOfCollection(step: { postman?: PostmanOrigin | undefined } | null): boolean {
  return step?.postman?.added !== undefined
}

export const POSTMAN_BODIES = ['text', 'json', 'xml', 'html', 'javascript', 'urlencoded', 'graphql'] as const

/** Postman sends no body with these methods unless `disableBodyPruning` is set, even if the request has one. */
export const BODILESS_IN_POSTMAN: ReadonlySet<string> = new Set(['GET', 'HEAD', 'COPY', 'PURGE', 'UNLOCK'])

/** A task or a scenario. */
export interface WithCode {
  code?: CodeSpec | undefined
  steps?: readonly (StepCode & { name: string; groups?: string[]; postman?: PostmanOrigin })[] | undefined
  scenarios?: Record<string, WithCode> | undefined
}

/** Whether the task or one of its scenarios has code in its steps. A k6 script does not count. */
export function hasStepCode(spec: WithCode): boolean {
  const has = ({ code, steps = [] }: WithCode): boolean =>
    code !== undefined || steps.some(({ before, after, postman }) => (before ?? after ?? postman) !== undefined)
  return has(spec) || Object.values(spec.scenarios ?? {}).some(has)
}

/** Whether the task executes JavaScript of its author, and so needs a restricted process and `--allow-scripts`. */
export function hasCode(spec: WithCode & { script?: object | undefined }): boolean {
  return spec.script !== undefined || hasStepCode(spec)
}

/** Where a script is written. */
export interface CodePlace {
  /** Within its task or scenario: `code.shared`, `code.before`, `code.groups.NAME.after` or `steps[2].before`. */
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
    ...placed(step[side], `steps[${index}].${side}`, `${step.name} (${side})`),
  ]
}

/** All scripts that a task without scenarios can execute, each once. */
export function codePlaces(spec: WithCode): CodePlace[] {
  const ofSteps = (spec.steps ?? []).flatMap((_, i) => [
    ...codeOfStep(spec, i, 'before'),
    ...codeOfStep(spec, i, 'after'),
  ])
  return [
    ...new Map(
      [...sharedCode(spec), ...moduleCode(spec).values(), ...ofSteps].map((place) => [place.path, place]),
    ).values(),
  ]
}
