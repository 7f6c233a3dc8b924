import { MessageChannel } from 'node:worker_threads'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { instantsIn, LinkedTicker, startTicker } from '../../../../src/main/engine/threads/ticker.ts'

const entry = new URL('../../../../src/main/engine/ticker-thread.ts', import.meta.url)
let ticker: LinkedTicker

afterEach(() => ticker.close())

/** Resolves with the time of the next tick. */
function tick(): Promise<number> {
  return new Promise((resolve) => (ticker.onTick = () => resolve(performance.now())))
}

function start(from: URL): LinkedTicker {
  const { worker, link } = startTicker(from)
  worker.on('error', () => {})
  return new LinkedTicker(link)
}

describe('LinkedTicker', () => {
  it('measures its clock at the start, and then ticks at most 0.3 ms early', async () => {
    ticker = start(entry)
    await ticker.ready
    for (let i = 0; i < 20; i++) {
      const at = performance.now() + 0.5 + i / 10
      ticker.arm(at)
      expect(await tick()).toBeGreaterThan(at - 0.3)
    }
  })

  it('follows the newest request, also when it is for an earlier time', async () => {
    ticker = start(entry)
    await ticker.ready
    ticker.arm(performance.now() + 3_600_000)
    ticker.arm(performance.now() + 1)
    await tick()
  })

  it('ticks once per request', async () => {
    ticker = start(entry)
    await ticker.ready
    let ticks = 0
    for (let order = 1; order <= 5; order++) {
      const { promise, resolve } = Promise.withResolvers<void>()
      ticker.onTick = () => {
        ticks++
        resolve()
      }
      ticker.arm(performance.now() + 0.5)
      await promise
      expect(ticks).toBe(order)
    }
  })

  it('asks for a tick a little early, and waits for the rest only if it is short', async () => {
    const { port1, port2 } = new MessageChannel()
    onTestFinished(() => port2.close())
    const memory = new SharedArrayBuffer(24)
    ticker = new LinkedTicker({ memory, port: port1 })
    port2.postMessage({ isUseful: true })
    await ticker.ready
    let now = 0
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 0.001))
    onTestFinished(() => clock.mockRestore())
    const tickFrom = (instant: number): Promise<number> => {
      const ticked = tick()
      now = instant
      port1.emit('message', 0)
      return ticked
    }
    ticker.arm(100)
    expect(instantsIn(memory)[0]! - performance.timeOrigin).toBeCloseTo(99.97, 2)
    expect(await tickFrom(99.97)).toBeCloseTo(100, 2)
    expect(await tickFrom(99)).toBeCloseTo(99, 2)
  })

  it('reports a thread that cannot start', async () => {
    ticker = start(new URL('./no-such-thread.ts', import.meta.url))
    await expect(ticker.ready).rejects.toThrow('ticker thread did not start')
    expect(ticker.precise).toBe(false)
  })
})
