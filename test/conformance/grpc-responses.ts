import { deflateSync, gzipSync } from 'node:zlib'
import { encodeInteger } from '../../src/main/engine/transport/http2/hpack.ts'
import {
  CANCEL,
  DATA,
  END_HEADERS,
  END_STREAM,
  GOAWAY,
  HEADERS,
  NO_ERROR,
  RST_STREAM,
  uint32,
} from '../../src/main/engine/transport/http2/http2-frames.ts'
import type { ErrorKind } from '../../src/shared/errors.ts'
import { frames, raw } from './http2-peer.ts'
import type { Script } from './http2-peer.ts'
import type { Afterwards } from './peer-server.ts'

/** An unusual response to a gRPC call, and the expected outcome. */
export interface GrpcResponseCase {
  name: string
  script: Script
  /** 200: the call has a gRPC status, which is in `grpc`. */
  expected: number | ErrorKind
  grpc?: string
  /** Part of the expected error message. */
  errorText?: string
  /** The last message, as checks would read it. */
  body?: string
  messages?: number
  /** The response can be complete after this number of bytes, so that a later cut may succeed. Default: all bytes. */
  completeAt?: number
  afterwards?: Afterwards
  /** The method returns a stream. */
  streams?: boolean
}

const LAST = END_HEADERS | END_STREAM

function literal(name: string, value: string): number[] {
  const bytes = Buffer.from(value, 'latin1')
  return [0, name.length, ...Buffer.from(name, 'latin1'), ...encodeInteger(bytes.length, 7, 0), ...bytes]
}

const STATUS_200 = 0x88
const GRPC = [STATUS_200, ...literal('content-type', 'application/grpc')]

function head(id: number, block: number[] = GRPC, flags = END_HEADERS): Buffer {
  return raw(HEADERS, flags, id, block)
}

function data(id: number, bytes: number[] | Buffer, flags = 0): Buffer {
  return raw(DATA, flags, id, [...bytes])
}

/** A message with its prefix. The test reads its bytes as text. */
export function message(
  text: string,
  { flag = 0, length = text.length }: { flag?: number; length?: number } = {},
): number[] {
  return [flag, ...uint32(length), ...Buffer.from(text, 'latin1')]
}

function trailers(id: number, status: string | null = '0', more: number[] = []): Buffer {
  return raw(HEADERS, LAST, id, [...(status === null ? [] : literal('grpc-status', status)), ...more])
}

export const GOOD: Script = (id) => frames(head(id), data(id, message('good')), trailers(id))

/** Headers, these parts of content, and the status OK. */
export function content(...parts: number[][]): Script {
  return (id) => frames(head(id), ...parts.map((part) => data(id, part)), trailers(id))
}

function refused(status: string, text?: string): Script {
  return (id) =>
    raw(HEADERS, LAST, id, [
      ...GRPC,
      ...literal('grpc-status', status),
      ...(text === undefined ? [] : literal('grpc-message', text)),
    ])
}

function ofHttp(status: number, page: string): Script {
  return (id) => frames(head(id, literal(':status', String(status))), raw(DATA, END_STREAM, id, page))
}

const utf8 = (text: string): string => Buffer.from(text, 'utf8').toString('latin1')

