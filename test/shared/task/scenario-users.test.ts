import { expect, test } from 'vitest'
import { userOffsets } from '../../../src/main/core/task/scenarios/scenario-users.ts'

const users = (connections: number, duration: string, startAfter = '0s') => ({ connections, duration, startAfter })

test.each([
  [
    'that run at the same time get different numbers',
    [users(3, '1m'), users(2, '1m', '10s'), users(1, '5s')],
    [0, 3, 3],
  ],
  ['that follow each other reuse them', [users(3, '1m'), users(5, '1m', '1m')], [0, 0]],
  ['fill a gap only if it is large enough', [users(2, '10s'), users(1, '1m'), users(3, '9s', '20s')], [0, 2, 3]],
  ['with a rate come last', [{ rate: 9, duration: '1m', maxInFlight: 100 }, users(2, '1m')], [2, 0]],
  ['without a known end keep theirs', [{ connections: 2, requests: 9 }, users(1, '1m', '1h')], [0, 2]],
])('scenarios %s', (_, loads, offsets) => {
  expect(userOffsets(loads)).toEqual(offsets)
})
