import { expect, test } from 'vitest'
import { keepBody } from '../../../../src/main/engine/script/kept-body.ts'

test.each([
  ['ASCII', Buffer.from('abc')],
  ['UTF-8', Buffer.from('张三')],
  ['bytes that are not UTF-8', Buffer.from([0xff, 0x80])],
  ['many bytes', Buffer.alloc(200_001, 'abcdefg')],
])('a body with %s stays the same when the lane reuses its buffer', (_, bytes) => {
  const lent = Buffer.from(bytes)
  const kept = keepBody(lent)
  lent.fill(0)
  expect(Buffer.from(kept).equals(bytes)).toBe(true)
})

test('large bodies share a copy only if all their bytes are equal', () => {
  const bytes = Buffer.alloc(100_000, 'a')
  const first = keepBody(bytes)
  expect(keepBody(bytes) === first).toBe(true)
  const changed = keepBody(bytes.fill('b', 99_999))
  expect([first, changed].map((body) => body.toString().at(-1))).toEqual(['a', 'b'])
})

test('a copy is forgotten after 16 MB of other bodies', () => {
  const bytes = Buffer.alloc(100_000, 'c')
  const first = keepBody(bytes)
  keepBody(Buffer.alloc(16 * 2 ** 20))
  expect(keepBody(bytes) === first).toBe(false)
})
