import { createServer, type ServerResponse } from 'node:http'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { createApp } from '../../../src/main/app/app.ts'
import type { RunView } from '../../../src/shared/results/run.ts'
import { runCli, startCli } from '../../support/cli.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { portOf } from '../../support/closing.ts'
import { entries } from '../../support/entries.ts'

/** An open app, while other processes and other callers use the same tasks. */

const WAIT = { timeout: 60_000, interval: 100 }

/** Opens an app, and a target that holds back its responses to `/setup`. */
async function openApp() {
  const folder = temporaryFolder()
  const paths: string[] = []
  const setup = Promise.withResolvers<ServerResponse>()
  const server = createServer(({ url = '' }, response) => {
    paths.push(url)
    if (url === '/setup') setup.resolve(response)
    else response.end()
  })
  const url = `http://127.0.0.1:${await portOf(server)}`
  const app = await createApp({ entries, dataDir: folder.path, stays: true })
  onTestFinished(async () => {
    server.close().closeAllConnections()
    await app.close()
    folder.remove()
  })
  const views: RunView[] = []
  app.on('run:changed', (view) => views.push(view))
  return { app, api: app.api, dataDir: folder.path, url, paths, views, setup: setup.promise }
}

describe('a run of the command line', () => {
  test('appears in the app with its figures and points, and can be stopped there', async () => {
    const { app, api, dataDir, url, views, paths } = await openApp()
    const [seconds, tasks]: [number[], string[]] = [[], []]
    app.on('run:point', ({ point }) => seconds.push(point.atMs))
    app.on('task:changed', ({ id }) => tasks.push(id))
    const command = startCli(['run', url, '-r', '10', '-d', '60s', '--auth', 'bearer'], {
      dataDir,
      env: { STAMPEDE_AUTH_SECRET: 'hunter2' },
    })
    const { run } = await vi.waitUntil(() => views.find(({ totals }) => totals.completed > 0), WAIT)
    expect(tasks).toContain(run.taskId)
    expect(await api['run.get']({ id: run.id })).toMatchObject({
      run: { status: 'running' },
      recent: { targetRate: 10 },
      inOtherProcess: true,
    })
    await api['task.stop']({ id: run.taskId })
    await command.ended
    const ended = await vi.waitUntil(() => views.find((view) => view.run.endedAt !== null), WAIT)
    expect(ended.totals.completed).toBe(paths.length)
    expect(seconds).toEqual((await api['run.summary']({ id: run.id })).points.map(({ atMs }) => atMs))
    expect(JSON.stringify(views)).not.toContain('hunter2')
  })

  test('shows its scenarios, and ends as aborted when the command is killed', async () => {
    const { api, dataDir, url, views } = await openApp()
    const scenario = (duration: string) => ({ load: { rate: 5, duration }, request: { url } })
    const file = join(dataDir, 'task.json')
    writeFileSync(file, JSON.stringify({ scenarios: { short: scenario('1s'), long: scenario('60s') } }))
    const command = startCli(['run', file], { dataDir })
    const { run, scenarios } = await vi.waitUntil(
      () => views.find((view) => view.scenarios?.[0]?.status === 'finished'),
      WAIT,
    )
    expect(scenarios).toMatchObject([
      { name: 'short', totals: { completed: 5 } },
      { name: 'long', status: 'running' },
    ])
    command.child.kill('SIGKILL')
    await vi.waitUntil(() => views.at(-1)?.run.status === 'aborted', WAIT)
    expect((await api['task.get']({ id: run.taskId })).status).toBe('aborted')
  })

  test('against the demo target can be repeated in the app', async () => {
    const { api, dataDir } = await openApp()
    await runCli(['demo', '-c', '1', '-n', '1'], { dataDir })
    const { runId } = await api['task.start']({ id: (await api['task.list']({}))[0]!.task.id })
    const { statusCodes } = await vi.waitFor(() => api['run.summary']({ id: runId }), WAIT)
    expect(Object.values(statusCodes)).toEqual([1])
  })
})

