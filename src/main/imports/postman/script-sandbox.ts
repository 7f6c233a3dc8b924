import { javaScriptText } from '../../../shared/javascript-text.ts'
import { formatJsonPath } from '../../../shared/task/expressions/json-path.ts'
import { containing, matching, ofKind, presence, truth } from './script-conditions.ts'
import { inRadix, rounded } from './script-numbers.ts'
import { distanceOf, momentFormat, partOfIso } from './script-time.ts'
import {
  asConverted,
  groupAt,
  groupsIn,
  NOTHING,
  pieceAt,
  textPartsOf,
  type Condition,
  type ScriptValue,
  type TextPart,
} from './script-values.ts'

/** The objects and functions that scripts of Postman can use, and the methods of their values. */

/** Where a variable is stored. A local one takes precedence over that of the environment, and so on. */
export type VariableScope = 'local' | 'data' | 'environment' | 'collection' | 'globals'

/** What a script can change. */
export interface Sandbox {
  /** @param scope null to search all scopes. */
  get: (scope: VariableScope | null, name: string) => ScriptValue
  /** @param fixed the value with its type, if it is known. */
  set: (scope: VariableScope, name: string, parts: readonly TextPart[], fixed?: unknown) => void
  unset: (scope: VariableScope, name: string) => void
  /** Sets a request header. Returns false if the request has already been sent. */
  setHeader: (name: string, parts: readonly TextPart[]) => boolean
  /** Replaces the variables in a text. */
  filled: (text: string) => readonly TextPart[]
  /** Adds checks; false if they cannot be expressed. */
  expect: (condition: Condition | boolean) => boolean
}

type Given = readonly (ScriptValue | null)[]

const SCOPES: Readonly<Record<string, VariableScope>> = {
  'pm.variables': 'local',
  'pm.iterationData': 'data',
  'pm.environment': 'environment',
  'pm.collectionVariables': 'collection',
  'pm.globals': 'globals',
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
  'postman.getResponseCookie': 'pm.cookies.get',
}

const PROPERTIES: Readonly<Record<string, ScriptValue>> = {
  responseBody: { is: 'body' },
  responseTime: { is: 'duration' },
  'responseCode.code': { is: 'status' },
  'responseCode.name': { is: 'reason' },
  'pm.response': { is: 'response' },
}

/** A global name or a property of an object. @param key the property as written; omitted for a global name. */
export function propertyOf(sandbox: Sandbox, name: string, key?: string | number): ScriptValue | null {
  if (Object.hasOwn(PROPERTIES, name)) return PROPERTIES[name]!
  const [, object = '', member = ''] = /^([^.]+)\.([^]*)$/.exec(name) ?? []
  if (object === 'responseHeaders') return { is: 'header', name: member }
  if (object === 'environment') return sandbox.get('environment', member)
  if (object === 'data') return sandbox.get('data', member)
  if (object === 'globals') return sandbox.get('globals', member)
  return key === undefined ? null : { is: 'api', name }
}

/** Calls a function of the sandbox. Null if its result is unknown, or if it cannot be expressed. */
export function sandboxCall(sandbox: Sandbox, written: string, given: Given): ScriptValue | null {
  const name = Object.hasOwn(OLD_CALLS, written) ? OLD_CALLS[written]! : written
  const [, object = '', method = ''] = /^(.*)\.(\w+)$/.exec(name) ?? []
  const [first = null, second = null] = given
  if (Object.hasOwn(SCOPES, object)) {
    // The older `postman.set…Variable` functions store values as text.
    const isText = name !== written && second?.is === 'fixed' && Boolean(second.value)
    return variableCall(sandbox, SCOPES[object]!, method, isText ? [first, converted('String', second)] : given)
  }
  switch (name) {
    case 'pm.expect':
      return first && { is: 'expectation', subject: first, isNegated: false }
    case 'pm.response.headers.get':
    case 'pm.response.headers.one':
      return named(first, (header) => ({ is: 'header', name: header }))
    case 'pm.response.headers.has':
      return named(first, (header) => presence({ is: 'header', name: header }))
    case 'pm.request.headers.add':
    case 'pm.request.headers.upsert':
      return first && headerCall(sandbox, memberOf(first, 'key'), memberOf(first, 'value'))
    case 'pm.cookies.get':
      return named(first, (cookie) => ({ is: 'cookie', name: cookie }))
    case RESPONSE_TAG:
      return first?.is === 'json' ? { is: 'text', parts: [{ extract: formatJsonPath(first.path) }] } : null
  }
  return libraryCall(name, given)
}

