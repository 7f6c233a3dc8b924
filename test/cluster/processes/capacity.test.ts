import { expect, test } from 'vitest'
import { startSlotServer } from '../../support/slot-server.ts'
import { until } from '../../support/until.ts'
import { withCluster } from '../../support/with-cluster.ts'

test('a capacity search uses all nodes, and goes on when the master is killed', () =>
  withCluster(async ({ cluster }) => {
    using server = await startSlotServer(1000, 5)
    const master = await cluster.worker('master', { priority: 9, args: ['--may-lead', '--strategy', 'even'] })
    await until('the first master', async () => (await cluster.master())?.name === 'master')
    const serve = await cluster.serve('console', { priority: 1 })
    await cluster.joined(serve, 'master', 'console')
    const steps = [{ name: 'list', request: { url: server.url }, thinkTime: '300ms' }]
    const scenarios = { browse: { load: { users: 7, duration: '1m' } }, write: { load: { users: 3, duration: '1m' } } }
    const { id } = await serve.call('task.create', { spec: { steps, scenarios } })
    await serve.call('capacity.start', { id, holdMs: 1000, ceiling: 40 })
    const search = async () => (await serve.call('capacity.list', {}))[0]
    await expect.poll(async () => (await search()).bounds.holds, { timeout: 60_000 }).not.toBeNull()
    await master.kill()
    await expect.poll(async () => (await search()).status, { timeout: 120_000, interval: 500 }).not.toBe('running')

    const { bounds, holds } = await search()
    expect(bounds).toEqual({ holds: 40, failsAt: null, limitedBy: 'ceiling' })
    const { nodes } = await serve.call('run.summary', { id: holds[0].runId })
    expect(nodes.map(({ completed }) => completed > 0)).toEqual([true, true])
  }))
