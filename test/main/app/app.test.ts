import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { createApp, type App, type AppOptions } from '../../../src/main/app/app.ts'
import type { Events } from '../../../src/shared/contract/contract.ts'
import type { RunView } from '../../../src/shared/results/run.ts'
import { entries } from '../../support/entries.ts'

let dataDir: string
let server: Server
let url: string
let served: number
let apps: App[]

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'stampede-app-'))
  served = 0
  apps = []
  server = createServer((_request, response) => {
    served++
    response.end('ok')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
})

afterEach(async () => {
  await Promise.all(apps.map((app) => app.close()))
  server.closeAllConnections()
  server.close()
  await rm(dataDir, { recursive: true, force: true })
})

async function open(options: Partial<AppOptions> = {}): Promise<App> {
  const app = await createApp({ entries, dataDir, ...options })
  apps.push(app)
  return app
}

async function leave(app: App): Promise<void> {
  apps.splice(apps.indexOf(app), 1)
  await app.close()
}

const spec = (load: object): unknown => ({ name: 'main job', request: { url }, load })

/** Resolves with the first view of a run that satisfies the condition. */
function firstView(app: App, wanted: (view: RunView) => boolean): Promise<RunView> {
  return new Promise((resolve) => {
    const off = app.on('run:changed', (view) => {
      if (!wanted(view)) return
      off()
      resolve(view)
    })
  })
}

describe('a run', () => {
  test('sends the planned requests, reports each second once, and is stored for the next start', async () => {
    // The rate of a result that is not trustworthy would not count as measured.
    const app = await open({ allowSaturated: true })
    const points: Events['run:point'][] = []
    const changed: string[] = []
    app.on('run:point', (fact) => points.push(fact))
    app.on('task:changed', ({ id }) => changed.push(id))
    const task = await app.api['task.create']({ spec: spec({ rate: 100, duration: '2s' }) })
    const ended = firstView(app, ({ run }) => run.endedAt !== null)
    const { runId } = await app.api['task.start']({ id: task.id })
    expect((await app.api['run.get']({ id: runId })).run).toMatchObject({ id: runId, taskId: task.id })
    const last = await ended
    expect(last.run.status).toBe('finished')
    expect(points.map(({ point }) => point.atMs)).toEqual(points.map((_, index) => (index + 1) * 1000))
    expect(changed.filter((id) => id === task.id).length).toBeGreaterThanOrEqual(3)

    const summary = await app.api['run.summary']({ id: runId })
    expect(summary).toMatchObject({
      status: 'finished',
      imbalance: null,
      ledger: { planned: 200, started: 200, completed: 200, failed: 0 },
    })
    expect(served).toBe(200)
    await leave(app)

    const again = await open()
    const [row] = await again.api['task.list']({})
    expect(row).toMatchObject({ task: { id: task.id, status: 'finished' }, recent: [{ runId, status: 'finished' }] })
    expect(await again.api['run.summary']({ id: runId })).toEqual(summary)
    expect((await again.api['run.points']({ id: runId })).points).toHaveLength(summary.points.length)
    expect(await again.api['run.get']({ id: runId })).toEqual(last)
    expect((await again.api['app.capabilities']({})).measuredRate).toBeCloseTo(summary.rate.achieved, 3)
  })

  test('with scenarios and steps gives this machine its rate in requests', async () => {
    const app = await open()
    const { request, transport } = spec({}) as { request: object; transport: object }
    const scenario = { load: { rate: 10, duration: '1s' }, steps: [{ request }, { request }, { request }] }
    const { id } = await app.api['task.create']({ spec: { transport, scenarios: { read: scenario, write: scenario } } })
    const ended = firstView(app, ({ run }) => run.endedAt !== null)
    const { runId } = await app.api['task.start']({ id })
    await ended
    const { requests, rate } = await app.api['run.summary']({ id: runId })
    expect(requests.perSecond).toBeGreaterThan(rate.achieved)
    expect((await app.api['app.capabilities']({})).requestRate).toBe(requests.perSecond)
  })

  test('can be changed in rate and stopped, and is shown unchanged after a restart', async () => {
    const app = await open()
    const task = await app.api['task.create']({ spec: spec({ rate: 50, duration: '30s' }) })
    const running = firstView(app, ({ elapsedMs, run }) => run.status === 'running' && elapsedMs >= 1000)
    const { runId } = await app.api['task.start']({ id: task.id })
    await running
    const faster = firstView(
      app,
      ({ events, pending }) => pending === null && events.some(({ kind }) => kind === 'rate-changed'),
    )
    await app.api['task.setRate']({ id: task.id, rate: 200 })
    expect((await faster).plan.at(-1)).toEqual([30_000, 200])
    const ended = firstView(app, ({ run }) => run.endedAt !== null)
    await app.api['task.stop']({ id: task.id })
    const last = await ended
    expect(last.elapsedMs).toBeLessThan(30_000)
    const { ledger, imbalance } = await app.api['run.summary']({ id: runId })
    expect(imbalance).toBeNull()
    expect(served).toBe(ledger.started)
    expect(await app.api['run.get']({ id: runId })).toEqual(last)
    await leave(app)
    expect(await (await open()).api['run.get']({ id: runId })).toEqual(last)
  })

  test('is stopped gracefully and stored when the app is closed, and its ending says so', async () => {
    const app = await open({ stays: true })
    const task = await app.api['task.create']({ spec: spec({ rate: 50, duration: '60s' }) })
    const running = firstView(app, ({ elapsedMs }) => elapsedMs >= 1000)
    const { runId } = await app.api['task.start']({ id: task.id })
    await running
    await leave(app)
    const again = await open()
    expect(await again.api['run.summary']({ id: runId })).toMatchObject({
      imbalance: null,
      ending: { outcome: 'aborted', cause: 'aborted' },
      reason: expect.stringMatching(/^The run was aborted at \S+, because the console or app on .+ was shut down/),
      events: expect.arrayContaining([expect.objectContaining({ kind: 'stop-requested' })]),
    })
  })
})

