import { texts } from '../../../../src/shared/messages/message.ts'
import { plannedTotal, profileDuration } from '../../../../src/shared/task/load/load.ts'
import { msg } from '../../../../src/shared/messages/en/cluster.ts'
import { describe, expect, test, vi } from 'vitest'
import { aheadUntil, type ActiveRunState, type Participant } from '../../../../src/main/node/run/active-run-state.ts'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { latestShare } from '../../../../src/main/node/shares/assignments.ts'
import type { WorkReport } from '../../../../src/shared/cluster/cluster.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { specOf, summaryOf } from '../../../contract/fixtures.ts'
import { runOf, runningTask } from './run-fixtures.ts'

function reportOf(revision: number, changes: Partial<WorkReport> = {}): WorkReport {
  return { taskId: 'task', runId: 'run', epoch: 1, revision, phase: 'run', ...changes }
}

/** A run on one node that began at 1 s. Its first manifest has revision 2. */
function begun(task = runningTask()): ActiveRun {
  const run = new ActiveRun(runOf({ a: WHOLE }, 0, task))
  run.begin(0, 1000)
  run.markWritten({ epoch: 1, revision: 2 })
  return run
}

describe('stopping a run', () => {
  test('ends the run when the final samples have arrived', () => {
    const onChange = vi.fn()
    const run = new ActiveRun(begun().state, onChange)
    const [part] = run.state.participants
    run.stop(4, 11_000, 300)
    run.stop(5, 12_000, 300)
    expect(onChange).toHaveBeenCalledOnce()
    expect(run.assignmentOf(part!)).toMatchObject({ phase: 'stop', stopAtMs: 10_300, orderNo: 4, share: WHOLE })
    run.markWritten({ epoch: 1, revision: 3 })
    expect(run.state).toMatchObject({ run: { status: 'stopping' }, command: { kind: 'stop', revision: 3 } })
    expect(run.takeEvents()).toMatchObject([{ atMs: 10_000, kind: 'stop-requested' }])
    expect(run.waitingFor(1)).toEqual([part])
    run.receiveReport(part!, reportOf(3, { phase: 'drain' }), 12_000)
    expect(run.isOver(12_000)).toBe(false)
    run.countSample(part!, 11)
    run.countLastSample(part!)
    expect([run.waitingFor(1), run.isOver(12_100), run.outcome()]).toEqual([[], true, { type: 'finished' }])
    run.end(summaryOf('run', 'task'))
    expect(run.state).toMatchObject({ command: null, run: { status: 'finished', verdict: 'passed' } })
  })

  test('sends nothing when the run has not started', () => {
    const run = new ActiveRun(runOf({ a: WHOLE }))
    run.begin(0, 1000)
    run.stop(4, 500, 300)
    expect(run.state.stopAtMs).toBe(0)
  })

  test('gives up a node when its final sample is 10 s late', () => {
    const run = begun()
    run.stop(4, 11_000, 300)
    run.giveUpOverdue(26_000)
    expect(run.isOver(26_000)).toBe(false)
    run.giveUpOverdue(27_000)
    expect(run.state.participants).toMatchObject([{ status: 'out', lostAtMs: 26_000 }])
    expect(run.outcome()).toEqual({ type: 'aborted', ...texts({ reason: msg('node.silent', { names: 'a' }) }) })
  })

  test('waits for a slow node as long as samples arrive, and does not take it back after it was given up', () => {
    const run = begun()
    const [part] = run.state.participants
    run.stop(4, 11_000, 300)
    run.markWritten({ epoch: 1, revision: 3 })
    for (const seconds of [26, 30, 35, 40]) {
      run.countSample(part!, seconds)
      run.giveUpOverdue(seconds * 1000)
    }
    expect(run.state.participants).toMatchObject([{ status: 'in' }])
    // The master was paused until now, so the wait starts again.
    run.giveUpOverdue(50_000)
    expect(run.state.participants).toMatchObject([{ status: 'in' }])
    for (const now of [55_000, 60_000]) run.giveUpOverdue(now)
    run.receiveReport(part!, reportOf(3, { elapsedMs: 1 }), 60_100)
    expect(run.state.participants).toMatchObject([{ status: 'out' }])
  })
})

