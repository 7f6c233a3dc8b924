import type { Socket } from 'node:net'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { describeSocketError, withServerReason, type Failure } from '../common/failure.ts'
import { statusOf } from '../http1/http1-bytes.ts'
import { CLOSE, MAX_BACKLOG, NO_STATUS, NORMAL, PONG, PROTOCOL_ERROR } from './websocket-frames.ts'
import {
  WebSocketParser,
  closeName,
  closePayload,
  encodeFrame,
  type MessageHandler,
  type Outgoing,
} from './websocket-frames.ts'
import { splitHead, type Upgrade } from './websocket-upgrade.ts'

/** An HTTP response with a redirect or an error status instead of the upgrade. */
export interface Refusal {
  status: number
  head: Buffer
  /** As much of the body as arrived together with the head. */
  body: Buffer
}

export interface ClientEvents {
  opened(head: Buffer): void
  /** @param data cut at the size limit. */
  message(data: Buffer, isBinary: boolean): void
  pong(payload: Buffer): void
  /** The last event. It does not follow {@link WebSocketClient.close}. */
  lost(failure: Failure, refusal?: Refusal): void
}

/** How long the server may take for its part of the closing handshake. */
const CLOSING_MS = 1000

/** A WebSocket that delivers whole messages, on a connection that is already open. */
export class WebSocketClient implements MessageHandler {
  /** Number of reads so far. Messages of one read arrived at the same time. */
  reads = 0
  readonly #socket: Socket
  readonly #events: ClientEvents
  readonly #maxBytes: number
  readonly #parser = new WebSocketParser(this)
  #handshake: { upgrade: Upgrade; received: Buffer } | null
  readonly #parts: Uint8Array[] = []
  #length = 0
  #isBinary = false
  #isClosed = false
  #counted = 0

  constructor(socket: Socket, upgrade: Upgrade, maxBytes: number, events: ClientEvents) {
    this.#socket = socket
    this.#events = events
    this.#maxBytes = maxBytes
    this.#handshake = { upgrade, received: Buffer.alloc(0) }
    socket
      .on('data', (bytes: Buffer) => this.#read(bytes))
      .on('error', (error) => this.#lose(describeSocketError(error, false)))
      .on('close', () => this.#lose({ kind: 'eof', message: msg('webSocketFailure.closedWithoutFrame') }))
      .resume()
      .write(upgrade.wire)
  }

  /** Returns the bytes received since the last call. */
  takeReceived(): number {
    const before = this.#counted
    this.#counted = this.#socket.bytesRead
    return this.#counted - before
  }

  /** Whether frames can be encoded. The handshake may still have to decide on their compression. */
  get canEncode(): boolean {
    return this.#handshake?.upgrade.deflateOf == null
  }

  encode({ opcode, payload }: Outgoing): Buffer {
    return encodeFrame(opcode, payload, this.#parser.deflate)
  }

  /** Sends a frame for which nobody waits, and returns its size. Such frames would pile up if the server does not read. */
  sendUnwatched(message: Outgoing): number {
    if (this.#socket.writableLength > MAX_BACKLOG) {
      this.#lose({ kind: 'protocol', message: msg('connection.serverDoesNotRead') })
      return 0
    }
    const frame = this.encode(message)
    this.write(frame)
    return frame.length
  }

  /** @param written called when the kernel has accepted the frame. */
  write(frame: Buffer, written?: () => void): void {
    if (!this.#isClosed) this.#socket.write(frame, written && ((error) => error == null && written()))
  }

  /** @param closed called when the server has closed its side too, or has taken too long. */
  close(code: number = NORMAL, closed?: () => void): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#parser.refuse('closed')
    const socket = this.#socket
    if (closed !== undefined) socket.once('close', closed)
    if (this.#handshake !== null || !socket.writable) return void socket.destroy()
    const timer = setTimeout(() => socket.destroy(), CLOSING_MS).unref()
    socket.once('close', () => clearTimeout(timer)).end(encodeFrame(CLOSE, closePayload(code)))
  }

  onMessage(isBinary: boolean): void {
    this.#isBinary = isBinary
    this.#length = 0
  }

  onContent(bytes: Uint8Array, start: number, end: number): void {
    const room = this.#maxBytes - this.#length
    if (room > 0) this.#parts.push(bytes.subarray(start, Math.min(end, start + room)))
    this.#length += end - start
  }

  onMessageEnd(): void {
    const data = Buffer.concat(this.#parts)
    // A new array would live until the next message, and end up as garbage in the old generation, with that message.
    this.#parts.length = 0
    this.#events.message(data, this.#isBinary)
  }

  onPing(payload: Buffer): void {
    this.sendUnwatched({ opcode: PONG, payload })
  }

  onPong(payload: Buffer): void {
    this.#events.pong(payload)
  }

  onClose(code: number, reason: string): void {
    const closed = msg('webSocketFailure.closed', { reason: closeName(code) })
    this.#lose({
      kind: 'eof',
      message: withServerReason(closed, reason),
      isOrderly: code === NORMAL || code === NO_STATUS,
    })
  }

  #read(bytes: Buffer): void {
    this.reads++
    const frames = this.#handshake === null ? bytes : this.#readHead(bytes)
    if (frames === null || this.#isClosed || this.#parser.push(frames, 0, frames.length)) return
    this.#lose({ kind: 'protocol', message: this.#parser.error! })
  }

  /** Returns the bytes after the head, once the server has accepted the upgrade. */
  #readHead(bytes: Buffer): Buffer | null {
    const handshake = this.#handshake!
    handshake.received = Buffer.concat([handshake.received, bytes])
    const split = splitHead(handshake.received)
    if (split === null || 'kind' in split) {
      if (split !== null) this.#lose(split)
      return null
    }
    const { head, rest } = split
    const failure = handshake.upgrade.judge(head)
    if (failure !== null) {
      const status = statusOf(head, 0, head.indexOf('\r\n'))
      this.#lose(failure, status >= 300 ? { status, head, body: rest } : undefined)
      return null
    }
    this.#handshake = null
    this.#parser.deflate = handshake.upgrade.deflateOf?.(head) ?? null
    this.#events.opened(head)
    return rest
  }

  #lose(failure: Failure, refusal?: Refusal): void {
    if (this.#isClosed) return
    this.close(failure.kind === 'protocol' ? PROTOCOL_ERROR : NORMAL)
    this.#events.lost(failure, refusal)
  }
}
