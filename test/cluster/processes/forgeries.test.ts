import { expect, test } from 'vitest'
import { Envelopes } from '../../../src/main/backend/redis/envelopes/envelopes.ts'
import type { ClusterProcesses } from '../../support/cluster.ts'
import { withCluster } from '../../support/with-cluster.ts'
import { numberedLoad, resultOf, startRun, stopRun, untilRateIs, untilSentBy } from '../../support/cluster-runs.ts'
import { expectReceived } from '../../support/run-expectations.ts'
import { until, wait } from '../../support/until.ts'

const RATE = 200
const SECRET = { STAMPEDE_SECRET: 'the secret of this very cluster' }
const CONSOLE = { env: SECRET, args: ['--strategy', 'even'] }
const BOTH = ['console', 'worker']

async function idOf(cluster: ClusterProcesses, name: string): Promise<string> {
  return until(`node ${name}`, async () => (await cluster.nodes()).find((node) => node.name === name)?.id)
}

/** Replaces the manifest of a node in Redis, with a stamp that the node has not applied yet. */
async function putManifest(cluster: ClusterProcesses, nodeId: string, envelope: string, n: number): Promise<void> {
  await cluster.operator.hset(cluster.key('want'), nodeId, `9${n}:1:forged\n${envelope}`)
  await cluster.operator.publish(cluster.key('ch:work'), '')
}

test.concurrent('without the secret, writes to Redis cannot start, raise, redirect or stop load, or replay an old manifest', () =>
  withCluster(async ({ cluster, nginx }) => {
    const serve = await cluster.serve('console', CONSOLE)
    const worker = await cluster.worker('worker', { env: SECRET })
    await cluster.joined(serve, 'console', 'worker')
    const { taskId, runId } = await startRun(serve, numberedLoad(nginx.url, RATE / 2))
    const id = await idOf(cluster, 'worker')
    const recorded = (await cluster.operator.hget(cluster.key('want'), id)) ?? ''
    await serve.call('task.setRate', { id: taskId, rate: RATE })
    await until('the new manifest', async () => (await cluster.operator.hget(cluster.key('want'), id)) !== recorded)
    await untilRateIs(RATE, serve, runId)

    const current = (await cluster.operator.hget(cluster.key('want'), id)) ?? ''
    const envelope = current.slice(current.indexOf('\n') + 1)
    const { value: manifest } = new Envelopes(SECRET.STAMPEDE_SECRET, cluster.namespace).open(
      'manifest',
      `want/${id}`,
      envelope,
    )
    const forger = new Envelopes('another secret', cluster.namespace)
    const raised = {
      ...manifest,
      epoch: manifest.epoch + 1,
      assignments: manifest.assignments.map((one) => ({ ...one, share: [{ from: 0, to: 1 }] })),
    }
    const forgeries = [
      recorded.slice(recorded.indexOf('\n') + 1),
      forger.seal('manifest', `want/${id}`, raised),
      forger.seal('manifest', `want/${id}`, { ...raised, assignments: [] }),
      envelope.slice(0, envelope.length / 2),
      ...Array.from({ length: 12 }, (_, n) => flip(envelope, 60 + n * 17)),
      'no envelope at all',
      '',
    ]
    for (const [n, forgery] of forgeries.entries()) {
      await putManifest(cluster, id, forgery, n)
      await wait(300)
    }
    // A node that stalls sees only some of them.
    for (let n = forgeries.length; !/10 entries in Redis were rejected/.test(worker.printed()); n++) {
      expect(n, worker.printed()).toBeLessThan(200)
      await putManifest(cluster, id, flip(envelope, 60 + n), n)
      await wait(300)
    }
    await cluster.operator.hset(
      cluster.key('stop'),
      taskId,
      `999\n${forger.seal('stop', `stop/${taskId}`, { taskId, orderNo: 999 })}`,
    )
    await cluster.operator.xadd(
      cluster.key('req'),
      '*',
      'data',
      forger.seal('intent', 'req', { id: 'x', op: 'drain', nodeId: id }),
    )
    for (let n = 0; n < 200; n++)
      await cluster.operator.publish(
        cluster.key(`ch:${['work', 'nodes', 'intents', 'results', 'live'][n % 5]}`),
        'junk',
      )
    await until('both warnings', async () => (worker.printed().match(/was ignored/g) ?? []).length >= 2)
    await untilSentBy(BOTH, serve, runId)
    await untilRateIs(RATE, serve, runId)

    const summary = await stopRun(serve, { taskId, runId })
    expectReceived(summary, await nginx.numbers())
    expect(summary.events.map(({ kind }) => kind)).not.toContain('node-drained')
    // One warning for all forged manifests, and one for the stop.
    expect(worker.printed().match(/was ignored/g)).toHaveLength(2)
    expect(worker.printed().match(/10 entries in Redis were rejected/g)).toHaveLength(1)
  }))

