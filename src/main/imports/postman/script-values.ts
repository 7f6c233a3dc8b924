import { STATUS_CODES } from 'node:http'
import type { Function as FunctionNode } from 'acorn'
import { javaScriptText } from '../../../shared/javascript-text.ts'
import type { JsonForm } from '../../../shared/task/expressions/extraction.ts'
import { formatJsonPath, type JsonPath } from '../../../shared/task/expressions/json-path.ts'
import { onlyGroup } from '../common/extractions.ts'
import { timeTemplate, type Time } from './script-time.ts'

/** Thrown for code that plain steps cannot do exactly. The scripts of the collection are then executed. */
export class Untranslatable extends Error {}

/** Null stands for whatever is not known. */
export function known<T>(value: T | null): T {
  if (value === null) throw new Untranslatable()
  return value
}

/** Where a variable is stored. A local one takes precedence over that of the environment, and so on. */
export type VariableScope = 'local' | 'data' | 'environment' | 'collection' | 'globals'

/** The local variables of a block or a function. */
export class Names {
  /** The conditions under which the block is executed. */
  readonly guard: object | null
  readonly #values = new Map<string, ScriptValue>()
  readonly #outer: Names | null
  readonly #isFunction: boolean

  constructor(outer: Names | null, guard: object | null, isFunction = false) {
    this.#outer = outer
    this.guard = guard
    this.#isFunction = isFunction
  }

  declare(name: string, value: ScriptValue): void {
    this.#values.set(name, value)
  }

  get(name: string): ScriptValue | undefined {
    return this.#values.get(name) ?? this.#outer?.get(name)
  }

  ownerOf(name: string): Names | undefined {
    return this.#values.has(name) ? this : this.#outer?.ownerOf(name)
  }

