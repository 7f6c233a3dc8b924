import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { WebSocketServer } from 'ws'
import { REPLY_ID } from './start-echo.ts'

/**
 * Echoes WebSocket messages with the `ws` package, and prints its port. It replaces {@link REPLY_ID} in a message with
 * a new id. Any plain HTTP request gets the number of messages so far.
 */
let messages = 0
const server = createServer((_request, response) => response.end(String(messages)))
const sockets = new WebSocketServer({ server, perMessageDeflate: false })
sockets.on('headers', (headers) => headers.push(`X-Request-Id: ${randomUUID()}`))
sockets.on('connection', (socket) => {
  socket.on('error', () => socket.terminate())
  socket.on('message', (data: Buffer, binary) => {
    messages++
    const at = data.indexOf(REPLY_ID)
    if (at >= 0) data.write(randomUUID(), at, 'latin1')
    socket.send(data, { binary })
  })
})
await once(server.listen({ port: 0, host: '127.0.0.1', backlog: 4096 }), 'listening')
console.log((server.address() as AddressInfo).port)
