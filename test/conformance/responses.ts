import { gzipSync } from 'node:zlib'
import type { ErrorKind } from '../../src/shared/errors.ts'
import type { RequestSpec } from '../../src/shared/task/task.ts'
import type { Step } from './faulty-server.ts'

export type Result = number | ErrorKind

/** An unusual response, and its outcome. */
export interface ResponseCase {
  name: string
  steps: Step[]
  expected: Result
  /** The content that the lane returns after a success. */
  body?: string
  /** The response can be complete after this number of bytes, so that a later cut may succeed. Default: all bytes. */
  completeAt?: number
  request?: Partial<RequestSpec>
}

export const GOOD: Step[] = [{ write: 'HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ngood' }]

const OK = 'HTTP/1.1 200 OK\r\n'
const HEAD: Partial<RequestSpec> = { method: 'HEAD' }
const gzipped = gzipSync('zipped')

/** A response with this text. */
function text(name: string, written: string, expected: Result, more: Partial<ResponseCase> = {}): ResponseCase {
  return { name, steps: [{ write: written }], expected, ...more }
}

/** Like {@link text}, but the server then closes the connection. */
function closed(name: string, written: string, expected: Result, more: Partial<ResponseCase> = {}): ResponseCase {
  return { name, steps: [{ write: written }, 'end'], expected, ...more }
}

function encoded(coding: string, body: Buffer): ResponseCase {
  const head = `${OK}Content-Encoding: ${coding}\r\nContent-Length: ${body.length}\r\n\r\n`
  return {
    name: `${coding}: ${body.toString('latin1', 0, 3)}…`,
    steps: [{ write: Buffer.concat([Buffer.from(head), body]) }],
    expected: 200,
    body: body.toString('latin1'),
  }
}

