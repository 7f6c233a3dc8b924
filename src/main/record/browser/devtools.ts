import { once } from 'node:events'
import { WebSocket } from 'ws'

/** The DevTools protocol of a browser. Events and commands belong to a session, one for each page, frame or worker. */
export interface DevTools {
  readonly send: (method: string, params?: object, session?: string) => Promise<Record<string, unknown>>
  readonly on: (event: string, listener: (params: never, session: string) => void) => void
}

/** Response bodies can be large. */
const MAX_BYTES = 512 * 2 ** 20

interface Reply {
  id?: number
  method?: string
  params?: object
  sessionId?: string
  result?: Record<string, unknown>
  error?: { message: string }
}

/** Connects to a browser. Commands that are pending when the browser closes are rejected. */
export async function connectDevTools(url: string): Promise<DevTools & { closed: Promise<void> }> {
  const socket = new WebSocket(url, { maxPayload: MAX_BYTES, perMessageDeflate: false })
  await once(socket, 'open')
  const pending = new Map<number, PromiseWithResolvers<Record<string, unknown>>>()
  const listeners = new Map<string, (params: never, session: string) => void>()
  const closed = Promise.withResolvers<void>()
  let last = 0
  socket.on('message', (data: Buffer) => {
    const {
      id,
      method = '',
      params = {},
      sessionId = '',
      result = {},
      error,
    } = JSON.parse(data.toString('utf8')) as Reply
    if (id === undefined) return listeners.get(method)?.(params as never, sessionId)
    if (error === undefined) pending.get(id)?.resolve(result)
    else pending.get(id)?.reject(new Error(error.message))
    pending.delete(id)
  })
  socket.on('error', () => socket.terminate())
  socket.on('close', () => {
    closed.resolve()
    for (const { reject } of pending.values()) reject(new Error('The browser was closed.'))
  })
  return {
    closed: closed.promise,
    on: (event, listener) => void listeners.set(event, listener),
    send: (method, params = {}, sessionId) => {
      const reply = Promise.withResolvers<Record<string, unknown>>()
      pending.set(++last, reply)
      socket.send(JSON.stringify({ id: last, method, params, ...(sessionId === undefined ? {} : { sessionId }) }))
      return reply.promise
    },
  }
}
