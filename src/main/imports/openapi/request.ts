import { literally } from '../../../shared/task/expressions/template-text.ts'
import type { RequestSpec } from '../../../shared/task/task.ts'
import { withParameter } from '../common/auth.ts'
import { record, type Foreign } from '../common/foreign.ts'
import { ImportHeaders } from '../common/headers.ts'
import type { Body } from './body.ts'
import type { OpenApiDocument } from './document.ts'
import { successesOf, type Operation } from './operations.ts'
import type { RequestParts } from './parameters.ts'
import type { Secured } from './security.ts'

/** Puts the request of an operation together from its values and its keys. */

export interface RequestValues {
  /** The path and the query. */
  target: string
  headers: [name: string, value: string][]
  cookies: string[]
  body: Body | undefined
}

export function requestOf(
  one: Operation,
  base: string,
  { target, headers: given, cookies, body }: RequestValues,
  secured: Secured,
  parts: Pick<RequestParts, 'document' | 'notes'>,
): RequestSpec {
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
  const url = `${literally(base)}${target.replace(/^(?!\/)/, '/')}`
  const request: RequestSpec = { method: one.method, url, headers: headers.toRecord(), ...content }
  return secured.keys
    .filter(({ place }) => place === 'query')
    .reduce((before, { name, value }) => withParameter(before, name, value), request)
}

/** The parameters that the authentication sets. Many documents also list them among those of the operation. */
export function providedBy({ auth, keys }: Secured): Set<string> {
  const own = auth === null ? [] : [auth.type === 'api-key' ? `${auth.in} ${auth.name}` : 'header authorization']
  return new Set([...own, ...keys.map(({ place, name }) => `${place} ${name}`)].map((one) => one.toLowerCase()))
}

/** The content type of a successful response. */
function acceptedType(operation: Foreign, document: OpenApiDocument): string | undefined {
  const [good] = successesOf(operation, document).map(({ content }) => Object.keys(record(content)))
  return good?.find((type) => /\bjson\b/i.test(type)) ?? good?.[0]
}
