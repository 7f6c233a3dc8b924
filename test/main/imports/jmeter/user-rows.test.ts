import { expect, it } from 'vitest'
import { element, group, http, importPlan, plan, readerOf } from './plan-text.ts'
import { once } from './thread-elements.ts'

const FILE = element('CSVDataSet', 'Users', { filename: 'users.csv', variableNames: 'name' })
const LOGIN = http('login', 'GET /in/${name}')
const WORK = http('work', 'GET /${name}')
const loop = (...children: string[]): string =>
  element('LoopController', 'Loop', { 'LoopController.loops': '5' }, ...children)

it.each([
  ['user', 'that only a login reads', 5, [FILE, once(LOGIN), http('work', 'GET /')]],
  ['user', 'of a login', 5, [once(FILE, LOGIN), WORK]],
  ['sequential', 'that a login and later requests read', 5, [FILE, once(LOGIN), WORK]],
  ['user', 'outside the only loop', 1, [FILE, loop(WORK)]],
  ['sequential', 'inside the only loop', 1, [loop(FILE, WORK)]],
  ['sequential', 'of a thread group with loops', 5, [FILE, WORK]],
])('chooses mode: %s for a data set %s', async (mode, _, loops, children) => {
  const { spec } = await importPlan(
    plan({}, group({ users: 2, loops }, ...children)),
    {},
    readerOf({ 'users.csv': 'ada\nbo\n' }),
  )
  expect(spec.data?.['users']?.mode).toBe(mode)
})
