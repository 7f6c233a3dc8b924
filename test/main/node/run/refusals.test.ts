import { expect, test } from 'vitest'
import { firstStateOf } from '../../../../src/main/node/coordinator/distributor.ts'
import { ClusterNodes } from '../../../../src/main/node/master/cluster-nodes.ts'
import { NodeSettings } from '../../../../src/main/node/master/node-commands.ts'
import { ActiveRun } from '../../../../src/main/node/run/active-run.ts'
import { Round } from '../../../../src/main/node/run/round.ts'
import { prepareStart } from '../../../../src/main/node/run/run-start.ts'
import type { NodeInfo, WorkReport } from '../../../../src/shared/cluster/cluster.ts'
import { TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import type { Task } from '../../../../src/shared/task/task.ts'
import { nodeOf, specOf } from '../../../contract/fixtures.ts'
import { runningTask } from './run-fixtures.ts'

const stamp = { epoch: 1, revision: 1 }

/** Opens a run among these nodes, lets them report, and prepares its start. */
function started(
  infos: Record<string, Partial<NodeInfo>>,
  task: Partial<Task>,
  problems: Record<string, WorkReport['problem']> = {},
) {
  const nodes = new ClusterNodes(TIMINGS)
  const members = Object.entries(infos).map(([id, info]) => nodeOf(id, { name: id, ...info }))
  nodes.update(
    members.map((info) => ({ info, connected: null })),
    0,
  )
  const view = { nodes, settings: new NodeSettings([]), rebalance: 'never' as const, stamp, self: 'me', runs: [] }
  const roundAt = (now: number) => new Round({ ...view, now, wall: 5000, strategy: (all) => all.map(() => 1) })
  const run = new ActiveRun(
    firstStateOf({ scenario: null, task: { ...runningTask(), runId: 'run', ...task } }, 'run', roundAt(0)),
  )
  for (const participant of run.state.participants) {
    const problem = problems[participant.nodeId]
    const state = problem === undefined ? { phase: 'armed' as const } : { phase: 'stop' as const, problem }
    run.receiveReport(participant, { taskId: 'task', runId: 'run', ...stamp, ...state }, 0)
  }
  prepareStart(run, roundAt(10_000))
  return run
}
const senders = (run: ActiveRun): string[] => run.state.participants.map(({ nodeId }) => nodeId)
const tester = { ownRunsOnly: true, machine: 'here' } as const
const starter = { nodeId: 'me', runId: 'run' }
const requiredWorkers = (count: number) => ({ count, startedBy: 'me', runId: 'run' })

test('the node of a tester gets only the run that it has started', () => {
  const nodes = { me: tester, colleague: tester, w1: {} }
  expect(senders(started(nodes, { starter }))).toEqual(['me', 'w1'])
  expect(senders(started(nodes, { starter: { ...starter, runId: 'earlier' } }))).toEqual(['w1'])
  expect(started(nodes, { starter, requiredWorkers: requiredWorkers(2) }).state.refusal?.reason).toMatch(/^1 of 2 /)
})

test('a run that must stay on a machine goes to the nodes of that machine', () => {
  const nodes = { me: tester, w0: { machine: 'here' }, w1: { machine: 'there' }, older: {} }
  expect(senders(started(nodes, { starter: { ...starter, onlyMachine: 'here' } }))).toEqual(['me', 'w0'])
})

test('a run with too few workers names the reason of each', () => {
  const spec = specOf({ checks: ['$.id is number'] })
  const nodes = { me: tester, a: {}, b: {}, c: {}, idle: { drained: true } }
  const { refusal } = started(
    nodes,
    { spec, starter, requiredWorkers: requiredWorkers(5) },
    {
      a: { code: 'conflict', message: 'a: no scripts.', hint: 'Allow them.' },
      b: { code: 'target-not-allowed', message: 'b: not this host.' },
      c: { code: 'conflict', message: 'c: no scripts.', hint: 'Allow them.' },
    },
  ).state
  expect(refusal?.reason).toBe(
    '0 of 5 required workers accepted the run, so no load was sent. a: no scripts. c: no scripts. Allow them. ' +
      'b: not this host. ' +
      'Drained: idle. To use a node again: stampede resume NAME.',
  )
})

test('a run that all nodes refuse names the reason of each', () => {
  const run = started(
    { a: {}, b: {} },
    {},
    { a: { code: 'conflict', message: 'One.' }, b: { code: 'conflict', message: 'Two.' } },
  )
  expect(run.outcome()).toMatchObject({ type: 'failed', reason: 'One. Two.' })
})
