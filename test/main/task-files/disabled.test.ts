import { expect, test } from 'vitest'
import { prepareTarget } from '../../../src/main/app/single-run/prepare-target.ts'
import { entries } from '../../support/entries.ts'

const request = { url: 'http://shop.test/' }
const load = { rate: 1, duration: '1s' }
const steps = [
  { name: 'home', request },
  { name: 'pay', request, disabled: true },
]

test.each([
  [{ load, steps, thresholds: ['pay: p95<100ms', 'errors<1%'] }],
  [{ scenarios: { home: { load, request }, pay: { load, request, thresholds: ['p95<100ms'], disabled: true } } }],
])('warns of the thresholds of a disabled part (%#)', async (task) => {
  const { warnings } = await prepareTarget(task, { keepalive: true, color: false }, entries)
  expect(warnings.map(({ message }) => message)).toContain(
    'Not checked, because what they measure is disabled: pay: p95<100ms.',
  )
})
