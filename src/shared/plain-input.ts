import { msg } from './messages/en/common.ts'
import type { Text } from './messages/message.ts'
import { problem } from './errors.ts'
import type { Problem } from './errors.ts'
import { TASK_LIMITS, tooDeep, tooLarge } from './input-limits.ts'

/**
 * First validation of untrusted input: copies its plain objects, lists and values, and omits undefined ones. Refuses
 * dangerous content: keys such as `__proto__`, deep nesting, cycles, class instances and very long lists.
 */

/** Keys that could modify object prototypes. No valid document contains them. */
export const FORBIDDEN_KEYS: ReadonlySet<string> = new Set(['__proto__', 'constructor', 'prototype'])

export type PlainInput = { ok: true; value: unknown } | { ok: false; problem: Problem }

/** Never throws, even if a getter or proxy in the input does. */
export function plainInput(input: unknown): PlainInput {
  let left = TASK_LIMITS.collections
  const copy = (value: unknown, path: string, depth: number): unknown => {
    if (typeof value !== 'object' || value === null) return value
    if (--left < 0) throw new Refusal(tooLarge(TASK_LIMITS))
    if (depth > TASK_LIMITS.depth) throw new Refusal(tooDeep(TASK_LIMITS, shorten(path)))
    if (Array.isArray(value)) return value.map((item: unknown, index) => copy(item, `${path}[${index}]`, depth + 1))
    if (!isPlain(value)) throw refusal(path, msg('input.notPlain'), msg('input.writeJsonOrYaml'))
    return copyObject(value, path, (item, at) => copy(item, at, depth + 1))
  }
  try {
    return { ok: true, value: copy(input, '', 1) }
  } catch (error) {
    return {
      ok: false,
      problem:
        error instanceof Refusal ? error.problem : problem('', msg('input.unreadable'), msg('input.writeJsonOrYaml')),
    }
  }
}

/** Also true for a value that contains itself. */
export function isDeeperThan(value: unknown, depth = TASK_LIMITS.depth): boolean {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return false
  if (depth === 0) return true
  for (const part of Object.values(value)) if (isDeeperThan(part, depth - 1)) return true
  return false
}

/**
 * Whether a parser has failed because its text is nested far beyond any limit. The library for YAML gives that a code, and
 * Firefox a name of its own.
 */
export function isStackOverflow(error: unknown): boolean {
  const { name, code, message = '' } = Object(error) as Partial<Record<string, string>>
  return (
    code === 'RESOURCE_EXHAUSTION' || name === 'InternalError' || (name === 'RangeError' && message.includes('stack'))
  )
}

/** Appends a key to a path, in the form used in messages: `request.headers["x y"]`. */
export function joinPath(path: string, key: string | number): string {
  if (typeof key === 'number') return `${path}[${key}]`
  if (!/^[\w-]+$/.test(key)) return `${path}[${JSON.stringify(key)}]`
  return path === '' ? key : `${path}.${key}`
}

function copyObject(
  value: object,
  path: string,
  copy: (item: unknown, path: string) => unknown,
): Record<string, unknown> {
  const result: Record<string, unknown> = {}
  for (const [key, item] of Object.entries(value)) {
    const at = joinPath(path, key)
    if (FORBIDDEN_KEYS.has(key)) throw refusal(at, msg('input.keyForbidden', { key }), msg('hint.remove'))
    if (item !== undefined) result[key] = copy(item, at)
  }
  return result
}

/** Also accepts objects from another realm (a frame or vm context), whose prototype is a different Object.prototype. */
function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null
  return (
    prototype === null ||
    (Object.getPrototypeOf(prototype) === null && Object.prototype.toString.call(value) === '[object Object]')
  )
}

class Refusal extends Error {
  readonly problem: Problem

  constructor(problem: Problem) {
    super(problem.message)
    this.problem = problem
  }
}

function refusal(path: string, message: Text, hint: Text): Refusal {
  return new Refusal(problem(path, message, hint))
}

function shorten(path: string): string {
  return path.length > 80 ? `${path.slice(0, 79)}…` : path
}

/** Compares two values as JSON, regardless of the order of keys. They may contain non-JSON values such as bigints. */
export function isSame(one: unknown, other: unknown): boolean {
  return sortedJson(one) === sortedJson(other)
}

/** JSON that does not depend on the order of fields. */
export function sortedJson(value: unknown): string {
  return JSON.stringify(value, (_, item: unknown) => {
    if (typeof item === 'bigint') return String(item)
    return typeof item === 'object' && item !== null && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item
  })
}
