import { describe, expect, test } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import type { Ticker, Timers } from '../../../../src/main/engine/schedule/pacer.ts'
import type { ThreadSecond } from '../../../../src/main/engine/threads/thread-messages.ts'
import { ThreadRun } from '../../../../src/main/engine/threads/thread-run.ts'
import { measureClock, WaitPlanner } from '../../../../src/main/engine/threads/ticker-clock.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'
import type { Histogram } from '../../../../src/shared/results/histogram.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'
import { constant } from '../../../support/profiles.ts'
import { ScriptedLane } from '../../../support/scripted-lane.ts'

const SECONDS = 5
const START = 103.3

/** Waits as Windows does: whole milliseconds from the last clock tick, and then until the next tick. */
const gridWait = (now: number, ms: number, tickMs: number): number =>
  Math.ceil((Math.floor(now / tickMs) * tickMs + Math.ceil(ms)) / tickMs - 1e-9) * tickMs - now

/** Simulates the ticker thread in virtual time, and measures its sleeps and its busy waiting. */
class GridTicker implements Ticker {
  readonly precise = true
  onTick = (): void => {}
  spunMs = 0
  wakeUps = 0
  readonly #timers: FakeTimers
  readonly #tickMs: number
  readonly #steps: WaitPlanner
  #pending: unknown

  constructor(timers: FakeTimers, tickMs: number) {
    this.#timers = timers
    this.#tickMs = tickMs
    this.#steps = new WaitPlanner({ lateMs: 0, tickMs })
  }

  arm(at: number): void {
    this.#timers.clear(this.#pending)
    const now = this.#timers.now()
    const step = this.#steps.next(at, now)
    if (step === 'tick') {
      this.#pending = this.#timers.set(() => this.onTick(), 0)
    } else if (step === 'spin') {
      this.spunMs += at - now
      this.#pending = this.#timers.set(() => this.arm(at), at - now)
    } else {
      this.wakeUps++
      this.#pending = this.#timers.set(() => this.arm(at), gridWait(now, step.sleepMs, this.#tickMs))
    }
  }

  close(): void {}
}

function play(
  rate: number,
  tickMs: number,
): { late: number[]; planned: number; started: number; spunShare: number; wakeUpsPerSecond: number } {
  const timers = new FakeTimers()
  const coarse: Timers = {
    now: () => timers.now(),
    nextTurn: (callback) => timers.nextTurn(callback),
    clear: (handle) => timers.clear(handle),
    set: (callback, ms) => timers.set(callback, gridWait(timers.now(), ms, tickMs)),
  }
  const seconds: ThreadSecond[] = []
  const late: number[] = []
  const recorder = new Recorder({
    checks: new Checks(checksOf({ checks: [] })),
    method: 'GET',
    url: 'http://a/',
    warmupMs: 0,
  })
  const lane = new ScriptedLane({ serviceMs: 7.3, connections: 1000, maxInFlight: 1000 }, recorder, timers)
  const send = lane.send.bind(lane)
  lane.send = (dueAt, n) => {
    late.push(timers.now() - dueAt)
    return send(dueAt, n)
  }
  const ticker = new GridTicker(timers, tickMs)
  const vitals = {
    tick: () => {},
    drain: (lateness: Histogram) => (
      lateness.clear(),
      { windowMs: 1000, cpuPercent: 5, busyPercent: 5, loopLagMs: 0, latenessMs: 0 }
    ),
  }
  const plan = {
    load: {
      model: 'open' as const,
      profile: constant(rate, SECONDS * 1000),
      warmupMs: 0,
      arrivals: 'uniform' as const,
      maxConnections: 1000,
      maxInFlight: 1000,
    },
    share: [{ from: 0, to: 1 }],
    seed: 1,
  }
  const run = new ThreadRun({
    plan,
    lane,
    limits: { maxConnections: 1000, maxInFlight: 1000 },
    recorder,
    ticker,
    vitals,
    timeoutMs: 2000,
    emit: (second) => seconds.push(second),
    timers: coarse,
  })
  run.begin(START)
  timers.advanceTo(START + SECONDS * 1000 + 3000)
  const sum = (count: 'planned' | 'started'): number => seconds.reduce((total, { tally }) => total + tally[count], 0)
  return {
    late,
    planned: sum('planned'),
    started: sum('started'),
    spunShare: ticker.spunMs / (SECONDS * 1000),
    wakeUpsPerSecond: ticker.wakeUps / SECONDS,
  }
}

describe.each([15.625, 1])('with a clock tick of %f ms', (tickMs) => {
  test.each([1, 5, 20, 50, 100, 333, 1000, 5000])(
    'all %i arrivals per second are sent at most one tick late, without using a whole core',
    (rate) => {
      const { late, planned, started, spunShare, wakeUpsPerSecond } = play(rate, tickMs)
      expect([planned, started, late.length]).toEqual([rate * SECONDS, rate * SECONDS, rate * SECONDS])
      expect(Math.min(...late)).toBeGreaterThan(-0.02)
      expect(Math.max(...late)).toBeLessThanOrEqual(tickMs + 0.02)
      expect(spunShare).toBeLessThan(0.12)
      expect(wakeUpsPerSecond).toBeLessThanOrEqual(1000 / tickMs + 80)
    },
  )

  test('arrivals that are far apart are sent exactly on time', () => {
    const { late } = play(tickMs === 1 ? 20 : 4, tickMs)
    expect(Math.max(...late.slice(1))).toBeLessThan(0.05) // the first arrival has no saved spinning time
  })
})

describe('measureClock', () => {
  const onGrid = (tickMs: number) => {
    let now = 3.7
    const asked: number[] = []
    const wait = (ms: number): number => {
      asked.push(ms)
      const took = gridWait(now, ms, tickMs)
      now += took
      return took
    }
    return { clock: measureClock(true, wait), asked }
  }

  test('measures the clock tick with waits of at least 2 ms', () => {
    expect(onGrid(15.625).clock.tickMs).toBeCloseTo(15.625)
    expect(onGrid(1).clock.tickMs).toBe(1)
    expect(Math.min(...onGrid(1).asked)).toBeGreaterThanOrEqual(2)
  })

  test('measures how late precise waits end, and rejects the ticker on a busy machine', () => {
    expect(measureClock(false, (ms) => ms + 0.08)).toMatchObject({
      lateMs: expect.closeTo(0.08),
      tickMs: 0,
      isUseful: true,
    })
    expect(measureClock(false, (ms) => ms + 2)).toMatchObject({ lateMs: 0.2, isUseful: false })
  })
})
