import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { createScriptLane } from '../../../src/main/engine/script/create-script-lane.ts'
import { createInitialUsers } from '../../../src/main/engine/initial-users.ts'
import { threadPlans } from '../../../src/main/engine/thread-plans.ts'
import { english } from '../../../src/shared/messages/message.ts'
import { taskLoad } from '../../../src/shared/task/workload/task-load.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

afterEach(() => vi.restoreAllMocks())

/** Creates the initial users of the first of two threads. Each takes `msPerUser` and `memoryPerUser` of all memory. */
async function create(load, { preAllocatedVUs = 0, startMs = 0, msPerUser = 0, memoryPerUser = 0 } = {}) {
  const options = { scenarios: { buy: { preAllocatedVUs } } }
  const spec = requireTaskSpec({ load, script: { file: 'a.js', modules: { 'a.js': '' }, options } })
  const [plan] = threadPlans({ spec, load: taskLoad(spec).load, share: [{ from: 0, to: 1 }], seed: 1 }, 2, 'http1')
  let users = 0
  vi.spyOn(process, 'uptime').mockImplementation(() => (startMs + users * msPerUser) / 1000)
  const { lane } = createScriptLane(spec, { ...plan, options: plan, createUser: async () => ({ id: ++users }) })
  onTestFinished(() => lane.close())
  const warning = await createInitialUsers(lane, plan, () => users * memoryPerUser)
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

test.each([
  [{ msPerUser: 100 }, 150, 'Only 150 of 500 virtual users were created in 15 s.'],
  [{ msPerUser: 100, startMs: 10_000 }, 50, 'Only 50 of 500'],
  [{ msPerUser: 100, startMs: 16_000 }, 20, 'Only 20 of 500'],
  [{ memoryPerUser: 0.01 }, 50, 'The first 50 of 500 virtual users fill half'],
])('with %j, it stops early and warns', async (cost, users, text) => {
  expect(await create(USERS, cost)).toEqual({ users, warning: expect.stringContaining(text) })
})
