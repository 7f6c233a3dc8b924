import http from 'node:http'
import http2 from 'node:http2'
import type { Readable, Writable } from 'node:stream'
import zlib from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { closing, portOf } from '../support/closing.ts'
import { LaneDriver, until } from './lane-driver.ts'

/** Reads streamed responses of Node's servers over HTTP/1.1 and HTTP/2. */

const LANES = ['http1', 'http2'] as const
type StreamLane = (typeof LANES)[number]

interface Streaming {
  url: string
  /** Number of responses that the client left before their end. */
  left: number
}

/**
 * Starts a server.
 * @param write writes the body of each response
 */
async function streaming(
  name: StreamLane,
  write: (to: Writable, request: Readable) => void,
  { status = 200, headers = { 'content-type': 'text/event-stream' } } = {},
): Promise<Streaming> {
  const seen: Streaming = { url: '', left: 0 }
  const server =
    name === 'http1'
      ? http.createServer((request, response) => {
          response.on('close', () => void (response.writableFinished || seen.left++))
          write(response.writeHead(status, headers), request)
        })
      : http2.createServer((request, response) => {
          const { stream } = response
          stream
            .on('error', () => {})
            .on('close', () => void (stream.rstCode === http2.constants.NGHTTP2_CANCEL && seen.left++))
          response.writeHead(status, headers)
          write(response, request)
        })
  const sessions = new Set<http2.ServerHttp2Session>()
  server.on('session', (session: http2.ServerHttp2Session) => sessions.add(session))
  const port = await portOf(server)
  closing({ close: () => (sessions.forEach((session) => session.destroy()), server.close()) })
  seen.url = `http://127.0.0.1:${port}/`
  return seen
}

function drive(name: StreamLane, url: string, stream: 'sse' | 'chunks', expected?: string): LaneDriver {
  return new LaneDriver(name, {
    url,
    request: { stream, ...(expected === undefined ? {} : { expect: expected }) },
    transport: { protocol: name },
  })
}

/** Writes the parts with 5 ms between them. */
function oneByOne(to: Writable, parts: string[], thenEnd = true): void {
  const [next, ...rest] = parts
  if (next === undefined) return void (thenEnd && to.end())
  to.write(next)
  setTimeout(() => oneByOne(to, rest, thenEnd), 5)
}

/** Writes parts until the client disconnects. */
function forEver(to: Writable, part: (n: number) => string): void {
  let n = 0
  const timer = setInterval(() => to.write(part(++n)), 2)
  to.on('close', () => clearInterval(timer))
}

describe.each(LANES)('stream over %s', (name) => {
  it('of events is read to its end, with the time of each event', async () => {
    const server = await streaming(name, (to) =>
      oneByOne(to, [
        'data: one\n\n',
        ': still there\n\n',
        'event: x\ndata: two\ndata: and more\n\n',
        'id: 5\n\n',
        'data:three\r\n\r',
        '\ndata\n\n',
        'data: never ended',
      ]),
    )
    const driver = drive(name, server.url, 'sse')
    const outcome = await driver.send()
    expect(outcome).toMatchObject({ result: 200, body: expect.stringContaining('two\ndata: and more') })
    expect(driver.pieces.map(({ first }) => first)).toEqual([true, false, false, false])
    expect(server.left).toBe(0)
  })

  it('of events is left as soon as the expected content has arrived', async () => {
    const server = await streaming(name, (to) => forEver(to, (n) => `data: {"n":${n}}\n\n`))
    for (const expected of ['events 3', 'contains "\\"n\\":3"', 'matches "n.:[3-9]"', 'bytes 26']) {
      const driver = drive(name, server.url, 'sse', expected)
      for (let i = 0; i < 3; i++) {
        const outcome = await driver.send()
        expect(outcome.result, `${expected} ${outcome.message}`).toBe(200)
        expect(outcome.body).toMatch(/^data: {"n":1}\n\n/)
      }
      expect(driver.pieces.filter(({ first }) => first)).toHaveLength(3)
      expect(driver.pieces.length).toBeGreaterThanOrEqual(6)
      expect(driver.imbalance).toBe(0)
    }
    await expect.poll(() => server.left).toBe(12)
  })

  it('of chunks is read to its end, with the time of each chunk', async () => {
    const response = Promise.withResolvers<Writable>()
    const server = await streaming(name, (to) => response.resolve(to))
    const driver = drive(name, server.url, 'chunks')
    const outcome = driver.send()
    const to = await response.promise
    for (const [i, part] of ['a', 'bb', 'ccc', 'dddd'].entries()) {
      to.write(part)
      await expect.poll(() => driver.pieces.length).toBe(i + 1)
    }
    to.end()
    expect(await outcome).toMatchObject({ result: 200, body: 'abbcccdddd' })
    expect(driver.pieces).toHaveLength(4)
    // Each was written after the one before it had arrived.
    expect(driver.pieces.slice(1).every(({ ms }) => ms > 0)).toBe(true)
  })

  it.each([
    ['chunks 2', 'ab'],
    ['bytes 3', 'abc'],
    ['contains "cd"', 'abcd'],
  ])('of chunks is left after %s', async (expected, body) => {
    const server = await streaming(name, (to) => oneByOne(to, ['a', 'b', 'c', 'd', 'e', 'f'], false))
    const driver = drive(name, server.url, 'chunks', expected)
    expect(await driver.send()).toMatchObject({ result: 200, body })
    await expect.poll(() => server.left).toBe(1)
  })

  it('fails when it ends before the expected content', async () => {
    const server = await streaming(name, (to) => oneByOne(to, ['data: 1\n\n', 'data: 2\n\n']))
    const driver = drive(name, server.url, 'sse', 'events 3')
    expect(await driver.send()).toMatchObject({
      result: 'eof',
      message: 'the stream ended before the expected data arrived',
    })
    expect(driver.pieces).toHaveLength(2)
    expect(driver.imbalance).toBe(0)
  })

  it('with an error status is read as a normal response', async () => {
    const server = await streaming(name, (to) => to.end('busy'), { status: 503 })
    const driver = drive(name, server.url, 'sse', 'events 3')
    expect(await driver.send()).toMatchObject({ result: 503, body: 'busy' })
    expect(driver.pieces).toEqual([])
  })

  it('fails after the timeout when nothing more arrives', async () => {
    const server = await streaming(name, (to) => void to.write('data: 1\n\n'))
    const driver = new LaneDriver(
      name,
      { url: server.url, request: { stream: 'sse', expect: 'events 2' }, transport: { protocol: name } },
      { timeoutMs: 80 },
    )
    expect(await driver.send()).toMatchObject({ result: 'timeout', message: 'response not complete within 80 ms' })
    expect(driver.stream.gap.count).toBe(1)
    await expect.poll(() => server.left).toBe(1)
  })

  it('counts the wait for a response that never begins', async () => {
    const { url } = await streaming(name, () => {})
    const driver = new LaneDriver(
      name,
      { url, request: { stream: 'sse' }, transport: { protocol: name } },
      { timeoutMs: 80 },
    )
    expect(await driver.send()).toMatchObject({ result: 'timeout' })
    expect([driver.stream.firstChunk.count, driver.stream.silence.count]).toEqual([1, 1])
  })

  it('with a content-length is read as it arrives', async () => {
    if (name === 'http2') return
    // The second part is sent when the client has read the first one.
    const write = async (to: Writable): Promise<void> => {
      to.write('ab')
      await expect.poll(() => driver.pieces).toHaveLength(1)
      to.end('cd')
    }
    const server = await streaming(name, (to) => void write(to), { headers: { 'content-length': '4' } as never })
    const driver = drive(name, server.url, 'chunks')
    expect(await driver.send()).toMatchObject({ result: 200, body: 'abcd' })
    expect(driver.pieces).toHaveLength(2)
  })
})

