import type { ScriptSocket, ScriptTags, SocketEvents, SocketReply } from '../../host.ts'
import { blocking } from '../../waiting/current-wait.ts'
import { errorTextOf } from '../http/failures.ts'
import { joinedHeaders } from '../http/response.ts'
import { createModule } from '../user/create-module.ts'
import { MAX_DELAY_MS } from '../user/timers.ts'
import type { User } from '../user/virtual-user.ts'
import { closeError, connect, METRICS, Pings, prepareSocket } from './connect.ts'
import { callAll, HandlerQueue } from './handler-queue.ts'

type Callback = (...args: unknown[]) => unknown

const GOING_AWAY = 1001

/** `k6/ws`. */
export const createWs = createModule<User>({
  connect: (user, url: unknown, ...args: unknown[]) =>
    blocking(
      user,
      user.loop.within(() => connectAndWait(user, url, ...args)),
    ),
})

/** What `ws.connect()` returns: the response that opened the WebSocket, or refused it. */
interface ConnectResponse {
  url: string
  status: number
  headers: Record<string, string>
  body: string
  error: string
}

/** Opens a WebSocket, calls the function of the script with it, and returns when it is closed. */
async function connectAndWait(user: User, url: unknown, ...args: unknown[]): Promise<ConnectResponse> {
  if (!user.isStarted) throw new Error('using websockets in the init context is not supported')
  const [params, setUp] = args.length === 1 ? [undefined, args[0]] : args
  if (args.length < 1 || args.length > 2) throw new Error('invalid number of arguments to ws.connect')
  if (typeof setUp !== 'function') throw new Error('last argument to ws.connect must be a function')
  const call = prepareSocket(user, String(url), params)
  const startedAt = performance.now()
  const session = new Session(user, setUp as Callback, call.tags)
  user.hold()
  try {
    // The handlers may send requests, so these only have to wait until the WebSocket is open.
    const reply = await user.block(() => connect(user, call, session))
    if (reply.socket !== null) await session.run(reply.socket)
    user.host.record(METRICS.duration, performance.now() - startedAt, call.tags)
    if (reply.socket === null && user.http.throws) throw new Error(errorTextOf(reply) || 'websocket: bad handshake')
    return responseOf(reply, call.request.url)
  } finally {
    user.release()
  }
}

function responseOf(reply: SocketReply, url: string): ConnectResponse {
  const { status, body } = reply
  const headers = joinedHeaders(reply.headers)
  return { url: reply.socket === null ? '' : url, status, headers, body, error: errorTextOf(reply) }
}

/** What handlers of the event `error` get. */
class SocketError {
  readonly #message: string

  constructor(message: string) {
    this.#message = message
  }

  error(): string {
    return this.#message
  }

  toString(): string {
    return this.#message
  }

  toJSON(): object {
    return { error: this.#message }
  }
}

/** The socket object of a script, from when it is opened until it is closed. */
class Session implements SocketEvents {
  readonly #user: User
  readonly #queue: HandlerQueue
  readonly #pings: Pings
  readonly #tags: ScriptTags | null
  readonly #handlers = new Map<string, Callback[]>()
  readonly #timers = new Set<NodeJS.Timeout>()
  #socket!: ScriptSocket
  #isClosed = false

  constructor(user: User, setUp: Callback, tags: ScriptTags | null) {
    this.#user = user
    this.#tags = tags
    this.#queue = new HandlerQueue(user)
    this.#pings = new Pings(user, tags)
    // Queue these now, so that they come first. Messages can arrive before `connect()` has returned.
    this.#queue.add(() => setUp(this.#scriptObject()))
    this.#queue.add(() => this.#emit('open'))
  }

  /** Resolves when the WebSocket is closed. Rejects with what the script throws. */
  async run(socket: ScriptSocket): Promise<void> {
    this.#socket = socket
    try {
      await this.#queue.run(true)
    } catch (error) {
      await this.#close(GOING_AWAY)
      throw error
    }
  }

