import { type Text, english } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { isUtf8 } from 'node:buffer'
import { randomFillSync } from 'node:crypto'
import type { MessageDeflate } from './message-deflate.ts'

/** WebSocket frames (RFC 6455 §5). Encodes a client's frames, masked and unfragmented, and parses a server's. */

export const TEXT = 1
export const BINARY = 2
export const CLOSE = 8
export const PING = 9
export const PONG = 10

/** Close codes (§7.4.1). */
export const NORMAL = 1000
export const PROTOCOL_ERROR = 1002
export const NO_STATUS = 1005

/** Limit of unsent bytes; pongs pile up only if the server does not read. */
export const MAX_BACKLOG = 1_048_576

/** Largest payload of a control frame (§5.5). */
const MAX_CONTROL_BYTES = 125

/** Masking keys must be unpredictable (§5.3). They are taken from the system, a thousand at a time. */
const keys = new Uint8Array(4096)
const keyWords = new Int32Array(keys.buffer)
let nextKey = keys.length

/** Longer payloads are masked word by word; below this size creating the typed array costs more than it saves. */
const LONG_PAYLOAD = 256

/** The bit RSV1, which marks a compressed message (RFC 7692 §6). */
const COMPRESSED = 0x40

/** A message or a ping. */
export interface Outgoing {
  readonly opcode: number
  readonly payload: Buffer
}

/** @param deflate compresses the payload, unless it is that of a control frame. */
export function encodeFrame(opcode: number, payload: Uint8Array, deflate: MessageDeflate | null = null): Buffer {
  if (deflate !== null && opcode < CLOSE) return encodeFrame(COMPRESSED | opcode, deflate.deflate(payload))
  const { length } = payload
  const extended = length < 126 ? 0 : length < 65_536 ? 2 : 8
  const headed = 6 + extended
  const frame = length < LONG_PAYLOAD ? Buffer.allocUnsafe(headed + length) : withAlignedPayload(headed, length)
  frame[0] = 0x80 | opcode
  frame[1] = 0x80 | (extended === 0 ? length : extended === 2 ? 126 : 127)
  if (extended === 2) frame.writeUInt16BE(length, 2)
  else if (extended === 8) frame.writeBigUInt64BE(BigInt(length), 2)
  const key = unusedKey()
  frame[headed - 4] = keys[key]!
  frame[headed - 3] = keys[key + 1]!
  frame[headed - 2] = keys[key + 2]!
  frame[headed - 1] = keys[key + 3]!
  if (length < LONG_PAYLOAD) maskBytes(frame, headed, payload, key)
  else maskWords(frame, headed, payload, key)
  return frame
}

/** A close payload with a status code and no reason (§5.5.1). */
export function closePayload(code: number): Buffer {
  return Buffer.from([code >> 8, code & 255])
}

/** Allocates a frame whose payload is aligned to 4 bytes, as an Int32Array requires. */
function withAlignedPayload(headed: number, length: number): Buffer {
  const spare = -headed & 3
  const frame = Buffer.allocUnsafe(spare + headed + length)
  return spare === 0 ? frame : frame.subarray(spare)
}

/** Returns the offset of an unused key in {@link keys}. */
function unusedKey(): number {
  if (nextKey === keys.length) {
    randomFillSync(keys)
    nextKey = 0
  }
  nextKey += 4
  return nextKey - 4
}

function maskBytes(frame: Buffer, at: number, payload: Uint8Array, key: number): void {
  const [a, b, c, d] = [keys[key]!, keys[key + 1]!, keys[key + 2]!, keys[key + 3]!]
  const whole = payload.length & ~3
  let to = at
  let from = 0
  for (; from < whole; from += 4, to += 4) {
    frame[to] = payload[from]! ^ a
    frame[to + 1] = payload[from + 1]! ^ b
    frame[to + 2] = payload[from + 2]! ^ c
    frame[to + 3] = payload[from + 3]! ^ d
  }
  maskRest(frame, at, payload, key, from)
}

function maskWords(frame: Buffer, at: number, payload: Uint8Array, key: number): void {
  frame.set(payload, at)
  const words = new Int32Array(frame.buffer, frame.byteOffset + at, payload.length >> 2)
  const word = keyWords[key >> 2]!
  for (let i = 0; i < words.length; i++) words[i]! ^= word
  maskRest(frame, at, payload, key, payload.length & ~3)
}

