import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { createApp } from '../../../src/main/app/app.ts'
import { serve } from '../../support/answering-server.ts'
import { closing } from '../../support/closing.ts'
import { runCommand } from '../../support/command.ts'
import { entries, PATIENT } from '../../support/entries.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { until } from '../../support/until.ts'
import { sampler } from '../imports/jmeter/code-plans.ts'
import { group, http, importPlan, plan } from '../imports/jmeter/plan-text.ts'
import { counter } from '../imports/jmeter/thread-elements.ts'

const TOKEN = 'a1b2c3d4e5f6'
const COMMON = { load: { users: 2, iterations: 4 }, transport: { timeout: PATIENT } }

function folder(): string {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  return path
}

async function openApi() {
  return closing(await createApp({ entries, memoryStore: true, dataDir: folder(), allowSaturated: true })).api
}

test('Try once shows what code has done, and where it has thrown among the steps as they are written', async () => {
  const { url } = await serve('{"id":7}')
  const step = (name: string, more: object) => ({ name, request: { url: url + name }, onFailure: 'continue', ...more })
  const steps = [
    step('off', { disabled: true }),
    step('delete', { once: 'teardown', before: 'console.log(typeof pm.summary)', after: '\n\nnope()' }),
    step('read', {
      extract: { id: '$.id' },
      before: `await pm.sendRequest('${url}extra?key=' + pm.environment.get('KEY'))`,
      after: `console.warn('key', pm.environment.get('KEY'))
        pm.globals.set('next', { id: pm.response.json().id + 1 })
        pm.test('small', () => pm.expect(pm.response.json().id).to.be.below(5))`,
    }),
    step('skipped', { before: 'pm.execution.skipRequest()' }),
    step('broken', { before: '\nnope()' }),
    step('again', { after: "pm.execution.setNextRequest('again')" }),
  ]
  const spec = { ...COMMON, env: { KEY: 'open-sesame' }, steps }
  const result = await (await openApi())['task.tryOnce']({ spec })
  const [read, skipped, broken] = result.steps!
  expect(read).toMatchObject({
    ok: false,
    error: null,
    extracted: { id: '7', next: '{"id":8}' },
    checks: [
      { expression: 'small', ok: false, actual: 'expected 7 to be below 5' },
      { expression: 'status < 400', ok: true },
    ],
    code: { log: [{ level: 'warn', text: 'key •••' }], requests: [{ method: 'GET', status: 200 }] },
  })
  expect(skipped).toMatchObject({ ok: true, status: null, code: { isSkipped: true } })
  expect(broken).toMatchObject({
    error: { message: 'broken (before):2: ReferenceError: nope is not defined' },
    code: { thrownAt: { path: 'steps[4].before', line: 2 } },
  })
  expect(result.stoppedAfter).toBe(500)
  expect(result.steps!.at(-1)!.code).toMatchObject({
    log: [{ text: 'undefined' }],
    thrownAt: { path: 'steps[1].after', line: 3 },
  })
  expect(JSON.stringify(result)).not.toContain('open-sesame')
})

test('"stampede try" prints what code has done, without the tokens that it has set', async () => {
  const { url, seen } = await serve(`{"token":"${TOKEN}"}`)
  const steps = [
    {
      name: 'login',
      request: { url },
      after: "pm.globals.set('t', pm.response.json().token); console.log('got', pm.globals.get('t'))",
    },
    {
      name: 'work',
      request: { url: `${url}{{step.other}}` },
      before: "pm.globals.set('other', 'made-by-code'); pm.request.headers.add('Authorization: Bearer made-by-code')",
      after: "pm.test('created', () => pm.response.to.have.status(201))",
      onFailure: 'continue',
    },
    {
      name: 'later',
      request: { url },
      before: "pm.globals.set('plain', 'a harmless text'); pm.execution.skipRequest()",
    },
  ]
  const dataDir = folder()
  writeFileSync(join(dataDir, 'task.json'), JSON.stringify({ ...COMMON, steps }))
  const { stdout, stderr } = await runCommand(['try', join(dataDir, 'task.json')], { dataDir })
  expect(seen.at(-1)!.headers.authorization).toBe('Bearer made-by-code')
  expect(stdout).toContain('  log: got •••\n  t = •••\n')
  expect(stdout).toContain('✕ created: expected response to have status code 201 but got 200')
  expect(stdout).toContain('✓ later  skipped by its code\n  plain = a harmless text\n')
  expect(stdout + stderr).not.toMatch(new RegExp(`${TOKEN}|made-by-code`))
})

