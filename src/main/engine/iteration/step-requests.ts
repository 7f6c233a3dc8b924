import { binary, utf8Of } from '../request/variable-places.ts'
import { wireOf } from '../transport/common/compiled-request.ts'
import type { RequestSource, CompiledRequest, GrpcCall, Login, Origin } from '../transport/common/compiled-request.ts'
import type { CompiledStep } from './compile-steps.ts'
import type { Cookie, CookieJar } from '../../../shared/cookies.ts'
import type { RequestVariant } from './state/optional-parts.ts'
import type { Iteration } from './state/iteration.ts'
import { streamPlanFor } from '../transport/streams/stream-reader.ts'
import { storeStepCookies } from './step-cookies.ts'
import { linkedRequest, otherServerOf } from './targets/step-links.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'

/**
 * Builds the request for an iteration's current step, with its extracted values and cookies. The caller identifies the
 * iteration by its slot number. Only one request is built at a time, so a single field can hold the iteration from
 * which variables get their values.
 */
export class StepRequests implements RequestSource {
  /** Set before the first request is built. */
  steps: readonly CompiledStep[] = []
  readonly #iterations: readonly Iteration[]
  /** Converts `performance.now()` to the time of day; fixed, so that all steps of an iteration get the same time. */
  readonly #origin = Math.round(Date.now() - performance.now())
  #present: Iteration | null = null
  /** The places that the request being built has read, while code watches it. */
  #read: number[] | null = null

  constructor(iterations: readonly Iteration[]) {
    this.#iterations = iterations
  }

  /** An extracted value of the iteration whose request is being built. */
  presentValue(place: number): string {
    this.#read?.push(place)
    const text = this.#present?.values.get(place) ?? ''
    const sent = this.#present?.attempts?.values
    if (sent == null) return text
    if (!sent.has(place)) sent.set(place, text)
    return sent.get(place)!
  }

  get present(): Iteration | null {
    return this.#present
  }

  roundOf(data: string): number {
    return this.#present?.roundOf(data) ?? 0
  }

  /** When an iteration was due, ms since 1970. By default the one whose request is being built. */
  startedAt(iteration = this.#present): number {
    return this.#origin + Math.floor(iteration?.dueAt ?? performance.now())
  }

  /** The number that seeds the random values of the request being built. */
  seedNumber(): number {
    return this.#present?.seedNumber ?? 0
  }

  /** Lets variables take their values from this iteration, also while none of its requests is being built. */
  enter(iteration: Iteration): void {
    this.#present = iteration
  }

  /** A time or a UUID of the request being built. It is new each time, unless code has seen the request or it is a retry. */
  generated<T>(key: unknown, generate: () => T): T {
    const known = this.#present?.generated
    if (known == null) return generate()
    if (!known.has(key)) known.set(key, generate())
    return known.get(key) as T
  }

  /** The request of the step for its code, or for another server. It lacks cookies and signature. */
  builtFor(iteration: Iteration): CompiledRequest {
    this.#present = iteration
    iteration.generated ??= new Map()
    const { request } = this.#stepOf(iteration)
    const { n, step } = iteration
    const filled = request.source?.unsignedFor?.(n) ?? request.source?.requestFor(n) ?? request
    const built = this.steps[step]!.server?.moved(filled, n) ?? filled
    const server = this.linkedServer(iteration)
    return (server === null ? null : linkedRequest(built, server)) ?? built
  }

  /** The other server that the link in the URL of the step names, if there is one. */
  linkedServer(iteration: Iteration): string | null {
    const { link, movedServers } = this.steps[iteration.step]!
    return link === undefined ? null : otherServerOf(iteration.values.get(link), this.homeOf(iteration), movedServers)
  }

  /** The step's own server. Its host is `NO_SERVER` if the values of the iteration give none. */
  homeOf(iteration: Iteration): Origin {
    this.#present = iteration
    const { server, request } = this.steps[iteration.step]!
    return server?.originOf(request, iteration.n) ?? request
  }

  /** The headers, and null for `auth`, that the step does not send yet. */
  leftOut(iteration: Iteration): readonly (string | null)[] {
    return this.#stepOf(iteration).leftOut ?? []
  }

