import { connect, type ClientHttp2Session } from 'node:http2'
import type { Socket } from 'node:net'
import { english } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/lanes.ts'
import type { GrpcChannel, GrpcEvents, GrpcRequest } from '../../script/host.ts'
import { EngineCall, type CallConnection } from './engine-call.ts'
import { setAwakeTimeout } from '../../system/awake-clock.ts'

/** HTTP/2 flow-control window. It is large, as in other clients, so big responses do not wait for window updates. */
const WINDOW_BYTES = 1024 * 1024
const CONNECTION_WINDOW_BYTES = 16 * WINDOW_BYTES
const SESSION_MEMORY_MB = 100

export interface ChannelParts {
  authority: string
  isSecure: boolean
  /** Opens a connection to the server, with TLS if it is needed. */
  dial: () => Promise<Socket>
  timeoutMs: number
  /** Called after each gRPC call with the bytes that the connection has transferred since the previous report. */
  transferred(sent: number, received: number): void
}

/** The connection of one gRPC client in a script. If the server closes it, the next call opens another one. */
export class EngineChannel implements GrpcChannel, CallConnection {
  readonly #parts: ChannelParts
  readonly #calls = new Set<EngineCall>()
  #session: ClientHttp2Session | null = null
  #socket: Socket | null = null
  /** Bytes of this socket that were counted. */
  #sent = 0
  #received = 0
  #opening: Promise<ClientHttp2Session> | null = null
  #isClosed = false

  constructor(parts: ChannelParts) {
    this.#parts = parts
  }

  get isOpen(): boolean {
    return this.session !== null
  }

  get session(): ClientHttp2Session | null {
    const session = this.#session
    return session === null || session.closed || session.destroyed ? null : session
  }

  reopen(): Promise<ClientHttp2Session> {
    this.#opening ??= this.#open().finally(() => (this.#opening = null))
    return this.#opening
  }

  call(request: GrpcRequest, events: GrpcEvents): EngineCall {
    const call = new EngineCall(this, this.#headOf(request), request, events)
    this.#calls.add(call)
    return call
  }

  callEnded(call: EngineCall): void {
    this.#calls.delete(call)
    this.#countBytes()
    if (this.#isClosed && this.#calls.size === 0) this.#session?.close()
  }

  close(): void {
    this.#isClosed = true
    for (const call of [...this.#calls]) call.abort()
    this.#session?.close()
  }

  /** Ends the calls under way without calling the script. */
  cancelCalls(): void {
    for (const call of [...this.#calls]) call.cancel()
  }

  /** Closes the connection without calling the script. */
  destroy(): void {
    this.#isClosed = true
    this.cancelCalls()
    this.#session?.destroy()
  }

  async #open(): Promise<ClientHttp2Session> {
    const { authority, isSecure, dial, timeoutMs } = this.#parts
    const socket = await dial()
    const session = connect(`${isSecure ? 'https' : 'http'}://${authority}`, {
      createConnection: () => socket,
      settings: { enablePush: false, initialWindowSize: WINDOW_BYTES },
      maxSessionMemory: SESSION_MEMORY_MB,
    })
    this.#session = session
    this.#socket = socket
    this.#sent = this.#received = 0
    await untilReady(session, timeoutMs)
    session.setLocalWindowSize(CONNECTION_WINDOW_BYTES)
    if (this.#isClosed) session.close()
    return session
  }

  #countBytes(): void {
    const { bytesWritten, bytesRead } = this.#socket ?? { bytesWritten: 0, bytesRead: 0 }
    this.#parts.transferred(bytesWritten - this.#sent, bytesRead - this.#received)
    this.#sent = bytesWritten
    this.#received = bytesRead
  }

  #headOf({ method, metadata, timeoutMs }: GrpcRequest): Record<string, string | string[]> {
    const { authority, isSecure } = this.#parts
    const head: Record<string, string | string[]> = {
      ':method': 'POST',
      ':scheme': isSecure ? 'https' : 'http',
      ':path': method,
      ':authority': authority,
      'content-type': 'application/grpc',
      'user-agent': 'stampede',
      te: 'trailers',
      'grpc-accept-encoding': 'identity,gzip',
    }
    if (timeoutMs !== Infinity) head['grpc-timeout'] = `${Math.min(99_999_999, Math.ceil(timeoutMs))}m`
    for (const [name, value] of metadata) head[name] = value
    return head
  }
}

/** Waits for the server's SETTINGS frame, which proves that it speaks HTTP/2. */
function untilReady(session: ClientHttp2Session, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => {
      clearTimeout(timer)
      session.destroy()
      reject(new Error(reason))
    }
    const timer = setAwakeTimeout(() => fail(english(msg('connection.notInTime'))), timeoutMs)
    session
      .once('remoteSettings', () => {
        clearTimeout(timer)
        resolve()
      })
      // This listener is never removed: an `error` event without a listener would end the process.
      .on('error', (error: Error) => fail(error.message))
      .once('close', () => fail(english(msg('http2Failure.closedBeforeSettings'))))
  })
}