test('the variables of the setup reach all users in their scopes, and the teardown reads the result', async () => {
  const { url, seen } = await serve(`{"token":"${TOKEN}","id":7}`)
  const setup = `const { token, id } = pm.response.json()
    console.log('got', token)
    pm.environment.set('token', token)
    pm.collectionVariables.set('shop', { id, visits: 0 })
    pm.globals.set('api.version', 2)
    pm.variables.set('until', new Date(5))
    pm.variables.set('known', new Map())
    pm.collectionVariables.unset('old')
    pm.environment.set('id', Number(pm.environment.get('id')) + 1)`
  const work = `pm.collectionVariables.get('shop').visits++
    const [globals, collection] = [pm.globals.toObject(), pm.collectionVariables.toObject()]
    pm.request.body = { mode: 'raw', raw: JSON.stringify([globals, collection, Object.keys(pm.environment.toObject()).sort()]) }`
  const tell =
    "pm.variables.set('text', [pm.summary.schema, pm.summary.verdict, pm.summary.ending.warnings.some(({ kind }) => kind === 'teardown-missing'), pm.summary.ledger.completed, pm.globals.get('api.version'), pm.variables.get('until').getTime()].join(' '))"
  const spec = {
    ...COMMON,
    load: { users: 2, iterationsPerUser: 2 },
    vars: { old: 'value' },
    thresholds: ['p95 < 0.001ms'],
    steps: [
      { name: 'create', once: 'setup', request: { url }, extract: { id: '$.id' }, after: setup },
      { name: 'work', request: { url: `${url}{{step.id}}/{{step.shop.id}}`, method: 'POST' }, before: work },
      {
        name: 'tell',
        once: 'teardown',
        request: { url: `${url}chat`, body: '{{step.text}}' },
        before: tell,
        after: "console.log('told')",
      },
    ],
  }
  const api = await openApi()
  const { runId: id } = await api['task.start']({ id: (await api['task.create']({ spec })).id })
  const lines = await until('the log of the teardown', async () => {
    const { lines = [] } = (await api['run.get']({ id })).scriptLog ?? {}
    return lines.length === 3 && lines
  })
  expect(lines).toEqual([
    { level: 'info', text: 'got •••', stage: 'setup' },
    { level: 'warn', text: expect.stringContaining('known is a Map'), stage: 'setup' },
    { level: 'info', text: 'told', stage: 'teardown' },
  ])
  const ofVisit = (visits: number) =>
    `/8/7 ${JSON.stringify([{ 'api.version': 2 }, { shop: { id: 7, visits } }, ['id', 'token']])}`
  // Each user counts in its own copy.
  expect(
    seen
      .slice(1)
      .map(({ path, body }) => `${path} ${body}`)
      .sort(),
  ).toEqual([...[1, 1, 2, 2].map(ofVisit), '/chat stampede.summary/1 failed false 4 2 5'])
  expect(JSON.stringify(await api['run.export']({ id }))).not.toContain(TOKEN)
})

test('steps without code use the values of a setup with code, and lack those that it has not set', async () => {
  const { url, seen } = await serve()
  const steps = [
    {
      name: 'create',
      once: 'setup',
      request: { url },
      after: "pm.globals.set('set', 1); if (false) pm.globals.set('unset', 2)",
    },
    { name: 'work', request: { url: `${url}{{step.set}}` } },
    { name: 'lacking', request: { url: `${url}{{step.unset}}` } },
  ]
  const { steps: tried } = await (await openApi())['task.tryOnce']({ spec: { ...COMMON, steps } })
  expect(seen.map(({ path }) => path)).toEqual(['/', '/1'])
  expect(tried!.at(-1)).toMatchObject({
    name: 'lacking',
    ok: false,
    error: { message: expect.stringContaining('unset') },
  })
})

