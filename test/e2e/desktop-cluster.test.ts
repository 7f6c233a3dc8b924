import { afterEach, beforeEach, expect } from 'vitest'
import type { CommandName, Input } from '../../src/shared/contract/contract.ts'
import { ClusterProcesses } from '../support/cluster.ts'
import { startNginx, type Nginx } from '../support/nginx.ts'
import { until } from '../support/until.ts'
import { command } from './command.ts'
import { desktopTest as test, open, type Host } from './host.ts'
import { answer, quit } from './native.ts'

let cluster: ClusterProcesses
let nginx: Nginx
let host: Host | null

beforeEach(async () => {
  cluster = await ClusterProcesses.start()
  nginx = await startNginx()
  host = null
  Object.assign(process.env, {
    STAMPEDE_REDIS_URL: cluster.redis.url,
    STAMPEDE_NAMESPACE: cluster.namespace,
    STAMPEDE_NODE_NAME: 'laptop',
  })
})
afterEach(async () => {
  for (const name of ['STAMPEDE_REDIS_URL', 'STAMPEDE_NAMESPACE', 'STAMPEDE_NODE_NAME']) delete process.env[name]
  await host?.close()
  await cluster.stop()
  await nginx.stop()
})

async function openLaptop() {
  const { app, page } = (host = await open('desktop', { locale: 'en' }))
  return { app, call: <C extends CommandName>(name: C, input: Input<C>) => command(page, name, input) }
}

/** Starts a run on the laptop and one worker. */
async function runWithWorker(args: string[], duration: string) {
  const { app, call } = await openLaptop()
  await untilMaster('laptop')
  const worker = await cluster.worker('w1', { args })
  await until('heartbeats of the worker', async () =>
    (await call('node.list', {})).some(({ info }) => info.name === 'w1' && info.beat > 2),
  )
  const before = await nginx.requests()
  const { id } = await call('task.create', {
    spec: { name: 'goes on', request: { url: nginx.url }, load: { rate: 50, duration } },
  })
  const { runId } = await call('task.start', { id })
  await until('both nodes to execute the run', async () => (await call('run.get', { id: runId })).nodes.length === 2)
  await worker.waitForOutput(/run goes on started/)
  return { app, runId, before }
}

const untilMaster = (name: string): Promise<unknown> =>
  until(`${name} to be master`, async () => (await cluster.master())?.name === name)

test('a laptop that goes to sleep gives up the master role, and is a normal node when it wakes up', async () => {
  const { app, call } = await openLaptop()
  await untilMaster('laptop')
  await cluster.worker('w1', { args: ['--may-lead'] })
  await app.evaluate(({ powerMonitor }) => powerMonitor.emit('suspend'))
  await untilMaster('w1')
  await app.evaluate(({ powerMonitor }) => powerMonitor.emit('resume'))
  await until('the laptop to be ready', async () =>
    (await call('node.list', {})).some(
      ({ isThis, isMaster, state }) => isThis && !isMaster && (state === 'ok' || state === 'hot'),
    ),
  )
})

test('when the master quits during a run, another node takes over its role and load, and the run finishes', async () => {
  const { app, runId, before } = await runWithWorker(['--may-lead'], '20s')
  await quit(app)
  const [question] = await Promise.all([answer(app, 'Quit without stopping'), app.waitForEvent('close')])
  expect(question.detail).toContain('another node takes over')
  expect((await cluster.nodes()).map(({ name }) => name)).toEqual(['w1'])
  await untilMaster('w1')
  const serve = await cluster.serve('desk')
  await until('the run has ended', async () => (await serve.call('run.get', { id: runId })).run.endedAt !== null)
  const summary = await serve.call('run.summary', { id: runId })
  expect(summary).toMatchObject({ status: 'finished', imbalance: null })
  expect(summary.events.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['master-changed', 'shares-moved', 'node-drained']),
  )
  expect((await nginx.requests()) - before).toBe(summary.requests.sent)
})

test('with a worker that cannot lead, quitting promises no takeover, and stops the run with its result', async () => {
  const { app, runId, before } = await runWithWorker([], '10m')
  await quit(app)
  const [question] = await Promise.all([answer(app, 'Stop and quit'), app.waitForEvent('close')])
  expect(question).toMatchObject({
    detail: expect.stringMatching(/^No other node can take over as master/),
    buttons: ['Stop and quit', 'Keep running and hide', 'Cancel'],
  })
  const received = (await nginx.requests()) - before
  const summary = await (await cluster.serve('desk')).call('run.summary', { id: runId })
  expect(summary).toMatchObject({ imbalance: null, requests: { sent: received } })
  expect(summary.events.map(({ kind }) => kind)).not.toContain('master-changed')
})
