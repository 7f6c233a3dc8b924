import { expect, test } from 'vitest'
import { rename } from '../../../../src/renderer/src/editor/names/rename.ts'
import { thresholdRow, thresholdText } from '../../../../src/renderer/src/editor/checks/threshold-form.ts'
import { nameFor, toSingleRequest } from '../../../../src/renderer/src/editor/steps/step-form.ts'
import { addStep, namesKnownAt } from '../../../../src/renderer/src/editor/steps/step-order.ts'
import { taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { defaultTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const SINGLE = defaultTaskSpec('https://shop.test:8443/a?b')
const flow = (...names: string[]) =>
  taskForm({ ...SINGLE, steps: names.map((name) => ({ name, request: SINGLE.request })) })
const token = { name: 'token', source: 'json', where: '$.token', pattern: '' } as const

test('turns a single request into two steps on the same host', () => {
  const form = taskForm(SINGLE)
  expect(addStep(form).step).toBe(1)
  expect(form).toMatchObject({ stepwise: true, steps: [{ name: 'step 1' }, { name: 'step 2' }] })
  expect(form.steps[1]?.request).toMatchObject({ method: 'GET', url: 'https://shop.test:8443/' })
})

test('becomes a single request when one step is left, and keeps its checks', () => {
  const form = flow('step 1')
  form.steps[0]!.checks.push({ subject: 'status', name: '', operator: '==', value: '200' })
  toSingleRequest(form)
  expect(form).toMatchObject({ stepwise: false, checks: [{ value: '200' }], steps: [{ checks: [] }] })
})

test.each([
  { thinkTime: '1s' },
  { follow: false },
  { disabled: true },
  { name: 'login' },
  { extract: [token] },
  { onFailure: 'continue' },
])('a step with %j does not become a single request', (settings) => {
  const form = flow('step 1')
  Object.assign(form.steps[0]!, settings)
  toSingleRequest(form)
  expect(form.stepwise).toBe(true)
})

test('offers a step the values that earlier steps extract, but none if the step order is weighted', () => {
  const form = flow('login', 'list')
  const nodes = form.flow.iterations.children
  form.steps[0]!.extract.push(token)
  expect(nodes.map((node) => namesKnownAt(form, node))).toEqual([[], ['token']])
  expect(namesKnownAt({ ...form, stepOrder: 'weighted' }, nodes[1]!)).toEqual([])
})

test('names an extracted value after its path', () => {
  expect(nameFor('$.data.token', [])).toBe('token')
  expect(nameFor('$.data.token', [{ ...flow('login').steps[0]!, extract: [token] }])).toBe('token2')
  expect(nameFor('$.items[0]', [])).toBe('items')
  expect(nameFor('$["odd key"]', [])).toBe('key')
  expect(nameFor('$[0]', [])).toBe('value')
})

test('renames a step also in its thresholds', () => {
  const form = flow('login', 'login again')
  const texts = ['login: p95<300ms', '"login again": errors<1%', 'errors<1%']
  form.thresholds = texts.map(thresholdRow)
  rename(form, form.steps[0]!, '')
  rename(form, form.steps[0]!, 'Log in: form')
  expect(form.thresholds.map(thresholdText)).toEqual(['"Log in: form": p95<300ms', ...texts.slice(1)])
})
