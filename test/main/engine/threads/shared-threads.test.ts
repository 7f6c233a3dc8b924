import { EventEmitter } from 'node:events'
import { expect, test } from 'vitest'
import { SharedThreads } from '../../../../src/main/engine/threads/shared-threads.ts'

test.each([
  ['small scenarios share four threads', 16, 0.01, (i) => `run.${i}`, 4],
  ['large scenarios get a thread per core', 16, 0.8, (i) => `run.${i}`, 16],
  ['scenarios get no more threads than there are cores', 2, 0.01, (i) => `run.${i}`, 2],
  ['one run gets as many threads as it asks for', 2, 0.01, () => 'run', 20],
])('%s', (_, cores, load, runIdOf, expected) => {
  let threadId = 0
  const supply = { provide: () => ({ worker: Object.assign(new EventEmitter(), { threadId: ++threadId }) }) }
  const threads = new SharedThreads(supply, cores)
  const used = Array.from({ length: 20 }, (_, i) => threads.provide(false, { runId: runIdOf(i), load }).worker.threadId)
  expect(new Set(used).size).toBe(expected)
})

test('low rates share a thread until it is full, but never with another load', () => {
  let threadId = 0
  const supply = { provide: () => ({ worker: Object.assign(new EventEmitter(), { threadId: ++threadId }) }) }
  const threads = new SharedThreads(supply, 16)
  const used = [undefined, 0.5, 0.25, undefined, 0.25, 0.25].map(
    (small, i) => threads.provide(false, { runId: `run.${i}`, load: 0.01, small }).worker.threadId,
  )
  expect(used).toEqual([1, 2, 2, 3, 2, 4])
})
