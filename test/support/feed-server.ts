import http from 'node:http'
import http2 from 'node:http2'
import type { AddressInfo, Socket } from 'node:net'
import { fileURLToPath } from 'node:url'
import { onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { readProto } from '../../src/main/proto/read-proto.ts'

export const KINDS = ['sse', 'chunks', 'sse over HTTP/2', 'websocket', 'grpc'] as const
export type Kind = (typeof KINDS)[number]

export interface Subscriber {
  headers: http.IncomingHttpHeaders
  /** @param event only for SSE. */
  send(event?: string): void
  /** Ends the stream as a server does that has a fault. */
  end(closeCode?: number, reason?: string): void
}

/** A server whose streams never end by themselves, over one kind of connection. */
export class FeedServer {
  readonly open = new Set<Subscriber>()
  opened = 0
  closed = 0
  /** Messages. */
  sent = 0
  /** Paths of ordinary requests. */
  readonly visits: string[] = []
  onOpen: (subscriber: Subscriber) => void = () => {}
  /** Awaited before an ordinary request is answered. */
  onVisit: (path: string) => unknown = () => {}
  /** Only for gRPC. */
  sendsHeaders = true
  url = ''
  /** Subscribes. */
  request!: Record<string, unknown>
  transport: object = {}
  readonly #sockets = new Set<Socket>()

  publish(): void {
    for (const subscriber of this.open) subscriber.send()
  }

  /** Like a crash of the server. */
  dropAll(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  async start(kind: Kind): Promise<void> {
    const isHttp2 = kind === 'sse over HTTP/2'
    const port = await this.#listen(isHttp2 ? http2.createServer(this.#answer) : this.#http1Server())
    this.url = `http://127.0.0.1:${port}`
    this.transport = isHttp2 ? { protocol: 'http2' } : {}
    if (kind === 'grpc') {
      const url = `grpc://127.0.0.1:${await this.#listen(this.#grpcServer())}/shop.v1.Cart/Watch`
      const read = await readProto(fileURLToPath(new URL('shop.proto', import.meta.url)), [])
      this.request = { url, descriptor: read.ok ? read.descriptor : '' }
    } else if (kind === 'websocket') this.request = { url: `ws://127.0.0.1:${port}/feed` }
    else this.request = { url: `${this.url}/feed`, stream: kind === 'chunks' ? 'chunks' : 'sse' }
  }

  readonly #answer = async (request, response): Promise<void> => {
    if (request.url === '/moved') return response.writeHead(302, { location: '/login' }).end()
    if (!request.url.startsWith('/feed')) {
      this.visits.push(request.url)
      await this.onVisit(request.url)
      return response.end(`{"token":"secret-${this.visits.length}"}`)
    }
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders()
    this.#add(
      response,
      request.headers,
      (event = 'data: news\n\n') => {
        response.write(event)
        // Otherwise Node joins the writes of one tick into a single chunk.
        response.uncork()
      },
      () => response.end(),
    )
  }

  #http1Server(): http.Server {
    const server = http.createServer(this.#answer)
    new WebSocketServer({ server }).on('connection', (socket, { headers }) =>
      this.#add(
        socket,
        headers,
        () => socket.send('news'),
        (code = 1011, reason) => socket.close(code, reason),
      ),
    )
    return server
  }

  #grpcServer(): http2.Http2Server {
    return http2.createServer().on('stream', (stream: http2.ServerHttp2Stream, headers) => {
      if (!this.sendsHeaders) return void stream.on('error', () => {})
      stream.resume().respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '14' }))
      this.#add(
        stream,
        headers,
        () => stream.write(Buffer.from([0, 0, 0, 0, 2, 8, 7])),
        () => stream.end(),
      )
    })
  }

  #add(
    connection: NodeJS.EventEmitter,
    headers: Subscriber['headers'],
    send: Subscriber['end'],
    end: Subscriber['end'],
  ): void {
    const subscriber: Subscriber = {
      headers,
      send: (event) => {
        this.sent++
        send(event)
      },
      end: (...how) => {
        this.open.delete(subscriber)
        end(...how)
      },
    }
    connection
      .on('error', () => {})
      .on('close', () => {
        this.open.delete(subscriber)
        this.closed++
      })
    this.open.add(subscriber)
    this.opened++
    this.onOpen(subscriber)
  }

  async #listen(server: http.Server | http2.Http2Server): Promise<number> {
    server.on('connection', (socket: Socket) =>
      this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket))),
    )
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(async () => {
      this.dropAll()
      await new Promise((resolve) => server.close(resolve))
    })
    return (server.address() as AddressInfo).port
  }
}

/** Stopped after the test. */
export async function feedServer(kind: Kind): Promise<FeedServer> {
  const server = new FeedServer()
  await server.start(kind)
  return server
}
