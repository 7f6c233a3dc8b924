import { encodeInteger } from '../../src/main/engine/transport/http2/hpack.ts'
import { encodeHuffman } from '../../src/main/engine/transport/http2/hpack-tables.ts'
import {
  ACK,
  CONTINUATION,
  DATA,
  END_HEADERS,
  END_STREAM,
  GOAWAY,
  HEADERS,
  PADDED,
  PING,
  PRIORITY,
  PUSH_PROMISE,
  RST_STREAM,
  SETTINGS,
  WINDOW_UPDATE,
  WITH_PRIORITY,
  settingsFrame,
} from '../../src/main/engine/transport/http2/http2-frames.ts'
import type { ErrorKind } from '../../src/shared/errors.ts'
import type { RequestSpec } from '../../src/shared/task/task.ts'
import { frames, raw } from './http2-peer.ts'
import type { Script } from './http2-peer.ts'
import type { Afterwards } from './peer-server.ts'

/** An unusual sequence of frames, and the expected outcome. */
export interface Http2ResponseCase {
  name: string
  script: Script
  expected: number | ErrorKind
  /** Part of the expected error message. */
  errorText?: string
  body?: string
  head?: string
  /** The response can be complete after this number of bytes, so that a later cut may succeed. Default: all bytes. */
  completeAt?: number
  afterwards?: Afterwards
  request?: Partial<RequestSpec>
}

/** `:status: 200` as an index of the static table. */
const OK = [0x88]
const LAST = END_HEADERS | END_STREAM
const PRIORITY_FIELDS = [0, 0, 0, 0, 16]

/** A literal field without indexing and without Huffman code. */
function literal(name: string, value: string): number[] {
  return [
    0,
    name.length,
    ...Buffer.from(name, 'latin1'),
    ...encodeInteger(value.length, 7, 0),
    ...Buffer.from(value, 'latin1'),
  ]
}

/** `:status` with its name from the static table. */
function status(value: string, kind = 0): number[] {
  return [
    ...(kind === 0x40 ? encodeInteger(8, 6, 0x40) : encodeInteger(8, 4, kind)),
    value.length,
    ...Buffer.from(value),
  ]
}

function head(id: number, block: number[] = OK, flags = END_HEADERS): Buffer {
  return raw(HEADERS, flags, id, block)
}

function body(id: number, text = 'good', flags = END_STREAM): Buffer {
  return raw(DATA, flags, id, text)
}

/** A complete response with this header block. */
function withHead(block: number[]): Script {
  return (id) => frames(head(id, block), body(id))
}

/** These frames, followed by a good response. */
function before(...made: ((id: number) => Buffer)[]): Script {
  return (id) => frames(...made.map((make) => make(id)), head(id), body(id))
}

function response(name: string, script: Script, more: Partial<Http2ResponseCase> = {}): Http2ResponseCase {
  return { name, script, expected: 200, ...more }
}

function bad(
  name: string,
  script: Script,
  errorText: string,
  more: Partial<Http2ResponseCase> = {},
): Http2ResponseCase {
  return { name, script, expected: 'protocol', errorText, ...more }
}

/** A header block that is valid HPACK but not a valid response. */
function malformed(name: string, block: number[], errorText: string): Http2ResponseCase {
  return bad(name, withHead(block), errorText)
}

export const GOOD: Script = (id) => frames(head(id), body(id))
export const HEAD_ONLY: Script = (id) => head(id, OK, LAST)

const LONG = 'x'.repeat(20_000)