export const GRPC_RESPONSES: GrpcResponseCase[] = [
  { name: 'a message and OK', script: GOOD, expected: 200, grpc: '0 OK', body: 'good', messages: 1 },
  { name: 'an empty message', script: content(message('')), expected: 200, grpc: '0 OK', body: '', messages: 1 },
  {
    name: 'a message split into many frames',
    script: content(...message('good').map((byte) => [byte])),
    expected: 200,
    grpc: '0 OK',
    body: 'good',
  },
  {
    name: 'several messages of a stream',
    script: content([...message('one'), ...message('two'), ...message('three')]),
    expected: 200,
    grpc: '0 OK',
    body: 'three',
    messages: 3,
    streams: true,
  },
  {
    name: 'a stream without a message',
    script: content(),
    expected: 200,
    grpc: '0 OK',
    body: '',
    messages: 0,
    streams: true,
  },
  {
    name: 'a stream that fails after messages',
    script: (id) => frames(head(id), data(id, message('one')), trailers(id, '8', literal('grpc-message', 'enough'))),
    expected: 200,
    grpc: '8 RESOURCE_EXHAUSTED: enough',
    streams: true,
  },
  {
    name: 'a stream that fails within a message',
    script: (id) => frames(head(id), data(id, message('one', { length: 9 })), trailers(id, '13')),
    expected: 200,
    grpc: '13 INTERNAL',
    streams: true,
  },
  {
    name: 'trailers only',
    script: refused('14', 'no connection'),
    expected: 200,
    grpc: '14 UNAVAILABLE: no connection',
    messages: 0,
  },
  {
    name: 'a percent-encoded status message',
    script: refused('3', 'gr%C3%B6%C3%9Fer%20als%0D%0A%25'),
    expected: 200,
    grpc: '3 INVALID_ARGUMENT: größer als %',
  },
  {
    name: 'a status message in plain UTF-8',
    script: refused('3', utf8('größer')),
    expected: 200,
    grpc: '3 INVALID_ARGUMENT: größer',
  },
  {
    name: 'a status message with invalid escapes',
    script: refused('3', '100%, %zz %e4'),
    expected: 200,
    grpc: '3 INVALID_ARGUMENT: 100%, %zz \ufffd',
  },
  {
    name: 'a very long status message',
    script: refused('2', 'x'.repeat(5000)),
    expected: 200,
    grpc: `2 UNKNOWN: ${'x'.repeat(200)}…`,
  },
  { name: 'an unknown status', script: refused('77'), expected: 200, grpc: '77' },
  { name: 'a status that is not a number', script: refused('OK'), expected: 'protocol', errorText: 'bad grpc-status' },
  { name: 'a negative status', script: refused('-1'), expected: 'protocol', errorText: 'bad grpc-status' },
  { name: 'OK without a message', script: refused('0'), expected: 'protocol', errorText: 'OK without a message' },
  {
    name: 'two messages in response to one',
    script: content(message('one'), message('two')),
    expected: 'protocol',
    errorText: 'more than one message',
  },
  {
    name: 'content without trailers',
    script: (id) => frames(head(id), raw(DATA, END_STREAM, id, message('good'))),
    expected: 'protocol',
    errorText: 'without grpc-status',
  },
  {
    name: 'only headers',
    script: (id) => head(id, GRPC, LAST),
    expected: 'protocol',
    errorText: 'without grpc-status',
  },
  {
    name: 'trailers without a status',
    script: (id) => frames(head(id), data(id, message('good')), trailers(id, null, literal('x', 'y'))),
    expected: 'protocol',
    errorText: 'without grpc-status',
  },
  {
    name: 'a message shorter than its prefix',
    script: content(message('good', { length: 9 })),
    expected: 'protocol',
    errorText: 'in the middle of a message',
  },
  { name: 'half a prefix', script: content([0, 0, 0]), expected: 'protocol', errorText: 'in the middle of a message' },
  {
    name: 'bytes after the message',
    script: content([...message('good'), 1]),
    expected: 'protocol',
    errorText: 'in the middle of a message',
  },
  {
    name: 'a message of 4 GiB',
    script: content(message('good', { length: 0xffff_ffff })),
    expected: 'protocol',
    errorText: 'longer than 4 MiB',
  },
  {
    name: 'a message of one byte more than 4 MiB',
    script: content(message('', { length: 4 * 1024 * 1024 + 1 })),
    expected: 'protocol',
    errorText: 'longer than 4 MiB',
  },
  {
    name: 'a compressed message that is invalid',
    script: content(message('good', { flag: 1 })),
    expected: 'protocol',
    errorText: 'compressed',
  },
  ...[gzipSync, deflateSync].map((compress) => ({
    name: `a message from ${compress === gzipSync ? 'gzip' : 'deflate'}`,
    script: content(message(compress('good').toString('latin1'), { flag: 1 })),
    expected: 200,
    body: 'good',
  })),
  {
    name: 'an invalid flag',
    script: content(message('good', { flag: 7 })),
    expected: 'protocol',
    errorText: 'not a sequence of gRPC messages',
  },
  {
    name: 'an HTML page instead of messages',
    script: content([...Buffer.from('<html>hello</html>')]),
    expected: 'protocol',
    errorText: 'not a sequence of gRPC messages',
  },
  {
    name: 'HTTP status 503',
    script: ofHttp(503, 'busy'),
    expected: 503,
    grpc: '14 UNAVAILABLE: HTTP 503 Service Unavailable',
    body: 'busy',
  },
  {
    name: 'HTTP status 404',
    script: ofHttp(404, 'gone'),
    expected: 404,
    grpc: '12 UNIMPLEMENTED: HTTP 404 Not Found',
    body: 'gone',
  },
  { name: 'HTTP status 302', script: ofHttp(302, ''), expected: 302, grpc: '2 UNKNOWN: HTTP 302 Found' },
  {
    name: 'an HTTP status and a gRPC status',
    script: (id) => raw(HEADERS, LAST, id, [...literal(':status', '401'), ...literal('grpc-status', '16')]),
    expected: 401,
    grpc: '16 UNAUTHENTICATED',
  },
  {
    name: 'a reset instead of a response',
    script: (id) => raw(RST_STREAM, 0, id, [...uint32(CANCEL)]),
    expected: 'reset',
    errorText: 'CANCEL',
  },
  {
    name: 'a reset within the messages',
    script: (id) => frames(head(id), data(id, message('good')), raw(RST_STREAM, 0, id, [...uint32(2)])),
    expected: 'reset',
    errorText: 'INTERNAL_ERROR',
  },
  {
    name: 'GOAWAY with an error',
    script: (id) => frames(head(id), raw(GOAWAY, 0, 0, [...uint32(0), ...uint32(11)])),
    expected: 'reset',
    errorText: 'ENHANCE_YOUR_CALM',
  },
  {
    name: 'GOAWAY that includes this call',
    script: (id) => frames(raw(GOAWAY, 0, 0, [...uint32(id), ...uint32(NO_ERROR)]), GOOD(id)),
    expected: 200,
    grpc: '0 OK',
    body: 'good',
  },
  {
    name: 'a close before the trailers',
    script: (id) => frames(head(id), data(id, message('good'))),
    expected: 'eof',
    errorText: 'in the middle of the body',
    afterwards: 'end',
  },
  {
    name: 'a message before the headers',
    script: (id) => frames(data(id, message('good')), trailers(id)),
    expected: 'protocol',
    errorText: 'content before the response headers',
  },
  {
    name: 'headers sent twice',
    script: (id) => frames(head(id), head(id), trailers(id)),
    expected: 'protocol',
    errorText: 'second set of headers',
  },
]
