import { expect, test } from 'vitest'
import { startSlotServer } from '../../support/slot-server.ts'
import { until } from '../../support/until.ts'
import { withCluster } from '../../support/with-cluster.ts'

test('a capacity search uses all nodes, and goes on when the master is killed', () =>
  withCluster(async ({ cluster }) => {
    using server = await startSlotServer(1000, 5)
    const master = await cluster.worker('master', { priority: 9, args: ['--may-lead', '--strategy', 'even'] })
    await cluster.untilMaster('master')
    const serve = await cluster.serve('console', { priority: 1 })
    await cluster.joined(serve, 'master', 'console')
    const steps = [{ name: 'list', request: { url: server.url }, thinkTime: '300ms' }]
    const scenarios = { browse: { load: { users: 7, duration: '1m' } }, write: { load: { users: 3, duration: '1m' } } }
    const { id } = await serve.call('task.create', { spec: { steps, scenarios, thresholds: ['p95<1m'] } })
    await serve.call('capacity.start', { id, holdMs: 1000, ceiling: 40 })
    const search = async () => (await serve.call('capacity.list', {}))[0]
    await until('a level on both nodes', async () => {
      const levels = await Promise.all(
        (await search()).holds.map(({ runId }) => serve.call('run.summary', { id: runId })),
      )
      return levels.some(({ nodes }) => nodes.filter(({ completed }) => completed > 0).length === 2)
    })
    await master.kill()
    await expect.poll(async () => (await search()).status, { timeout: 120_000, interval: 500 }).not.toBe('running')

    const { bounds } = await search()
    // A node that stalls during a level limits the search, but the target is never blamed for that.
    // `../capacity.test.ts` checks that the loss of the master alone does not limit it.
    if (bounds.limitedBy === 'generator') expect(bounds.failsAt).toBeNull()
    else expect(bounds).toEqual({ holds: 40, failsAt: null, limitedBy: 'ceiling' })
  }))
