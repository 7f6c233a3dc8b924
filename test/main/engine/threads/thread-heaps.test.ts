import { EventEmitter } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { allHeapsMb, threadHeapMb, withFewerCollections } from '../../../../src/main/engine/threads/thread-heaps.ts'

test('the threads of a script share its memory, and in Electron their heaps fit into 4 GB', () => {
  expect([1, 2, 4].map((threads) => threadHeapMb(allHeapsMb(8192), threads))).toEqual(
    'electron' in process.versions ? [2048, 1536, 768] : [2048, 2048, 2048],
  )
  expect(threadHeapMb(1024, 4)).toBe(256)
})

test('a thread gets its flags until it has started, except those that the process was started with', async () => {
  using set = vi.spyOn(process.getBuiltinModule('node:v8'), 'setFlagsFromString').mockReturnValue()
  const { execArgv } = process
  onTestFinished(() => void (process.execArgv = execArgv))
  process.execArgv = ['--no_memory_reducer']
  withFewerCollections(200, () => new EventEmitter()).emit('online')
  await setImmediate()
  expect(set.mock.calls.flat()).toEqual(['--initial-old-space-size=200', '--initial-old-space-size=0'])
})
