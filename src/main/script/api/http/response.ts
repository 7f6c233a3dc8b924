import { isUtf8 } from 'node:buffer'
import { findHeader } from '../../../../shared/task/request/header-name.ts'
import { PARSE_UTF8, type HtmlSelection, type HttpResponse, type UserContext } from '../../user-context.ts'
import { textOfInvalid, withoutMarks } from '../../body-text.ts'
import { MAX_BODY_MIB, type ScriptReply, type ScriptRequest } from '../../host.ts'
import { allowAssignments, DROP_BODY, LazyFields, MAKE_FIELDS_OWN, REPLY } from '../../lazy-fields.ts'
import { responseCookies, type ResponseCookie } from './cookies.ts'
import { errorCodeOf, errorTextOf, UnsentReply } from './failures.ts'
import type { ResponseType } from '../user/http-settings.ts'
import { encodeForm } from './request-body.ts'
import { MISSING, selectJson } from './select-json.ts'

/** As in k6, the body is an empty array if the request had an invalid URL or invalid parameters. */
type Body = string | ArrayBuffer | never[] | null

/** The result of `http.get()`. Most scripts read few fields, so each field is computed on first use. */
export class Response extends LazyFields implements HttpResponse {
  readonly #user: UserContext
  readonly #request: ScriptRequest
  readonly #reply: ScriptReply
  readonly #type: ResponseType
  #body: Body | undefined
  #headers: Record<string, string> | undefined
  #cookies: Record<string, ResponseCookie[]> | undefined
  #timings: Record<string, number> | undefined
  #json: unknown
  /** What selectors read. The script never gets a part of it, so it cannot change it. */
  #searched: unknown
  /** URL of the last request, after redirects. */
  url: string

  constructor(user: UserContext, request: ScriptRequest, url: string, reply: ScriptReply, type: ResponseType) {
    super()
    this.#user = user
    this.#request = request
    this.#reply = reply
    this.#type = type
    this.url = url
  }

  override [REPLY](): ScriptReply {
    return this.#reply
  }

  get status(): number {
    return this.#reply.status
  }

  get status_text(): string {
    const { status, statusText } = this.#reply
    return status === 0 ? '' : `${status} ${statusText}`
  }

  get proto(): string {
    return this.#reply.status === 0 ? '' : this.#reply.protocol
  }

