import { expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { explainRedis } from '../../src/main/backend/redis/link/failures.ts'
import { decorated } from '../../src/shared/decorated.ts'
import type { Fleet } from './fleet.ts'
import { withFleet } from './simulate.ts'
import type { LoadKind } from './simulated-loads.ts'
import { SimulatedUser } from './simulated-user.ts'

const RATE = 8

interface Outage {
  runSeconds: number
  /** Redis is full from the fourth second of the run. */
  fullSeconds: number
  load?: LoadKind
  scenarios?: number
  meanwhile?: (fleet: Fleet) => Promise<void>
}

/** Returns the result of a run on two nodes, and the events that were known while Redis was full. */
function runWith({ runSeconds, fullSeconds, load, scenarios, meanwhile }: Outage) {
  let isFull = false
  const seen = (cluster: ClusterState): ClusterState =>
    decorated(cluster, {
      report: (batch) => (isFull ? Promise.reject(explainRedis(new Error('OOM'), 'redis://x')) : cluster.report(batch)),
    })
  return withFleet(1, { seen, notifications: 1 }, async (fleet) => {
    for (const id of ['a', 'b']) fleet.node(id)
    await fleet.pass(2000)
    const user = new SimulatedUser(fleet, RATE, runSeconds * 1000, false, scenarios, load)
    await user.begin()
    await fleet.pass(5000)
    isFull = true
    fleet.time.after(fullSeconds * 1000, () => (isFull = false), null)
    await fleet.pass(8000)
    const waiting = (await fleet.redis.cluster.live('run-1', 0))!.events
    await meanwhile?.(fleet)
    await fleet.until(async () => (await fleet.redis.tasks.summary('run-1')) !== null, 700_000, 5000)
    return { waiting, summary: (await fleet.redis.tasks.summary('run-1'))!, task: (await user.task())! }
  })
}

test.each<[string, Partial<Outage>]>([
  ['a rate', {}],
  ['two scenarios of virtual users', { load: 'users', scenarios: 2 }],
  ['a new master', { meanwhile: (fleet) => handOver(fleet) }],
])('nothing is lost if Redis is full for 5 minutes and a run ends meanwhile, with %s', async (_, more) => {
  const { waiting, summary } = await runWith({ runSeconds: 15, fullSeconds: 299, ...more })

  expect(waiting).toMatchObject([{ kind: 'storage-failed', detail: { cause: 'redis-full' } }])
  expect(summary).toMatchObject({ status: 'finished', verdict: 'no-thresholds', ledger: { completed: 120, lost: 0 } })
  expect(summary.points).toHaveLength(15)
})

async function handOver(fleet: Fleet): Promise<void> {
  await fleet.pass(60_000)
  const nodeId = fleet.master!.id === 'a' ? 'b' : 'a'
  await fleet.redis.cluster.request({ id: 'lead', op: 'make-master', nodeId })
}

test('the result and the task name Redis if it stays full', async () => {
  const { summary, task } = await runWith({ runSeconds: 15, fullSeconds: 600 })

  expect(summary).toMatchObject({ status: 'aborted', verdict: 'not-trustworthy' })
  expect(summary.reason).toMatch(/^The results after .* are missing, because Redis was full/)
  expect(task.reason).toBe(summary.reason)
})

test.each(['rate', 'users'] as const)(
  'the result names Redis if nodes had to drop results of the load "%s"',
  async (load) => {
    const { summary } = await runWith({ runSeconds: 380, fullSeconds: 360, load })

    expect(summary.reason).toMatch(/^Not trustworthy: the results of 1[56].* are missing, because Redis was full/)
  },
)

test('a run does not wait for a node that dies while Redis is full', async () => {
  const meanwhile = async (fleet: Fleet): Promise<void> =>
    fleet.kill(fleet.alive.find((node) => node !== fleet.master)!)
  const { summary } = await runWith({ runSeconds: 15, fullSeconds: 30, meanwhile })

  expect(summary.status).toBe('finished')
  expect(summary.events).toContainEqual(
    expect.objectContaining({ kind: 'node-lost', detail: expect.objectContaining({ cause: 'redis-full' }) }),
  )
})