export const HTTP2_RESPONSES: Http2ResponseCase[] = [
  // Valid frames
  response('a plain response', GOOD, { body: 'good', head: 'HTTP/2 200\r\n' }),
  response('headers that end the stream', HEAD_ONLY, { body: '' }),
  response(
    'padded frames',
    (id) =>
      frames(
        raw(HEADERS, END_HEADERS | PADDED, id, [3, ...OK, 0, 0, 0]),
        raw(DATA, END_STREAM | PADDED, id, [2, ...Buffer.from('good'), 0, 0]),
      ),
    { body: 'good' },
  ),
  response('content that consists of padding', (id) => frames(head(id), raw(DATA, PADDED, id, [2, 0, 0]), body(id)), {
    body: 'good',
  }),
  response(
    'padding of no length',
    (id) => frames(head(id), raw(DATA, PADDED | END_STREAM, id, [0, ...Buffer.from('good')])),
    { body: 'good' },
  ),
  response('priorities within HEADERS', (id) =>
    frames(raw(HEADERS, END_HEADERS | WITH_PRIORITY, id, [...PRIORITY_FIELDS, ...OK]), body(id)),
  ),
  response('priorities and padding within HEADERS', (id) =>
    frames(raw(HEADERS, END_HEADERS | WITH_PRIORITY | PADDED, id, [1, ...PRIORITY_FIELDS, ...OK, 0]), body(id)),
  ),
  response(
    'headers in three frames',
    (id) =>
      frames(
        head(id, OK, 0),
        raw(CONTINUATION, 0, id, literal('x-a', 'b')),
        raw(CONTINUATION, END_HEADERS, id, literal('x-c', 'd')),
        body(id),
      ),
    { head: 'HTTP/2 200\r\nx-a: b\r\nx-c: d\r\n' },
  ),
  response(
    'headers split within a field, and empty frames',
    (id) =>
      frames(
        head(id, [], 0),
        raw(CONTINUATION, 0, id, [...OK, 0, 3]),
        raw(CONTINUATION, 0, id),
        raw(CONTINUATION, END_HEADERS, id, [...Buffer.from('x-a'), 1, 98]),
        body(id),
      ),
    { head: 'HTTP/2 200\r\nx-a: b\r\n' },
  ),
  response(
    'headers in two frames that end the stream',
    (id) => frames(head(id, OK, END_STREAM), raw(CONTINUATION, END_HEADERS, id, literal('x-a', 'b'))),
    { body: '' },
  ),
  response('headers of 20 KB', (id) =>
    frames(
      head(id, [...OK, ...literal('x-long', LONG)].slice(0, 16_384), 0),
      raw(CONTINUATION, END_HEADERS, id, [...OK, ...literal('x-long', LONG)].slice(16_384)),
      body(id),
    ),
  ),
  response(
    'content in many frames, some of them empty',
    (id) => frames(head(id), body(id, 'go', 0), body(id, '', 0), body(id, 'od', 0), body(id, '')),
    { body: 'good' },
  ),
  response('trailers', (id) => frames(head(id), body(id, 'good', 0), head(id, literal('x-sum', '1'), LAST)), {
    body: 'good',
  }),
  response('trailers without content', (id) => frames(head(id), head(id, literal('x-sum', '1'), LAST)), { body: '' }),
  response('103 before the response', (id) => frames(head(id, status('103')), head(id), body(id)), { body: 'good' }),
  response('100 before the response', (id) => frames(head(id, status('100')), head(id), body(id)), { body: 'good' }),
  response(
    'an unknown frame type',
    before(
      () => raw(0xbe, 0xff, 0, 'what'),
      (id) => raw(0xee, 0, id, 'ever'),
    ),
  ),
  response(
    'unknown flags',
    (id) => frames(raw(HEADERS, END_HEADERS | 0xd2, id, OK), raw(DATA, END_STREAM | 0xf6, id, 'good')),
    { body: 'good' },
  ),
  response('a reserved bit before the stream', (id) =>
    frames(raw(HEADERS, END_HEADERS, id + 2 ** 31, OK), raw(DATA, END_STREAM, id + 2 ** 31, 'good')),
  ),
  response(
    'priorities',
    before(
      (id) => raw(PRIORITY, 0, id, PRIORITY_FIELDS),
      () => raw(PRIORITY, 0, 9, PRIORITY_FIELDS),
    ),
  ),
  response(
    'a ping, and a reply to a ping that was not sent',
    before(
      () => raw(PING, 0, 0, '12345678'),
      () => raw(PING, ACK, 0, '87654321'),
    ),
  ),
  response(
    'further settings, known and unknown',
    before(() =>
      settingsFrame([
        [1, 0],
        [3, 100],
        [4, 1000],
        [5, 16_384],
        [6, 65_536],
        [0xff, 1],
      ]),
    ),
  ),
  response(
    'increased windows',
    before(
      (id) => raw(WINDOW_UPDATE, 0, id, [0, 0, 1, 0]),
      () => raw(WINDOW_UPDATE, 0, 0, [0, 0, 1, 0]),
    ),
  ),
  response('GOAWAY that includes the stream', (id) =>
    frames(raw(GOAWAY, 0, 0, [0, 0, 0, id, 0, 0, 0, 0, ...Buffer.from('soon')]), head(id), body(id)),
  ),
  response('204', withoutContent('204'), { expected: 204, body: '' }),
  response(
    '304 with the length of the omitted content',
    (id) => head(id, [...status('304'), ...literal('content-length', '500')], LAST),
    { expected: 304 },
  ),
  response('HEAD with a length', (id) => head(id, [...OK, ...literal('content-length', '500')], LAST), {
    request: { method: 'HEAD' },
    body: '',
  }),
  response(
    'a stream reset after its response',
    (id) => frames(head(id), body(id), raw(RST_STREAM, 0, id, [0, 0, 0, 0])),
    { completeAt: 23 },
  ),
  response(
    'a window increased after the response',
    (id) => frames(head(id), body(id), raw(WINDOW_UPDATE, 0, id, [0, 0, 1, 0])),
    { completeAt: 23 },
  ),

  // Valid header blocks
  response('a status as a literal', withHead(status('201')), { expected: 201 }),
  response('a status that is never indexed', withHead(status('202', 0x10)), { expected: 202 }),
  response('a status with indexing', withHead(status('203', 0x40)), { expected: 203 }),
  response(
    'a status in Huffman code',
    withHead([8, 0x80 | encodeHuffman(Buffer.from('206')).length, ...encodeHuffman(Buffer.from('206'))]),
    { expected: 206 },
  ),
  response('a status with its name spelt out', withHead(literal(':status', '404')), { expected: 404 }),
  response('a server error', withHead([0x8e]), { expected: 500 }),
  response('a header table of size 0', withHead([0x20, ...OK]), { head: 'HTTP/2 200\r\n' }),
  response(
    'reused entries of the header table',
    (id) => frames(head(id, [...OK, 0x40, ...literal('x-a', 'b').slice(1), 0xbe, 0xbe]), body(id)),
    { head: 'HTTP/2 200\r\nx-a: b\r\nx-a: b\r\nx-a: b\r\n' },
  ),
  response(
    'an entry larger than the table',
    withHead([0x3f, 0x21, ...OK, 0x40, ...literal('x-large', 'y'.repeat(100)).slice(1)]),
  ),
  response('a correct length', withHead([...OK, ...literal('content-length', '4')]), { body: 'good' }),
  response(
    'the same length twice',
    withHead([...OK, ...literal('content-length', '4'), ...literal('content-length', '4')]),
  ),
  response(
    'an empty value and bytes beyond ASCII',
    withHead([...OK, ...literal('x-empty', ''), ...literal('x-city', 'K\xf6ln')]),
    { head: 'HTTP/2 200\r\nx-empty: \r\nx-city: K\xf6ln\r\n' },
  ),

  // Invalid frames
  bad(
    'a frame larger than allowed',
    (id) => frames(head(id), raw(DATA, END_STREAM, id, Buffer.alloc(16_385))),
    'larger than 16 KiB',
  ),
  bad('content on stream 0', () => body(0), 'stream 0'),
  bad('headers on stream 0', () => head(0, OK, LAST), 'stream 0'),
  bad('a reset of stream 0', () => raw(RST_STREAM, 0, 0, [0, 0, 0, 0]), 'stream 0'),
  bad('a priority of stream 0', () => raw(PRIORITY, 0, 0, PRIORITY_FIELDS), 'stream 0'),
  bad('CONTINUATION on stream 0', () => raw(CONTINUATION, END_HEADERS, 0, OK), 'CONTINUATION'),
  bad('headers on a stream of the server', () => head(2, OK, LAST), 'never opened'),
  bad('headers on an unopened stream', (id) => head(id + 2, OK, LAST), 'never opened'),
  bad('content on an unopened stream', (id) => body(id + 2), 'never opened'),
  bad('a reset of an unopened stream', (id) => raw(RST_STREAM, 0, id + 2, [0, 0, 0, 0]), 'never opened'),
  bad('a window for an unopened stream', (id) => raw(WINDOW_UPDATE, 0, id + 2, [0, 0, 0, 1]), 'never opened'),
  bad('a reset of a wrong size', (id) => raw(RST_STREAM, 0, id, [0, 0, 0]), 'wrong size'),
  bad('a priority of a wrong size', (id) => raw(PRIORITY, 0, id, [0, 0, 0, 0]), 'wrong size'),
  bad('a ping of a wrong size', () => raw(PING, 0, 0, '1234567'), 'wrong size'),
  bad('a ping on a stream', (id) => raw(PING, 0, id, '12345678'), 'on a stream'),
  bad('settings of a wrong size', () => raw(SETTINGS, 0, 0, [0, 1, 0, 0, 0]), 'wrong size'),
  bad('an acknowledgement with a payload', () => raw(SETTINGS, ACK, 0, [0, 1, 0, 0, 0, 0]), 'wrong size'),
  bad('settings on a stream', (id) => raw(SETTINGS, 0, id), 'on a stream'),
  bad('a setting that allows pushes', () => settingsFrame([[2, 1]]), 'invalid setting'),
  bad('a setting of a window beyond its bound', () => settingsFrame([[4, 2 ** 31]]), 'larger than allowed'),
  bad('a setting of frames too small', () => settingsFrame([[5, 16_383]]), 'invalid setting'),
  bad('a setting of frames too large', () => settingsFrame([[5, 2 ** 24]]), 'invalid setting'),
  bad('GOAWAY of a wrong size', () => raw(GOAWAY, 0, 0, [0, 0, 0, 0, 0, 0, 0]), 'wrong size'),
  bad('GOAWAY on a stream', (id) => raw(GOAWAY, 0, id, [0, 0, 0, 0, 0, 0, 0, 0]), 'on a stream'),
  bad('a window update of a wrong size', (id) => raw(WINDOW_UPDATE, 0, id, [0, 0, 1]), 'wrong size'),
  bad('the window of the connection increased by 0', () => raw(WINDOW_UPDATE, 0, 0, [0, 0, 0, 0]), 'update of 0'),
  bad('the window of a stream increased by 0', (id) => raw(WINDOW_UPDATE, 0, id, [0, 0, 0, 0]), 'update of 0'),
  bad(
    'the window of the connection beyond its bound',
    () => raw(WINDOW_UPDATE, 0, 0, [0x7f, 255, 255, 255]),
    'larger than allowed',
  ),
  bad(
    'the window of a stream beyond its bound',
    (id) => raw(WINDOW_UPDATE, 0, id, [0x7f, 255, 255, 255]),
    'larger than allowed',
  ),
  bad('CONTINUATION without HEADERS', (id) => raw(CONTINUATION, END_HEADERS, id, OK), 'CONTINUATION'),
  bad(
    'CONTINUATION after complete headers',
    (id) => frames(head(id), raw(CONTINUATION, END_HEADERS, id, OK)),
    'CONTINUATION',
  ),
  bad(
    'CONTINUATION of another stream',
    (id) => frames(head(id, OK, 0), raw(CONTINUATION, END_HEADERS, id + 2, [])),
    'within a header block',
  ),
  bad('content within a header block', (id) => frames(head(id, OK, 0), body(id)), 'within a header block'),
  bad(
    'a ping within a header block',
    (id) => frames(head(id, OK, 0), raw(PING, 0, 0, '12345678')),
    'within a header block',
  ),
  bad(
    'an unknown frame within a header block',
    (id) => frames(head(id, OK, 0), raw(0xbe, 0, 0)),
    'within a header block',
  ),
  bad('a push', (id) => raw(PUSH_PROMISE, END_HEADERS, id, [0, 0, 0, 2, 0x82, 0x84, 0x87, 0x81]), 'push'),
  bad(
    'content with padding longer than its frame',
    (id) => frames(head(id), raw(DATA, PADDED | END_STREAM, id, [4, 1, 2, 3])),
    'padding',
  ),
  bad(
    'headers with padding longer than their frame',
    (id) => raw(HEADERS, PADDED | LAST, id, [4, ...OK, 2, 3]),
    'padding',
  ),
  bad(
    'padded content without a padding length',
    (id) => frames(head(id), raw(DATA, PADDED | END_STREAM, id)),
    'wrong size',
  ),
  bad('padded headers without a padding length', (id) => raw(HEADERS, PADDED | LAST, id), 'wrong size'),
  bad('headers shorter than their priorities', (id) => raw(HEADERS, WITH_PRIORITY | LAST, id, [0, 0]), 'padding'),

  // Invalid responses
  bad('content before the headers', (id) => body(id), 'before the response headers', { completeAt: 9 }),
  bad('the end of the stream before the headers', (id) => body(id, ''), 'without response headers'),
  bad(
    'headers within the content',
    (id) => frames(head(id), body(id, 'go', 0), head(id), body(id)),
    'second set of headers',
  ),
  bad(
    'trailers with a status',
    (id) => frames(head(id), body(id, 'good', 0), head(id, OK, LAST)),
    'status where none belongs',
  ),
  bad('content after the end', (id) => frames(head(id), body(id), body(id)), '', { expected: 200, completeAt: 23 }),
  bad('headers after the end', (id) => frames(head(id), body(id), head(id, OK, LAST)), '', {
    expected: 200,
    completeAt: 23,
  }),
  bad('content in response to HEAD', (id) => frames(head(id), body(id)), 'does not match', {
    request: { method: 'HEAD' },
  }),
  bad('content shorter than its length', withHead([...OK, ...literal('content-length', '5')]), 'does not match'),
  bad('content longer than its length', withHead([...OK, ...literal('content-length', '3')]), 'does not match'),
  bad('a length and no content', (id) => head(id, [...OK, ...literal('content-length', '5')], LAST), 'does not match'),
  bad('101', (id) => head(id, status('101')), '101'),
  bad('interim headers that end the response', (id) => head(id, status('103'), LAST), 'interim'),
  malformed('no status', literal('x-a', 'b'), 'without a status'),
  malformed('empty headers', [], 'without a status'),
  malformed('two statuses', [...OK, ...OK], 'status where none belongs'),
  malformed('a status after another field', [...literal('x-a', 'b'), ...OK], 'status where none belongs'),
  malformed('a pseudo-header of requests', [...OK, 0x84], 'pseudo-header'),
  malformed('an unknown pseudo-header', [...OK, ...literal(':what', 'x')], 'pseudo-header'),
  malformed('a status of two digits', status('20'), 'bad status'),
  malformed('a status of four digits', status('2000'), 'bad status'),
  malformed('a status of letters', status('abc'), 'bad status'),
  malformed('an upper-case name', [...OK, ...literal('X-A', 'b')], 'bad header name'),
  malformed('an empty name', [...OK, ...literal('', 'b')], 'bad header name'),
  malformed('a name with a space', [...OK, ...literal('x a', 'b')], 'bad header name'),
  malformed('a line break in a value', [...OK, ...literal('x-a', 'b\r\nx-c: d')], 'control character'),
  malformed('a NUL in a value', [...OK, ...literal('x-a', 'b\0')], 'control character'),
  malformed(
    'a connection header',
    [...OK, ...literal('connection', 'close')],
    'connection-specific header from HTTP/1',
  ),
  malformed(
    'a transfer-encoding header',
    [...OK, ...literal('transfer-encoding', 'chunked')],
    'connection-specific header from HTTP/1',
  ),
  malformed('an invalid length', [...OK, ...literal('content-length', '0x4')], 'bad content-length'),
  malformed(
    'two different lengths',
    [...OK, ...literal('content-length', '4'), ...literal('content-length', '5')],
    'two different',
  ),

  // Invalid HPACK
  malformed('an index of 0', [...OK, 0x80], 'invalid header index'),
  malformed('an index beyond the tables', [...OK, 0xff, 0x20], 'invalid header index'),
  malformed('a name with an index beyond the tables', [...OK, 0x0f, 0x60, 1, 97], 'invalid header index'),
  malformed('a text that is cut off', [...OK, 0, 3, 120, 45], 'incomplete header block'),
  malformed('a field without a value', [...OK, 0, 1, 97], 'incomplete header block'),
  malformed('an incomplete length', [...OK, 0, 0x7f, 0xff, 0xff], 'incomplete header block'),
  malformed(
    'an integer that is too large',
    [...OK, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f],
    'incomplete header block',
  ),
  malformed('a header table larger than allowed', [0x3f, 0xe2, 0x1f, ...OK], 'larger than allowed'),
  malformed('a header table changed within a block', [...OK, 0x20], 'within a block'),
  malformed(
    'the end symbol in Huffman code',
    [...OK, 0, 0x84, 0xff, 0xff, 0xff, 0xff, 1, 98],
    'incomplete header block',
  ),
  malformed('Huffman padding of zeros', [...OK, 0, 0x81, 0x18, 1, 98], 'incomplete header block'),
  malformed('Huffman padding of a whole byte', [...OK, 0, 0x82, 0x1f, 0xff, 1, 98], 'incomplete header block'),
  bad(
    'a header bomb',
    (id) =>
      raw(HEADERS, LAST, id, [
        ...OK,
        0x40,
        ...literal('x-bomb', 'y'.repeat(4000)).slice(1),
        ...Array<number>(100).fill(0xbe),
      ]),
    'larger than 64 KiB',
  ),

  // Resets
  response('a reset', (id) => raw(RST_STREAM, 0, id, [0, 0, 0, 2]), { expected: 'reset', errorText: 'INTERNAL_ERROR' }),
  response('a refused stream', (id) => raw(RST_STREAM, 0, id, [0, 0, 0, 7]), {
    expected: 'reset',
    errorText: 'REFUSED_STREAM',
  }),
  response('a reset with an unknown error', (id) => raw(RST_STREAM, 0, id, [0, 9, 9, 9]), {
    expected: 'reset',
    errorText: 'unknown error',
  }),
  response('a reset without an error', (id) => raw(RST_STREAM, 0, id, [0, 0, 0, 0]), {
    expected: 'reset',
    errorText: 'NO_ERROR',
  }),
  response(
    'a reset within the content',
    (id) => frames(head(id), body(id, 'go', 0), raw(RST_STREAM, 0, id, [0, 0, 0, 8])),
    { expected: 'reset', errorText: 'CANCEL' },
  ),
  response('GOAWAY with an error', () => raw(GOAWAY, 0, 0, [0, 0, 0, 0, 0, 0, 0, 11]), {
    expected: 'reset',
    errorText: 'ENHANCE_YOUR_CALM',
  }),
  response('GOAWAY with an error, and a close', (id) => raw(GOAWAY, 0, 0, [0, 0, 0, id, 0, 0, 0, 2]), {
    expected: 'reset',
    errorText: 'INTERNAL_ERROR',
    afterwards: 'end',
  }),
]

function withoutContent(code: string): Script {
  return (id) => head(id, status(code), LAST)
}
