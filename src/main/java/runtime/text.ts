import type { Bounds } from './containers.ts'
import { itemsOf } from './containers.ts'
import { hasMethod, invoke } from './dispatch.ts'
import type { AnyMap } from './values.ts'
import { Char, isA, isNull, isNumber, javaTypeOf, unsupportedFor } from './values.ts'

const pairs = (map: AnyMap, between: string, text: (value: unknown) => string): string =>
  Array.from(map, ([key, value]) => text(key) + between + text(value)).join(', ')

/** `String.valueOf(value)`. Java prints an address for arrays and many objects, which we cannot know. */
export function javaText(value: unknown): string {
  if (typeof value === 'string') return value
  if (isNull(value)) return 'null'
  if (typeof value === 'boolean' || isNumber(value) || value instanceof Char) return value.toString()
  if (value instanceof Map) return `{${pairs(value, '=', javaText)}}`
  if (javaTypeOf(value) === 'Range') {
    const { from, to, inclusive } = value as Bounds
    return inclusive ? `${from}..${to}` : unsupportedFor('toString', value)
  }
  if (isA(value, 'Collection')) return `[${itemsOf(value).map(javaText).join(', ')}]`
  return hasMethod(value, 'toString') ? (invoke(value, 'toString', []) as string) : unsupportedFor('toString', value)
}

/** A value in a text of Groovy. */
export function groovyText(value: unknown): string {
  if (typeof value !== 'object') return javaText(value)
  if (value instanceof Map) return `[${pairs(value, ':', groovyText) || ':'}]`
  const type = javaTypeOf(value)
  if (type === 'char[]') return (value as Char[]).join('')
  return type !== 'Range' && isA(value, 'Items') ? `[${itemsOf(value).map(groovyText).join(', ')}]` : javaText(value)
}

/** Java's `trim`, which also removes control characters, and no Unicode spaces. */
export function javaTrim(text: string): string {
  let start = 0
  let end = text.length
  while (start < end && text.charCodeAt(start) <= 32) start++
  while (start < end && text.charCodeAt(end - 1) <= 32) end--
  return text.slice(start, end)
}
