import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { listen } from './listen.ts'
import { METRICS_TYPE } from './metrics-text.ts'

export interface HealthOptions {
  /** Address to listen on. */
  host: string
  /** 0 takes any free port. */
  port: number
  /** Why this process needs a restart; null if it does not. */
  broken: () => string | null
  /** Why this process cannot take part in a run at the moment; null if it can. */
  notReady: () => string | null
  /** In the Prometheus text format. */
  metrics: () => Promise<string>
}

export interface HealthServer {
  port: number
  close(): Promise<void>
}

/**
 * Starts a server for health probes and Prometheus. It needs no sign-in, so it accepts no commands and never shows the
 * addresses, headers or bodies of tasks. Throws AppError `cannot-start` if the port is taken.
 */
export async function startHealthServer(options: HealthOptions): Promise<HealthServer> {
  const server = createServer((request, response) => {
    request.resume()
    const isRead = request.method === 'GET' || request.method === 'HEAD'
    const path = (request.url ?? '').replace(/\?.*/s, '')
    if (!isRead) send(response.setHeader('allow', 'GET, HEAD'), 405, 'use GET')
    else if (path === '/healthz') sendState(response, 'ok', options.broken())
    else if (path === '/readyz') sendState(response, 'ready', options.notReady())
    else if (path === '/metrics')
      options.metrics().then(
        (text) => send(response, 200, text, METRICS_TYPE),
        () => send(response, 503, 'the metrics cannot be read at the moment'),
      )
    else send(response, 404, 'not found: use /healthz, /readyz or /metrics')
  })
  await listen(server, options)
  // The process may end without closing this server.
  server.unref()
  return {
    port: (server.address() as AddressInfo).port,
    close: () => {
      const closed = new Promise<void>((resolve) => void server.close(() => resolve()))
      server.closeAllConnections()
      return closed
    },
  }
}

function sendState(response: ServerResponse, well: string, reason: string | null): void {
  if (reason === null) send(response, 200, well)
  else send(response, 503, reason)
}

function send(response: ServerResponse, status: number, text: string, type = 'text/plain; charset=utf-8'): void {
  response
    .writeHead(status, { 'content-type': type, 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' })
    .end(text.endsWith('\n') ? text : `${text}\n`)
}
