import { expect, test } from 'vitest'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { logInOnce } from '../../../../src/shared/task/upkeep/login-once.ts'

const step = (name: string, more: object = {}) => ({ name, request: { url: `http://localhost/${name}` }, ...more })
const sending = (name: string, form: object) => step(name, { request: { url: `http://localhost/${name}`, form } })
const visit = {
  load: { rate: 1, duration: '30s' },
  steps: [
    step('news', { extract: { offer: '$.offer' } }),
    step('form', { extract: { token: '$.t' } }),
    sending('post', { p: '{{vars.password}}', t: '{{step.token}}', d: '{{draw.device}}', n: '{{draw.nonce}}' }),
    step('home'),
    step('tags'),
    { ...sending('buy', { d: '{{draw.device}}', id: '{{draw.id}}', o: '{{step.offer}}' }), thinkTime: '10s' },
    step('logout', { thinkTime: '1s' }),
    step('bye'),
  ],
  flow: [
    'news',
    { transaction: 'Open', do: ['form'] },
    { transaction: 'Sign In', do: ['post', { parallel: ['home', 'tags'] }] },
    { transaction: 'Buy', do: ['buy'] },
    { transaction: 'Leave', do: ['logout'] },
    'bye',
  ],
}
const values = { vars: { password: 'x' }, draw: { device: '{{uuid}}', nonce: '{{uuid}}', id: '{{uuid}}' } }

/** Also checks that the result is a canonical task without warnings. */
function changed(written: object, scenario?: string) {
  const result = logInOnce(requireTaskSpec({ ...values, ...written }), scenario)!
  expect(parseTaskSpec(result.task)).toEqual({ ok: true, value: result.task, warnings: [] })
  return result
}

test('a user logs in once, and logs out when it leaves, at the same rate', () => {
  const { task } = changed({ ...visit, cookies: true })
  expect(task.steps!.map(({ name, once }) => `${name} ${once ?? ''}`.trim()).join()).toBe(
    'form user,post user,home user,tags user,news,buy,logout leave,bye leave',
  )
  expect(task).toMatchObject({
    flow: ['news', { transaction: 'Buy' }],
    load: { rate: 1, userPool: 18 },
    cookies: 'user',
  })
  expect(logInOnce(task)).toBeNull()
})

test('a user keeps the ids that both its login and later steps send', () => {
  const perUser = { value: '{{uuid}}', once: 'user' }
  expect(changed(visit).task.draw).toEqual({ ...values.draw, device: perUser })
  expect(changed({ ...visit, headers: { 'x-id': '{{draw.nonce}}' } }).task.draw!['nonce']).toEqual(perUser)
})

test('the thresholds of the login stay, on its steps', () => {
  const thresholds = [
    'Sign In: p95 < 1s',
    'Buy: p95 < 2s',
    'each transaction: max < 9s',
    'each transaction: errors < 1%',
  ]
  const { task, movedThresholds } = changed({ ...visit, thresholds })
  expect(task.thresholds.join()).toBe(
    'post: p95<1s,home: p95<1s,tags: p95<1s,Buy: p95<2s,each transaction: max<9s,each transaction: errors<1%',
  )
  expect(movedThresholds).toEqual([{ transaction: 'Sign In', steps: ['post', 'home', 'tags'] }])
})

test('a list after the login stays in the iteration if a random item is taken from it', () => {
  const steps = visit.steps.with(3, step('home', { extract: { item: '$.ids[*] random' } }))
  expect(changed({ ...visit, steps }).task.flow).toEqual(['news', 'home', visit.flow[3]])
})

test('other scenarios stay as they are', () => {
  const { task } = changed({ scenarios: { one: visit, other: visit } }, 'one')
  expect(task.draw).toEqual(values.draw)
  expect(task.scenarios!['one']!.draw).toEqual({ device: { value: '{{uuid}}', once: 'user' } })
  expect(task.scenarios!['other']!.flow).toEqual(visit.flow)
})

