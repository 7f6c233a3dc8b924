import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { headText } from '../../../../../src/main/engine/transport/http2/head-text.ts'
import {
  encodeHeaderBlock,
  HpackDecoder,
  HpackReader,
  NO_TABLE,
} from '../../../../../src/main/engine/transport/http2/hpack.ts'
import { Http2Head } from '../../../../../src/main/engine/transport/http2/http2-head.ts'

/** Returns null for an invalid head. Without a dynamic table, most blocks are not decoded field by field. */
function textOf(block: Buffer, hasTable: boolean): string | null {
  const decoder = new HpackDecoder()
  if (!hasTable) decoder.decode(NO_TABLE, 0, 1, () => {})
  const head = new Http2Head(decoder)
  return head.read(block, 0, block.length) ? (head.text(block, 0, block.length)?.toString('latin1') ?? null) : null
}

const name = fc.oneof(
  fc.constantFrom('date', 'server', 'set-cookie', 'x-request-id', 'content-length', 'server-timing', 'accept-encoding'),
  fc.constantFrom('connection', 'transfer-encoding', 'upgrade', ':path', ':status', ':own', 'Upper', ''),
  fc.stringMatching(/^[a-z-]{1,12}$/),
  fc.stringMatching(/^[a-z-]{1,12}$/),
)
const value = fc.oneof(
  fc.string(),
  fc.string({ unit: 'grapheme' }),
  fc.constantFrom('12', 'gzip, deflate', 'a\r\nb: c', '\0', '\t', 'x'.repeat(9000), '~'.repeat(16_370)),
)

test('the text of a head, or its refusal, is the same as when each field is decoded', async () => {
  const fields = fc.array(fc.tuple(name, value), { maxLength: 4 })
  await fc.assert(
    fc.property(fc.constantFrom('200', '418'), fields, (status, others) => {
      const block = encodeHeaderBlock([[':status', status], ...others])
      expect(textOf(block, false)).toBe(textOf(block, true))
    }),
    { numRuns: 1000 },
  )
})

test('a usual head is formatted without decoding each field', () => {
  const block = encodeHeaderBlock([
    ['content-length', '5'],
    ['x-request-id', '{~}'],
  ])
  const reader = new HpackReader()
  reader.open(block, 0, block.length)
  expect(headText(200, reader)?.toString()).toBe('HTTP/2 200\r\ncontent-length: 5\r\nx-request-id: {~}\r\n')
})
