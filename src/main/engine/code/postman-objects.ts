import type * as Sdk from 'postman-collection'
import { cached } from '../../../shared/cached.ts'
import { plainHeader, sdk } from './libraries.ts'

/**
 * Builds the parts of Postman's `Request` and `Response`, equal to those of its constructors down to their hidden
 * properties. The constructors search each definition for metadata, which costs more than most scripts.
 */

type Pairs = readonly (readonly [key: string, value: string])[]

interface Member {
  key: string | null
}

/** The fields of a `PropertyList`. */
interface List {
  members: Member[]
  reference: Record<string, Member | Member[]>
  Type: unknown
  _postman_listIndexKey: string
  _postman_listIndexCaseInsensitive?: boolean
  _postman_listAllowsMultipleValues?: boolean
}

function withParent<T extends object>(child: T, parent: object): T {
  return Object.defineProperty(child, '__parent', { value: parent, configurable: true, writable: true })
}

function emptyList({ prototype }: { prototype: object }, Type: unknown, parent: object): List {
  const list = withParent(Object.create(prototype) as List, parent)
  list.members = []
  list.reference = {}
  list.Type = Type
  list._postman_listIndexKey = 'key'
  return list
}

function append(list: List, member: Member, index: string | null): void {
  list.members.push(withParent(member, list))
  if (!index) return
  const { reference } = list
  reference[index] = Object.hasOwn(reference, index) ? [reference[index]!, member].flat() : member
}

const lowerCase = cached((name) => name.toLowerCase())

export function postmanHeaders(parent: object, pairs: Pairs): Sdk.HeaderList {
  const list = emptyList(sdk.HeaderList, sdk.Header, parent)
  list._postman_listIndexCaseInsensitive = true
  list._postman_listAllowsMultipleValues = true
  for (const [key, value] of pairs) append(list, plainHeader(key, value), lowerCase(key))
  return list as never
}

/** Code sees the URL of a step before its variables are filled in, so it is the same text each time. */
const parsedUrl = cached((text) => new sdk.Url(text))

export function postmanUrl(text: string): Sdk.Url {
  const parsed = parsedUrl(text)
  if (parsed.auth !== undefined || parsed.variables.count() > 0) return new sdk.Url(text)
  const url = Object.create(sdk.Url.prototype) as Record<string, unknown>
  url['auth'] = undefined
  url['protocol'] = parsed.protocol
  url['port'] = parsed.port
  url['path'] = parsed.path?.slice()
  url['hash'] = parsed.hash
  url['host'] = parsed.host?.slice()
  const query = (url['query'] = emptyList(sdk.PropertyList, sdk.QueryParam, url))
  query._postman_listAllowsMultipleValues = true
  for (const one of (parsed.query as unknown as List).members)
    append(query, Object.assign(Object.create(sdk.QueryParam.prototype) as object, one), one.key)
  url['variables'] = emptyList(sdk.VariableList, sdk.Variable, url)
  return url as never
}

/** @param type one that can be sent, such as `bearer`. */
export function postmanAuth(type: string, values: Readonly<Record<string, string>>): Sdk.RequestAuth {
  const auth = Object.create(sdk.RequestAuth.prototype) as Record<string, unknown>
  auth['type'] = type
  const list = (auth[type] = emptyList(sdk.VariableList, sdk.Variable, auth))
  for (const [key, value] of Object.entries(values)) {
    const variable = Object.create(sdk.Variable.prototype) as object
    append(list, Object.assign(variable, { type: 'any', value, source: undefined, key }), key)
  }
  return auth as never
}
