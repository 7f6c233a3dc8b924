import { expect } from 'vitest'
import { requireOwnRelease } from '../../../../src/main/api/own-release.ts'
import { CHANGE_RELEASE_MS, TIMINGS } from '../../../../src/shared/cluster/timings.ts'
import { nodeOf } from '../../../contract/fixtures.ts'
import { test } from '../world-test.ts'
import type { World } from '../world.ts'

const TESTER = {
  limits: { maxRate: null, maxDurationMs: null, maxInFlight: null, stopAtErrors: null, ownRunsOnly: true },
}

/** A node of another release. It takes the lease whenever that is free, and never gives it up. */
function other(world: World, id: string, given = {}) {
  const info = nodeOf(id, { role: 'auto', priority: 5, protocol: { major: 2, minor: 5, release: '9.0.0' }, ...given })
  const node = { info, terms: 0 }
  const process = world.time.process(id)
  let lease = null
  const round = async (): Promise<void> => {
    info.beat += 1
    await world.cluster.heartbeat({ ...info }, { epoch: 0, revision: 0 })
    if (lease === null || !(await world.cluster.renew(lease)).ok) {
      lease = (await world.cluster.acquire(id, 0, `token ${info.beat}`)).lease ?? null
      if (lease !== null) node.terms += 1
    }
    world.time.after(200, round, process)
  }
  void round()
  return node
}

/** What a tester checks before a start. */
const start = ({ time, cluster }: World) =>
  time.finish(time.run(time.process('command'), () => requireOwnRelease(cluster)))
const masterOf = async (world: World) => (await world.cluster.master())?.nodeId

test('a worker replaces a tester of another release as master, but only after its run', async ({ world }) => {
  const tester = other(world, 'old', { ownRunsOnly: true, work: [{ runId: 'r', phase: 'run' }] })
  await world.pass(500)
  world.node('a')
  await world.pass(60_000)
  expect(await masterOf(world)).toBe('old')
  await expect(start(world)).rejects.toThrow('the cluster runs 9.0.0')

  tester.info.work = []
  await start(world)
  expect(await masterOf(world)).toBe('a')
})

test('a tester leaves the lease to the workers of another release', async ({ world }) => {
  world.node('tester', TESTER)
  await world.until(() => masterOf(world))
  other(world, 'old')
  await world.pass(CHANGE_RELEASE_MS + 2000)
  expect(await masterOf(world)).toBe('old')
  await world.pass(60_000)
  expect(await masterOf(world)).toBe('old')
})

test('a tester that is master starts no run while all workers have another release', async ({ world }) => {
  world.node('tester', TESTER)
  await world.until(() => masterOf(world))
  other(world, 'old', { role: 'worker', priority: 0 })
  await world.pass(CHANGE_RELEASE_MS + 2000)
  expect(await masterOf(world)).toBe('tester')
  await expect(start(world)).rejects.toThrow('the cluster runs 9.0.0')

  world.node('new', { priority: 0 })
  await world.pass(2000)
  await start(world)
})

test('dead nodes of another release do not replace a master', async ({ world }) => {
  world.node('a')
  const { epoch } = await world.until(() => world.cluster.master())
  for (const id of ['x', 'y'])
    await world.cluster.heartbeat(nodeOf(id, { protocol: { major: 1, minor: 5 } }), { epoch: 0, revision: 0 })
  await start(world)
  await world.pass(60_000)
  expect(await world.cluster.master()).toMatchObject({ epoch })
})

for (const afterMs of [0, 250, 500, 750])
  test(`a node of another release gets neither load nor the lease of a killed master (${afterMs})`, async ({
    world,
  }) => {
    world.node('a', { priority: 9 })
    await world.until(() => masterOf(world))
    await world.pass(afterMs)
    world.node('b')
    const old = other(world, 'old')
    await world.pass(2000)
    const { taskId, runId } = await world.start()
    await world.isIn(taskId, 'running')
    expect(world.view(runId).nodes.map(({ id }) => id)).toEqual(['a', 'b'])

    world.kill('a')
    await world.pass(TIMINGS.leaseTtlMs + 1000)
    expect([await masterOf(world), old.terms]).toEqual(['b', 0])
  })
