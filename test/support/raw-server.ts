import net from 'node:net'
import type { AddressInfo } from 'node:net'

/** An HTTP/1.1 server on loopback that stores each request as raw text, and responds with the given bytes. */
export interface RawServer {
  url: string
  port: number
  readonly requests: string[]
  close(): Promise<void>
}

export async function startRawServer(
  answer: (path: string, request: string) => string | Buffer = () => responseOf('ok'),
): Promise<RawServer> {
  const requests: string[] = []
  const sockets = new Set<net.Socket>()
  const server = net.createServer((socket) => {
    let received = ''
    sockets.add(socket)
    socket.on('close', () => sockets.delete(socket)).on('error', () => {})
    socket.on('data', (bytes) => {
      received += bytes.toString('latin1')
      for (let end = requestEnd(received); end >= 0; end = requestEnd(received)) {
        const request = received.slice(0, end)
        received = received.slice(end)
        requests.push(request)
        socket.write(answer(request.split(' ')[1] ?? '', request))
      }
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  return {
    url: `http://127.0.0.1:${port}`,
    port,
    requests,
    close: () =>
      new Promise((resolve) => {
        for (const socket of sockets) socket.destroy()
        server.close(() => resolve())
      }),
  }
}

/**
 * Returns a complete response.
 * @param fields header lines except content-length
 */
export function responseOf(body: string | Buffer, fields: readonly string[] = [], status = '200 OK'): Buffer {
  const bytes = Buffer.from(body as string, 'utf8')
  return Buffer.concat([
    Buffer.from(
      `HTTP/1.1 ${status}\r\n${fields.map((field) => `${field}\r\n`).join('')}Content-Length: ${bytes.length}\r\n\r\n`,
      'utf8',
    ),
    bytes,
  ])
}

export function requestEnd(received: string): number {
  const head = received.indexOf('\r\n\r\n')
  if (head < 0) return -1
  const length = Number(/\r\ncontent-length: *(\d+)/i.exec(received.slice(0, head))?.[1] ?? 0)
  return received.length >= head + 4 + length ? head + 4 + length : -1
}
