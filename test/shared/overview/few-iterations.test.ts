import { expect, test } from 'vitest'
import { reachedLoad } from '../../../src/shared/overview/reached-load.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

test.each([
  [{ iterations: 3 }, 3],
  [{ iterations: 30 }, 10],
  [{ iterationsPerUser: 3 }, 10],
])('a result of 10 users with %j is one of %i users', (length, users) => {
  const spec = requireTaskSpec({ load: { users: 10, ...length }, request: { url: 'http://a.test/' } })
  expect(reachedLoad(spec, { events: [], elapsedMs: 1000 }).users?.amount).toBe(users)
})
