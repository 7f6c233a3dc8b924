import { isUtf8 } from 'node:buffer'
import { randomBytes } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { beforeEach, expect, test } from 'vitest'
import {
  bytesOf,
  dropBody,
  keepBody,
  utf8BytesOf,
  type KeptBody,
} from '../../../../src/main/engine/script/kept-body.ts'
import { CollectorPool } from '../../../../src/main/engine/transport/common/response-collector.ts'

const pool = new CollectorPool(2 ** 24)

/** Keeps a body as a lane delivers it. Also returns the memory in which it has arrived. */
function receive(bytes: Buffer): { kept: KeptBody; memory: ArrayBufferLike } {
  const collector = pool.acquire()
  collector.addBody(bytes, 0, bytes.length)
  const received = { kept: keepBody(collector.body, false), memory: collector.body.buffer }
  pool.release(collector)
  return received
}

const LARGE = Buffer.alloc(200_001, 'abcdefg')

// The first body tells the size of the next ones.
beforeEach(() => dropBody(receive(LARGE).kept))

test.each([
  ['ASCII', Buffer.from('abc')],
  ['UTF-8', Buffer.from('张三')],
  ['bytes that are not UTF-8', Buffer.from([0xff, 0x80])],
  ['much ASCII', LARGE],
  ['much UTF-8 after a byte order mark', Buffer.from(`\ufeff${'张三'.repeat(40_000)}`)],
  ['many bytes that are not UTF-8', randomBytes(200_000)],
])('a body with %s stays the same while others arrive, however it is read', (_, bytes) => {
  const readers = [
    (kept: KeptBody) => kept.toString() === bytes.toString(),
    (kept: KeptBody) => bytesOf(kept).equals(bytes),
    (kept: KeptBody) => utf8BytesOf(kept) === (isUtf8(bytes) ? bytes.toString('latin1') : undefined),
  ]
  for (const first of readers) {
    const { kept } = receive(bytes)
    for (const isRight of [first, ...readers, ...readers]) {
      receive(Buffer.alloc(bytes.length))
      expect(isRight(kept)).toBe(true)
    }
  }
})

test.each([
  ['read as text', String],
  ['read as bytes', bytesOf],
  ['read as a page', utf8BytesOf],
  ['dropped', dropBody],
])('the buffer of a large body is used again once the body is %s', (_, use) => {
  const first = receive(LARGE)
  expect(receive(LARGE).memory === first.memory).toBe(false)
  use(first.kept)
  use(first.kept)
  expect([receive(LARGE), receive(LARGE)].map(({ memory }) => memory === first.memory)).toEqual([true, false])
})

test('the buffer of an unread body is used again when the script can no longer reach the body', async () => {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  // Held, so that each of them takes another spare buffer.
  const later: ReturnType<typeof receive>[] = []
  // Bodies that earlier tests have left would fill the spare buffers, which then have no room for this one.
  await nextTurn()
  collectGarbage()
  for (let turn = 0; turn < 20; turn++) await nextTurn()
  const drained = Array.from({ length: 200 }, () => receive(LARGE))
  const lost = receive(LARGE).memory
  for (let round = 0; round < 10 && !later.some(({ memory }) => memory === lost); round++) {
    await nextTurn()
    collectGarbage()
    await nextTurn()
    later.push(...Array.from({ length: 50 }, () => receive(LARGE)))
  }
  expect(later.some(({ memory }) => memory === lost)).toBe(true)
  expect(drained.some(({ memory }) => memory === lost)).toBe(false)
})

test('a body does not hold a buffer that is much larger than itself', () => {
  receive(Buffer.alloc(2 ** 23))
  const { kept, memory } = receive(LARGE)
  expect(memory.byteLength).toBe(2 ** 23)
  expect(Buffer.isBuffer(kept) && kept.buffer.byteLength).toBe(LARGE.length)
})

test('a large body is copied from any other buffer, unless it is its own', () => {
  expect([true, false].map((isOwn) => keepBody(LARGE, isOwn) === LARGE)).toEqual([true, false])
})
