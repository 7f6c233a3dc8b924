import { READING_METHODS } from '../../../shared/task/import-record.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { assembleWeighted, nameFrom, type FoundRequest } from '../common/assemble.ts'
import { FoundAuth } from '../common/auth.ts'
import { record, text, type Foreign } from '../common/foreign.ts'
import type { Found, ImportNotes, ImportOptions } from '../common/notes.ts'
import { operationBody, withBodyTexts } from './body.ts'
import type { OpenApiDocument } from './document.ts'
import { InnerIds, MadeUpIds } from './made-up-ids.ts'
import { asksForToken, chosenOperations, operationsOf, type Operation } from './operations.ts'
import { parametersOf, type RequestParts } from './parameters.ts'
import { providedBy, requestOf } from './request.ts'
import { Samples } from './samples.ts'
import { Security, type Secured } from './security.ts'
import { Servers } from './servers.ts'

/**
 * Converts an OpenAPI document (3.0, 3.1) to one request per operation, with values from its examples and schemas. The
 * document defines no order, so every iteration chooses one of them at random.
 */

/** Throws AppError `bad-input`. */
export function parseOpenApi(open: OpenApiDocument, options: ImportOptions): Found {
  const { notes } = open
  const servers = new Servers(open.root, options, notes)
  const operations = operationsOf(open)
  const kept = chosenOperations(operations, options, notes)
  const [samples, security, ids] = [new Samples(open), new Security(open, notes), new MadeUpIds()]
  const secured = security.ofAll(kept, ({ operation, item }) => servers.baseUrl(operation, item))
  const auths = new FoundAuth(
    secured.map(({ auth }) => auth),
    notes,
  )
  const build = (one: Operation, index: number): FoundRequest => {
    const parts = { document: open, samples, security, ids, notes, name: one.name }
    const request = singleRequest(one, servers.baseUrl(one.operation, one.item), secured[index]!, parts)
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

function changesRecords(one: Operation): boolean {
  return !READING_METHODS.has(one.method) && !asksForToken(one)
}

function singleRequest(one: Operation, base: string, secured: Secured, parts: RequestParts): RequestSpec {
  const { path, query, ids, ...values } = valuesOf(one, providedBy(secured), parts)
  // The mark keeps the value, so that a run can tell whether the user has changed it.
  const marks = changesRecords(one) ? ids.map((name) => ({ name, value: parts.ids.vars[name]! })) : []
  for (const id of marks) parts.notes.skip(`vars.${id.name}`, 'made-up-id', id)
  return requestOf(one, base, { ...values, target: path + query }, secured, parts)
}

/** Reports webhooks and callbacks, which are requests from the server to the client. */
function noteRest(root: Foreign, held: readonly Operation[], notes: ImportNotes): void {
  for (const name of Object.keys(record(root['webhooks']))) notes.skip(`webhooks.${name}`, 'webhook')
  for (const { name, operation } of held)
    for (const callback of Object.keys(record(operation['callbacks']))) notes.skip(`${name}: ${callback}`, 'webhook')
}
