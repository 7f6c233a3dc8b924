import { isIP } from 'node:net'
import { msg } from '../../../shared/messages/en/engine.ts'
import { english } from '../../../shared/messages/message.ts'
import { errorReason } from '../../../shared/errors.ts'
import { grpcStatusText } from '../../../shared/task/protocol.ts'
import type { ChannelTarget, GrpcCall, GrpcChannel, GrpcEnd, GrpcEvents, GrpcRequest } from '../../script/host.ts'
import { compileRequest } from '../request/compile-request.ts'
import { hostForbidden } from '../transport/common/permission.ts'
import { SocketOpener } from '../transport/socket-opener.ts'
import { EngineChannel } from './engine-channel.ts'
import { shortName } from './request-name.ts'
import type { ScriptRecorder } from './script-recorder.ts'
import { ScriptExchange } from './script-requests.ts'
import { specOfTarget, type ScriptTargetsParts } from './script-targets.ts'
import type { ScriptUser } from './script-user.ts'
import { DEADLINE_EXCEEDED } from './grpc-status.ts'
import { SERVER_TIMING } from '../transport/common/exchange-details.ts'
import type { KeptUser } from './kept-user.ts'

const HTTP_OK = 200

export interface ScriptChannelsParts extends Pick<ScriptTargetsParts, 'spec' | 'options' | 'mayReach'> {
  recorder: ScriptRecorder
}

/** A server for which connections are opened with the same settings. */
interface KnownServer {
  opener: SocketOpener
  authority: string
}

/** The connections for gRPC calls of all virtual users of a thread. Each call is counted as a request. */
export class ScriptChannels {
  readonly #parts: ScriptChannelsParts
  readonly #servers = new Map<string, KnownServer>()
  readonly #channels = new Set<EngineChannel>()

  constructor(parts: ScriptChannelsParts) {
    this.#parts = parts
  }

  get connections(): number {
    let open = 0
    for (const channel of this.#channels) if (channel.isOpen) open++
    return open
  }

  /** Rejects with an error that says why the server cannot be reached. */
  async open(user: KeptUser<ScriptUser>, target: ChannelTarget): Promise<GrpcChannel> {
    const { opener, authority } = this.#serverOf(target)
    const channel = new EngineChannel({
      authority,
      isSecure: target.tls !== null,
      timeoutMs: target.timeoutMs,
      dial: () =>
        opener.open().catch((error: unknown) => {
          throw new Error(english(errorReason(error)), { cause: error })
        }),
      transferred: (sent, received) => user.host!.services.sink.transferred(user.host!, sent, received),
    })
    const release = (): void => {
      this.#channels.delete(channel)
      user.channels?.delete(handle)
    }
    const handle = {
      cancelCalls: () => channel.cancelCalls(),
      destroy: () => {
        release()
        channel.destroy()
      },
    }
    this.#channels.add(channel)
    user.channels ??= new Set()
    user.channels.add(handle)
    try {
      await channel.reopen()
    } catch (error) {
      release()
      throw error
    }
    return {
      call: (request, events) => this.#call(user.host!, channel, authority, request, events),
      close: () => {
        release()
        channel.close()
      },
    }
  }

  close(): void {
    for (const { opener } of this.#servers.values()) opener.close()
    for (const channel of this.#channels) channel.destroy()
  }

  #call(
    user: ScriptUser,
    channel: EngineChannel,
    authority: string,
    request: GrpcRequest,
    events: GrpcEvents,
  ): GrpcCall {
    const { services } = user
    const dueAt = user.isActive ? services.dueAt(user, services.now()) : 0
    if (!user.isActive) return NO_CALL
    const recorder = services.sink
    const exchange = exchangeOf(user, authority, request, dueAt)
    recorder.sent(exchange, 0)
    const metadata = this.#parts.options.tracer?.addToHeaders(request.metadata) ?? request.metadata
    const sent = { ...request, metadata }
    return channel.call(sent, {
      message: (bytes) => events.message(bytes),
      ended: (end) => {
        exchange.headAt = exchange.endedAt = performance.now()
        exchange.grpcStatus = end.code
        exchange.details.set(null, { method: 'POST', path: request.method, headers: metadata }, serverTimingOf(end))
        if (end.code === DEADLINE_EXCEEDED && user.isActive) user.isUnanswered = true
        recorder.answered(exchange, HTTP_OK, end.code === 0 ? null : { kind: 'check', message: statusOf(end) })
        events.ended(end)
      },
    })
  }

  #serverOf(target: ChannelTarget): KnownServer {
    const key = JSON.stringify(target)
    const known = this.#servers.get(key)
    if (known !== undefined) return known
    const { tls, address, authority, timeoutMs } = target
    const { spec, mayReach, recorder } = this.#parts
    const scheme = tls === null ? 'http' : 'https'
    const url = URL.parse(`${scheme}://${address.replace(/^dns:\/*/, '')}`)
    if (url === null || `${url.pathname}${url.search}` !== '/' || url.username !== '') {
      throw new Error(english(msg('script.grpcAddress', { address })))
    }
    const request = compileRequest(specOfTarget(spec, url.origin))
    const name = authority === null ? null : (URL.parse(`${scheme}://${authority}`)?.hostname ?? authority)
    const origin = {
      ...request,
      // The default port of gRPC is 443, even without TLS.
      port: /:\d+$/.test(address) ? request.port : 443,
      tls:
        request.tls === null || tls === null
          ? null
          : { ...request.tls, ...tls, ...(name === null || isIP(name) !== 0 ? {} : { servername: name }) },
    }
    this.#parts.options.noteLane?.('grpc')
    const opener = new SocketOpener(
      { ...origin, alpn: ['h2'] },
      { timeoutMs, mayReach, forbidden: hostForbidden },
      (dnsMs, connectMs, tlsMs) => {
        recorder.reached(`${tls === null ? 'grpc' : 'grpcs'}://${url.host}`)
        recorder.connected(dnsMs, connectMs, tlsMs)
      },
    )
    const server = { opener, authority: authority ?? address }
    this.#servers.set(key, server)
    return server
  }
}

/** A call that does nothing, for a virtual user whose iteration was cancelled. */
const NO_CALL: GrpcCall = { send: () => {}, end: () => {}, fail: () => {}, cancel: () => {} }

/** Describes a gRPC call as an exchange, so that it can be recorded like an HTTP request. */
function exchangeOf(
  user: ScriptUser,
  authority: string,
  { method, metadata, name, timeoutMs }: GrpcRequest,
  dueAt: number,
): ScriptExchange<ScriptUser> {
  const exchange = new ScriptExchange<ScriptUser>(0)
  exchange.user = user
  exchange.isHttp = false
  exchange.request = {
    method: 'POST',
    url: `grpc://${authority}${method}`,
    headers: metadata,
    body: null,
    name,
    tags: null,
    timeoutMs,
    needsBody: false,
    isExpected: () => true,
  }
  exchange.name = shortName(name ?? method)
  exchange.dueAt = exchange.plannedAt = dueAt
  exchange.askedAt = exchange.sentAt = performance.now()
  return exchange
}

function serverTimingOf({ headers, trailers }: GrpcEnd): string {
  return [...headers, ...trailers].flatMap(([name, value]) => (name === SERVER_TIMING ? [value] : [])).join()
}

function statusOf({ code, message }: GrpcEnd): string {
  return message === '' ? grpcStatusText(code) : `${grpcStatusText(code)}: ${message}`
}
