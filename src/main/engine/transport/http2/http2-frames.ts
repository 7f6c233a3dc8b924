import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'

/** Constants of HTTP/2 frames (RFC 9113 §4 and §6), and functions that build the frames we send. */

export const FRAME_HEAD_BYTES = 9
/** Largest payload without negotiation; we never ask for more. */
export const MAX_FRAME_BYTES = 16_384
/** Initial size of all flow-control windows (RFC 9113 §6.9.2). */
export const FIRST_WINDOW = 65_535
/** Largest window and largest stream id. */
export const MAX_31_BITS = 0x7fff_ffff

export const DATA = 0
export const HEADERS = 1
export const PRIORITY = 2
export const RST_STREAM = 3
export const SETTINGS = 4
export const PUSH_PROMISE = 5
export const PING = 6
export const GOAWAY = 7
export const WINDOW_UPDATE = 8
export const CONTINUATION = 9

/** END_STREAM is a flag of DATA and HEADERS; the same bit means ACK on SETTINGS and PING. */
export const END_STREAM = 0x1
export const ACK = 0x1
export const END_HEADERS = 0x4
export const PADDED = 0x8
export const WITH_PRIORITY = 0x20

export const HEADER_TABLE_SIZE = 1
/** Size of the dynamic table until a peer changes it (RFC 9113 §6.5.2). */
export const FIRST_TABLE_BYTES = 4096
export const ENABLE_PUSH = 2
export const MAX_CONCURRENT_STREAMS = 3
export const INITIAL_WINDOW_SIZE = 4
export const MAX_FRAME_SIZE = 5

export const NO_ERROR = 0
export const PROTOCOL_ERROR = 1
export const FLOW_CONTROL_ERROR = 3
export const STREAM_CLOSED = 5
export const FRAME_SIZE_ERROR = 6
export const REFUSED_STREAM = 7
export const CANCEL = 8
export const COMPRESSION_ERROR = 9
export const ENHANCE_YOUR_CALM = 11

const ERROR_NAMES = [
  'NO_ERROR',
  'PROTOCOL_ERROR',
  'INTERNAL_ERROR',
  'FLOW_CONTROL_ERROR',
  'SETTINGS_TIMEOUT',
  'STREAM_CLOSED',
  'FRAME_SIZE_ERROR',
  'REFUSED_STREAM',
  'CANCEL',
  'COMPRESSION_ERROR',
  'CONNECT_ERROR',
  'ENHANCE_YOUR_CALM',
  'INADEQUATE_SECURITY',
  'HTTP_1_1_REQUIRED',
]

/** Name of an error code in RFC 9113 §7. All unknown codes share one name, so that there are few different messages. */
export function errorName(code: number): Text {
  return ERROR_NAMES[code] ?? msg('http2Failure.unknown')
}

export function frame(type: number, flags: number, stream: number, payload: Uint8Array = Buffer.alloc(0)): Buffer {
  const bytes = Buffer.allocUnsafe(FRAME_HEAD_BYTES + payload.length)
  writeFrameHead(bytes, 0, payload.length, type, flags, stream)
  bytes.set(payload, FRAME_HEAD_BYTES)
  return bytes
}

export function writeFrameHead(
  to: Uint8Array,
  at: number,
  length: number,
  type: number,
  flags: number,
  stream: number,
): void {
  to[at] = length >>> 16
  to[at + 1] = length >>> 8
  to[at + 2] = length
  to[at + 3] = type
  to[at + 4] = flags
  writeUint32(to, at + 5, stream)
}

export function writeUint32(to: Uint8Array, at: number, value: number): void {
  to[at] = value >>> 24
  to[at + 1] = value >>> 16
  to[at + 2] = value >>> 8
  to[at + 3] = value
}

export function readUint32(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0
}

export function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  writeUint32(bytes, 0, value)
  return bytes
}

/** @param values id and value of each setting. */
export function settingsFrame(values: readonly (readonly [id: number, value: number])[]): Buffer {
  return frame(
    SETTINGS,
    0,
    0,
    Buffer.concat(values.map(([id, value]) => Buffer.concat([Buffer.from([id >> 8, id & 255]), uint32(value)]))),
  )
}

/**
 * Sent at the start of every connection. It disables the dynamic header table (so that each response begins with its
 * status), disables server push, and opens the windows as far as possible, so that the server never has to wait.
 */
export const PREFACE = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  settingsFrame([
    [HEADER_TABLE_SIZE, 0],
    [ENABLE_PUSH, 0],
    [INITIAL_WINDOW_SIZE, MAX_31_BITS],
  ]),
  frame(WINDOW_UPDATE, 0, 0, uint32(MAX_31_BITS - FIRST_WINDOW)),
])

export const SETTINGS_ACK = frame(SETTINGS, ACK, 0)

/** Cancels a stream. */
export function resetFrame(stream: number, code: number): Buffer {
  return frame(RST_STREAM, 0, stream, uint32(code))
}

/** Ends the connection. The last stream id is 0, because we accept no streams from the server. */
export function goawayFrame(code: number): Buffer {
  return frame(GOAWAY, 0, 0, Buffer.concat([uint32(0), uint32(code)]))
}

/** @param stream 0: raises the window of the connection. */
export function windowFrame(stream: number, increment: number): Buffer {
  return frame(WINDOW_UPDATE, 0, stream, uint32(increment))
}

/** @param payload 8 bytes of the ping. */
export function pongFrame(payload: Uint8Array): Buffer {
  return frame(PING, ACK, 0, payload)
}
