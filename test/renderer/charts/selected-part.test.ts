import { expect, test } from 'vitest'
import { goalsOfSelection } from '../../../src/renderer/src/charts/selected-part.ts'

const steps = [
  { name: 'login', request: { url: 'http://h/', body: '{{users.password}}' }, once: 'user' },
  { name: 'list', request: { url: 'http://h/' } },
]
const thresholds = ['each transaction: p95<1s', 'each transaction: succeeded>5'].map((expression) => ({
  expression,
  ok: true,
}))

function goalsOf(spec: object, part: object): string[] {
  const selection = { view: { value: { run: { spec }, thresholds } }, scenario: { value: null }, part: { value: part } }
  return goalsOfSelection(selection as never).map(({ expression }) => expression)
}

test('the charts of the login show the threshold on each transaction', () => {
  expect(goalsOf({ steps }, { step: 'login' })).toEqual(['p95<1s'])
  expect(goalsOf({ scenarios: { buy: { steps } } }, { scenario: 'buy', step: 'login' })).toEqual(['p95<1s'])
  expect(goalsOf({ steps }, { step: 'list' })).toEqual([])
  expect(goalsOf({ steps }, { step: 'Save', transaction: true })).toEqual(['p95<1s', 'succeeded>5'])
})
