import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { createScriptLane } from '../../../src/main/engine/script/create-script-lane.ts'
import { createInitialUsers } from '../../../src/main/engine/initial-users.ts'
import { threadPlans } from '../../../src/main/engine/run/thread-plans.ts'
import { english } from '../../../src/shared/messages/message.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

afterEach(() => vi.restoreAllMocks())

/** Creates the initial users of the first of two threads. Each takes `msPerUser` and `memoryPerUser` of all memory. */
async function create(load, { preAllocatedVUs = 0, msPerUser = 0, memoryPerUser = 0, onCreated = () => {} } = {}) {
  const options = { scenarios: { buy: { preAllocatedVUs } } }
  const spec = requireTaskSpec({ load, script: { file: 'a.js', modules: { 'a.js': '' }, options } })
  const [plan] = threadPlans({ spec, load: taskLoad(spec).load, share: [{ from: 0, to: 1 }], seed: 1 }, 2, 'http1')
  let users = 0
  vi.spyOn(performance, 'now').mockImplementation(() => users * msPerUser)
  const { lane } = createScriptLane(spec, { ...plan, options: plan, createUser: async () => ({ id: ++users }) })
  onTestFinished(() => lane.close())
  const warning = await createInitialUsers(lane, plan, onCreated, () => users * memoryPerUser)
  return { users, warning: warning && english(warning) }
}

const USERS = { connections: 1000, duration: '1m' }
const RATE = { rate: 1000, duration: '1m' }

test.each([
  ['its share of the virtual users', USERS, 0, 500],
  ['its share of preAllocatedVUs', RATE, 800, 400],
  ['no more users than may be busy at once', { ...RATE, maxInFlight: 100 }, 800, 50],
  ['enough users for iterations of 20 ms', RATE, 2, 10],
])('before the start, a thread creates %s', async (_, load, preAllocatedVUs, users) => {
  expect(await create(load, { preAllocatedVUs })).toEqual({ users, warning: null })
})

test('a thread creates all users however long that takes, and reports its progress', async () => {
  const counts = []
  const onCreated = (count) => counts.push(count)
  expect(await create(USERS, { msPerUser: 100, onCreated })).toEqual({ users: 500, warning: null })
  expect([...counts.slice(0, 3), counts.at(-1)]).toEqual([2, 4, 6, 500])
})

test('a thread stops early and warns if its users fill half of its memory', async () => {
  const warning = expect.stringContaining('The first 50 of 500 virtual users fill half')
  expect(await create(USERS, { memoryPerUser: 0.01 })).toEqual({ users: 50, warning })
})