test('a node that was given up while it was joining goes on getting ready, without a share, until the stop', () => {
  const run = begun()
  run.invite([{ node: { id: 'b', boot: 'b1', name: 'b' }, plannedShare: WHOLE, goal: null }], 2000)
  const part = run.state.participants[1]!
  run.giveUp(part, 13_000, msg('node.notReady'))
  expect(run.assignmentOf(part)).toMatchObject({ phase: 'prepare', share: [] })
  run.stop(4, 14_000, 300)
  expect(run.assignmentOf(part)).toMatchObject({ phase: 'stop', share: [] })
})

test('another master can continue a run from its state as plain JSON', () => {
  const run = begun()
  run.changeLoad({ rate: 40 }, 4, 11_000, 300)
  const copy = new ActiveRun(JSON.parse(JSON.stringify(run.state)) as ActiveRunState)
  expect(copy.state).toEqual(run.state)
  copy.stop(5, 12_000, 300)
  expect([copy.state.phase, run.state.phase]).toEqual(['stop', 'run'])
})

test.each([
  [{}, { maxInFlight: 9600, maxConnections: 4000 }],
  [{ connections: 20 }, { maxInFlight: 9600, maxConnections: 20 }],
  [{ maxInFlight: 50 }, { maxInFlight: 50, maxConnections: 4000 }],
])('with the limits %o, only default limits rise with the rate, and none falls with it', (limits, expected) => {
  const run = begun(runningTask({ spec: specOf({ load: { rate: 10, duration: '60s', ...limits } }) }))
  run.changeLoad({ rate: 800 }, 4, 2000, 300)
  run.changeLoad({ rate: 5 }, 5, 4000, 300)
  expect(run.state.load).toMatchObject(expected)
})

describe.each([
  ['a number of iterations', { load: { rate: 100, requests: 1000 } }],
  [
    'unique rows',
    {
      load: { rate: 100, duration: '60s' },
      data: { users: { csv: 'users.csv', mode: 'unique', rows: 1000 } },
      request: { method: 'GET', url: 'http://a.test/{{users.name}}', headers: {} },
    },
  ],
])('a run that ends with %s', (_, task) => {
  const after = (...rates: number[]): number[] => {
    const run = begun(runningTask({ spec: specOf(task) }))
    rates.forEach((rate, k) => run.changeLoad({ rate }, 4 + k, run.state.startAt + 2000 * (k + 1), 0))
    return [plannedTotal(run.state.load.profile), profileDuration(run.state.load.profile)]
  }

  test('ends earlier after a higher rate', () => expect(after(200)).toEqual([1000, 6000]))
  test('ends later again if the rate is lowered again', () => expect(after(200, 100)).toEqual([1000, 8000]))
  test('never lasts longer than planned', () => expect(after(50)).toEqual([600, 10_000]))
})

