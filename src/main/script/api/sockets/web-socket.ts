import type { ScriptSocket, ScriptTags, SocketEvents } from '../../host.ts'
import { errorTextOf } from '../http/failures.ts'
import type { User } from '../user/virtual-user.ts'
import { closeError, connect, METRICS, Pings, prepareSocket, type SocketCall } from './connect.ts'
import { callAll, HandlerQueue } from './handler-queue.ts'

type Listener = (event: object) => unknown
type EventType = 'open' | 'message' | 'ping' | 'pong' | 'error' | 'close'

const EVENT_TYPES: readonly EventType[] = ['open', 'message', 'ping', 'pong', 'error', 'close']
const PARAMS = new Set(['headers', 'tags', 'jar', 'compression'])

const CONNECTING = 0
const OPEN = 1
const CLOSING = 2
const CLOSED = 3
export const READY_STATES: Readonly<Record<string, number>> = { CONNECTING, OPEN, CLOSING, CLOSED }

const NORMAL = 1000
const MAX_REASON_BYTES = 123

/**
 * A browser-style WebSocket. It does not block the script, and the iteration lasts until all its WebSockets are closed.
 */
export class ScriptWebSocket {
  static {
    Object.assign(this.prototype, READY_STATES)
  }

  readonly url: string
  readonly #user: User
  readonly #queue: HandlerQueue
  readonly #pings: Pings
  readonly #tags: ScriptTags | null
  /** Listeners by event type: `#on` has those set by `onmessage` and the like, `#listeners` by addEventListener(). */
  readonly #on = new Map<EventType, Listener>()
  readonly #listeners = new Map<EventType, Listener[]>()
  readonly #startedAt = performance.now()
  #socket: ScriptSocket | null = null
  #state = CONNECTING
  #binaryType: 'blob' | 'arraybuffer' = 'blob'
  /** The code of the script's `close()`; 0 before that call. It is reported if the server sends no code. */
  #closeCode = 0
  #isHeld = true
  /** Lets the virtual user close this WebSocket when its iteration ends. */
  readonly #handle = { abandon: () => this.#abandon() }

  static {
    for (const type of EVENT_TYPES) {
      Object.defineProperty(this.prototype, `on${type}`, {
        enumerable: true,
        get(this: ScriptWebSocket) {
          return this.#on.get(type) ?? null
        },
        set(this: ScriptWebSocket, listener: unknown) {
          if (listener === null || listener === undefined) this.#on.delete(type)
          else if (typeof listener === 'function') this.#on.set(type, listener as Listener)
          else throw new Error(`a value for 'on${type}' should be callable`)
        },
      })
    }
  }

