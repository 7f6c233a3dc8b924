import { expect, test } from 'vitest'
import {
  CollectorPool,
  type ResponseCollector,
} from '../../../../../src/main/engine/transport/common/response-collector.ts'
import { SpareBuffers } from '../../../../../src/main/engine/transport/common/spare-buffers.ts'

test('the buffer of a large body is used again, but never for two responses at once', () => {
  const pool = new CollectorPool(2 ** 22)
  const collect = (letter: string): ResponseCollector => {
    const collector = pool.acquire()
    for (let i = 0; i < 100; i++) collector.addBody(Buffer.alloc(10_000, letter), 0, 10_000)
    return collector
  }
  // The first body tells the size of the next ones.
  pool.release(collect('a'))
  const first = collect('a')
  const { buffer } = first.body
  pool.release(first)
  const [second, third] = [collect('b'), collect('c')]
  expect(second.body.buffer === buffer).toBe(true)
  expect(second.body.equals(Buffer.alloc(1e6, 'b'))).toBe(true)
  expect(third.body.equals(Buffer.alloc(1e6, 'c'))).toBe(true)
})

test('buffers are kept only up to the limit', () => {
  const spare = new SpareBuffers(10)
  const buffers = [spare.take(6), spare.take(6)]
  for (const buffer of buffers) spare.release(buffer.buffer)
  expect(
    [spare.take(6), spare.take(6)].map((buffer) => buffers.findIndex((one) => one.buffer === buffer.buffer)),
  ).toEqual([1, -1])
})
