import { expect, test } from 'vitest'
import { decorated } from '../../src/shared/decorated.ts'
import { requireTaskSpec } from '../../src/shared/task/schema/task-schema.ts'
import type { MasterDeps } from '../../src/main/node/common/driver.ts'
import { withFleet } from './simulate.ts'

const SECONDS = 20

/** Counts what the master does in a whole run with this many scenarios. */
async function workFor(count: number) {
  const work = { parentSaves: 0, scenarioSaves: 0, rounds: 0, storeCalls: 0 }
  const master = ({ cluster, tasks, ...deps }: MasterDeps): MasterDeps => ({
    ...deps,
    cluster: decorated(cluster, {
      poll: (...input) => (work.rounds++, cluster.poll(...input)),
      commitAggregate: (lease, commit) => {
        work[commit.runId === 'run' ? 'parentSaves' : 'scenarioSaves']++
        return cluster.commitAggregate(lease, commit)
      },
    }),
    tasks: decorated(tasks, {
      task: (...input) => (work.storeCalls++, tasks.task(...input)),
      change: (...input) => (work.storeCalls++, tasks.change(...input)),
    }),
  })
  await withFleet(1, { notifications: 1, master }, async (fleet) => {
    const { tasks } = fleet.redis
    fleet.node('a')
    await fleet.pass(3000)
    const load = { rate: 1, duration: `${SECONDS}s` }
    const scenarios = Object.fromEntries(Array.from({ length: count }, (_, i) => [`s${i}`, { load }]))
    const { id } = await tasks.create(requireTaskSpec({ request: { url: 'http://127.0.0.1/' }, scenarios }))
    await tasks.change(id, { type: 'start', runId: 'run' })
    await fleet.until(async () => (await tasks.summary('run')) !== null, 120_000)
    expect((await tasks.summary('run'))!.ledger).toMatchObject({ completed: count * SECONDS, lost: 0 })
  })
  return work
}

test.each([4, 50])('with %i scenarios, the master saves each run about once a second', async (count) => {
  const work = await workFor(count)
  // The others are for the start and the end.
  expect(work.parentSaves).toBeLessThanOrEqual(SECONDS + 15)
  expect(work.scenarioSaves / count).toBeLessThanOrEqual(SECONDS + 10)
  // Each round looks at all scenarios, and each call reads the whole task. So neither may grow with their number.
  expect(work.rounds).toBeLessThanOrEqual(10 * SECONDS)
  expect(work.storeCalls).toBeLessThanOrEqual(4)
})