  constructor(user: User, address: unknown, protocols: unknown, params: unknown) {
    if (!user.isStarted) throw new Error('WebSockets can only be opened within functions.')
    this.url = urlOf(address)
    for (const name of Object.keys(params ?? {})) {
      if (!PARAMS.has(name)) throw new Error(`unknown WebSocket's option ${name}`)
    }
    const offered = protocols === undefined || protocols === null ? [] : [protocols].flat().map(String)
    const call = prepareSocket(user, this.url, params, offered)
    this.#user = user
    this.#tags = call.tags
    this.#queue = new HandlerQueue(user)
    this.#pings = new Pings(user, call.tags)
    // Queue the `open` event now, so that it comes first. Messages can arrive before `connect()` has returned.
    this.#queue.add(() => this.#opened())
    user.hold()
    user.sockets ??= new Set()
    user.sockets.add(this.#handle)
    void this.#run(call)
  }

  get readyState(): number {
    return this.#state
  }

  get bufferedAmount(): number {
    return this.#socket?.bufferedAmount ?? 0
  }

  get extensions(): string {
    return this.#socket?.extensions ?? ''
  }

  get protocol(): string {
    return this.#socket?.protocol ?? ''
  }

  get binaryType(): string {
    return this.#binaryType
  }

  set binaryType(type: string) {
    if (type !== 'blob' && type !== 'arraybuffer') {
      throw new Error(`unknown binaryType ${type}, the supported ones are "blob" and "arraybuffer"`)
    }
    this.#binaryType = type
  }

  addEventListener(type: string, listener: unknown): void {
    if (typeof listener !== 'function') throw new Error(`handler for event type "${type}" isn't a callable function`)
    if (!EVENT_TYPES.includes(type as EventType)) {
      return this.#user.host.log('warn', `can't add event handler: unknown event type: ${type}`)
    }
    const listeners = this.#listeners.get(type as EventType) ?? []
    this.#listeners.set(type as EventType, [...listeners, listener as Listener])
  }

  send(data: unknown): void {
    const socket = this.#openSocket()
    if (
      typeof data !== 'string' &&
      !(data instanceof ArrayBuffer) &&
      !(data instanceof Blob) &&
      !ArrayBuffer.isView(data)
    ) {
      throw new Error(`unsupported send type ${typeof data}`)
    }
    socket.send(data)
    this.#countSent()
  }

  ping(): void {
    this.#openSocket().ping(this.#pings.next())
    this.#countSent()
  }

  close(code?: number, reason = ''): void {
    if (this.#state === CLOSING || this.#state === CLOSED) return
    if (code !== undefined && code !== 0 && code !== NORMAL && !(code >= 3000 && code <= 4999)) {
      throw new Error(
        `InvalidAccessError: Failed to execute 'close' on 'WebSocket': The close code must be either 1000, or between 3000 and 4999. ${code} is neither`,
      )
    }
    if (Buffer.byteLength(reason) > MAX_REASON_BYTES) {
      throw new Error(
        `SyntaxError: Failed to execute 'close' on 'WebSocket': The message must not be greater than 123 bytes`,
      )
    }
    this.#state = CLOSING
    this.#closeCode = code || NORMAL
    // A WebSocket that is still connecting is closed as soon as it is open.
    if (this.#socket === null) return
    this.#socket.close(this.#closeCode, reason)
    this.#countSent()
  }

  /** Counts a sent message. As in k6, this includes pings and the close frame, which `k6/ws` does not count. */
  #countSent(): void {
    this.#user.host.record(METRICS.sent, 1, this.#tags)
  }

  /** Closes the WebSocket at the end of its iteration, without calling the script's listeners. */
  #abandon(): void {
    this.#state = CLOSED
    this.#socket?.close(NORMAL)
    this.#queue.close()
    this.#release()
  }

  #events(): SocketEvents {
    return {
      message: (data) => this.#queue.add(() => this.#received(data)),
      ping: () => this.#queue.add(() => this.#emit('ping')),
      pong: (data) =>
        this.#queue.add(() => {
          this.#pings.answered(data)
          return this.#emit('pong')
        }),
      closed: (code, reason) =>
        this.#queue.add(() => {
          this.#user.host.record(METRICS.duration, performance.now() - this.#startedAt, this.#tags)
          return this.#end(closeError(code, reason), code === 1006 ? this.#closeCode : code, reason)
        }),
    }
  }

  #received(data: string | ArrayBuffer): Promise<void> | undefined {
    if (this.#state !== OPEN) return undefined
    this.#user.host.record(METRICS.received, 1, this.#tags)
    const content = typeof data === 'string' || this.#binaryType === 'arraybuffer' ? data : new Blob([data])
    return this.#emit('message', { data: content, origin: this.url })
  }

  async #run(call: SocketCall): Promise<void> {
    const user = this.#user
    try {
      const reply = await connect(user, call, this.#events())
      if (reply.socket === null && user.loop.isBusy) await user.loop.turn('event')
      if (this.#state === CLOSED) return reply.socket?.close(NORMAL)
      this.#socket = reply.socket
      if (reply.socket === null) await this.#end(errorTextOf(reply) || 'websocket: bad handshake', 0, '')
      else {
        if (this.#state === CLOSING) reply.socket.close(this.#closeCode)
        await this.#queue.run()
      }
    } catch (error) {
      user.fail(error)
    }
    this.#release()
  }

  #opened(): Promise<void> | undefined {
    if (this.#state !== CONNECTING) return undefined
    this.#state = OPEN
    return this.#emit('open')
  }

  #end(error: string | null, code: number, reason: string): Promise<void> | undefined {
    this.#state = CLOSED
    this.#queue.close()
    return callAll(this.#user, [
      () => (error === null ? undefined : this.#emit('error', { error })),
      () => this.#emit('close', { ...(code === 0 ? {} : { code }), reason }),
    ])
  }

  #emit(type: EventType, fields: object = {}): Promise<void> | undefined {
    const event = { type, target: this, timestamp: Date.now(), ...fields }
    const on = this.#on.get(type)
    const listeners = [...(on === undefined ? [] : [on]), ...(this.#listeners.get(type) ?? [])]
    return callAll(
      this.#user,
      listeners.map((listener) => () => listener(event)),
    )
  }

  #openSocket(): ScriptSocket {
    if (this.#state !== OPEN || this.#socket === null) throw new Error('InvalidStateError')
    return this.#socket
  }

  /** Stops keeping the iteration alive. */
  #release(): void {
    if (!this.#isHeld) return
    this.#isHeld = false
    this.#user.sockets!.delete(this.#handle)
    this.#user.release()
  }
}

function urlOf(address: unknown): string {
  if (address === undefined || address === null) throw new Error('WebSocket requires a url')
  const written = `${address as string}`
  const url = URL.parse(written)
  if (url === null) throw new Error(`WebSocket requires valid url, but got "${written}"`)
  if (url.protocol !== 'ws:' && url.protocol !== 'wss:') {
    throw new Error(`WebSocket requires url with scheme ws or wss, but got "${url.protocol.slice(0, -1)}"`)
  }
  if (url.hash !== '') throw new Error(`WebSocket requires no url fragment, but got "${url.hash.slice(1)}"`)
  return written
}
