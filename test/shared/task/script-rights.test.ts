import { expect, test } from 'vitest'
import { needsScriptRights } from '../../../src/shared/task/code.ts'

const steps = [{ name: 'a', postman: {} }]

test('steps from Postman need no rights for their variables', () => {
  expect(needsScriptRights({ steps, code: { variables: { collection: { a: '1' } } } })).toBe(false)
})

test.each([
  { script: {} },
  { code: { shared: 'f()' } },
  { code: { before: 'f()' } },
  { code: { modules: { 'a.js': 'f()' } } },
  { code: { groups: { a: { after: 'f()' } } } },
  { steps: [{ name: 'a', after: { file: 'a.js' } }] },
  { flow: [{ do: [{ code: 'f()' }] }] },
])('any script needs them, also in a scenario: %j', (part) => {
  expect(needsScriptRights({ steps, ...part })).toBe(true)
  expect(needsScriptRights({ scenarios: { a: { steps, ...part } } })).toBe(true)
})
