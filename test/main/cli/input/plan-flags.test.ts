import { expect, test } from 'vitest'
import { planOfFlags } from '../../../../src/main/cli/input/plan-flags.ts'

test('users log in once, unless they shall do it each time', () => {
  expect(planOfFlags({ users: '20', threshold: ['each transaction: p95 < 1s'] })).toMatchObject({
    users: 20,
    loginOnce: true,
  })
  expect(planOfFlags({ users: '20', loginEachTime: true }).loginOnce).toBe(false)
  expect(planOfFlags({}).loginOnce).toBe(false)
})

test.each([
  [{ users: 'bob' }, '--users takes a number'],
  [{ users: '0' }, '--users: '],
  [{ users: '2', duration: 'long' }, '--duration: '],
  [{ users: '2', ramp: '1h' }, '--ramp: '],
  [{ threshold: ['Save: p95<1s'] }, '--threshold: '],
])('%j is refused before anything is recorded', (flags, message) => {
  expect(() => planOfFlags(flags)).toThrow(message)
})
