import { expect, test } from 'vitest'
import { Envelopes } from '../../../src/main/backend/redis/envelopes/envelopes.ts'
import { serve } from '../../support/answering-server.ts'
import { constantLoad, resultOf, startRun } from '../../support/cluster-runs.ts'
import { until } from '../../support/until.ts'
import { withCluster } from '../../support/with-cluster.ts'

test('after the master is killed, the next one watches on with the same indexes, and workers never get the monitors', () =>
  withCluster(async ({ cluster, nginx }) => {
    let metrics = 'early 7\n'
    const exporter = await serve(() => metrics)
    const env = { STAMPEDE_SECRET: 'protects the token' }
    const first = await cluster.worker('first', { env, priority: 9, args: ['--may-lead'] })
    await cluster.masterOtherThan()
    const next = await cluster.serve('next', { env })
    await cluster.joined(next, 'first', 'next')
    // A master that began anew would give `late` the first index.
    const series = ['late', 'early'].map((name) => ({ name, query: name }))
    const { taskId, runId } = await startRun(next, {
      ...constantLoad(nginx.url, 10, '10m'),
      env: { TOKEN: 'only-for-the-master' },
      monitors: [{ name: 'app', url: exporter.url, series, auth: { type: 'bearer', token: '{{env.TOKEN}}' } }],
      thresholds: ['monitor.early.max<10'],
    })
    const untilShown = (values: string) =>
      until(
        `the values ${values}`,
        async () =>
          (await next.call('run.points', { id: runId })).points.some(({ monitored }) => monitored?.join() === values),
        { withinMs: 60_000, everyMs: 200 },
      )
    await untilShown('7')
    const envelopes = new Envelopes(env.STAMPEDE_SECRET, cluster.namespace)
    const manifests = JSON.stringify(
      Object.entries(await cluster.operator.hgetall(cluster.key('want'))).map(([id, stamped]) =>
        envelopes.open('manifest', `want/${id}`, stamped.split('\n')[1]),
      ),
    )
    expect(manifests).toContain(nginx.url)
    expect(manifests).not.toMatch(/monitor|only-for-the-master/)

    await first.kill()
    metrics = 'late 1\nearly 2\n'
    await untilShown('2,1')
    await next.call('task.stop', { id: taskId })
    const { monitoring, thresholds, points } = await resultOf(next, runId)
    expect(monitoring?.series.map(({ name }) => name)).toEqual(['early', 'late'])
    expect(thresholds).toMatchObject([{ value: 7, ok: true }])
    expect(points.map(({ monitored }) => monitored?.[0] ?? '-').join('')).toMatch(/^[-7]*7-+2[-2]*$/)
    expect(exporter.seen.at(-1)?.headers.authorization).toBe('Bearer only-for-the-master')
  }))
