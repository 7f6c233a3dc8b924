import { accounted, overlay } from '../common/accounting.ts'
import { list, number, record, text, type Foreign } from '../common/foreign.ts'

/**
 * Reads the two formats of Insomnia as one tree. Version 4 lists all folders and requests with the ids of their parents,
 * version 5 nests them. The requests themselves have nearly the same fields.
 */

export interface InsomniaFile {
  name: string | undefined
  items: readonly InsomniaItem[]
  /** The variables of the base environment, which all environments share. */
  base: Foreign
  /** Environments that can be chosen; their variables replace those of the base. */
  others: readonly { name: string; data: Foreign }[]
  /** Tests of requests, which are not part of the collection. */
  tests: readonly { name: string; request: string; code: string }[]
  /** Names of the cookies that Insomnia has stored. */
  cookies: readonly string[]
}

export interface InsomniaItem {
  id: string
  name: string
  /** Its fields as in version 4. */
  fields: Foreign
  kind: 'folder' | 'http' | 'websocket' | 'other'
  children: readonly InsomniaItem[]
}

/** Version 4 has `_type: export`, version 5 has `type: collection.insomnia.rest/5.0`. */
export function isInsomnia(top: Foreign): boolean {
  return (
    text(top['_type']) === 'export' ||
    /\binsomnia(?:\.rest)?\/\d/.test(text(top['type']) ?? '') ||
    list(top['resources']).some((one) => /^(?:request|workspace)$/.test(text(record(one)['_type']) ?? ''))
  )
}

export function readInsomnia(document: unknown): InsomniaFile {
  const top = record(document)
  return Array.isArray(top['resources']) ? fromResources(list(top['resources']).map(record)) : fromNested(top)
}

const KINDS: Readonly<Record<string, InsomniaItem['kind']>> = {
  request: 'http',
  request_group: 'folder',
  websocket_request: 'websocket',
  socketio_request: 'websocket',
  grpc_request: 'other',
  mcp_request: 'other',
}

/** Documents, and parts of requests that are listed as a whole. */
const NOT_SENT = /^(?:api_spec|proto_\w+|mock\w*|\w+_payload)$/

function fromResources(resources: readonly Foreign[]): InsomniaFile {
  const ofType = (type: string): Foreign[] => resources.filter((one) => one['_type'] === type)
  accounted(resources.filter((one) => NOT_SENT.test(text(one['_type']) ?? '')))
  const workspaces = ofType('workspace')
  const byParent = Map.groupBy(
    resources.filter((one) => Object.hasOwn(KINDS, text(one['_type']) ?? '')),
    (one) => text(one['parentId']) ?? '',
  )
  const open = new Set<string>()
  const itemsIn = (parent: string): InsomniaItem[] => {
    if (open.has(parent)) return []
    open.add(parent)
    const items = sorted(byParent.get(parent) ?? [], (one) => one['metaSortKey']).map((fields): InsomniaItem => {
      const [id, kind] = [text(fields['_id']) ?? '', KINDS[text(fields['_type'])!]!]
      return { id, name: text(fields['name']) ?? kind, fields, kind, children: kind === 'folder' ? itemsIn(id) : [] }
    })
    open.delete(parent)
    return items
  }
  const folders = new Set(ofType('request_group').map((one) => text(one['_id']) ?? ''))
  // Parts of a collection are exported without the folders around them.
  const tops = [...byParent.keys()].filter((parent) => !folders.has(parent))
  const environments = sorted(ofType('environment'), (one) => one['metaSortKey'])
  const ids = new Set(environments.map((one) => text(one['_id'])))
  const isBase = (one: Foreign): boolean => !ids.has(text(one['parentId']))
  return {
    name: workspaces.length === 1 ? text(workspaces[0]!['name']) : undefined,
    items: tops.flatMap(itemsIn),
    base: Object.assign({}, ...environments.filter(isBase).map((one) => record(one['data']))) as Foreign,
    others: environments.filter((one) => !isBase(one)).map(environmentOf),
    tests: ofType('unit_test').map(testOf),
    cookies: ofType('cookie_jar').flatMap(cookiesIn),
  }
}

function fromNested(top: Foreign): InsomniaFile {
  const environments = record(top['environments'])
  // Files that were written by hand have a list of environments.
  const [base = {}, ...others] = Array.isArray(top['environments'])
    ? list(top['environments']).map(record)
    : [environments, ...list(environments['subEnvironments']).map(record)]
  return {
    name: text(top['name']),
    items: nestedItems(top['collection']),
    base: record(base['data']),
    others: sorted(others, (one) => record(one['meta'])['sortKey']).map(environmentOf),
    tests: list(top['testSuites']).flatMap((suite) => list(record(suite)['tests']).map(record).map(testOf)),
    cookies: cookiesIn(record(top['cookieJar'])),
  }
}

function nestedItems(value: unknown): InsomniaItem[] {
  return sorted(list(value).map(record), (one) => record(one['meta'])['sortKey']).map((item): InsomniaItem => {
    const kind = nestedKind(item)
    const scripts = record(item['scripts'])
    return {
      id: text(record(item['meta'])['id']) ?? '',
      name: text(item['name']) ?? kind,
      fields: overlay(item, { preRequestScript: scripts['preRequest'], afterResponseScript: scripts['afterResponse'] }),
      kind,
      children: kind === 'folder' ? nestedItems(item['children']) : [],
    }
  })
}

function nestedKind(item: Foreign): InsomniaItem['kind'] {
  const id = text(record(item['meta'])['id']) ?? ''
  if (item['url'] === undefined && item['method'] === undefined && item['reflectionApi'] === undefined) return 'folder'
  if (/^greq_/.test(id) || item['reflectionApi'] !== undefined || item['protoMethodName'] !== undefined) return 'other'
  return /^(?:ws-req|socketio-req)_/.test(id) || /^wss?:/i.test(text(item['url']) ?? '') ? 'websocket' : 'http'
}

/** In the order of the sort keys, as Insomnia shows them. Without keys, the order of the file remains. */
function sorted(items: readonly Foreign[], keyOf: (item: Foreign) => unknown): Foreign[] {
  return items.toSorted((one, other) => {
    const [first, second] = [number(keyOf(one)), number(keyOf(other))]
    return first === undefined || second === undefined ? 0 : first - second
  })
}

function environmentOf(environment: Foreign): { name: string; data: Foreign } {
  accounted(environment['data'])
  return { name: text(environment['name']) ?? 'environment', data: record(environment['data']) }
}

function testOf({ name, requestId, code }: Foreign): InsomniaFile['tests'][number] {
  return { name: text(name) ?? 'test', request: text(requestId) ?? '', code: text(code) ?? '' }
}

function cookiesIn({ cookies }: Foreign): string[] {
  accounted(cookies)
  return list(cookies).flatMap((cookie) => text(record(cookie)['key']) ?? [])
}
