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

const shortRun = (url: string) => ['run', url, '--rate', `${RATE}`, '--duration', '1s', '--allow-saturated', '--json']

function command(cluster: ClusterProcesses, args: string[], cli?: string) {
  const where = ['--redis', cluster.redis.url, '--namespace', cluster.namespace]
  return runCli([...args, ...where], { dataDir: cluster.newDataDir(), ...(cli && { cli }) })
}

/** A checkout without its history does not contain the release. */
describe.skipIf(!hasReleased())('a cluster with the last release and this one', () => {
  let released: ReturnType<typeof releasedCli>
  beforeAll(() => void (released = releasedCli()))
  afterAll(() => released.remove())

  test('stays with the last release while half of its workers have it, and refuses our testers', () =>
    withCluster(async ({ cluster, nginx }) => {
      await cluster.worker('old worker', { cli: released.path, ...LEADS })
      await cluster.untilMaster('old worker')
      await cluster.worker('new worker', LEADS)

      const [refused, nodes] = await Promise.all([command(cluster, shortRun(nginx.url)), command(cluster, ['nodes'])])
      expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining('This machine cannot start runs') })
      expect(nodes.stdout).toMatch(/new worker .* other release[^]*take no part: new worker/)
      const summary = summaryOf(await command(cluster, shortRun(nginx.url), released.path))
      expect(summary.nodes.map(({ name }) => name)).not.toContain('new worker')
      expect(await nginx.requests()).toBe(summary.requests.sent)
    }))

  test('takes the lease from an app of the last release, and refuses its testers', () =>
    withCluster(async ({ cluster, nginx }) => {
      await cluster.serve('old app', { cli: released.path, args: ['--no-local-load'] })
      await cluster.untilMaster('old app')
      await cluster.worker('new worker', LEADS)
      await cluster.untilMaster('new worker')

      expect(await command(cluster, shortRun(nginx.url), released.path)).toMatchObject({
        code: 3,
        stderr: expect.stringContaining('this run was started with another release'),
      })
      const summary = summaryOf(await command(cluster, shortRun(nginx.url)))
      expect(await nginx.requests()).toBe(summary.requests.sent)
    }))

  test.each([0, 1])('ends a run with its counts when its last worker has left (priority of the app: %i)', (priority) =>
    withCluster(async ({ cluster, nginx }) => {
      const cli = released.path
      const oldWorker = await cluster.worker('old worker', { cli, ...LEADS })
      await cluster.untilMaster('old worker')
      const oldApp = await cluster.serve('old app', { cli, ...WATCHES, priority })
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
    }),
  )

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
      await cluster.serve('old app', { cli: released.path, args: ['--no-local-load'] })
      const { taskId, runId } = await startRun(master, numberedLoad(nginx.url, RATE))

      await master.kill()
      await until('its manifests', async () =>
        (await cluster.operator.hvals(cluster.key('want'))).some((manifest) => manifest.includes('\n1.')),
      )
      const next = await cluster.serve('next', { args: ['--no-local-load'] })
      const summary = await resultOf(next, runId)
      expect(summary.reason).toContain('the cluster changed to another release')
      expect(summary.ledger.completed).toBeGreaterThan(0)
      await until('the task', async () => (await next.call('task.get', { id: taskId })).status === 'aborted')
      await until('the end of the load', async () => (await cluster.nodes()).every(({ work }) => work.length === 0))
    }))
})
