import { expect, it } from 'vitest'
import { element, group, http, importPlan, plan, readerOf } from './plan-text.ts'

const FILE = element('CSVDataSet', 'Users', { filename: 'users.csv', variableNames: 'name' })
const WORK = http('work', 'GET /${name}')
const loop = (...children: string[]): string =>
  element('LoopController', 'Loop', { 'LoopController.loops': '5' }, ...children)

it.each([
  [
    'user',
    'that a login reads',
    5,
    [FILE, element('OnceOnlyController', 'Once', {}, http('login', 'GET /in/${name}')), WORK],
  ],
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
