import { formatJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { dotHttpCall } from './dot-http-calls.ts'
import { containing, matching, ofKind, presence, truth } from './script-conditions.ts'
import type { ScriptEffects } from './script-effects.ts'
import { rounded } from './script-numbers.ts'
import { distanceOf, momentFormat, partOfIso } from './script-time.ts'
import {
  asText,
  groupAt,
  groupsIn,
  NOTHING,
  pieceAt,
  textPartsOf,
  type Condition,
  type ScriptValue,
  type VariableScope,
} from './script-values.ts'

/**
 * The objects and functions that translated scripts can use, and the methods of their values. Null stands for whatever
 * a task cannot express.
 */

type Given = readonly ScriptValue[]

const SCOPES: Readonly<Record<string, VariableScope>> = {
  'pm.variables': 'local',
  'pm.iterationData': 'data',
  'pm.environment': 'environment',
  'pm.collectionVariables': 'collection',
  'pm.globals': 'globals',
  // In Insomnia.
  'pm.baseEnvironment': 'collection',
}

/** Name of a helper in scripts generated from Insomnia's `response` tag. It inserts lists and objects as JSON. */
export const RESPONSE_TAG = 'responseTag'

/** Maps legacy `postman.*` functions to their current names. */
const OLD_CALLS: Readonly<Record<string, string>> = {
  'postman.setEnvironmentVariable': 'pm.environment.set',
  'postman.getEnvironmentVariable': 'pm.environment.get',
  'postman.clearEnvironmentVariable': 'pm.environment.unset',
  'postman.setGlobalVariable': 'pm.globals.set',
  'postman.getGlobalVariable': 'pm.globals.get',
  'postman.clearGlobalVariable': 'pm.globals.unset',
  'postman.getResponseHeader': 'pm.response.headers.get',
}

const PROPERTIES: Readonly<Record<string, ScriptValue>> = {
  responseBody: { is: 'body' },
  responseTime: { is: 'duration' },
  'responseCode.code': { is: 'status' },
  'responseCode.name': { is: 'reason' },
  'pm.response': { is: 'response' },
}

const GLOBALS = new Set(
  `pm postman console responseCode responseHeaders environment data globals require JSON String Number Boolean Math Date
  Array parseInt parseFloat btoa encodeURIComponent _ crypto dotHttp ${RESPONSE_TAG}`.split(/\s+/),
)
const OLD_SCOPES = /^(environment|data|globals)\.([^]*)$/
const OF_RESPONSE = /^(?:response[A-Z]|pm\.(?:response|cookies)\b)/

/** A global name, or the path of a property such as `pm.response`. */
export function propertyOf({ variables, hasResponse }: ScriptEffects, name: string): ScriptValue | null {
  if (!hasResponse && OF_RESPONSE.test(name)) return null
  if (Object.hasOwn(PROPERTIES, name)) return PROPERTIES[name]!
  if (name.startsWith('responseHeaders.')) return { is: 'header', name: name.slice(name.indexOf('.') + 1) }
  const [, scope, variable] = OLD_SCOPES.exec(name) ?? []
  if (scope !== undefined) return variables.get(scope as VariableScope, variable!)
  // Insomnia has the same functions.
  if (name === 'insomnia') return { is: 'api', name: 'pm' }
  return name.includes('.') || GLOBALS.has(name) ? { is: 'api', name } : null
}

export function sandboxCall(effects: ScriptEffects, written: string, given: Given): ScriptValue | null {
  const name = Object.hasOwn(OLD_CALLS, written) ? OLD_CALLS[written]! : written
  const [, object = '', method = ''] = /^(.*)\.(\w+)$/.exec(name) ?? []
  const [first = NOTHING, second = NOTHING] = given
  if (!effects.hasResponse && OF_RESPONSE.test(name)) return null
  if (object === 'dotHttp') return dotHttpCall(effects, method, given)
  if (Object.hasOwn(SCOPES, object)) {
    // The older `postman.set…Variable` functions store values as text.
    const value = name !== written && second.is === 'fixed' && second.value ? asText(second) : second
    return value && variableCall(effects, SCOPES[object]!, method, first, value)
  }
  switch (name) {
    case 'pm.expect':
      return { is: 'expectation', subject: first, isNegated: false }
    case 'pm.response.headers.get':
      return named(first, (header) => ({ is: 'header', name: header }))
    case 'pm.response.headers.has':
      return given.length > 1 ? null : named(first, (header) => presence({ is: 'header', name: header }))
    case 'pm.request.headers.add':
    case 'pm.request.headers.upsert': {
      const parts = textPartsOf(memberOf(first, 'value'))
      const key = memberOf(first, 'key')
      if (parts === null || key?.is !== 'fixed' || typeof key.value !== 'string') return null
      effects.setHeader(key.value, parts, method === 'upsert')
      return NOTHING
    }
    case 'pm.cookies.get':
      return named(first, (cookie) => ({ is: 'cookie', name: cookie }))
    case 'postman.getResponseCookie':
      return named(first, (cookie) => ({ is: 'object', members: new Map([['value', { is: 'cookie', name: cookie }]]) }))
    case 'JSON.parse':
      if (first.is === 'fixed') return parsedText(String(first.value))
      return first.is === 'body' && first.pattern === undefined ? jsonBody(effects) : null
    case RESPONSE_TAG:
      return first.is === 'json' ? { is: 'text', parts: [{ extract: formatJsonPath(first.path) }] } : null
  }
  return libraryCall(name, given)
}

export function jsonBody(effects: ScriptEffects): ScriptValue {
  effects.need('$ exists')
  return { is: 'json', path: { steps: [] } }
}

/** Calls a function of JavaScript, or of a library that Postman provides. */
function libraryCall(name: string, given: Given): ScriptValue | null {
  const [first = NOTHING, second = NOTHING] = given
  switch (name) {
    case 'JSON.stringify':
      if (given.length > 1) return null
      if (first.is === 'fixed') return { is: 'fixed', value: JSON.stringify(first.value) }
      return first.is === 'json' && !first.isConverted ? asText(first, 'as json') : null
    case 'String':
      return asText(first)
    case 'Number':
    case 'parseInt':
    case 'parseFloat': {
      if (first.is !== 'fixed' || second.is !== 'fixed') return null
      return {
        is: 'fixed',
        value: { Number, parseInt, parseFloat }[name](first.value as string, second.value as number),
      }
    }
    case 'Math.floor':
    case 'Math.round':
    case 'Math.ceil':
      return rounded(first, name.slice('Math.'.length) as 'floor')
    case 'Boolean':
      return asValue(truth(first))
    case 'Math.random':
      return { is: 'random', from: 0, to: 1, isWhole: false, origin: {} }
    case '_.random':
    case 'lodash.random': {
      const [from, to] = given.map((one) => (one.is === 'fixed' ? one.value : null)) as [number, number]
      const isWhole = given.length === 2 && Number.isInteger(from) && Number.isInteger(to) && from <= to
      return isWhole ? { is: 'random', from, to, isWhole, origin: {} } : null
    }
    case 'Date.now':
      return { is: 'time', time: { shiftMs: 0, format: 'ms' } }
    case 'new Date':
    case 'moment':
    case 'moment.utc': {
      const format = name === 'new Date' ? 'date' : 'moment'
      if (given.length === 0) return { is: 'time', time: { shiftMs: 0, format } }
      const isMoment = first.is === 'time' && ['ms', 'date', 'moment'].includes(first.time.format)
      return isMoment ? { is: 'time', time: { ...first.time, format } } : null
    }
    case 'uuid':
    case 'uuid.v4':
    case 'crypto.randomUUID':
      return { is: 'text', parts: [{ template: '{{uuid}}' }], isText: true }
    case 'require':
      return named(first, (module) => (/^(?:moment|uuid|lodash)$/.test(module) ? { is: 'api', name: module } : null))
    case 'btoa':
      return named(first, (text) => (/[^\0-\xff]/.test(text) ? null : { is: 'fixed', value: btoa(text) }))
    case 'encodeURIComponent':
      return named(first, (text) => ({ is: 'fixed', value: encodeURIComponent(text.toWellFormed()) }))
    case 'Array.isArray':
      return first.is === 'fixed' ? asValue(Array.isArray(first.value)) : ofKind(first, 'array')
  }
  return null
}

function variableCall(
  effects: ScriptEffects,
  scope: VariableScope,
  method: string,
  key: ScriptValue,
  value: ScriptValue,
): ScriptValue | null {
  if (key.is !== 'fixed' || typeof key.value !== 'string') return null
  const name = key.value
  // `pm.variables` reads from all scopes.
  const readFrom = scope === 'local' ? null : scope
  switch (method) {
    case 'get':
      return effects.variables.get(readFrom, name)
    case 'has':
      return { is: 'fixed', value: effects.variables.get(readFrom, name) !== NOTHING }
    case 'unset':
      effects.unset(scope, name)
      return NOTHING
    case 'replaceIn':
      return scope === 'local' ? { is: 'text', parts: effects.variables.filled(name), isText: true } : null
    case 'set': {
      // A date is stored as JSON.
      const isDate = value.is === 'time' && value.time.format === 'date'
      const parts = textPartsOf(isDate ? timeCall(value, 'toJSON', []) : value)
      if (parts === null || (value.is === 'fixed' && value.value === undefined)) return null
      effects.set(scope, name, parts, value.is === 'fixed' ? value.value : undefined)
      return NOTHING
    }
  }
  return null
}

function named(value: ScriptValue, make: (text: string) => ScriptValue | null): ScriptValue | null {
  return value.is === 'fixed' && typeof value.value === 'string' ? make(value.value) : null
}

function parsedText(text: string): ScriptValue | null {
  try {
    return { is: 'fixed', value: JSON.parse(text) as unknown }
  } catch {
    return null
  }
}

function asValue(found: Condition | boolean | null): ScriptValue | null {
  return typeof found === 'boolean' ? { is: 'fixed', value: found } : found
}

/** A member of a value. @param key a negative number counts from the end. */
export function memberOf(of: ScriptValue, key: string | number): ScriptValue | null {
  const index = typeof key === 'number' ? key : /^\d+$/.test(key) ? Number(key) : null
  if (key === 'length' && of.is !== 'response' && of.is !== 'fixed') return lengthOf(of)
  switch (of.is) {
    case 'json':
      return of.isConverted ? null : { is: 'json', path: { steps: [...of.path.steps, index ?? key] } }
    case 'object':
      return of.members.get(String(key)) ?? null
    case 'fixed':
      return fixedMember(of.value, key)
    case 'pieces':
      return index === null ? null : pieceAt(of, index)
    case 'match':
      return index === null ? null : groupAt(of, index)
    case 'response':
      return responseMember(String(key))
  }
  return null
}

function lengthOf(of: ScriptValue): ScriptValue {
  if (of.is === 'match' && !of.pattern.global) return { is: 'fixed', value: groupsIn(of.pattern) + 1 }
  return { is: 'length', of, minus: 0 }
}

function fixedMember(value: unknown, key: string | number): ScriptValue | null {
  if (value === undefined || value === null) return null
  const object = Object(value) as Record<string, unknown>
  return Object.hasOwn(object, key) || !(key in object) ? { is: 'fixed', value: object[key] } : null
}

function responseMember(name: string): ScriptValue | null {
  switch (name) {
    case 'code':
      return { is: 'status' }
    case 'status':
      return { is: 'reason' }
    case 'responseTime':
      return { is: 'duration' }
    case 'responseSize':
      return { is: 'size' }
    case 'headers':
      return { is: 'api', name: 'pm.response.headers' }
    case 'to':
      return { is: 'expectation', subject: { is: 'response' }, isNegated: false }
  }
  return null
}

/** Calls a method of a value. */
export function calledOn(of: ScriptValue, method: string, given: Given): ScriptValue | null {
  const [first = NOTHING] = given
  const text = first.is === 'fixed' ? first.value : undefined
  const fixed = of.is === 'fixed' ? fixedCall(of.value, method, given) : null
  if (fixed !== null) return fixed
  switch (method) {
    case 'toString':
      if (given.length === 0) return asText(of)
      return of.is === 'random' && of.to === 1 && !of.isWhole && text === 36
        ? { is: 'letters', length: null, start: 0, origin: of.origin }
        : null
    case 'has':
    case 'includes':
      return given.length === 1 && (method === 'includes' || of.is === 'body') ? containing(of, first) : null
    case 'hasOwnProperty':
      return typeof text === 'string' ? asValue(presence(memberOf(of, text) ?? NOTHING)) : null
    case 'test':
      return of.is === 'fixed' && of.value instanceof RegExp ? matching(first, of.value) : null
    case 'exec':
      return of.is === 'fixed' && of.value instanceof RegExp && !of.value.global
        ? { is: 'match', of: first, pattern: of.value }
        : null
    case 'match':
      return text instanceof RegExp ? { is: 'match', of, pattern: text } : null
    case 'at':
      return typeof text === 'number' && of.is !== 'fixed' ? memberOf(of, text) : null
    case 'pop':
    case 'shift':
      return of.is === 'pieces' ? pieceAt(of, method === 'pop' ? -1 : 0) : null
    case 'split':
      return typeof text === 'string' && given.length === 1 ? { is: 'pieces', of, separator: text } : null
  }
  if (of.is === 'response') return method === 'text' ? { is: 'body' } : null
  if (of.is === 'letters') return shortened(of, method, given)
  return of.is === 'time' ? timeCall(of, method, given) : null
}

/** `Math.random().toString(36)` begins with `0.` and has about 13 characters. */
function shortened(of: ScriptValue & { is: 'letters' }, method: string, given: Given): ScriptValue | null {
  const [start = 0, end = 13] = given.map((one) => (one.is === 'fixed' ? Number(one.value) : NaN))
  const length = Math.min(method === 'substr' ? start + end : end, 13) - start
  const isSlice = /^(?:slice|substr|substring)$/.test(method) && of.length === null
  return isSlice && start >= 2 && length > 0 ? { ...of, length, start } : null
}

function timeCall(of: ScriptValue & { is: 'time' }, method: string, given: Given): ScriptValue | null {
  const { shiftMs, format } = of.time
  const [first, second] = given.map((one) => (one.is === 'fixed' ? one.value : null))
  const as = (written: string | null): ScriptValue | null =>
    written === null ? null : { is: 'time', time: { shiftMs, format: written } }
  if (format === 'iso') {
    const isSlice = method === 'slice' || method === 'substring' || (method === 'substr' && first === 0)
    return isSlice ? as(partOfIso(Number(first), second as number)) : null
  }
  if (format !== 'date' && format !== 'moment') return null
  if (method === 'toISOString' || method === 'toJSON') return as('iso')
  if (method === 'valueOf' || (method === 'getTime' && format === 'date')) return as('ms')
  if (format === 'date') return null
  switch (method) {
    case 'unix':
      return as('s')
    case 'utc':
    case 'clone':
      return of
    case 'format':
      return as(given.length === 0 ? "yyyy-MM-ddTHH:mm:ss'+00:00'" : momentFormat(String(first)))
    case 'add':
    case 'subtract': {
      const distance = first === null ? null : distanceOf(first, second)
      if (distance === null) return null
      return { is: 'time', time: { shiftMs: shiftMs + (method === 'add' ? distance : -distance), format } }
    }
  }
  return null
}

/** Methods that are safe to call on a fixed value, because their result cannot be much longer than their input. */
const TEXT_METHODS =
  /^(?:to(?:Lower|Upper)Case|trim|slice|substr|substring|split|startsWith|endsWith|indexOf|concat|charAt|replace|toFixed|toString)$/

function fixedCall(value: unknown, method: string, given: Given): ScriptValue | null {
  const known = given.flatMap((one) => (one.is === 'fixed' && typeof one.value !== 'object' ? [one.value] : []))
  if (value === null || value === undefined || known.length < given.length || !TEXT_METHODS.test(method)) return null
  const own = (Object(value) as Record<string, unknown>)[method]
  try {
    return { is: 'fixed', value: (own as () => unknown).apply(value, known as []) }
  } catch {
    return null
  }
}
