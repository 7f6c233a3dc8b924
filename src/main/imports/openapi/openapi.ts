import { READING_METHODS } from '../../../shared/task/import-record.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { assembleWeighted, nameFrom, withinLimit, type FoundRequest } from '../common/assemble.ts'
import { FoundAuth, withParameter } from '../common/auth.ts'
import { literally } from '../../../shared/task/expressions/template-text.ts'
import { member, record, text, type Foreign } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import { ImportNotes, type Found, type ImportOptions } from '../common/notes.ts'
import { Selection } from '../common/selection.ts'
import { operationBody, withBodyTexts } from './body.ts'
import { openDocument, type OpenApiDocument } from './document.ts'
import { InnerIds, MadeUpIds } from './made-up-ids.ts'
import { parametersOf, type RequestParts } from './parameters.ts'
import { Samples } from './samples.ts'
import { Security, type Secured } from './security.ts'
import { Servers } from './servers.ts'

/**
 * Converts an OpenAPI document (3.0, 3.1) to one request per operation, with values from its examples and schemas. The
 * document defines no order, so every iteration chooses one of them at random.
 */

const METHODS = ['get', 'put', 'post', 'delete', 'options', 'head', 'patch', 'trace', 'query']

interface Operation {
  method: string
  path: string
  name: string
  item: Foreign
  operation: Foreign
}

/** Throws AppError `bad-input`. */
export async function parseOpenApi(document: unknown, options: ImportOptions): Promise<Found> {
  const notes = new ImportNotes()
  const open = await openDocument(document, options, notes)
  const servers = new Servers(open.root, options, notes)
  const operations = operationsOf(open)
  const kept = choose(operations, options, notes)
  const [samples, security, ids] = [new Samples(open), new Security(open, notes), new MadeUpIds()]
  const secured = security.ofAll(kept, ({ operation, item }) => servers.baseUrl(operation, item))
  const auths = new FoundAuth(
    secured.map(({ auth }) => auth),
    notes,
  )
  const build = (one: Operation, index: number): FoundRequest => {
    const parts = { document: open, samples, security, ids, notes, name: one.name }
    const request = requestOf(one, servers.baseUrl(one.operation, one.item), secured[index]!, parts)
    return { name: one.name, ...auths.authorized(request, index) }
  }
  const title = nameFrom(text(open.follow(open.root['info'])['title']))
  const around = { ...title, env: security.env, vars: ids.vars, ...auths.ofTask }
  const { spec, held } = assembleWeighted(kept, build, around, notes)
  noteRest(open.root, held, notes)
  const changing = held.filter(({ method }) => !READING_METHODS.has(method)).length
  if (changing > 0 && held.length > 1) notes.take('changing', { n: changing })
  if (samples.made > 0) notes.take(samples.made === 1 ? 'made-one' : 'made', { n: samples.made })
  return {
    spec,
    notes,
    requests: operations.map(({ name }) => name),
    chosen: held.map(({ name }) => name),
    servers: servers.urls,
  }
}

function operationsOf({ root, follow }: OpenApiDocument): Operation[] {
  return Object.entries(follow(root['paths'])).flatMap(([path, written]) => {
    const item = follow(written)
    return METHODS.filter((method) => Object.hasOwn(item, method)).flatMap((method) => {
      const operation = follow(item[method])
      // An operation that is defined in another file is left out, because all of its details would be missing.
      const isElsewhere = member(item[method], '$ref') !== undefined && Object.keys(operation).length === 0
      return isElsewhere
        ? []
        : [{ method: method.toUpperCase(), path, name: `${method.toUpperCase()} ${path}`, item, operation }]
    })
  })
}

function choose(operations: readonly Operation[], { select }: ImportOptions, notes: ImportNotes): Operation[] {
  const selection = new Selection(select)
  const selectable = operations.map(({ method, path, operation }) => ({
    method,
    path,
    url: path,
    name: text(operation['operationId']) ?? '',
  }))
  const kept = operations.filter(({ name, operation }, index) => {
    const reason = !selection.isEmpty
      ? selection.takes(selectable[index]!)
        ? null
        : 'not-selected'
      : operation['deprecated'] === true
        ? 'deprecated'
        : null
    if (reason !== null) notes.skip(name, reason)
    return reason === null
  })
  selection.requireMatches(selectable)
  return withinLimit(kept, ({ name }) => name, notes)
}

