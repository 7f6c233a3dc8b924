import { Worker } from 'node:worker_threads'
import { expect, it, vi } from 'vitest'
import { endlessScript } from '../../../../src/main/engine/threads/busy-thread.ts'
import { SilenceWatch } from '../../../../src/main/engine/threads/silence-watch.ts'

it('finds a thread that has not reported for 30 s', () => {
  const watch = new SilenceWatch(2, 1000)
  watch.reported(0, 5000, false)
  expect([watch.silentThread(31_000), watch.silentThread(31_001)]).toEqual([null, 1])
  watch.reported(1, 31_001, true)
  expect([watch.silentThread(35_000), watch.silentThread(35_001)]).toEqual([null, 0])
  expect(watch.silentSeconds(0, 35_001)).toBe(30)
})

it('does not count a pause of the process, and still finds an endless loop after it', () => {
  const watch = new SilenceWatch(1, 0)
  watch.tick(1000)
  for (let now = 61_000; now <= 90_000; now += 1000) {
    watch.tick(now)
    expect(watch.silentThread(now)).toBeNull()
  }
  watch.tick(91_000)
  expect(watch.silentThread(91_000)).toBe(0)
})

it('finds a thread that has not ended 2 s after the grace period', () => {
  const watch = new SilenceWatch(2, 1000)
  watch.endBy(4000)
  watch.endBy(9000)
  watch.reported(1, 4000, true)
  expect([watch.silentThread(6000), watch.silentThread(6001)]).toEqual([null, 0])
})

it('waits for a thread that still reports after the grace period', () => {
  const watch = new SilenceWatch(1, 1000)
  watch.endBy(4000)
  watch.reported(0, 5500, false)
  expect([watch.silentThread(7500), watch.silentThread(7501)]).toEqual([null, 0])
})

it('finds the line of an endless loop in another thread', async () => {
  const code = `const { compileFunction } = require('node:vm')
    const { parentPort } = require('node:worker_threads')
    const loop = compileFunction('\\n\\nready()\\nfor (;;) {}', ['ready'], { filename: 'checkout.js' })
    loop(() => parentPort.postMessage('ready'))`
  const thread = new Worker(code, { eval: true })
  try {
    await new Promise((resolve) => thread.once('message', resolve))
    expect(endlessScript(thread, ['lib.js', 'checkout.js'], 30).message).toMatch(/checkout\.js:[34]\b/)
    expect(endlessScript(thread, ['other.js'], 30).message).not.toMatch(/\.js/)
  } finally {
    await thread.terminate()
  }
})

it('gives up looking for the line if reports are slow', ({ onTestFinished }) => {
  vi.useFakeTimers({ toFake: ['performance'] })
  const getReport = vi.spyOn(process.report, 'getReport').mockImplementation(() => (vi.advanceTimersByTime(3000), {}))
  onTestFinished(() => (vi.useRealTimers(), getReport.mockRestore()))
  expect(endlessScript({ threadId: 1 }, ['checkout.js'], 30).message).not.toMatch(/\.js/)
  expect(getReport).toHaveBeenCalledTimes(2)
})
