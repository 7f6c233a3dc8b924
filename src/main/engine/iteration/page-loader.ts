import { msg } from '../../../shared/messages/en/engine.ts'
import { Message } from '../../../shared/messages/message.ts'
import type { Exchange } from '../measure/checks.ts'
import type { ContentDecoder } from '../measure/content-decoder.ts'
import { originKey, wireOf } from '../transport/common/compiled-request.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import { headerValues, statusText } from '../transport/common/response-head.ts'
import type { CompiledSteps, EmbeddedFiles } from './compile-steps.ts'
import type { Flights } from './flights.ts'
import type { Flight, FlightOwner } from './state/flight.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import type { StepFailure } from './state/step-failure.ts'
import { loadDecoding } from '../../content/html/entities.ts'
import { filesOfPage, filesOfStyle, type PageFile } from './pages/page-files.ts'
import { PageLoad, type FileRequest } from './pages/page-load.ts'

/** Frames in frames, and style sheets that import others, are followed this far, as in JMeter. */
const MAX_DEPTH = 5
const REFUSED = new Set(['failure.hostForbidden', 'failure.redirectForbidden'])

export interface PageLoaderParts {
  compiled: CompiledSteps
  sink: IterationSink
  decoder: ContentDecoder | undefined
  flights: Flights
  /** All files of the page are loaded. */
  pageOver: (page: Flight, now: number) => void
}

/** Requests the files of pages, several at the same time like a browser. A step ends when its page is complete. */
export class PageLoader implements FlightOwner {
  readonly kind = 'file'
  readonly #parts: PageLoaderParts
  /** By slot: the file that a flight loads, and its page. */
  readonly #loading = new Map<number, { file: FileRequest; page: Flight }>()
  /** Hosts that this machine may not send load to. */
  readonly #refused = new Set<string>()

  constructor(parts: PageLoaderParts) {
    this.#parts = parts
    loadDecoding()
  }

  /** Finds the files of a page. Returns null if there are none. */
  filesOf(page: Flight, exchange: Exchange): PageLoad | null {
    const embedded = this.#embeddedIn(page.step)
    if (embedded === null) return null
    const load = new PageLoad()
    const request = this.#sentBy(page)
    const files = filesIn(exchange, request)
    load.add(
      files.filter(({ url }) => embedded.wants(url)),
      request,
      1,
    )
    return load.waiting.length === 0 ? null : load
  }

  /** Sends as many requests as are allowed at the same time. @param waitedMs of the file that has just ended. */
  loadNext(page: Flight, now: number, waitedMs = 0): void {
    const { flights, pageOver } = this.#parts
    const load = page.loading!
    const { parallel } = this.#embeddedIn(page.step)!
    while (!load.isOver && load.open < parallel) {
      const file = load.waiting.shift()
      if (file === undefined) break
      if (this.#refused.has(file.request.host) || this.#isFresh(file, page)) continue
      load.open++
      const flight = flights.take(this, page.iteration, page)
      this.#loading.set(flight.slot, { file, page })
      flight.begin(now)
      flight.waitedMs = waitedMs
      flight.redirect = file.request
      flights.sendFile(flight, now)
    }
    if (load.isOver || load.open > 0) return
    load.isOver = true
    if (load.endedAt > 0) page.leaveOut(now - load.endedAt)
    pageOver(page, now)
  }

  sent(flight: Flight, sentAt: number, bytes: number): void {
    this.#parts.sink.fileSent?.(flight, sentAt, bytes)
  }

  wantsBody({ slot }: Flight): boolean {
    return this.#loading.get(slot)!.file.canLoad
  }

  follows({ step }: Flight): boolean {
    const { follow, steps } = this.#parts.compiled
    return follow && steps[step]!.followsRedirects
  }

  /** Handles the response for a file, and queues any further files that it refers to. */
  responded(flight: Flight, exchange: Exchange): void {
    this.#parts.decoder?.decode(exchange)
    const { status, head } = exchange
    const { file } = this.#loading.get(flight.slot)!
    const { url, canLoad } = file
    const { cache } = flight.user
    const isGood = status >= 200 && status < 400
    if (isGood) {
      const sent = this.#sentBy(flight)
      const files = status === 304 ? (cache?.find(url)?.files ?? []) : canLoad ? filesIn(exchange, sent) : []
      if (status === 304) cache?.confirm(url, head!.toString('latin1'))
      else if (status === 200) cache?.store(url, head!.toString('latin1'), files)
      this.#add(file, files, sent, this.#embeddedIn(flight.step)!)
    } else {
      flight.failure = { kind: 'check', status, message: statusText(status), hasNoResponse: false }
    }
    this.#parts.sink.fileResponded?.(flight, status)
  }

  ended(flight: Flight, now: number): void {
    const { sink } = this.#parts
    const { failure, waitedMs } = flight
    const { file, page } = this.#loading.get(flight.slot)!
    const { load } = file
    const refused = refusedHost(failure)
    if (refused !== null) this.#refuse(refused)
    // A file on a refused host is not counted, unless a request was sent and then redirected to that host.
    if (refused === null || flight.sentAt > 0) sink.fileEnded?.(flight, now)
    if (!load.isOver) {
      load.open--
      load.endedAt = Math.max(load.endedAt, now - waitedMs)
      if (
        failure !== null &&
        refused === null &&
        page.failure === null &&
        !this.#embeddedIn(page.step)!.ignoresFailures
      ) {
        const problem = msg('page.fileFailed', { file: nameOf(file.request), problem: failure.message })
        page.failure = { ...failure, message: problem, hasNoResponse: false }
        sink.pageFailed?.(page, now)
      }
    }
    this.#release(flight)
    if (!load.isOver) this.loadNext(page, now, waitedMs)
    sink.idle(now)
  }

  /** Cancels the whole iteration. */
  cancelled(flight: Flight): void {
    const { file, page } = this.#loading.get(flight.slot)!
    this.#release(flight)
    if (file.load.isOver) return
    file.load.isOver = true
    this.#parts.flights.cancel(page)
  }

  #release(flight: Flight): void {
    this.#loading.delete(flight.slot)
    this.#parts.flights.release(flight)
  }

