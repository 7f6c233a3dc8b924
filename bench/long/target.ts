import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

export interface LongTarget {
  url: string
  requests: () => number
  stop: () => void
}

/** A time with a long tail, ms, so that histograms keep filling new slots as those of a real server do. */
const spread = (medianMs: number): number => medianMs * Math.exp(2 * (Math.random() + Math.random() - 1))

/** Starts a server in this process that counts its requests. Its pages report their phases in `Server-Timing`. */
export async function startLongTarget(): Promise<LongTarget> {
  let requests = 0
  const server = createServer((request, response) => {
    requests++
    const phases = Object.entries({ db: spread(25), cache: spread(2), render: spread(15) })
    if (request.url?.startsWith('/page/'))
      response.setHeader('server-timing', phases.map(([name, ms]) => `${name};dur=${ms.toFixed(3)}`).join(', '))
    response.setHeader('content-type', 'application/json')
    const totalMs = phases.reduce((sum, [, ms]) => sum + ms, 0)
    setTimeout(() => response.end(JSON.stringify({ token: randomUUID() })), totalMs)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests: () => requests,
    stop: () => void server.close().closeAllConnections(),
  }
}
