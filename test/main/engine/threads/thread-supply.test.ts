import { once } from 'node:events'
import { expect, test } from 'vitest'
import { ThreadSupply } from '../../../../src/main/engine/threads/thread-supply.ts'
import { entries } from '../../../support/entries.ts'

test('ThreadSupply returns the prepared thread first, and only once', async () => {
  const supply = new ThreadSupply(entries)
  supply.startAhead(true)
  const first = supply.provide(true)
  const second = supply.provide(true)
  expect(first.worker.threadId).not.toBe(second.worker.threadId)
  expect(first.ticker).not.toBeNull()
  for (const { worker, ticker } of [first, second])
    await Promise.all([worker.terminate(), ticker?.worker.terminate() ?? Promise.resolve(0)])
})

test('a prepared thread has no ticker when the run needs none', async () => {
  const supply = new ThreadSupply(entries)
  supply.startAhead(true)
  const { worker, ticker } = supply.provide(false)
  expect(ticker).toBeNull()
  await worker.terminate()
})

test('a thread prepared without a ticker gets one when the run needs it', async () => {
  const supply = new ThreadSupply(entries)
  supply.startAhead(false)
  const { worker, ticker } = supply.provide(true)
  expect(ticker).not.toBeNull()
  await Promise.all([worker.terminate(), ticker!.worker.terminate()])
})

test('a closed ThreadSupply still returns a new thread', async () => {
  const supply = new ThreadSupply(entries)
  supply.startAhead(true)
  supply.close()
  const { worker } = supply.provide(false)
  const ended = once(worker, 'exit')
  await worker.terminate()
  await ended
})