/** Calls a function of JavaScript, or of a library that Postman provides. */
function libraryCall(name: string, given: Given): ScriptValue | null {
  const [first = null, second = null] = given
  switch (name) {
    case 'JSON.parse':
      if (first?.is === 'fixed') return parsedText(String(first.value))
      return first?.is === 'body' && first.pattern === undefined ? { is: 'json', path: { steps: [] } } : null
    case 'JSON.stringify':
      return first?.is === 'fixed'
        ? { is: 'fixed', value: JSON.stringify(first.value) }
        : first?.is === 'json'
          ? asConverted(first, 'as json')
          : null
    case 'String':
    case 'parseInt':
    case 'parseFloat':
    case 'Number':
    case 'Math.floor':
    case 'Math.trunc':
    case 'Math.round':
    case 'Math.ceil':
      return converted(name, first)
    case 'Boolean':
      return first === null ? null : asValue(truth(first))
    case 'Math.random':
      return { is: 'random', from: 0, to: 1, isWhole: false, origin: {} }
    case '_.random':
    case 'lodash.random':
      return first?.is === 'fixed' && second?.is === 'fixed'
        ? { is: 'random', from: Number(first.value), to: Number(second.value), isWhole: true, origin: {} }
        : null
    case 'Date.now':
      return { is: 'time', time: { shiftMs: 0, format: 'ms' } }
    case 'new Date':
    case 'moment':
    case 'moment.utc':
      if (given.length === 0) return { is: 'time', time: { shiftMs: 0, format: 'date' } }
      return first?.is === 'time' && ['ms', 'date'].includes(first.time.format)
        ? { is: 'time', time: { ...first.time, format: 'date' } }
        : null
    case 'uuid':
    case 'uuid.v4':
    case 'crypto.randomUUID':
      return { is: 'text', parts: [{ template: '{{uuid}}' }] }
    case 'require':
    case 'pm.require':
      return named(first, (module) => ({ is: 'api', name: module.replace(/^npm:|@[^/]*$/g, '') }))
    case 'btoa':
      return named(first, (text) => ({ is: 'fixed', value: Buffer.from(text, 'latin1').toString('base64') }))
    case 'encodeURIComponent':
      return named(first, (text) => ({ is: 'fixed', value: encodeURIComponent(text.toWellFormed()) }))
    case 'Array.isArray':
      return first?.is === 'fixed' ? asValue(Array.isArray(first.value)) : first && ofKind(first, 'array')
  }
  return null
}

function variableCall(sandbox: Sandbox, scope: VariableScope, method: string, given: Given): ScriptValue | null {
  const [key = null, value = null] = given
  const name = key?.is === 'fixed' ? String(key.value) : null
  if (name === null) return null
  // `pm.variables` reads from all scopes.
  const readFrom = scope === 'local' ? null : scope
  switch (method) {
    case 'get':
      return sandbox.get(readFrom, name)
    case 'has': {
      const found = sandbox.get(readFrom, name)
      return { is: 'fixed', value: found.is !== 'fixed' || found.value !== undefined }
    }
    case 'unset':
      sandbox.unset(scope, name)
      return NOTHING
    case 'replaceIn':
      return { is: 'text', parts: sandbox.filled(name) }
    case 'set': {
      const parts = textPartsOf(value)
      if (parts === null || (value?.is === 'fixed' && value.value === undefined)) return null
      sandbox.set(scope, name, parts, value?.is === 'fixed' ? value.value : undefined)
      return NOTHING
    }
  }
  return null
}

function headerCall(sandbox: Sandbox, key: ScriptValue | null, value: ScriptValue | null): ScriptValue | null {
  const parts = textPartsOf(value)
  return parts && named(key, (name) => (sandbox.setHeader(name, parts) ? NOTHING : null))
}

function named(value: ScriptValue | null, make: (text: string) => ScriptValue | null): ScriptValue | null {
  return value?.is === 'fixed' && typeof value.value === 'string' ? make(value.value) : null
}

function parsedText(text: string): ScriptValue | null {
  try {
    return { is: 'fixed', value: JSON.parse(text) as unknown }
  } catch {
    return null
  }
}

/** Applies a conversion such as `String` or `Number`. Values of the response are only marked: they are text anyway. */
function converted(by: string, value: ScriptValue | null): ScriptValue | null {
  if (value === null) return null
  if (value.is === 'fixed') {
    if (by === 'String')
      return { is: 'fixed', value: value.value instanceof RegExp ? String(value.value) : javaScriptText(value.value) }
    if (by === 'Number' || by === 'parseFloat') return { is: 'fixed', value: Number(value.value) }
  }
  const how = by.replace(/^Math\./, '')
  if (value.is === 'fixed' || value.is === 'random') return by === 'String' ? value : rounded(value, how)
  return asConverted(value, by === 'String' ? 'as string' : 'joined')
}

function asValue(found: Condition | boolean | null): ScriptValue | null {
  return typeof found === 'boolean' ? { is: 'fixed', value: found } : found
}

/** A member of a value. @param key a negative number counts from the end. */
export function memberOf(of: ScriptValue, key: string | number): ScriptValue | null {
  const index = typeof key === 'number' ? key : /^\d+$/.test(key) ? Number(key) : null
  if (key === 'length' && of.is !== 'response') return lengthOf(of)
  switch (of.is) {
    case 'json':
      return { is: 'json', path: { steps: [...of.path.steps, index ?? key] }, holder: of.path }
    case 'object':
      return of.members.get(String(key)) ?? null
    case 'fixed':
      return fixedMember(of.value, key)
    case 'pieces':
      return index === null ? null : pieceAt(of, index)
    case 'match':
      return index === null ? null : groupAt(of, index)
    case 'cookie':
    case 'header':
      return key === 'value' ? of : null
    case 'response':
      return responseMember(String(key))
  }
  return null
}

