import { describe, expect, test } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { viewOfEnded } from '../../src/shared/results/views/run-view.ts'
import { generatorTable } from '../../src/shared/tables/load-tables.ts'
import { sourceOfSummary } from '../../src/shared/tables/result-tables.ts'
import { tableReader } from '../../src/shared/tables/table.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'

/** Runs a task on `vm`, `w1` and `w2`. `sent` is what the target has got. */
function runOf(task: object, happen: (fleet: Fleet) => Promise<void>) {
  return withFleet(1, { notifications: 1 }, async (fleet) => {
    const { tasks } = fleet.redis
    fleet.node('vm')
    for (const id of ['w1', 'w2']) fleet.node(id, 'worker')
    await fleet.pass(3000)
    const { id } = await tasks.create(requireTaskSpec({ request: { url: 'http://127.0.0.1/' }, ...task }))
    await tasks.change(id, { type: 'start', runId: 'run' })
    await happen(fleet)
    await fleet.until(async () => (await tasks.summary('run')) !== null, 200_000, 1000)
    const sent = ['run', 'run.1', 'run.2'].reduce((sum, runId) => sum + fleet.traffic.of(runId).size, 0)
    return { summary: (await tasks.summary('run'))!, run: (await tasks.run('run'))!, sent }
  })
}

const order = (fleet: Fleet, op: 'drain' | 'resume'): Promise<void> =>
  fleet.redis.cluster.request({ id: op, op, nodeId: 'w1' })
const remarksOf = ({ ending }: Summary): string[] => (ending.remarks ?? []).map(({ text }) => text)

const half = { load: { rate: 30, duration: '120s' } }

describe.each([
  ['a task', { load: { rate: 60, duration: '120s' } }],
  ['scenarios', { scenarios: { read: half, write: half } }],
])('the result of %s', (_, task) => {
  test('has the share of each node in the whole run, marks the drained one, and counts what is missing', async () => {
    const { summary, run, sent } = await runOf({ ...task, thresholds: ['errors < 1%'] }, async (fleet) => {
      await fleet.pass(10_900)
      fleet.kill(fleet.nodes.get('w2')!)
      await fleet.pass(30_000)
      await order(fleet, 'drain')
    })
    const { nodes, ledger } = summary

    expect(nodes.map(({ share }) => share)).toEqual(nodes.map(({ started }) => started / ledger.started))
    expect(nodes.every(({ share }) => share > 0)).toBe(true)
    expect(nodes.filter(({ drainedAtMs }) => drainedAtMs! > 40_000).map(({ name }) => name)).toEqual(['w1'])
    expect(viewOfEnded(run, summary).nodes).toMatchObject(
      nodes.map(({ share, drainedAtMs }) => ({ share, drainedAtMs })),
    )
    const table = generatorTable(
      sourceOfSummary(summary, []),
      tableReader('en', 'full', () => ''),
    )
    expect(JSON.stringify(table)).toMatch(/w1 ○ drained 00:4\d/)

    // The headline is about the threshold, and the target has got more than the nodes have reported.
    expect([summary.verdict, sent > ledger.started]).toEqual(['passed', true])
    expect(remarksOf(summary)).toEqual([
      `The result lacks ${ledger.lost} of the 7,200 planned iterations. w2 may have sent a part of that load without reporting it.`,
    ])
  })
})

test('a result says how much of the time of the users a lost node has cost', async () => {
  const { summary } = await runOf({ load: { users: 12, duration: '120s' } }, async (fleet) => {
    await fleet.pass(10_000)
    fleet.kill(fleet.nodes.get('w2')!)
  })
  expect(remarksOf(summary)).toEqual([expect.stringMatching(/lacks [\d.]+% of the time of the virtual users\. w2 may/)])
})

test('a node that comes back after it was drained is not marked, and nothing is missing', async () => {
  const { summary } = await runOf({ load: { rate: 60, duration: '60s' } }, async (fleet) => {
    await fleet.pass(5000)
    await order(fleet, 'drain')
    await fleet.pass(10_000)
    await order(fleet, 'resume')
  })
  expect(summary.events.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['node-drained', 'node-joined']))
  expect([summary.nodes.filter((node) => 'drainedAtMs' in node), remarksOf(summary)]).toEqual([[], []])
})
