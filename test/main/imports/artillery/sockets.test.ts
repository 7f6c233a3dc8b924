import { describe, expect, it } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { startChatApp } from '../../../support/chat-app.ts'
import { closing } from '../../../support/closing.ts'
import { skippedOf } from '../imported.ts'
import { importScript } from './scripts.ts'

describe('a scenario of Artillery', () => {
  it('with the engine ws sends its messages on one WebSocket, and holds it', async () => {
    const app = closing(await startChatApp())
    const flow = [
      { connect: '{{ target }}/news?day=1' },
      { send: { payload: { id: 'a7' }, capture: { json: '$.id', as: 'id' }, match: { json: '$.id', value: 'a7' } } },
      { loop: [{ send: 'got {{ id }}' }], count: 2 },
      { send: 'bye' },
      { think: 5 },
    ]
    const config = { target: app.wsUrl, ws: { subprotocols: ['chat'] } }
    const imported = await importScript({ config, scenarios: [{ engine: 'ws', flow }] })
    expect(skippedOf(imported)).toEqual({})
    expect(imported.spec.steps!.at(-1)!.request.close).toBe(true)
    expect(imported.spec.steps!.at(-2)!.thinkTime).toBe('5s')
    const { ok, steps } = await tryOnce(imported.spec)
    expect(steps!.map(({ sent }) => sent?.body)).toEqual(['', '{"id":"a7"}', 'got a7', 'got a7', 'bye', ''])
    expect(ok).toBe(true)
    expect(app.handshakes).toMatchObject([{ url: '/news?day=1', headers: { 'sec-websocket-protocol': 'chat' } }])
  })

  it('with the engine socketio mixes requests, acknowledgements and events', async () => {
    const app = closing(await startChatApp())
    const { token } = (await (await fetch(`${app.url}/login`)).json()) as { token: string }
    const namespace = '/orders'
    const flow = [
      { get: { url: '/page' } },
      { namespace, emit: ['order', { item: 'tea' }], acknowledge: { capture: { json: '$.0.id', as: 'id' } } },
      {
        namespace,
        emit: { channel: 'order', data: { item: 'x{{ id }}' } },
        response: { on: 'shipped', data: 'x{{ id }}' },
      },
    ]
    const config = { target: app.url, socketio: { auth: { token }, query: 'v=2', parser: 'own' } }
    const imported = await importScript({ config, scenarios: [{ name: 'Shop', engine: 'socketio', flow }] })
    expect(skippedOf(imported)).toEqual({ 'config.socketio.parser': 'unsupported' })
    const { steps } = await tryOnce(imported.spec)
    expect(steps!.map(({ ok }) => ok)).toEqual([true, true, true, true])
    expect(steps![3]!.body).toContain(`x${steps![2]!.extracted['id']}`)
    expect(app.handshakes).toMatchObject([{ url: '/socket.io/?v=2&EIO=4&transport=websocket' }])
  })
})
