import { once } from 'node:events'
import { createSecureServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { onTestFinished } from 'vitest'
import { certificates } from './certificates.ts'

interface LoggedConnection {
  source: string
  target: string
  paths: string[]
  isResumed: boolean
  socket: TLSSocket
}

export interface ConnectionLog {
  url: string
  port: number
  /** The connections that have carried a request. */
  used: () => LoggedConnection[]
  /** The paths on each of them, without repetitions, sorted. */
  paths: () => string[]
}

/**
 * Starts an https server for both versions of HTTP that notes the requests of each connection. It responds with a new
 * number each time. It closes the connection at the first request to `/lost`.
 * @param atOnce the first responses wait until so many requests have arrived.
 */
export async function connectionLog(addresses = ['127.0.0.1'], atOnce = 1): Promise<ConnectionLog> {
  const all: LoggedConnection[] = []
  const byPeer = new Map<string, LoggedConnection>()
  const peerOf = (socket: Pick<TLSSocket, 'remoteAddress' | 'remotePort' | 'localAddress'>): string =>
    `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`
  const held: (() => void)[] = []
  let [port, count, hasLost] = [0, 0, false]
  for (const target of addresses) {
    const server = createSecureServer({ ...certificates().good, allowHTTP1: true }, (request, response) => {
      const connection = byPeer.get(peerOf(request.socket))!
      connection.paths.push(request.url)
      if (request.url === '/lost' && !hasLost) {
        hasLost = true
        connection.socket.destroy()
      } else held.push(() => response.end(JSON.stringify({ id: ++count })))
      if (count + held.length >= atOnce) for (const respond of held.splice(0)) respond()
    })
    Object.assign(server, { keepAliveTimeout: 0 }).prependListener('secureConnection', (socket: TLSSocket) => {
      all.push({ source: socket.remoteAddress!, target, paths: [], isResumed: socket.isSessionReused(), socket })
      byPeer.set(peerOf(socket), all.at(-1)!)
    })
    await once(server.listen(port, target), 'listening')
    port = (server.address() as AddressInfo).port
    onTestFinished(() => void server.close())
  }
  onTestFinished(() => all.forEach(({ socket }) => socket.destroy()))
  const used = (): LoggedConnection[] => all.filter(({ paths }) => paths.length > 0)
  const paths = (): string[] =>
    used()
      .map((one) => [...new Set(one.paths)].join(' '))
      .sort()
  return { url: `https://127.0.0.1:${port}`, port, used, paths }
}
