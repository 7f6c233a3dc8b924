import { describe, expect, test } from 'vitest'
import { rename } from '../../../../src/renderer/src/editor/names/rename.ts'
import { withSecrets, formWithoutSecrets } from '../../../../src/renderer/src/editor/draft/form-secrets.ts'
import {
  addScenario,
  awaitableBy,
  insertScenario,
  removeScenario,
} from '../../../../src/renderer/src/editor/scenarios/scenario-form.ts'
import { createSelection } from '../../../../src/renderer/src/editor/draft/tabs.ts'
import { importInto, specInput, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const ORDINARY = requireTaskSpec({
  name: 'shop',
  load: { rate: 50, duration: '30s' },
  steps: [{ name: 'login', request: { url: 'http://h/login' } }],
  checks: ['status == 200'],
  thresholds: ['p99<200ms', 'login: p95<100ms'],
  auth: { type: 'bearer', token: 't' },
})
const SHOP = requireTaskSpec({
  name: 'shop',
  auth: { type: 'bearer', token: 'shared' },
  vars: { region: 'eu' },
  checks: ['duration < 2s'],
  thresholds: ['errors<1%', 'browse: p99<300ms'],
  scenarios: {
    browse: {
      load: { rate: 200, duration: '5m' },
      request: { url: 'https://shop.test/products' },
      thresholds: ['p99<300ms'],
    },
    'buy now': {
      load: { stages: ['1m:20', '3m:20'], startAfter: '1m' },
      steps: [{ name: 'pay', request: { method: 'POST', url: 'https://shop.test/pay', body: '{}' } }],
      checks: ['status == 201'],
      auth: { type: 'basic', username: 'ada', password: 's3cret' },
      transport: { timeout: '5s' },
      vars: { region: 'us' },
      draw: { n: '{{int 1 5}}' },
      tags: { team: 'pay' },
      abortOnFail: true,
    },
    chat: {
      load: { connections: 5, duration: '1m' },
      request: { url: 'wss://shop.test/room', send: 'hi', expect: 'echo' },
    },
  },
})
const scenariosOf = (form: ReturnType<typeof taskForm>) => requireTaskSpec(specInput(form)).scenarios

test('keeps a task with scenarios unchanged when it is opened and saved', () => {
  expect(requireTaskSpec(specInput(taskForm(SHOP)))).toEqual(SHOP)
})

test('turns an ordinary task into the first scenario, and back when only one scenario is left', () => {
  const form = taskForm(ORDINARY)
  expect(addScenario(form)).toBe(1)
  const added = requireTaskSpec(specInput(form))
  expect(added.thresholds).toEqual(['p99<200ms'])
  expect(added.scenarios).toMatchObject({
    'scenario 1': {
      load: ORDINARY.load,
      steps: ORDINARY.steps,
      checks: ORDINARY.checks,
      thresholds: ['login: p95<100ms'],
    },
    'scenario 2': { load: ORDINARY.load, request: { method: 'GET', url: 'http://h/' } },
  })
  form.scenarios[1]!.load.rate = '7'
  expect(form.scenarios[0]!.load.rate).toBe('50')
  removeScenario(form, 1)
  expect(requireTaskSpec(specInput(form))).toEqual({ ...ORDINARY, thresholds: ['login: p95<100ms', 'p99<200ms'] })
})

test('names copies differently, and renames a scenario in the thresholds of the task', () => {
  const form = taskForm(SHOP)
  expect(insertScenario(form, 1, form.scenarios[0]!)).toBe(1)
  expect(form.scenarios.map(({ name }) => name)).toEqual(['browse', 'browse 2', 'buy now', 'chat'])
  rename(form, form.scenarios[0]!, 'look around')
  expect(Object.keys(scenariosOf(form)!)).toContain('look around')
  expect(requireTaskSpec(specInput(form)).thresholds).toEqual(['errors<1%', '"look around": p99<300ms'])
})

test('finds the field of each problem of a scenario', () => {
  const form = taskForm(SHOP)
  form.scenarios[1]!.steps[0]!.request.url = 'http://'
  form.scenarios[2]!.load.duration = 'x'
  const parsed = parseTaskSpec(specInput(form))
  const paths = parsed.ok ? [] : parsed.problems.map(({ path }) => path)
  const selection = createSelection(form)
  const shown = paths.map((path) => {
    const field = selection.reveal(path)
    return { scenario: selection.scenario.value?.name, field, back: selection.taskPath(field) }
  })
  expect(shown).toEqual([
    { scenario: 'buy now', field: 'request.url', back: paths[0] },
    { scenario: 'chat', field: 'load.duration', back: paths[1] },
  ])
  expect(selection.taskPath('task.thresholds[0]')).toBe('thresholds[0]')
  expect(selection.reveal('thresholds[0]')).toBe('task.thresholds[0]')
})

test('stores no secrets of scenarios in drafts', () => {
  const form = taskForm(SHOP)
  const draft = formWithoutSecrets(form)
  expect(JSON.stringify(draft)).not.toMatch(/s3cret|shared/)
  expect(withSecrets(draft, form)).toEqual(form)
})

const workload = (fields = {}) => ({ load: { rate: 1, duration: '1s' }, request: { url: 'http://h/' }, ...fields })

test('keeps the settings that a scenario turns off', () => {
  const spec = requireTaskSpec({
    abortOnFail: true,
    thresholds: ['errors<1%'],
    transport: { follow: true, protocol: 'http1' },
    scenarios: {
      web: workload({ thresholds: ['p99<1s'] }),
      chat: workload({
        request: { url: 'ws://h/' },
        transport: { follow: false, protocol: 'auto' },
        thresholds: ['p99<1s'],
        abortOnFail: false,
      }),
    },
  })
  const form = taskForm(spec)
  expect(form.scenarios.map(({ abortOnFail }) => abortOnFail)).toEqual([true, false])
  expect(requireTaskSpec(specInput(form))).toEqual(spec)
})

test('a proxy that is removed from a scenario stays only for the others', () => {
  const proxy = 'http://proxy:3128'
  const form = taskForm(
    requireTaskSpec({
      transport: { proxy },
      scenarios: { a: workload({ transport: { timeout: '3s' } }), b: workload() },
    }),
  )
  form.scenarios[0]!.transport!.proxy = ''
  expect(workloadsIn(requireTaskSpec(specInput(form))).map(({ spec }) => spec.transport.proxy)).toEqual([
    undefined,
    proxy,
  ])
})

test('a scenario without its own authentication shows the settings inherited from the task', () => {
  const form = taskForm(
    requireTaskSpec({ auth: ORDINARY.auth, scenarios: { a: workload({ auth: { type: 'bearer', token: 'own' } }) } }),
  )
  form.scenarios[0]!.auth!.type = 'none'
  expect(createSelection(form).auth.value.type).toBe('none')
  form.scenarios[0]!.auth = null
  expect(createSelection(form).auth.value).toBe(form.auth)
})

test('an import into a scenario sets the transport of that scenario only, and keeps existing secrets', () => {
  const form = taskForm(
    requireTaskSpec({ env: { OLD: 'o' }, transport: { timeout: '3s' }, scenarios: { a: workload(), b: workload() } }),
  )
  const spec = requireTaskSpec(workload({ env: { NEW: 'n' }, transport: { follow: true } }))
  importInto(form, { spec, format: 'curl', taken: [], skipped: [] }, false, form.scenarios[0])
  expect(workloadsIn(requireTaskSpec(specInput(form))).map(({ spec }) => spec)).toMatchObject([
    { transport: { follow: true, timeout: '3s' } },
    { transport: { follow: false }, env: { OLD: 'o', NEW: 'n' } },
  ])
})

test('a scenario keeps waiting when the other is renamed or removed, and cannot wait for its followers', () => {
  const load = (after?: string) => ({ load: { rate: 1, duration: '1s', after } })
  const form = taskForm(
    requireTaskSpec({ request: { url: 'http://h/' }, scenarios: { a: load(), b: load('a'), c: load('b') } }),
  )
  const afters = () => Object.values(requireTaskSpec(specInput(form)).scenarios!).map((one) => one.load.after)
  expect(form.scenarios.map((one) => awaitableBy(form, one))).toEqual([[], ['a'], ['a', 'b']])
  rename(form, form.scenarios[0]!, 'first')
  expect(afters()).toEqual([undefined, ['first'], ['b']])
  removeScenario(form, 1)
  expect(afters()).toEqual([undefined, ['first']])
})

describe('removing a scenario keeps what the other needs:', () => {
  const load = { connections: 2, duration: '1m' }
  const read = { name: 'read', request: { url: 'http://h/{{users.id}}/{{vars.lang}}' }, rateLimit: 'pages' }
  const measuring = (name: string) => ({ extract: { [name]: 'header x-n' }, metrics: { [name]: 'gauge' } })
  const shared = {
    vars: { lang: 'en' },
    data: { users: { csv: 'users.csv', content: 'id\n1\n' } },
    rateLimits: { pages: { rate: 5, per: 'scenario' } },
  }
  const readers = { load, steps: [{ ...read, ...measuring('stock') }], flow: [{ transaction: 'Read', do: ['read'] }] }
  const authors = { load, steps: [{ ...read, ...measuring('drafts') }] }
  function without(index: number, thresholds: string[], own: object = {}) {
    const task = requireTaskSpec({ ...shared, thresholds, scenarios: { readers: { ...readers, ...own }, authors } })
    const form = taskForm(task)
    removeScenario(form, index)
    return { task, left: requireTaskSpec(specInput(form)) }
  }

  test('thresholds for all, variables, data and rate limits', () => {
    const kept = ['each transaction: p95<8s', 'iteration_duration: p95<20s', 'stock: value>0', 'errors<1%']
    const { task, left } = without(1, [...kept, 'drafts: value>0', 'authors: p95<1s'])
    const { vars, data, rateLimits } = task
    expect(left).toMatchObject({ vars, data, rateLimits, thresholds: task.thresholds.slice(0, kept.length) })
    expect(left.scenarios).toBeUndefined()
  })

  test('not a threshold that has nothing left to judge', () => {
    expect(without(0, ['each transaction: p95<8s', 'errors<1%']).left.thresholds).toEqual(['errors<1%'])
  })

  test('a threshold with its name, and its later start', () => {
    expect(without(1, ['readers: p95<1s']).left.thresholds).toEqual(['readers: p95<1s'])
    const { left } = without(1, [], { load: { ...load, after: 'authors', startAfter: '10s' } })
    expect(left.scenarios?.['readers']?.load).toEqual({ ...load, startAfter: '10s' })
  })
})
