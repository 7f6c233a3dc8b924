import { describe, test } from 'vitest'
import { createApp } from '../../../src/main/app/app.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import { entries, PATIENT } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { startSlotServer } from '../../support/slot-server.ts'

const rows = (count, mode) => ({
  csv: 'a.csv',
  mode,
  content: `id\n${Array.from({ length: count }, (_, i) => i + 1).join('\n')}`,
})
const duration = '5s'
/** A busy machine slows down the server too. Without this threshold, users who wait for it fail their level. */
const MAY_WAIT = 'p95<1m'

/** An app, and a server without a limit. */
async function open({ onTestFinished }, options = {}) {
  const [folder, server] = [temporaryFolder(), await startSlotServer(1000, 5)]
  const app = await createApp({ dataDir: folder.path, entries, allowSaturated: true, ...options })
  onTestFinished(async () => {
    await app.close()
    server[Symbol.dispose]()
    folder.remove()
  })
  async function search(spec, input = {}) {
    const ended = new Promise((resolve) =>
      app.on('capacity:changed', (view) => view.status !== 'running' && resolve(view)),
    )
    const { id } = await app.api['task.create']({ spec: { transport: { timeout: PATIENT }, ...spec } })
    await app.api['capacity.start']({ id, holdMs: 1000, ...input })
    const view = await ended
    return { ...view, text: translate('en', view.sentence) }
  }
  const step = (name, query = '', more = {}) => ({ name, request: { url: `${server.url}/${name}?${query}` }, ...more })
  const seen = (name) => server.seen.filter((url) => url.startsWith(`/${name}`))
  const visit = [
    step('login', '{{accounts.id}}', { once: 'user' }),
    step('list', '', { thinkTime: '200ms' }),
    step('item'),
  ]
  return { api: app.api, url: server.url, search, step, seen, visit }
}

