import { expect, test } from 'vitest'
import { allHeapsMb, threadHeapMb } from '../../../../src/main/engine/threads/thread-heaps.ts'

test('the threads of a script share its memory, and in Electron their heaps fit into 4 GB', () => {
  expect([1, 2, 4].map((threads) => threadHeapMb(allHeapsMb(8192), threads))).toEqual(
    'electron' in process.versions ? [2048, 1536, 768] : [2048, 2048, 2048],
  )
  expect(threadHeapMb(1024, 4)).toBe(256)
})
