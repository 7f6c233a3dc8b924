import { msg } from '../../../shared/messages/en/api.ts'
import type { Message, Text } from '../../../shared/messages/message.ts'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { isIP } from 'node:net'
import { fileURLToPath } from 'node:url'
import type { Api } from '../../../shared/contract/contract.ts'
import { AppError, type AppErrorCode } from '../../../shared/errors.ts'
import { dispatch } from '../../../shared/contract/rpc.ts'
import { withoutBrackets } from '../../../shared/task/request/url-host.ts'
import type { EventStream } from './event-stream.ts'
import { METRICS_TYPE } from './metrics-text.ts'
import { readRunMetrics } from './metrics.ts'
import { isForPublicUrl, isFromThisMachine, withoutWindows } from './same-machine.ts'
import { SHARED_HEADERS, sharedResult } from './shared-results.ts'
import type { SignIn } from './sign-in.ts'
import { sendFile } from './static-files.ts'
import { SHARED_PATH } from '../share-commands.ts'
import { jsonOf } from '../written-json.ts'
import { LimitError, TASK_LIMITS } from '../../../shared/input-limits.ts'
import { parseJson } from '../../../shared/json-text.ts'

/** Shared by all requests of one server. */
interface ServerParts {
  api: Api
  host: string
  publicUrl?: string
  staticDir: URL
  signIn: SignIn
  events: EventStream
  onError?: (error: unknown) => void
}

const STATUS: Record<AppErrorCode, number> = {
  'bad-input': 400,
  'script-failed': 400,
  'script-aborted': 400,
  'setup-timeout': 400,
  'teardown-timeout': 400,
  unauthorized: 401,
  'target-not-allowed': 403,
  'not-found': 404,
  conflict: 409,
  fenced: 409,
  internal: 500,
  'cannot-start': 503,
  'store-unavailable': 503,
}

/** Higher body limits for commands that receive whole files: up to 32 Mi characters, or a run with all its points. */
const MAX_BYTES_OF_COMMAND = new Map([
  ['import.parse', 2 ** 26],
  ['import.try', 2 ** 26],
  ['run.import', 2 ** 28],
  ['record.read', 2 ** 27],
  ['proto.read', 2 ** 25],
])

/** Size limit of the sign-in form, bytes. */
const MAX_OF_FORM = 4096

/** Handles one HTTP request. */
export class HttpExchange {
  readonly #server: ServerParts
  readonly #request: IncomingMessage
  readonly #response: ServerResponse
  readonly #url: URL

  constructor(server: ServerParts, request: IncomingMessage, response: ServerResponse) {
    this.#server = server
    this.#request = request
    this.#response = response
    this.#url = new URL(`http://here${request.url?.startsWith('/') === true ? request.url.replace(/^\/+/, '/') : '/'}`)
  }

