import { isUtf8 } from 'node:buffer'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { record } from '../../imports/common/foreign.ts'
import { ACTION_SCRIPT, BINDING, TYPED_SCRIPT } from './page-scripts.ts'
import { BasicLogins, type BasicLogin, type BasicLoginEvent, type HarEntry } from './basic-logins.ts'
import { isComputedImage } from './computed-image.ts'
import type { DevTools } from './devtools.ts'
import { SubmittedForms, WebSockets, type SentFrame } from './sent-content.ts'

/**
 * Records what the pages of a browser send and receive, as a HAR document. What the user types is in its field `_typed`,
 * and what they click in `_actions`. Each static file is recorded once, without its body.
 */

type Headers = Record<string, string>

interface SentRequest {
  url: string
  method: string
  headers: Headers
  hasPostData?: boolean
  postDataEntries?: { bytes?: string }[]
}

interface Response {
  status: number
  headers: Headers
  mimeType: string
}

interface Entry {
  id: string
  session: string
  type: string
  startedAt: number
  endedAt: number
  /** The start by the browser's own clock, s. */
  timestamp: number
  request: SentRequest
  /** Number of the redirect that led to this request. */
  hop: number
  response?: Response
  post?: { text: string; encoding?: 'base64' }
  body?: { text: string; encoding?: 'base64' }
}

interface Sent {
  requestId: string
  request: SentRequest
  redirectResponse?: Response
  type?: string
  wallTime: number
  timestamp: number
}

interface ExtraInfo {
  requestId: string
  headers: Headers
  /** Only in the event for a response. */
  statusCode: number
}

const NETWORK = {
  maxPostDataSize: 16 * 2 ** 20,
  maxTotalBufferSize: 256 * 2 ** 20,
  maxResourceBufferSize: 64 * 2 ** 20,
  // Keeps bodies of pages that the user has left already.
  enableDurableMessages: true,
}
/** A recording ends after this many requests. Static files have their own count, and any beyond it are left out. */
export const MAX_REQUESTS = 5000
/** Size limits for one body and for all bodies together. Bodies beyond a limit are left out. */
const MAX_CHARACTERS = 4 * 2 ** 20
const MAX_OF_ALL = 128 * 2 ** 20
/** The end of a dialog can be reported this much later than the request that follows it, ms. */
const DIALOG_DELAY_MS = 200
const AUTO_ATTACH = { autoAttach: true, waitForDebuggerOnStart: true, flatten: true }
/** Resources whose content can hold values for later requests. */
const WITH_BODY = /^(?:document|xhr|fetch)$/
const STATIC = /^(?:stylesheet|script|image|font|media|manifest)$/i

export class Recorder {
  readonly #browser: DevTools
  readonly #entries: Entry[] = []
  readonly #typed: unknown[] = []
  readonly #actions: object[] = []
  readonly #forms = new SubmittedForms()
  readonly #logins = new BasicLogins()
  readonly #webSockets = new WebSockets()
  /** The latest entry of each request. */
  readonly #current = new Map<string, Entry>()
  /** Complete headers, by request and redirect. They can arrive before or after the other events. */
  readonly #sentHeaders = new Hops<Headers>()
  readonly #receivedHeaders = new Hops<{ headers: Headers; status: number }>()
  /** URLs of static files. The cache of the browser is off, so each page loads them again. */
  readonly #staticFiles = new Set<string>()
  readonly #full = Promise.withResolvers<void>()
  /** Length of all bodies. */
  #characters = 0
  readonly #pending = new Set<Promise<void>>()
  /** Session of the first page. */
  readonly #page = Promise.withResolvers<string>()

  constructor(browser: DevTools) {
    this.#browser = browser
  }

  /** Resolves when a request is no longer recorded, because there are too many. */
  get full(): Promise<void> {
    return this.#full.promise
  }

