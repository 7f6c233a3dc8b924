import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { runCli, summaryOf } from '../../support/cli.ts'
import { numberedLoad, resultOf, shopWithScenarios, startRun, stopRun, untilRunIs } from '../../support/cluster-runs.ts'
import type { ClusterProcesses } from '../../support/cluster.ts'
import type { NodeProcess } from '../../support/node-process.ts'
import { hasReleased, releasedCli } from '../../support/released-cli.ts'
import { expectReceived } from '../../support/run-expectations.ts'
import { until } from '../../support/until.ts'
import { withCluster } from '../../support/with-cluster.ts'

const RATE = 20
const LEADS = { args: ['--may-lead'] }
const WATCHES = { args: ['--no-local-load'], priority: 0 }

async function leave(node: NodeProcess): Promise<void> {
  node.signal('SIGTERM')
  expect((await node.ended).code).toBe(0)
}

function command(cluster: ClusterProcesses, args: string[], cli?: string) {
  const where = ['--redis', cluster.redis.url, '--namespace', cluster.namespace]
  return runCli([...args, ...where], { dataDir: cluster.newDataDir(), ...(cli && { cli }) })
}

/** A checkout without its history does not contain the release. */
describe.skipIf(!hasReleased())('a cluster with the last release and this one', () => {
  let released: ReturnType<typeof releasedCli>
  beforeAll(() => void (released = releasedCli()))
  afterAll(() => released.remove())

  test('changes its release with its workers, and refuses the testers of the other one', () =>
    withCluster(async ({ cluster, nginx }) => {
      const cli = released.path
      const run = ['run', nginx.url, '--rate', `${RATE}`, '--duration', '1s', '--allow-saturated', '--json']
      const oldApp = await cluster.serve('old app', { cli, args: ['--no-local-load'] })
      await cluster.untilMaster('old app')
      const oldWorker = await cluster.worker('old worker', { cli })
      await cluster.worker('new worker', LEADS)

      expect(await command(cluster, run)).toMatchObject({
        code: 3,
        stderr: expect.stringContaining('This machine cannot start runs'),
      })
      expect((await command(cluster, ['nodes'])).stdout).toMatch(
        /new worker .* other release[^]*take no part: new worker/,
      )
      expect(await nginx.requests()).toBe(0)
      const before = summaryOf(await command(cluster, run, cli))
      expect(before.nodes.map(({ name }) => name)).not.toContain('new worker')

      await leave(oldWorker)
      await cluster.untilMaster('new worker')
      expect(await command(cluster, run, cli)).toMatchObject({
        code: 3,
        stderr: expect.stringContaining('this run was started with another release'),
      })
      const after = summaryOf(await command(cluster, run))
      expect(await nginx.requests()).toBe(before.requests.sent + after.requests.sent)
      expect((await command(cluster, ['history', '--json'])).stdout).toContain(before.run.id)
      expect((await oldApp.call('node.list', {})).find(({ isMaster }) => isMaster)?.state).toBe('incompatible')
    }))

  test('ends a run with its counts when the last worker of its release has left', () =>
    withCluster(async ({ cluster, nginx }) => {
      const cli = released.path
      const oldWorker = await cluster.worker('old worker', { cli, ...LEADS })
      const oldApp = await cluster.serve('old app', { cli, ...WATCHES })
      await cluster.joined(oldApp, 'old worker')
      const { taskId, runId } = await startRun(oldApp, shopWithScenarios(nginx.url))
      await Promise.all(['new 1', 'new 2'].map((name) => cluster.worker(name, LEADS)))
      await untilRunIs(12_000, oldApp, runId)
      expect((await cluster.master())!.name).toBe('old worker')

      await leave(oldWorker)
      const summary = await resultOf(oldApp, runId)
      expect(summary).toMatchObject({ status: 'aborted', verdict: 'not-trustworthy' })
      expect(summary.reason).toContain('the cluster changed to another release')
      // The old app sends the teardown.
      await until('the counts', async () => (await nginx.requests()) === summary.requests.sent + 1)
      await until(
        'the end of the task',
        async () => (await oldApp.call('task.get', { id: taskId })).status === 'aborted',
      )
    }))

  test('keeps a run from a node of the last release when its master is killed', () =>
    withCluster(async ({ cluster, nginx }) => {
      const master = await cluster.serve('master', { args: ['--no-local-load'] })
      await cluster.untilMaster('master')
      await cluster.worker('worker', LEADS)
      await cluster.serve('old app', { cli: released.path, args: ['--no-local-load'] })
      const desk = await cluster.serve('desk', WATCHES)
      const run = await startRun(desk, numberedLoad(nginx.url, RATE))

      await master.kill()
      await cluster.untilMaster('worker')
      const summary = await stopRun(desk, run)
      // On a busy machine, the old app can be faster. The run then ends with that cause.
      if (summary.status === 'aborted') expect(summary.reason).toContain('the cluster changed to another release')
      else expectReceived(summary, await nginx.numbers())
    }))

  test('ends a run with its counts if the last release has had the master in between', () =>
    withCluster(async ({ cluster, nginx }) => {
      const master = await cluster.serve('master', { args: ['--no-local-load'] })
      await cluster.worker('worker')
      await cluster.joined(master, 'worker')
      const oldApp = await cluster.serve('old app', { cli: released.path, args: ['--no-local-load'] })
      const { taskId, runId } = await startRun(master, numberedLoad(nginx.url, RATE))

      await master.kill()
      await until('the loss', async () => (await oldApp.call('task.get', { id: taskId })).status === 'aborted')
      const next = await cluster.serve('next', { args: ['--no-local-load'] })
      const summary = await resultOf(next, runId)
      expect(summary.reason).toContain('the cluster changed to another release')
      expect(summary.ledger.completed).toBeGreaterThan(0)
      await until('the end of the load', async () => (await cluster.nodes()).every(({ work }) => work.length === 0))
    }))
})
