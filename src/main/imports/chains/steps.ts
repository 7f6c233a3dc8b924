import type { StepSpec } from '../../../shared/task/task.ts'
import { record, text } from '../common/foreign.ts'
import { ImportNotes } from '../common/notes.ts'
import { operationBody, preferredType, withBodyTexts, type Body } from '../openapi/body.ts'
import { InnerIds, MadeUpIds } from '../openapi/made-up-ids.ts'
import { parametersIn, type Operation } from '../openapi/operations.ts'
import { parametersOf, type RequestParts } from '../openapi/parameters.ts'
import { providedBy, requestOf } from '../openapi/request.ts'
import type { Secured } from '../openapi/security.ts'
import { BodyValues, withBraces, type BodyWish } from './bodies.ts'
import { targetOf, type Call, type Resource } from './resources.ts'

/** Builds the step of an operation, with variables for the ids of its records. */

export interface Planned {
  call: Call
  step: StepSpec
  body: BodyValues | undefined
  /** An id or a key that it sends is from the description, so it may change a record of somebody else. */
  hasForeignId: boolean
  isCreation?: true
}

export interface StepParts extends Pick<RequestParts, 'document' | 'samples' | 'security'> {
  baseUrlOf: (one: Operation) => string
  securedOf: (one: Operation) => Secured
  authorized: (request: StepSpec['request'], one: Operation) => Pick<StepSpec, 'request' | 'auth'>
  /** All requests get them from the task. */
  commonHeaders: StepSpec['request']['headers']
}

/** @param variablesOf the variables that hold the ids of a record, such as `step.order`. */
export function plannedStep(
  call: Call,
  variablesOf: (resource: Resource) => readonly string[],
  wish: BodyWish,
  of: StepParts,
): Planned {
  // What single requests would leave out does not matter here.
  const parts = { ...of, ids: new MadeUpIds(), notes: new ImportNotes(), name: call.name }
  const inner = new InnerIds(parts.ids, '')
  const marking = { ...parts, mark: call.isReading ? undefined : inner.mark }
  const secured = of.securedOf(call)
  const provided = new Set([
    ...providedBy(secured),
    ...Object.keys(of.commonHeaders).map((name) => `header ${name.toLowerCase()}`),
  ])
  const inTemplate = new Set([...call.template.matchAll(/[?&]([^=&]+)=/g)].map(([, name]) => name))
  const parameters = parametersIn(call, of.document).filter(
    (one) => one['required'] === true && one['in'] !== 'path' && !inTemplate.has(text(one['name'])),
  )
  const { query, headers, cookies, ids } = parametersOf(
    { path: '', item: {}, operation: { parameters } },
    provided,
    marking,
  )
  const path = targetOf(call, (resource) => variablesOf(resource).map((name) => `{{${name}}}`))
  const rest = inner
    .inserted(query.join('&'))
    .replace(/\{\{(?:raw )?vars\.(\w+)\}\}/g, (_, name: string) => parts.ids.vars[name]!)
  const target = rest === '' ? path : `${path}${path.includes('?') ? '&' : '?'}${rest}`
  const { body, values } = bodyOf(call, wish, marking)
  const sent = body && withBodyTexts(body, (written) => withBraces(inner.inserted(written)))
  const request = requestOf(call, of.baseUrlOf(call), { target, headers, cookies, body: sent }, secured, parts)
  if (request.headers['Accept'] === of.commonHeaders['Accept']) delete request.headers['Accept']
  const hasForeignId = !call.isReading && (ids.length + inner.names.length > 0 || values?.hasForeignKey === true)
  return { call, step: { name: call.name, ...of.authorized(request, call) }, body: values, hasForeignId }
}

/** The values become the example of their media type, from which the body is written as for a single request. */
function bodyOf(
  { operation, method }: Call,
  wish: BodyWish,
  parts: RequestParts,
): { body: Body | undefined; values?: BodyValues } {
  const { content, required } = parts.document.follow(operation['requestBody'])
  const type = preferredType(content)
  if (/^(?:GET|HEAD|DELETE)$/.test(method) && required !== true) return { body: undefined }
  if (type === undefined || /[/+]xml\b|^text\//i.test(type)) return { body: operationBody(operation, parts) }
  const media = parts.document.follow(record(content)[type])
  const values = new BodyValues(media, parts.samples, wish)
  const requestBody = { required: true, content: { [type]: { ...media, example: values.value } } }
  return { body: operationBody({ requestBody }, { ...parts, mark: undefined }), values }
}
