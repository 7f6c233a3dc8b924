import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { createApp, type App } from '../../../src/main/app/app.ts'
import { readRunMetrics } from '../../../src/main/api/http/metrics.ts'
import { runCommands } from '../../../src/main/api/run-commands.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import { BUNDLE_SCHEMA } from '../../../src/shared/result-files/run-bundle.ts'
import { openRunOf, pointOf, specOf, summaryOf } from '../../contract/fixtures.ts'
import { entries } from '../../support/entries.ts'
import { until } from '../../support/until.ts'

let server: Server
let here: App
let elsewhere: App
let written: string
let runId: string

beforeAll(async () => {
  server = createServer((_request, response) => void response.end('ok'))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  here = await createApp({ entries, memoryStore: true })
  elsewhere = await createApp({ entries, memoryStore: true })
  const { id } = await here.api['task.create']({
    spec: {
      name: 'orders',
      request: {
        url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
        headers: { authorization: 'Bearer {{env.TOKEN}}' },
      },
      env: { TOKEN: 's3cret' },
      load: { rate: 20, duration: '1s' },
      tags: { git: '8f21c' },
    },
  })
  const ended = new Promise<void>(
    (resolve) =>
      void here.on('run:changed', ({ run }) => {
        if (run.endedAt !== null) resolve()
      }),
  )
  runId = (await here.api['task.start']({ id })).runId
  await ended
  await until('the stored summary', () =>
    here.api['run.export']({ id: runId }).then(
      () => true,
      () => false,
    ),
  )
  written = JSON.stringify(await here.api['run.export']({ id: runId }))
})
afterAll(async () => {
  await Promise.all([here.close(), elsewhere.close()])
  server.closeAllConnections()
  server.close()
})

describe('run export and import', () => {
  test('imports the same run on another machine, and only once', async () => {
    expect(await elsewhere.api['run.import']({ text: written })).toEqual({ id: runId, known: false })
    expect(await elsewhere.api['run.import']({ text: written })).toEqual({ id: runId, known: true })
    const [mine, theirs] = await Promise.all([
      here.api['run.summary']({ id: runId }),
      elsewhere.api['run.summary']({ id: runId }),
    ])
    expect(theirs).toEqual(mine)
    expect((await elsewhere.api['run.list']({})).map(({ id, tags }) => ({ id, tags }))).toEqual([
      { id: runId, tags: { git: '8f21c' } },
    ])
    expect((await elsewhere.api['run.points']({ id: runId })).points).toEqual(
      (await here.api['run.points']({ id: runId })).points,
    )
  })

  test('exports no secrets', () => {
    expect(written).not.toContain('s3cret')
  })

  test.each([
    ['text that is not JSON', 'not a run'],
    ['a document of another kind', '{"schema":"stampede.task/1"}'],
    ['an empty text', ''],
    ['a run without a summary', JSON.stringify({ schema: BUNDLE_SCHEMA, run: {} })],
  ])('refuses to import %s', async (_, text) => {
    await expect(elsewhere.api['run.import']({ text })).rejects.toMatchObject({ code: 'bad-input' })
  })

  test('refuses invalid figures and an invalid task, and ignores a __proto__ key', async () => {
    const bundle = JSON.parse(written) as { run: object; summary: { points: object[] } }
    const changed = (change: object): string => JSON.stringify({ ...bundle, ...change })
    await expect(
      elsewhere.api['run.import']({
        text: changed({ summary: { ...bundle.summary, points: [{ ...bundle.summary.points[0], p99: '<b>1</b>' }] } }),
      }),
    ).rejects.toMatchObject({ code: 'bad-input' })
    await expect(
      elsewhere.api['run.import']({
        text: changed({ run: { ...bundle.run, spec: { request: { url: 'javascript:1' } } } }),
      }),
    ).rejects.toMatchObject({ code: 'bad-input' })
    await expect(
      elsewhere.api['run.import']({ text: written.replace('"tags":{', '"tags":{"__proto__":"x",') }),
    ).resolves.toMatchObject({ known: true })
  })
})

describe('points of a long run in progress', () => {
  /** The cluster keeps the seconds from 101 on, the store has the first 150. */
  const points = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, index) => pointOf((from + index) * 1000))
  const pageOf = (all: ReturnType<typeof points>, afterMs: number, limit?: number) =>
    all.filter(({ atMs }) => atMs > afterMs).slice(0, limit)
  const read: number[] = []
  const live = {
    points: async (_: string, afterMs: number, limit?: number) => {
      const page = pageOf(points(101, 200), afterMs, limit)
      read.push(page.length)
      return { points: page, events: [] }
    },
  }
  const tasks = {
    writtenPoints: async (_: string, { afterMs, limit }: { afterMs: number; limit: number }) =>
      JSON.stringify(pageOf(points(1, 150), afterMs, limit)),
  }
  const api = runCommands({ live, tasks } as never, {} as never)

  test.each([
    ['old', 20_000, [21, 22, 23]],
    ['new', 197_000, [198, 199, 200]],
    ['both old and new', 99_000, [100, 101, 102]],
  ])('are read in pages, without reading beyond the page: %s seconds', async (_, afterMs, seconds) => {
    read.length = 0
    const page = await api['run.points']({ id: 'run', afterMs, limit: 3 })
    expect(page.points.map(({ atMs }) => atMs / 1000)).toEqual(seconds)
    expect(read).toEqual([3])
  })
})