  /** A view in which some variables have a value that is not known. */
  without(isHidden: (value: ScriptValue) => boolean): Names {
    const view = new Names(this.#outer?.without(isHidden) ?? null, this.guard, this.#isFunction)
    for (const [name, value] of this.#values) view.declare(name, isHidden(value) ? OPAQUE : value)
    return view
  }

  isInFunction(name: string): boolean {
    return this.#values.has(name) || (!this.#isFunction && this.#outer?.isInFunction(name) === true)
  }
}

/** The values that a script of Postman works with, as far as they are known without executing it. */
export type ScriptValue =
  | { is: 'fixed'; value: unknown }
  /** An object with values that are only known during the run. */
  | { is: 'object'; members: ReadonlyMap<string, ScriptValue> }
  /** Parts that are only known during the run. Without `isText`, a single variable may be of any type. */
  | { is: 'text'; parts: readonly TextPart[]; isText?: true }
  | JsonValue
  /** A header or the body text. If `pattern` is set, the value is the first group that it matches. */
  | { is: 'header'; name: string; pattern?: string }
  | { is: 'body'; pattern?: string }
  | { is: 'cookie'; name: string }
  | { is: 'response' | 'status' | 'reason' | 'duration' | 'size' }
  /** The number of characters or elements, reduced by `minus`. */
  | { is: 'length'; of: ScriptValue; minus: number }
  | { is: 'type'; of: ScriptValue }
  /** The parts of a text between separators. */
  | { is: 'pieces'; of: ScriptValue; separator: string }
  /** The groups that an expression finds. */
  | { is: 'match'; of: ScriptValue; pattern: RegExp }
  /** A value of the response, or a fixed text if it is missing. */
  | { is: 'default'; of: ScriptValue; text: string }
  | { is: 'time'; time: Time }
  /** A random number. The range includes `to` only if `isWhole` is set. */
  | { is: 'random'; from: number; to: number; isWhole: boolean; origin: object }
  /** Random lower-case letters and digits. Without a length, they still begin with `0.`. */
  | { is: 'letters'; length: number | null; start: number; origin: object }
  | Condition
  | { is: 'function'; node: FunctionNode; names: Names }
  /** An object of the sandbox, such as `pm.environment`. */
  | { is: 'api'; name: string }
  | Expectation

/** A value of the JSON body. */
export interface JsonValue {
  is: 'json'
  path: JsonPath
  /** In an assertion on a property: the path of its object. The assertion fails if that is missing or null. */
  holder?: JsonPath | undefined
  /** Set if the script has made a text of it. */
  isConverted?: true
  /** How it becomes text; by default `as string`, as Postman inserts variables. */
  form?: JsonForm
}

/** The checks that pass if a condition is true (`yes`) and if it is false (`no`). Null: no checks can express it. */
export interface Condition {
  is: 'condition'
  yes: readonly string[] | null
  no: readonly string[] | null
  /** The value itself is neither true nor false, as in `json.a && json.b`. */
  isTruthOnly?: true
  /**
   * Checks that a test needs in addition to `yes` and `no`, so that it fails for a response with an unexpected
   * structure. Null if they cannot be written as checks.
   */
  also?: { yes: readonly string[] | null; no: readonly string[] | null }
}

/** A chain such as `pm.expect(value).to.be`. */
export interface Expectation {
  is: 'expectation'
  subject: ScriptValue
  isNegated: boolean
  /** Earlier words of the chain, such as `any` and `nested`. */
  words?: readonly string[]
}

/**
 * A part of a text: literal text in Postman's syntax, a value to `extract` from the response, a `template` that is
 * drawn once per iteration, or a task variable that was set before (`isOfResponse`: from the current response).
 */
export type TextPart =
  | string
  /** The script takes the value only if `checks` pass. If it `isOptional` and missing, the variable stays as it is. */
  | { extract: string; checks?: readonly string[]; isOptional?: boolean }
  | DrawnPart
  | { variable: string; isOfResponse?: boolean }

/** A random value or a date. */
export interface DrawnPart {
  template: string
  /** Stands for the call that made the value, such as one `Math.random()`. By default the part itself. */
  origin?: object
  /** Where it begins in the text of that value. */
  start?: number
}

export const NOTHING: ScriptValue = { is: 'fixed', value: undefined }
/** A value that a script can only pass on or log. */
export const OPAQUE: ScriptValue = { is: 'api', name: '?' }

/** The value after `String(value)`. */
export function asText(value: ScriptValue, form: JsonForm = 'as string'): ScriptValue | null {
  if (value.is === 'json') return { form, ...value, isConverted: true }
  if (value.is === 'header' || value.is === 'body' || value.is === 'cookie') return value
  const parts = textPartsOf(value)
  return parts && (value.is === 'fixed' ? { is: 'fixed', value: parts[0] } : { is: 'text', parts, isText: true })
}

/** Converts a value to text parts. Returns null if a task cannot express it. */
export function textPartsOf(value: ScriptValue | null): readonly TextPart[] | null {
  switch (value?.is) {
    case 'fixed':
      return value.value instanceof RegExp ? null : [javaScriptText(value.value)]
    case 'text':
      return value.parts
    case 'time': {
      const template = timeTemplate(value.time)
      return template === null ? null : [{ template, origin: value.time }]
    }
    case 'random':
      return value.isWhole ? [{ template: `{{int ${value.from} ${value.to}}}`, origin: value.origin }] : null
    case 'letters':
      if (value.length === null) return null
      return [{ template: `{{string ${value.length} a-z0-9}}`, origin: value.origin, start: value.start }]
  }
  const extract = value === null ? null : extractionOf(value)
  return extract === null ? null : [{ extract }]
}

/** How a step extracts the value. */
function extractionOf(value: ScriptValue): string | null {
  switch (value.is) {
    case 'json':
      return `${formatJsonPath(value.path)} ${value.form ?? 'as string'}`
    case 'header':
      return `header ${value.name.toLowerCase()}${value.pattern === undefined ? '' : ` ${JSON.stringify(value.pattern)}`}`
    case 'body':
      return `body ${JSON.stringify(value.pattern ?? '(?s).+')}`
    case 'cookie':
      return `cookie ${value.name}`
    case 'status':
      return 'status'
    case 'default': {
      const extraction = extractionOf(value.of.is === 'json' ? { form: 'joined', ...value.of } : value.of)
      return extraction === null ? null : `${extraction} or ${JSON.stringify(value.text)}`
    }
  }
  return null
}

/** A part of the text of a header or of the body; null for any other value. */
export function withPattern(value: ScriptValue, pattern: string): ScriptValue | null {
  return (value.is === 'header' || value.is === 'body') && value.pattern === undefined ? { ...value, pattern } : null
}

/** One of the parts of a text between separators. @param index negative: from the end. */
export function pieceAt({ of, separator }: { of: ScriptValue; separator: string }, index: number): ScriptValue | null {
  if (of.is === 'time')
    return index === 0 && separator === 'T' && of.time.format === 'iso'
      ? { is: 'time', time: { ...of.time, format: 'yyyy-MM-dd' } }
      : null
  if (separator.length !== 1 || index < -1) return null
  const sign = /[\\\]^-]/.test(separator) ? `\\${separator}` : separator
  return withPattern(of, index === -1 ? `([^${sign}]*)$` : `^(?:[^${sign}]*[${sign}]){${index}}([^${sign}]*)`)
}

/** What a regular expression finds. @param group 0: the whole match. */
export function groupAt({ of, pattern }: { of: ScriptValue; pattern: RegExp }, group: number): ScriptValue | null {
  // With the flag g, the list has the matches instead of the groups.
  const isThere = group >= 0 && group <= (pattern.global ? 0 : groupsIn(pattern))
  return isThere ? withPattern(of, onlyGroup(patternText(pattern), group)) : null
}

export function groupsIn({ source }: RegExp): number {
  return new RegExp(`${source}|`).exec('')!.length - 1
}

/** A regular expression in the notation of a task. */
export function patternText({ source, flags }: RegExp): string {
  const kept = flags.replace(/[^ims]/g, '')
  return `${kept === '' ? '' : `(?${kept})`}${source.replaceAll('\\/', '/')}`
}

export function statusOf(reason: string): number | null {
  const found = Object.entries(STATUS_CODES).find(([, name]) => name?.toLowerCase() === reason.trim().toLowerCase())
  return found === undefined ? null : Number(found[0])
}
