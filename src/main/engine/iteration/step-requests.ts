import { binary, utf8Of } from '../request/variable-places.ts'
import { wireOf } from '../transport/common/compiled-request.ts'
import type { RequestSource, CompiledRequest, GrpcCall, Login, Origin } from '../transport/common/compiled-request.ts'
import type { CompiledStep } from './compile-steps.ts'
import type { Cookie, CookieJar } from '../../../shared/cookies.ts'
import type { RequestVariant } from './state/optional-parts.ts'
import type { Flight } from './state/flight.ts'
import type { Iteration } from './state/iteration.ts'
import { streamPlanFor } from '../transport/streams/stream-reader.ts'
import { storeStepCookies } from './step-cookies.ts'
import { linkedRequest, otherServerOf } from './targets/step-links.ts'
import { findHeader } from '../../../shared/task/request/header-name.ts'

/**
 * Builds the request of a flight, with the extracted values and cookies of its user. The caller identifies the flight by
 * its slot. Only one request is built at a time, so a single field can hold the flight from which variables get their values.
 */
export class StepRequests implements RequestSource {
  /** Set before the first request is built. */
  steps: readonly CompiledStep[] = []
  readonly #flights: readonly Flight[]
  /** Converts `performance.now()` to the time of day; fixed, so that all steps of an iteration get the same time. */
  readonly #origin = Math.round(Date.now() - performance.now())
  #present: Flight | null = null
  /** The places that the request being built has read, while code watches it. */
  #read: number[] | null = null

  constructor(flights: readonly Flight[]) {
    this.#flights = flights
  }

  /** An extracted value of the flight whose request is being built. */
  presentValue(place: number): string {
    this.#read?.push(place)
    const text = this.#present?.values.get(place) ?? ''
    const sent = this.#present?.attempts?.values
    if (sent == null) return text
    if (!sent.has(place)) sent.set(place, text)
    return sent.get(place)!
  }

  get present(): Flight | null {
    return this.#present
  }

  roundOf(data: string): number {
    return this.#present?.iteration.roundOf(data) ?? 0
  }

  /** When the iteration of a flight was due, ms since 1970. By default of the one whose request is being built. */
  startedAt(flight = this.#present): number {
    return this.#origin + Math.floor(flight?.iteration.dueAt ?? performance.now())
  }

  /** The number that seeds the random values of the request being built. */
  seedNumber(): number {
    return this.#present?.seedNumber ?? 0
  }

  /** Lets variables take their values from this flight, also while its request is not being built. */
  enter(of: Flight | Iteration): void {
    this.#present = 'iteration' in of ? of : this.#flights[of.slot]!
  }

  /** A time or a UUID of the request being built. It is new each time, unless code has seen the request or it is a retry. */
  generated<T>(key: unknown, generate: () => T): T {
    const known = this.#present?.generated
    if (known == null) return generate()
    if (!known.has(key)) known.set(key, generate())
    return known.get(key) as T
  }

  /** The request of the step for its code, or for another server. It lacks cookies and signature. */
  builtFor(flight: Flight): CompiledRequest {
    this.#present = flight
    flight.generated ??= new Map()
    const { request } = this.#stepOf(flight)
    const { n, step } = flight
    const filled = request.source?.unsignedFor?.(n) ?? request.source?.requestFor(n) ?? request
    const built = this.steps[step]!.server?.moved(filled, n) ?? filled
    const server = this.linkedServer(flight)
    return (server === null ? null : linkedRequest(built, server)) ?? built
  }

  /** The other server that the link in the URL of the step names, if there is one. */
  linkedServer(flight: Flight): string | null {
    const { link, movedServers } = this.steps[flight.step]!
    return link === undefined ? null : otherServerOf(flight.values.get(link), this.homeOf(flight), movedServers)
  }

  /** The step's own server. Its host is `NO_SERVER` if the values of the iteration give none. */
  homeOf(flight: Flight): Origin {
    this.#present = flight
    const { server, request } = this.steps[flight.step]!
    return server?.originOf(request, flight.n) ?? request
  }

  /** The headers, and null for `auth`, that the step does not send yet. */
  leftOut(flight: Flight): readonly (string | null)[] {
    return this.#stepOf(flight).leftOut ?? []
  }

