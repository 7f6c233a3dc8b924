import { PROCESS_ENV } from '../../../shared/task/bruno-plan.ts'
import { ADDED_HEADERS, isFormType, type CollectionTool } from '../../../shared/task/collection-headers.ts'
import { BODILESS_IN_POSTMAN } from '../../../shared/task/code.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import { accounted } from '../common/accounting.ts'
import type { Around, FoundRequest } from '../common/assemble.ts'
import { hasHeader } from '../common/auth.ts'
import { withHostScope } from './auth.ts'
import type { DataSets } from '../common/data-sets.ts'
import { record, text } from '../common/foreign.ts'
import { ImportHeaders, noteUpgrade } from '../common/headers.ts'
import type { ImportOptions } from '../common/notes.ts'
import { enabled, postmanBody } from './body.ts'
import type { Credential, DeclaredVariables, RequestTexts } from './declared.ts'
import type { Leaf } from './leaves.ts'
import type { RequestNotes } from './request-notes.ts'
import { postmanUrl, type PostmanUrl } from './url.ts'

/** Converts a request of a collection, for plain steps as well as for those with code. */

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
  /** The passwords and secrets among them. */
  credentials?: readonly Credential[]
  /** Of all requests. */
  timeout: string | undefined
}

/** A variable that is taken from the response, stands for another, or has a template. A drawn one is the same in all places. */
export type PlainValue = { name: string } & (
  | { extract: string }
  | { other: string }
  | { template: string; isDrawn?: boolean }
)

/** The lines of scripts that a reader has written in place of templates, with what each means in plain steps. */
export type PlainLines = ReadonlyMap<string, PlainValue>

export interface Conversion {
  tool: CollectionTool
  options: ImportOptions
  declared: DeclaredVariables
  data: { data?: DataSets }
  notes: RequestNotes
  /** See `CodeSpec.shared`. */
  shared: string | undefined
  adapter: AdapterCode | undefined
  plainLines: PlainLines
}

export interface Converted {
  requests: FoundRequest[]
  around: Around
  /** The names in `env` that are empty in the collection, and so need no value. */
  empty: string[]
  /** See `ImportRecord.defaults`. */
  defaults: Record<string, string>
}

export interface PostmanStep extends Pick<FoundRequest, 'name' | 'request' | 'follow'> {
  /** With the variables of the collection. */
  auth: AuthSpec | null
  address: PostmanUrl
  /** The headers that Postman adds by itself, even if the request has switched them off. */
  added: string[]
}

export function postmanStep(leaf: Leaf, variables: RequestTexts, conversion: Conversion): PostmanStep {
  return conversion.notes.about({ name: leaf.name, method: methodOf(leaf) }, () => stepOf(leaf, variables, conversion))
}

function methodOf({ item }: Leaf): string {
  return (text(record(item['request'])['method']) ?? 'GET').trim().toUpperCase() || 'GET'
}

function stepOf(leaf: Leaf, variables: RequestTexts, conversion: Conversion): PostmanStep {
  const { notes } = conversion
  leaf.authNotes.repeatIn(notes)
  const { method, ...address } = postmanHead(leaf, variables, conversion)
  const { url, login } = address
  const { added, ...content } = contentOf(leaf, method, variables, conversion)
  const request = { method, url, ...content }
  noteUpgrade(writtenHeaders(record(leaf.item['request'])['header']), url, leaf.name, notes)
  const hasOwnAuth = leaf.auth !== null || hasHeader(request, 'Authorization')
  if (login !== null && hasOwnAuth) notes.skip(`${leaf.name}: user:password@`, 'overridden')
  // Postman follows redirects unless that is switched off.
  const follows = leaf.behavior['followRedirects'] !== false && protocolOf(url) === 'http'
  const own = leaf.auth?.type === 'aws' ? withHostScope(leaf.auth, address.origin, leaf.name, notes) : leaf.auth
  return {
    name: leaf.name,
    request,
    auth: own?.type === 'api-key' && !mayBeShown(own.name, conversion) ? null : hasOwnAuth ? own : login,
    address,
    added,
    ...(!follows && { follow: false }),
  }
}

export function postmanHead(
  leaf: Leaf,
  variables: RequestTexts,
  { declared, options: { server }, notes }: Conversion,
): PostmanUrl & { method: string } {
  return { method: methodOf(leaf), ...postmanUrl(urlOf(leaf), variables, declared, server, notes) }
}

export function urlOf({ item: { request } }: Leaf): unknown {
  return typeof request === 'string' ? request : record(request)['url']
}

function contentOf(
  { item, name, behavior }: Leaf,
  method: string,
  variables: RequestTexts,
  conversion: Conversion,
): Omit<RequestSpec, 'method' | 'url'> & Pick<PostmanStep, 'added'> {
  const {
    options: { readFile },
    notes,
    tool,
  } = conversion
  const request = record(item['request'])
  const headers = new ImportHeaders(notes)
  const written = writtenHeaders(request['header']).filter(([key]) => mayBeShown(key, conversion))
  for (const [key, value] of written)
    // A connection is kept anyway, and the length is that of the body.
    if (!/^(?:connection: *keep-alive$|content-length:)/i.test(`${key}:${value}`))
      headers.addIfSound(variables.resolved(key, true), variables.translated(value))
  const isOff = (header: string): boolean => behavior[`no ${header.toLowerCase()}`] === true
  const [, ownType] = written.findLast(([key]) => /^content-type$/i.test(key)) ?? []
  const correctsType =
    tool === 'postman' && ownType !== undefined && !isOff('Content-Type') && !isFormType(variables.resolved(ownType))
  const isPruned = BODILESS_IN_POSTMAN.has(method) && behavior['disableBodyPruning'] !== true
  const hadType = headers.has('Content-Type')
  if (isPruned) accounted(request['body'])
  const body = isPruned
    ? {}
    : postmanBody(request['body'], { tool, headers, variables, notes, name, readFile, correctsType })
  const type = headers.has('Content-Type') && !hadType ? ['Content-Type'] : []
  if (isOff('Content-Type') && type.length > 0) headers.drop('Content-Type')
  const added = ADDED_HEADERS[tool].filter(([key]) => !headers.has(key) && !isOff(key))
  for (const [key, value] of added) headers.add(key, value)
  return { headers: headers.toRecord(), ...body, added: [...type, ...added.map(([key]) => key)] }
}

/** Reports cannot mask the name of a header, so it must not contain a value of the machine. */
function mayBeShown(name: string, { declared, notes }: Conversion): boolean {
  const variable = declared.ofMachineIn(name)
  if (variable !== undefined) notes.skip(name, 'machine-name', { name: variable.slice(PROCESS_ENV.length) })
  return variable === undefined
}

/** They are a list, or a text with a line for each. */
export function writtenHeaders(written: unknown): [name: string, value: string][] {
  const pairs =
    typeof written === 'string'
      ? written.split(/\r?\n/).map((line) => line.split(/:\s*(.*)/s))
      : enabled(written).map(({ key, value }) => [text(key), text(value)])
  return pairs.flatMap(([key = '', value = '']) => (key.trim() === '' ? [] : [[key.trim(), value]]))
}
