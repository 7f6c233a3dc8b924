import { expect, test } from 'vitest'
import { failedStep, resultsOf } from '../../../../src/renderer/src/editor/try/use-attempt.ts'

const steps = ['login', 'browse', 'pay'].map((name) => ({ name }))
const response = (name, status) => ({ name, status, ok: status < 400 })
const result = { steps: [response('login', 200), response('browse', 200), response('browse', 500)] }

test('a step shows all its responses, also if a flow has repeated it', () => {
  expect(resultsOf(result, steps, 1).map(({ status }) => status)).toEqual([200, 500])
  expect(resultsOf({ steps: result.steps.slice(0, 2) }, steps, 2)).toEqual([])
})

test('a step that was renamed keeps its response', () => {
  const renamed = steps.with(0, { name: 'sign in' })
  expect(resultsOf({ steps: steps.map(({ name }) => response(name, 200)) }, renamed, 0)).toMatchObject([
    { name: 'login' },
  ])
})

test('the list of steps shows the first failure', () => {
  expect(failedStep(result, steps)).toBe(1)
  expect(failedStep({ ok: true }, steps)).toBe(-1)
})

test('a step that the flow has left out does not show the response of another', () => {
  expect(resultsOf(result, steps, 2)).toEqual([])
})
