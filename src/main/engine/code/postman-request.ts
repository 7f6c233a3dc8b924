import type * as Sdk from 'postman-collection'
import { msg } from '../../../shared/messages/en/code.ts'
import { isGivenHeader, type PostmanOrigin } from '../../../shared/task/code.ts'
import { formPairs } from '../../../shared/task/request/form-text.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { AuthSpec, RequestSpec } from '../../../shared/task/task.ts'
import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Flight } from '../iteration/state/flight.ts'
import { isAdded, isType, PostmanEncoder, type EncodedRequest } from './postman-encoder.ts'
import { partsOfRequest, postmanRequest, withPartTexts } from './request-parts.ts'
import type { Pair, PartsAuth, PartsBody, RequestParts } from './request-parts.ts'
import { sharedRequest, SimpleRequest, type SharedRequest } from './simple-request.ts'
import type { StepRequest, StepRequestParts } from './step-request.ts'
import { compilePlainText } from './task-variables.ts'
import type { VariableScope } from './variable-scopes.ts'

export function compilePostmanRequest(parts: StepRequestParts): (flight: Flight) => StepRequest {
  const { step, habits, warn } = parts
  const origin = step.postman!
  let last: { written: RequestParts; shared: SharedRequest } | undefined
  const modelOf = (request: RequestParts): Model => {
    if (!parts.isUsedSimply) return postmanRequest(withoutAdded(request, origin))
    if (last?.written !== request) last = { written: request, shared: sharedRequest(withoutAdded(request, origin)) }
    return new SimpleRequest(last.shared)
  }
  const encoder = new PostmanEncoder(parts, writtenBody(step.request) !== null)
  const ofStep = { origin, habits, warn, encoder, written: compileWritten(parts), modelOf }
  return (flight) => new PostmanRequest(ofStep, flight)
}

type Model = Sdk.Request | SimpleRequest

function withoutAdded(written: RequestParts, origin: PostmanOrigin): RequestParts {
  return { ...written, headers: written.headers.filter((one) => !isAdded(one, origin)) }
}

/** What all executions of a step have in common. */
interface PostmanStep extends Pick<StepRequestParts, 'habits' | 'warn'> {
  origin: PostmanOrigin
  encoder: PostmanEncoder
  written: (flight: Flight) => RequestParts
  /** Makes the `pm.request` of the scripts before a request. */
  modelOf: (written: RequestParts) => Model
}

/** A request of Postman. Code sees it with `{{name}}`, and the variables are replaced when the scripts have ended. */
class PostmanRequest implements StepRequest {
  readonly #step: PostmanStep
  readonly #flight: Flight
  /** What the model was made from. */
  #parts: RequestParts | null = null
  /** Set once the request is sent. Few scripts look at it then. */
  #encoded: EncodedRequest | null = null
  #model: Model | null = null

  constructor(step: PostmanStep, flight: Flight) {
    this.#step = step
    this.#flight = flight
  }

