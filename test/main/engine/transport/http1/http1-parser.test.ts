import { describe, it, expect } from 'vitest'
import { parse, cutAt } from '../../../../support/parse-run.ts'

interface Case {
  name: string
  input: string
  status: number
  body: string
  reusable?: boolean
  headOnly?: boolean
}

const OK = 'HTTP/1.1 200 OK\r\n'

/** Each input ends exactly where its response ends, or where the connection ends. */
const CASES: Case[] = [
  { name: 'a body with Content-Length', input: `${OK}Content-Length: 5\r\n\r\nhello`, status: 200, body: 'hello' },
  { name: 'an empty body', input: `${OK}content-length:0\r\n\r\n`, status: 200, body: '' },
  {
    name: 'the same Content-Length twice',
    input: `${OK}Content-Length: 2\r\nContent-Length: 2\r\n\r\nhi`,
    status: 200,
    body: 'hi',
  },
  { name: 'spaces around Content-Length', input: `${OK}Content-Length:\t 2 \t\r\n\r\nhi`, status: 200, body: 'hi' },
  {
    name: 'chunked encoding',
    input: `${OK}Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\nA\r\n0123456789\r\n0\r\n\r\n`,
    status: 200,
    body: 'hello0123456789',
  },
  {
    name: 'chunk extensions and trailers',
    input: `${OK}Transfer-Encoding: gzip, chunked\r\n\r\n3 ;a="b"\r\nabc\r\n0;z\r\nX-T: 1\r\nY: 2\r\n\r\n`,
    status: 200,
    body: 'abc',
  },
  {
    name: 'chunked encoding with a Content-Length, which is ignored',
    input: `${OK}Content-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n`,
    status: 200,
    body: 'x',
    reusable: false,
  },
  {
    name: 'a transfer coding that does not end with chunked',
    input: `${OK}Transfer-Encoding: chunked, gzip\r\n\r\n1\r\nx`,
    status: 200,
    body: '1\r\nx',
    reusable: false,
  },
  {
    name: 'a body that ends with the connection',
    input: `${OK}Server: x\r\n\r\nabcdef`,
    status: 200,
    body: 'abcdef',
    reusable: false,
  },
  {
    name: 'interim responses 100 and 103',
    input: `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nConnection: close\r\nLink: x\r\n\r\n${OK}Content-Length: 1\r\n\r\nx`,
    status: 200,
    body: 'x',
  },
  {
    name: 'status 204 with Content-Length',
    input: 'HTTP/1.1 204 None\r\nContent-Length: 9\r\n\r\n',
    status: 204,
    body: '',
  },
  {
    name: 'status 304 with chunked encoding',
    input: 'HTTP/1.1 304 Same\r\nTransfer-Encoding: chunked\r\n\r\n',
    status: 304,
    body: '',
  },
  { name: 'a response to HEAD', input: `${OK}Content-Length: 100\r\n\r\n`, status: 200, body: '', headOnly: true },
  {
    name: 'Connection: close among other tokens',
    input: `${OK}Connection: x, Close ,y\r\nContent-Length: 2\r\n\r\nhi`,
    status: 200,
    body: 'hi',
    reusable: false,
  },
  {
    name: 'HTTP/1.0',
    input: 'HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nhi',
    status: 200,
    body: 'hi',
    reusable: false,
  },
  {
    name: 'HTTP/1.0 with keep-alive',
    input: 'HTTP/1.0 200 OK\r\nConnection: foo, keep-alive\r\nContent-Length: 2\r\n\r\nhi',
    status: 200,
    body: 'hi',
  },
  { name: 'line ends without CR', input: 'HTTP/1.1 200\nContent-Length: 3\n\nabc', status: 200, body: 'abc' },
  {
    name: 'chunks with line ends without CR',
    input: `HTTP/1.1 200\nTransfer-Encoding: chunked\n\n1\nx\n0\n\n`,
    status: 200,
    body: 'x',
  },
  { name: 'a folded Content-Length', input: `${OK}Content-Length:\r\n \r\n\t2\r\n\r\nhi`, status: 200, body: 'hi' },
  {
    name: 'folded Transfer-Encoding and Connection fields',
    input: `${OK}Transfer-Encoding: gzip,\r\n  chunked\r\nConnection: x,\r\n close\r\n\r\n1\r\nx\r\n0\r\nX-T: a\r\n b\r\n\r\n`,
    status: 200,
    body: 'x',
    reusable: false,
  },
  { name: 'an empty line before the response', input: `\r\n${OK}Content-Length: 0\r\n\r\n`, status: 200, body: '' },
  {
    name: 'bytes above 127 in a field',
    input: `${OK}X: \xe4\xff\r\nContent-Length: 1\r\n\r\nx`,
    status: 200,
    body: 'x',
  },
  {
    name: 'field names that are only similar',
    input: `${OK}Content-Lengths: 7\r\nConnectiom: close\r\nContent-Length: 1\r\n\r\nx`,
    status: 200,
    body: 'x',
  },
  { name: 'an unknown status', input: 'HTTP/1.1 999 Odd\r\nContent-Length: 0\r\n\r\n', status: 999, body: '' },
]