test('settings and environments that another console has changed are announced', async () => {
  const { app, dataDir } = await openApp()
  const other = await createApp({ entries, dataDir })
  const events = ['settings:changed', 'environment:changed'] as const
  const noticed = events.map((event) => new Promise((resolve) => app.on(event, resolve)))
  await other.api['settings.set']({ theme: 'dark' })
  await other.api['environment.save']({ environment: { name: 'qa' } })
  expect(await Promise.all(noticed).finally(() => other.close())).toEqual([{}, {}])
})

test('a limit that another console has set applies', async () => {
  const { app, api, dataDir, url, paths } = await openApp()
  const other = await createApp({ entries, dataDir })
  const noticed = new Promise((resolve) => app.on('task:changed', resolve))
  await other.api['settings.set']({ limits: { maxRate: 2 } })
  const { id } = await other.api['task.create']({ spec: { request: { url }, load: { users: 1, duration: '1s' } } })
  await Promise.all([other.close(), noticed])
  const { runId } = await api['task.start']({ id })
  await vi.waitFor(() => api['run.summary']({ id: runId }), WAIT)
  expect(paths.length).toBeLessThanOrEqual(3)
})

test.each([
  ['task.stop', 'was stopped', 'old'],
  ['run.stopAll', 'was stopped', 'old'],
  ['task.update', 'was changed', 'new'],
] as const)('%s during the setup prevents the load, and a second start is refused', async (command, reason, name) => {
  const { api, url, paths, setup } = await openApp()
  const step = (path: string) => ({ name: path, request: { url: `${url}/${path}` } })
  const steps = [{ ...step('setup'), once: 'setup' }, step('load'), { ...step('teardown'), once: 'teardown' }]
  const spec = { name: 'old', load: { rate: 5, duration: '1s' }, steps }
  const { id } = await api['task.create']({ spec })
  const start = api['task.start']({ id })
  const response = await setup
  await expect(api['task.start']({ id })).rejects.toThrow('is already starting')
  const inputs = { 'task.stop': { id }, 'run.stopAll': {}, 'task.update': { id, spec: { ...spec, name: 'new' } } }
  await api[command](inputs[command] as never)
  response.end()
  await expect(start).rejects.toThrow(reason)
  expect(paths).toEqual(['/setup', '/teardown'])
  expect(await api['task.get']({ id })).toMatchObject({ status: 'draft', spec: { name } })
})

test('a capacity search that is stopped during a setup ends as stopped, not as failed', async () => {
  const { api, url, setup } = await openApp()
  const steps = [
    { name: 'setup', once: 'setup', request: { url: `${url}/setup` } },
    { name: 'load', request: { url } },
  ]
  const { id } = await api['task.create']({ spec: { load: { rate: 5, duration: '1s' }, steps } })
  await api['capacity.start']({ id })
  const response = await setup
  await api['run.stopAll']({})
  response.end()
  await expect.poll(async () => (await api['capacity.list']({}))[0]?.status, WAIT).toBe('stopped')
})

test('an app names a damaged run that a list has met, without waiting for a run', async () => {
  const { app, api, dataDir, url } = await openApp()
  await runCli(['run', url, '-c', '1', '-n', '1'], { dataDir })
  const [{ id }] = await api['run.list']({})
  const notices: string[] = []
  app.on('notice', ({ sentence }) => notices.push(JSON.stringify(sentence)))
  using database = new DatabaseSync(join(dataDir, 'stampede.db'), { timeout: 60_000 })
  database.exec("UPDATE runs SET run = ' ' || substr(run, 2)")
  expect(await api['run.list']({})).toEqual([])
  await vi.waitFor(() => expect(notices).toEqual([expect.stringContaining(`Run ${id} is damaged`)]), WAIT)
})
