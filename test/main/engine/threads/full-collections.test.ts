import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { initialHeapMb, USER_WITH_CODE_MB } from '../../../../src/main/engine/threads/thread-heaps.ts'

const supplyUrl = new URL('../../../../src/main/engine/threads/thread-supply.ts', import.meta.url)

/** Keeps about 120 MB of small objects, as a ramp does. */
const THREAD = `import { GCProfiler } from 'node:v8'
  import { parentPort } from 'node:worker_threads'
  const profiler = new GCProfiler()
  profiler.start()
  globalThis.users = Array.from({ length: 30000 }, () => Array.from({ length: 100 }, (_, i) => ({ i })))
  const full = profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact')
  parentPort.postMessage(full.length)`

/** In a process of its own, because those of the tests have such flags already. */
async function rampOf(users) {
  const program = `const { ThreadSupply } = await import(${JSON.stringify(supplyUrl)})
    const { cachedDataVersionTag } = await import('node:v8')
    const before = cachedDataVersionTag()
    const supply = new ThreadSupply({ thread: new URL(${JSON.stringify(`data:text/javascript,${encodeURIComponent(THREAD)}`)}) })
    const { worker } = supply.provide(false, { users: ${users} })
    let collections
    worker.on('message', (count) => (collections = count))
    await new Promise((resolve) => worker.on('exit', resolve))
    console.log(JSON.stringify({ collections, acceptsCachedCode: cachedDataVersionTag() === before }))`
  return JSON.parse((await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program])).stdout)
}

test('the heap of a crowd grows without full collections, and cached code is accepted again afterwards', async () => {
  expect((await rampOf(10)).collections).toBeGreaterThan(0)
  expect(await rampOf(15_000)).toEqual({ collections: 0, acceptsCachedCode: true })
})

test('the first full collection comes at half of the limit at the latest', () => {
  expect([999, 15_000, 100_000].map((users) => initialHeapMb(users, 512))).toEqual([0, 200, 256])
  expect([512, 2048].map((limitMb) => initialHeapMb(15_000, limitMb, USER_WITH_CODE_MB))).toEqual([256, 470])
})