/** 70,000 bytes. Long fields, because each of them is parsed again for every cut. */
const MANY_FIELDS = `X: ${'y'.repeat(95)}\r\n`.repeat(700)

const BAD: [name: string, input: string, error: RegExp][] = [
  ['HTTP/2', 'HTTP/2 200\r\n\r\n', /status line/],
  ['HTTP/1.2', 'HTTP/1.2 200 OK\r\n\r\n', /status line/],
  ['plain text', 'GARBAGE GARBAGE\r\n', /status line/],
  ['text without a line end', 'SSH-2', /status line/],
  ['a TLS alert', '\x15\x03\x01\x00\x02\x02\x46', /status line/],
  ['a status with letters', 'HTTP/1.1 2x0 OK\r\n\r\n', /status line/],
  ['a status with four digits', 'HTTP/1.1 2000\r\n\r\n', /status line/],
  ['a Content-Length with letters', `${OK}Content-Length: x\r\n\r\n`, /content-length/],
  ['an empty Content-Length', `${OK}Content-Length:\r\n\r\n`, /content-length/],
  ['a negative Content-Length', `${OK}Content-Length: -1\r\n\r\n`, /content-length/],
  ['a list as Content-Length', `${OK}Content-Length: 1, 1\r\n\r\n`, /content-length/],
  ['a Content-Length that is too large', `${OK}Content-Length: 99999999999999999999\r\n\r\n`, /content-length/],
  ['two different Content-Lengths', `${OK}Content-Length: 1\r\nContent-Length: 2\r\n\r\n`, /two different/],
  ['a folded line before any field', `${OK} X: a\r\n\r\n`, /header line/],
  ['a Content-Length on two lines', `${OK}Content-Length: 1\r\n 2\r\n\r\n`, /content-length/],
  ['a field without a colon', `${OK}nonsense\r\n\r\n`, /header line/],
  ['a field without a name', `${OK}: x\r\n\r\n`, /header line/],
  ['a space before the colon', `${OK}Content-Length : 1\r\n\r\nx`, /header line/],
  ['NUL in a field', `${OK}X: a\0b\r\n\r\n`, /control character/],
  ['a carriage return in a field', `${OK}X: a\rb\r\n\r\n`, /carriage return/],
  ['status 101', 'HTTP/1.1 101 Switching\r\nUpgrade: x\r\n\r\n', /101/],
  ['a chunk size with letters', `${OK}Transfer-Encoding: chunked\r\n\r\nzz\r\n`, /chunk size/],
  ['an empty chunk size', `${OK}Transfer-Encoding: chunked\r\n\r\n\r\n`, /chunk size/],
  ['a chunk size that is too large', `${OK}Transfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\n`, /chunk size/],
  ['a chunk longer than its size', `${OK}Transfer-Encoding: chunked\r\n\r\n1\r\nxx\r\n`, /longer than its size/],
  ['a trailer without a colon', `${OK}Transfer-Encoding: chunked\r\n\r\n0\r\nnonsense\r\n\r\n`, /trailer/],
  ['101 interim responses', 'HTTP/1.1 100 Go on\r\n\r\n'.repeat(101), /interim/],
  ['too many fields', OK + MANY_FIELDS, /64 KiB/],
  ['an endless field', `${OK}X: ${'y'.repeat(70_000)}`, /64 KiB/],
  ['an endless chunk extension', `${OK}Transfer-Encoding: chunked\r\n\r\n1;${'y'.repeat(70_000)}`, /64 KiB/],
  ['too many trailers', `${OK}Transfer-Encoding: chunked\r\n\r\n0\r\n${MANY_FIELDS}`, /64 KiB/],
]

