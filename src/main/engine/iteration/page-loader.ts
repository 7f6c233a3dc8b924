import { msg } from '../../../shared/messages/en/engine.ts'
import { Message } from '../../../shared/messages/message.ts'
import type { Exchange } from '../measure/checks.ts'
import { originKey, wireOf } from '../transport/common/compiled-request.ts'
import type { CompiledRequest } from '../transport/common/compiled-request.ts'
import type { Lane } from '../transport/common/lane.ts'
import { headerValues, statusText } from '../transport/common/response-head.ts'
import type { EmbeddedFiles } from './compile-steps.ts'
import type { Iteration, IterationSink, StepFailure } from './state/iteration.ts'
import { loadDecoding } from '../../content/html-entities.ts'
import { filesOfPage, filesOfStyle, type PageFile } from './pages/page-files.ts'
import { PageLoad, type FileRequest } from './pages/page-load.ts'

/** Frames in frames, and style sheets that import others, are followed this far, as in JMeter. */
const MAX_DEPTH = 5
const REFUSED = new Set(['failure.hostForbidden', 'failure.redirectForbidden'])

export interface PageLoaderParts {
  sink: IterationSink
  /** What a step loads with its page. */
  embeddedIn: (step: number) => EmbeddedFiles | null
  /** The request that led to the last response of an iteration. */
  sentBy: (iteration: Iteration) => CompiledRequest
  laneTo: (request: CompiledRequest) => Lane
  newRequest: () => Iteration
  send: (lane: Lane, file: Iteration, now: number) => void
  /** The slot of a request can be used again. */
  release: (file: Iteration) => void
  /** All files of the page are loaded. */
  pageOver: (page: Iteration, now: number) => void
  cancel: (page: Iteration) => void
}

/** Requests the files of pages, several at the same time like a browser. A step ends when its page is complete. */
export class PageLoader {
  readonly #parts: PageLoaderParts
  /** Hosts that this machine may not send load to. */
  readonly #refused = new Set<string>()

  constructor(parts: PageLoaderParts) {
    this.#parts = parts
    loadDecoding()
  }

  /** Finds the files of a page. Returns null if there are none. */
  filesOf(page: Iteration, exchange: Exchange): PageLoad | null {
    const embedded = this.#parts.embeddedIn(page.step)
    if (embedded === null) return null
    const load = new PageLoad()
    const request = this.#parts.sentBy(page)
    const files = filesIn(exchange, request)
    load.add(
      files.filter(({ url }) => embedded.wants(url)),
      request,
      1,
    )
    return load.waiting.length === 0 ? null : load
  }

  /** Sends as many requests as are allowed at the same time. @param waitedMs of the file that has just ended. */
  loadNext(page: Iteration, now: number, waitedMs = 0): void {
    const { embeddedIn, laneTo, newRequest, send, pageOver } = this.#parts
    const load = page.loading!
    const { parallel } = embeddedIn(page.step)!
    while (!load.isOver && load.open < parallel) {
      const file = load.waiting.shift()
      if (file === undefined) break
      if (this.#refused.has(file.request.host) || this.#isFresh(file, page)) continue
      load.open++
      const request = newRequest()
      request.join(page, page, file)
      request.beginStep(now)
      request.waitedMs = waitedMs
      send(laneTo(file.request), request, now)
    }
    if (load.isOver || load.open > 0) return
    load.isOver = true
    if (load.endedAt > 0) page.leaveOut(now - load.endedAt)
    pageOver(page, now)
  }

  /** Handles the response for a file, and queues any further files that it refers to. */
  responded(file: Iteration, exchange: Exchange): void {
    const { sink, sentBy, embeddedIn } = this.#parts
    const { status, head } = exchange
    const { url, canLoad } = file.file!
    const { cache } = file
    const isGood = status >= 200 && status < 400
    if (isGood) {
      const files = status === 304 ? (cache?.find(url)?.files ?? []) : canLoad ? filesIn(exchange, sentBy(file)) : []
      if (status === 304) cache?.confirm(url, head!.toString('latin1'))
      else if (status === 200) cache?.store(url, head!.toString('latin1'), files)
      this.#add(file.file!, files, sentBy(file), embeddedIn(file.step)!)
    } else {
      file.failure = { kind: 'check', status, message: statusText(status), hasNoResponse: false }
    }
    sink.fileResponded?.(file, status)
  }

  /** A file is loaded or has failed, and its connection is free. */
  ended(file: Iteration, now: number): void {
    const { sink, embeddedIn, release } = this.#parts
    const { whole, failure, waitedMs } = file
    const { load, request } = file.file!
    const page = whole!
    const refused = refusedHost(failure)
    if (refused !== null) this.#refuse(refused)
    // A file on a refused host is not counted, unless a request was sent and then redirected to that host.
    if (refused === null || file.stepSentAt > 0) sink.fileEnded?.(file, now)
    if (!load.isOver) {
      load.open--
      load.endedAt = Math.max(load.endedAt, now - waitedMs)
      if (failure !== null && refused === null && page.failure === null && !embeddedIn(page.step)!.ignoresFailures) {
        const problem = msg('page.fileFailed', { file: nameOf(request), problem: failure.message })
        page.failure = { ...failure, message: problem, hasNoResponse: false }
        sink.pageFailed?.(page, now)
      }
    }
    release(file)
    if (!load.isOver) this.loadNext(page, now, waitedMs)
  }

  /** The request for a file was cancelled or dropped. Cancels the whole iteration. */
  cancelled(file: Iteration): void {
    const { load } = file.file!
    const page = file.whole!
    this.#parts.release(file)
    if (load.isOver) return
    load.isOver = true
    this.#parts.cancel(page)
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
  #isFresh(file: FileRequest, { cache, step }: Iteration): boolean {
    const known = cache?.find(file.url)
    if (known === undefined) return false
    const embedded = this.#parts.embeddedIn(step)!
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