test('a run that was stopped before any node started it is shown as aborted', async () => {
  const task = { id: 't', spec: specOf(), status: 'aborted', runId: 'r', reason: 'It was stopped.', updatedAt: 5000 }
  const none = async (): Promise<null> => null
  const parts = {
    tasks: { run: none, summaryWithoutPoints: none, tasks: async () => [task], whole: async (spec: object) => spec },
    live: { view: () => null, summary: () => null },
  } as unknown as Parameters<typeof runCommands>[0]
  expect(await runCommands(parts, {} as never)['run.get']({ id: 'r' })).toMatchObject({
    run: { status: 'aborted', endedAt: 5000 },
    sentence: { text: 'Nothing was sent. It was stopped.' },
    pending: null,
  })
})

test('the last run of a task is unknown after it has been deleted', async () => {
  const task = { id: 't', spec: specOf(), status: 'finished', runId: 'r', reason: null, updatedAt: 5000 }
  const none = async (): Promise<null> => null
  const parts = {
    tasks: { run: none, tasks: async () => [task], whole: async (spec: object) => spec },
    live: { view: () => null, summary: () => null },
  } as unknown as Parameters<typeof runCommands>[0]
  await expect(runCommands(parts, {} as never)['run.get']({ id: 'r' })).rejects.toMatchObject({ code: 'not-found' })
})

test('the oldest of many runs can be opened', async () => {
  const tasks = openSqliteTaskStore(':memory:')
  onTestFinished(() => tasks.close())
  const { id: taskId } = await tasks.create(specOf())
  for (let run = 0; run <= 1000; run++) await tasks.keepRun(openRunOf(`r${run}`, taskId), summaryOf(`r${run}`, taskId))
  const live = { view: () => null, summary: () => null }
  const api = runCommands({ tasks, live } as unknown as Parameters<typeof runCommands>[0], {} as never)
  expect((await api['run.get']({ id: 'r0' })).run.id).toBe('r0')
})

test('/metrics shows a run in progress, however many runs have started since', async () => {
  const app = await createApp({ entries, memoryStore: true })
  onTestFinished(() => app.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const { id } = await app.api['task.create']({
    spec: { name: 'soak', request: { url }, load: { rate: 1, duration: '1h' } },
  })
  const soak = (await app.api['task.start']({ id })).runId
  await until('the run', async () => (await app.api['run.list']({}))[0]?.status === 'running')
  const bundle = JSON.parse(written)
  for (let index = 1; index <= 60; index++) {
    const [newer, startedAt] = [`newer-${index}`, Date.now() + index]
    const run = { ...bundle.run, id: newer, startedAt, endedAt: startedAt + 1 }
    const summary = {
      ...bundle.summary,
      run: { ...bundle.summary.run, id: newer, startedAt: new Date(startedAt).toISOString() },
    }
    await app.api['run.import']({ text: JSON.stringify({ ...bundle, run, summary }) })
  }
  expect((await readRunMetrics(app.api)).split(`stampede_in_flight{run="${soak}"`)).toHaveLength(2)
  expect((await app.api['run.list']({ live: true })).map((run) => run.id)).toEqual([soak])
})

describe('the summary of a long run', () => {
  const points = Array.from({ length: 4500 }, (_, i) => ({
    ...pointOf((i + 1) * 1000),
    steps: [{ name: 'x'.repeat(2000) }],
  }))

  async function summaryAfter(durationMs: number) {
    const tasks = openSqliteTaskStore(':memory:')
    onTestFinished(() => tasks.close())
    await tasks.openRun(openRunOf('long', 'task'))
    await tasks.appendPoints('long', points, [])
    const ended = summaryOf('long', 'task')
    await tasks.closeRun('long', { ...ended, run: { ...ended.run, durationMs } })
    const live = { summary: () => ({ ...ended, points: points.slice(-100) }) }
    return runCommands({ tasks, live }, {})['run.summary']({ id: 'long' })
  }

  test('has the first points too, which the cluster state no longer has', async () => {
    expect((await summaryAfter(4_500_000)).points).toEqual(points)
  })

  test('leaves out the steps of each second if they would not fit into memory', async () => {
    const summary = await summaryAfter(7 * 86_400_000)
    expect(summary.points.map(({ atMs }) => atMs)).toEqual(points.map(({ atMs }) => atMs))
    expect(summary.points[0]).not.toHaveProperty('steps')
  })
})