function maskRest(frame: Buffer, at: number, payload: Uint8Array, key: number, from: number): void {
  for (let i = from; i < payload.length; i++) frame[at + i] = payload[i]! ^ keys[key + (i & 3)]!
}

const CLOSE_NAMES: Record<number, Text> = {
  1000: msg('closeCode.normal'),
  1001: msg('closeCode.goingAway'),
  1002: msg('closeCode.protocolError'),
  1003: msg('closeCode.unsupportedData'),
  1005: msg('closeCode.noStatus'),
  1007: msg('closeCode.invalidPayload'),
  1008: msg('closeCode.policyViolation'),
  1009: msg('closeCode.messageTooBig'),
  1010: msg('closeCode.extensionMissing'),
  1011: msg('closeCode.internalError'),
  1012: msg('closeCode.serviceRestart'),
  1013: msg('closeCode.tryAgainLater'),
  1014: msg('closeCode.badGateway'),
}

/** Formats a close code, such as `1011 internal error`; unknown codes as number only. */
export function closeName(code: number): Text {
  const name = CLOSE_NAMES[code]
  return name === undefined ? String(code) : `${code} ${english(name)}`
}

/** Codes that a close frame may contain (§7.4). */
export function isCloseCode(code: number): boolean {
  return (
    (code >= 1000 && code <= 1014 && code !== 1004 && code !== 1005 && code !== 1006) || (code >= 3000 && code < 5000)
  )
}

/** Receives what the parser finds. */
export interface MessageHandler {
  /** A message begins. */
  onMessage(binary: boolean): void
  onContent(bytes: Uint8Array, start: number, end: number): void
  onMessageEnd(): void
  /** Valid only during the call. */
  onPing(payload: Buffer): void
  onPong(payload: Buffer): void
  /** @param code 1005 when the server sent none. */
  onClose(code: number, reason: string): void
}

const CONTINUATION = 0
const MAX_HEAD_BYTES = 10

const HEAD = 0
const CONTENT = 1
const CONTROL = 2

/**
 * Parses the frames of a server (RFC 6455 §5) from input that may be cut anywhere, and joins fragments to messages.
 * Holds at most one control frame; content is passed on as it arrives, unless it is compressed.
 */
export class WebSocketParser {
  /** Error message; null while there is no error. */
  error: Text | null = null
  /** Set if the handshake has agreed on it. */
  deflate: MessageDeflate | null = null

  private readonly handler: MessageHandler
  private readonly head = Buffer.allocUnsafe(MAX_HEAD_BYTES)
  private headLength = 0
  private headNeeded = 2
  private state = HEAD
  private opcode = 0
  private final = false
  /** A message has begun and not ended: only its continuations may follow. */
  private inMessage = false
  private isCompressed = false
  /** Bytes of the payload that have not arrived yet. */
  private left = 0
  private control: Buffer | null = null
  private controlLength = 0

  constructor(handler: MessageHandler) {
    this.handler = handler
  }

  /** A frame or a message has begun and is incomplete. */
  get within(): boolean {
    return this.inMessage || this.headLength > 0 || this.state !== HEAD
  }

  /** Parses `[start, end)`. Returns false when it is not a WebSocket frame, see {@link error}. */
  push(bytes: Uint8Array, start: number, end: number): boolean {
    let at = start
    while (at < end && this.error === null) {
      if (this.state === HEAD) at = this.readHead(bytes, at, end)
      else if (this.state === CONTENT) at = this.readContent(bytes, at, end)
      else at = this.readControl(bytes, at, end)
    }
    return this.error === null
  }

  /** Stops parsing with an error. May also be called by the handler. */
  refuse(what: Text): void {
    this.error ??= what
  }

  private readHead(bytes: Uint8Array, start: number, end: number): number {
    let at = start
    while (at < end && this.headLength < this.headNeeded) {
      this.head[this.headLength++] = bytes[at++]!
      if (this.headLength === 2) this.headNeeded = neededFor(this.head[1]! & 0x7f)
    }
    if (this.headLength === this.headNeeded) this.parseFrameHead()
    return at
  }