  get error(): string {
    return errorTextOf(this.#reply)
  }

  get error_code(): number {
    return errorCodeOf(this.#reply)
  }

  get remote_ip(): string {
    return this.#reply.remoteAddress
  }

  get remote_port(): number {
    return this.#reply.remotePort
  }

  get tls_version(): string {
    return this.#reply.tls?.version ?? ''
  }

  get tls_cipher_suite(): string {
    return this.#reply.tls?.cipherSuite ?? ''
  }

  /** Servers are not asked for the status of their certificate. */
  get ocsp(): object {
    const status = this.#reply.tls === undefined ? '' : 'unknown'
    return { produced_at: 0, this_update: 0, next_update: 0, revoked_at: 0, revocation_reason: '', status }
  }

  get headers(): Record<string, string> {
    return (this.#headers ??= joinedHeaders(this.#reply.headers))
  }

  get cookies(): Record<string, ResponseCookie[]> {
    return (this.#cookies ??= responseCookies(this.#reply))
  }

  /** Text or an ArrayBuffer; null without a body, or if the script does not need it. */
  get body(): Body {
    return (this.#body ??= this.#decodedBody())
  }

  set body(body: Body) {
    this.#body = body
  }

  get timings(): Record<string, number> {
    const { blocked, lookingUp, connecting, tlsHandshaking, sending, waiting, receiving, duration } =
      this.#reply.timings
    return (this.#timings ??= {
      duration,
      blocked,
      looking_up: lookingUp,
      connecting,
      tls_handshaking: tlsHandshaking,
      sending,
      waiting,
      receiving,
    })
  }

  /** The original request, before any redirects. */
  get request(): object {
    const { method, url, headers, body } = this.#request
    const cookie = findHeader(headers, 'cookie') ?? ''
    const pairs = cookie === '' ? [] : cookie.split('; ').map((pair) => pair.split(/=(.*)/s))
    return {
      method,
      url,
      headers: Object.fromEntries(headers.map(([name, value]) => [canonicalName(name), [value]])),
      body: body === null ? '' : typeof body === 'string' ? body : Buffer.from(body).toString(),
      cookies: Object.fromEntries(pairs.map(([name = '', value = '']) => [name, [{ name, value, replace: false }]])),
    }
  }

  /** As in k6, the methods also work without their response: `const { json } = response`. */
  get json(): (selector?: string) => unknown {
    return (selector) => (selector === undefined ? this.#wholeJson() : this.#selectJson(String(selector)))
  }

  get html(): (selector?: string) => HtmlSelection {
    return (selector) => this.#html(selector)
  }

  get submitForm(): (options?: FormOptions) => Promise<HttpResponse> {
    return (options) => this.#submitForm(options)
  }

  get clickLink(): (options?: LinkOptions) => Promise<HttpResponse> {
    return (options) => this.#clickLink(options)
  }

  #decodedBody(): Body {
    const body = decodeBody(this.#reply, this.#type)
    if (this.#reply.isCut === true)
      throw new RangeError(`${this.#request.method} ${this.url}: a script cannot read a body above ${MAX_BODY_MIB} MiB`)
    if (typeof body !== 'string' || !body.includes('\ufffd') || isUtf8(this.#reply.body!)) return body
    return textOfInvalid(Buffer.from(this.#reply.body!))
  }

  /** As in k6, each call returns the same value. */
  #wholeJson(): unknown {
    const text = this.#textFor('json()')
    try {
      return (this.#json ??= JSON.parse(text) as unknown)
    } catch (error) {
      const start = text === '' ? 'the body is empty' : (error as Error).message
      throw new Error(`${this.#request.method} ${this.url} returned no JSON (status ${this.status}): ${start}`)
    }
  }

  /** Returns a new value, or undefined if nothing matches. @param selector a GJSON path, such as `items.0.id`. */
  #selectJson(selector: string): unknown {
    const text = this.#textFor('json()')
    try {
      this.#searched ??= JSON.parse(text)
    } catch {
      return undefined
    }
    const value = selectJson(this.#searched, selector)
    return value === MISSING ? undefined : copyOfJson(value)
  }

  #html(selector?: string): HtmlSelection {
    const html = this.#user.use('k6/html')
    // Unless the script has read or replaced the body, it need not be decoded.
    const bytes = this.#body === undefined && hasBody(this.#reply, this.#type) ? this.#reply.utf8Bytes : undefined
    const page =
      bytes === undefined ? html.parseHTML(this.#textFor('html()'), this.url) : html[PARSE_UTF8](bytes, this.url)
    return selector === undefined ? page : page.find(selector)
  }

  /** Sends the form of a page as a browser does. */
  #submitForm(options: FormOptions = {}): Promise<HttpResponse> {
    const { formSelector = 'form', submitSelector = '[type="submit"]', fields, params = null } = options ?? {}
    const form = this.#element(formSelector)
    const method = (form.attr('method') ?? 'GET').toUpperCase()
    const url = new URL(form.attr('action') ?? '', this.url)
    const values = form.serializeObject()
    const submit = form.find(submitSelector)
    const [name, value] = [submit.attr('name'), submit.val()]
    if (name !== undefined && value !== undefined) values[name] = value
    Object.assign(values, fields)
    const http = this.#user.use('k6/http')
    if (method !== 'GET') return http.request(method, url.href, values, params)
    url.search = encodeForm(Object.entries<unknown>(values).map(([field, given]) => [field, String(given)]))
    return http.request('GET', url.href, null, params)
  }

  #clickLink(options: LinkOptions = {}): Promise<HttpResponse> {
    const { selector = 'a[href]', params = null } = options ?? {}
    const target = this.#element(selector).attr('href')
    if (target === undefined) throw new Error(`The element "${selector}" on ${this.url} has no href.`)
    return this.#user.use('k6/http').request('GET', new URL(target, this.url).href, null, params)
  }

  /** The fields as k6 has them, for JSON.stringify() and console.log(). */
  toJSON(): object {
    const { remote_ip, remote_port, url, status, status_text, proto, headers, cookies, body, timings } = this
    const { tls_version, tls_cipher_suite, ocsp, error, error_code, request } = this
    const fields = { remote_ip, remote_port, url, status, status_text, proto, headers, cookies, body, timings }
    return { ...fields, tls_version, tls_cipher_suite, ocsp, error, error_code, request }
  }

  /** Makes all fields and methods ordinary properties, so that `{ ...response }` copies them as in k6. */
  [MAKE_FIELDS_OWN](): void {
    // Skip a proxy of a response, and a response that is already converted or frozen.
    if (!(#reply in this) || Object.hasOwn(this, 'status') || !Object.isExtensible(this)) return
    const { url } = this
    // Remove `url` and add it again below, so that the fields have the same order as in k6.
    Reflect.deleteProperty(this, 'url')
    const methods = (['clickLink', 'html', 'json', 'submitForm'] as const).map((name) => [name, this[name]] as const)
    for (const [name, value] of [...Object.entries({ ...this.toJSON(), url }), ...methods] as [string, unknown][])
      Object.defineProperty(this, name, { value, enumerable: true, writable: true, configurable: true })
  }

  override [DROP_BODY](): void {
    this.#reply.dropBody?.()
  }

  #element(selector: string): HtmlSelection {
    const found = this.html(selector)
    if (found.size() === 0) throw new Error(`There is no element "${selector}" on ${this.url}.`)
    return found
  }

  #textFor(method: string): string {
    const { body } = this
    if (body === null || Array.isArray(body)) {
      const reason = this.error !== '' ? this.error : 'it was not read, or the server sent none'
      throw new Error(`${method} needs a body, but ${this.#request.method} ${this.url} has none: ${reason}.`)
    }
    return typeof body === 'string' ? withoutMarks(body) : Buffer.from(body).toString()
  }
}

allowAssignments(Response.prototype)

interface FormOptions {
  formSelector?: string
  submitSelector?: string
  fields?: Record<string, unknown>
  params?: unknown
}

interface LinkOptions {
  selector?: string
  params?: unknown
}

/** Several times faster than `structuredClone()`. */
function copyOfJson(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(copyOfJson)
  const copy: Record<string, unknown> = { ...value }
  for (const name in copy) if (typeof copy[name] === 'object') copy[name] = copyOfJson(copy[name])
  return copy
}

function hasBody({ status }: ScriptReply, type: ResponseType): boolean {
  return type !== 'none' && status !== 204 && status !== 304
}

function decodeBody(reply: ScriptReply, type: ResponseType): Body {
  if (reply instanceof UnsentReply && reply.hasInvalidArguments) return []
  if (!hasBody(reply, type)) return null
  const body = (type === 'text' ? reply.text : undefined) ?? reply.body
  if (body === null || typeof body === 'string') return body
  if (type === 'text') return Buffer.from(body.buffer, body.byteOffset, body.byteLength).toString()
  return new Uint8Array(body).buffer
}

/** Headers by name; several with one name are joined. */
export function joinedHeaders(headers: ScriptReply['headers']): Record<string, string> {
  const joined: Record<string, string> = {}
  for (const [name, value] of headers) {
    const key = canonicalName(name)
    joined[key] = Object.hasOwn(joined, key) ? `${joined[key]}, ${value}` : value
  }
  return joined
}

const canonicalNames = new Map<string, string>()

/** Capitalizes a header name as k6 does: `content-type` becomes `Content-Type`. */
function canonicalName(name: string): string {
  const known = canonicalNames.get(name)
  if (known !== undefined) return known
  const canonical = name.toLowerCase().replace(/(^|-)[a-z]/g, (letter) => letter.toUpperCase())
  if (canonicalNames.size < 1000) canonicalNames.set(name, canonical)
  return canonical
}
