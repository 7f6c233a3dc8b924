import { expect, test } from 'vitest'
import { userOffsets, userReuse, usersInK6 } from '../../../../src/shared/task/scenarios/scenario-users.ts'
import { numberingsOf, numberInTask, OF_SCRIPT } from '../../../../src/shared/task/scenarios/user-numbers.ts'

const users = (connections: number, duration: string, startAfter = '0s') => ({ connections, duration, startAfter })

test.each([
  [
    'that run at the same time get different numbers',
    [users(3, '1m'), users(2, '1m', '10s'), users(1, '5s')],
    [0, 3, 3],
  ],
  ['that follow each other reuse them', [users(3, '1m'), users(5, '1m', '1m')], [0, 0]],
  ['leave no gap that is too small', [users(2, '10s'), users(1, '1m'), users(3, '9s', '20s')], [0, 3, 0]],
  ['take unused ones first', [users(2, '1m'), users(2, '1m', '1m'), users(5, '1m', '2m')], [0, 2, 0]],
  ['with a rate come last', [{ rate: 9, duration: '1m', maxInFlight: 100 }, users(2, '1m')], [2, 0]],
  ['without a known end keep theirs', [{ connections: 2, requests: 9 }, users(1, '1m', '1h')], [0, 2]],
])('scenarios %s', (_, loads, offsets) => {
  expect(userOffsets(loads.map((load) => ({ load })))).toEqual(offsets)
})

test('a scenario gets the users of another only after its gracefulStop', () => {
  const script = { options: { scenarios: { a: { executor: 'constant-vus' } } } }
  const reuseAt = (start) =>
    userReuse(
      [users(2, '1m'), users(3, '1m', start)].map((load) => ({ load, script })),
      1,
    )
  expect(reuseAt('89s')).toBeUndefined()
  expect(reuseAt('90s')).toMatchObject({ offset: 0, groupUsers: 3, earlier: [{ offset: 0, count: 2 }] })
})

test('pre-allocated users come first, then those up to maxVUs, then those of a raised load', () => {
  const script = { options: { scenarios: { a: { executor: 'constant-arrival-rate', preAllocatedVUs: 2 } } } }
  const specs = [3, 4].map((maxInFlight) => ({ load: { rate: 1, duration: '1m', maxInFlight }, script }))
  const numbers = userOffsets(specs).map((offset, i) =>
    [1, 2, 3, 4].map((id) => numberInTask(id, offset, numberingsOf(specs, i)[OF_SCRIPT])).join(),
  )
  expect(numbers).toEqual(['1,2,5,9', '3,4,6,7'])
})

test.each([
  ['0s', 10],
  ['10s', 15],
])('k6 hands the users of a falling ramp to a rising one after %s', (gracefulRampDown, expected) => {
  const script = { options: { scenarios: { a: { executor: 'ramping-vus', gracefulRampDown } } } }
  const stages = [10, 0].map((count) => ({ duration: '20s', users: count }))
  expect(usersInK6([{ stages }, { stages, startAfter: '20s' }].map((load) => ({ load, script })))).toBe(expected)
})