describe('a node that receives a lower rate late', () => {
  /** 30 arrivals per second, and 10 from 2 s on. The change is in revision 3; the node has confirmed revision 2. */
  function slowedDown(): { run: ActiveRun; part: Participant } {
    const run = begun(runningTask({ spec: specOf({ load: { rate: 30, duration: '60s' } }) }))
    const part = run.state.participants[0]!
    run.receiveReport(part, reportOf(2), 2000)
    run.changeLoad({ rate: 10 }, 4, 2000, 1000)
    run.markWritten({ epoch: 1, revision: 3 })
    return { run, part }
  }

  test('may have sent at the previous rate until now', () => {
    const { run, part } = slowedDown()
    // At 6 s, 180 arrivals are due by the previous profile. By the new one, 60 are due at 2 s, and the other 120 take
    // 12 s.
    expect(aheadUntil(run.state, part, 6000)).toBeCloseTo(14_000)
  })

  test('is still ahead after it has confirmed the new rate', () => {
    const { run, part } = slowedDown()
    run.receiveReport(part, reportOf(3), 7000)
    expect(aheadUntil(run.state, part, 7000)).toBeCloseTo(14_000)
    expect(aheadUntil(run.state, part, 15_000)).toBe(15_000)
    run.changeLoad({ rate: 20 }, 5, 8000, 0)
    run.markWritten({ epoch: 1, revision: 4 })
    // At 7 s, 110 arrivals are due by the new profile. The other 70 that were executed take 3.5 s at 20 per second.
    expect(aheadUntil(run.state, part, 7000)).toBeCloseTo(10_500)
  })

  test('is still ahead if it has confirmed the new rate before the master knew that it was written', () => {
    const run = begun(runningTask({ spec: specOf({ load: { rate: 30, duration: '60s' } }) }))
    const part = run.state.participants[0]!
    run.changeLoad({ rate: 10 }, 4, 2000, 1000)
    run.receiveReport(part, reportOf(3), 7000)
    run.markWritten({ epoch: 1, revision: 3 })
    expect(aheadUntil(run.state, part, 7000)).toBeCloseTo(14_000)
  })

  test('is not ahead if it has confirmed the new rate in time, even if the master reads that late', () => {
    const { run, part } = slowedDown()
    run.receiveReport(part, reportOf(3, { elapsedMs: 1500 }), 4000)
    expect(aheadUntil(run.state, part, 3000)).toBe(3000)
  })

  test('may have sent only until its lease expired after its last heartbeat', () => {
    const { run, part } = slowedDown()
    run.receiveReport(part, { ...reportOf(2), elapsedMs: 3000 }, 4000)
    run.giveUp(part, 40_000)
    // At 13 s, 390 arrivals are due by the previous profile. By the new one, the 330 after 2 s take 33 s.
    expect(part.shareAssignments.at(-1)!.confirmedMs).toBeCloseTo(39_000, -1)
  })

  test('may have sent until it was given up if its last heartbeat, after a sleep, did not say how far the run was', () => {
    const { run, part } = slowedDown()
    run.receiveReport(part, { ...reportOf(2), elapsedMs: 3000 }, 4000)
    run.receiveReport(part, reportOf(2), 12_000)
    run.giveUp(part, 15_000)
    // At 14 s, 420 arrivals are due by the previous profile. By the new one, the 360 after 2 s take 36 s.
    expect(part.shareAssignments.at(-1)!.confirmedMs).toBeCloseTo(38_000, -1)
  })

  test('is ahead until the end of the load if it may have sent more than is still planned', () => {
    const { run, part } = slowedDown()
    expect(aheadUntil(run.state, part, 50_000)).toBe(60_000)
  })

  test('is not ahead if it received the rate in time, or joined later', () => {
    const { run, part } = slowedDown()
    run.receiveReport(part, reportOf(3), 3000)
    expect(part.sentAhead).toBe(0)
    run.invite([{ node: { id: 'b', boot: 'b-boot', name: 'b' }, plannedShare: WHOLE, goal: null }], 6000)
    const joined = run.state.participants[1]!
    run.receiveReport(joined, reportOf(3), 7000)
    expect([joined.sentAhead, latestShare(joined)]).toEqual([0, []])
  })
})

describe('virtual users with a number of iterations that move to another node', () => {
  const task = runningTask({ spec: specOf({ load: { connections: 4, requests: 400 } }) })
  const reported = [{ first: 0, end: 2, round: 30, left: 70 }]

  /** Returns the progress with which node b gets all users, after `release` has taken those of node a. */
  function passedOn(release) {
    const run = new ActiveRun(runOf({ a: [{ from: 0, to: 0.5 }], b: [{ from: 0.5, to: 1 }] }, 0, task))
    const [a, b] = run.state.participants
    run.begin(0, 1000)
    run.markWritten({ epoch: 1, revision: 2 })
    release(run, a)
    run.assign([b], [{ index: 0, share: WHOLE, fromMs: 6000 }], 6500)
    return run.assignmentOf(b).users
  }

  function giveUp(run, part, changes) {
    run.assign([part], [{ index: 0, share: [], fromMs: 5000 }], 3000)
    run.markWritten({ epoch: 1, revision: 3 })
    run.receiveReport(part, reportOf(3, changes), 3100)
  }

  test('continue where they stopped', () => {
    expect(passedOn((run, a) => giveUp(run, a, { users: reported }))).toEqual(reported)
  })

  test('skip numbers if their node has reported no progress', () => {
    expect(passedOn((run, a) => giveUp(run, a, {}))).toEqual([{ first: 0, end: 2, round: 320_000, left: 400 }])
  })

  test('skip numbers, but keep the count of their iterations, if their node is lost', () => {
    const users = passedOn((run, a) => {
      run.receiveReport(a, reportOf(2, { users: reported }), 2000)
      run.giveUp(a, 6000)
    })
    expect(users).toEqual([{ first: 0, end: 2, round: 320_000, left: 70 }])
  })
})
