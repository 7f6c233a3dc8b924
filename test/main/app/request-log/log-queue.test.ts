import { expect, test, vi } from 'vitest'
import { LogQueue, MAX_QUEUED_BYTES } from '../../../../src/main/app/request-log/log-queue.ts'

const textsAfter = (queue: LogQueue, seq: number): string[] =>
  queue.after(seq, Infinity).pieces.map(({ bytes }) => String(Buffer.from(bytes)))

test('pieces can be sent again until they are confirmed', async () => {
  const queue = new LogQueue(1)
  for (const line of ['a\n', 'b\n', 'c\n']) {
    queue.add(0, line, 'slow-link')
    await queue.flush()
  }
  queue.confirm(1)
  expect([0, 1, 2, 3].map((seq) => textsAfter(queue, seq))).toEqual([[], ['b\n', 'c\n'], ['c\n'], []])
})

// Pieces keep their size, so that they fill the queue.
vi.mock('node:zlib', async (original) => {
  const zlib = await original<object>()
  const deflateRaw = (bytes: Buffer, _: unknown, done: (error: null, result: Buffer) => void): void => done(null, bytes)
  return { ...zlib, deflateRaw }
})

test('a full queue counts what it drops, by cause, and takes lines again when it has room', async () => {
  const queue = new LogQueue(1)
  const line = `${'x'.repeat(MAX_QUEUED_BYTES / 64 - 1)}\n`
  for (let i = 0; i < 67; i++) queue.add(0, line, 'slow-link')
  expect(queue.totals).toEqual({ pieces: 64, files: [{ lines: 67, dropped: { 'busy-node': 3 } }] })
  await queue.flush()
  queue.add(0, line, 'redis')
  queue.confirm(2)
  queue.add(0, line, 'redis')
  expect(queue.totals).toEqual({ pieces: 65, files: [{ lines: 69, dropped: { 'busy-node': 3, redis: 1 } }] })
})

test('the lines of a closed file are counted, but no longer sent', async () => {
  const queue = new LogQueue(2)
  for (const file of [0, 1]) queue.add(file, 'early\n', 'slow-link')
  await queue.flush()
  queue.closeFile(0)
  for (const file of [0, 1]) queue.add(file, 'late\n', 'slow-link')
  await queue.flush()
  expect(textsAfter(queue, 0)).toEqual(['', 'early\n', 'late\n'])
  expect(queue.totals.files.map(({ lines }) => lines)).toEqual([2, 2])
})