/** Responses that consist only of bytes, so that each can also be cut at every byte. */
export const RESPONSES: ResponseCase[] = [
  // Status line
  text('a plain response', `${OK}Content-Length: 2\r\n\r\nok`, 200, { body: 'ok' }),
  text('no reason phrase after the space', 'HTTP/1.1 200 \r\nContent-Length: 0\r\n\r\n', 200),
  text('no reason phrase and no space', 'HTTP/1.1 200\r\nContent-Length: 0\r\n\r\n', 200),
  text('a very high status', 'HTTP/1.1 999 What\r\nContent-Length: 0\r\n\r\n', 999),
  text('a server error', 'HTTP/1.1 503 Busy\r\nContent-Length: 4\r\n\r\nbusy', 503, { body: 'busy' }),
  closed('a status line of another protocol', 'SSH-2.0-OpenSSH_9.2\r\n', 'protocol'),
  closed('the version HTTP/2.0', 'HTTP/2.0 200 OK\r\nContent-Length: 0\r\n\r\n', 'protocol'),
  closed('the version HTTP/0.9', 'HTTP/0.9 200 OK\r\nContent-Length: 0\r\n\r\n', 'protocol'),
  closed('the version HTTP/1.7', 'HTTP/1.7 200 OK\r\nContent-Length: 0\r\n\r\n', 'protocol'),
  closed('a status of two digits', 'HTTP/1.1 20 OK\r\nContent-Length: 0\r\n\r\n', 'protocol'),
  closed('a status of four digits', 'HTTP/1.1 2000 OK\r\nContent-Length: 0\r\n\r\n', 'protocol'),
  closed('a status of letters', 'HTTP/1.1 abc OK\r\nContent-Length: 0\r\n\r\n', 'protocol'),
  closed('a request instead of a response', 'GET / HTTP/1.1\r\n\r\n', 'protocol'),
  closed('HTML without a head', '<html>hello</html>\r\n\r\n', 'protocol'),

  // Header fields
  text('lower-case names and no space', 'HTTP/1.1 200 OK\r\ncontent-length:2\r\n\r\nok', 200, { body: 'ok' }),
  text('upper-case names and tabs', 'HTTP/1.1 200 OK\r\nCONTENT-LENGTH:\t2\r\n\r\nok', 200, { body: 'ok' }),
  text('blanks after a length', `${OK}Content-Length: 2 \t \r\n\r\nok`, 200, { body: 'ok' }),
  text('an empty header value', `${OK}X-Empty:\r\nContent-Length: 0\r\n\r\n`, 200),
  text('bytes beyond ASCII in a value', `${OK}X-City: K\xf6ln\r\nContent-Length: 0\r\n\r\n`, 200),
  closed('a header without a colon', `${OK}Nonsense\r\nContent-Length: 0\r\n\r\n`, 'protocol'),
  closed('a header without a name', `${OK}: value\r\nContent-Length: 0\r\n\r\n`, 'protocol'),
  closed('a space before the colon', `${OK}Content-Length : 2\r\n\r\nok`, 'protocol'),
  closed('a NUL in a header value', `${OK}X: a\0b\r\nContent-Length: 0\r\n\r\n`, 'protocol'),
  closed('a bare CR in a header value', `${OK}X: a\rb\r\nContent-Length: 0\r\n\r\n`, 'protocol'),
  closed('a folded header line', `${OK}X: a\r\n b\r\nContent-Length: 2\r\n\r\nok`, 200, { body: 'ok' }),
  closed('a length in a folded line', `${OK}Content-Length:\r\n\t2\r\n\r\nok`, 200, { body: 'ok' }),
  closed('a coding in a folded line', `${OK}Transfer-Encoding:\r\n chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n`, 200, {
    body: 'ok',
  }),
  closed('an empty length before another header', `${OK}Content-Length:\r\nX: 2\r\n\r\nok`, 'protocol'),
  closed('a length split by a folded line', `${OK}Content-Length: 1\r\n 2\r\n\r\n123456789012`, 'protocol'),
  closed('a folded line before any header', `${OK} X: a\r\nContent-Length: 0\r\n\r\n`, 'protocol'),

  // Lengths
  // RFC 9112 §6.3 also allows a client to reject this response.
  text('two equal lengths', `${OK}Content-Length: 2\r\nContent-Length: 2\r\n\r\nok`, 200),
  closed('two different lengths', `${OK}Content-Length: 2\r\nContent-Length: 3\r\n\r\nokk`, 'protocol'),
  closed('a list of lengths', `${OK}Content-Length: 2, 2\r\n\r\nok`, 'protocol'),
  closed('a negative length', `${OK}Content-Length: -2\r\n\r\nok`, 'protocol'),
  closed('a length with a plus sign', `${OK}Content-Length: +2\r\n\r\nok`, 'protocol'),
  closed('a length in hexadecimal', `${OK}Content-Length: 0x2\r\n\r\nok`, 'protocol'),
  closed('an empty length', `${OK}Content-Length:\r\n\r\n`, 'protocol'),
  closed('a length beyond 64 bits', `${OK}Content-Length: 99999999999999999999\r\n\r\nok`, 'protocol'),
  closed('a body shorter than its length', `${OK}Content-Length: 10\r\n\r\nshort`, 'eof'),
  text('no body with a length of 0', `${OK}Content-Length: 0\r\n\r\n`, 200, { body: '' }),
  closed('a body that ends with the connection', `${OK}\r\nall of it`, 200, {
    body: 'all of it',
    completeAt: OK.length + 2,
  }),

  // Chunks
  text('chunks', `${OK}Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n3\r\n...\r\n0\r\n\r\n`, 200, { body: 'ok...' }),
  text(
    'chunks in upper and lower hexadecimal',
    `${OK}Transfer-Encoding: chunked\r\n\r\nA\r\n0123456789\r\nb\r\n0123456789a\r\n0\r\n\r\n`,
    200,
  ),
  text('chunk extensions', `${OK}Transfer-Encoding: chunked\r\n\r\n2;a=b;c="d"\r\nok\r\n0;last\r\n\r\n`, 200, {
    body: 'ok',
  }),
  text('trailers', `${OK}Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX-Sum: 1\r\nX-More: 2\r\n\r\n`, 200, {
    body: 'ok',
  }),
  text('leading zeros in a chunk size', `${OK}Transfer-Encoding: chunked\r\n\r\n0002\r\nok\r\n000\r\n\r\n`, 200, {
    body: 'ok',
  }),
  closed(
    'a chunk size that is not a number',
    `${OK}Transfer-Encoding: chunked\r\n\r\nzz\r\nok\r\n0\r\n\r\n`,
    'protocol',
  ),
  closed('an empty chunk size', `${OK}Transfer-Encoding: chunked\r\n\r\n\r\nok\r\n0\r\n\r\n`, 'protocol'),
  closed('a negative chunk size', `${OK}Transfer-Encoding: chunked\r\n\r\n-2\r\nok\r\n0\r\n\r\n`, 'protocol'),
  closed(
    'a chunk size beyond 64 bits',
    `${OK}Transfer-Encoding: chunked\r\n\r\nfffffffffffffffff\r\nok\r\n0\r\n\r\n`,
    'protocol',
  ),
  closed('a chunk longer than its size', `${OK}Transfer-Encoding: chunked\r\n\r\n2\r\nokay\r\n0\r\n\r\n`, 'protocol'),
  closed('no line end after a chunk', `${OK}Transfer-Encoding: chunked\r\n\r\n2\r\nok0\r\n\r\n`, 'protocol'),
  closed('a close within a chunk', `${OK}Transfer-Encoding: chunked\r\n\r\nff\r\nok`, 'eof'),
  closed('a close before the last chunk', `${OK}Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n`, 'eof'),
  closed('a close within the trailers', `${OK}Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX: 1\r\n`, 'eof'),
  // RFC 9112 §6.3 also allows a client to reject this response.
  closed(
    'chunks and a length',
    `${OK}Content-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n`,
    200,
  ),

  // Connection closed before the end of the headers
  closed('a close without a byte', '', 'eof'),
  closed('a close within the status line', 'HTTP/1.1 20', 'eof'),
  closed('a close within a header', `${OK}Content-Le`, 'eof'),
  closed('a close before the empty line', `${OK}Content-Length: 0\r\n`, 'eof'),

  // Several responses
  text('bytes after the response', `${OK}Content-Length: 2\r\n\r\nokAND MORE`, 200, { body: 'ok', completeAt: 40 }),
  text('two responses to one request', `${OK}Content-Length: 2\r\n\r\nok${OK}Content-Length: 2\r\n\r\nno`, 200, {
    body: 'ok',
    completeAt: 40,
  }),
  text(
    '103 before the response',
    `HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n${OK}Content-Length: 2\r\n\r\nok`,
    200,
    { body: 'ok' },
  ),
  text('100 before the response', `HTTP/1.1 100 Continue\r\n\r\n${OK}Content-Length: 2\r\n\r\nok`, 200),
  closed(
    '101 without a request to upgrade',
    'HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n',
    'protocol',
  ),

  // Responses without a body
  text('204', 'HTTP/1.1 204 No Content\r\n\r\n', 204, { body: '' }),
  text('204 with a length of 0', 'HTTP/1.1 204 No Content\r\nContent-Length: 0\r\n\r\n', 204),
  text('304 with the length of the omitted body', 'HTTP/1.1 304 Not Modified\r\nContent-Length: 500\r\n\r\n', 304),
  text('304 without a length', 'HTTP/1.1 304 Not Modified\r\nETag: "x"\r\n\r\n', 304),
  text('HEAD with a length', `${OK}Content-Length: 500\r\n\r\n`, 200, { request: HEAD, body: '' }),
  text('HEAD without a length', `${OK}\r\n`, 200, { request: HEAD }),
  text('HEAD with chunks announced', `${OK}Transfer-Encoding: chunked\r\n\r\n`, 200, { request: HEAD }),

  // Persistence
  closed('HTTP/1.0', 'HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok', 200, { body: 'ok' }),
  text('HTTP/1.0 with keep-alive', 'HTTP/1.0 200 OK\r\nConnection: keep-alive\r\nContent-Length: 2\r\n\r\nok', 200, {
    body: 'ok',
  }),
  closed('HTTP/1.0 with a body that ends with the connection', 'HTTP/1.0 200 OK\r\n\r\nall', 200, {
    body: 'all',
    completeAt: 19,
  }),
  closed('Connection: close', `${OK}Connection: close\r\nContent-Length: 2\r\n\r\nok`, 200, { body: 'ok' }),
  text(
    'Connection: close from a server that keeps it open',
    `${OK}Connection: close\r\nContent-Length: 2\r\n\r\nok`,
    200,
    { body: 'ok' },
  ),

  // Lanes return encoded bodies unchanged
  encoded('gzip', gzipped),
  encoded('gzip', Buffer.from('not zipped')),
  encoded('rot13', Buffer.from('mvccrq')),
]
