import { randomUUID } from 'node:crypto'
import { once, type EventEmitter } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { WebSocketServer } from 'ws'
import type { FeedCounts } from './start-feed.ts'

/**
 * Sends a message every 5 s to each WebSocket and to each reader of `/events`, and prints its port. Any other request
 * gets the counts so far.
 */
const EVERY_MS = 5000
const counts: FeedCounts = { opened: 0, open: 0, sent: 0 }

function feed(connection: EventEmitter, send: (message: string) => void): void {
  counts.opened++
  counts.open++
  const timer = setInterval(() => {
    counts.sent++
    send(JSON.stringify({ id: randomUUID(), type: 'price', symbol: 'TEA', price: Math.random() * 100 }))
  }, EVERY_MS)
  connection.once('close', () => {
    counts.open--
    clearInterval(timer)
  })
}

const server = createServer((request, response) => {
  if (request.url !== '/events') return void response.end(JSON.stringify(counts))
  response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders()
  feed(response, (message) => response.write(`data: ${message}\n\n`))
})
new WebSocketServer({ server, perMessageDeflate: false }).on('connection', (socket) => {
  socket.on('error', () => socket.terminate())
  feed(socket, (message) => socket.send(message))
})
await once(server.listen({ port: 0, host: '127.0.0.1', backlog: 4096 }), 'listening')
console.log((server.address() as AddressInfo).port)
