import { english } from '../../../../../src/shared/messages/message.ts'
import * as fc from 'fast-check'
import { describe, it, expect } from 'vitest'
import {
  WebSocketParser,
  TEXT,
  BINARY,
  PING,
  PONG,
  CLOSE,
  closePayload,
  encodeFrame,
} from '../../../../../src/main/engine/transport/websocket/websocket-frames.ts'
import { message } from '../../../../conformance/websocket-peer.ts'
import { cutAt } from '../../../../support/parse-run.ts'
import { cuts } from '../../../../support/response-like.ts'

/** Returns the calls of the parser in order; the pieces of one message are joined. */
function parse(pieces: Uint8Array[]): { calls: string[]; error: string | null; within: boolean } {
  const calls: string[] = []
  let content = ''
  const parser = new WebSocketParser({
    onMessage: (binary) => void (content = binary ? 'binary ' : 'text '),
    onContent: (bytes, start, end) => void (content += Buffer.from(bytes.subarray(start, end)).toString('hex')),
    onMessageEnd: () => calls.push(content),
    onPing: (payload) => calls.push(`ping ${payload.toString('hex')}`),
    onPong: (payload) => calls.push(`pong ${payload.toString('hex')}`),
    onClose: (code) => calls.push(`close ${code}`),
  })
  // All pieces share one buffer, as with real reads: earlier bytes are overwritten.
  const buffer = Buffer.alloc(70_000)
  for (const piece of pieces) {
    buffer.fill(0xaa).set(piece, 3)
    if (!parser.push(buffer, 3, 3 + piece.length)) break
  }
  return { calls, error: parser.error === null ? null : english(parser.error), within: parser.within }
}

const payload = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes))
const control = fc.uint8Array({ maxLength: 125 }).map((bytes) => Buffer.from(bytes))
const frame = fc.oneof(
  fc.tuple(fc.constantFrom(TEXT, BINARY), payload).map(([opcode, bytes]) => message(opcode, bytes)),
  fc
    .tuple(payload, payload, control)
    .map(([first, second, ping]) => Buffer.concat([message(TEXT, first, 0), message(PING, ping), message(0, second)])),
  control.map((bytes) => message(PONG, bytes)),
  fc.constant(message(CLOSE, closePayload(1000))),
  {
    weight: 1,
    arbitrary: fc
      .tuple(fc.nat(15), payload, fc.constantFrom(0, 0x80, 0xc0))
      .map(([opcode, bytes, flags]) => message(opcode, bytes, flags)),
  },
)
const conversation = fc.array(frame, { maxLength: 8 }).map((parts) => Buffer.concat(parts))

describe('WebSocket parser with any input', () => {
  it('returns the same result wherever the bytes are split', async () => {
    await fc.assert(
      fc.property(conversation, cuts, (bytes, offsets) => {
        expect(parse(cutAt(bytes, offsets))).toEqual(parse([bytes]))
      }),
      { numRuns: 600 },
    )
  })

  it('reads messages byte by byte', async () => {
    await fc.assert(
      fc.property(conversation, (bytes) => {
        expect(parse(Array.from(bytes, (byte) => Buffer.from([byte])))).toEqual(parse([bytes]))
      }),
      { numRuns: 300 },
    )
  })

  it('never throws, and finds the same error wherever the bytes are split', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), cuts, (noise, offsets) => {
        expect(parse(cutAt(noise, offsets)).error).toBe(parse([Buffer.from(noise)]).error)
      }),
      { numRuns: 600 },
    )
  })
})

describe('encodeFrame', () => {
  it('masks the payload with a new key for each frame', async () => {
    const long = fc
      .tuple(fc.integer({ min: 65_530, max: 65_540 }), fc.uint8Array({ minLength: 251, maxLength: 251 }))
      .map(([length, pattern]) => Buffer.alloc(length, pattern))
    await fc.assert(
      fc.property(fc.oneof(fc.uint8Array({ maxLength: 300 }), long), (sent) => {
        const bytes = encodeFrame(BINARY, sent)
        const start = bytes.length - sent.length
        const key = bytes.subarray(start - 4, start)
        expect(bytes[1]! & 0x80).toBe(0x80)
        expect(Buffer.from(bytes.subarray(start).map((byte, i) => byte ^ key[i & 3]!)).equals(sent)).toBe(true)
      }),
      { numRuns: 200 },
    )
    const keys = Array.from({ length: 2000 }, () => encodeFrame(TEXT, Buffer.alloc(0)).readUInt32BE(2))
    expect(new Set(keys).size).toBeGreaterThan(1990)
  })
})