test.concurrent('a restarted node ignores a manifest written for its previous process', () =>
  withCluster(async ({ cluster, nginx }) => {
    const dataDir = cluster.newDataDir()
    const serve = await cluster.serve('console', CONSOLE)
    const worker = await cluster.worker('worker', { env: SECRET, dataDir })
    await cluster.joined(serve, 'console', 'worker')
    const { taskId, runId } = await startRun(serve, numberedLoad(nginx.url, RATE))
    const id = await idOf(cluster, 'worker')
    const recorded = (await cluster.operator.hget(cluster.key('want'), id)) ?? ''
    await worker.kill()
    await serve.call('task.stop', { id: taskId })
    await resultOf(serve, runId)
    const before = await nginx.requests()
    await cluster.worker('worker', { env: SECRET, dataDir })
    await cluster.joined(serve, 'worker')
    expect(await idOf(cluster, 'worker')).toBe(id)
    await cluster.operator.hset(cluster.key('want'), id, recorded)
    await cluster.operator.publish(cluster.key('ch:work'), '')
    // Each heartbeat fetches the manifest.
    for (let beats = 0; beats < 3; beats++) {
      const lastAt = await cluster.lastHeartbeatAt('worker')
      await until('a heartbeat', async () => (await cluster.lastHeartbeatAt('worker')) > lastAt)
    }
    expect(await nginx.requests()).toBe(before)
  }))

// That these faults lose no node and no request is checked in `../exact-load.test.ts`.
test.concurrent('connections that reset, half-close, slow down or lose replies for seconds leave each request counted once', () =>
  withCluster(async ({ cluster, nginx }) => {
    const wire = await cluster.wire()
    const serve = await cluster.serve('console', CONSOLE)
    await cluster.worker('worker', { env: SECRET, through: wire.url })
    await cluster.joined(serve, 'console', 'worker')
    const run = await startRun(serve, numberedLoad(nginx.url, RATE))
    const faults: [begin: () => void, lastsMs: number][] = [
      [() => wire.reset(), 0],
      [() => wire.halfClose(), 3000],
      [() => wire.delay(400), 4000],
      [() => wire.throttle(20_000), 2000],
      [() => wire.hold('down'), 2000],
    ]
    for (const [begin, lastsMs] of faults) {
      begin()
      await wait(lastsMs)
      wire.heal()
      await untilRateIs(RATE, serve, run.runId)
    }
    await cluster.joined(serve, 'worker')
    expectReceived(await stopRun(serve, run), await nginx.numbers(), { resets: true })
  }))

test.concurrent('a node survives corrupted data on its connection to Redis, reconnects afterwards, and the next run is exact', () =>
  withCluster(async ({ cluster, nginx }) => {
    const wire = await cluster.wire()
    const serve = await cluster.serve('console', CONSOLE)
    const worker = await cluster.worker('worker', { env: SECRET, through: wire.url })
    await cluster.joined(serve, 'console', 'worker')
    const damaged = await startRun(serve, numberedLoad(nginx.url, RATE))
    wire.corrupt(3000)
    await wait(5000)
    wire.heal()
    wire.reset()
    await cluster.joined(serve, 'worker')
    await untilRateIs(RATE, serve, damaged.runId)
    expect((await stopRun(serve, damaged)).imbalance).toBeNull()
    const before = (await nginx.numbers()).length
    const run = await startRun(serve, numberedLoad(nginx.url, RATE))
    await untilSentBy(BOTH, serve, run.runId)
    expectReceived(await stopRun(serve, run), (await nginx.numbers()).slice(before))
    expect(worker.printed()).not.toMatch(/TypeError|ERR_|Unhandled/)
  }))

/** Flips one bit. */
function flip(text: string, at: number): string {
  const place = at % text.length
  return text.slice(0, place) + String.fromCharCode(text.charCodeAt(place) ^ 1) + text.slice(place + 1)
}
