import stripJsonComments from 'strip-json-comments'
import { BODILESS_IN_POSTMAN, type PostmanOrigin } from '../../../shared/task/code.ts'
import { formPairs } from '../../../shared/task/request/form-text.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import type { RequestBody } from '../request/request-body.ts'
import { wireOf, type CompiledRequest } from '../transport/common/compiled-request.ts'
import { sentLength } from '../transport/common/upload.ts'
import { contentOfType, encodedRequest, movedAddress, refuseBadHeader, withAuthApplied } from './request-parts.ts'
import { withAuthTexts, withBodyTexts, withFormType, withPartTexts } from './request-parts.ts'
import type { Pair, PartsBody, RequestParts, RequestRoute } from './request-parts.ts'
import type { StepRequestParts } from './step-request.ts'

/** Fills in and encodes the requests of a step from Postman. ADR 23 says why `RequestTemplate` cannot. */

export interface EncodedRequest {
  /** With the values of the variables. Only `sent` has the right URL, and the right values of headers. */
  parts: RequestParts
  /** What is sent of the body. */
  body: PartsBody | null
  sent: CompiledRequest
}

/** Replaces the variables in a text. */
type Fill = (text: string) => string

/** A request that was encoded in full. Later ones only exchange its path, the values of its headers, and its body. */
interface Compiled extends EncodedRequest {
  written: RequestParts
  server: Readonly<URL>
  serverText: string
  /** One for each written header. */
  fields: Field[]
  /** The header that `auth` has added. */
  ofAuth: Field | undefined
  /** The Content-Type that the request names. */
  type: string | undefined
  content: RequestBody | null
  hasFixedBody: boolean
  /** The index of Content-Length. */
  lengthAt: number
}

interface Field {
  filled: Pair
  /** Its index among the sent headers. -1 if it is not sent, or if more than this header depends on its value. */
  at: number
  isFixed: boolean
}

