import { expect, test, vi } from 'vitest'
import { guardTargets } from '../../../src/main/api/target-guard.ts'
import { openSqliteTaskStore } from '../../../src/main/backend/sqlite/task-store.ts'
import { tagsWith } from '../../../src/shared/task/load/load-variant.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { openRunOf, specOf } from '../../contract/fixtures.ts'
import { commandsWith } from '../../support/prepared.ts'

const SHOP = {
  name: 'shop',
  scenarios: {
    browse: { load: { rate: 1, duration: '1s' }, request: { url: 'http://h/products' } },
    buy: { load: { rate: 1, duration: '1s', startAfter: '1s' }, request: { url: 'http://h/cart' } },
  },
}

test('task.tryOnce sends the request of the named scenario, or of the first', async () => {
  const tried: string[] = []
  const parts = { tryOnce: async ({ spec }) => void tried.push(spec.request.url) }
  const commands = commandsWith(parts)
  await commands['task.tryOnce']({ spec: SHOP, scenario: 'buy' })
  await commands['task.tryOnce']({ spec: SHOP })
  expect(tried).toEqual(['http://h/cart', 'http://h/products'])
  await expect(commands['task.tryOnce']({ spec: SHOP, scenario: 'sell' })).rejects.toMatchObject({ code: 'bad-input' })
})

test('task.tryOnce sends to a public host that is allowed for this request', async () => {
  const guard = guardTargets(async () => ['93.184.216.34'])
  const commands = commandsWith({ tryOnce: async () => ({ ok: true }) }, (spec, allowed = []) => guard(spec, allowed))
  const spec = { load: { rate: 1, duration: '1s' }, request: { url: 'http://shop.example/' } }
  await expect(commands['task.tryOnce']({ spec })).rejects.toMatchObject({
    code: 'target-not-allowed',
    problems: [{ value: 'shop.example' }],
  })
  expect(await commands['task.tryOnce']({ spec, allow: ['shop.example'] })).toMatchObject({ ok: true })
})

test.for(['task.list', 'task.rows'] as const)('%s follows changes, and has no secrets', async (command) => {
  const store = openSqliteTaskStore(':memory:')
  const { id } = await store.create(specOf({ name: 'first', env: { TOKEN: 's3cret' } }))
  await store.create(specOf({ name: 'never started' }))
  await store.change(id, { type: 'start', runId: 'r' })
  await store.openRun(openRunOf('r', id))
  const commands = commandsWith({ tasks: store })
  for (const name of ['first', 'new name']) {
    const rows = await commands[command]({})
    // Both can have changed in the same millisecond, so their order is not tested here.
    expect(Object.fromEntries(rows.map(({ task, recent }) => [task.spec.name, recent.length]))).toEqual({
      [name]: 1,
      'never started': 0,
    })
    expect(JSON.stringify(rows)).not.toContain('s3cret')
    await store.change(id, { type: 'aborted', reason: null })
    await store.update(id, specOf({ name: 'new name', env: { TOKEN: 's3cret' } }))
  }
  await store.close()
})

test('task.rows has the figures of steps and scenarios instead of them', async () => {
  const tasks = openSqliteTaskStore(':memory:')
  const steps = Array.from({ length: 200 }, (_, i) => ({
    request: { url: `http://h/${i}` },
    ...(i === 0 && { once: 'setup' }),
  }))
  await tasks.create(requireTaskSpec({ name: 'long', load: { users: 2, duration: '1s' }, steps }))
  await tasks.create(requireTaskSpec(SHOP))
  const rows = await commandsWith({ tasks })['task.rows']({})
  expect(Object.fromEntries(rows.map(({ task: { spec } }) => [spec.name, spec]))).toMatchObject({
    long: { steps: 200, mainRequest: { url: 'http://h/1' }, load: { duration: '1s' }, isForCurl: false },
    shop: { scenarios: 2, joinedLoad: { rate: 1, users: 0, durationMs: 2000 } },
  })
  expect(JSON.stringify(rows).length).toBeLessThan(2000)
  await tasks.close()
})