function lengthOf(of: ScriptValue): ScriptValue {
  if (of.is === 'match' && !of.pattern.global) return { is: 'fixed', value: groupsIn(of.pattern) + 1 }
  return of.is === 'fixed'
    ? { is: 'fixed', value: (of.value as string | undefined)?.length }
    : { is: 'length', of, minus: 0 }
}

function fixedMember(value: unknown, key: string | number): ScriptValue | null {
  if (value === undefined || value === null) return NOTHING
  if (Array.isArray(value)) return { is: 'fixed', value: value.at(Number(key)) as unknown }
  return { is: 'fixed', value: Object.hasOwn(value, key) ? (value as Record<string, unknown>)[key] : undefined }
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
  const [first = null] = given
  const text = first?.is === 'fixed' ? first.value : undefined
  const known = of.is === 'fixed' ? fixedCall(of.value, method, given) : null
  if (known !== null) return known
  switch (method) {
    case 'toString':
      return inRadix(of, given.length === 0 ? 10 : text)
    case 'valueOf':
      return of
    case 'trim':
      return asConverted(of)
    case 'includes':
    case 'has':
    case 'contains':
      return first === null ? null : containing(of, first)
    case 'hasOwnProperty':
      return typeof text === 'string' ? asValue(presence(memberOf(of, text) ?? NOTHING)) : null
    case 'test':
      return of.is === 'fixed' && of.value instanceof RegExp && first !== null ? matching(first, of.value) : null
    case 'exec':
      return of.is === 'fixed' && of.value instanceof RegExp && first !== null
        ? { is: 'match', of: first, pattern: new RegExp(of.value, of.value.flags.replace('g', '')) }
        : null
    case 'match':
      return text instanceof RegExp ? { is: 'match', of, pattern: text } : null
    case 'at':
      return typeof text === 'number' ? memberOf(of, text) : null
    case 'pop':
      return memberOf(of, -1)
    case 'shift':
      return memberOf(of, 0)
  }
  switch (of.is) {
    case 'response':
      return method === 'json' ? { is: 'json', path: { steps: [] } } : method === 'text' ? { is: 'body' } : null
    case 'time':
      return timeCall(of, method, given)
    case 'letters':
      return /^(?:slice|substr|substring)$/.test(method) ? shortened(of, method, given) : null
  }
  if (method === 'split') return typeof text === 'string' ? { is: 'pieces', of, separator: text } : null
  return null
}

/** `Math.random().toString(36)` begins with `0.` and has about 13 characters. */
function shortened(of: ScriptValue & { is: 'letters' }, method: string, given: Given): ScriptValue | null {
  const [from = 0, end = 13] = given.map((one) => (one?.is === 'fixed' ? Number(one.value) : NaN))
  const length = method === 'substr' ? end : Math.min(end, 13) - Math.max(from, of.length === 11 ? 2 : 0)
  return Number.isFinite(length) && length > 0 ? { ...of, length: Math.min(length, 11), start: of.start + from } : null
}

function timeCall(of: ScriptValue & { is: 'time' }, method: string, given: Given): ScriptValue | null {
  const { shiftMs, format } = of.time
  const [first, second] = given.map((one) => (one?.is === 'fixed' ? one.value : undefined))
  const as = (written: string | null): ScriptValue | null =>
    written === null ? null : { is: 'time', time: { shiftMs, format: written } }
  if (format === 'iso') {
    if (method === 'split' && first === 'T') return { is: 'pieces', of, separator: 'T' }
    return /^(?:slice|substr|substring)$/.test(method) ? as(partOfIso(Number(first), second as number)) : null
  }
  if (format !== 'date') return null
  switch (method) {
    case 'getTime':
      return as('ms')
    case 'unix':
      return as('s')
    case 'toISOString':
    case 'toJSON':
      return as('iso')
    case 'utc':
    case 'clone':
      return of
    case 'format':
      return as(given.length === 0 ? "yyyy-MM-ddTHH:mm:ss'+00:00'" : momentFormat(String(first)))
    case 'add':
    case 'subtract': {
      const distance = distanceOf(first, second)
      if (distance === null) return null
      return { is: 'time', time: { shiftMs: shiftMs + (method === 'add' ? distance : -distance), format } }
    }
  }
  return null
}

/** Methods that are safe to call on a fixed value, because their result cannot be much longer than their input. */
const TEXT_METHODS =
  /^(?:to(?:Lower|Upper)Case|trim|slice|substr|substring|split|startsWith|endsWith|indexOf|concat|charAt|replace|toFixed)$/

function fixedCall(value: unknown, method: string, given: Given): ScriptValue | null {
  const known = given.flatMap((one) => (one?.is === 'fixed' && typeof one.value !== 'object' ? [one.value] : []))
  if (known.length < given.length || !TEXT_METHODS.test(method)) return null
  const own = (Object(value) as Record<string, unknown>)[method]
  return typeof own === 'function' ? { is: 'fixed', value: own.apply(value, known) as unknown } : null
}
