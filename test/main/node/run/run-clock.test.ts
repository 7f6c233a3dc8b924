import { describe, expect, test } from 'vitest'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { RunClock } from '../../../../src/main/node/run/run-clock.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { nodeOf } from '../../../contract/fixtures.ts'
import { runOf } from './run-fixtures.ts'

/** Epoch of the master. */
const EPOCH = 2

/**
 * Creates a node with clocks that the test sets. `elapsed` is how long it has executed the run, or null if it does not.
 * Another node executes the run, and reports what the test wants.
 */
function world(elapsed: number | null) {
  const worker = {
    steppedMs: 0,
    followedMs: 0,
    now: 10_000,
    clusterNow: () => worker.now,
    hasTime: () => worker.awake,
    elapsed: () => elapsed,
    awake: true,
  }
  const machine = { ms: 0 }
  const run = new ActiveRun({ ...runOf({ a: WHOLE }, 5000), startAt: 7000, phase: 'run' })
  let reporter = nodeOf('a', { beat: 0 })
  const clock = new RunClock(worker, { find: () => reporter }, () => machine.ms, EPOCH)
  const follow = (reportedMs = -Infinity): void => clock.follow([{ run, reportedMs }])
  /**
   * Receives a heartbeat of the other node, with the start of the run on its clock and the elapsed time. `epoch` is the
   * epoch of the manifest which that node follows.
   */
  const receive = (startAt: number, elapsedMs: number, epoch = EPOCH): void => {
    reporter = nodeOf('a', {
      beat: reporter.beat + 1,
      work: [{ taskId: 'task', runId: 'run', epoch, revision: 1, phase: 'run', startAt, elapsedMs }],
    })
    follow()
  }
  return { worker, machine, run, clock, follow, receive }
}

test('a clock change moves the start time of a run', () => {
  const { worker, run, follow } = world(null)
  worker.now += 9000
  worker.steppedMs += 9000
  follow()
  expect([run.state.startAt, run.state.openedAt, run.state.participants[0]!.invitedAt]).toEqual([
    16_000, 14_000, 14_000,
  ])
  follow()
  expect(run.state.startAt).toBe(16_000)
})

test('the elapsed time on a node that executes the run determines the start time', () => {
  const { run, follow } = world(12_000)
  follow()
  expect(run.state.startAt).toBe(-2000)
})

test('after a sleep, the start time does not change before the node knows the time', () => {
  const { worker, run, clock, receive } = world(null)
  worker.awake = false
  receive(3000, 6500)
  expect([run.state.startAt, clock.isSynced(run)]).toEqual([7000, false])
  worker.awake = true
  receive(3000, 6600)
  receive(3000, 6700)
  expect([run.state.startAt, clock.isSynced(run)]).toEqual([3000, true])
})

test('a difference within the accuracy of the measurement changes nothing', () => {
  const { worker, run, follow } = world(2950)
  worker.steppedMs += 60
  follow()
  expect(run.state.startAt).toBe(7000)
})

describe('on a node that does not execute the run', () => {
  test('a reported start time is used if it matches the reported elapsed time', () => {
    const { run, clock, receive, follow } = world(null)
    follow()
    expect(clock.isSynced(run)).toBe(false)
    receive(3000, 6500, EPOCH - 1)
    expect(clock.isSynced(run)).toBe(false) // the report has an elapsed time, but its age is unknown
    receive(3000, 6600)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([3000, true])
  })

  test('the reported elapsed time is used if the start time is from before a clock change', () => {
    const { machine, run, clock, receive } = world(null)
    receive(9000, 20_000)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([-10_000, false]) // at least 20 s have elapsed
    machine.ms += 1000
    receive(9000, 21_000)
    expect(clock.isSynced(run)).toBe(false) // both reports may have been delayed together
    machine.ms += 1000
    receive(9000, 22_000)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([-12_500, true]) // 22 s, plus an estimated age
    receive(-12_900, 22_300)
    expect(run.state.startAt).toBe(-12_500) // the clocks of the executing nodes may differ by this much
    receive(-13_100, 22_800)
    expect(run.state.startAt).toBe(-13_100)
  })

  test('delayed reports do not change the start time', () => {
    const { worker, machine, run, clock, receive } = world(null)
    worker.now = 30_000
    receive(3000, 1000)
    receive(3000, 2000)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([7000, false])
    machine.ms += 1000
    receive(3000, 11_000)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([7000, false])
    machine.ms += 506
    receive(3000, 12_100)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([7000, false])
    for (const elapsedMs of [13_000, 14_000]) {
      machine.ms += 1000
      receive(3000, elapsedMs)
    }
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([30_000 - 14_000 - 500, true])
  })

  test('reports that were delayed together, and arrive in their original interval, do not change the start time', () => {
    const { worker, machine, run, clock, receive } = world(null)
    worker.now = 30_000
    receive(7000, 2000)
    machine.ms += 506
    receive(7000, 3000)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([7000, false])
    machine.ms += 20
    receive(7000, 22_600)
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([7000, true])
  })

  test('reports from before this term do not move the run back, even if they arrive at regular intervals', () => {
    const { machine, run, clock, receive } = world(null)
    for (const elapsedMs of [1000, 2600, 4200]) {
      receive(15_000, elapsedMs, EPOCH - 1)
      machine.ms += 1600
    }
    expect([run.state.startAt, clock.isSynced(run)]).toEqual([5800, true]) // at least 4.2 s have elapsed
  })

  test('an old report is not mistaken for a new one', () => {
    const { run, clock, receive } = world(null)
    receive(9500, 50)
    receive(9500, 100)
    expect(run.state.startAt).toBe(9500) // start time and elapsed time match
    const other = world(null)
    other.receive(2000, 100)
    expect([other.run.state.startAt, other.clock.isSynced(other.run)]).toEqual([7000, false])
    expect(clock.isSynced(run)).toBe(true)
  })

  test('the run is never behind the received samples', () => {
    const { run, follow } = world(null)
    follow(2000)
    expect(run.state.startAt).toBe(7000)
    follow(9000)
    expect(run.state.startAt).toBe(1000)
  })

  test('the node follows its own clock when there are no reports', () => {
    const { worker, machine, run, clock, follow } = world(null)
    follow()
    machine.ms += 4001
    expect(clock.isSynced(run)).toBe(true)
    worker.now += 500
    worker.steppedMs += 500
    follow()
    expect(run.state.startAt).toBe(7500)
  })
})
