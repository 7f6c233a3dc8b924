import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

/** A server that works on `slots` requests at a time, each for `serviceMs`. Others wait, and `/free…` takes no slot. */
export async function startSlotServer(slots: number, serviceMs: number) {
  const freeAt = Array.from({ length: slots }, () => 0)
  const seen: string[] = []
  const server = createServer({ keepAliveTimeout: 600_000 }, (request, response) => {
    seen.push(request.url!)
    if (request.url!.startsWith('/free')) return void response.end('{}')
    // The ends are computed, so that late timers do not lower the throughput.
    const [now, slot] = [performance.now(), freeAt.indexOf(Math.min(...freeAt))]
    freeAt[slot] = Math.max(now, freeAt[slot]!) + serviceMs
    setTimeout(() => response.end('{}'), freeAt[slot] - now).unref()
  })
  await new Promise<void>((resolve) => server.listen({ port: 0, host: '127.0.0.1', backlog: 4096 }, resolve))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    seen,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  }
}
