import { english } from '../../../../src/shared/messages/message.ts'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { brotliCompressSync, constants, deflateRawSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import type { Exchange } from '../../../../src/main/engine/measure/checks.ts'
import { ContentDecoder } from '../../../../src/main/engine/measure/content-decoder.ts'

const MOST = 65_536

function decode(
  coding: string,
  body: Buffer,
  maxBytes = MOST,
): { wrong: string | null; body: string; encodedBytes: number | null | undefined } {
  const exchange: Exchange = {
    status: 200,
    head: Buffer.from(`HTTP/1.1 200 OK\r\nContent-Encoding: ${coding}\r\nX: 1\r\n`),
    body,
    bytesReceived: 0,
    responseTimeMs: 0,
  }
  const wrong = new ContentDecoder(maxBytes).decode(exchange)
  return {
    wrong: wrong === null ? null : english(wrong),
    body: exchange.body!.toString('latin1'),
    encodedBytes: exchange.encodedBytes,
  }
}

describe('ContentDecoder', () => {
  it.each<[string, (content: Buffer) => Buffer]>([
    ['gzip', gzipSync],
    ['x-gzip', gzipSync],
    ['GZip', gzipSync],
    ['deflate', deflateSync],
    ['deflate', deflateRawSync],
    ['br', brotliCompressSync],
    ['zstd', zstdCompressSync],
    ['gzip, br', (content) => brotliCompressSync(gzipSync(content))],
    ['identity, gzip', gzipSync],
    ['identity', (content) => content],
  ])('decodes %s', (coding, encode) => {
    const encoded = encode(Buffer.from('zipped'))
    expect(decode(coding, encoded)).toMatchObject({ wrong: null, body: 'zipped' })
    expect(decode(coding, encoded).encodedBytes).toBe(coding === 'identity' ? null : encoded.length)
  })

  it.each<[string, Buffer]>([
    ['gzip', Buffer.from('not zipped')],
    ['gzip', gzipSync('zipped').subarray(0, 15)],
    ['gzip', Buffer.concat([gzipSync('zipped').subarray(0, -8), Buffer.alloc(8)])],
    ['br', Buffer.from('not zipped')],
    ['zstd', Buffer.from('not zipped')],
    ['deflate', Buffer.from([1])],
  ])('keeps the body and reports an error when it is not valid %s', (coding, body) => {
    expect(decode(coding, body)).toEqual({
      wrong: expect.stringContaining(`the body is not ${coding}: `),
      body: body.toString('latin1'),
      encodedBytes: null,
    })
  })

  it.each([
    ['rot13', 'mvccrq'],
    ['gzip', ''],
    ['gzip, gzip, gzip, gzip, gzip, gzip', 'x'],
  ])('keeps the body when it cannot be decoded: Content-Encoding %s, body %j', (coding, body) => {
    expect(decode(coding, Buffer.from(body))).toEqual({ wrong: null, body, encodedBytes: null })
  })

  it.each<[string, (content: Buffer) => Buffer]>([
    ['gzip', gzipSync],
    ['deflate', deflateSync],
    ['br', (content) => brotliCompressSync(content, { params: { [constants.BROTLI_PARAM_QUALITY]: 4 } })],
    ['zstd', zstdCompressSync],
  ])('limits the decoded size of %s, and decodes the beginning of a truncated body', (coding, encode) => {
    const long = Buffer.from(Array.from({ length: 200_000 }, (_, i) => String((i * 7919) % 100_003)).join(' '))
    const encoded = encode(long)
    const read = decode(coding, encoded)
    expect([read.wrong, read.body.length, read.body === long.toString('latin1', 0, MOST)]).toEqual([null, MOST, true])
    const beginning = decode(coding, encoded.subarray(0, MOST))
    expect(beginning.wrong).toBeNull()
    expect(long.toString('latin1').startsWith(beginning.body)).toBe(true)
    expect(beginning.body.length).toBeGreaterThan(MOST / 2)
    expect(decode(coding, encode(Buffer.alloc(32 * 1024 * 1024))).body.length).toBeLessThanOrEqual(MOST)
  })

  it('follows the headers of each response', () => {
    const decoder = new ContentDecoder(MOST)
    const exchange: Exchange = { status: 200, head: null, body: null, bytesReceived: 0, responseTimeMs: 0 }
    const bodies = [
      ['content-encoding: gzip', gzipSync('a')],
      ['x: y', Buffer.from('b')],
      ['Content-Encoding:gzip', gzipSync('c')],
      ['Content-Encoding:gzip', gzipSync('d')],
    ] as const
    expect(
      bodies.map(([field, body]) => {
        Object.assign(exchange, { head: Buffer.from(`HTTP/2 200\r\n${field}\r\n`), body })
        return [decoder.decode(exchange), exchange.body?.toString()]
      }),
    ).toEqual([
      [null, 'a'],
      [null, 'b'],
      [null, 'c'],
      [null, 'd'],
    ])
  })
})

it('leaves decoded content to the minor garbage collections', () => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as (options?: { type: 'minor' }) => void
  const bytesInBuffers = (): number => {
    // The second collection waits until the buffers that the first has found are freed.
    for (let i = 0; i < 2; i++) collect({ type: 'minor' })
    return process.memoryUsage().arrayBuffers
  }
  const [count, body] = [200, gzipSync(Buffer.alloc(MOST / 2, 'x'))]
  collect()
  const before = bytesInBuffers()
  for (let i = 0; i < count; i++) decode('gzip', body)
  expect(bytesInBuffers() - before).toBeLessThan((count * MOST) / 8)
})
