import { expect, test } from 'vitest'
import { checkGroupsOf, exportedGroup } from '../../../src/main/report/k6-data.ts'

const group = (name) => ({ name, transaction: true })
const check = (expression) => ({ expression, passed: 2, failed: 1 })
const summary = {
  run: { method: 'SCRIPT' },
  steps: [{ name: 'GET /' }, group('pay'), group('checkout')],
  checks: ['status: 200', 'checkout: id', 'checkout: pay: id', 'pay: id'].map(check),
}

test('the checks of a script are in its groups, as in k6', () => {
  const root = checkGroupsOf(summary)
  expect(root).toMatchObject({
    checks: [{ name: 'status: 200', path: '::status: 200', passes: 2, fails: 1 }],
    groups: [
      { name: 'checkout', checks: [{ name: 'id' }], groups: [{ checks: [{ path: '::checkout::pay::id' }] }] },
      { name: 'pay', path: '::pay', checks: [{ path: '::pay::id' }] },
    ],
  })
  expect(exportedGroup(root)).toMatchObject({
    checks: { 'status: 200': { passes: 2 } },
    groups: { checkout: { checks: { id: { passes: 2 } }, groups: { pay: { checks: { id: { fails: 1 } } } } } },
  })
})

test('the checks of other tasks are in no group', () => {
  expect(checkGroupsOf({ ...summary, run: { method: 'GET' } })).toMatchObject({ groups: [], checks: { length: 4 } })
})
