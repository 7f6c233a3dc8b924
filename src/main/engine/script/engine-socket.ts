import type { ClientRequestArgs, IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { WebSocket } from 'ws'
import type { ClientOptions } from 'ws'
import type { ScriptSocket, SocketEvents, SocketReply, SocketRequest } from '../../script/host.ts'
import { binary } from '../request/variable-places.ts'
import { LaneFailure, timeoutsOf } from '../transport/common/failure.ts'
import { isCloseCode } from '../transport/websocket/websocket-frames.ts'
import { MAX_BODY_BYTES } from './script-targets.ts'
import { inBackground } from './in-background.ts'

/** How long to wait for the server's part of the closing handshake. */
const CLOSING_MS = 1000
const GOING_AWAY = 1001
/** If a server refuses a WebSocket, the script gets this much of the response body, as in k6. */
const MAX_REFUSAL_BYTES = 1024

/** The server's response does not open a WebSocket. */
export class HandshakeFailure extends Error {}

/** One WebSocket of a script, on a connection that is already open. */
export class EngineSocket implements ScriptSocket {
  /** Rejects without a valid response. */
  readonly reply: Promise<SocketReply>
  protocol = ''
  readonly #client: WebSocket
  readonly #connection: Socket
  readonly #events: SocketEvents
  readonly #whenClosed: () => void
  #isOpen = false

  /** @param whenClosed called once, also if the WebSocket was not opened. */
  constructor(connection: Socket, request: SocketRequest, events: SocketEvents, whenClosed: () => void) {
    this.#connection = connection
    this.#events = events
    this.#whenClosed = whenClosed
    try {
      this.#client = new WebSocket(request.url, optionsOf(connection, request))
    } catch (error) {
      connection.destroy()
      throw new HandshakeFailure((error as Error).message)
    }
    connection.once('close', whenClosed)
    this.#client.binaryType = 'arraybuffer'
    this.reply = this.#open(request)
    this.#forwardEvents()
  }

  get extensions(): string {
    return this.#client.extensions
  }

  get bufferedAmount(): number {
    return this.#client.bufferedAmount
  }

  get bytesSent(): number {
    return this.#connection.bytesWritten
  }

  get bytesReceived(): number {
    return this.#connection.bytesRead
  }

  send(data: string | ArrayBuffer | ArrayBufferView | Blob): void {
    // A failed send closes the connection, and the script learns of it through the `close` event.
    this.#client.send(data as Parameters<WebSocket['send']>[0], () => {})
  }

  ping(data: string): void {
    this.#client.ping(data, undefined, () => {})
  }

  close(code: number, reason = ''): void {
    if (isCloseCode(code)) this.#client.close(code, reason)
    else this.#client.close()
  }

  /** The iteration has ended: the script receives nothing more. */
  abandon(): void {
    if (this.#isOpen) this.close(GOING_AWAY)
    else this.#connection.destroy()
    this.#whenClosed()
    this.#end(GOING_AWAY, '')
  }

  destroy(): void {
    this.#connection.destroy()
  }

  #open({ timeoutMs }: SocketRequest): Promise<SocketReply> {
    return new Promise((resolve, reject) => {
      let head: IncomingMessage
      this.#client
        .once('upgrade', (response) => {
          head = response
          this.protocol = response.headers['sec-websocket-protocol'] ?? ''
          // As in k6, the server need not choose one of the subprotocols. `ws` would refuse that.
          delete response.headers['sec-websocket-protocol']
        })
        .once('open', () => {
          this.#isOpen = true
          resolve({ ...replyOf(head), socket: this })
        })
        .once('unexpected-response', (_, response) => {
          inBackground(
            textOf(response).then((body) => {
              resolve({ ...replyOf(response), body })
              this.#connection.destroy()
            }),
          )
        })
        .on('error', (error: NodeJS.ErrnoException) => {
          // Once the WebSocket is open, an error is followed by the `close` event, which reports it.
          if (this.#isOpen) return
          this.#connection.destroy()
          if (/timed out$/.test(error.message)) {
            const { kind, message } = timeoutsOf(timeoutMs).response
            reject(new LaneFailure(kind, message))
          } else reject(/^(ECONN|EPIPE)/.test(error.code ?? '') ? error : new HandshakeFailure(error.message))
        })
    })
  }

  #forwardEvents(): void {
    this.#client
      .on('message', (data, isBinary) => {
        if (this.#isOpen) this.#events.message(isBinary ? (data as ArrayBuffer) : (data as Buffer).toString())
      })
      .on('ping', () => this.#isOpen && this.#events.ping())
      .on('pong', (data) => this.#isOpen && this.#events.pong(data.toString()))
      .on('close', (code, reason) => this.#end(code, reason.toString()))
  }

  #end(code: number, reason: string): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.#events.closed(code, reason)
  }
}

/** `closeTimeout` is missing in the types of `ws`. */
type Options = ClientOptions & ClientRequestArgs & { closeTimeout: number }

function optionsOf(connection: Socket, request: SocketRequest): Options {
  return {
    createConnection: () => connection,
    headers: Object.fromEntries(request.headers.map(([name, value]) => [name, binary(value)])),
    handshakeTimeout: request.timeoutMs,
    closeTimeout: CLOSING_MS,
    maxPayload: MAX_BODY_BYTES,
    // No compression context is kept between messages, as in k6: it would take memory for each socket.
    perMessageDeflate: request.compresses
      ? { clientNoContextTakeover: true, serverNoContextTakeover: true, threshold: 0 }
      : false,
  }
}

function replyOf({ statusCode = 0, rawHeaders }: IncomingMessage): SocketReply {
  const headers: SocketReply['headers'] = []
  for (let i = 0; i < rawHeaders.length; i += 2) headers.push([rawHeaders[i]!, rawHeaders[i + 1]!])
  return { status: statusCode, headers, body: '', error: null, socket: null }
}

/** Reads the first part of the body of a response. */
async function textOf(response: IncomingMessage): Promise<string> {
  let body = Buffer.alloc(0)
  try {
    for await (const chunk of response) {
      body = Buffer.concat([body, chunk as Buffer])
      if (body.length >= MAX_REFUSAL_BYTES) break
    }
  } catch {
    // The connection was closed early, but the status is known.
  }
  return body.toString('utf8', 0, MAX_REFUSAL_BYTES)
}
