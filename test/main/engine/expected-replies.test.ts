import http from 'node:http'
import net from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { WebSocketServer } from 'ws'
import { portOf } from '../../support/closing.ts'
import { runFlow } from '../../support/flow-run.ts'

const load = { connections: 2, requests: 6 }

describe('variables in expect of a single request', () => {
  it.each(['contains "id {{seq}}{{vars.end}}"', 'matches "^id {{seq}}{{vars.end}}"'])(
    'tell the reply on a WebSocket from other messages: %s',
    async (expected) => {
      const server = http.createServer()
      onTestFinished(() => void server.close())
      new WebSocketServer({ server }).on('connection', (socket) =>
        socket.on('message', (id: Buffer) => {
          socket.send(`id ${id.toString()}0. other`)
          socket.send(`id ${id.toString()}. own`)
        }),
      )
      const request = { url: `ws://127.0.0.1:${await portOf(server)}/`, send: '{{seq}}', expect: expected }
      const { aggregate } = await runFlow({ load, vars: { end: '.' }, request, checks: ['body contains "own"'] })
      expect(aggregate.ledger()).toMatchObject({ completed: 6, failed: 0 })
      expect(aggregate.sent().extraReplies).toBeUndefined()
    },
  )

  it.each(['until "A{{seq}} OK"', 'matches "A{{seq}} (OK|NO)"'])('end a reply over TCP: %s', async (expected) => {
    const server = net.createServer((socket) =>
      socket.on('error', () => {}).on('data', (tag) => socket.write(`A0 OK, mail, ${tag.toString()} OK`)),
    )
    onTestFinished(() => void server.close())
    const request = { url: `tcp://127.0.0.1:${await portOf(server)}`, send: 'A{{seq}}', expect: expected }
    const { aggregate } = await runFlow({ load, request, checks: ['body contains "mail"'] })
    expect(aggregate.ledger()).toMatchObject({ completed: 6, failed: 0 })
  })
})