  message(data: string | ArrayBuffer): void {
    this.#queue.add(() => {
      this.#user.host.record(METRICS.received, 1, this.#tags)
      return this.#emit(typeof data === 'string' ? 'message' : 'binaryMessage', data)
    })
  }

  ping(): void {
    this.#queue.add(() => this.#emit('ping'))
  }

  pong(data: string): void {
    this.#queue.add(() => {
      this.#pings.answered(data)
      return this.#emit('pong')
    })
  }

  closed(code: number, reason: string): void {
    const error = closeError(code, reason)
    this.#queue.add(() =>
      callAll(this.#user, [
        () => (error === null ? undefined : this.#emit('error', new SocketError(error))),
        () => this.#close(code),
      ]),
    )
  }

  #scriptObject(): object {
    return {
      on: (event: string, handler: unknown) => {
        if (typeof handler !== 'function') return
        const handlers = this.#handlers.get(event)
        if (handlers === undefined) this.#handlers.set(event, [handler as Callback])
        else handlers.push(handler as Callback)
      },
      send: (message: unknown) => this.#send(String(message)),
      sendBinary: (message: unknown) => {
        if (message instanceof ArrayBuffer) return this.#send(message)
        const type = (message as { constructor?: { name: string } } | null | undefined)?.constructor?.name
        throw new Error(`expected ArrayBuffer as argument, received: ${type ?? String(message)}`)
      },
      ping: () => (this.#isClosed ? this.#refuse() : this.#socket.ping(this.#pings.next())),
      setTimeout: (callback: Callback, ms: unknown) => this.#startTimer('setTimeout', callback, Number(ms)),
      setInterval: (callback: Callback, ms: unknown) => this.#startTimer('setInterval', callback, Number(ms)),
      close: (code?: unknown) => this.#close(code === undefined ? GOING_AWAY : Math.trunc(Number(code)) || 0),
    }
  }

  #send(message: string | ArrayBuffer): unknown {
    if (this.#isClosed) return this.#refuse()
    this.#socket.send(message)
    this.#user.host.record(METRICS.sent, 1, this.#tags)
    return undefined
  }

  /** Reports that the script uses a closed WebSocket. */
  #refuse(): unknown {
    return this.#callNow('error', new SocketError('websocket: close sent'))
  }

  #startTimer(name: 'setTimeout' | 'setInterval', callback: unknown, ms: number): void {
    if (typeof callback !== 'function') throw new TypeError(`${name} needs a function.`)
    if (!(ms > 0)) throw new Error(`${name} requires a >0 timeout parameter, received ${ms.toFixed(2)}`)
    if (this.#isClosed) return
    let isWaiting = false
    const execute = (): void => {
      if (this.#user.isOver) return this.#clearTimers()
      // Skip this tick if the callback of the previous one is still queued.
      if (isWaiting) return
      isWaiting = true
      this.#queue.add(() => {
        isWaiting = false
        return (callback as Callback)()
      })
    }
    const start = name === 'setTimeout' ? setTimeout : setInterval
    this.#timers.add(start(execute, Math.min(ms, MAX_DELAY_MS)))
  }

  #clearTimers(): void {
    for (const timer of this.#timers) clearTimeout(timer)
    this.#timers.clear()
  }

  /** Closes the WebSocket and calls the `close` handlers at once, even while another handler is running. */
  #close(code: number): unknown {
    if (this.#isClosed) return undefined
    this.#isClosed = true
    this.#clearTimers()
    this.#socket.close(code)
    this.#queue.close()
    return this.#callNow('close', code)
  }

  /** Blocks its caller if a handler does. */
  #callNow(event: string, value: unknown): unknown {
    const handling = this.#user.loop.within(() => this.#emit(event, value))
    return handling && blocking(this.#user, handling)
  }

  #emit(event: string, ...values: unknown[]): Promise<void> | undefined {
    const handlers = this.#user.isOver ? [] : (this.#handlers.get(event) ?? [])
    return callAll(
      this.#user,
      handlers.map((handler) => () => handler(...values)),
    )
  }
}