describe.concurrent('a capacity search', { timeout: 180_000 }, () => {
  test('raises the users of all scenarios with one setup and one login each, until the accounts run out', async (t) => {
    const { api, search, step, seen, visit } = await open(t)
    const stages = [step('setup', '', { once: 'setup' }), step('teardown', '', { once: 'teardown' })]
    const view = await search({
      data: { accounts: rows(30, 'user') },
      scenarios: {
        browse: { load: { users: 7, duration }, steps: [...stages, ...visit], thresholds: ['login: p95<1m'] },
        write: { load: { users: 3, duration }, steps: visit, thresholds: ['item: succeeded>=600/h'] },
      },
    })
    t.expect(view.text).toMatch(
      /at least 30 users .*"item" per hour\), 3 times the planned load. "accounts" has no accounts for more/,
    )
    t.expect(view.bounds).toEqual({ holds: 30, failsAt: null, limitedBy: 'accounts' })
    // The users log in while a level settles, unless the machine stalls.
    const logins = view.holds.at(-1).thresholds.find(({ expression }) => expression.startsWith('login'))
    t.expect(view.notes).toMatchObject([
      { key: 'capacity.note.leftOut', params: { thresholds: 'item: succeeded>=600/h' } },
      ...(logins.value === null ? [{ key: 'capacity.note.unmeasured' }] : []),
    ])
    t.expect([
      seen('setup').length,
      seen('login').length,
      new Set(seen('login')).size,
      seen('teardown').length,
    ]).toEqual([1, 30, 30, 1])
    const id = view.holds.at(-1).runId
    const level = await api['run.summary']({ id })
    t.expect(level.scenarios.map(({ run }) => run.users)).toEqual([21, 9])
    t.expect(level.points.at(-1).atMs).toBe(level.run.durationMs)
    t.expect(await api['run.import']({ text: JSON.stringify(await api['run.export']({ id })) })).toEqual({
      id,
      known: true,
    })
    t.expect(await api['run.list']({})).toHaveLength(view.holds.length)
    t.expect(await api['task.list']({})).toHaveLength(1)
    t.expect(await api['capacity.list']({})).toMatchObject([{ id: view.id, status: 'finished' }])
  })

  test.for(['rate', 'users'])('by %s uses no unique row twice, and says that they ran out', async (by, t) => {
    const { search, step, seen } = await open(t)
    const steps = [step('register', '{{ids.id}}', { thinkTime: '200ms' })]
    const view = await search(
      { load: { rate: 40, duration }, data: { ids: rows(500, 'unique') }, steps, thresholds: ['rate>=0%', MAY_WAIT] },
      { by },
    )
    t.expect(view).toMatchObject({ status: 'finished', bounds: { failsAt: null, limitedBy: 'rows' } })
    t.expect([seen('register').length, new Set(seen('register')).size]).toEqual([500, 500])
  })

  test('searches by users if they have accounts', async (t) => {
    const { search, visit } = await open(t)
    const view = await search({
      load: { users: 3, duration },
      data: { accounts: rows(3, 'user') },
      steps: visit,
      thresholds: [MAY_WAIT],
    })
    t.expect(view).toMatchObject({ by: 'users', status: 'finished', bounds: { holds: 3, limitedBy: 'accounts' } })
  })

  test('lets the last visits finish, and is deleted with its last level', async (t) => {
    const { api, search, step, seen } = await open(t)
    const steps = [step('create', '', { thinkTime: '6s' }), step('delete')]
    const view = await search(
      { load: { users: 3, duration }, steps, thresholds: ['p95<1m'] },
      { by: 'users', ceiling: 3 },
    )
    t.expect([view.status, seen('delete').length]).toEqual(['finished', seen('create').length])
    await Promise.all(view.holds.map(({ runId: id }) => api['run.delete']({ id })))
    t.expect(await api['capacity.list']({})).toEqual([])
  })

  test('that was killed leaves no task in the list', async (t) => {
    const { api, url } = await open(t)
    await api['task.create']({
      spec: { request: { url }, load: { rate: 1, duration }, tags: { capacity_search: 'levels' } },
    })
    t.expect(await api['task.list']({})).toEqual([])
  })

  test('names a pool as its own limit, and refuses a rate at which users would share accounts', async (t) => {
    const { search, visit } = await open(t)
    const task = { data: { accounts: rows(3, 'user') }, steps: visit }
    await t.expect(search({ ...task, load: { users: 3, duration } }, { by: 'rate' })).rejects.toThrow('--by users')
    const view = await search({
      ...task,
      load: { rate: 10, userPool: 3, duration },
      thresholds: ['rate>=0%', 'dropped<1'],
    })
    t.expect(view.bounds).toMatchObject({ failsAt: null, limitedBy: 'pool' })
    t.expect(view.text).toMatch(/at least .* The pool of virtual users is the limit/)
  })

  test('does not blame the target if a script runs out of accounts', async (t) => {
    const { search, url } = await open(t)
    const text = `import http from 'k6/http'
      import { sleep } from 'k6'
      const accounts = [{ id: 1 }, { id: 2 }]
      export default function () { sleep(0.02); http.get('${url}/' + accounts[__VU - 1].id) }`
    const task = { load: { users: 2, duration }, script: { file: 'a.js', modules: { 'a.js': text } } }
    t.expect((await search(task, { by: 'users', ceiling: 3 })).bounds).toEqual({
      holds: 2,
      failsAt: null,
      limitedBy: 'script',
    })
  })

  test('runs alone, keeps its load to itself, and ends when its run is stopped', async (t) => {
    const { api, search, step } = await open(t)
    const ended = search({ load: { rate: 100, duration }, request: step('list').request, thresholds: ['rate>=0%'] })
    const bounds = async () => (await api['capacity.list']({}))[0]?.bounds.holds ?? 0
    await t.expect.poll(bounds, { timeout: 90_000 }).toBeGreaterThan(0)
    const [{ taskId: id }] = await api['run.list']({ live: true })
    await t.expect(api['capacity.start']({ id })).rejects.toMatchObject({ code: 'conflict' })
    await t.expect(api['task.setRate']({ id, rate: 1 })).rejects.toThrow('capacity search')
    await api['task.stop']({ id })
    t.expect(await ended).toMatchObject({ status: 'stopped', sentence: { key: 'capacity.stopped' } })
  })
})
