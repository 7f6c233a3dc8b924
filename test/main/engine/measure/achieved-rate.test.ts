import { describe, expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import { seededRandom } from '../../../../src/main/engine/request/random-values.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sendingEndMs } from '../../../../src/shared/task/load/run-rates.ts'
import { sample, spec } from '../../../shared/samples.ts'
import { hasClearlyFailed } from '../../../../src/shared/capacity/failed-hold.ts'

/** A model of a server: how long it takes for request `n`, ms. */
type Server = (dueMs: number, n: number) => number

/** Simulates one rate of a capacity search, with a change of master after 10 s. */
function hold(rate: number, server: Server, { timeoutMs = 30_000, duration = '17s' } = {}) {
  const task = spec({ rate, duration, warmup: '3s' }, ['rate>=95%', 'p95<500ms'])
  const load = compileLoad(task.load)
  const recorder = new Recorder({ checks: new Checks([]), method: 'GET', url: '', warmupMs: 3000 })
  recorder.begin(0)
  const requests = Array.from({ length: Math.round((rate * sendingEndMs(load, null)) / 1000) }, (_, n) => {
    const due = ((n + 0.5) * 1000) / rate
    const ms = server(due, n)
    return { due, end: due + Math.min(ms, timeoutMs), timesOut: ms > timeoutMs }
  })
  const endMs = Math.max(...requests.map(({ end }) => end))
  let run = new RunAggregate(task, load)
  let isStoppedEarly = false
  const live: { ok: boolean; rate: number }[] = []
  for (let second = 0; second * 1000 <= endMs; second++) {
    for (const { due, end, timesOut } of requests) {
      if (Math.floor(due / 1000) === second) {
        recorder.planned(due, due)
        recorder.sent(due, due, 0)
      }
      if (Math.floor(end / 1000) !== second) continue
      if (timesOut) recorder.failed(due, due, end, 'timeout', 'no response', 0)
      else recorder.done(due, due, end, end, 200, 0, null, null, 0)
    }
    run.add('node', sample(second, {}, recorder.drain()))
    run.closeSecond(second)
    live.push({ ok: run.figures.thresholds()[0]!.ok, rate: run.figures.recent().achievedRate })
    const thresholds = run.figures
      .thresholds()
      .slice(0, 1)
      .map((one) => ({ ...one, failingSinceMs: one.failingSinceMs && one.failingSinceMs - 3000 }))
    isStoppedEarly ||= hasClearlyFailed(
      { run: { durationMs: run.atMs - 3000 }, thresholds, responseTime: run.figures.totals() },
      17_000,
      true,
    )
    if (second === 10) run = RunAggregate.restore(task, load, run.serialize())
  }
  run.end(endMs)
  return { run, live, isStoppedEarly, achieved: run.figures.rates().achievedRate }
}

const slow =
  (seed: number): Server =>
  (_, n) =>
    300 + 4700 * seededRandom(seed, n)

/** Admits `capacity` requests per second in their order, each of which then takes the time of `work`. */
function limited(capacity: number, work: Server = () => 0): Server {
  let freeAt = 0
  return (due, n) => (freeAt = Math.max(freeAt, due) + 1000 / capacity) - due + work(due, n)
}

const SEEDS = Array.from({ length: 10 }, (_, i) => i + 1)

describe('requests that time out', () => {
  it('count with the time that they waited', () => {
    const { run } = hold(30, (_, n) => (n % 3 === 0 ? Infinity : 80), { timeoutMs: 2000 })
    expect(run.figures.thresholds()[1]).toMatchObject({ ok: false, value: 2000 })
    expect(run.figures.time('firstByte').max).toBe(80_000)
  })

  it('are not handled', () => {
    const { run, live, achieved } = hold(20, (_, n) => (n % 10 === 0 ? 1 : Infinity), { timeoutMs: 500 })
    expect([achieved, live[12]!.rate, run.figures.keptUp, run.figures.thresholds()[0]!.ok]).toEqual([
      2,
      2,
      false,
      false,
    ])
  })
})

describe('a slow server without a limit', () => {
  it.each([2, 10, 40, 200])('handles all of %d requests per second', (rate) => {
    for (const seed of SEEDS) expect(hold(rate, slow(seed)).achieved).toBe(rate)
  })

  it.each([10, 40])('does not fail during a run at %d per second, once its slowest responses have come', (rate) => {
    for (const seed of SEEDS)
      expect(
        hold(rate, slow(seed))
          .live.slice(8)
          .filter(({ ok }) => !ok),
      ).toEqual([])
  })

  it.each([2, 10, 40])('is not stopped early by a capacity search at %d per second', (rate) => {
    for (const seed of SEEDS) expect(hold(rate, slow(seed)).isStoppedEarly).toBe(false)
  })

  it('does not fail while its first responses are awaited', () => {
    expect(hold(10, () => 6500).live.filter(({ ok }) => !ok)).toEqual([])
  })
})

describe('a saturated server', () => {
  it.each([
    [5, 4.6],
    [103, 100],
    [107, 100],
    [150, 100],
    [200, 100],
  ])('at %d per second handles its capacity of %d', (rate, capacity) => {
    expect(Math.abs(hold(rate, limited(capacity)).achieved / capacity - 1)).toBeLessThan(0.015)
  })

  it.each([54, 60, 90])('is found at %d per second if the load ends within a second', (rate) => {
    expect(hold(rate, limited(50), { duration: '4100ms' }).achieved).toBeCloseTo(50, 0)
  })

  it('is found although it is slow too', () => {
    for (const seed of SEEDS) expect(Math.abs(hold(110, limited(100, slow(seed))).achieved - 100)).toBeLessThan(3)
  })

  it('is found if it leaves some requests until the load ends', () => {
    expect(hold(100, (due, n) => (n % 10 === 0 ? 23_000 - due : 5)).achieved).toBeLessThan(92)
  })

  it('is found if it stalls near the end', () => {
    expect(hold(100, (due) => (due > 18_000 ? 23_000 - due : 5)).achieved).toBeLessThan(90)
  })

  it('fails early in the run', () => {
    expect(hold(120, limited(100)).live[5]!.ok).toBe(false)
    expect(hold(120, limited(100)).isStoppedEarly).toBe(true)
  })
})