describe.each([
  ['that only counts', { collect: false }],
  ['that collects responses', { collect: true }],
])('HTTP/1.1 parser %s', (_, options) => {
  it.each(CASES)(
    'reads $name, wherever the bytes are split',
    ({ input, status, body, reusable = true, headOnly = false }) => {
      const bytes = Buffer.from(input, 'latin1')
      for (const pieces of everyCut(bytes)) {
        const run = parse(pieces, { ...options, headOnly })
        expect(run).toMatchObject({
          error: null,
          clean: true,
          responses: [{ status, reusable, body: options.collect ? body : '' }],
        })
      }
    },
  )

  it.each(BAD)('refuses %s, wherever the bytes are split', (_name, input, error) => {
    const bytes = Buffer.from(input, 'latin1')
    for (const pieces of everyCut(bytes)) {
      const run = parse(pieces, options)
      expect(run.error).toMatch(error)
      expect(run.responses).toEqual([])
    }
  })

  it('reads several responses in a row', () => {
    const pieces = CASES.filter((one) => one.reusable !== false && !one.headOnly).map((one) =>
      Buffer.from(one.input, 'latin1'),
    )
    const run = parse([...pieces, ...pieces], options)
    expect(run.error).toBeNull()
    expect(run.responses.map((one) => one.status)).toEqual([...statuses(), ...statuses()])
  })
})

function statuses(): number[] {
  return CASES.filter((one) => one.reusable !== false && !one.headOnly).map((one) => one.status)
}

/** Splits the bytes at every offset, into single bytes and into threes; long inputs only at some offsets. */
function* everyCut(bytes: Uint8Array): Generator<Uint8Array[]> {
  const step = Math.max(1, Math.floor(bytes.length / 300))
  for (let at = 0; at < bytes.length; at += step) yield cutAt(bytes, [at])
  for (const width of bytes.length > 3000 ? [1000] : [1, 3])
    yield cutAt(
      bytes,
      Array.from(bytes, (_, i) => i).filter((i) => i % width === 0),
    )
}

describe('the end of the connection', () => {
  it.each(CASES.filter((one) => one.reusable !== false || one.input.includes('chunked\r\n')))(
    'is an error before the response is complete: $name',
    ({ input, headOnly = false }) => {
      const bytes = Buffer.from(input, 'latin1')
      for (let at = 1; at < bytes.length; at++)
        expect(parse([bytes.subarray(0, at)], { collect: false, headOnly }).clean).toBe(false)
    },
  )

  it('is no error before the first byte', () => {
    expect(parse([], { collect: false })).toEqual({ responses: [], error: null, clean: true })
  })
})

describe('bytes after a response', () => {
  it('make the connection unusable, but not the response', () => {
    const run = parse([Buffer.from(`${OK}Content-Length: 2\r\n\r\nhi!!`)], { collect: true })
    expect(run.responses).toMatchObject([{ status: 200, body: 'hi', reusable: false }])
  })
})

describe('the collected head', () => {
  it('joins folded lines with a space, wherever the bytes are split and also when the head is repeated', () => {
    const input = Buffer.from(`${OK}X: a\r\n b\n\t c\r\nContent-Length: 0\r\n\r\n`)
    for (let at = 0; at < input.length; at++) {
      const { responses } = parse([...cutAt(input, [at]), input], { collect: true })
      expect(responses.map(({ head }) => head)).toEqual(Array(2).fill(`${OK}X: a b c\r\nContent-Length: 0\r\n`))
    }
  })

  it('contains neither the empty line nor interim responses', () => {
    const head = `HTTP/1.1 404 Not\r\nX: 1\nY:2\r\nContent-Length: 0\r\n`
    const input = Buffer.from(`HTTP/1.1 100 Go on\r\nZ: 3\r\n\r\n${head}\r\n`)
    for (let at = 0; at < input.length; at++)
      expect(parse(cutAt(input, [at]), { collect: true }).responses[0]!.head).toBe(head)
  })

  it('is the same for a repeated head', () => {
    const piece = Buffer.from(`${OK}X: 1\r\nContent-Length: 2\r\n\r\nhi`)
    const run = parse([piece, piece, piece], { collect: true })
    expect(run.responses).toEqual(
      Array(3).fill({ status: 200, reusable: true, head: `${OK}X: 1\r\nContent-Length: 2\r\n`, body: 'hi' }),
    )
  })
})
