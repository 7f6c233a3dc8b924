import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { onTestFinished } from 'vitest'
import { freePort } from './ports.ts'

/**
 * A loopback port that refuses connections. It is the local port of an open client connection, so no other program can
 * listen on it meanwhile.
 */
export interface RefusingPort {
  port: number
  /** `http://127.0.0.1:<port>/` */
  url: string
  release(): Promise<void>
}

export async function holdRefusingPort(): Promise<RefusingPort> {
  const server = createServer((socket) => socket.on('error', () => undefined)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  // Not an ephemeral port, because those are reused at once when many connections are opened.
  const port = await freePort()
  const { port: near } = server.address() as AddressInfo
  const holder = connect({ host: '127.0.0.1', port: near, localPort: port })
  await once(holder, 'connect')
  return {
    port,
    url: `http://127.0.0.1:${port}/`,
    release: async () => {
      holder.resetAndDestroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}

/** Returns a URL that refuses connections until the end of the test. */
export async function refusingUrl(): Promise<string> {
  const silent = await holdRefusingPort()
  onTestFinished(() => silent.release())
  return silent.url
}
