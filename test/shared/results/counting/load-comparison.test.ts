import { expect, it } from 'vitest'
import { LoadComparison } from '../../../../src/shared/results/counting/load-comparison.ts'
import { compileLoad, withRate } from '../../../../src/shared/task/load/load.ts'
import { sample, spec } from '../../samples.ts'

const LOAD = { rate: 100, duration: '10s', arrivals: 'poisson' }

function excessOf(load, reported) {
  const comparison = new LoadComparison(spec(LOAD), { load, stoppedAtMs: null }, () => undefined)
  comparison.add(sample(0, { started: reported }), false, false)
  comparison.end(reported)
  return comparison.excess
}

it('counts random arrivals beyond their total as excess', () => {
  expect(excessOf(compileLoad(LOAD), 1010)).toBe(10)
})

it('does not count random arrivals as excess that happened to be due before a lower rate', () => {
  const load = compileLoad(LOAD)
  expect(excessOf({ ...load, profile: withRate(load.profile, 5000, 1) }, 515)).toBe(0)
})
