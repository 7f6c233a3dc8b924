import { expect, test } from 'vitest'
import { editedTree, load, step } from '../tree/edited-tree.ts'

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
