import { BODILESS_IN_POSTMAN } from '../../../shared/task/code.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import { accounted } from '../common/accounting.ts'
import type { Around, FoundRequest } from '../common/assemble.ts'
import { hasHeader } from '../common/auth.ts'
import { withHostScope } from './auth.ts'
import type { DataSets } from '../common/data-sets.ts'
import { record, text } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import type { ImportNotes, ImportOptions } from '../common/notes.ts'
import { enabled, postmanBody } from './body.ts'
import type { DeclaredVariables, RequestTexts } from './declared.ts'
import type { Leaf } from './leaves.ts'
import { postmanUrl, type PostmanUrl } from './url.ts'

/** Converts a request of a collection, whether its scripts are translated or executed. */

/** For a collection whose scripts only call an adapter, which executes those of another tool. */
export interface AdapterCode {
  /** See `CodeSpec.modules`. */
  modules: Record<string, string>
  /** How many scripts they hold. */
  scripts: number
  /** The variables that get their values from the adapter, and whether it may give one to any other. */
  definedNames: readonly string[]
  definesAnyName: boolean
  /** Texts with variables that the adapter sends, besides the requests. */
  filledTexts: readonly string[]
  /** Of all requests. */
  timeout: string | undefined
}

export interface Conversion {
  options: ImportOptions
  declared: DeclaredVariables
  data: { data?: DataSets }
  notes: ImportNotes
  /** See `CodeSpec.shared`. */
  shared: string | undefined
  adapter: AdapterCode | undefined
}

export interface Converted {
  requests: FoundRequest[]
  around: Around
  /** The names in `env` that are empty in the collection, and so need no value. */
  empty: string[]
}

export interface PostmanStep extends Pick<FoundRequest, 'name' | 'request' | 'follow'> {
  /** With the variables of the collection. */
  auth: AuthSpec | null
  address: PostmanUrl
  /** The headers that Postman adds by itself, even if the request has switched them off. */
  added: string[]
}

/** Postman sends this header by default. */
const COMPRESSED = 'gzip, deflate, br'

export function postmanStep(leaf: Leaf, variables: RequestTexts, { options, notes }: Conversion): PostmanStep {
  const { method, ...address } = postmanHead(leaf, variables, options.server, notes)
  const { url, login } = address
  const { added, ...content } = contentOf(leaf, method, variables, options, notes)
  const request = { method, url, ...content }
  const hasOwnAuth = leaf.auth !== null || hasHeader(request, 'Authorization')
  if (login !== null && hasOwnAuth) notes.skip(`${leaf.name}: user:password@`, 'overridden')
  // Postman follows redirects unless that is switched off.
  const follows = leaf.behavior['followRedirects'] !== false && protocolOf(url) === 'http'
  const own = leaf.auth?.type === 'aws' ? withHostScope(leaf.auth, address.origin, leaf.name, notes) : leaf.auth
  return {
    name: leaf.name,
    request,
    auth: hasOwnAuth ? own : login,
    address,
    added,
    ...(!follows && { follow: false }),
  }
}

export function postmanHead(
  { item: { request }, name }: Leaf,
  variables: RequestTexts,
  server: string | undefined,
  notes: ImportNotes,
): PostmanUrl & { method: string } {
  const method = (text(record(request)['method']) ?? 'GET').trim().toUpperCase() || 'GET'
  const written = typeof request === 'string' ? request : record(request)['url']
  return { method, ...postmanUrl(written, name, variables, server, notes) }
}

function contentOf(
  { item, name, behavior }: Leaf,
  method: string,
  variables: RequestTexts,
  { readFile }: ImportOptions,
  notes: ImportNotes,
): Omit<RequestSpec, 'method' | 'url'> & Pick<PostmanStep, 'added'> {
  const request = record(item['request'])
  const headers = new ImportHeaders(notes)
  const written = request['header']
  if (typeof written === 'string')
    for (const line of written.split(/\r?\n/).filter((one) => one.trim() !== ''))
      headers.addLine(variables.translated(line))
  else
    for (const { key, value } of enabled(written, notes, name))
      if (text(key)?.trim())
        headers.offerIfSound(variables.resolved(text(key)!.trim(), true), variables.translated(text(value) ?? ''))
  const isPruned = BODILESS_IN_POSTMAN.has(method) && behavior['disableBodyPruning'] !== true
  const own = new Set(['Content-Type', 'Accept-Encoding'].filter((one) => headers.has(one)))
  if (isPruned) accounted(request['body'])
  const body = isPruned ? {} : postmanBody(request['body'], { headers, variables, notes, name, readFile })
  const isAdded = (one: string): boolean => headers.has(one) && !own.has(one)
  const type = isAdded('Content-Type') ? ['Content-Type'] : []
  if (behavior['noType'] === true && type.length > 0) headers.drop('Content-Type')
  if (behavior['noEncoding'] !== true) headers.addDefault('Accept-Encoding', COMPRESSED)
  return { headers: headers.toRecord(), ...body, added: [...type, ...['Accept-Encoding'].filter(isAdded)] }
}
