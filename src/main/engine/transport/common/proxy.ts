import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Socket } from 'node:net'
import { authorityOf, basicOf, headerLines, originKey, wireOf } from './compiled-request.ts'
import type { CompiledRequest } from './compiled-request.ts'
import type { Failure } from './failure.ts'

/** Limit of the head in the proxy's response to CONNECT, bytes. */
const MAX_HEAD_BYTES = 16_384

/** What must be added to a request that a proxy forwards (RFC 9112 §3.2.2). */
export interface Forwarding {
  /** Scheme, host and port, to be put before the path. */
  origin: string
  headers: CompiledRequest['headers']
}

/** Returns null if there is no proxy, or if the request needs a tunnel because it uses TLS or HTTP/2. */
export function forwardingOf(request: CompiledRequest): Forwarding | null {
  if (request.proxy === null || request.secure || request.http2) return null
  return { origin: new URL(originKey(request)).origin, headers: credentialsOf(new URL(request.proxy)) }
}

/** Returns a function that converts a whole HTTP/1.1 message, as binary text, to the form that the proxy expects. */
export function forwarder({ origin, headers }: Forwarding): (message: string) => string {
  const lines = headerLines(headers)
  return (message) => {
    const pathAt = message.indexOf(' ') + 1
    const emptyLineAt = message.indexOf('\r\n\r\n') + 2
    return message.slice(0, pathAt) + origin + message.slice(pathAt, emptyLineAt) + lines + message.slice(emptyLineAt)
  }
}

/** The request for a tunnel to a target (RFC 9110 §9.3.6). */
export function tunnelRequest(target: Pick<CompiledRequest, 'host' | 'port'>, proxy: URL): Buffer {
  const authority = authorityOf(target)
  return wireOf('CONNECT', authority, [['Host', authority], ...credentialsOf(proxy)], null)
}

/**
 * Sends a {@link tunnelRequest} and reads the response. Any bytes after the response come from the target and
 * stay in the socket. The caller must handle socket errors.
 * @param done gets null when the tunnel is open.
 */
export function openTunnel(socket: Socket, request: Buffer, done: (failure: Failure | null) => void): void {
  let received = Buffer.alloc(0)
  const finish = (failure: Failure | null): void => {
    socket.off('readable', read).off('end', ended)
    done(failure)
  }
  const ended = (): void => finish({ kind: 'eof', message: msg('proxyFailure.closed') })
  const read = (): void => {
    const chunk = socket.read() as Buffer | null
    if (chunk === null) return
    received = Buffer.concat([received, chunk])
    const end = received.indexOf('\r\n\r\n')
    if (end < 0 && received.length < MAX_HEAD_BYTES) return read()
    if (end >= 0) socket.unshift(received.subarray(end + 4))
    finish(refusalIn(end < 0 ? '' : received.toString('latin1', 0, end)))
  }
  socket.on('readable', read).on('end', ended).write(request)
}

/** Says that a failure concerns the proxy, not the target. */
export function proxyFailure({ kind, message }: Failure): Failure {
  return { kind, message: msg('proxyFailure.unreachable', { problem: message }) }
}

function refusalIn(head: string): Failure | null {
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1]
  if (status === undefined) return { kind: 'protocol', message: msg('proxyFailure.notHttp') }
  return status.startsWith('2') ? null : { kind: 'other', message: msg('proxyFailure.refused', { status }) }
}

function credentialsOf(proxy: URL): CompiledRequest['headers'] {
  return proxy.username === '' ? [] : [['Proxy-Authorization', basicOf(proxy)]]
}
