import { expect, test } from 'vitest'
import { reachedUsers } from '../../../../src/shared/results/views/reached-level.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://127.0.0.1/' }
const task = (load: object) => requireTaskSpec({ request, load: { duration: '1m', ...load } })
/** A change every 10 s. */
const changes = (...users: number[]) =>
  users.map((to, i) => ({ atMs: 10_000 * (i + 1), kind: 'users-changed' as const, detail: { to } }))

test.each([[[12]], [[12, 1]], [[12, 1, 0]], [[1234]]])(
  'a live run has the users of the last of the changes %j',
  (users) => {
    const progress = { events: changes(...users), elapsedMs: 37_000 }
    expect(reachedUsers(task({ users: 4 }), progress, true)?.amount).toBe(users.at(-1))
  },
)

test.each([
  [{ users: 2 }, [20], 20],
  [{ users: 4, ramp: '5s' }, [8], 8],
  [{ users: 4 }, [8, 16], 16],
  [{ users: 4 }, [12, 1], 12],
])('the load %j with the changes %j has reached %i users, also if it was stopped', (load, users, amount) => {
  const stop = { atMs: 30_000, kind: 'stop-requested' as const, detail: {} }
  const events = changes(...users)
  expect(reachedUsers(task(load), { events, elapsedMs: 61_000 })).toEqual({ amount, varies: true })
  expect(reachedUsers(task(load), { events: [...events, stop], elapsedMs: 31_000 })).toEqual({ amount, varies: true })
})

test('the users of a scenario count while they finish, but not while only a scenario with a rate goes on', () => {
  const visit = { request, load: { users: 5, duration: '10s' } }
  const mixed = requireTaskSpec({ scenarios: { visit, poll: { request, load: { rate: 1, duration: '1m' } } } })
  const usersWith = (verdict: string | null) => {
    const scenarios = [
      { name: 'visit', elapsedMs: 11_000, plan: [], verdict },
      { name: 'poll', elapsedMs: 12_000, plan: [[0, 1]] },
    ]
    return reachedUsers(mixed, { events: [], elapsedMs: 12_000, scenarios }, true)?.amount
  }
  expect([usersWith(null), usersWith('passed')]).toEqual([5, 0])
})