  /** {@link builtFor}, and whether a value that the request uses has changed since. */
  watched(iteration: Iteration): { request: CompiledRequest; isStale: () => boolean } {
    const read: number[] = (this.#read = [])
    let request
    try {
      request = this.builtFor(iteration)
    } finally {
      this.#read = null
    }
    const { step, n } = iteration
    const variant = this.#stepOf(iteration)
    const texts = read.map((place) => this.presentValue(place))
    const isStale = (): boolean => {
      // Code may keep a request beyond its step.
      if (iteration.step !== step || iteration.n !== n) return false
      this.#present = iteration
      return this.#stepOf(iteration) !== variant || read.some((place, i) => this.presentValue(place) !== texts[i])
    }
    return { request, isStale }
  }

  textFor(slot: number): string {
    const iteration = this.#enter(slot)
    if (iteration.file !== null || iteration.redirect !== null || iteration.own !== null)
      return this.requestFor(slot).wire.toString('latin1')
    const step = this.#stepOf(iteration)
    const { request } = step
    const text = request.source === undefined ? step.text : request.source.textFor(iteration.n)
    iteration.text = text
    const pathAt = request.method.length + 1
    iteration.path = text.slice(pathAt, text.indexOf(' ', pathAt))
    const cookies = cookiesFor(iteration, request)
    return cookies === '' ? text : withCookies(text, request, cookies)
  }

  requestFor(slot: number): CompiledRequest {
    const iteration = this.#enter(slot)
    const { request } = this.#stepOf(iteration)
    const other = iteration.redirect ?? iteration.own ?? iteration.file?.request
    const own = other ?? request.source?.requestFor(iteration.n) ?? request
    iteration.request = own
    iteration.path = own.path
    const cookies = cookiesFor(iteration, own)
    const signed = other?.signer?.headersFor(own, iteration.n)
    if (cookies === '' && signed === undefined) return own
    const headers = cookies === '' ? signed! : headersWith(signed ?? own.headers, utf8Of(cookies))
    return { ...own, headers, wire: wireOf(own.method, own.path, headers, own.body) }
  }

  loginFor(slot: number): Login | undefined {
    const iteration = this.#enter(slot)
    const { redirect, own, file, n } = iteration
    const { request } = this.#stepOf(iteration)
    // Redirects and files have the login of the complete request, even if the step was sent without it.
    if (own === null && this.leftOut(iteration).includes(null)) return undefined
    return (redirect ?? own ?? file?.request ?? request).login?.(n)
  }

  cookiesAfter(slot: number, head: string): string | undefined {
    const iteration = this.#iterations[slot]!
    if (!storeStepCookies(iteration, this.steps[iteration.step]!, head)) return undefined
    const sent = iteration.sentRequest(this.#stepOf(iteration).request)
    const cookies = [binary(findHeader(sent.headers, 'cookie') ?? ''), cookiesFor(iteration, sent)]
    return cookies.filter((one) => one !== '').join('; ')
  }

  get streamFor(): RequestSource['streamFor'] {
    if (this.steps.every(({ request }) => request.stream === undefined)) return undefined
    return (slot) => {
      const iteration = this.#enter(slot)
      const { stream } = this.#stepOf(iteration).request
      return stream === undefined || (iteration.file ?? iteration.ofCode) !== null
        ? undefined
        : streamPlanFor(stream, iteration.n)
    }
  }

  callFor(slot: number): GrpcCall {
    return this.steps[this.#iterations[slot]!.step]!.request.grpc!
  }

  isHead(slot: number): boolean {
    const iteration = this.#iterations[slot]!
    return (
      (iteration.redirect ?? iteration.own ?? iteration.file?.request ?? this.#stepOf(iteration).request).method ===
      'HEAD'
    )
  }

  payloadFor(slot: number): Buffer {
    const iteration = this.#enter(slot)
    const { message, source } = this.#stepOf(iteration).request
    return (message?.binary === false ? source?.payloadFor(iteration.n) : null) ?? message?.payload ?? Buffer.alloc(0)
  }

  /** The path of the step's request, if it is known without building that. */
  fixedPathFor(iteration: Iteration): string | undefined {
    if ((iteration.redirect ?? iteration.own) !== null) return undefined
    const { path, source } = this.#stepOf(iteration).request
    return source === undefined ? path : source.fixedPath
  }

  /** The request that opens a WebSocket. `opener` can be an earlier step, if the WebSocket has been closed since. */
  openingFor(slot: number, opener: number): CompiledRequest {
    const iteration = this.#iterations[slot]!
    const { step } = iteration
    iteration.step = opener
    const { source: _, ...request } = this.requestFor(slot)
    iteration.step = step
    return request
  }

  #enter(slot: number): Iteration {
    const iteration = this.#iterations[slot]!
    this.#present = iteration
    return iteration
  }

  #stepOf({ step, values }: Iteration): RequestVariant {
    const compiled = this.steps[step]!
    return compiled.variantFor?.(values) ?? compiled
  }
}

function cookiesFor({ jar, path }: { jar: CookieJar | null; path: string }, request: CompiledRequest): string {
  // The clients of gRPC have no cookies.
  if (jar === null || jar.isEmpty || request.grpc !== undefined) return ''
  const site = { secure: request.secure, host: request.host, path }
  if (request.rewriteCookies === undefined) return jar.headerFor(site)
  const written = request.rewriteCookies === true ? rewritten : unlessEmpty
  return jar.cookiesFor(site).flatMap(written).join('; ')
}

function unlessEmpty({ name, value }: Cookie): string | [] {
  return value === '' ? [] : `${name}=${value}`
}

/** JMeter removes the quotes of a value, wherever they stand, and adds its own. */
function rewritten({ name, value }: Cookie): string | [] {
  const bare = value.replace(/"((?:\\.|[^"\\])*)"?/g, (_, text: string) => text.replace(/\\(["\\])/g, '$1'))
  if (bare === '') return []
  return /[ ",\\]/.test(bare) ? `${name}="${bare.replace(/["\\]/g, '\\$&')}"` : `${name}=${bare}`
}

/** Adds a Cookie field at the end of the head, or appends to the Cookie field that the step already has. */
function withCookies(text: string, request: CompiledRequest, cookies: string): string {
  const end = text.indexOf('\r\n\r\n')
  const own = request.headers.find(([name]) => isCookie(name))?.[0]
  const from = own === undefined ? -1 : text.indexOf(`\r\n${own}: `)
  if (from < 0 || from > end) return `${text.slice(0, end)}\r\nCookie: ${cookies}${text.slice(end)}`
  const at = text.indexOf('\r\n', from + 2)
  return `${text.slice(0, at)}; ${cookies}${text.slice(at)}`
}

function headersWith(headers: CompiledRequest['headers'], cookies: string): CompiledRequest['headers'] {
  if (!headers.some(([name]) => isCookie(name))) return [...headers, ['Cookie', cookies]]
  return headers.map(([name, value]) => [name, isCookie(name) ? `${value}; ${cookies}` : value])
}

function isCookie(name: string): boolean {
  return name.toLowerCase() === 'cookie'
}
