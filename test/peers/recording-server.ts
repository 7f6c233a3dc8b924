// The target of both tools. It records what arrives, when, and over which connection.
import { isUtf8 } from 'node:buffer'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

export interface Recorded {
  method: string
  url: string
  headers: IncomingHttpHeaders
  body: string
  /** The number of the connection. */
  connection: number
  /** When the request arrived and when it was answered, in milliseconds since the first request. */
  at: number
  answeredAt: number
}

export interface Answer {
  status?: number
  headers?: Record<string, string | string[]>
  body?: string
  delayMs?: number
}

/** `/status/N` has that status, `/slow/N` takes N ms, and `/login` sets a cookie. */
export function usualAnswer({ url }: Recorded): Answer {
  return {
    status: Number(/^\/status\/(\d+)/.exec(url)?.[1] ?? 200),
    delayMs: Number(/^\/slow\/(\d+)/.exec(url)?.[1] ?? 0),
    headers: {
      'content-type': 'application/json',
      location: '/login',
      ...(url === '/login' && { 'set-cookie': 'session=1' }),
    },
    body: JSON.stringify({ token: 't1', items: [1, 2, 3], orders: [1] }),
  }
}

/** Bytes that are no UTF-8 stay apart, as one character each. */
function textOf(bytes: Buffer): string {
  return bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
}

/** Serves on a free port of loopback while `send` runs. */
export async function record<Result>(
  send: (base: string) => Promise<Result>,
  answer: (request: Recorded) => Answer = usualAnswer,
): Promise<{ requests: Recorded[]; result: Result }> {
  const requests: Recorded[] = []
  const connections = new Map<Socket, number>()
  let start: number | undefined
  const now = (): number => performance.now() - (start ??= performance.now())

  async function serve(request, response): Promise<void> {
    const { method, url, headers, socket } = request
    if (!connections.has(socket)) connections.set(socket, connections.size + 1)
    const at = Math.max(0, now())
    const recorded = { method, url, headers, body: '', connection: connections.get(socket), at, answeredAt: at }
    requests.push(recorded)
    recorded.body = await buffer(request).then(textOf, () => '(aborted)')
    const reply = answer(recorded)
    if (reply.delayMs > 0) await sleep(reply.delayMs)
    recorded.answeredAt = now()
    response.writeHead(reply.status ?? 200, reply.headers).end(reply.body)
  }

  const server = createServer({ keepAliveTimeout: 600_000 }, (request, response) => void serve(request, response))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  try {
    return { requests, result: await send(`http://127.0.0.1:${server.address().port}`) }
  } finally {
    server.close().closeAllConnections()
  }
}
