import { describe, expect, it } from 'vitest'
import { Pacer, SYSTEM_TIMERS, wakeUpFor } from '../../../../src/main/engine/schedule/pacer.ts'
import type { Ticker } from '../../../../src/main/engine/schedule/pacer.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'
import { watchedDelays } from '../../../support/watched-delays.ts'

/** Ticks exactly at the requested time. */
class FakeTicker implements Ticker {
  precise = true
  onTick = (): void => {}
  readonly requested: number[] = []
  readonly #timers: FakeTimers
  #pending: unknown

  constructor(timers: FakeTimers) {
    this.#timers = timers
  }

  arm(at: number): void {
    this.requested.push(at)
    this.#timers.clear(this.#pending)
    this.#pending = this.#timers.set(() => this.onTick(), at - this.#timers.now())
  }

  close(): void {}
}

/** Creates a pacer with an arrival every `gapMs`, and records its wake-ups and how late arrivals are. */
function paced(
  gapMs: number,
  ticker: boolean,
): { timers: FakeTimers; ticker: FakeTicker; pacer: Pacer; wakes: number[]; lateness: number[] } {
  const timers = new FakeTimers()
  const fake = new FakeTicker(timers)
  const wakes: number[] = []
  const lateness: number[] = []
  let next = gapMs
  const work = (now: number): number => {
    wakes.push(now)
    for (; next <= now; next += gapMs) lateness.push(now - next)
    return next
  }
  const pacer = new Pacer(work, ticker ? fake : null, timers)
  return { timers, ticker: fake, pacer, wakes, lateness }
}

describe('Pacer', () => {
  it('wakes up once per arrival, exactly on time, when arrivals are far apart', () => {
    const { timers, ticker, pacer, wakes, lateness } = paced(10, true)
    pacer.start()
    expect(ticker.requested).toEqual([10])
    timers.advanceTo(1000)
    expect(wakes).toHaveLength(101)
    expect(Math.max(...lateness)).toBeLessThan(1e-6)
  })

  it.each([
    [5000, 0.3],
    [20_000, 0.5],
  ])('limits the wake-ups at %i/s, and is late by at most %f ms', (rate, maxMs) => {
    const { timers, pacer, wakes, lateness } = paced(1000 / rate, true)
    pacer.tune(rate, 10)
    pacer.start()
    timers.advanceTo(1000)
    expect(lateness.length).toBeGreaterThan(rate * 0.998)
    expect(wakes.length).toBeLessThanOrEqual(1000 / maxMs + 2)
    expect(Math.max(...lateness)).toBeLessThanOrEqual(maxMs + 1e-6)
  })

  it('uses timers when there is no ticker', () => {
    const { timers, pacer, lateness } = paced(0.5, false)
    expect(pacer.wakeUp).toBe('timer')
    pacer.start()
    timers.advanceTo(1000)
    expect(lateness.length).toBeGreaterThan(1990)
    expect(Math.max(...lateness)).toBeLessThanOrEqual(1)
  })

  it('continues with timers when the ticker fails', () => {
    const { timers, ticker, pacer, lateness } = paced(0.5, true)
    pacer.start()
    timers.advanceTo(100)
    ticker.precise = false
    ticker.onTick()
    timers.advanceTo(1000)
    expect(lateness.length).toBeGreaterThan(1990)
  })

  it('sets no timer when no arrival follows', () => {
    const timers = new FakeTimers()
    const pacer = new Pacer(() => Infinity, null, timers)
    pacer.start()
    expect(timers.pending).toEqual([])
  })

  it('does nothing after stop()', () => {
    const { timers, pacer, wakes } = paced(1, true)
    pacer.start()
    timers.advanceTo(10)
    pacer.stop()
    const before = wakes.length
    timers.advanceTo(100)
    expect(wakes).toHaveLength(before)
  })

  it('waits for times beyond the maximum delay of setTimeout', () => {
    const { timers, pacer, lateness } = paced(3_000_000_000, false)
    pacer.start()
    timers.advanceTo(3_000_000_000)
    expect(lateness).toHaveLength(1)
  })
})

it('passes no negative delay to Node, which would print a warning', () => {
  const delays = watchedDelays()
  SYSTEM_TIMERS.clear(SYSTEM_TIMERS.set(() => {}, -167.8))
  expect(delays).toEqual([0])
})

describe('wakeUpFor', () => {
  it('uses timers when the thread is short of CPU', () => {
    expect(wakeUpFor(50, 'ticker')).toBe('ticker')
    expect(wakeUpFor(85, 'ticker')).toBe('timer')
  })

  it('does not switch back and forth at a medium CPU usage', () => {
    expect(wakeUpFor(70, 'timer')).toBe('timer')
    expect(wakeUpFor(70, 'ticker')).toBe('ticker')
    expect(wakeUpFor(50, 'timer')).toBe('ticker')
  })
})