test('task.list marks the runs that got no response', async () => {
  const run = (cause) => ({ ...openRunOf(cause, 't'), verdict: 'no-thresholds', ending: { cause, warnings: [] } })
  const tasks = {
    tasks: async () => [{ id: 't', runId: 'r', spec: specOf() }],
    runs: async () => [run('no-response'), run('no-thresholds')],
  }
  const [row] = await commandsWith({ tasks })['task.list']({})
  expect(row!.recent.map(({ noResponse }) => noResponse)).toEqual([true, undefined])
})

test('a part that an edit has removed comes back with its secret, in its own task only', async () => {
  const tasks = openSqliteTaskStore(':memory:')
  const commands = commandsWith({ tasks })
  const buy = { ...SHOP.scenarios.buy, auth: { type: 'bearer', token: 's3cret' } }
  const whole = { ...SHOP, env: { KEY: 'k3y' }, scenarios: { ...SHOP.scenarios, buy } }
  const { id, spec: shown } = await commands['task.create']({ spec: whole })
  const other = await commands['task.create']({ spec: SHOP })
  const stored = (await tasks.task(id))!.spec
  await commands['task.update']({ id, spec: { ...SHOP, env: shown.env } })
  await commands['task.update']({ id, spec: SHOP })
  await expect(commands['task.update']({ id: other.id, spec: shown })).rejects.toMatchObject({ code: 'bad-input' })
  expect(JSON.stringify(await commands['task.update']({ id, spec: shown }))).not.toMatch(/s3cret|k3y/)
  expect((await tasks.task(id))!.spec).toEqual(stored)
  await tasks.close()
})

const [load, request] = [{ rate: 1, duration: '1s' }, { url: 'http://h/orders' }]
const asRole = (token: string) => ({ request, auth: { type: 'bearer', token } })
const stepsOf = (roles: string[]) => ({ load, steps: roles.map((name) => ({ name, ...asRole(name) })) })
const scenariosOf = (roles: string[]) => ({
  scenarios: Object.fromEntries(roles.map((name) => [name, { load, ...asRole(name) }])),
})

test.each([
  ['scenario', scenariosOf],
  ['step', stepsOf],
  ['step of a scenario', (roles: string[]) => ({ scenarios: { buy: stepsOf(roles) } })],
])('a removed %s comes back with its own secret, not with that of one with the same request', async (_, taskOf) => {
  const tasks = openSqliteTaskStore(':memory:')
  const commands = commandsWith({ tasks })
  const { id, spec: shown } = await commands['task.create']({ spec: taskOf(['viewer', 'admin']) })
  const stored = (await tasks.task(id))!.spec
  const without = await commands['task.update']({ id, spec: taskOf(['admin']) })
  await commands['task.update']({ id, spec: shown })
  expect((await tasks.task(id))!.spec).toEqual(stored)

  // A part that only takes the name of the removed one keeps its secret.
  await commands['task.update']({ id, spec: without.spec })
  const renamed: unknown = JSON.parse(JSON.stringify(without.spec).replaceAll('"admin"', '"viewer"'))
  await commands['task.update']({ id, spec: renamed })
  expect(JSON.stringify((await tasks.task(id))!.spec).match(/"token":"\w+"/g)).toEqual(['"token":"admin"'])
  await tasks.close()
})

test('task.list gets the runs of a task without their steps', async () => {
  const tasks = openSqliteTaskStore(':memory:')
  const spec = specOf({
    steps: [{ name: 'first', request: specOf().request }],
    tags: tagsWith({}, { profile: 'smoke' }),
  })
  const { id } = await tasks.create(spec)
  await tasks.change(id, { type: 'start', runId: 'run' })
  await tasks.openRun(openRunOf('run', id, { spec }))
  const runs = vi.spyOn(tasks, 'runs')
  const [row] = await commandsWith({ tasks })['task.list']({})
  expect(row!.recent).toMatchObject([{ runId: 'run', variant: { profile: 'smoke' } }])
  expect(runs.mock.settledResults.flatMap(({ value }) => value).map((run) => run.spec.steps)).toEqual([undefined])
  await tasks.close()
})