  /** {@link builtFor}, and whether a value that the request uses has changed since. */
  watched(flight: Flight): { request: CompiledRequest; isStale: () => boolean } {
    const read: number[] = (this.#read = [])
    let request
    try {
      request = this.builtFor(flight)
    } finally {
      this.#read = null
    }
    const { step, n } = flight
    const variant = this.#stepOf(flight)
    const texts = read.map((place) => this.presentValue(place))
    const isStale = (): boolean => {
      // Code may keep a request beyond its step.
      if (flight.step !== step || flight.n !== n) return false
      this.#present = flight
      return this.#stepOf(flight) !== variant || read.some((place, i) => this.presentValue(place) !== texts[i])
    }
    return { request, isStale }
  }

  textFor(slot: number): string {
    const flight = this.#enter(slot)
    const other = flight.redirect ?? flight.own
    if (other !== null) return this.#textOfOther(flight, other)
    const step = this.#stepOf(flight)
    const { request } = step
    const text = request.source === undefined ? step.text : request.source.textFor(flight.n)
    flight.text = text
    const pathAt = request.method.length + 1
    flight.path = text.slice(pathAt, text.indexOf(' ', pathAt))
    const cookies = cookiesFor(flight, request)
    return cookies === '' ? text : withCookies(text, request, cookies)
  }

  /** For a redirect, or a request of code. */
  #textOfOther(flight: Flight, other: CompiledRequest): string {
    flight.request = other
    flight.path = other.path
    const signed = other.signer?.headersFor(other, flight.n)
    const wire = signed === undefined ? other.wire : wireOf(other.method, other.path, signed, other.body)
    const [text, cookies] = [wire.toString('latin1'), cookiesFor(flight, other)]
    return cookies === '' ? text : withCookies(text, other, cookies)
  }

  requestFor(slot: number): CompiledRequest {
    const flight = this.#enter(slot)
    const { request } = this.#stepOf(flight)
    const other = flight.redirect ?? flight.own
    const own = other ?? request.source?.requestFor(flight.n) ?? request
    flight.request = own
    flight.path = own.path
    const cookies = cookiesFor(flight, own)
    const signed = other?.signer?.headersFor(own, flight.n)
    if (cookies === '' && signed === undefined) return own
    const headers = cookies === '' ? signed! : headersWith(signed ?? own.headers, utf8Of(cookies))
    return { ...own, headers, wire: wireOf(own.method, own.path, headers, own.body) }
  }

  loginFor(slot: number): Login | undefined {
    const flight = this.#enter(slot)
    const { redirect, own, n } = flight
    const { request } = this.#stepOf(flight)
    // Redirects and files have the login of the complete request, even if the step was sent without it.
    if (own === null && this.leftOut(flight).includes(null)) return undefined
    return (redirect ?? own ?? request).login?.(n)
  }

  cookiesAfter(slot: number, head: string): string | undefined {
    const flight = this.#flights[slot]!
    if (!storeStepCookies(flight, this.steps[flight.step]!, head)) return undefined
    const sent = flight.sentRequest(this.#stepOf(flight).request)
    const cookies = [binary(findHeader(sent.headers, 'cookie') ?? ''), cookiesFor(flight, sent)]
    return cookies.filter((one) => one !== '').join('; ')
  }

  get streamFor(): RequestSource['streamFor'] {
    if (this.steps.every(({ request }) => request.stream === undefined)) return undefined
    return (slot) => {
      const flight = this.#enter(slot)
      const { stream } = this.#stepOf(flight).request
      return stream === undefined || flight.owner.kind !== 'step' ? undefined : streamPlanFor(stream, flight.n)
    }
  }

  callFor(slot: number): GrpcCall {
    return this.steps[this.#flights[slot]!.step]!.request.grpc!
  }

  isHead(slot: number): boolean {
    const flight = this.#flights[slot]!
    return (flight.redirect ?? flight.own ?? this.#stepOf(flight).request).method === 'HEAD'
  }

  /** Many servers close the connection after an error, which is just when a cleanup is sent. */
  mayRepeat(slot: number): boolean {
    const flight = this.#flights[slot]!
    const { isCleanup, request } = this.steps[flight.step]!
    const { method } = flight.redirect ?? flight.own ?? request
    return isCleanup === true && (method === 'DELETE' || method === 'PUT')
  }

  payloadFor(slot: number): Buffer {
    const flight = this.#enter(slot)
    const { message, source } = this.#stepOf(flight).request
    return source?.payloadFor(flight.n) ?? message?.payload ?? Buffer.alloc(0)
  }

  /** The path of the step's request, if it is known without building that. */
  fixedPathFor(flight: Flight): string | undefined {
    if ((flight.redirect ?? flight.own) !== null) return undefined
    const { path, source } = this.#stepOf(flight).request
    return source === undefined ? path : source.fixedPath
  }

  /** The request that opens a WebSocket. `opener` can be an earlier step, if the WebSocket has been closed since. */
  openingFor(slot: number, opener: number): CompiledRequest {
    const flight = this.#flights[slot]!
    const { step } = flight
    flight.step = opener
    const { source: _, ...request } = this.requestFor(slot)
    flight.step = step
    return request
  }

  #enter(slot: number): Flight {
    const flight = this.#flights[slot]!
    this.#present = flight
    return flight
  }

  #stepOf({ step, values }: Flight): RequestVariant {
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
  const at = headers.findIndex(([name]) => isCookie(name))
  if (at < 0) return [...headers, ['Cookie', cookies]]
  const [name, value] = headers[at]!
  return headers.with(at, [name, `${value}; ${cookies}`])
}

function isCookie(name: string): boolean {
  return name.toLowerCase() === 'cookie'
}
