import { describe, expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import { RunPauses } from '../../../../src/main/engine/threads/run-pauses.ts'
import { takeOvers } from '../../../../src/main/engine/threads/thread-growth.ts'
import type { ThreadSecond } from '../../../../src/main/engine/threads/thread-messages.ts'
import { ThreadRun } from '../../../../src/main/engine/threads/thread-run.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'
import { ScriptedLane } from '../../../support/scripted-lane.ts'

const VITALS = { windowMs: 1000, cpuPercent: 10, busyPercent: 20, loopLagMs: 0, latenessMs: 0 }
const limitsOf = (most: number) => ({ maxConnections: most, maxInFlight: most })

/** 200 iterations per second, of which 8 are in flight. */
function threadOn(timers: FakeTimers, most: number) {
  const recorder = new Recorder({ checks: new Checks([]), method: 'GET', url: 'http://a/', warmupMs: 0 })
  const limits = { ...limitsOf(most), serviceMs: 39, connections: 100 }
  const [lane, pauses] = [new ScriptedLane(limits, recorder, timers), new RunPauses()]
  const seconds: ThreadSecond[] = []
  const run = new ThreadRun({
    plan: { load: compileLoad({ rate: 200, duration: '20s' }), share: WHOLE, seed: 1 },
    lane,
    limits,
    recorder,
    pauses,
    timers,
    ticker: null,
    vitals: { tick: () => {}, drain: () => VITALS },
    timeoutMs: 2000,
    emit: (second) => seconds.push(second),
  })
  return { run, lane, limits, pauses, seconds }
}

describe('a handover of arrivals', () => {
  it('lowers the limits of a thread only when its arrivals become fewer', () => {
    const timers = new FakeTimers()
    const { run, limits, seconds } = threadOn(timers, 12)
    run.begin(0)
    timers.advanceTo(1000)
    run.handOver(0.5, 1150)
    run.setLimits(limitsOf(6))
    timers.advanceTo(3000)
    expect(seconds.map(({ tally }) => tally.dropped)).toEqual([0, 0, 0])
    expect(limits.maxInFlight).toBe(6)
  })

  it.each([500, 0])('keeps the time of the run %d ms after a sleep that has stopped the clock', (awakeMs) => {
    const timers = new FakeTimers()
    const giver = threadOn(timers, 100)
    giver.run.begin(0)
    timers.advanceTo(1500 - awakeMs)
    giver.pauses.add({ at: timers.now(), ms: 10_000, sleptMs: 10_000 })
    if (awakeMs > 0) timers.advanceTo(1500)
    const taker = threadOn(timers, 100)
    const [taken] = takeOvers([giver.run.handOver(0.5, 1650)!], 1)
    taker.run.takeOver(0, taken!, limitsOf(100))
    timers.advanceTo(10_100)
    expect(taken!.shares[0]!.fromMs).toBe(11_650)
    for (const { seconds } of [giver, taker]) expect(seconds.at(-1)).toMatchObject({ last: true, sleptMs: 10_000 })
    const numbers = [...giver.lane.numbers, ...taker.lane.numbers].filter((n) => n > 2400).sort((a, b) => a - b)
    expect(numbers).toEqual(Array.from({ length: 1600 }, (_, i) => 2401 + i))
  })
})
