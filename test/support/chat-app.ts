import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import http from 'node:http'
import type { AddressInfo } from 'node:net'
import { Server, type ServerOptions } from 'socket.io'
import { WebSocketServer, type WebSocket } from 'ws'

export interface ChatApp {
  url: string
  wsUrl: string
  /** One line for each login, connection and message. */
  log: { what: string; token: string }[]
  count(what: string): number
  handshakes: http.IncomingMessage[]
  closeCodes: number[]
  io: Server
  sockets: WebSocketServer
  /** By default, each message is sent to all users. */
  answer: (socket: WebSocket, text: string) => void
  /** Called before each HTTP response. */
  requested: (path: string) => unknown
  close(): Promise<void>
}

/** A server with a login, WebSockets (`/room` needs a token), and Socket.IO (`/orders` needs a token). */
export async function startChatApp(options: Partial<ServerOptions> = {}): Promise<ChatApp> {
  const tokens = new Set<string>()
  const server = http.createServer(({ url = '' }, response) => {
    const token = randomUUID()
    tokens.add(token)
    app.log.push({ what: url.slice(1), token })
    void Promise.resolve(app.requested(url)).then(() =>
      response.setHeader('set-cookie', `sid=${token}`).end(JSON.stringify({ token })),
    )
  })
  const io = new Server(server, { destroyUpgrade: false, ...options })
  const sockets = new WebSocketServer({ noServer: true })
  server.on('upgrade', (request, connection, head) => {
    const { pathname, searchParams } = new URL(request.url!, 'http://chat.test')
    app.handshakes.push(request)
    if (pathname.startsWith(io.path())) return
    connection.on('error', () => {})
    const token = searchParams.get('token') ?? ''
    if (pathname === '/room' && !tokens.has(token)) return void connection.end('HTTP/1.1 401 Unauthorized\r\n\r\n')
    sockets.handleUpgrade(request, connection, head, (socket) => {
      app.log.push({ what: 'connect', token })
      if (pathname === '/room') socket.send('welcome')
      socket.on('close', (code) => app.closeCodes.push(code))
      socket.on('message', (data: Buffer) => {
        app.log.push({ what: 'message', token })
        app.answer(socket, data.toString())
      })
    })
  })
  io.of('/orders')
    .use(({ handshake }, next) =>
      next(tokens.has(String(handshake.auth['token'])) ? undefined : new Error('bad token')),
    )
    .on('connection', (socket) => {
      const token = String(socket.handshake.auth['token'])
      app.log.push({ what: 'connect', token })
      socket.on('order', (order: object, acknowledge?: (reply: object) => void) => {
        const id = randomUUID()
        app.log.push({ what: 'order', token }, { what: 'shipped', token })
        socket.nsp.emit('packed', { id })
        socket.nsp.emit('shipped', { ...order, id })
        acknowledge?.({ id })
      })
    })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const app: ChatApp = {
    url: `http://${host}`,
    wsUrl: `ws://${host}`,
    log: [],
    count: (what) => app.log.filter((line) => line.what === what).length,
    handshakes: [],
    closeCodes: [],
    io,
    sockets,
    answer: (_, text) => sockets.clients.forEach((member) => member.send(text)),
    requested: () => {},
    close() {
      for (const { socket } of app.handshakes) socket.destroy()
      server.closeAllConnections()
      return io.close()
    },
  }
  return app
}