/** The parameters and the body, with variables for their made-up ids. */
function valuesOf(one: Operation, provided: ReadonlySet<string>, parts: RequestParts) {
  const inner = new InnerIds(parts.ids, one.path.replace(/[?#].*/s, ''))
  const marking = { ...parts, mark: changesRecords(one) ? inner.mark : undefined, asksForToken: asksForToken(one) }
  const parameters = parametersOf(one, provided, marking)
  const query = parameters.query.length === 0 ? '' : `?${inner.inserted(parameters.query.join('&'))}`
  const marked = operationBody(one.operation, marking)
  const body = marked && withBodyTexts(marked, (written) => inner.inserted(written))
  if (inner.hasFixed || (parameters.hasFixed && changesRecords(one)))
    parts.notes.skip({ what: one.name, step: one.name }, 'fixed-ids')
  return { ...parameters, query, body, ids: [...parameters.ids, ...inner.names] }
}

/** Its `client_id` names the caller, and no record. `namesLogin` is too wide here: it also takes `POST /authorizations`. */
function asksForToken({ method, path }: Operation): boolean {
  return method === 'POST' && /^[^{]*\/(?:(?:access_)?token|log-?in|sign[-_]?in|authenticate)\/?$/i.test(path)
}

function changesRecords(one: Operation): boolean {
  return !READING_METHODS.has(one.method) && !asksForToken(one)
}

function requestOf(one: Operation, base: string, secured: Secured, parts: RequestParts): RequestSpec {
  const { path, query, headers: given, cookies, body, ids } = valuesOf(one, providedBy(secured), parts)
  // The mark keeps the value, so that a run can tell whether the user has changed it.
  const marks = changesRecords(one) ? ids.map((name) => ({ name, value: parts.ids.vars[name]! })) : []
  for (const id of marks) parts.notes.skip(`vars.${id.name}`, 'made-up-id', id)
  const headers = new ImportHeaders(parts.notes)
  for (const [name, value] of given) headers.offerIfSound(name, value)
  const accept = acceptedType(one.operation, parts.document)
  if (accept !== undefined) headers.addDefault('Accept', accept)
  const { contentType = null, ...content } = body ?? {}
  if (contentType !== null) headers.replace('Content-Type', contentType)
  else if (body !== undefined) headers.drop('Content-Type')
  for (const cookie of cookies) headers.add('Cookie', cookie)
  for (const { place, name, value } of secured.keys)
    if (place === 'cookie') headers.add('Cookie', `${name}=${value}`)
    else if (place === 'header') headers.addIfSound(name, value)
  const url = `${literally(base)}${path.replace(/^(?!\/)/, '/')}${query}`
  const request: RequestSpec = { method: one.method, url, headers: headers.toRecord(), ...content }
  return secured.keys
    .filter(({ place }) => place === 'query')
    .reduce((before, { name, value }) => withParameter(before, name, value), request)
}

/** The parameters that the authentication sets. Many documents also list them among those of the operation. */
function providedBy({ auth, keys }: Secured): Set<string> {
  const own = auth === null ? [] : [auth.type === 'api-key' ? `${auth.in} ${auth.name}` : 'header authorization']
  return new Set([...own, ...keys.map(({ place, name }) => `${place} ${name}`)].map((one) => one.toLowerCase()))
}

/** The content type of a successful response. */
function acceptedType(operation: Foreign, { follow }: OpenApiDocument): string | undefined {
  const [good] = Object.entries(record(operation['responses']))
    .filter(([status]) => /^2/.test(status))
    .map(([, response]) => Object.keys(record(follow(response)['content'])))
  return good?.find((type) => /\bjson\b/i.test(type)) ?? good?.[0]
}

/** Reports webhooks and callbacks, which are requests from the server to the client. */
function noteRest(root: Foreign, held: readonly Operation[], notes: ImportNotes): void {
  for (const name of Object.keys(record(root['webhooks']))) notes.skip(`webhooks.${name}`, 'webhook')
  for (const { name, operation } of held)
    for (const callback of Object.keys(record(operation['callbacks']))) notes.skip(`${name}: ${callback}`, 'webhook')
}
