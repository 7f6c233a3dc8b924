import { isUtf8 } from 'node:buffer'
import type * as Sdk from 'postman-collection'
import stripJsonComments from 'strip-json-comments'
import { BODILESS_IN_POSTMAN, type PostmanOrigin } from '../../../../shared/task/code.ts'
import { findHeader } from '../../../../shared/task/request/header-name.ts'
import type { AuthSpec, RequestSpec, StepSpec } from '../../../../shared/task/task.ts'
import type { ValueSources } from '../../request/variables.ts'
import { originText, type CompiledRequest } from '../../transport/common/compiled-request.ts'
import type { Iteration } from '../iteration.ts'
import type { StepRequests } from '../step-requests.ts'
import { encodedRequest, partsOfRequest, postmanRequest, withAuthApplied, withPartTexts } from './request-parts.ts'
import type { Pair, PartsAuth, PartsBody, RequestParts, RequestRoute } from './request-parts.ts'
import { compilePlainText } from './user-variables.ts'
import type { VariableScope } from './variable-scopes.ts'

/** The request of one execution of a step, as code sees and changes it. */
export interface StepRequest {
  /** `pm.request`, made when code first asks for it. After {@link finish}, it shows what was sent. */
  readonly model: Sdk.Request
  /** Called after the last script before the request. Null: the step sends its usual request. Throws for a bad one. */
  finish(variables: VariableScope): CompiledRequest | null
  /** Called with the response. @param sent stays valid. */
  responded(sent: () => CompiledRequest): void
}

export interface StepRequestParts {
  step: StepSpec
  /** That of the step, or else of the task. */
  auth: AuthSpec | undefined
  sources: ValueSources
  requests: StepRequests
  route: RequestRoute
}

export function compileStepRequest(parts: StepRequestParts): (iteration: Iteration) => StepRequest {
  if (parts.step.postman === undefined) return (iteration) => new FilledRequest(parts, iteration)
  const written = compileWritten(parts)
  return (iteration) => new PostmanRequest(parts, () => written(iteration))
}

/**
 * The request of an ordinary step. Code sees it with its variables filled in, so what it signs is what is sent. Only if it
 * then sets a value that the request uses, such as the signature, are the parts that it has not changed filled in again.
 */
class FilledRequest implements StepRequest {
  readonly #parts: StepRequestParts
  readonly #iteration: Iteration
  #build: () => CompiledRequest
  #shown: { model: Sdk.Request; parts: RequestParts; body: PartsBody | null } | null = null

  constructor(parts: StepRequestParts, iteration: Iteration) {
    this.#parts = parts
    this.#iteration = iteration
    this.#build = () => parts.requests.builtFor(iteration)
  }

