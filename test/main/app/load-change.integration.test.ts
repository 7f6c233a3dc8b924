import { once } from 'node:events'
import { createServer } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { createApp } from '../../../src/main/app/app.ts'
import { startAccountSite } from '../../support/account-site.ts'
import { entries, PATIENT } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { until } from '../../support/until.ts'

const duration = '10m'
const upTo = (n) => Array.from({ length: n }, (_, i) => i + 1)

/** Starts a task on two threads. */
async function start(spec, limits = {}) {
  const folder = temporaryFolder()
  const app = await createApp({ entries, dataDir: folder.path, allowSaturated: true, stays: true })
  onTestFinished(() => app.close().then(() => folder.remove()))
  const { api } = app
  await api['settings.set']({ limits: { threads: 2, ...limits } })
  const { id } = await api['task.create']({ spec: { transport: { timeout: PATIENT }, ...spec } })
  const { runId } = await api['task.start']({ id })
  const view = () => api['run.get']({ id: runId })
  const summary = () =>
    until('the result', async () => (await view()).run.endedAt !== null && api['run.summary']({ id: runId }))
  return {
    api,
    view,
    summary,
    async set(load) {
      await until('the start', async () => (await api['task.list']({}))[0].task.status === 'running')
      await api['task.setLoad']({ id, ...load })
    },
    /** Waits until the engine has passed the time of the change with this number. */
    inForce: (n) =>
      until('the change', async () => {
        const event = (await view()).events.filter(({ kind }) => kind === 'users-changed')[n - 1]
        return event !== undefined && (await api['run.points']({ id: runId, afterMs: event.atMs })).points.length > 0
      }),
    stop: () => api['task.stop']({ id }).then(summary),
  }
}

/** A server that answers only when the test says so. Each user then has exactly one open request. */
async function holdingServer() {
  const [held, paths] = [[], []]
  let isOpen = false
  const server = createServer((request, response) => {
    paths.push(request.url.slice(1))
    if (isOpen) response.end()
    else held.push(response)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const answer = () => held.splice(0).forEach((response) => response.end())
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    paths,
    answer,
    holds: (users) => expect.poll(() => held.length).toBe(users),
    open() {
      isOpen = true
      answer()
    },
  }
}

test('the users of a single URL rise, go to 0 and come back, and use each unique row once', async () => {
  const server = await holdingServer()
  const run = await start({
    load: { users: 3, duration },
    data: { rows: { csv: 'rows.csv', mode: 'unique', content: `n\n${upTo(200).join('\n')}` } },
    request: { url: `${server.url}/{{rows.n}}` },
  })
  await server.holds(3)
  await run.set({ users: 11 })
  await server.holds(11)
  await run.set({ users: 0 })
  await run.inForce(2)
  server.answer()
  await expect.poll(async () => (await run.view()).totals.completed).toBe(11)
  await server.holds(0)
  await run.set({ scale: 2 })
  await server.holds(6)
  server.open()
  expect((await run.summary()).ledger).toMatchObject({ completed: 200, dropped: 0, lost: 0 })
  expect(server.paths.map(Number).sort((a, b) => a - b)).toEqual(upTo(200))
})

test('a factor adds users to all scenarios of a script, each with a __VU of its own and __ITER from 0', async () => {
  const server = await holdingServer()
  const source = `import http from 'k6/http'
    export default () => http.get('${server.url}/' + __VU + '/' + __ITER)`
  const scenario = (load) => ({ load: { ...load, duration }, script: { exec: 'default' } })
  const run = await start({
    script: { file: 'a.js', modules: { 'a.js': source } },
    scenarios: { a: scenario({ users: 3 }), b: scenario({ users: 2 }), c: scenario({ rate: 20, maxInFlight: 2 }) },
  })
  await server.holds(7)
  await run.set({ scale: 3 })
  await server.holds(21)
  server.answer()
  await server.holds(21)
  const byUser = Map.groupBy(server.paths, (path) => path.split('/')[0])
  expect(byUser.size).toBe(21)
  for (const [user, paths] of byUser) expect(paths).toEqual([`${user}/0`, `${user}/1`])
  server.open()
})

test('a run gets the number of threads that the settings have at its start', async () => {
  const server = await holdingServer()
  const run = await start({ load: { users: 4, duration }, request: { url: server.url } }, { threads: 3 })
  await server.holds(4)
  const threads = async () => (await run.api['node.list']({}))[0]?.info.work[0]?.threads
  expect(await until('the report of the node', threads)).toBe(3)
  server.open()
})

test('a node adds users up to its --node-max-in-flight, and the result names that limit', async () => {
  const server = await holdingServer()
  const run = await start({ load: { users: 3, duration }, request: { url: server.url } }, { maxInFlight: 8 })
  await run.set({ users: 50 })
  await run.inForce(1)
  await server.holds(8)
  server.open()
  expect(await run.stop()).toMatchObject({
    verdict: 'not-trustworthy',
    reason: expect.stringContaining('a node allows only 8 of them. Raise its --node-max-in-flight'),
  })
})

test('a factor enlarges a pool, whose new users share no account with another scenario', async () => {
  const site = await startAccountSite()
  const run = await start({
    data: site.accounts(18),
    scenarios: {
      pool: { load: { rate: 20, users: 4, duration }, steps: site.steps('pool', '1ms') },
      fixed: { load: { users: 2, duration }, steps: site.steps('fixed', '200ms') },
    },
  })
  await expect(run.set({ scale: 4 })).rejects.toThrow('need 24 rows')
  await run.set({ scale: 3 })
  await site.untilActive({ pool: 12, fixed: 6 })
  expect([site.faults, site.logins.length]).toEqual([[], 18])
})

test('the result says so if added users had to share accounts', async () => {
  const site = await startAccountSite()
  const run = await start({
    load: { users: 2, duration },
    data: site.accounts(3, { reuse: true }),
    steps: site.steps('page', '50ms'),
  })
  await run.set({ users: 5 })
  await site.untilActive({ page: 5 })
  expect(JSON.stringify((await run.stop()).ending)).toContain('It has 3 rows, and would need 5')
})