  #embeddedIn(step: number): EmbeddedFiles | null {
    return this.#parts.compiled.steps[step]!.embedded
  }

  /** The request that led to the last response of a flight. */
  #sentBy(flight: Flight): CompiledRequest {
    return flight.sentRequest(this.#parts.compiled.steps[flight.step]!.request)
  }

  #refuse(host: string): void {
    if (this.#refused.has(host)) return
    this.#refused.add(host)
    this.#parts.sink.hostRefused?.(host)
  }

  /** Adds the files that a file loads itself. */
  #add(
    { depth, load }: FileRequest,
    files: readonly PageFile[],
    from: CompiledRequest,
    { wants }: EmbeddedFiles,
  ): void {
    if (depth < MAX_DEPTH && !load.isOver)
      load.add(
        files.filter(({ url }) => wants(url)),
        from,
        depth + 1,
      )
  }

  /** Returns true if the cached file can be used. If it needs revalidation, makes its request conditional. */
  #isFresh(file: FileRequest, { user, step }: Flight): boolean {
    const known = user.cache?.find(file.url)
    if (known === undefined) return false
    const embedded = this.#embeddedIn(step)!
    if (!embedded.revalidates && known.freshUntil > Date.now()) {
      this.#add(file, known.files, file.request, embedded)
      return true
    }
    const { method, path, body } = file.request
    const headers = [...file.request.headers, ...known.conditions]
    file.request = { ...file.request, headers, wire: wireOf(method, path, headers, body) }
    return false
  }
}

/** The files that a response names, if it is a page or a style sheet. */
function filesIn({ status, head, body }: Exchange, request: CompiledRequest): PageFile[] {
  if (status < 200 || status >= 300 || head === null || body === null) return []
  const type = headerValues(head.toString('latin1'), 'content-type')[0] ?? ''
  const read = /\b(?:html|xhtml\+xml|xml)\b/i.test(type) ? filesOfPage : /\bcss\b/i.test(type) ? filesOfStyle : null
  return read?.(body.toString('utf8'), `${originKey(request)}${request.path}`) ?? []
}

/** If the request failed because this machine may not send load to its host, returns that host. */
function refusedHost(failure: StepFailure | null): string | null {
  const message = failure?.message
  return message instanceof Message && REFUSED.has(message.key) ? String(message.params['host']) : null
}

/** The URL for error messages, without the query, which often differs from one request to the next. */
function nameOf(request: CompiledRequest): string {
  return `${originKey(request).replace(/:(?:80|443)$/, '')}${request.path.replace(/\?.*$/s, '')}`
}
