import { isLongNumber } from '../../../shared/long-numbers.ts'
import { MASK, maskHeader } from '../../../shared/task/masking.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { percentEncoded, record, text, type Foreign } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { OpenApiDocument } from './document.ts'
import { isIdName, type MadeUpIds, type MarkId } from './made-up-ids.ts'
import { parametersIn } from './operations.ts'
import type { Sampled, Samples } from './samples.ts'
import type { Security } from './security.ts'

/** Creates an operation's parameters, in every location and style that OpenAPI's "Parameter Object" defines. */

interface Parameters {
  /** The path with its values, without the query. It may contain variables of the task, as the query may. */
  path: string
  query: string[]
  /** Their values may contain variables of the task. */
  headers: [name: string, value: string][]
  cookies: string[]
  /** The variables with made-up ids. */
  ids: string[]
  /** True if some ids are too many for variables. */
  hasFixed?: true
}

/** These ids in a header or a cookie name the call itself, and no record. */
const OF_CALL = /request|correlation|trace|span|message|interaction|idempoten/i
const PLACES = new Set(['path', 'query', 'header', 'cookie'])
/** OpenAPI says to ignore parameters for these headers, but many documents describe them only in this way. */
const RESERVED = new Set(['accept', 'content-type', 'authorization'])

export interface RequestParts {
  document: OpenApiDocument
  samples: Samples
  security: Security
  ids: MadeUpIds
  /** Only for a request that changes data. */
  mark?: MarkId | undefined
  /** Its ids are no variables, because a write that shares one would hold it back. */
  asksForToken?: boolean
  notes: ImportNotes
  /** Name of the operation, for reports about what is left out. */
  name: string
}

/**
 * Required parameters, and optional ones that have an example.
 * @param provided the parameters that the request has already, as `header x-api-key` in lower case.
 */
