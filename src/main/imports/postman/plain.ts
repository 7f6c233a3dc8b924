import stripJsonComments from 'strip-json-comments'
import { parseExtraction } from '../../../shared/task/expressions/extraction.ts'
import { contentTypeOf } from '../../../shared/task/request/charset.ts'
import { formPairs } from '../../../shared/task/request/form-text.ts'
import type { AuthSpec, PartSpec, RequestSpec } from '../../../shared/task/task.ts'
import { isSound } from '../common/assemble.ts'
import { basicHeader, FoundAuth, isComputed, withoutHeaderOf, withParameter } from '../common/auth.ts'
import { record } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { unescaped } from '../common/raw-bodies.ts'
import type { Leaf } from './leaves.ts'
import { PlainVariables } from './plain-variables.ts'
import { postmanStep, type Conversion, type Converted, type PlainValue } from './request.ts'
import { resolvedAddress } from './url.ts'

/** The plain form of a collection without scripts: ordinary steps, which cost less and can be edited in forms. */

/** Null if the collection has a script, or if ordinary steps would send other bytes than Postman. */
export function plainSteps(leaves: readonly Leaf[], conversion: Conversion): Converted | null {
  const { declared, notes, data, plainLines } = conversion
  const [before, after] = (['before', 'after'] as const).map((side) =>
    leaves.map(({ scripts }) =>
      scripts.flatMap((level) => level[side].flatMap((script) => script.split('\n'))).map((one) => plainLines.get(one)),
    ),
  ) as [PlainValue[][], PlainValue[][]]
  const values = [...before, ...after].flat()
  if (!values.every(isUsable)) return null
  const variables = new PlainVariables(declared, notes, new Set(values.map(({ name }) => name)))
  const steps = leaves.flatMap((leaf, i) => {
    variables.set(before[i]!)
    const { auth: written, address: _, added: __, ...step } = postmanStep(leaf, variables, conversion)
    const { mode } = record(record(leaf.item['request'])['body'])
    const { auth, request } = authorized(withBodyAsSent(step.request, mode), written, variables, notes)
    const { vars, env, draw } = variables
    if (!isSound({ name: leaf.name, request }, { vars, env, draw, ...data }, notes)) return []
    return [{ ...step, request, auth, extract: variables.set(after[i]!) }]
  })
  const auths = new FoundAuth(
    steps.map(({ auth }) => auth),
    notes,
    (one) => variables.translated(one),
    (one) => resolvedAddress(one, variables, conversion),
  )
  const requests = steps.map(({ auth: _, extract, ...step }, index) => {
    // A step would fail without a value that no selected request needs.
    const used = Object.entries(extract).filter(([name]) => variables.taken.has(name))
    return {
      ...step,
      ...auths.authorized(step.request, index),
      ...(used.length > 0 && { extract: Object.fromEntries(used) }),
    }
  })
  if (!variables.isExact || !requests.every(({ request }) => isSentAlike(request, variables))) return null
  const { vars, env, draw, empty, defaults } = variables
  return { requests, around: { vars, env, draw, ...auths.ofTask }, empty, defaults }
}

function isUsable(value: PlainValue | undefined): boolean {
  return value !== undefined && (!('extract' in value) || parseExtraction(value.extract).ok)
}

/** Postman escapes values only in the fields of a form and in a GraphQL query, whereas a task does so in any body. */
function withBodyAsSent(request: RequestSpec, mode: unknown): RequestSpec {
  const { body, headers } = request
  if (body === undefined || (mode !== 'raw' && mode !== 'graphql')) return request
  const asSent = (text: string): string => unescaped(text, contentTypeOf(headers))
  return { ...request, body: mode === 'raw' ? asSent(body) : body.replace(/,"variables":[^]*/, asSent) }
}

/** Whether the values that are known get the same bytes in the headers and the body of a task as in Postman. */
function isSentAlike({ headers, body, multipart = [] }: RequestSpec, variables: PlainVariables): boolean {
  const isEncoded = ([name, text]: [string, string]): boolean =>
    variables.valuesIn(text).some((value) => (/^cookie$/i.test(name) ? /[^!-~]|[",;\\]/ : /\p{Cc}/u).test(value))
  const isEscaped = ({ value = '', contentType = '' }: PartSpec): boolean =>
    unescaped(value, contentType) !== value && variables.valuesIn(value).some((one) => /[\p{Cc}"'&<>\\]/u.test(one))
  if (formPairs(headers).some(isEncoded) || multipart.some(isEscaped)) return false
  if (body === undefined) return true
  const filled = variables.filled(body)
  return (
    filled !== '' && (!/json/i.test(contentTypeOf(headers)) || filled === body || stripJsonComments(filled) === filled)
  )
}

/**
 * Decides where the authentication of a request goes. With values of responses, it becomes part of the request, because
 * a task has only one `auth`. As in Postman, it replaces a header with the same name.
 */
function authorized(
  written: RequestSpec,
  auth: AuthSpec | null,
  variables: PlainVariables,
  notes: ImportNotes,
): { auth: AuthSpec | null; request: RequestSpec } {
  if (auth === null) return { auth, request: written }
  const name = auth.type === 'api-key' ? variables.resolved(auth.name) : 'Authorization'
  const request = withoutHeaderOf(auth.type === 'api-key' ? { ...auth, name } : auth, written, notes)
  const credentials = credentialsOf(auth)
  const isInQuery = auth.type === 'api-key' && auth.in === 'query'
  // Postman encodes fewer characters of a key than `auth` does, and replaces a parameter of its name.
  if (isInQuery) {
    const key = variables.filled(variables.translated(credentials))
    variables.isExact &&= /^[\w.~-]*$/.test(key) && !request.url.includes(`${name}=`)
  }
  if (!variables.isOfRun(credentials)) return { auth, request }
  const value = variables.translated(credentials)
  if (isInQuery) return { auth: null, request: withParameter(request, name, variables.inUrl(credentials)) }
  const header = auth.type === 'basic' ? basicHeader(value) : auth.type === 'bearer' ? `Bearer ${value}` : value
  variables.isExact &&= header !== null && !isComputed(auth)
  return { auth: null, request: { ...request, headers: { ...request.headers, [name]: header ?? '' } } }
}

function credentialsOf(auth: AuthSpec): string {
  if (isComputed(auth)) return Object.values(auth).join(' ')
  if (auth.type === 'basic') return `${auth.username}:${auth.password}`
  return auth.type === 'bearer' ? auth.token : auth.type === 'api-key' ? auth.value : ''
}
