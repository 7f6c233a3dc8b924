import { expect, test } from 'vitest'
import { searchLengthText } from '../../../src/shared/capacity/search-length.ts'
import { searchPlan } from '../../../src/shared/task/running/search-plan.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://a/' }
const textOf = (task, ceiling?: number): string =>
  searchLengthText(searchPlan(requireTaskSpec(task)), { holdMs: 20_000, ceiling }).text

test('the estimate follows the longest visit of all scenarios', () => {
  const visit = (users, thinkTime) => ({ load: { users, duration: '90s' }, steps: [{ name: 'a', request, thinkTime }] })
  expect(textOf({ scenarios: { writers: visit(5, '22s'), readers: visit(15, '20s') } }, 60)).toMatch(/about 4m:/)
})

test('single requests at a rate need little more than their measurements', () => {
  expect(textOf({ request, load: { rate: 100, duration: '1m' } })).toMatch(/about 1m45s:/)
})
