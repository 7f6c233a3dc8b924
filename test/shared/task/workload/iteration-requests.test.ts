import { expect, test } from 'vitest'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { iterationRequests } from '../../../../src/shared/task/workload/iteration-requests.ts'

test.each([
  [{ rate: 80 }, 2],
  [{ rate: 80, users: 10 }, 1],
  [{ users: 10 }, 1],
])('with the load %j, an iteration of a login and a page has at least %i requests', (load, least) => {
  const request = { url: 'http://127.0.0.1/' }
  const steps = [
    { name: 'login', once: 'user', request },
    { name: 'page', request },
  ]
  expect(iterationRequests(requireTaskSpec({ load: { ...load, duration: '1m' }, steps })).least).toBe(least)
})