  private parseFrameHead(): void {
    const { head } = this
    this.headLength = 0
    this.headNeeded = 2
    this.final = (head[0]! & 0x80) !== 0
    this.opcode = head[0]! & 0x0f
    const length = lengthIn(head)
    const wrong = this.checkFrame(length)
    if (wrong !== null) return this.refuse(wrong)
    this.left = length
    if (this.opcode >= CLOSE) return this.beginControl(length)
    if (this.opcode !== CONTINUATION) {
      this.isCompressed = (head[0]! & COMPRESSED) !== 0
      this.handler.onMessage(this.opcode === BINARY)
    }
    this.inMessage = true
    this.state = CONTENT
    if (length === 0) this.contentOver()
  }

  private checkFrame(length: number): Text | null {
    const { head, opcode } = this
    const mayBeCompressed = this.deflate !== null && (opcode === TEXT || opcode === BINARY)
    if ((head[0]! & (mayBeCompressed ? 0x30 : 0x70)) !== 0) return msg('webSocketFailure.reservedBits')
    if ((head[1]! & 0x80) !== 0) return msg('webSocketFailure.masked')
    if (length < 0) return msg('webSocketFailure.frameTooLong')
    if (opcode >= CLOSE) return this.checkControlFrame(length)
    if (opcode === CONTINUATION) return this.inMessage ? null : msg('webSocketFailure.continuation')
    if (opcode !== TEXT && opcode !== BINARY) return msg('webSocketFailure.frameUnknown')
    return this.inMessage ? msg('webSocketFailure.messageInMessage') : null
  }

  private checkControlFrame(length: number): Text | null {
    if (this.opcode > PONG) return msg('webSocketFailure.frameUnknown')
    if (!this.final) return msg('webSocketFailure.controlFragment')
    return length > MAX_CONTROL_BYTES ? msg('webSocketFailure.controlTooLong') : null
  }

  private readContent(bytes: Uint8Array, start: number, end: number): number {
    const next = Math.min(end, start + this.left)
    this.left -= next - start
    if (this.isCompressed) this.error ??= this.deflate!.add(bytes, start, next)
    else this.handler.onContent(bytes, start, next)
    if (this.left === 0) this.contentOver()
    return next
  }

  private contentOver(): void {
    this.state = HEAD
    if (!this.final) return
    this.inMessage = false
    if (this.isCompressed) {
      const message = this.error ?? this.deflate!.inflate()
      if (!Buffer.isBuffer(message)) return this.refuse(message)
      this.handler.onContent(message, 0, message.length)
    }
    this.handler.onMessageEnd()
  }

  private beginControl(length: number): void {
    this.state = CONTROL
    this.controlLength = 0
    this.control = Buffer.allocUnsafe(length)
    if (length === 0) this.controlOver(this.control)
  }

  private readControl(bytes: Uint8Array, start: number, end: number): number {
    const control = this.control!
    const next = Math.min(end, start + this.left)
    control.set(bytes.subarray(start, next), this.controlLength)
    this.controlLength += next - start
    this.left -= next - start
    if (this.left === 0) this.controlOver(control)
    return next
  }

  private controlOver(payload: Buffer): void {
    this.state = HEAD
    this.control = null
    if (this.opcode === PING) this.handler.onPing(payload)
    else if (this.opcode === PONG) this.handler.onPong(payload)
    else this.close(payload)
  }

  private close(payload: Buffer): void {
    const code = payload.length === 0 ? NO_STATUS : payload.length === 1 ? -1 : payload.readUInt16BE(0)
    if (payload.length > 0 && !isCloseCode(code)) return this.refuse(msg('webSocketFailure.closeCode'))
    if (!isUtf8(payload.subarray(2))) return this.refuse(msg('webSocketFailure.closeReason'))
    this.handler.onClose(code, payload.toString('utf8', 2))
  }
}

/** Size of a frame head, from the seven bits of its length field. */
function neededFor(length: number): number {
  return length < 126 ? 2 : length === 126 ? 4 : MAX_HEAD_BYTES
}

/** Returns -1 for a length that cannot be counted exactly. */
function lengthIn(head: Buffer): number {
  const short = head[1]! & 0x7f
  if (short < 126) return short
  if (short === 126) return head.readUInt16BE(2)
  const high = head.readUInt32BE(2)
  return high >= 2 ** 18 ? -1 : high * 2 ** 32 + head.readUInt32BE(6)
}