const NO_HEADERS: Pair[] = []
const ORIGIN = /^\s*(?:[a-z][a-z\d+.-]*:\/\/)?[^/?#]*/i

export class PostmanEncoder {
  readonly #route: RequestRoute
  readonly #origin: PostmanOrigin
  readonly #prunesBody: boolean
  /** The written request has a body, but no Content-Type. */
  readonly #hasTypeOff: boolean
  #compiled: Compiled | null = null
  #misses = 0

  /** @param hasBody the step is written with one. */
  constructor({ step, route, habits }: Pick<StepRequestParts, 'step' | 'route' | 'habits'>, hasBody: boolean) {
    const { body, headers } = step.request
    this.#route = route
    this.#origin = step.postman!
    this.#prunesBody = habits.prunesBodies && !hasBody
    this.#hasTypeOff = body !== undefined && !formPairs(headers).some(isType)
  }

  /** Throws if the request cannot be sent. @param correctsType see `withFormType`. */
  encode(written: RequestParts, fill: Fill, correctsType: boolean): EncodedRequest {
    const known = correctsType ? null : this.#fromCompiled(written, fill)
    if (known !== null) return known
    const filled = withPartTexts(written, fill)
    const parts = correctsType ? withFormType(withAuthApplied(filled)) : withAuthApplied(filled)
    const body = this.#sentBody(parts.method, parts.body, findHeader(parts.headers, 'content-type'))
    const headers = parts.headers.filter((one) => !isEmpty(body) || !isAdded(one, this.#origin) || !isType(one))
    const sent = encodedRequest({ ...parts, url: this.#withServer(parts.url), headers, body }, this.#route)
    // Compiles anew ever more rarely, because the requests of some steps never fit each other.
    if (!correctsType && Number.isInteger(Math.log2(++this.#misses)))
      this.#compiled = this.#compile(written, filled, { parts, body, sent })
    return { parts, body, sent }
  }

  #compile(written: RequestParts, filled: RequestParts, { parts, body, sent }: EncodedRequest): Compiled | null {
    const names = [written.method, ...written.headers.map(([name]) => name)]
    if (names.some(hasVariable) || sent.signer !== undefined || sent.login !== undefined) return null
    const fieldOf = (pair: Pair, isFixed: boolean): Field => ({
      filled: pair,
      at: isType(pair) ? -1 : sent.headers.indexOf(pair),
      isFixed,
    })
    const ofAuth = parts.headers.find((one) => !filled.headers.includes(one))
    const type = findHeader(parts.headers, 'content-type')
    const server = this.#encodedUrl(parts.url).url!
    let hasFixedBody = true
    withBodyTexts(written.body, (text) => ((hasFixedBody &&= !hasVariable(text)), text))
    return {
      parts,
      body,
      sent,
      written,
      server,
      serverText: serverText(server),
      fields: filled.headers.map((pair, i) => fieldOf(pair, !hasVariable(written.headers[i]![1]))),
      ofAuth: ofAuth && fieldOf(ofAuth, false),
      type,
      content: contentOfType(body, type),
      hasFixedBody,
      lengthAt: sent.headers.findIndex(([name]) => name === 'Content-Length'),
    }
  }

  /** Null if the request differs in more than its values, or if one of these is refused. */
  #fromCompiled(written: RequestParts, fill: Fill): EncodedRequest | null {
    const compiled = this.#compiled
    if (compiled === null) return null
    const { method, auth } = compiled.written
    if (written.method !== method || written.auth?.type !== auth?.type) return null
    try {
      return this.#exchanged(compiled, written, fill)
    } catch {
      return null
    }
  }

  #exchanged(compiled: Compiled, written: RequestParts, fill: Fill): EncodedRequest | null {
    const { method } = written
    const hasSameBody = compiled.hasFixedBody && written.body === compiled.written.body
    const parts = withAuthApplied({
      method,
      url: fill(written.url),
      headers: NO_HEADERS,
      body: hasSameBody ? compiled.parts.body : withBodyTexts(written.body, fill),
      auth: withAuthTexts(written.auth, fill),
    })
    const { url, path } = this.#encodedUrl(parts.url)
    if (url !== compiled.server && (url === null || serverText(url) !== compiled.serverText)) return null
    const headers = exchangedHeaders(compiled, written.headers, parts.headers[0], fill)
    if (headers === null) return null
    let { body, content } = compiled
    if (!hasSameBody) {
      body = this.#sentBody(method, parts.body, compiled.type)
      content = contentOfType(body, compiled.type)
      const isAlike = body?.mode === compiled.body?.mode && isEmpty(body) === isEmpty(compiled.body)
      if (!isAlike || content?.contentType !== compiled.content?.contentType) return null
      if (content !== null) headers[compiled.lengthAt] = ['Content-Length', `${sentLength(content.bytes)}`]
    }
    const sent = { ...compiled.sent }
    sent.path = path ?? '/'
    sent.headers = headers
    sent.body = content?.bytes ?? null
    sent.wire = wireOf(method, sent.path, headers, sent.body)
    parts.headers = compiled.parts.headers
    return { parts, body, sent }
  }

  #withServer(url: string): string {
    const { server } = this.#origin
    return server === undefined ? url : url.replace(ORIGIN, () => server.replace(/\/+$/, ''))
  }

  #encodedUrl(url: string): ReturnType<RequestRoute['encodeUrl']> {
    return this.#route.encodeUrl(movedAddress(this.#withServer(url), this.#route.servers))
  }

  /** An import has applied Postman's rules to the written body. They hold for what scripts and variables make of it too. */
  #sentBody(method: string, body: PartsBody | null, type: string | undefined): PartsBody | null {
    if (this.#prunesBody && BODILESS_IN_POSTMAN.has(method)) return null
    if (body?.mode !== 'raw') return body
    if (type === undefined && this.#hasTypeOff) return { mode: 'file', bytes: Buffer.from(body.raw) }
    if (!/\/[/*]/.test(body.raw)) return body
    const isJson = body.language === 'json' || /^application\/(?:\S+\+)?json/.test(type ?? '')
    return isJson ? { ...body, raw: stripJsonComments(body.raw, { whitespace: false }) } : body
  }
}

/** Null unless they have the names of the compiled ones. Throws for a bad value. */
function exchangedHeaders(compiled: Compiled, written: Pair[], ofAuth: Pair | undefined, fill: Fill): Pair[] | null {
  const { fields } = compiled
  if (written.length !== fields.length || ofAuth?.[0] !== compiled.ofAuth?.filled[0]) return null
  const headers = compiled.sent.headers.slice()
  for (let i = 0; i < fields.length; i++) {
    const [field, pair] = [fields[i]!, written[i]!]
    if (field.isFixed && pair === compiled.written.headers[i]) continue
    if (pair[0] !== field.filled[0] || !exchange(headers, field, fill(pair[1]))) return null
  }
  return ofAuth === undefined || exchange(headers, compiled.ofAuth!, ofAuth[1]) ? headers : null
}

/** Returns false if the header cannot get another value. */
function exchange(headers: Pair[], { filled, at }: Field, value: string): boolean {
  if (at < 0) return value === filled[1]
  refuseBadHeader(filled[0], value)
  headers[at] = [filled[0], value]
  return true
}

function serverText({ username, password, origin }: Readonly<URL>): string {
  return `${username}:${password}@${origin}`
}

function hasVariable(text: string): boolean {
  return text.includes('{{')
}

function isEmpty(body: PartsBody | null): boolean {
  return body === null || (body.mode === 'raw' && body.raw === '')
}

export function isAdded([name]: Pair, { added }: PostmanOrigin): boolean {
  return added?.includes(name) === true
}

export function isType([name]: Pair): boolean {
  return name.toLowerCase() === 'content-type'
}
