import { msg } from '../../../shared/messages/en/engine.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { protocolOf } from '../../../shared/task/protocol.ts'
import type { ScriptRequest, SocketEvents, SocketReply, SocketRequest } from '../../script/host.ts'
import { compileRequest } from '../request/compile-request.ts'
import { describeSocketError, LaneFailure } from '../transport/common/failure.ts'
import type { Failure } from '../transport/common/failure.ts'
import { hostForbidden } from '../transport/common/permission.ts'
import { SocketOpener } from '../transport/socket-opener.ts'
import { nameOfRequest, shortName } from './request-name.ts'
import type { ScriptRecorder } from './script-recorder.ts'
import { ScriptExchange } from './script-requests.ts'
import { specOfTarget } from './script-targets.ts'
import type { ScriptTargetsParts } from './script-targets.ts'
import { never } from './script-user.ts'
import type { ScriptUser } from './script-user.ts'
import { EngineSocket, HandshakeFailure } from './engine-socket.ts'

const SWITCHING = 101

export interface ScriptSocketsParts extends Pick<ScriptTargetsParts, 'spec' | 'options' | 'mayReach'> {
  recorder: ScriptRecorder
}

/** Opens the WebSockets of all virtual users of a thread. The request that opens one is counted like any other. */
export class ScriptSockets {
  readonly #parts: ScriptSocketsParts
  /** By scheme, host, port and timeout. */
  readonly #openers = new Map<string, SocketOpener>()
  readonly #open = new Set<EngineSocket>()

  constructor(parts: ScriptSocketsParts) {
    this.#parts = parts
  }

  get connections(): number {
    return this.#open.size
  }

  /** The reply never comes if the user's iteration is cancelled. The instants are as in `ScriptRequests.send()`. */
  async connect(
    user: ScriptUser,
    request: SocketRequest,
    events: SocketEvents,
    now: number,
    dueAt: number,
  ): Promise<SocketReply> {
    const { recorder } = this.#parts
    const exchange = exchangeOf(user, request, now, dueAt)
    try {
      const connection = await this.#openerFor(request).open()
      if (!user.isActive) {
        connection.destroy()
        return await never()
      }
      exchange.sentAt = performance.now()
      recorder.sent(exchange, 0)
      const socket = new EngineSocket(connection, request, events, () => this.#closed(user, socket))
      this.#open.add(socket)
      user.sockets ??= new Set()
      user.sockets.add(socket)
      const reply = await socket.reply
      exchange.headAt = exchange.endedAt = performance.now()
      recorder.responded(exchange, reply.status, null, null)
      return user.isActive ? reply : await never()
    } catch (error) {
      if (!user.isActive) return never()
      exchange.endedAt = performance.now()
      const failure = failureOf(error)
      recorder.failed(exchange, failure)
      return { status: 0, headers: [], body: '', error: failure, socket: null }
    }
  }

  close(): void {
    for (const opener of this.#openers.values()) opener.close()
    for (const socket of this.#open) socket.destroy()
  }

  #closed(user: ScriptUser, socket: EngineSocket): void {
    if (!this.#open.delete(socket)) return
    user.sockets!.delete(socket)
    this.#parts.recorder.transferred(user, socket.bytesSent, socket.bytesReceived)
  }

  #openerFor({ url: address, timeoutMs }: SocketRequest): SocketOpener {
    const url = URL.parse(address)
    if (url === null || protocolOf(address) !== 'websocket') {
      throw new LaneFailure('other', msg('script.socketUrl', { url: address }))
    }
    const key = `${url.origin} ${timeoutMs}`
    const known = this.#openers.get(key)
    if (known !== undefined) return known
    const { spec, mayReach, recorder } = this.#parts
    const target = compileRequest(specOfTarget(spec, url.origin))
    this.#parts.options.noteLane?.('websocket')
    const opener = new SocketOpener(
      { ...target, alpn: ['http/1.1'] },
      { timeoutMs, mayReach, forbidden: hostForbidden },
      (dnsMs, connectMs, tlsMs) => {
        recorder.reached(url.origin)
        recorder.connected(dnsMs, connectMs, tlsMs)
      },
    )
    this.#openers.set(key, opener)
    return opener
  }
}

/** Describes the request that opens a WebSocket as an exchange, so that it can be recorded like any other. */
function exchangeOf(user: ScriptUser, request: SocketRequest, now: number, dueAt: number): ScriptExchange<ScriptUser> {
  const { url, headers, name, timeoutMs } = request
  const exchange = new ScriptExchange<ScriptUser>(0)
  exchange.user = user
  exchange.isHttp = false
  exchange.request = {
    method: 'GET',
    url,
    headers,
    body: null,
    name,
    tags: null,
    timeoutMs,
    needsBody: false,
    isExpected: (status) => status === SWITCHING,
  } satisfies ScriptRequest
  exchange.name = name === null ? nameOfRequest('WS', URL.parse(url)?.pathname ?? url) : shortName(name)
  exchange.dueAt = exchange.plannedAt = dueAt
  exchange.askedAt = now
  return exchange
}

function failureOf(error: unknown): Failure {
  if (error instanceof LaneFailure) return error.failure
  if (error instanceof HandshakeFailure || error instanceof AppError) {
    return { kind: error instanceof AppError ? 'other' : 'protocol', message: errorReason(error) }
  }
  return describeSocketError(error as NodeJS.ErrnoException, true)
}
