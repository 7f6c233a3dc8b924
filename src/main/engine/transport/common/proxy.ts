import { msg } from '../../../../shared/messages/en/lanes.ts'
import type { Socket } from 'node:net'
import { authorityOf, basicOf, keyOf } from './compiled-request.ts'
import type { CompiledRequest } from './compiled-request.ts'
import type { Failure } from './failure.ts'

/** Limit of the head in the proxy's response to CONNECT, bytes. */
const MAX_HEAD_BYTES = 16_384

/** What a request gets in addition if a proxy forwards it (RFC 9112 §3.2.2). */
export interface Forwarding {
  /** Scheme, host and port, to be put before the path. */
  origin: string
  headers: CompiledRequest['headers']
}

/** Proxies forward HTTP/1.1 requests without TLS. Returns null for all others, which use a tunnel or no proxy. */
export function forwardingOf(request: CompiledRequest): Forwarding | null {
  if (request.proxy === null || request.secure || request.http2) return null
  return { origin: new URL(keyOf(request)).origin, headers: credentialsOf(new URL(request.proxy)) }
}

/** Returns a function that converts a whole HTTP/1.1 message, as binary text, to the form that the proxy expects. */
export function forwarder({ origin, headers }: Forwarding): (message: string) => string {
  const lines = linesOf(headers)
  return (message) => {
    const pathAt = message.indexOf(' ') + 1
    const emptyLineAt = message.indexOf('\r\n\r\n') + 2
    return message.slice(0, pathAt) + origin + message.slice(pathAt, emptyLineAt) + lines + message.slice(emptyLineAt)
  }
}

/** The request for a tunnel to a target (RFC 9110 §9.3.6). */
export function tunnelRequest(target: Pick<CompiledRequest, 'host' | 'port'>, proxy: URL): string {
  const authority = authorityOf(target)
  return `CONNECT ${authority} HTTP/1.1\r\n${linesOf([['Host', authority], ...credentialsOf(proxy)])}\r\n`
}

/**
 * Sends a {@link tunnelRequest} and reads the response. Bytes behind its head are from the target, and stay in the
 * socket. Errors of the socket are left to the caller.
 * @param done gets null when the tunnel is open.
 */
export function openTunnel(socket: Socket, request: string, done: (failure: Failure | null) => void): void {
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

function linesOf(headers: CompiledRequest['headers']): string {
  return headers.map(([name, value]) => `${name}: ${value}\r\n`).join('')
}
