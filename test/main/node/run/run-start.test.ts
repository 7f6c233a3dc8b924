import { beforeEach, describe, expect, test, vi } from 'vitest'
import { ClusterNodes } from '../../../../src/main/node/master/cluster-nodes.ts'
import { NodeSettings } from '../../../../src/main/node/master/node-commands.ts'
import type { Participant } from '../../../../src/main/node/run/active-run-state.ts'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { Round } from '../../../../src/main/node/run/round.ts'
import { prepareStart } from '../../../../src/main/node/run/run-start.ts'
import { latestShare, type Stamp } from '../../../../src/main/node/shares/assignments.ts'
import type { WorkReport } from '../../../../src/shared/cluster/cluster.ts'
import { measure } from '../../../../src/shared/cluster/split.ts'
import { TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import { nodeOf } from '../../../contract/fixtures.ts'
import { runOf } from './run-fixtures.ts'

/** Stamp of the manifests that the master of this term has written. */
const STAMP = { epoch: 2, revision: 7 }
const onChange = vi.fn()
let run: ActiveRun
beforeEach(() => onChange.mockClear())

const part = (id: string): Participant => run.state.participants.find((one) => one.id === id)!

/** A node reports that it is ready, unless the report says otherwise. */
function report(id: string, changes: Partial<WorkReport> = {}): void {
  run.receiveReport(part(id), { taskId: 'task', runId: 'run', ...STAMP, phase: 'armed', ...changes }, 0)
  onChange.mockClear()
}

function prepareAt(now: number, nodeIds: readonly string[], stamp: Stamp = STAMP, wereRead = true): void {
  const nodes = new ClusterNodes(TIMINGS)
  nodes.update(
    nodeIds.map((id) => ({ info: nodeOf(id), connected: null })),
    now,
  )
  const round = new Round({
    now,
    wall: now,
    nodes,
    settings: new NodeSettings([]),
    rebalance: 'never',
    stamp,
    strategy: (all) => all.map(() => 1),
    self: 'a',
    runs: [run.state],
  })
  prepareStart(run, round, { wereRead })
}

describe('a run that has not started when a new master takes over', () => {
  const NOW = 20_000
  beforeEach(() => {
    run = new ActiveRun(runOf({ a: [{ from: 0, to: 0.5 }], b: [{ from: 0.5, to: 1 }] }, NOW - 2000), onChange)
  })

  test('begins when all nodes have reported in this term that they are ready', () => {
    report('a', { epoch: 1, revision: 6 })
    report('b')
    prepareAt(NOW, ['a', 'b'])
    expect([run.state.phase, run.state.startAt]).toEqual(['prepare', 0])
    report('a')
    prepareAt(NOW, ['a', 'b'], { epoch: 0, revision: 0 })
    expect([run.state.phase, onChange.mock.calls.length]).toEqual(['prepare', 0])
    prepareAt(NOW, ['a', 'b'])
    expect([run.state.phase, run.state.startAt, onChange.mock.calls.length]).toEqual(['run', NOW + 1000, 1])
  })

  test('waits for the first reading of its monitors, but for no more than 8 s', () => {
    report('a')
    report('b')
    prepareAt(NOW, ['a', 'b'], STAMP, false)
    expect(run.state.phase).toBe('prepare')
    prepareAt(NOW + 6000, ['a', 'b'], STAMP, false)
    expect(run.state.phase).toBe('run')
  })

  test('uses the start time that a node already follows', () => {
    report('a')
    report('b', { epoch: 1, revision: 6, phase: 'run', startAt: NOW - 900, elapsedMs: 400 })
    prepareAt(NOW, ['a', 'b'])
    expect(run.state).toMatchObject({ phase: 'run', startAt: NOW - 900, command: { kind: 'start', revision: null } })
    expect(onChange).toHaveBeenCalledOnce()
  })

  test('ignores the start time of a node that was given up', () => {
    report('b', { epoch: 1, revision: 6, phase: 'run', startAt: NOW - 900, elapsedMs: 400 })
    run.giveUp(part('b'), NOW)
    prepareAt(NOW, ['a', 'b'])
    expect(run.state.phase).toBe('prepare')
  })
})

describe('a run before its start', () => {
  const nodes = ['a', 'b', 'c']
  beforeEach(() => {
    run = new ActiveRun(
      runOf(Object.fromEntries(nodes.map((id, k) => [id, [{ from: k / 4, to: (k + 1) / 4 }]]))),
      onChange,
    )
  })

  test('includes a node that appears meanwhile', () => {
    for (const id of nodes) report(id)
    prepareAt(2000, [...nodes, 'late'])
    expect(run.state.phase).toBe('prepare')
    expect(run.state.participants.map(({ id }) => [id, measure(latestShare(part(id)))])).toEqual(
      ['a', 'b', 'c', 'late'].map((id) => [id, 0.25]),
    )
    report('late')
    prepareAt(3000, [...nodes, 'late'])
    expect(run.state.phase).toBe('run')
  })

  test('waits 10 s for a node without a report and 20 s for one that is getting ready, then begins without it', () => {
    report('a')
    report('b', { phase: 'prepare' })
    prepareAt(9000, nodes)
    expect(run.state.participants.map(({ status }) => status)).toEqual(['in', 'in', 'in'])
    prepareAt(10_000, nodes)
    expect(run.state.participants.map(({ status }) => status)).toEqual(['in', 'in', 'joining'])
    expect(run.state.phase).toBe('prepare')
    prepareAt(20_000, nodes)
    prepareAt(20_100, nodes)
    expect(run.state.phase).toBe('run')
    expect(run.state.events.map(({ kind, detail }) => [kind, detail['node']])).toEqual([
      ['node-lost', 'c'],
      ['node-lost', 'b'],
    ])
    expect(measure(latestShare(part('a')))).toBe(1)
    expect([part('b').goal, part('c').goal]).toEqual([0.5, 0.25])
  })
})

describe('a run whose nodes create the users of a script', () => {
  const users = (created: number) => ({ initialUsers: { created, wanted: 250 } })
  beforeEach(() => {
    const state = runOf({ a: [{ from: 0, to: 0.5 }], b: [{ from: 0.5, to: 1 }] }, 0)
    const spec = { ...state.run.spec, script: { file: 'a.js', modules: {} } }
    run = new ActiveRun({ ...state, run: { ...state.run, spec } })
    run.markWritten(STAMP)
    report('a', users(250))
  })

  test('waits for the slowest node without a time limit', () => {
    for (let second = 0; second < 250; second++) {
      report('b', { phase: 'prepare', ...users(second) })
      prepareAt(second * 1000, ['a', 'b'])
      run.giveUpOverdue(second * 1000)
    }
    expect([run.state.phase, part('a').status, part('b').status]).toEqual(['prepare', 'in', 'in'])
    expect(part('b').report).toMatchObject(users(249))
    report('b', users(250))
    prepareAt(250_000, ['a', 'b'])
    expect(run.state.phase).toBe('run')
  })

  test('waits until a node has created the users that it takes over from another', () => {
    report('b', { phase: 'stop', problem: { code: 'cannot-start', message: 'No scripts.' } })
    prepareAt(1000, ['a', 'b'])
    run.markWritten({ ...STAMP, revision: 8 })
    prepareAt(2000, ['a', 'b'])
    expect(run.state.phase).toBe('prepare')
    report('a', { revision: 8, initialUsers: { created: 500, wanted: 500 } })
    prepareAt(3000, ['a', 'b'])
    expect(run.state.phase).toBe('run')
  })
})

describe('a run whose nodes receive files', () => {
  const receiving = (received: number): Partial<WorkReport> => ({
    phase: 'prepare',
    initialUsers: { created: 0, wanted: 0 },
    files: { received, bytes: 600 },
  })
  beforeEach(() => {
    run = new ActiveRun(runOf({ a: [{ from: 0, to: 0.5 }], b: [{ from: 0.5, to: 1 }] }, 0))
    run.markWritten(STAMP)
    report('a')
    for (let second = 0; second <= 600; second += 5) {
      report('b', receiving(second))
      prepareAt(second * 1000, ['a', 'b'])
      run.giveUpOverdue(second * 1000)
    }
  })

  test('begins only when they have them, however long that takes', () => {
    expect([run.state.phase, part('b').status]).toEqual(['prepare', 'in'])
    report('b')
    prepareAt(601_000, ['a', 'b'])
    expect(run.state.phase).toBe('run')
  })

  test('gives a share to a node that appears meanwhile, and the usual time to get ready', () => {
    prepareAt(601_000, ['a', 'b', 'c'])
    report('b')
    prepareAt(602_000, ['a', 'b', 'c'])
    expect([run.state.phase, part('c').status]).toEqual(['prepare', 'in'])
    expect(measure(latestShare(part('c')))).toBeCloseTo(1 / 3)
  })
})