  async answer(): Promise<void> {
    const path = this.#url.pathname
    this.#response.setHeader('x-content-type-options', 'nosniff').setHeader('referrer-policy', 'no-referrer')
    // Protects against DNS rebinding: a foreign page may resolve its own name to this address, but its Host header
    // still has that name.
    if (!this.#isOurHost()) return this.#refuse(421, 'unauthorized', msg('api.hostRefused'))
    if (path.startsWith(SHARED_PATH)) return this.#shared(path)
    const shown = path === '/' ? this.#url.searchParams.get('token') : null
    if (shown !== null) {
      if (this.#server.signIn.enter(this.#request, this.#response, shown)) return
      return this.#askToSignIn(msg('page.linkUsed'))
    }
    if (path === '/sign-in' && this.#request.method === 'POST') return this.#signIn()
    if (!this.#server.signIn.isSignedIn(this.#request)) return this.#askToSignIn(null)
    if (path === '/sign-in') return void this.#response.writeHead(303, { location: '/' }).end()
    if (path.startsWith('/api/')) return this.#api(path.slice('/api/'.length))
    if (!this.#methodIs('GET', 'HEAD')) return
    // Browsers request the icon automatically, and would log a 404 as an error in their console.
    if (path === '/favicon.ico') return void this.#response.writeHead(204).end()
    if (path === '/metrics') return this.#metrics()
    return sendFile(this.#response, fileURLToPath(this.#server.staticDir), path, this.#request.method !== 'HEAD')
  }

  async #signIn(): Promise<void> {
    const form = await readBounded(this.#request, MAX_OF_FORM)
    if (form === null || !this.#server.signIn.admit(this.#response, form))
      return this.#askToSignIn(msg('page.wrongLink'))
  }

  /** Browsers get the sign-in page, other clients a JSON error. */
  async #askToSignIn(problem: Message | null): Promise<void> {
    const { accept = '', 'accept-language': language = '' } = this.#request.headers
    if (!accept.includes('text/html')) {
      return this.#refuse(401, 'unauthorized', problem ?? msg('api.signIn'), msg('api.token'))
    }
    const { PAGE_POLICY, signInPage } = await import('./pages.ts')
    this.#page(401, signInPage(language, problem), { 'content-security-policy': PAGE_POLICY })
  }

  /** Serves a shared result. Anyone with the link can see that result, but nothing else. */
  async #shared(path: string): Promise<void> {
    if (!this.#methodIs('GET', 'HEAD')) return
    const { PAGE_POLICY, acceptedLanguage, notSharedPage } = await import('./pages.ts')
    const { 'accept-language': language = '' } = this.#request.headers
    try {
      const document = await sharedResult(this.#server.api, path, acceptedLanguage(language))
      if (document === null) this.#page(404, notSharedPage(language), { 'content-security-policy': PAGE_POLICY })
      else this.#page(200, document, SHARED_HEADERS)
    } catch (error) {
      this.#explain(error)
    }
  }

  #page(status: number, text: string, headers: Record<string, string>): void {
    this.#response
      .writeHead(status, { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store', ...headers })
      .end(this.#request.method === 'HEAD' ? undefined : text)
  }

  async #api(name: string): Promise<void> {
    if (name === 'events')
      return this.#methodIs('GET') ? this.#server.events.open(this.#request, this.#response) : undefined
    if (name === 'openapi.json') {
      if (!this.#methodIs('GET')) return
      const { openApi } = await import('../contract-schema.ts')
      return this.#text(JSON.stringify(openApi()), 'application/json')
    }
    if (!this.#methodIs('POST')) return
    const body = await readJson(this.#request, MAX_BYTES_OF_COMMAND.get(name))
    if (body instanceof LimitError) return this.#explain(body)
    if (!body.ok) return this.#refuse(body.status, 'bad-input', body.message, body.hint)
    try {
      const { api } = this.#server
      const isLocal = isFromThisMachine(this.#request) && !isForPublicUrl(this.#request, this.#server.publicUrl)
      const allowed = isLocal ? api : withoutWindows(api)
      this.#text(jsonOf(await dispatch(allowed, name, body.value)), 'application/json')
    } catch (error) {
      this.#explain(error)
    }
  }

  async #metrics(): Promise<void> {
    this.#text(await readRunMetrics(this.#server.api), METRICS_TYPE)
  }

  #explain(error: unknown): void {
    if (error instanceof AppError) return this.#json(STATUS[error.code], error)
    this.#server.onError?.(error)
    this.#refuse(500, 'internal', msg('api.internal'), msg('api.seeTerminal'))
  }

  #isOurHost(): boolean {
    const name = (this.#request.headers.host ?? '').replace(/:\d+$/, '').toLowerCase()
    if (name === 'localhost' || name === '127.0.0.1' || name === '[::1]' || name === this.#server.host.toLowerCase())
      return true
    // When the server listens on a network, any IP address is accepted as host, because DNS rebinding needs a name.
    const { host, publicUrl } = this.#server
    if (publicUrl !== undefined && name === new URL(publicUrl).hostname) return true
    return host !== '127.0.0.1' && host !== 'localhost' && host !== '::1' && isIP(withoutBrackets(name)) !== 0
  }

  #methodIs(...allowed: string[]): boolean {
    if (allowed.includes(this.#request.method ?? '')) return true
    this.#response.setHeader('allow', allowed.join(', '))
    this.#refuse(405, 'bad-input', msg('api.useMethod', { method: allowed.join(' or ') }))
    return false
  }

  #refuse(status: number, code: AppErrorCode, message: Text, hint?: Text): void {
    this.#json(status, new AppError(code, message, hint === undefined ? {} : { hint }))
  }

  #json(status: number, value: unknown): void {
    // Without this, the rest of an unread body would be parsed as the next request.
    if (!this.#request.complete) this.#response.setHeader('connection', 'close')
    this.#request.resume()
    this.#response
      .writeHead(status, { 'content-type': 'application/json', 'cache-control': 'no-store' })
      .end(JSON.stringify(value))
  }

  #text(text: string, type: string): void {
    this.#response.writeHead(200, { 'content-type': type, 'cache-control': 'no-store' }).end(text)
  }
}

/** Enough for a task with the largest body (4 MiB as base64) and the most data (4 Mi characters of three bytes). */
const MAX_JSON_BYTES = 24 * 2 ** 20

type JsonBody = { ok: true; value: unknown } | { ok: false; status: number; message: Text; hint: Text }

/**
 * Reads the JSON body of a command. The JSON content type is required, because another site can send it only after a
 * CORS preflight, which this server does not grant.
 * @param maxBytes limit of the body; by default what a task may need.
 */
async function readJson(request: IncomingMessage, maxBytes: number = MAX_JSON_BYTES): Promise<JsonBody | LimitError> {
  const type = (request.headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase()
  if (type !== 'application/json')
    return { ok: false, status: 415, message: msg('api.notObject'), hint: msg('api.contentType') }
  const text = await readBounded(request, maxBytes)
  if (text === null)
    return {
      ok: false,
      status: 413,
      message: msg('api.bodyTooLarge', { most: maxBytes / 2 ** 20 }),
      hint: msg('api.makeSmaller'),
    }
  try {
    return { ok: true, value: text.trim() === '' ? {} : parseJson(text, TASK_LIMITS) }
  } catch (error) {
    if (error instanceof LimitError) return error
    return { ok: false, status: 400, message: msg('api.notJson'), hint: `${(error as Error).message}.` }
  }
}

/** Returns null as soon as the body is known to be too large, without reading the rest. */
async function readBounded(request: IncomingMessage, maxBytes: number): Promise<string | null> {
  if (Number(request.headers['content-length'] ?? 0) > maxBytes) return null
  const chunks: Buffer[] = []
  let length = 0
  // Leaving the loop must not destroy the connection, because the error response is still to be sent on it.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    length += chunk.length
    if (length > maxBytes) return null
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
