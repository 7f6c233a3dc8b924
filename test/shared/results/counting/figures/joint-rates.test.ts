import { expect, test } from 'vitest'
import { jointRates } from '../../../../../src/shared/results/counting/figures/joint-rates.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'

/** Users who have ended `answered` short iterations when their scenario ends at `atMs`. */
const users = (load: object, answered: number, atMs: number) => ({
  load: compileLoad({ connections: 10, ...load }),
  ...{
    stopAtMs: null,
    atMs,
    ended: true,
    planned: answered,
    answered,
    missed: 0,
    trend: null,
    late: 0,
    cancelled: 0,
    minMs: 1,
  },
})

test('the rates of scenarios that send until the same instant add up, however long their last visits take', () => {
  const { achieved, begun } = jointRates([users({ duration: '8s' }, 40, 10_000), users({ duration: '8s' }, 24, 12_000)])
  expect([achieved, begun]).toEqual([40 / 10 + 24 / 12, 40 / 8 + 24 / 8])
})

test('a scenario that ends earlier counts with its iterations, not with its rate', () => {
  const { achieved, begun } = jointRates([
    users({ duration: '5s' }, 60, 30_000),
    users({ duration: '1m' }, 120, 60_000),
  ])
  expect([achieved, begun]).toEqual([3, 3])
})

test('a scenario that begins later counts with its iterations, also if a stop ends all at once', () => {
  const stopped = [users({ duration: '30s' }, 12, 6200), users({ duration: '30s', startAfter: '4s' }, 14, 5400)]
  expect(jointRates(stopped.map((one) => ({ ...one, stopAtMs: 5400 }))).achieved).toBeCloseTo(26 / 6.2)
})
