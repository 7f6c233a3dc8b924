import { record, text, type Foreign } from './foreign.ts'
import type { ImportNotes } from './notes.ts'

/**
 * Finds the settings of a JSON or YAML document that an importer has not read. The importer works on `tracked(document)`
 * and calls `noteUnread` at the end. Spreading an object, like `Object.entries`, reads all of its members. That is right
 * for data such as headers. Objects with settings are combined with `overlay`, and searched within `peek`.
 */

interface Reading {
  source: Foreign
  /** The members that were read. Objects and lists among them are tracked too. */
  read: Set<string>
  isAccounted: boolean
}

const READINGS = new WeakMap<object, Reading>()
const MAX_PLACE = 59
let isPeeking = false

/** A view of the document that remembers what is read. An object that YAML uses in several places is tracked in each. */
export function tracked<T>(document: T): T {
  if (!Array.isArray(document) && !isPlain(document)) return document
  const reading: Reading = { source: document as Foreign, read: new Set(), isAccounted: false }
  const members = new Map<string, unknown>()
  const view = new Proxy(reading.source, {
    get(source, key): unknown {
      if (typeof key === 'symbol' || !Object.hasOwn(source, key)) return Reflect.get(source, key)
      if (!isPeeking) reading.read.add(key)
      if (typeof source[key] !== 'object') return source[key]
      return members.getOrInsertComputed(key, () => tracked(source[key]))
    },
  })
  READINGS.set(view, reading)
  return view as T
}

function isPlain(value: unknown): boolean {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
}

/** Marks parts with all that they contain as read: they are listed as a whole, or their own tool ignores them too. */
export function accounted(...parts: readonly unknown[]): void {
  for (const part of parts) {
    if (typeof part !== 'object' || part === null) continue
    const reading = READINGS.get(part)
    if (reading !== undefined) reading.isAccounted = true
    else for (const inner of Object.values(part)) accounted(inner)
  }
}

/** What the synchronous function `look` reads does not count as read. */
export function peek<T>(look: () => T): T {
  const before = isPeeking
  isPeeking = true
  try {
    return look()
  } finally {
    isPeeking = before
  }
}

/** An object whose members are computed each time that they are read. */
export function lazyObject(members: Iterable<readonly [name: string, get: () => unknown]>): Foreign {
  const object = {}
  for (const [name, get] of members) Object.defineProperty(object, name, { get, enumerable: true, configurable: true })
  return object
}

/** Like `{ ...first, ...second }`, but a member is only read, in all layers, when it is used. */
export function overlay(...layers: readonly Foreign[]): Foreign {
  const valueOf = (name: string): unknown => {
    const values = layers.filter((layer) => Object.hasOwn(layer, name)).map((layer) => layer[name])
    if (!isPeeking) accounted(values.slice(0, -1))
    return values.at(-1)
  }
  return lazyObject(layers.flatMap((layer) => Object.keys(layer)).map((name) => [name, () => valueOf(name)]))
}

/**
 * Lists the settings that were not read, unless they are empty or switched off. Their values are never shown.
 * @param document the result of `tracked`.
 * @param noEffect what does not affect the load, separated by white space. Each entry is the end of a path, or a whole
 * path if it begins with `$.`; `*` stands for any text within a name, or an element of a list. `name=value` applies
 * only to that value.
 */
export function noteUnread(document: unknown, noEffect: string, notes: ImportNotes): void {
  const harmless = patternOf(noEffect)
  const unreadIn = (value: unknown, at: Position, isRead: boolean): Position[] => {
    if (value === undefined || value === null || value === '') return []
    const reading = READINGS.get(value)
    if (reading === undefined)
      return isRead || harmless.test(at.path) || harmless.test(`${at.path}=${text(value)?.slice(0, 50)}`) ? [] : [at]
    const { source, read, isAccounted } = reading
    if (isAccounted || source['disabled'] === true || source['enabled'] === false || harmless.test(at.path)) return []
    const found = Object.keys(source).flatMap((key) =>
      unreadIn((value as Foreign)[key], inside(at, source, key), read.has(key)),
    )
    return isRead || found.length === 0 ? found : [at]
  }
  for (const at of peek(() => unreadIn(document, { path: '$', names: [], keys: [] }, true)))
    notes.skip(labelOf(at), 'unsupported')
}

interface Position {
  path: string
  /** The names of the folders, requests or scenarios around a setting, and its path within the last of them. */
  names: readonly string[]
  keys: readonly string[]
}

function inside({ path, names, keys }: Position, source: Foreign, key: string): Position {
  const element = Array.isArray(source) ? record(source[key]) : null
  const name = text(element?.['name'])
  const own = element === null ? key : (text(element['key']) ?? String(Number(key) + 1))
  return {
    // The mark keeps an element with the key `id` from matching the entry `id`.
    path: `${path}.${element === null ? '' : '#'}${own.slice(0, 100).replace(/[.=]/g, '_')}`,
    ...(name ? { names: [...names, name], keys: [] } : { names, keys: [...keys, own] }),
  }
}

/** A long label loses its beginning, because the setting is at its end. */
function labelOf({ names, keys }: Position): string {
  const label = [names.join(' / '), keys.join('.')].filter(Boolean).join(': ')
  return label.length > MAX_PLACE ? `…${label.slice(-MAX_PLACE).toWellFormed()}` : label
}

function patternOf(noEffect: string): RegExp {
  const entries = (noEffect.match(/\S+/g) ?? []).map((entry) =>
    entry
      .replace(/[^\w*]/g, '\\$&')
      .replaceAll('.', '.#?')
      .replaceAll('*', '[^.=]*'),
  )
  return new RegExp(`(?:^|\\.)(?:${entries.join('|')})$`)
}
