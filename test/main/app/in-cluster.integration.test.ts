import { english } from '../../../src/shared/messages/message.ts'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test as plain } from 'vitest'
import { createApp, type App, type AppOptions } from '../../../src/main/app/app.ts'
import { createChangeableApp } from '../../../src/main/app/changeable.ts'
import { waitForWorkers } from '../../../src/main/app/single-run/workers.ts'
import type { Events } from '../../../src/shared/contract/contract.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { notesOf } from '../../../src/shared/results/outcome.ts'
import { isLive } from '../../../src/shared/task/running/transition.ts'
import { entries, PATIENT } from '../../support/entries.ts'
import { startRedis, type RedisServer } from '../../support/redis.ts'
import { holdRefusingPort, type RefusingPort } from '../../support/refusing-port.ts'
import { until } from '../../support/until.ts'
import { waitForSlowRedis } from '../../support/redis-time.ts'

waitForSlowRedis()

let redis: RedisServer
let namespaces = 0
beforeAll(async () => {
  redis = await startRedis()
})
afterAll(() => redis.stop())

const node = (name: string, changes: object = {}): NonNullable<AppOptions['cluster']>['node'] => ({
  name,
  priority: null,
  allowHosts: [],
  allowScripts: false,
  maxRate: null,
  maxDurationMs: null,
  maxInFlight: null,
  stopAtErrors: null,
  rebalance: 'never',
  strategy: 'capacity',
  ...changes,
})

/** The cluster, target, folders and apps of one test, so that several can run at the same time. */
class Place {
  readonly namespace = `app-${(namespaces += 1)}`
  /** Number of requests that the target has received. */
  served = 0
  url = ''
  readonly silent: RefusingPort
  readonly #server: Server
  readonly #folders: string[] = []
  readonly #apps: App[] = []

