import { expect, test } from 'vitest'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { taskOfRun } from '../../../src/renderer/src/composables/task-of-run.ts'
import { specInput, taskForm } from '../../../src/renderer/src/editor/draft/task-form.ts'
import { MASK } from '../../../src/shared/task/masking.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { archivedSpec, maskProblems, maskSpec, unmasked } from '../../../src/shared/task/secrets/mask-spec.ts'
import type { TaskSpec } from '../../../src/shared/task/task.ts'

const step = (name: string, request: object = {}) => ({
  name,
  request: { url: `http://shop.test/${name}`, ...request },
})
const [HOME, OFF, PAY] = [step('home'), { ...step('off'), disabled: true }, step('pay')]
const SHOP = {
  name: 'shop',
  load: { rate: 10, duration: '1m' },
  headers: { 'X-Team': 'a', 'X-Api-Key': 'plain-key' },
  auth: { type: 'bearer', token: '{{env.TOKEN}}' },
  env: { TOKEN: 'secret' },
  vars: { batch: '{{once uuid}}' },
  steps: [HOME, OFF, PAY],
  thresholds: ['off: p95<1s', 'pay: p95<1s'],
}
const STAGING = { environment: { name: 'staging', target: 'http://staging.test/v2' } }

/** Runs one task, and restores it into another as the editor and the store do. */
async function restored(then: object, now: object | null, how: object = {}, stored = maskSpec) {
  const executed = async (task: TaskSpec) =>
    (await prepareRun({ fields: task }, { process: { env: {} }, ...how } as never)).spec
  const [before, after] = [requireTaskSpec(then), now && requireTaskSpec(now)]
  const present = after && { written: maskSpec(after), executed: maskSpec(await executed(after)) }
  const result = taskOfRun(stored(await executed(before)), present)
  const saved = () => requireTaskSpec(unmasked(specInput(taskForm(result.spec)), after))
  return { ...result, before, after, saved }
}

test.each([
  ['plain', {}, maskSpec],
  ['in an environment', STAGING, maskSpec],
  ['with a factor', { variant: { scale: 2 } }, maskSpec],
  ['in a cluster', STAGING, archivedSpec],
])('a deleted step comes back as it was written, from a run %s', async (_, how, stored) => {
  const edited = { ...SHOP, steps: [HOME, OFF], thresholds: ['off: p95<1s'] }
  const { saved, before, ...notes } = await restored(SHOP, edited, how, stored)
  expect(saved()).toEqual(before)
  expect(notes).toMatchObject({ kept: [], missing: [], isLoadUnknown: false })
  expect((await restored(SHOP, SHOP, how, stored)).spec).toEqual(maskSpec(before))
})

test('later steps, headers, loads and switches are taken back, but no secret is removed', async () => {
  const { saved, before } = await restored(SHOP, {
    ...SHOP,
    load: { connections: 3, duration: '5s' },
    headers: { ...SHOP.headers, 'X-Later': '1' },
    env: { ...SHOP.env, LATER: 'x' },
    steps: [step('later'), HOME, OFF, { ...PAY, disabled: true }],
  })
  expect(saved()).toEqual({ ...before, env: { TOKEN: 'secret', LATER: 'x' } })
})

test('a deleted scenario comes back beside a disabled one', async () => {
  const { load, steps } = SHOP
  const scenarios = { a: { load, steps }, b: { load, steps, disabled: true } }
  const { saved, before } = await restored(
    { name: 'n', scenarios: { ...scenarios, c: { load, steps: [HOME, PAY] } } },
    { scenarios },
  )
  expect(saved()).toEqual(before)
})

test('the steps of a disabled block stay disabled if the flow is replaced', async () => {
  const block = { repeat: 2, do: ['off'], disabled: true }
  const task = { ...SHOP, steps: [HOME, step('off'), PAY] }
  const result = await restored(
    { ...task, flow: ['home', block, { repeat: 3, do: ['pay'] }] },
    { ...task, flow: ['home', block, 'pay'] },
  )
  expect(
    result
      .saved()
      .steps!.filter(({ disabled }) => disabled)
      .map(({ name }) => name),
  ).toEqual(['off'])
  expect(result.lacksDisabledBlocks).toBe(true)
})

test('a load that the run has only with its factor stays, and is named', async () => {
  const load = { rate: 7, duration: '1m' }
  const result = await restored(SHOP, { ...SHOP, load }, { variant: { scale: 2 } })
  expect(result).toMatchObject({ isLoadUnknown: true, spec: { load } })
  expect(result.spec.tags).toEqual({})
})

test('a mask never becomes a value', async () => {
  const login = (user: string) => step('pay', { method: 'POST', body: `{"user":"${user}","password":"hunter2"}` })
  const task = { ...SHOP, steps: [HOME, OFF, login('ada')] }
  const edited = await restored(task, { ...task, steps: [HOME, OFF, login('bob')] }, {}, archivedSpec)
  expect([edited.saved(), edited.kept]).toEqual([edited.after, ['steps.pay.request.body']])

  const deleted = await restored(task, null, {}, archivedSpec)
  expect(JSON.stringify(deleted.spec.steps) + JSON.stringify(deleted.spec.env)).not.toContain(MASK)
  expect(deleted.missing).toEqual(expect.arrayContaining(['env.TOKEN', 'steps.pay.request.body']))

  const ownLogin = { ...PAY, auth: { type: 'bearer', token: 'own' } }
  const lost = await restored(
    { ...SHOP, steps: [HOME, OFF, ownLogin] },
    { ...SHOP, steps: [HOME, OFF], thresholds: [] },
  )
  expect([lost.missing, maskProblems(lost.saved()).length]).toEqual([['steps.pay.auth.token'], 1])
})

test('rows come back if the task still has their secrets, and otherwise stay', async () => {
  const withRows = (rows: string) => ({
    ...SHOP,
    data: { users: { csv: 'users.csv', content: `name,password\n${rows}`, secret: ['password'] } },
  })
  const fewer = await restored(withRows('ada,one\n'), withRows('ada,one\nbob,two\n'))
  expect([fewer.saved().data!['users']!.content, fewer.kept]).toEqual(['name,password\nada,one\n', []])
  const other = await restored(withRows('ada,one\n'), withRows('bob,two\n'))
  expect([other.saved().data, other.kept]).toEqual([other.after!.data, ['data.users']])
})

test.each([maskSpec, archivedSpec])('a header that has become common goes back to its own step', async (stored) => {
  const headers = { 'X-Admin-Token': 'plain' }
  const task = { ...SHOP, steps: [HOME, OFF, step('pay', { headers })] }
  const { saved, before } = await restored(task, { ...SHOP, headers: { ...SHOP.headers, ...headers } }, {}, stored)
  expect(saved()).toEqual(before)
})

test('a value that was drawn for the run is named if it takes the place of its template', async () => {
  expect((await restored(SHOP, null)).varsOfRun).toEqual(['vars.batch'])
  expect((await restored(SHOP, SHOP)).varsOfRun).toEqual([])
})