describe('closing the app', () => {
  test('waits until old runs are deleted, and reports no error', async () => {
    const app = await open()
    const notices: Events['notice'][] = []
    app.on('notice', (notice) => notices.push(notice))
    await app.api['settings.set']({ retention: { runs: 1 } })
    const running = new Set<string>()
    const bothRun = firstView(app, ({ run }) => run.status === 'running' && running.add(run.id).size === 2)
    for (const rate of [10, 20]) {
      const { id } = await app.api['task.create']({ spec: spec({ rate, duration: '60s' }) })
      await app.api['task.start']({ id })
    }
    await bothRun
    await leave(app)
    expect(notices).toEqual([])
    expect(await (await open()).api['run.list']({})).toHaveLength(1)
  })

  test('waits until the result of a capacity search is stored', async () => {
    const app = await open()
    const { id } = await app.api['task.create']({ spec: spec({ rate: 10, duration: '60s' }) })
    const holding = firstView(app, ({ run }) => run.status === 'running')
    const search = await app.api['capacity.start']({ id })
    await holding
    await leave(app)
    const { api } = await open()
    expect(await api['capacity.list']({})).toMatchObject([{ id: search.id, status: 'stopped' }])
    expect((await api['task.list']({})).map(({ task }) => task.id)).toEqual([id])
  })
})

describe('API commands', () => {
  test('report every problem of a task', async () => {
    const { api } = await open({ memoryStore: true })
    const refusal = api['task.create']({
      spec: { name: 'x', request: { url: 'htp://x', verb: 'GET' }, load: { rate: 0 } },
    })
    await expect(refusal).rejects.toMatchObject({ code: 'bad-input' })
    const problems = await refusal.catch((error: { problems: { path: string }[] }) =>
      error.problems.map(({ path }) => path),
    )
    expect(problems).toEqual(expect.arrayContaining(['request.url', 'request.verb', 'load.rate']))
  })

  test('refuse unknown and missing fields, and unknown ids', async () => {
    const { api } = await open({ memoryStore: true })
    await expect(api['task.get']({} as { id: string })).rejects.toMatchObject({ code: 'bad-input' })
    await expect(api['task.get']({ id: 'x', more: 1 } as { id: string })).rejects.toMatchObject({ code: 'bad-input' })
    await expect(api['task.get']({ id: 'nothing' })).rejects.toMatchObject({ code: 'not-found' })
    await expect(api['run.get']({ id: 'nothing' })).rejects.toMatchObject({ code: 'not-found' })
    await expect(api['run.summary']({ id: 'nothing' })).rejects.toMatchObject({ code: 'not-found' })
  })

  test('refuse a public target until the settings allow it', async () => {
    const { api } = await open({ memoryStore: true })
    const task = await api['task.create']({
      spec: {
        name: 'x',
        request: { url: 'http://192.0.2.1/' },
        load: { rate: 1, duration: '1s' },
        // If the guard failed, the request would only reach the server of this test.
        transport: { proxy: url },
      },
    })
    await expect(api['task.start']({ id: task.id })).rejects.toMatchObject({ code: 'target-not-allowed' })
    expect((await api['task.get']({ id: task.id })).status).toBe('draft')
    expect(served).toBe(0)
    expect(await api['settings.set']({ allowedHosts: ['192.0.2.1'] })).toMatchObject({
      theme: 'system',
      allowedHosts: ['192.0.2.1'],
    })
    // Starting the allowed task is tested in target-guard.test.ts, without a request.
  })

  test('clone a task under the next free name, delete it and restore it', async () => {
    const { api } = await open({ memoryStore: true })
    const task = await api['task.create']({ spec: spec({ rate: 1, duration: '1s' }) })
    const second = await api['task.clone']({ id: task.id })
    const third = await api['task.clone']({ id: second.id })
    expect([second.spec.name, third.spec.name]).toEqual(['main job 2', 'main job 3'])
    await api['task.delete']({ id: task.id })
    expect((await api['task.list']({})).map((row) => row.task.id).sort()).toEqual([second.id, third.id].sort())
    expect((await api['task.restore']({ id: task.id })).spec).toEqual(task.spec)
  })

  test('show this node as the master of a cluster with one node', async () => {
    const app = await open({ memoryStore: true })
    const nodes = await new Promise<Events['node:changed']>((resolve) =>
      app.on('node:changed', (rows) => {
        if (rows.some((row) => row.isMaster)) resolve(rows)
      }),
    )
    expect(nodes).toMatchObject([{ isThis: true, isMaster: true }])
    expect(await app.api['cluster.get']({})).toMatchObject({
      mode: 'local',
      connected: true,
      master: { nodeId: nodes[0]?.info.id },
    })
  })
})