const PACKERS = {
  gzip: zlib.createGzip,
  deflate: zlib.createDeflate,
  br: zlib.createBrotliCompress,
  zstd: zlib.createZstdCompress,
}

describe.each(LANES)('a compressed stream over %s', (name) => {
  const encoded = (coding: string) => ({ headers: { 'content-type': 'text/event-stream', 'content-encoding': coding } })

  it.each([...Object.entries(PACKERS), ['deflate', zlib.createDeflateRaw] as const])(
    'with %s gives each event before the next one is written',
    async (coding, create) => {
      const packer = closing(create())
      const { url } = await streaming(name, (to) => packer.pipe(to), encoded(coding))
      const driver = drive(name, url, 'sse', 'contains "[DONE]"')
      const outcome = driver.send()
      for (const [i, data] of ['one', 'x'.repeat(200_000), '[DONE]'].entries()) {
        packer.write(`data: ${data}\n\n`)
        packer.flush()
        await until(() => driver.pieces.length === i + 1)
      }
      expect(await outcome).toMatchObject({ result: 200 })
    },
  )

  const [one, two] = ['data: 1\n\n', 'data: 2\n\n']
  it.each<[string, Buffer[], object]>([
    ['gzip, br', [zlib.brotliCompressSync(zlib.gzipSync(one + two))], { result: 200 }],
    ['gzip', [zlib.gzipSync(one), zlib.gzipSync(two)], { result: 200 }],
    ['zstd', [Buffer.concat([zlib.zstdCompressSync(one), zlib.zstdCompressSync(two)])], { result: 200 }],
    ['deflate', [...zlib.deflateSync(one + two)].map((byte) => Buffer.of(byte)), { result: 200 }],
    ['utf-8', [Buffer.from(one + two)], { result: 200 }],
    ['gzip', [Buffer.from(one + two)], { result: 'protocol', message: expect.stringContaining('is not gzip') }],
    ['compress', [Buffer.of(31, 157)], { result: 'protocol', message: expect.stringContaining('Encoding compress,') }],
    ['zstd', [zlib.zstdCompressSync(Buffer.alloc(2 ** 24, 32))], { message: expect.stringContaining('1000 times') }],
  ])('with %s is decoded or fails, each time (%#)', async (coding, parts, outcome) => {
    const write = (to: Writable): void => void (parts.forEach((part) => to.write(part)), to.end())
    const driver = drive(name, (await streaming(name, write, encoded(coding))).url, 'sse', 'events 2')
    expect([await driver.send(), await driver.send()]).toMatchObject([outcome, outcome])
  })
})