test('a thread group of only scripts is not reported as skipped', async () => {
  const { hostname, port } = new URL((await serve()).url)
  const address = { 'HTTPSampler.domain': hostname, 'HTTPSampler.port': port }
  const scripts = group({ name: 'Scripts' }, sampler('props.put("n", "" + (1 + 1));'))
  const file = join(folder(), 'plan.jmx')
  writeFileSync(file, plan({}, scripts, group({}, http('Read', 'GET /${__P(n,0)}', address))))
  for (const command of [
    ['run', file],
    ['try', file],
  ]) {
    const { code, stdout } = await runCommand(command, { dataDir: folder() })
    expect(stdout).not.toMatch(/skipped|warning|No re/)
    expect(code).toBe(0)
  }
})

test('Try once says why a script sampler has failed, and shows no variable as unset that the flow sets', async () => {
  const users = group({}, counter('i'), http('A', 'GET /${i}'), sampler('IsSuccess = false;'))
  const { spec } = await importPlan(plan({}, users), { server: (await serve('')).url })
  const { steps = [] } = await (await openApi())['task.tryOnce']({ spec })
  expect(steps[0]!.extracted).toEqual({})
  expect(steps.at(-1)!.error?.message).toBe('setSuccessful(false): 200 OK')
})

const SETS_TOKEN = "pm.environment.set('token', pm.response.json().token)"
const LOGINS = { code: { after: SETS_TOKEN }, extraction: { extract: { token: '$.token' } } }
const CREDENTIALS = {
  auth: { auth: { type: 'bearer', token: '{{step.token}}' } },
  header: { headers: { authorization: 'Bearer {{step.token}}' } },
}

describe.for(Object.entries(CREDENTIALS))('%s for all steps', ([, credentials]) => {
  async function sent(steps: Record<string, object>): Promise<string[]> {
    const { url, seen } = await serve()
    const list = Object.entries(steps).map(([name, step]) => ({ name, request: { url: url + name }, ...step }))
    const result = await (await openApi())['task.tryOnce']({ spec: { ...COMMON, ...credentials, steps: list } })
    expect(result).toMatchObject({ ok: true })
    return seen.map(({ path, headers }) => `${path} ${headers.authorization ?? '-'}`)
  }

  test.for([
    ['code', {}],
    ['code', { before: 'console.log(1)' }],
    ['extraction', { before: 'console.log(1)' }],
  ] as const)('is left out in the setup and teardown if users get its value by %s: %j', async ([by, code]) => {
    const [setup, teardown] = ['setup', 'teardown'].map((once) => ({ once, ...code }))
    const requests = await sent({ setup, login: { once: 'user', ...LOGINS[by] }, list: {}, teardown })
    expect(requests).toEqual(['/setup -', '/login -', '/list Bearer a', '/teardown -'])
  })

  test('is sent in the teardown if the setup or the teardown has set its value', async () => {
    const teardown = { once: 'teardown' }
    const bySetup = await sent({ setup: { once: 'setup', after: SETS_TOKEN }, list: {}, teardown })
    expect(bySetup).toEqual(['/setup -', '/list Bearer a', '/teardown Bearer a'])
    const login = { once: 'user', after: SETS_TOKEN }
    const own = await sent({ login, list: {}, again: { ...teardown, after: SETS_TOKEN }, teardown })
    expect(own).toEqual(['/login -', '/list Bearer a', '/again -', '/teardown Bearer a'])
  })
})

test('Try once shows the values of a setup without their types', async () => {
  const { url } = await serve()
  const steps = [
    { name: 'setup', once: 'setup', request: { url }, extract: { account: '$.token' } },
    { name: 'read', request: { url: `${url}{{step.account}}` }, after: "pm.variables.get('account')" },
  ]
  const result = await (await openApi())['task.tryOnce']({ spec: { ...COMMON, steps } })
  expect(JSON.stringify(result)).toContain('"extracted":{"account":"a"}')
  expect(JSON.stringify(result)).not.toContain(':type')
})
