import { expect, test } from 'vitest'
import { thresholdRow, thresholdText } from '../../../../src/renderer/src/editor/checks/threshold-form.ts'
import {
  addStep,
  duplicateStep,
  extractedBefore,
  moveStep,
  nameFor,
  removeStep,
  renameStep,
  setOnce,
  setStepOrder,
  soleStep,
  type StepsForm,
} from '../../../../src/renderer/src/editor/steps/step-form.ts'

/** A task with one request, and no steps. */
function single(url = 'https://shop.test:8443/a?b'): StepsForm {
  return {
    steps: [soleStep({ method: 'GET', url, headers: {} })],
    stepwise: false,
    stepOrder: 'sequence',
    flow: '',
    cookies: 'auto',
    checks: [],
    thresholds: [],
  }
}
/** A task with steps of these names. */
function flow(...names: string[]): StepsForm {
  const steps = names.map((name) => ({ ...soleStep({ method: 'GET', url: 'https://shop.test/', headers: {} }), name }))
  return { ...single(), steps, stepwise: true }
}
const namesOf = ({ steps }: StepsForm): string[] => steps.map(({ name }) => name)
const token = { name: 'token', source: 'json', where: '$.token', pattern: '' } as const

test('turns a single request into two steps on the same host', () => {
  const form = single()
  expect(addStep(form)).toBe(1)
  expect(form).toMatchObject({ stepwise: true, steps: [{ name: 'step 1' }, { name: 'step 2' }] })
  expect(form.steps[1]?.request).toMatchObject({ method: 'GET', url: 'https://shop.test:8443/' })
})

test('gives new and duplicated steps a free name', () => {
  const form = flow('step 2', 'list', 'list 2')
  expect(addStep(form)).toBe(3)
  expect(duplicateStep(form, 1)).toBe(2)
  expect(namesOf(form)).toEqual(['step 2', 'list', 'list 3', 'list 2', 'step 4'])
})

test('keeps the same step selected when steps move or are removed', () => {
  const form = flow('a', 'b', 'c')
  expect(moveStep(form, 0, 2, 0)).toBe(2)
  expect(moveStep(form, 2, 0, 1)).toBe(2)
  expect(namesOf(form)).toEqual(['a', 'b', 'c'])
  expect(removeStep(form, 0, 2)).toBe(1)
  expect(namesOf(form)).toEqual(['b', 'c'])
})

test('becomes a single request when one step is left, and keeps its checks', () => {
  const form = flow('a', 'b')
  form.steps[1]!.checks.push({ subject: 'status', name: '', operator: '==', value: '200' })
  expect(removeStep(form, 0, 0)).toBe(0)
  expect(form).toMatchObject({ stepwise: false, checks: [{ value: '200' }], steps: [{ name: 'b', checks: [] }] })
})

test('keeps the request when the only step of a task is removed', () => {
  const form = flow('a')
  expect(removeStep(form, 0, 0)).toBe(0)
  expect(form).toMatchObject({ stepwise: false, steps: [{ name: 'a' }] })
})

test('offers a step the values that earlier steps extract, but none if the step order is weighted', () => {
  const form = flow('login', 'list')
  form.steps[0]!.extract.push(token)
  expect([extractedBefore(form, 0), extractedBefore(form, 1)]).toEqual([[], ['token']])
  expect(extractedBefore({ ...form, stepOrder: 'weighted' }, 1)).toEqual([])
})

test('names an extracted value after its path', () => {
  expect(nameFor('$.data.token', [])).toBe('token')
  expect(nameFor('$.data.token', [{ ...flow('login').steps[0]!, extract: [token] }])).toBe('token2')
  expect(nameFor('$.items[0]', [])).toBe('items')
  expect(nameFor('$["odd key"]', [])).toBe('key')
  expect(nameFor('$[0]', [])).toBe('value')
})

test('keeps the flow in line with the names of the steps', () => {
  const form = flow('login', 'browse', 'pay')
  setStepOrder(form, 'flow')
  expect(JSON.parse(form.flow)).toEqual(['login', 'browse', 'pay'])
  form.flow = '["login", {"repeat": "2-5", "do": ["browse"]}, {"choose": [{"weight": 3, "do": ["browse", "pay"]}]}]'
  renameStep(form, 1, 'look')
  expect(JSON.parse(form.flow)).toEqual([
    'login',
    { repeat: '2-5', do: ['look'] },
    { choose: [{ weight: 3, do: ['look', 'pay'] }] },
  ])
  removeStep(form, 2, 0)
  addStep(form)
  expect(JSON.parse(form.flow)).toEqual([
    'login',
    { repeat: '2-5', do: ['look'] },
    { choose: [{ weight: 3, do: ['look'] }] },
    'step 3',
  ])
})

test('renames a step also in its thresholds', () => {
  const form = flow('login', 'login again')
  const texts = ['login: p95<300ms', '"login again": errors<1%', 'errors<1%']
  form.thresholds = texts.map(thresholdRow)
  renameStep(form, 0, '')
  renameStep(form, 0, 'Log in: form')
  expect(form.thresholds.map(thresholdText)).toEqual(['"Log in: form": p95<300ms', ...texts.slice(1)])
})

test('keeps the flow when another order is selected, and while it is not valid JSON', () => {
  const form = flow('login', 'browse')
  setStepOrder(form, 'flow')
  form.flow = '["login", '
  renameStep(form, 0, 'enter')
  setStepOrder(form, 'sequence')
  setStepOrder(form, 'flow')
  expect(form.flow).toBe('["login", ')
})

test('does not merge two steps in the flow while their names are the same', () => {
  const form = flow('a', 'ab')
  setStepOrder(form, 'flow')
  renameStep(form, 0, 'ab')
  renameStep(form, 0, 'abc')
  expect(JSON.parse(form.flow)).toEqual(['a', 'ab'])
})

test('steps that are executed once are not part of the flow', () => {
  const form = flow('create', 'order', 'delete')
  setOnce(form, form.steps[0]!, 'setup')
  setStepOrder(form, 'flow')
  setOnce(form, form.steps[2]!, 'teardown')
  duplicateStep(form, 2)
  expect(JSON.parse(form.flow)).toEqual(['order'])
  setOnce(form, form.steps[2]!, 'iterations')
  expect(JSON.parse(form.flow)).toEqual(['order', 'delete'])
})

test.each([{ thinkTime: '1s' }, { follow: false }])(
  'a step with %j does not become a single request when it is the only step left',
  (settings) => {
    const form = flow('page', 'other')
    Object.assign(form.steps[0]!, settings)
    removeStep(form, 1, 0)
    expect(form.stepwise).toBe(true)
    removeStep(form, 0, 0)
    expect(form.stepwise).toBe(false)
  },
)