export function parametersOf(
  { path, item, operation }: { path: string; item: Foreign; operation: Foreign },
  provided: ReadonlySet<string>,
  parts: RequestParts,
): Parameters {
  // Operations that share a path often differ in a fragment or in a part of their query.
  const [, plainPath = '', fixedQuery = ''] = /^([^?#]*)(?:\?([^#]*))?/.exec(path)!
  const result: Parameters = { path: '', query: [], headers: [], cookies: [], ids: [] }
  /** What stands for each `{name}`. */
  const filled = new Map<string, string>()
  const madeUp = (name: string, value: string, escaped = inPath): string => {
    if (parts.ids.isFull) {
      result.hasFixed = true
      return literally(escaped(value))
    }
    const isList = /[,=]/.test(value)
    result.ids.push(parts.ids.add(name, plainPath, isList ? escaped(value) : value))
    return `{{${isList ? 'raw ' : ''}vars.${result.ids.at(-1)}}}`
  }
  for (const written of parametersIn({ item, operation }, parts.document)) {
    const name = text(written['name']) ?? ''
    const place = (text(written['in']) ?? '').trim().toLowerCase()
    const parameter: Foreign = { ...written, in: place }
    if (name === '' || provided.has(`${place} ${name.toLowerCase()}`)) continue
    if (!PLACES.has(place)) {
      parts.notes.skip(`${parts.name} ${name}`, 'parameter-place')
      continue
    }
    const { value, given, isFixed = false } = valueOf(parameter, name, parts) ?? { value: '1', given: false }
    const isReserved = place === 'header' && RESERVED.has(name.toLowerCase())
    const isWanted = place === 'path' || parameter['required'] === true || (given && value !== '' && !isReserved)
    if (!isWanted) parts.notes.skip(`${parts.name} ?${name}`, 'optional')
    else if (parts.mark !== undefined && !isFixed && isIdOfHeader(place, name, { value, given })) {
      if (place === 'header') result.headers.push([name, madeUp(name, scalar(value), String)])
      else result.cookies.push(`${percentEncoded(name)}=${madeUp(name, percentEncoded(scalar(value)), String)}`)
    } else if (place === 'header')
      addHeader(result, name, { value: plain(value, parameter['explode'] === true), given }, parts)
    else if (place === 'cookie') result.cookies.push(`${percentEncoded(name)}=${percentEncoded(plain(value, false))}`)
    else if (place === 'path' && plainPath.includes(`{${name}}`)) {
      const content = plain(value, parameter['explode'] === true)
      const shown = isFixed && content !== '' ? inPath(content) : madeUp(name, content || '1')
      filled.set(name, prefixOf(name, parameter['style']) + shown)
    } else {
      const isMadeUp = given ? !isFixed && parts.mark !== undefined : parts.asksForToken !== true
      const isId = isMadeUp && typeof value !== 'object' && (place === 'path' || isIdName(name))
      if (fixedQuery.includes(`{${name}}`)) filled.set(name, isId ? madeUp(name, scalar(value)) : encode(value))
      else if (place === 'query')
        result.query.push(
          ...(isId ? [`${percentEncoded(name)}=${madeUp(name, scalar(value))}`] : inQuery(name, value, parameter)),
        )
    }
  }
  // Documents do not declare all parameters.
  const withValues = (written: string): string =>
    written
      .split(/\{([^{}]{1,100})\}/)
      .map((piece, i) => (i % 2 === 0 ? literally(piece) : (filled.get(piece) ?? madeUp(piece, '1'))))
      .join('')
  const nameOf = (pair: string): string => pair.replace(/=.*/s, '')
  const fixed = fixedQuery === '' ? [] : fixedQuery.split('&').map(withValues)
  const query = [...fixed, ...result.query.filter((pair) => !fixed.some((one) => nameOf(one) === nameOf(pair)))]
  return { ...result, path: withValues(plainPath), query }
}

/** Whether a header or a cookie names a record. A generated key is a secret instead, see {@link addHeader}. */
function isIdOfHeader(place: string, name: string, { value, given }: Sampled): boolean {
  if (typeof value === 'object' || !isIdName(name) || OF_CALL.test(name)) return false
  return place === 'cookie' || (place === 'header' && (given || maskHeader(name, scalar(value)) !== MASK))
}

/** The server would refuse a generated key or token, so such a header gets a variable that the user can set. */
function addHeader(
  { headers }: Parameters,
  name: string,
  { value, given }: { value: string; given: boolean },
  { security }: RequestParts,
): void {
  if (!given && maskHeader(name, value) === MASK) headers.push([name, security.placeholder(name, value)])
  else if (given || !RESERVED.has(name.toLowerCase())) headers.push([name, literally(value)])
}

function valueOf(parameter: Foreign, name: string, { samples, document, mark }: RequestParts): Sampled | undefined {
  const inner = parameter['in'] === 'query' ? mark : undefined
  const [media] = Object.values(record(parameter['content']))
  if (media === undefined) {
    const own = samples.of(parameter, name, inner)
    return isLongNumber(own?.value) ? { ...own, given: true, value: scalar(own?.value) } : own
  }
  const sampled = samples.of(document.follow(media), '', inner)
  return sampled === undefined ? undefined : { ...sampled, value: JSON.stringify(sampled.value) }
}

function inPath(value: string): string {
  return percentEncoded(value).replaceAll('%2C', ',').replaceAll('%3D', '=')
}

function prefixOf(name: string, style: unknown): string {
  return style === 'label' ? '.' : style === 'matrix' ? `;${percentEncoded(name)}=` : ''
}

/** Returns encoded pairs such as `a=1`. The fields of a form are written in the same way. */
export function inQuery(name: string, value: unknown, settings: Foreign): string[] {
  const style = text(settings['style']) ?? 'form'
  const explode = typeof settings['explode'] === 'boolean' ? settings['explode'] : style === 'form'
  const key = percentEncoded(name)
  if (style === 'deepObject') return withBrackets(key, value)
  if (Array.isArray(value)) {
    const items = value.map((one) => encode(one))
    if (explode) return items.map((one) => `${key}=${one}`)
    return [`${key}=${items.join(style === 'spaceDelimited' ? '%20' : style === 'pipeDelimited' ? '|' : ',')}`]
  }
  if (typeof value !== 'object' || value === null) return [`${key}=${encode(value)}`]
  const entries = Object.entries(value)
  return explode
    ? entries.map(([member, one]) => `${percentEncoded(member)}=${encode(one)}`)
    : [`${key}=${entries.flatMap(([member, one]) => [percentEncoded(member), encode(one)]).join(',')}`]
}

/** `a[b][0]=1`, as Rails, PHP and Express read it. */
function withBrackets(key: string, value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [`${key}=${encode(value)}`]
  return Object.entries(value).flatMap(([member, one]) => withBrackets(`${key}[${percentEncoded(member)}]`, one))
}

function encode(value: unknown): string {
  return percentEncoded(Array.isArray(value) ? plain(value, false) : scalar(value))
}

/** Style "simple": `a,b`, `k,v`, or `k=v` if exploded. */
function plain(value: unknown, explode: boolean): string {
  if (Array.isArray(value)) return value.map((one) => scalar(one)).join(',')
  if (typeof value !== 'object' || value === null) return scalar(value)
  return Object.entries(value)
    .map(([member, one]) => (explode ? `${member}=${scalar(one)}` : `${member},${scalar(one)}`))
    .join(',')
}

export function scalar(value: unknown): string {
  return text(value) ?? (value === null || value === undefined ? '' : JSON.stringify(value))
}