  /** Records all pages, frames and workers, also those that are opened later. */
  async start(): Promise<void> {
    const { on } = this.#browser
    on('Target.attachedToTarget', (event: { sessionId: string; targetInfo: { type: string } }) => this.#attach(event))
    on('Runtime.bindingCalled', ({ name, payload }: { name: string; payload: string }) => {
      if (name !== BINDING) return
      const message = record(JSON.parse(payload))
      if ('action' in message) this.#actions.push(message)
      else if (!this.#forms.add(message)) this.#typed.push(message)
    })
    // Record text typed into `prompt()` dialogs, in which older sites ask for names.
    on('Page.javascriptDialogClosed', ({ result, userInput }: { result: boolean; userInput: string }) => {
      // The click that opened the dialog takes effect only now.
      if (result) this.#actions.push({ ...this.#actions.at(-1), at: Date.now() - DIALOG_DELAY_MS })
      if (result && userInput !== '')
        this.#typed.push({
          at: Date.now(),
          field: `dialog ${this.#typed.length}`,
          name: '',
          type: 'text',
          value: userInput,
        })
    })
    on('Stampede.basicLogin' satisfies BasicLoginEvent, (login: BasicLogin) => this.#logins.add(login))
    on('Network.requestWillBeSent', (event: Sent, session: string) => this.#sent(event, session))
    on('Network.requestWillBeSentExtraInfo', ({ requestId, headers }: ExtraInfo, session: string) =>
      this.#sentHeaders.add(requestId, session, headers),
    )
    on('Network.responseReceivedExtraInfo', ({ requestId, headers, statusCode }: ExtraInfo, session: string) =>
      this.#receivedHeaders.add(requestId, session, { headers, status: statusCode }),
    )
    on(
      'Network.responseReceived',
      ({ requestId, response }: { requestId: string; response: Response }, session: string) => {
        const entry = this.#current.get(requestId)
        if (entry === undefined) return
        entry.response = response
        // By now, the browser has also read the files that the request contains.
        if (entry.request.hasPostData === true && entry.post === undefined)
          this.#wait(this.#readPost(entry, requestId, session))
      },
    )
    on('Network.loadingFinished', (event: Pick<Sent, 'requestId' | 'timestamp'>, session: string) =>
      this.#ended(event, session),
    )
    on('Network.webSocketCreated', (event: { requestId: string; url: string }, session: string) =>
      this.#webSockets.opened(event, session),
    )
    on('Network.webSocketFrameSent', (event: SentFrame, session: string) => this.#webSockets.sent(event, session))
    await this.#browser.send('Target.setAutoAttach', AUTO_ATTACH)
  }

  /** Opens a site in the first page. Throws AppError `cannot-start` if there is no response. */
  async open(url: string): Promise<void> {
    const { errorText = '' } = await this.#browser.send('Page.navigate', { url }, await this.#page.promise)
    // ERR_ABORTED is no failure: the page has navigated to another one, or started a download.
    if (errorText === '' || errorText === 'net::ERR_ABORTED') return
    const reason = String(errorText).replace('net::', '')
    throw new AppError('cannot-start', msg('record.siteFailed', { url, reason }), {
      hint: msg(reason.startsWith('ERR_CERT') ? 'record.anyCertificate' : 'record.checkAddress'),
    })
  }

  /** Waits for bodies that are still being read, and returns the recording. */
  async finish(): Promise<object> {
    while (this.#pending.size > 0) await Promise.all(this.#pending)
    return this.document()
  }

  /** The recording so far. */
  document(): object {
    const entries = this.#entries
      .filter(({ request: { url } }) => /^https?:/.test(url))
      .map((entry) => this.#harEntry(entry))
    this.#logins.complete(entries)
    return {
      log: {
        version: '1.2',
        creator: { name: 'Stampede', version: '1' },
        entries: [...entries, ...this.#webSockets.entries],
        _actions: this.#actions,
        _typed: this.#typed,
      },
    }
  }

  /** A new page is paused until the recorder is attached, so that nothing is missed. */
  #attach({ sessionId, targetInfo: { type } }: { sessionId: string; targetInfo: { type: string } }): void {
    const replies: Promise<unknown>[] = []
    const send = (method: string, params?: object): void =>
      void replies.push(this.#browser.send(method, params, sessionId).catch(() => undefined)) // some targets lack domains
    if (type !== 'browser_ui') {
      send('Network.enable', NETWORK)
      send('Network.setCacheDisabled', { cacheDisabled: true })
    }
    if (type === 'page' || type === 'iframe') {
      send('Page.enable')
      send('Runtime.enable')
      send('Runtime.addBinding', { name: BINDING })
      for (const source of [TYPED_SCRIPT, ACTION_SCRIPT])
        send('Page.addScriptToEvaluateOnNewDocument', { source, runImmediately: true })
    }
    send('Target.setAutoAttach', AUTO_ATTACH)
    send('Runtime.runIfWaitingForDebugger')
    // `open` waits for these replies. Otherwise, a first site that loads in another process would not be recorded.
    if (type === 'page') void Promise.all(replies).then(() => this.#page.resolve(sessionId))
  }

  #sent({ requestId, request, redirectResponse, type = '', wallTime, timestamp }: Sent, session: string): void {
    const before = this.#current.get(requestId)
    // Some frames are reported in two sessions. Ignore a repeated request id, unless it is a redirect.
    if (before !== undefined && (redirectResponse === undefined || before.session !== session)) return
    if (before === undefined && !this.#admits(request.url, type)) return
    const startedAt = wallTime * 1000
    if (before !== undefined && redirectResponse !== undefined) {
      before.response = redirectResponse
      before.endedAt = startedAt
    }
    const hop = before === undefined ? 0 : before.hop + 1
    const entry: Entry = {
      id: requestId,
      session,
      type: type.toLowerCase(),
      startedAt,
      endedAt: startedAt,
      timestamp,
      request,
      hop,
    }
    this.#current.set(requestId, entry)
    this.#entries.push(entry)
    const parts = request.postDataEntries ?? []
    if (parts.length > 0 && parts.every(({ bytes }) => bytes !== undefined))
      entry.post = textOf(Buffer.concat(parts.map(({ bytes = '' }) => Buffer.from(bytes, 'base64'))))
  }

  #admits(url: string, type: string): boolean {
    const files = this.#staticFiles
    if (STATIC.test(type)) {
      const isNew = !files.has(url) && files.size < MAX_REQUESTS
      if (isNew) files.add(url)
      return isNew
    }
    if (this.#entries.length - files.size < MAX_REQUESTS) return true
    this.#full.resolve()
    return false
  }

  async #readPost(entry: Entry, requestId: string, session: string): Promise<void> {
    const { postData, base64Encoded } = await this.#browser.send('Network.getRequestPostData', { requestId }, session)
    entry.post = { text: String(postData), ...(base64Encoded === true ? { encoding: 'base64' } : {}) }
  }

  #ended({ requestId, timestamp }: Pick<Sent, 'requestId' | 'timestamp'>, session: string): void {
    const entry = this.#current.get(requestId)
    if (entry === undefined) return
    // On a busy machine this event arrives late, and requests that followed each other would seem to overlap.
    entry.endedAt = Math.max(entry.endedAt, entry.startedAt + (timestamp - entry.timestamp) * 1000)
    if (WITH_BODY.test(entry.type)) this.#wait(this.#readBody(entry, requestId, session))
    const { type, request, response } = entry
    const url = URL.parse(request.url)
    if (url === null || response === undefined) return
    // It is recorded again when the next page loads it.
    if (isComputedImage(type, url, response.status, Object.entries(response.headers ?? {})))
      this.#staticFiles.delete(request.url)
  }

  async #readBody(entry: Entry, requestId: string, session: string): Promise<void> {
    if (entry.body !== undefined || this.#characters >= MAX_OF_ALL) return
    const { body, base64Encoded } = await this.#browser.send('Network.getResponseBody', { requestId }, session)
    const text = String(body)
    if (text.length > MAX_CHARACTERS) return
    this.#characters += text.length
    entry.body = { text, ...(base64Encoded === true ? { encoding: 'base64' } : {}) }
  }

  /** Makes `finish` wait for a body. Errors are ignored: a body that the browser has not kept is left out. */
  #wait(work: Promise<void>): void {
    const done = work.catch(() => undefined).finally(() => this.#pending.delete(done))
    this.#pending.add(done)
  }

  #harEntry(entry: Entry): HarEntry {
    const { id, hop, type, startedAt, endedAt, request, response, body } = entry
    const headers = pairsOf(this.#sentHeaders.of(id, hop) ?? request.headers)
    const received = this.#receivedHeaders.of(id, hop)
    const mimeType = headers.find(({ name }) => name.toLowerCase() === 'content-type')?.value ?? ''
    const post = this.#postOf(entry, mimeType)
    return {
      startedDateTime: new Date(startedAt).toISOString(),
      time: Math.max(0, endedAt - startedAt),
      _resourceType: type,
      request: {
        method: request.method,
        url: request.url,
        headers,
        ...(post === undefined ? {} : { postData: { mimeType, ...post } }),
      },
      response: {
        status: received?.status ?? response?.status ?? 0,
        headers: pairsOf(received?.headers ?? response?.headers ?? {}),
        content: { mimeType: response?.mimeType ?? '', ...body },
      },
    }
  }

  #postOf(entry: Entry, type: string): Entry['post'] {
    if (entry.type !== 'document' || entry.request.hasPostData !== true) return entry.post
    const form = entry.post === undefined ? this.#forms.bodyOf(entry.startedAt, type) : undefined
    if (form !== undefined) entry.post = textOf(form)
    return entry.post
  }
}

/** Values for a request and each of its redirects. */
class Hops<T> {
  readonly #values = new Map<string, { session: string; hops: T[] }>()

  /** Some frames are reported in two sessions. Only the first session counts. */
  add(request: string, session: string, value: T): void {
    const known = this.#values.get(request)
    if (known === undefined) this.#values.set(request, { session, hops: [value] })
    else if (known.session === session) known.hops.push(value)
  }

  of(request: string, hop: number): T | undefined {
    return this.#values.get(request)?.hops[hop]
  }
}

/** Text as it is, other bytes in Base64. */
function textOf(bytes: Buffer): NonNullable<Entry['post']> {
  return isUtf8(bytes) ? { text: bytes.toString('utf8') } : { text: bytes.toString('base64'), encoding: 'base64' }
}

/** The browser joins the values of headers with the same name by line breaks. */
function pairsOf(headers: Headers): { name: string; value: string }[] {
  return Object.entries(headers).flatMap(([name, values]) => values.split('\n').map((value) => ({ name, value })))
}
