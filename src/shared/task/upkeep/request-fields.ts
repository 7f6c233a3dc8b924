import { defined } from '../../records.ts'
import { maskVariables, replaceVariables } from '../masking.ts'
import { urlPattern } from '../request/url-pattern.ts'
import type { RequestSpec } from '../task.ts'
import { readJsonTree, writeJsonTree, type JsonTree } from './json-tree.ts'

/** Takes the request of a step apart, so that two versions of it can be compared and combined. */

export interface Field {
  /** `body`: a text that is neither a form nor JSON. */
  kind: 'path' | 'query' | 'header' | 'form' | 'part' | 'json' | 'body'
  /** For a part of the path: the part before it. */
  name: string
  /** The same in both versions, also if the name contains an id. */
  key: string
  /** The key without positions in lists. */
  shape: string
  /** As written; a text in JSON has its quotes. */
  value: string
}

export interface Address {
  /** Such as `https://shop.example` or `{{env.BASE}}`. */
  base: string
  segments: string[]
  query: Pair[]
  /** A variable stands for the whole path and query. */
  isLink: boolean
}

type Pair = [name: string, value: string | undefined]

export function urlParts(url: string): Address {
  const { text, restore } = maskVariables(url)
  const [, base = '', path = '', query = ''] = /^((?:\w+:\/\/)?[^/?]*)([^?]*)\??([^]*)$/.exec(text) ?? []
  const pairs = query === '' ? [] : query.split('&').map((pair) => /^([^=]*)(?:=([^]*))?$/.exec(pair)!)
  return {
    base: restore(base),
    segments: path.split('/').slice(1).map(restore),
    query: pairs.map(([, name = '', value]) => [restore(name), value === undefined ? value : restore(value)]),
    isLink: /^\/\{\{\s*raw\s[^{}]*\}\}$/.test(restore(path)) || (path === '' && /^\{\{[^{}]*step\./.test(url)),
  }
}

export function urlOfParts({ base, segments, query }: Address): string {
  const pairs = query.map(([name, value]) => (value === undefined ? name : `${name}=${value}`))
  return `${[base, ...segments].join('/')}${pairs.length === 0 ? '' : `?${pairs.join('&')}`}`
}

/** Keys for the names of fields. Names that differ only in an id, such as `amount[17]`, are numbered. */
function keysOf(names: readonly string[]): string[] {
  const known = new Map<string, string[]>()
  return names.map((name) => {
    const plain = replaceVariables(name, '0').replace(/[^[\]"/?]+/g, (word) =>
      urlPattern(word).replace(/\{\w+\}/g, '#'),
    )
    const alike = known.get(plain) ?? []
    if (!alike.includes(name)) known.set(plain, [...alike, name])
    return `${plain}${'+'.repeat(known.get(plain)!.indexOf(name))}`
  })
}

type Change = (field: Field) => string

export function fieldsOf(request: RequestSpec): Field[] {
  const fields: Field[] = []
  mapFields(request, (field) => {
    fields.push(field)
    return field.value
  })
  return fields
}

export function mapFields(request: RequestSpec, change: Change): RequestSpec {
  const counts = new Map<string, number>()
  const of = (kind: Field['kind'], name: string, key: string, value: string): string => {
    const shape = `${kind} ${key}`
    const n = counts.get(shape) ?? 0
    counts.set(shape, n + 1)
    return change({ kind, name, key: `${shape} ${n}`, shape, value })
  }
  const named = (kind: Field['kind'], values: RequestSpec['headers']): RequestSpec['headers'] => {
    const keys = keysOf(Object.keys(values).map((name) => (kind === 'header' ? name.toLowerCase() : name)))
    const changed = Object.entries(values).map(([name, value], i): [string, string | string[]] => [
      name,
      Array.isArray(value) ? value.map((one) => of(kind, name, keys[i]!, one)) : of(kind, name, keys[i]!, value),
    ])
    return Object.fromEntries(changed)
  }
  const { form, multipart, body } = request
  const address = urlParts(request.url)
  const [ofQuery, ofParts] = [keysOf(address.query.map(([name]) => name)), keysOf(namesOf(multipart))]
  const segments = address.segments.map((part, i, all) => of('path', all[i - 1] ?? '', String(i), part))
  const query = address.query.map(([name, value], i): Pair => {
    const changed = of('query', name, ofQuery[i]!, value ?? '')
    return [name, value === undefined && changed === '' ? value : changed]
  })
  const url = urlOfParts({ ...address, segments, query })
  return defined<RequestSpec>({
    ...request,
    url: url === urlOfParts(address) ? request.url : url,
    headers: named('header', request.headers),
    form: form && named('form', form),
    multipart: multipart?.map((part, i) => {
      const value = of('part', part.name, ofParts[i]!, part.value ?? '')
      return part.value === undefined ? part : { ...part, value }
    }),
    body: body === undefined ? body : mapBody(body, of),
  })
}

function mapBody(body: string, of: (kind: Field['kind'], name: string, key: string, value: string) => string): string {
  const tree = readJsonTree(body)
  if (tree === null) return of('body', '', '', body)
  const map = (node: JsonTree, name: string, key: string): JsonTree => {
    if ('text' in node) return { text: of('json', name, key, node.text) }
    if ('items' in node) return { items: node.items.map((item) => map(item, name, `${key}.[]`)) }
    const keys = keysOf(node.entries.map(([one]) => one))
    const below = (one: string): string => `${name}${name === '' ? '' : '.'}${one.replace(/^"|"$/g, '')}`
    return { entries: node.entries.map(([one, value], i) => [one, map(value, below(one), `${key}.${keys[i]!}`)]) }
  }
  const changed = writeJsonTree(map(tree, '', ''))
  return changed === writeJsonTree(tree) ? body : changed
}

function namesOf(parts: RequestSpec['multipart'] = []): string[] {
  return parts.map(({ name }) => name)
}

/** The text of a value, without the notation of its place. */
export function plainValue({ kind, value }: Field): string {
  const { text, restore } = maskVariables(value)
  try {
    if (kind === 'json') return text.startsWith('"') ? restore(JSON.parse(text) as string) : value
    if (kind === 'query' || kind === 'path')
      return restore(decodeURIComponent(kind === 'query' ? text.replaceAll('+', ' ') : text))
  } catch {
    // Sites accept a lone percent sign.
  }
  return value
}

/** The fields of `one` that `other` lacks. What lies within a single value there, such as a variable, is not lacking. */
export function lackingFields(one: readonly Field[], other: readonly Field[]): Field[] {
  const shapes = new Set(other.map(({ shape }) => shape))
  const around = (shape: string): string[] => Array.from(shape.matchAll(/\./g), ({ index }) => shape.slice(0, index))
  const holders = new Set(other.flatMap(({ kind, shape }) => (kind === 'json' ? around(shape) : [])))
  const isCovered = ({ kind, shape }: Field): boolean =>
    shapes.has(shape) || (kind === 'json' && (holders.has(shape) || around(shape).some((outer) => shapes.has(outer))))
  const lacking = one.filter((field) => field.kind !== 'path' && !isCovered(field))
  return [...new Map(lacking.map((field) => [field.shape, field])).values()]
}

/** The fields of the new version with the values of the old one, which also keeps its path and its further headers. */
export function withNewFields(old: RequestSpec, now: RequestSpec): RequestSpec {
  const [before, after] = [urlParts(old.url), urlParts(now.url)]
  const query = before.isLink || after.isLink ? before.query : combined(before.query, after.query)
  const url = urlOfParts({ ...before, query })
  const known = new Set(Object.keys(old.headers).map((name) => name.toLowerCase()))
  const headers = Object.entries(now.headers).filter(([name]) => !known.has(name.toLowerCase()))
  const request = { ...old, url, headers: { ...old.headers, ...Object.fromEntries(headers) } }
  if (hasFileAsBody(old)) return request
  if (old.form && now.form)
    return { ...request, form: Object.fromEntries(combined(Object.entries(old.form), Object.entries(now.form))) }
  if (old.multipart && now.multipart) {
    const [first, second] = [old, now].map(({ multipart }) => multipart!.map((part) => [part.name, part] as const))
    return { ...request, multipart: combined(first!, second!).map(([, part]) => part) }
  }
  if (old.body !== undefined && now.body !== undefined) {
    const [first, second] = [readJsonTree(old.body), readJsonTree(now.body)]
    if (first === null) return request
    const body = second === null ? now.body : writeJsonTree(combinedJson(first, second))
    if (second !== null) return { ...request, body: body === writeJsonTree(first) ? old.body : body }
  }
  return withBodyOf(now, request)
}

export function hasFileAsBody({ bodyFile, bodyBase64, upload }: RequestSpec): boolean {
  return (bodyFile ?? bodyBase64 ?? upload) !== undefined
}

function withBodyOf({ body, bodyBase64, form, multipart, headers }: RequestSpec, request: RequestSpec): RequestSpec {
  const isType = ([name]: [string, unknown]): boolean => name.toLowerCase() === 'content-type'
  const others = Object.entries(request.headers).filter((header) => !isType(header))
  const all = Object.fromEntries([...others, ...Object.entries(headers).filter(isType)])
  return defined<RequestSpec>({ ...request, headers: all, body, bodyBase64, form, multipart })
}

/** For each name of the new list, the entries that the old one has with this name, or else its own. */
function combined<Entry extends readonly [string, unknown]>(old: readonly Entry[], now: readonly Entry[]): Entry[] {
  const [before, after] = [old, now].map((entries) => {
    const keys = keysOf(entries.map(([name]) => name))
    return Map.groupBy(entries, (_, i) => keys[i]!)
  })
  const isSameSet = before!.size === after!.size && [...after!.keys()].every((key) => before!.has(key))
  return isSameSet ? [...old] : [...after!].flatMap(([key, entries]) => before!.get(key) ?? entries)
}

function combinedJson(old: JsonTree, now: JsonTree): JsonTree {
  if ('entries' in old && 'entries' in now) {
    const keys = keysOf(now.entries.map(([key]) => key))
    const byKey = new Map(now.entries.map(([, value], i) => [keys[i]!, value]))
    const entries = combined(old.entries, now.entries)
    const ofResult = keysOf(entries.map(([key]) => key))
    return { entries: entries.map(([key, value], i) => [key, combinedJson(value, byKey.get(ofResult[i]!) ?? value)]) }
  }
  if (!('items' in old && 'items' in now)) return old
  // A list of like things keeps its length. A batch of different calls is taken from the recording.
  const shapes = now.items.map((item) => ('entries' in item ? item.entries.map(([key]) => key).join() : ''))
  if (old.items.length === now.items.length || new Set(shapes).size === 1)
    return { items: old.items.map((item, i) => combinedJson(item, now.items[i] ?? now.items[0]!)) }
  return { items: now.items.map((item, i) => combinedJson(old.items[i] ?? item, item)) }
}
