import { inspect } from 'node:util'
import type * as Sdk from 'postman-collection'
import { findHeader } from '../../../shared/task/request/header-name.ts'
import { BODY_EXPECTED } from '../request/http-syntax.ts'
import { originText, type CompiledRequest } from '../transport/common/compiled-request.ts'
import { sdk } from './libraries.ts'
import { LiveBody, type BodyOwner } from './live-body.ts'
import { FieldList } from './live-fields.ts'
import { postmanHeaders } from './postman-objects.ts'
import { authOfParts, type Pair, type RequestParts } from './request-parts.ts'
import { sentText, tagOf } from './sent-values.ts'

/** Escapes what a path or a query cannot contain. What a step has built stays as it is. */
export function escapedTarget(text: string): string {
  const [path = '', query] = text.toWellFormed().split(/\?(.*)/s)
  const escaped = path.replace(/[^!-~]+|["#<>`{}]/g, encodeURIComponent)
  return query === undefined ? escaped : `${escaped}?${query.replace(/[^!-~]+|["#<>]/g, encodeURIComponent)}`
}

/** Gives its path and its query as they are sent. */
class LiveUrl extends sdk.Url {
  declare query: FieldList
  readonly #owner: BodyOwner

  constructor(owner: BodyOwner, given: unknown) {
    super(given)
    this.#owner = owner
  }

  override update(given: unknown): void {
    super.update(tagOf(given) === 'Object' && !(given instanceof sdk.Url) ? given : sentText(given, 'the URL'))
    this.query = new FieldList('parameter', this, this.query)
    Object.defineProperty(this.query, 'toString', { value: () => this.getQueryString() })
  }

  override getPath(unresolved?: boolean): string {
    this.#owner.refresh()
    for (const segment of [this.path ?? []].flat()) sentText(segment, 'the path')
    return escapedTarget(super.getPath(unresolved).replaceAll('?', '%3F'))
  }

  override getQueryString(): string {
    this.#owner.refresh()
    return escapedTarget(`?${sdk.QueryParam.unparse(this.query.enabled())}`).slice(1)
  }

  override toString(forceProtocol?: boolean): string {
    this.#owner.refresh()
    return super.toString(forceProtocol)
  }
}

/** What a step has to say about the request that it builds. */
export interface BuiltRequest {
  /** With the values of this moment. The same object as long as they are the same. */
  built(): CompiledRequest
  /** The mode of the body, unless it follows from its bytes. */
  kind: string | undefined
  /** Code does not see the headers that follow from the URL and the body. */
  hasHost: boolean
}

/**
 * The request of a step that is not from Postman: what the step builds at this moment, with the changes of code. Each
 * part is taken apart when code first asks for it, and what code leaves alone keeps its bytes.
 */
export class LiveRequest implements BodyOwner {
  /** `pm.request`. */
  readonly model = new RequestModel(this) as unknown as Sdk.Request
  /** Code has assigned it. */
  hasOwnUrl = false
  readonly #source: BuiltRequest
  #built: CompiledRequest
  /** What code has asked for or assigned. */
  readonly #parts: { method?: string; url?: LiveUrl; headers?: FieldList; body?: LiveBody | undefined } = {}
  /** They let these parts take a new build. */
  readonly #followers: ((before: CompiledRequest | null) => void)[] = []

  constructor(source: BuiltRequest) {
    this.#source = source
    this.#built = source.built()
  }

  refresh(): void {
    const before = this.#built
    this.#built = this.#source.built()
    if (this.#built !== before) for (const follow of this.#followers) follow(before)
  }

  contentType(): string {
    return findHeader(this.#headers(), 'content-type') ?? ''
  }

  get method(): string {
    return this.#parts.method ?? this.#built.method
  }

  set method(given: unknown) {
    this.#parts.method = sentText(given, 'the method').toUpperCase()
  }

  get url(): LiveUrl {
    if (this.#parts.url !== undefined) return this.#parts.url
    const [path, query] = [() => this.#built.path.split('?', 1)[0]!, () => /\?(.*)/s.exec(this.#built.path)?.[1]]
    const url = new LiveUrl(this, originText(this.#built) + path())
    const list = url.query
    const address = (): string => `${url.protocol}://${url.getRemote()}/${String(url.path)}`
    let shown = address()
    this.#follow((before) => {
      list.follow((sdk.QueryParam.parse(query()!) as never[]).map((field) => ({ field })))
      if (before === null || address() !== shown) return
      const { protocol, host, port, path: segments } = new sdk.Url(originText(this.#built) + path())
      Object.assign(url, { protocol, host, port, path: segments })
      shown = address()
    })
    return (this.#parts.url = url)
  }

  set url(given: unknown) {
    this.hasOwnUrl = true
    if (given !== this.#parts.url || given === undefined) this.#parts.url = new LiveUrl(this, given)
  }

  get headers(): FieldList {
    if (this.#parts.headers !== undefined) return this.#parts.headers
    const list = new FieldList('header', this.model)
    this.#follow(() => list.follow(this.#builtHeaders().map(([key, value]) => ({ field: { key, value } }))))
    return (this.#parts.headers = list)
  }

  set headers(given: unknown) {
    if (given !== this.#parts.headers || !given) this.#parts.headers = new FieldList('header', this.model, given)
  }

  /** A POST, PUT or PATCH always has one, as it has a Content-Length. */
  get body(): LiveBody | undefined {
    if ('body' in this.#parts) return this.#parts.body
    if (this.#built.body === null && !BODY_EXPECTED.has(this.method)) return undefined
    const body = new LiveBody(this)
    this.#follow((before) => {
      const { body: bytes, headers } = this.#built
      if (bytes !== null) body.follow(bytes, findHeader(headers, 'content-type') ?? '', this.#source.kind, !before)
    })
    return (this.#parts.body = body)
  }

  set body(given: unknown) {
    if (given !== this.#parts.body || given == null) this.#parts.body = given == null ? undefined : bodyOf(this, given)
  }

  /** The mode of the body that is sent, if code has asked for it. */
  get kind(): string | undefined {
    return 'body' in this.#parts ? this.#parts.body?.mode : this.#source.kind
  }

  asked(): string[] {
    return ['url', 'body', 'headers'].filter((part) => part in this.#parts)
  }

  /** Null if code has changed nothing. */
  changed(): RequestParts | null {
    this.refresh()
    const built = this.#built
    const address = originText(built) + built.path
    const { method, model } = this
    const [url, auth] = [this.#parts.url?.toString() ?? address, authOfParts(model.auth)]
    let [headers, bytes] = [this.#headers(), built.body]
    if ('body' in this.#parts || !('body' in model)) {
      const content = model.body && this.#parts.body?.content(this.contentType())
      const isSame = content ? bytes?.equals(content.bytes) : !bytes?.length
      if (isSame !== true) [headers, bytes] = [withType(headers, content?.contentType), content?.bytes ?? null]
    }
    const shown = this.#builtHeaders()
    const hasSameHeaders =
      headers.length === shown.length &&
      headers.every(([name, text], i) => name === shown[i]![0] && text === shown[i]![1])
    if (hasSameHeaders && method === built.method && url === address && bytes === built.body && !auth) return null
    return { method, url, headers, body: bytes && { mode: 'file', bytes }, auth }
  }

  #follow(follower: (before: CompiledRequest | null) => void): void {
    follower(null)
    this.#followers.push(follower)
  }

  #headers(): Pair[] {
    return this.#parts.headers === undefined ? this.#builtHeaders() : pairsIn(this.#parts.headers)
  }

  #builtHeaders(): Pair[] {
    const { hasHost } = this.#source
    return this.#built.headers.filter(([name]) => !/^content-length$/i.test(name) && (hasHost || name !== 'Host'))
  }
}

/** Postman's `Request`, whose methods all work on the four parts. */
class RequestModel {
  readonly #live: LiveRequest

  /** They are properties of each request, as in Postman, so that code can copy them. */
  static readonly #PARTS = (['url', 'headers', 'method', 'body'] as const).map((name) => {
    const descriptor: PropertyDescriptor & ThisType<RequestModel> = {
      enumerable: true,
      configurable: name === 'body',
      get() {
        this.#live.refresh()
        return this.#live[name]
      },
      set(given: never) {
        this.#live[name] = given
      },
    }
    return [name, descriptor] as const
  })

  constructor(live: LiveRequest) {
    this.#live = live
    for (const [name, descriptor] of RequestModel.#PARTS) Object.defineProperty(this, name, descriptor)
  }

  update({ body, ...others }: Record<string, unknown> = {}): void {
    sdk.Request.prototype.update.call(this, others as never)
    if (body !== undefined) Object.assign(this, { body })
  }

  [inspect.custom](): unknown {
    return sdk.Request.prototype.toJSON.call(this)
  }
}
Object.setPrototypeOf(RequestModel.prototype, sdk.Request.prototype)

const NO_OWNER: BodyOwner = { refresh: () => {}, contentType: () => '' }

function bodyOf(owner: BodyOwner, given: unknown): LiveBody {
  const body = new LiveBody(owner)
  body.update(given)
  return body
}

function pairsIn(list: FieldList): Pair[] {
  return list.enabled().map(({ key, value }) => [key, value as string])
}

/** Adds the type that a body implies. Parts need one with their boundary. */
function withType(headers: Pair[], implied: string | null | undefined): Pair[] {
  const type = findHeader(headers, 'content-type')
  const lacksBoundary = implied?.includes('boundary=') === true && !/^multipart\/.*boundary=/i.test(type ?? '')
  if (implied == null || (type !== undefined && !lacksBoundary)) return headers
  return [...headers.filter(([name]) => !/^content-type$/i.test(name)), ['Content-Type', implied]]
}

/** The argument of `pm.sendRequest`, by the same rules as the `pm.request` of its step. */
export function requestToSend(given: unknown, isOfPostman: boolean): Sdk.Request {
  if (isOfPostman) return given instanceof sdk.Request ? given : new sdk.Request(given as never)
  const isAddress = tagOf(given) !== 'Object' || sdk.Url.isUrl(given)
  const definition = (isAddress ? { url: given } : given) as Record<string, unknown>
  const { url, method, header, headers, body, auth } = definition
  const own = pairsIn(new FieldList('header', definition, header ?? headers))
  const content = body == null ? null : bodyOf(NO_OWNER, body).content(findHeader(own, 'content-type') ?? '')
  return {
    method: sentText(method ?? 'GET', 'the method'),
    url: typeof url === 'string' ? url : new LiveUrl(NO_OWNER, url).toString(),
    headers: postmanHeaders(definition, withType(own, content?.contentType)),
    body: content?.bytes,
    auth,
  } as never
}