  get model(): Sdk.Request {
    this.#model ??=
      this.#encoded === null
        ? this.#step.modelOf((this.#parts = this.#step.written(this.#flight)))
        : postmanRequest((this.#parts = shownParts(this.#encoded)))
    return this.#model as Sdk.Request
  }

  finish(variables: VariableScope): CompiledRequest {
    const { origin, encoder, warn } = this.#step
    const written = this.#model === null ? this.#step.written(this.#flight) : this.#parts!
    const changed = this.#model === null ? written : this.#changed(this.#model, written)
    const encoded = encoder.encode(changed, (text) => variables.replaceIn(text), this.#hasNewFormType(changed))
    if (origin.given !== undefined)
      for (const name of origin.given)
        if (!isSentAsWritten(name, written, encoded.sent)) warn(msg('code.givenHeaderChanged', { name }))
    this.#model = null
    this.#encoded = encoded
    return encoded.sent
  }

  responded(): void {}

  /** The import has corrected the written type, unless the request forbids that. */
  #hasNewFormType({ headers, body }: RequestParts): boolean {
    if (this.#model === null || body?.mode !== 'urlencoded' || !this.#step.habits.correctsFormType) return false
    const written = this.#parts!
    const hasSameType = findHeader(headers, 'content-type') === findHeader(written.headers, 'content-type')
    return !hasSameType || body.mode !== written.body?.mode
  }

  /** The request after the scripts, with the headers that Postman adds only then. */
  #changed(model: Model, written: RequestParts): RequestParts {
    const parts = model instanceof SimpleRequest ? model.parts() : partsOfRequest(model, written.body)
    const { origin } = this.#step
    if (origin.added === undefined) return parts
    const kindOf = ({ body }: RequestParts): unknown => (body?.mode === 'raw' && body.language) || body?.mode
    const hasSameType = kindOf(parts) === kindOf(written)
    const added = written.headers.filter(
      (one) =>
        isAdded(one, origin) &&
        findHeader(parts.headers, one[0].toLowerCase()) === undefined &&
        (hasSameType || !isType(one)),
    )
    return { ...parts, headers: [...parts.headers, ...added] }
  }
}

/** The request as code sees it after it was sent. */
function shownParts({ parts, sent, body }: EncodedRequest): RequestParts {
  // Not Host and Content-Length, which would be wrong in a changed copy that a script sends.
  // newman does not show the type of a form either.
  const added = body?.mode === 'urlencoded' ? ['Host', 'Content-Type'] : ['Host']
  const headers = sent.headers.filter(
    ([name]) => name !== 'Content-Length' && (!added.includes(name) || parts.headers.some(([own]) => own === name)),
  )
  return { ...parts, url: originText(sent) + sent.path, headers }
}

/** Any text can stand for a variable, since some have a new value each time. */
function isSentAsWritten(name: string, written: RequestParts, sent: CompiledRequest): boolean {
  const wanted = name.toLowerCase()
  if (wanted === 'authorization' && sent.signer !== undefined) return false
  const valuesIn = (headers: readonly Pair[]): string[] =>
    headers.flatMap(([one, value]) => (one.toLowerCase() === wanted ? value : []))
  const [given, values] = [valuesIn(written.headers), valuesIn(sent.headers)]
  const fits = (text: string, i: number): boolean => {
    const [variable] = /\{\{.*\}\}/.exec(text) ?? []
    if (variable === undefined) return values[i] === text
    const [start = '', end = ''] = text.split(variable)
    return values[i]!.startsWith(start) && values[i]!.endsWith(end)
  }
  return given.length === values.length && given.every(fits)
}

/** Returns the request of a step in Postman's syntax. It is the same object while its values stay, so nobody may change it. */
function compileWritten(ofStep: StepRequestParts): (flight: Flight) => RequestParts {
  const { step, sources, requests } = ofStep
  const auth = ofStep.auth && isGivenHeader(step, headerOfAuth(ofStep.auth)) ? undefined : ofStep.auth
  const { method, url, headers } = step.request
  const { base, body: kind } = step.postman!
  const hasBase = base !== undefined && url.startsWith(base.url)
  const body = writtenBody(step.request)
  const written: RequestParts = {
    method,
    url: hasBase ? url.slice(base.url.length) : url,
    headers: formPairs(headers),
    body: body ?? null,
    auth: step.auth === 'none' ? { type: 'noauth', values: {} } : auth === undefined ? null : writtenAuth(auth),
  }
  const texts = new Map<string, (n: number) => string>()
  const places: string[] = []
  withPartTexts(written, (text) => {
    if (!text.includes('{{')) return text
    texts.set(text, compilePlainText(text, { ...sources, seed: sources.seed + texts.size }))
    places.push(text)
    return text
  })
  const fillers = places.map((text) => texts.get(text)!)
  const partsWith = (values: readonly string[], token: string, leftOut: readonly (string | null)[]): RequestParts => {
    let place = 0
    const parts = withPartTexts(written, (text) => (texts.has(text) ? values[place++]! : text))
    if (hasBase) parts.url = base.text + parts.url
    if (auth?.type === 'oauth2') parts.auth = { type: 'bearer', values: { token } }
    if (leftOut.includes(null)) parts.auth = null
    if (leftOut.length > 0) parts.headers = parts.headers.filter(([name]) => !leftOut.includes(name))
    return body === undefined || kind === undefined ? parts : { ...parts, body: bodyOfKind(kind, parts.body) }
  }
  let last: { values: string[]; token: string; leftOut: readonly (string | null)[]; parts: RequestParts } | undefined
  return (flight) => {
    requests.enter(flight)
    const values = fillers.map((fill) => fill(flight.n))
    const token = auth?.type === 'oauth2' ? (sources.token?.() ?? '') : ''
    const leftOut = requests.leftOut(flight)
    if (last?.token !== token || !isSameList(last.values, values) || !isSameList(last.leftOut, leftOut))
      last = { values, token, leftOut, parts: partsWith(values, token, leftOut) }
    const { parts } = last
    if (body !== undefined) return parts
    const built = requests.builtFor(flight)
    const type = built.headers.filter(
      ([name]) => name === 'Content-Type' && !parts.headers.some(([own]) => /^content-type$/i.test(own)),
    )
    return { ...parts, headers: [...parts.headers, ...type], body: built.body && { mode: 'file', bytes: built.body } }
  }
}

function isSameList<T>(one: readonly T[], other: readonly T[]): boolean {
  return one.length === other.length && one.every((item, i) => item === other[i])
}

function headerOfAuth(auth: AuthSpec): string | null {
  return auth.type !== 'api-key' ? 'Authorization' : auth.in === 'query' ? null : auth.name
}

const JSON_TEXT = String.raw`"(?:[^"\\]|\\.)*"`
const GRAPHQL = new RegExp(
  `^\\{"query":(${JSON_TEXT})(?:,"variables":(.*?))?(?:,"operationName":(${JSON_TEXT}))?\\}$`,
  's',
)

/** Takes a text apart again, so that each value of a variable is encoded for its place. */
function bodyOfKind(kind: NonNullable<PostmanOrigin['body']>, body: PartsBody | null): PartsBody | null {
  if (body !== null && body.mode !== 'raw') return body
  const raw = body?.raw ?? ''
  if (kind === 'urlencoded') return { mode: kind, fields: [...new URLSearchParams(raw)] }
  if (kind !== 'graphql') return { mode: 'raw', raw, language: kind }
  const [, query, variables = '', name] = GRAPHQL.exec(raw) ?? []
  if (query === undefined) return body
  const operation = name === undefined ? {} : { operationName: JSON.parse(name) as string }
  return { mode: kind, graphql: { query: JSON.parse(query) as string, ...operation, variables } }
}

/** Undefined for a body that is no text, and so is built like that of any step. */
function writtenBody({
  body,
  form,
  multipart,
  bodyBase64,
  bodyFile,
  upload,
}: RequestSpec): PartsBody | null | undefined {
  if (body !== undefined) return { mode: 'raw', raw: body }
  if (form !== undefined) return { mode: 'urlencoded', fields: formPairs(form) }
  if (multipart !== undefined)
    return multipart.some(({ file }) => file !== undefined) ? undefined : { mode: 'formdata', parts: multipart }
  return (bodyBase64 ?? bodyFile ?? upload) === undefined ? null : undefined
}

function writtenAuth(auth: AuthSpec): PartsAuth | null {
  switch (auth.type) {
    case 'basic':
      return { type: 'basic', values: { username: auth.username, password: auth.password } }
    case 'bearer':
      return { type: 'bearer', values: { token: auth.token } }
    case 'api-key':
      return { type: 'apikey', values: { key: auth.name, value: auth.value, in: auth.in } }
    case 'aws': {
      const { accessKeyId: accessKey, secretAccessKey: secretKey, sessionToken = '', region, service } = auth
      return { type: 'awsv4', values: { accessKey, secretKey, sessionToken, region, service } }
    }
    case 'digest':
    case 'ntlm': {
      const { type, ...values } = auth
      return { type, values }
    }
    case 'oauth2':
      return null
  }
}
