import { expect, test } from 'vitest'
import { MASK } from '../../../../src/shared/task/masking.ts'
import { editedTree, load, step } from './edited-tree.ts'

const code = {
  shared: 'function sign() {}',
  before: 'every()',
  groups: { Books: { before: 'sign()' }, Loans: { after: 'loan()' } },
  variables: { collection: { base: '{{host}}/api', host: 'shop', unused: 'x' } },
}
const own = {
  groups: ['Books'],
  postman: { base: { url: 'http://localhost', text: '{{base}}' } },
  after: { file: 'a.js', text: 'a()' },
}
const steps = [step('list', own), step('plain')]
const carried = {
  shared: code.shared,
  groups: { Books: code.groups.Books },
  variables: { collection: { base: '{{host}}/api', host: 'shop' } },
}

test('a duplicated or disabled step keeps its code, and adds none to the task', () => {
  const { saved, at } = editedTree({ load, code, steps })
  at('list').duplicate()!()
  at('list').toggle()!()
  at('list').cut()!()
  at('plain').paste()!()
  expect(saved().steps).toMatchObject([own, { name: 'plain' }, { ...own, disabled: true }])
  expect(saved().code).toEqual(code)
})

test('a step takes its groups, its variables and the shared functions to another task', () => {
  const [from, to] = [editedTree({ load, code, steps }), editedTree({ load, steps: [step('home')] })]
  from.at('plain').copy()!()
  to.at('home').paste()!()
  expect(to.saved().code).toBeUndefined()
  from.at('list').copy()!()
  to.at('home').paste()!()
  expect(to.saved().code).toEqual(carried)
})

test('a step that is moved to another scenario keeps the code of its group, if that name is taken there', () => {
  const other = { load, code: { groups: { Books: { before: 'other()' } } }, steps: [step('home', { groups: 'Books' })] }
  const { saved, at, row } = editedTree({ scenarios: { one: { load, code, steps }, two: other } })
  at('list').copy()!()
  at('list').drop(row('home'), 'after')!()
  at('home').paste()!()
  const { steps: arrived, code: merged } = saved().scenarios!['two']!
  expect(arrived!.map(({ groups }) => groups)).toEqual([['Books'], ['Books 2'], ['Books 2']])
  expect(merged).toEqual({ ...carried, groups: { ...other.code.groups, 'Books 2': code.groups.Books } })
})

test('a scenario takes the code of its task to another task, and needs no copy in its own', () => {
  const from = editedTree({ code, scenarios: { one: { load, steps } } })
  const to = editedTree({ load, code: { shared: code.shared }, steps: [step('home')] })
  from.at('one').copy()!()
  for (const [tree, name] of [
    [from, 'one'],
    [to, 'home'],
  ] as const)
    tree.at(name).paste()!()
  expect(from.saved().scenarios!['one 2']).not.toHaveProperty('code')
  expect(to.saved().scenarios!['one']!.code).toEqual({ ...code, shared: undefined })
})

const search = step('search', {
  request: { url: 'http://localhost/?q={{vars.q}}&by={{users.name}}', headers: { key: '{{env.KEY}}' } },
  checks: ['body contains "{{draw.title}}"'],
})
const values = {
  vars: { q: 'lamp', unused: 'x' },
  env: { KEY: 'k1' },
  draw: { title: '{{vars.q}}{{digits 4}}' },
  data: { users: { csv: 'users.csv', content: 'name\nann\n' } },
}

test('steps bring their variables, drawn values and data to another task, under free names', () => {
  editedTree({ load, ...values, steps: [search] })
    .at('search')
    .copy()!()
  const to = editedTree({ load, vars: { q: 'desk' }, steps: [step('home')] })
  for (const _ of [1, 2]) to.at('home').paste()!()
  const { vars, env, draw, data, steps: all } = to.saved()
  expect([vars, env, draw]).toEqual([{ q: 'desk', q_2: 'lamp' }, values.env, { title: '{{vars.q_2}}{{digits 4}}' }])
  expect(data).toEqual({ users: expect.objectContaining(values.data.users) })
  expect(all![1]!.request.url).toBe('http://localhost/?q={{vars.q_2}}&by={{users.name}}')
})

test('a scenario brings its values, and what it inherited, to another task', () => {
  const shared = { headers: { tenant: '{{vars.unused}}' }, checks: ['status == 200'], transport: { insecure: true } }
  const from = editedTree({ ...values, ...shared, scenarios: { buy: { load, vars: { q: 'own' }, steps: [search] } } })
  from.at('buy').copy()!()
  const to = editedTree({ load, vars: { q: 'desk' }, steps: [step('home')] })
  to.at('home').paste()!()
  expect(to.saved()).toMatchObject({
    vars: { q: 'desk' },
    env: values.env,
    data: values.data,
    scenarios: { buy: { ...shared, vars: { q: 'own', unused: 'x' }, draw: values.draw } },
  })
})

test('a step brings the values of its scenario to another one, and uses those of its task as they are now', () => {
  const scenarios = { one: { load, vars: { q: 'own' }, steps: [search] }, two: { load, steps: [step('home')] } }
  const { at, form, saved } = editedTree({ ...values, scenarios })
  at('search').copy()!()
  form.env[0]!.value = 'k2'
  at('home').paste()!()
  expect(saved().env).toEqual({ KEY: 'k2' })
  expect(saved().scenarios!['two']).toMatchObject({
    vars: { q_2: 'own' },
    draw: { title_2: '{{vars.q_2}}{{digits 4}}' },
  })
})

test('a saved secret stays in its task, and is asked for in the other one', () => {
  const from = editedTree({ load, ...values, steps: [search] })
  from.form.env[0]!.value = MASK
  from.at('search').copy()!()
  const to = editedTree({ load, steps: [step('home')] })
  to.at('home').paste()!()
  expect(to.tree.arrivals.value).toContainEqual({ group: 'env', name: 'KEY', outcome: 'secret' })
  expect(to.saved).toThrow('KEY')
})