  get model(): Sdk.Request {
    if (this.#shown !== null) return this.#shown.model
    const built = partsOfBuilt(this.#build(), this.#parts.step.request)
    const model = postmanRequest(built)
    this.#shown = { model, parts: partsOfRequest(model, built.body), body: built.body }
    return model
  }

  finish(): CompiledRequest | null {
    if (this.#shown === null) return null
    const { model, parts: before, body } = this.#shown
    const after = partsOfRequest(model, body)
    const built = this.#build()
    const isSame = (part: keyof RequestParts): boolean =>
      before[part] === after[part] || JSON.stringify(before[part]) === JSON.stringify(after[part])
    const same = { url: isSame('url'), body: isSame('body') }
    if (same.url && same.body && isSame('headers') && isSame('method') && after.auth === null)
      return built.message === null ? built : null
    if (built.message !== null) throw new Error('code cannot change the request of a WebSocket; set a variable instead')
    const again = partsOfBuilt(built, this.#parts.step.request)
    const merged: RequestParts = {
      ...after,
      url: same.url ? again.url : after.url,
      headers: mergedHeaders(before.headers, after.headers, again.headers),
      body: same.body ? built.body && { mode: 'file', bytes: built.body } : after.body,
    }
    // An environment has moved the URL of the step already.
    const isMoved = merged.url.startsWith(`${originText(built)}/`)
    return encodedRequest(withAuthApplied(merged), { ...this.#parts.route, ...(isMoved && { servers: [] }) })
  }

  responded(sent: () => CompiledRequest): void {
    const { own } = this.#iteration
    this.#shown = null
    this.#build = own === null ? sent : () => own
  }
}

/** The headers that code has left as they were get their new values. */
function mergedHeaders(before: readonly Pair[], after: readonly Pair[], again: readonly Pair[]): Pair[] {
  const kept = after.map((header): Pair => {
    const at = before.findIndex(([name, value]) => name === header[0] && value === header[1])
    const nth = before.slice(0, at).filter(([name]) => name === header[0]).length
    return at < 0 ? header : (again.filter(([name]) => name === header[0])[nth] ?? header)
  })
  const isNew = ([name]: Pair): boolean =>
    ![...before, ...after].some(([one]) => one.toLowerCase() === name.toLowerCase())
  return [...kept, ...again.filter(isNew)]
}

/** Leaves out the headers that follow from the URL and the body. */
function partsOfBuilt(built: CompiledRequest, written: RequestSpec): RequestParts {
  const { method, path, body } = built
  const hasHost = Object.keys(written.headers).some((name) => name.toLowerCase() === 'host')
  const headers = built.headers.filter(([name]) => !/^content-length$/i.test(name) && (hasHost || name !== 'Host'))
  const shown = (bytes: Buffer): PartsBody => {
    if (written.form !== undefined) return { mode: 'urlencoded', fields: [...new URLSearchParams(bytes.toString())] }
    const isText = written.upload === undefined && written.multipart === undefined && isUtf8(bytes)
    return isText ? { mode: 'raw', raw: bytes.toString() } : { mode: 'file', bytes }
  }
  return { method, url: originText(built) + path, headers, body: body && shown(body), auth: null }
}

/** A request of Postman. Code sees it with `{{name}}`, and the variables are replaced when the scripts have ended. */
class PostmanRequest implements StepRequest {
  readonly #route: RequestRoute
  readonly #server: string | undefined
  readonly #request: RequestSpec
  readonly #written: () => RequestParts
  #parts: RequestParts | null = null
  #model: Sdk.Request | null = null

  constructor({ route, step }: StepRequestParts, written: () => RequestParts) {
    this.#route = route
    this.#server = step.postman?.server?.replace(/\/+$/, '')
    this.#request = step.request
    this.#written = written
  }

  get model(): Sdk.Request {
    return (this.#model ??= postmanRequest((this.#parts ??= this.#written())))
  }

  finish(variables: VariableScope): CompiledRequest {
    const parts = this.#model === null ? this.#written() : partsOfRequest(this.#model, this.#parts!.body)
    if (this.#model !== null) parts.headers = withoutReplacedDefaults(parts.headers, this.#parts!.headers)
    this.#model = null
    this.#parts = withAuthApplied(withPartTexts(parts, (text) => variables.replaceIn(text)))
    const server = this.#server
    if (server !== undefined)
      this.#parts.url = this.#parts.url.replace(/^\s*(?:[a-z][a-z\d+.-]*:\/\/)?[^/?#]*/i, () => server)
    const encoded = encodedRequest({ ...this.#parts, body: sentBody(this.#parts, this.#request) }, this.#route)
    // Not Host and Content-Length, which would be wrong in a changed copy that a script sends.
    this.#parts.headers = encoded.headers.filter(
      ([name]) => name !== 'Content-Length' && (name !== 'Host' || parts.headers.some(([own]) => own === name)),
    )
    return encoded
  }

  responded(): void {}
}

/** An import has applied Postman's rules to the written body. They hold for what scripts and variables make of it too. */
function sentBody({ method, headers, body }: RequestParts, written: RequestSpec): PartsBody | null {
  if (BODILESS_IN_POSTMAN.has(method) && writtenBody(written) === null) return null
  if (body?.mode !== 'raw') return body
  const type = findHeader(headers, 'content-type')
  const isTypeOff = written.body !== undefined && findHeader(pairsOf(written.headers), 'content-type') === undefined
  if (type === undefined && isTypeOff) return { mode: 'file', bytes: Buffer.from(body.raw) }
  const isJson = body.language === 'json' || /^application\/(?:\S+\+)?json/.test(type ?? '')
  return isJson && /\/[/*]/.test(body.raw) ? { ...body, raw: stripJsonComments(body.raw, { whitespace: false }) } : body
}

/** Postman adds these headers only after the scripts, and only if they have not. An import has written them already. */
function withoutReplacedDefaults(headers: readonly Pair[], written: readonly Pair[]): Pair[] {
  const count = (all: readonly Pair[], name: string): number => all.filter(([one]) => one.toLowerCase() === name).length
  const replaced = ['content-type', 'accept-encoding']
    .filter((name) => count(written, name) === 1 && count(headers, name) > 1)
    .map((name) => headers.findIndex(([one]) => one.toLowerCase() === name))
  return headers.filter((_, i) => !replaced.includes(i))
}

/** Returns the request of a step in Postman's syntax. */
function compileWritten({ step, auth, sources, requests }: StepRequestParts): (iteration: Iteration) => RequestParts {
  const { method, url, headers } = step.request
  const { base, body: kind } = step.postman!
  const hasBase = base !== undefined && url.startsWith(base.url)
  const body = writtenBody(step.request)
  const written: RequestParts = {
    method,
    url: hasBase ? url.slice(base.url.length) : url,
    headers: pairsOf(headers),
    body: body ?? null,
    auth: auth === undefined ? null : writtenAuth(auth),
  }
  const texts = new Map<string, (n: number) => string>()
  withPartTexts(written, (text) => {
    if (text.includes('{{')) texts.set(text, compilePlainText(text, { ...sources, seed: sources.seed + texts.size }))
    return text
  })
  return (iteration) => {
    requests.enter(iteration)
    const parts = withPartTexts(written, (text) => texts.get(text)?.(iteration.n) ?? text)
    if (hasBase) parts.url = base.text + parts.url
    if (auth?.type === 'oauth2') parts.auth = { type: 'bearer', values: { token: sources.token?.() ?? '' } }
    const leftOut = requests.leftOut(iteration)
    if (leftOut.includes(null)) parts.auth = null
    if (leftOut.length > 0) parts.headers = parts.headers.filter(([name]) => !leftOut.includes(name))
    if (body !== undefined) return kind === undefined ? parts : { ...parts, body: bodyOfKind(kind, parts.body) }
    const built = requests.builtFor(iteration)
    const type = built.headers.filter(
      ([name]) => name === 'Content-Type' && !parts.headers.some(([own]) => /^content-type$/i.test(own)),
    )
    return { ...parts, headers: [...parts.headers, ...type], body: built.body && { mode: 'file', bytes: built.body } }
  }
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

function pairsOf(fields: RequestSpec['headers']): Pair[] {
  return Object.entries(fields).flatMap(([name, value]) => [value].flat().map((one): Pair => [name, one]))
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
  if (form !== undefined) return { mode: 'urlencoded', fields: pairsOf(form) }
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
    case 'oauth2':
      return null
  }
}