test.each([
  ['the start page runs once, without a session', [step('start')], 'start,form,post'],
  ['so does a redirect to it', [step('root', { checks: ['status == 302'] }), step('start')], 'root,start,form,post'],
  ['several pages are repeated', [step('start'), step('product')], 'form,post'],
  ['a write is repeated', [sending('cart', { item: '1' })], 'form,post'],
])('before the login form, %s', (_, before, expected) => {
  const { task } = changed({ load: visit.load, steps: [...before, ...visit.steps.slice(1, 4)] })
  expect(task.steps!.flatMap(({ name, once }) => (once === 'user' ? name : [])).join()).toBe(expected)
})

test('a request that expects a refusal before the login runs once too', () => {
  const steps = [step('me', { checks: ['status == 401'] }), ...visit.steps]
  expect(changed({ load: visit.load, steps }).task.steps![0]).toMatchObject({ name: 'me', once: 'user' })
})

test.each([
  ['the login is the whole visit', visit.steps.slice(1, 3)],
  ['a second user logs in', [...visit.steps, sending('again', { p: '{{vars.password}}' })]],
])('nothing changes if %s', (_, steps) => {
  expect(logInOnce(requireTaskSpec({ ...values, load: visit.load, steps }))).toBeNull()
})

test.each([
  [{ method: 'POST', url: 'http://localhost/api/logout' }, {}, 1],
  [{ method: 'DELETE', url: 'http://localhost/api/session' }, {}, 1],
  [{ method: 'POST', url: 'http://localhost/api/logout' }, { relogin: { status: 401 } }, 0],
  [{ url: 'http://localhost/catalog-out' }, {}, 0],
])('a logout in each iteration of a user who logs in once gets a warning: %j %j', (request, more, count) => {
  const steps = [step('in', { once: 'user' }), step('work'), step('end', { request })]
  const { warnings } = parseTaskSpec({ load: { users: 2, duration: '5s' }, steps, ...more })
  expect(warnings.map(({ path, hint }) => `${path} ${hint}`)).toEqual(
    Array.from({ length: count }, () => expect.stringMatching(/^steps\[2\] .*once: leave/)),
  )
})

/** A login, the steps that follow it in its transaction, and a transaction that saves. */
function afterLogin(pages: { name: string }[], work: { name: string }[]) {
  const post = { ...sending('post', { p: '{{vars.password}}' }), extract: { bearer: '$.token' } }
  const flow = [
    { transaction: 'Sign In', do: ['post', ...pages.map(({ name }) => name)] },
    { transaction: 'Save', do: work.map(({ name }) => name) },
  ]
  const { repeatedPages, reusedValues } = changed({ load: visit.load, steps: [post, ...pages, ...work], flow })
  return [repeatedPages, reusedValues.map(({ name }) => name)]
}
const getting = (name: string, query: string, value?: string) =>
  step(name, { request: { url: `http://localhost/${name}?${query}` }, ...(value && { extract: { [value]: '$.a' } }) })
const desk = getting('desk', '', 'draft')
const save = (value: string) => sending('save', { value: `{{step.${value}}}` })

test.each([
  ['a page stays if a write sends its value', [desk, step('news')], [save('draft')], [['desk'], []]],
  ['not if only a read does', [desk], [getting('show', 'id={{step.draft}}')], [[], []]],
  ['also by way of a read', [desk], [getting('edit', 'id={{step.draft}}', 'rev'), save('rev')], [['desk'], []]],
  [
    'the pages that need its value follow it',
    [desk, getting('edit', 'id={{step.draft}}')],
    [save('draft')],
    [['desk', 'edit'], []],
  ],
  ['a value of the login itself is named', [step('home')], [save('bearer')], [[], ['bearer']]],
  ['a one-time code is not sent again', [getting('back', 'code={{step.bearer}}', 'key')], [save('key')], [[], ['key']]],
])('without a replay, %s', (_, pages, work, expected) => {
  expect(afterLogin(pages, work)).toEqual(expected)
})
