import { english } from '../../../../../src/shared/messages/message.ts'
import * as fc from 'fast-check'
import { describe, it, expect } from 'vitest'
import {
  END_STREAM,
  END_HEADERS,
  PADDED,
  DATA,
  HEADERS,
  PRIORITY,
  RST_STREAM,
  SETTINGS,
  PING,
  GOAWAY,
  WINDOW_UPDATE,
  CONTINUATION,
  frame,
  ACK,
  settingsFrame,
} from '../../../../../src/main/engine/transport/http2/http2-frames.ts'
import { Http2Parser } from '../../../../../src/main/engine/transport/http2/http2-parser.ts'
import type { FrameHandler } from '../../../../../src/main/engine/transport/http2/http2-parser.ts'
import { cutAt } from '../../../../support/parse-run.ts'
import { cuts } from '../../../../support/response-like.ts'

/** Returns the calls of the parser in order; the pieces of one body are joined. */
function parse(pieces: Uint8Array[]): { calls: string[]; error: string | null; inFrame: boolean } {
  const calls: string[] = []
  let content = ''
  const handler: FrameHandler = {
    onHeaders: (stream, block, start, end, endStream, bytes) =>
      calls.push(`headers ${stream} ${Buffer.from(block.subarray(start, end)).toString('hex')} ${endStream} ${bytes}`),
    onData: (_stream, bytes, start, end) => void (content += Buffer.from(bytes.subarray(start, end)).toString('hex')),
    onDataEnd: (stream, length, endStream) => {
      calls.push(`data ${stream} ${content} ${length} ${endStream}`)
      content = ''
    },
    onReset: (stream, code) => calls.push(`reset ${stream} ${code}`),
    onSettings: (bytes, start, end) =>
      calls.push(`settings ${Buffer.from(bytes.subarray(start, end)).toString('hex')}`),
    onSettingsAck: () => calls.push('ack'),
    onPing: (bytes, start) => calls.push(`ping ${Buffer.from(bytes.subarray(start, start + 8)).toString('hex')}`),
    onGoaway: (last, code) => calls.push(`goaway ${last} ${code}`),
    onWindowUpdate: (stream, increment) => calls.push(`window ${stream} ${increment}`),
  }
  const parser = new Http2Parser(handler)
  // All pieces share one buffer, as with real reads: earlier bytes are overwritten.
  const buffer = Buffer.alloc(70_000)
  for (const piece of pieces) {
    buffer.fill(0xaa)
    buffer.set(piece, 7)
    if (!parser.push(buffer, 7, 7 + piece.length)) break
  }
  return { calls, error: parser.error === null ? null : english(parser.error), inFrame: parser.inFrame }
}

const payload = fc.uint8Array({ maxLength: 60 })
const stream = fc.constantFrom(0, 1, 3)
const flags = fc.constantFrom(
  0,
  END_STREAM,
  END_HEADERS,
  END_STREAM | END_HEADERS,
  PADDED,
  PADDED | END_STREAM | END_HEADERS,
  0xff,
)
const type = fc.constantFrom(
  DATA,
  HEADERS,
  PRIORITY,
  RST_STREAM,
  SETTINGS,
  PING,
  GOAWAY,
  WINDOW_UPDATE,
  CONTINUATION,
  0x42,
)
const anyFrame = fc.tuple(type, flags, stream, payload).map(([kind, bits, id, bytes]) => frame(kind, bits, id, bytes))
const goodFrame = fc.oneof(
  payload.map((bytes) => frame(DATA, END_STREAM, 1, bytes)),
  payload.map((bytes) => frame(DATA, PADDED, 3, Buffer.concat([Buffer.from([2]), bytes, Buffer.alloc(2)]))),
  payload.map((bytes) => frame(HEADERS, END_HEADERS, 1, bytes)),
  fc
    .tuple(payload, payload)
    .map(([first, second]) =>
      Buffer.concat([frame(HEADERS, 0, 1, first), frame(CONTINUATION, END_HEADERS, 1, second)]),
    ),
  fc.constant(frame(SETTINGS, ACK, 0)),
  fc.uint8Array({ minLength: 8, maxLength: 8 }).map((bytes) => frame(PING, 0, 0, bytes)),
)
const greeting = settingsFrame([[3, 100]])
const conversation = fc
  .array(fc.oneof({ weight: 3, arbitrary: goodFrame }, { weight: 1, arbitrary: anyFrame }), { maxLength: 12 })
  .map((parts) => Buffer.concat([greeting, ...parts]))

describe('HTTP/2 frame parser with any input', () => {
  it('returns the same result wherever the bytes are split', async () => {
    await fc.assert(
      fc.property(conversation, cuts, (bytes, offsets) => {
        expect(parse(cutAt(bytes, offsets))).toEqual(parse([bytes]))
      }),
      { numRuns: 600 },
    )
  })

  it('reads frames byte by byte', async () => {
    await fc.assert(
      fc.property(conversation, (bytes) => {
        expect(parse(Array.from(bytes, (byte) => Buffer.from([byte])))).toEqual(parse([bytes]))
      }),
      { numRuns: 500 },
    )
  })

  it('never throws, and finds the same error wherever the bytes are split', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), cuts, (noise, offsets) => {
        for (const bytes of [Buffer.from(noise), Buffer.concat([greeting, noise])]) {
          const whole = parse([bytes])
          expect(parse(cutAt(bytes, offsets)).error).toBe(whole.error)
        }
      }),
      { numRuns: 600 },
    )
  })
})