  private constructor(silent: RefusingPort) {
    this.silent = silent
    this.#server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
      this.served++
      if (request.url === '/failing') response.statusCode = 500
      response.end('ok')
    })
  }

  static async open(): Promise<Place> {
    const place = new Place(await holdRefusingPort())
    await new Promise<void>((resolve) => place.#server.listen(0, '127.0.0.1', resolve))
    place.url = `http://127.0.0.1:${(place.#server.address() as AddressInfo).port}/`
    return place
  }

  async newFolder(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), 'stampede-app-'))
    this.#folders.push(folder)
    return folder
  }

  /** Closes the app after the test. */
  closing(app: App): App {
    this.#apps.push(app)
    return app
  }

  async joined(name: string, options: Partial<AppOptions> = {}, changes: object = {}): Promise<App> {
    const cluster = {
      redis: { address: redis.url, namespace: this.namespace, secret: '', name },
      node: node(name, changes),
    }
    return this.closing(await createApp({ entries, stays: true, cluster, dataDir: await this.newFolder(), ...options }))
  }

  async openChangeable(
    dataDir: string,
    changes: Partial<Parameters<typeof createChangeableApp>[0]> = {},
  ): Promise<App> {
    const sources = { flags: {}, env: {}, file: {} }
    return this.closing(
      await createChangeableApp({ entries, stays: true, dataDir, sources, mayStartAlone: false, ...changes }),
    )
  }

  async leave(app: App): Promise<void> {
    this.#apps.splice(this.#apps.indexOf(app), 1)
    await app.close()
  }

  /** A task against the target. */
  spec(load: object): unknown {
    return { name: 'main job', request: { url: this.url }, load, transport: { timeout: PATIENT } }
  }

  /** Settings to join this cluster. */
  settings(address: string): { cluster: { mode: 'redis'; address: string; namespace: string; nodeName: string } } {
    return { cluster: { mode: 'redis', address, namespace: this.namespace, nodeName: 'desk' } }
  }

  async close(): Promise<void> {
    await Promise.all(this.#apps.map((app) => app.close()))
    await this.silent.release()
    this.#server.closeAllConnections()
    this.#server.close()
    for (const folder of this.#folders) await rm(folder, { recursive: true, force: true })
  }
}

const test = plain.extend<{ place: Place }>({
  place: async ({}, use) => {
    const place = await Place.open()
    await use(place)
    await place.close()
  },
})

const isOver = (app: App, id: string): Promise<unknown> =>
  until('the end of the run', async () => (await app.api['run.get']({ id })).run.endedAt !== null)

/** Waits for a second in which this many nodes have sent load. */
const isSending = (app: App, id: string, count: number): Promise<unknown> =>
  until('the load of all nodes', async () =>
    (await app.api['run.points']({ id })).points.some(
      ({ nodes }) => nodes.filter(({ started }) => started > 0).length === count,
    ),
  )

async function stop(app: App, id: string): Promise<void> {
  await app.api['task.stop']({ id: (await app.api['run.get']({ id })).run.taskId })
  await isOver(app, id)
}

/** A node that is held up loses arrivals, and one that leaves then cannot report all that it has sent. */
function expectCounted(served: number, ...ledgers: Summary['ledger'][]): void {
  const sum = (count: 'completed' | 'started' | 'lost'): number => ledgers.reduce((all, one) => all + one[count], 0)
  expect(served).toBeGreaterThanOrEqual(sum('completed'))
  expect(served).toBeLessThanOrEqual(sum('started') + sum('lost'))
}

describe.concurrent('two apps in one cluster', () => {
  test('show the same tasks and runs, and share the load', async ({ place }) => {
    const [desk, other] = [await place.joined('desk'), await place.joined('other')]
    const changedTasks: string[] = []
    other.on('task:changed', ({ id }) => changedTasks.push(id))
    const points: Events['run:point'][] = []
    other.on('run:point', (fact) => points.push(fact))
    await until('both are listed', async () => (await desk.api['node.list']({})).length === 2)
    const { id } = await desk.api['task.create']({ spec: place.spec({ rate: 100, duration: '1h' }) })
    await until('the other app is notified of the task', async () => changedTasks.includes(id))
    expect(await other.api['task.get']({ id })).toMatchObject({ id, status: 'draft' })
    const { runId } = await other.api['task.start']({ id })
    await isSending(desk, runId, 2)
    await stop(desk, runId)
    const summary = await desk.api['run.summary']({ id: runId })
    expect(summary).toMatchObject({ status: 'finished', imbalance: null })
    expect(summary.nodes.map(({ name }) => name).sort()).toEqual(['desk', 'other'])
    expectCounted(place.served, summary.ledger)
    await until('the other app has sent every point', async () => points.length === summary.points.length)
    expect(await desk.api['cluster.get']({})).toMatchObject({
      mode: 'redis',
      address: redis.url,
      namespace: place.namespace,
      connected: true,
    })
    expect((await desk.api['app.capabilities']({})).cluster).toBe(true)
  })

  test('stop a run at the error limit of the app that has started it', async ({ place }) => {
    const desk = await place.joined('desk', { allowSaturated: true }, { priority: 10, stopAtErrors: 1 })
    await until('desk leads', async () => (await desk.api['cluster.get']({})).master?.name === 'desk')
    const other = await place.joined('other', { stopOwnRunsAtErrors: 0.5 }, { priority: 0 })
    const spec = { request: { url: `${place.url}failing` }, load: { rate: 20, duration: '1h' } }
    const { runId } = await other.api['task.start']({ id: (await other.api['task.create']({ spec })).id })
    await isOver(other, runId)
    const { events } = await other.api['run.summary']({ id: runId })
    // Requests without a response yet count as not failed, so the rate is below 1 on a busy machine.
    const errorRate = expect.toSatisfy((rate) => rate > 0.5)
    expect(events.find(({ kind }) => kind === 'error-limit')?.detail).toEqual({ errorRate, limit: 0.5 })
  })

  test('execute only their own scripts, if that is all that they allow', async ({ place }) => {
    const [desk] = [await place.joined('desk'), await place.joined('other')]
    await until('both are listed', async () => (await desk.api['node.list']({})).length === 2)
    const code = `import http from 'k6/http'\nexport default () => http.get('${place.url}')`
    const spec = { load: { rate: 10, requests: 10 }, script: { file: 'a.js', modules: { 'a.js': code } } }
    const { runId } = await desk.api['task.start']({ id: (await desk.api['task.create']({ spec })).id })
    await isOver(desk, runId)
    const { events, ledger } = await desk.api['run.summary']({ id: runId })
    expect(events.find(({ kind }) => kind === 'node-lost')?.detail).toMatchObject({
      node: 'other',
      reason: expect.stringContaining('script'),
    })
    expect(ledger.planned).toBe(10)
    expectCounted(place.served, ledger)
  })

  describe('on the desktop, with code in a step', () => {
    const coded = (url: string, text = 'pm.test("ran", () => true)') => ({
      load: { rate: 10, requests: 4 },
      steps: [{ request: { url }, after: text }],
      transport: { timeout: PATIENT },
    })
    const run = async (app: App, id: string, choice: { onThisMachine?: boolean } = {}): Promise<Summary> => {
      const { runId } = await app.api['task.start']({ id, ...choice })
      await isOver(app, runId)
      await until('the task is idle', async () => !isLive((await app.api['task.get']({ id })).status))
      await app.stages.of(runId)?.outcome
      return app.api['run.summary']({ id: runId })
    }
    const sendersOf = ({ nodes }: Summary): string[] =>
      nodes.filter(({ started }) => started > 0).map(({ name }) => name)
    const bothOf = async (place: Place): Promise<[App, App]> => {
      const [desk, other] = [
        await place.joined('desk', { host: 'desktop' }),
        await place.joined('other', { host: 'desktop' }),
      ]
      await until('both are listed', async () => (await desk.api['node.list']({})).length === 2)
      return [desk, other]
    }

    test('execute their own code, but not that of a run which another has started', async ({ place }) => {
      const [desk] = await bothOf(place)
      const { id } = await desk.api['task.create']({ spec: coded(place.url) })
      const first = await run(desk, id)
      expect(sendersOf(first)).toEqual(['desk'])
      expect(first.events.find(({ kind }) => kind === 'node-lost')).toMatchObject({
        atMs: 0,
        detail: { node: 'other', reason: expect.stringContaining('code') },
      })
      expect((await desk.api['app.capabilities']({})).requestRate).toBe(first.requests.perSecond)

      const second = await run(desk, id, { onThisMachine: true })
      expect(sendersOf(second)).toEqual(['desk'])
      expect(second.run.machine).toBe('desk')
      expect(notesOf(second).map(({ text }) => text)).toContain(
        'As chosen for this run, only this machine sends the load.',
      )
    })

    test('execute no code that another has saved, until the task is duplicated', async ({ place }) => {
      const [desk, other] = await bothOf(place)
      const theirs = await other.api['task.create']({ spec: coded(place.url) })
      const edited = await desk.api['task.create']({ spec: coded(place.url) })
      await other.api['task.update']({ id: edited.id, spec: coded(place.url, 'pm.test("other", () => true)') })
      for (const { id } of [theirs, edited, edited])
        await expect(run(desk, id, { onThisMachine: true })).rejects.toThrow('may come from another machine')
      expect(await run(desk, theirs.id)).toMatchObject({ status: 'failed' })
      expect(place.served).toBe(0)
      expect(sendersOf(await run(desk, (await desk.api['task.clone']({ id: edited.id })).id))).toEqual(['desk'])
    })
  })

  test(
    'send no load for each other as testers, tell of a shared worker, and may leave as master',
    { concurrent: false },
    async ({ place }) => {
      const colleague = await place.joined('colleague', { stays: false })
      await until('the master', async () => (await colleague.api['cluster.get']({})).master !== null)
      const access = {
        address: redis.url,
        namespace: place.namespace,
        secret: '',
        name: 'desk',
        fromJoinCode: true as const,
      }
      const desk = await place.joined('desk', { host: 'desktop', cluster: { redis: access, node: node('desk') } })
      await place.joined('worker')
      await until('all are listed', async () => (await desk.api['node.list']({})).length === 3)
      await until('a refusal that knows all nodes', async () => {
        await expect(waitForWorkers(desk.api, 2, 2500)).rejects.toThrow('colleague sends only its own runs')
        return true
      })
      const start = async (app: App): Promise<string> => {
        const { id } = await app.api['task.create']({ spec: place.spec({ rate: 20, duration: '1h' }) })
        return (await app.api['task.start']({ id })).runId
      }
      const ledgers: Summary['ledger'][] = []
      const ended = async (app: App, id: string) => {
        await stop(app, id)
        await app.stages.of(id)?.outcome
        const { nodes, ledger, ending } = await app.api['run.summary']({ id })
        const remarks = ending?.remarks?.map(({ text }) => text).join()
        ledgers.push(ledger)
        return [nodes.map(({ name }) => name).sort(), remarks]
      }
      const [mine, theirs] = [await start(desk), await start(colleague)]
      await Promise.all([isSending(desk, mine, 2), isSending(colleague, theirs, 2)])
      const told = expect.stringContaining('was using worker at the same time')
      expect(await ended(colleague, theirs)).toEqual([['colleague', 'worker'], told])
      await place.leave(colleague)
      expect(await ended(desk, mine)).toEqual([['desk', 'worker'], told])
      expectCounted(place.served, ...ledgers)
      expect(desk.mayTakePartIn(theirs)).toBe(false)
      await desk.api['settings.set']({ sharesLoad: true })
      await until('the desk to share', async () =>
        (await desk.api['node.list']({})).every(({ info }) => !info.ownRunsOnly),
      )
    },
  )

  test('store the result on both machines, and keep separate settings', async ({ place }) => {
    const dataDir = await place.newFolder()
    const desk = await place.joined('desk', { dataDir })
    const other = await place.joined('other')
    await desk.api['settings.set']({ theme: 'dark' })
    expect((await other.api['settings.get']({})).theme).toBe('system')
    const { id } = await other.api['task.create']({ spec: place.spec({ rate: 50, duration: '1s' }) })
    const { runId } = await other.api['task.start']({ id })
    await isOver(desk, runId)
    const summary = await desk.api['run.summary']({ id: runId })
    await place.leave(desk)
    const alone = await createApp({ entries, stays: true, dataDir })
    place.closing(alone)
    expect(await alone.api['run.list']({})).toMatchObject([{ id: runId, taskName: 'main job', status: 'finished' }])
    expect(await alone.api['run.summary']({ id: runId })).toEqual(summary)
    expect((await alone.api['settings.get']({})).theme).toBe('dark')
    expect(await alone.api['task.list']({})).toEqual([])
  })

  test('continue a run when the app that is master is closed', async ({ place }) => {
    const desk = await place.joined('desk', {}, { priority: 10 })
    await until('desk leads', async () => (await desk.api['cluster.get']({})).master?.name === 'desk')
    const other = await place.joined('other', {}, { priority: 5 })
    await until('the master has received heartbeats of the other app', async () =>
      (await desk.api['node.list']({})).some(({ isThis, info }) => !isThis && info.beat > 2),
    )
    const { id } = await desk.api['task.create']({ spec: place.spec({ rate: 60, duration: '1h' }) })
    const { runId } = await desk.api['task.start']({ id })
    await until('the run has points', async () => (await other.api['run.points']({ id: runId })).points.length > 0)
    await place.leave(desk)
    await until('the new master', async () =>
      (await other.api['run.get']({ id: runId })).events.some(({ kind }) => kind === 'master-changed'),
    )
    const before = place.served
    await until('more load', async () => place.served > before)
    await stop(other, runId)
    const summary = await other.api['run.summary']({ id: runId })
    expect(summary).toMatchObject({ status: 'finished', imbalance: null })
    expectCounted(place.served, summary.ledger)
  })

  test('stop the run and store its result when the last app is closed', async ({ place }) => {
    const desk = await place.joined('desk')
    const { id } = await desk.api['task.create']({ spec: place.spec({ rate: 50, duration: '60s' }) })
    const { runId } = await desk.api['task.start']({ id })
    await until('the run has points', async () => (await desk.api['run.points']({ id: runId })).points.length > 0)
    await place.leave(desk)
    const later = await place.joined('later')
    await isOver(later, runId)
    expect(await later.api['run.summary']({ id: runId })).toMatchObject({
      imbalance: null,
      events: expect.arrayContaining([expect.objectContaining({ kind: 'stop-requested' })]),
    })
    // The task is aborted if a very busy machine could not wait for the end of the run.
    expect((await later.api['task.get']({ id })).status).toMatch(/finished|aborted/)
  })

  test('refuse a run against a public host that is not allowed', async ({ place }) => {
    const desk = await place.joined('desk', { targetConsent: true })
    const { id } = await desk.api['task.create']({
      // If the guard failed, the proxy setting would send the request only to the server of this test.
      spec: {
        name: 'x',
        request: { url: 'http://192.0.2.1/' },
        load: { rate: 1, duration: '1s' },
        transport: { proxy: place.url },
      },
    })
    const { runId } = await desk.api['task.start']({ id })
    const view = await until('the run has ended', async () => {
      const { run } = await desk.api['run.get']({ id: runId })
      return run.endedAt !== null && run
    })
    expect(view.status).toBe('failed')
    expect((await desk.api['task.get']({ id })).reason).toContain('192.0.2.1 is a public host')
  })
})

describe.concurrent('cluster settings', () => {
  test('are applied at the next start; cluster.changeOver leaves the cluster and keeps listeners and a recording', async ({
    place,
  }) => {
    const dataDir = await place.newFolder()
    const first = await place.openChangeable(dataDir)
    await first.api['settings.set'](place.settings(redis.url))
    await first.api['task.create']({ spec: place.spec({ rate: 1, duration: '1s' }) })
    expect((await first.api['cluster.get']({})).mode).toBe('local')
    await place.leave(first)

    const second = await place.openChangeable(dataDir)
    const modes: string[] = []
    second.on('cluster:changed', ({ mode }) => modes.push(mode))
    expect(await second.api['cluster.get']({})).toMatchObject({
      mode: 'redis',
      address: redis.url,
      namespace: place.namespace,
    })
    expect(await second.api['task.list']({})).toHaveLength(1)
    await until('the event for the cluster arrives', async () => modes.includes('redis'))
    await second.api['settings.set']({ cluster: { mode: 'local' } })
    const recording = await second.api['record.read']({ text: '{}' })
    await second.api['cluster.changeOver']({})
    expect(await second.api['record.get']({})).toEqual(recording)
    expect((await second.api['cluster.get']({})).mode).toBe('local')
    expect(await second.api['task.list']({})).toHaveLength(1)
    await until('the event for the single machine arrives', async () => modes.at(-1) === 'local')
    expect(second.address).toBeNull()
  })

  test('get a new secret together with their cluster, which keeps its tasks, unless another node runs', async ({
    place,
  }) => {
    const [dataDir, secret] = [await place.newFolder(), 'a new secret of the cluster']
    const app = await place.openChangeable(dataDir)
    await app.api['settings.set'](place.settings(redis.url))
    await app.api['cluster.changeOver']({})
    const other = await place.joined('other')
    const { id } = await other.api['task.create']({ spec: place.spec({ rate: 1, duration: '1s' }) })
    await expect(app.api['cluster.changeOver']({ secret })).rejects.toThrow('These nodes are running: other')
    expect(await app.api['cluster.get']({})).toMatchObject({ mode: 'redis', connected: true })
    await place.leave(other)
    await app.api['cluster.changeOver']({ secret })
    await place.leave(app)

    const { api } = await place.openChangeable(dataDir)
    expect([(await api['cluster.get']({})).mode, (await api['task.get']({ id })).id]).toEqual(['redis', id])
    expect(await api['settings.testRedis']({ secret })).toContainEqual(
      expect.objectContaining({ step: 'secret', state: 'ok' }),
    )
    await expect(place.joined('old')).rejects.toThrow('another secret')
  })

  test('keep tasks, history, baselines and share links on joining and leaving, with another master', async ({
    place,
  }) => {
    const other = await place.joined('other')
    await until('the other app leads', async () => (await other.api['cluster.get']({})).master?.name === 'other')
    const app = await place.openChangeable(await place.newFolder())
    const { api } = app
    const spec = place.spec({ rate: 50, requests: 10 })
    const run = async (by: App, id: string): Promise<string> => {
      const { runId } = await by.api['task.start']({ id })
      await until('the run is stored', () => by.api['run.export']({ id: runId }).catch(() => false))
      await isOver(by, runId)
      return runId
    }
    const { id } = await api['task.create']({ spec })
    const first = await run(app, id)
    await api['run.setBaseline']({ id: first })
    await api['share.create']({ ids: [first] })
    await api['settings.set'](place.settings(redis.url))
    await api['cluster.changeOver']({})
    expect(await api['task.list']({})).toMatchObject([{ task: { id }, recent: [{ runId: first }] }])
    expect(await other.api['task.list']({})).toEqual([])

    const second = await run(app, id)
    await api['run.annotate']({ id: second, note: 'two nodes' })
    await api['share.create']({ ids: [first, second] })
    const made = await api['task.create']({ spec })
    const read = async (): Promise<unknown> => ({
      tasks: (await api['task.list']({})).map(({ task, recent }) => `${task.id} ${recent.length}`).sort(),
      runs: (await api['run.list']({})).map(({ note, baseline }) => note ?? baseline),
      shares: (await api['share.list']({})).map(({ ids }) => ids),
      comparison: await api['run.compare']({ ids: [first, second] }),
      trend: await api['run.trend']({ taskId: id }),
    })
    const joined = await read()
    expect(joined).toMatchObject({
      tasks: [`${id} 2`, `${made.id} 0`],
      runs: ['two nodes', true],
      shares: [[first, second], [first]],
    })
    await api['settings.set']({ cluster: { mode: 'local' } })
    await api['cluster.changeOver']({})
    expect(await read()).toEqual(joined)

    await other.api['run.import']({ text: JSON.stringify(await api['run.export']({ id: first })) })
    expect(await other.api['run.list']({})).toHaveLength(2)
  })

  test('leave own tasks and results readable while Redis is down', async ({ place, onTestFinished }) => {
    const failing = await startRedis()
    onTestFinished(() => failing.stop())
    const sources = { flags: { redis: failing.url }, env: {}, file: {} }
    const { api } = await place.openChangeable(await place.newFolder(), { sources })
    const { id } = await api['task.create']({ spec: place.spec({ rate: 10, duration: '1s' }) })
    const { runId } = await api['task.start']({ id })
    const { summary } = await until('the run is stored', () =>
      api['run.export']({ id: runId }).catch(() => false as const),
    )
    await api['share.create']({ ids: [runId] })
    await failing.crash()
    expect((await api['run.points']({ id: runId })).points).toEqual(summary.points)
    expect(await api['task.get']({ id })).toMatchObject({ status: 'finished', runId })
    expect(await api['task.list']({})).toMatchObject([{ task: { status: 'finished' }, recent: [{ runId }] }])
  })

  test('start only one node if they are applied twice at the same time', async ({ place }) => {
    const app = await place.openChangeable(await place.newFolder())
    await app.api['settings.set'](place.settings(redis.url))
    await Promise.all([app.api['cluster.changeOver']({}), app.api['cluster.changeOver']({})])
    await until('there is a master', async () => (await app.api['cluster.get']({})).master !== null)
    expect(await app.api['node.list']({})).toHaveLength(1)
  })

  test('have no effect when the cluster cannot be joined or a run is in progress', async ({ place }) => {
    const app = await place.openChangeable(await place.newFolder())
    await app.api['settings.set'](place.settings(`redis://127.0.0.1:${place.silent.port}`))
    await expect(app.api['cluster.changeOver']({})).rejects.toMatchObject({ code: 'cannot-start' })
    const { id } = await app.api['task.create']({ spec: place.spec({ rate: 100, duration: '1h' }) })
    await app.api['settings.set'](place.settings(redis.url))
    await app.api['task.start']({ id })
    await expect(app.api['cluster.changeOver']({})).rejects.toMatchObject({
      code: 'conflict',
      message: 'A run has not ended yet.',
    })
    await app.api['task.stop']({ id })
    await until('the task has stopped', async () => (await app.api['task.get']({ id })).status === 'finished')
    await until('the change is accepted', async () => app.api['cluster.changeOver']({}).then(() => true))
    expect((await app.api['cluster.get']({})).mode).toBe('redis')
  })

  test('are applied although another app in the same data folder has a run in progress', async ({ place }) => {
    const dataDir = await place.newFolder()
    const [app, other] = [await place.openChangeable(dataDir), await place.openChangeable(dataDir)]
    const { id } = await other.api['task.create']({ spec: place.spec({ rate: 10, duration: '60s' }) })
    const { runId } = await other.api['task.start']({ id })
    await until('the run is stored', async () => (await app.api['run.list']({})).some((run) => run.id === runId))
    await app.api['settings.set'](place.settings(redis.url))
    await app.api['cluster.changeOver']({})
    expect((await app.api['cluster.get']({})).mode).toBe('redis')
    expect(await other.api['run.list']({ live: true })).toMatchObject([{ id: runId, endedAt: null }])
  })

  test('of an unreachable cluster start the app on its own, with a notice', async ({ place }) => {
    const dataDir = await place.newFolder()
    const first = await place.openChangeable(dataDir)
    await first.api['settings.set'](place.settings(`redis://127.0.0.1:${place.silent.port}`))
    await place.leave(first)
    const second = await place.openChangeable(dataDir)
    const notices: string[] = []
    second.on('notice', ({ sentence }) => notices.push(String(sentence.params['text'])))
    expect(notices).toEqual([
      expect.stringMatching(/refuses the connection\. .* Until this is fixed, this machine works alone\.$/),
    ])
    expect((await second.api['cluster.get']({})).mode).toBe('local')
  })

  test('of an unreachable cluster are applied when Redis is available later, if the process waits for it', async ({
    place,
  }) => {
    const [dataDir, { port }] = [await place.newFolder(), place.silent]
    const first = await place.openChangeable(dataDir)
    await first.api['settings.set'](place.settings(`redis://127.0.0.1:${port}`))
    await place.leave(first)
    const [ending, messages] = [new AbortController(), [] as string[]]
    const second = await place.openChangeable(dataDir, {
      patience: { until: ending.signal, notify: (text) => messages.push(english(text)) },
    })
    expect(second.address).toBeNull()
    await place.silent.release()
    const late = await startRedis({ port: String(port) })
    await until('the app has joined', async () => messages.length > 0)
    expect(messages).toEqual([`Joined the cluster at redis://127.0.0.1:${port}.`])
    expect((await second.api['cluster.get']({})).mode).toBe('redis')
    ending.abort()
    await place.leave(second)
    await late.stop()
  })

  test('are overridden by flags', async ({ place }) => {
    const dataDir = await place.newFolder()
    const away = { flags: { redis: `redis://127.0.0.1:${place.silent.port}` }, env: {}, file: {} }
    await expect(place.openChangeable(dataDir, { sources: away })).rejects.toMatchObject({ code: 'cannot-start' })
    const alone = await place.openChangeable(dataDir, { sources: away, mayStartAlone: true })
    expect((await alone.api['cluster.get']({})).mode).toBe('local')
    await place.leave(alone)
    const app = await place.openChangeable(dataDir, {
      sources: { flags: { redis: redis.url, namespace: place.namespace }, env: {}, file: {} },
    })
    await expect(app.api['cluster.changeOver']({})).rejects.toMatchObject({ code: 'conflict' })
    expect((await app.api['cluster.get']({})).namespace).toBe(place.namespace)
  })

  test('name the limits and hosts that flags have set, and the login that a worker needs', async ({ place }) => {
    const flags = { maxRate: '5', allowHosts: ['a.example'], redis: redis.url, namespace: place.namespace }
    const env = { STAMPEDE_MAX_DURATION: '1m', STAMPEDE_REDIS_USERNAME: 'default' }
    const { api } = await place.openChangeable(await place.newFolder(), { sources: { flags, env, file: {} } })
    expect((await api['settings.set']({ limits: { maxRate: 40 } })).given).toEqual({
      maxRate: { value: 5, by: '--max-rate' },
      maxDurationMs: { value: 60_000, by: 'STAMPEDE_MAX_DURATION' },
      allowedHosts: { value: ['a.example'], by: '--allow-host' },
    })
    expect((await api['cluster.get']({})).joinVariables).toEqual(['STAMPEDE_REDIS_USERNAME'])
  })

  test('change the limits of this node at once', async ({ place }) => {
    const app = await place.openChangeable(await place.newFolder())
    const limit = async (): Promise<number | null | undefined> =>
      (await app.api['node.list']({})).find(({ isThis }) => isThis)?.info.maxRate
    expect(await until('the node is listed', async () => (await app.api['node.list']({})).length === 1)).toBe(true)
    expect(await limit()).toBeNull()
    await app.api['settings.set']({ limits: { maxRate: 70 } })
    await until('the node has the new limit', async () => (await limit()) === 70)
  })
})
