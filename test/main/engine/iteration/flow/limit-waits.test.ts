import { expect, test } from 'vitest'
import { courseOf, movedTo } from '../../../../../src/shared/task/load/waiting-load.ts'
import { compileLoad, AWAITED_START_MS } from '../../../../../src/shared/task/load/load.ts'
import { ALL, runUsers, simulateUsers, step, type Seen } from '../../../../support/simulated-users.ts'

const times = (seen: Seen[]): number[] => seen.map(({ at }) => Math.round(at))
const limited = (name: string, more: object = {}) => step(name, { rateLimit: 'api', ...more })
const run = (api: unknown, load: object, steps = [limited('a')], more: object = {}) =>
  runUsers({ rateLimits: { api }, load, steps, ...more })

test('users take turns, the wait is no response time, and the end cancels those who still wait', async () => {
  const { of, aggregate, samples } = await run({ rate: 2 }, { users: 5, duration: '2s' })
  expect(times(of('a'))).toEqual([0, 500, 1000, 1500])
  expect(new Set(of('a').map(({ user }) => user)).size).toBe(4)
  expect(aggregate.figures.time('response').percentile(100)).toBeLessThan(11_000)
  expect(aggregate.ledger()).toMatchObject({ completed: 4, cancelled: 5, failed: 0, dropped: 0 })
  expect(aggregate.figures.sent().unsentAtEnd).toBe(5)
  expect(samples).toHaveLength(2)
})

test('a login, parallel steps and a part of the flow each take a turn, and a branch that is not taken takes none', async () => {
  const steps = [limited('login', { once: 'user' }), limited('a'), limited('b'), limited('never'), step('free')]
  const flow = [{ parallel: ['a', 'b'] }, { if: 'step.n exists', do: ['never'] }, { rateLimit: 'api' }, 'free']
  const { seen } = await run({ rate: 1 }, { users: 1, iterations: 1 }, steps, {
    flow: [...flow, { set: 'n', value: '1' }],
  })
  expect(seen.map(({ step: name, at }) => `${name} ${Math.round(at)}`)).toEqual([
    'login 0',
    'a 1000',
    'b 2000',
    'free 3000',
  ])
})

test('a number of iterations is completed, however long the last ones wait', async () => {
  const { of, aggregate } = await run({ rate: '1/m' }, { users: 4, iterationsPerUser: 1 })
  expect(times(of('a'))).toEqual([0, 60_000, 120_000, 180_000])
  expect(aggregate.ledger()).toMatchObject({ completed: 4, cancelled: 0 })
})

test('each user can have a limit of its own, and a disabled one holds nobody', async () => {
  const load = { users: 2, duration: '2s' }
  expect(times((await run({ rate: 1, per: 'user' }, load)).of('a'))).toEqual([0, 0, 1000, 1000])
  expect((await run({ rate: 1, disabled: true }, load)).of('a')).toHaveLength(400)
})

test.each([
  ['steady', [0, 500, 2510, 3010]],
  ['catch-up', [0, 500, 2510, 2520]],
])('after a long pause, the mode %s goes on at %j', async (mode, expected) => {
  const steps = [limited('a'), limited('b', { thinkTime: '2s' })]
  expect(times((await run({ rate: 2, mode }, { users: 1, iterations: 2 }, steps)).seen)).toEqual(expected)
})

test('a user who takes two turns of a lenient limit has its time away deducted from both', async () => {
  const steps = [limited('a', { rateLimit: ['api', 'api'], thinkTime: '490ms' })]
  const { seen } = await run({ rate: 4, mode: 'lenient' }, { users: 1, iterations: 4 }, steps)
  expect(times(seen)).toEqual([0, 500, 1000, 1500])
})

test('users of a wave share their limit from the start, and send nothing after their stage', async () => {
  const stages = ['0s:2users', '1500ms:2users', '0s:0users', '2550ms:0users', '0s:2users', '1500ms:2users']
  const { seen, aggregate } = await run({ rate: 2, mode: 'equal-parts' }, { stages })
  expect(times(seen)).toEqual([0, 0, 1000, 1000, 4050, 4050, 5050, 5050])
  expect(aggregate.figures.sent().unsentAtEnd).toBe(aggregate.ledger().cancelled)
})

test('a user whose turn comes after the end of the load leaves its part to the others', async () => {
  const { seen } = await run(
    { rate: 1, mode: 'equal-parts' },
    { stages: ['0s:1users', '500ms:1users', '0s:2users', '1900ms:2users'] },
  )
  expect(times(seen)).toEqual([0, 500, 1000, 2000])
})

test('stages change the rate, and after them nobody passes', async () => {
  const stages = ['0s:2', '1s:2', '0s:0', '1s:0', '0s:4', '1s:4']
  const expected = [0, 500, 2000, 2250, 2500, 2750]
  expect(times((await run({ stages }, { users: 1, duration: '5s' })).of('a'))).toEqual(expected)
  const counted = await run({ stages }, { users: 1, iterations: 9 })
  expect(counted.aggregate.ledger()).toMatchObject({ completed: 6, cancelled: 3 })
})

test('threads share a limit, and a stop ends the waits', async () => {
  const task = { rateLimits: { api: { rate: 1 } }, load: { users: 4, iterations: 40 }, steps: [limited('a')] }
  const { addNode, finish, of, samples } = await simulateUsers(task)
  for (const from of [0, 0.5]) (await addNode([{ from, to: from + 0.5 }])).stop(2500, 60_000)
  finish()
  expect(times(of('a'))).toEqual([0, 1000, 2000])
  expect(samples).toHaveLength(6)
})

test.each([
  ['a rate limit', { rateLimits: { api: { rate: '1/m' } } }, {}, { rateLimit: 'api' }],
  ['cutOff', { load: { users: 1, duration: '2s', cutOff: true } }, { thinkTime: '1m' }, {}],
])('an iteration that the end meets with %s keeps its failure, and counts no transaction', async (_, task, a, both) => {
  const steps = [step('a', { onFailure: 'fail-at-end', ...a, ...both }), step('b', both)]
  const flow = [{ transaction: 'all', do: ['a', 'b'] }]
  const given = { load: { users: 1, duration: '2s' }, steps, flow, ...task }
  const { seen, aggregate, samples } = await runUsers(given, () => ({ status: 500 }))
  expect(seen).toHaveLength(1)
  expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 1, cancelled: 0 })
  expect(aggregate.figures.steps().map(({ requests }) => requests)).toEqual([1, 0, 0])
  expect(samples.length).toBeLessThanOrEqual(3)
})

test('a login that has become too old has its own turn, and the step that it interrupts keeps its turn', async () => {
  const task = (login: object) => ({
    rateLimits: { api: { rate: 5 }, logins: { rate: '1/m' } },
    load: { users: 10, duration: '8s' },
    relogin: { after: '1s' },
    steps: [step('login', { once: 'user', ...login }), limited('a')],
  })
  const free = await runUsers(task({}))
  expect(free.of('login').length).toBeGreaterThan(30)
  expect(free.of('a')).toHaveLength(40)
  expect((await runUsers(task({ rateLimit: 'logins' }))).of('login')).toHaveLength(1)
})

test('the waits of parallel steps are no part of a transaction, and those who get no turn are cancelled', async () => {
  const flow = [{ transaction: 'both', do: [{ parallel: ['a', 'b'] }] }]
  const { aggregate } = await run({ rate: 2 }, { users: 10, duration: '3s' }, [limited('a'), limited('b')], { flow })
  const both = aggregate.figures.steps().at(-1)!
  expect([both.requests, Math.round(both.responseTime.max)]).toEqual([3, 10])
  expect(aggregate.ledger()).toMatchObject({ completed: 3, cancelled: 10 })
  expect(aggregate.figures.sent().unsentAtEnd).toBe(10)
})

test('counted iterations that the last stage leaves half done are cancelled, so the result warns', async () => {
  const { aggregate } = await run({ stages: ['0s:5', '1s:5'] }, { users: 2, iterations: 50 }, [step('a'), limited('b')])
  expect(aggregate.ledger()).toMatchObject({ completed: 5, cancelled: 45 })
  expect(aggregate.figures.sent().unsentAtEnd).toBeUndefined()
})

test.each(['run', 'user'])(
  'a scenario that follows another gets its turns from its real start (per %s)',
  async (per) => {
    const task = { rateLimits: { api: { stages: ['0s:2', '1s:2'], per } }, steps: [limited('a')] }
    const load = { users: 1, duration: '1s' }
    const { addNode, finish, of, timers } = await simulateUsers({ ...task, load })
    const held = movedTo(compileLoad({ ...load, startAfter: '1s' }), AWAITED_START_MS)
    const node = await addNode(ALL, { plan: { load: held, share: ALL, seed: 1 } })
    timers.advanceTo(10)
    node.setProfile(courseOf(movedTo(held, 11))!)
    finish()
    expect(times(of('a'))).toEqual([11, 511])
  },
)

const failing = ({ step: name }: Seen) => ({ status: name === 'a' ? 500 : 200 })

test.each([
  ['a later step', {}, undefined, 10],
  ['parallel steps', {}, ['a', { parallel: ['b', 'c'] }], 10],
  ['a loop and a part of the flow', {}, ['a', 'c', { repeat: 3, do: ['b'] }, { rateLimit: 'api' }], 3],
  ['nothing, with next-iteration', { onFailure: 'next-iteration' }, undefined, 200],
])('a user whose iteration fails waits for the turns of %s', async (_, a, flow, sent) => {
  const steps = [step('a', a), limited('b'), step('c')]
  const task = { rateLimits: { api: { rate: 5 } }, load: { users: 1, duration: '2s' }, steps, flow }
  const { of, aggregate, samples } = await runUsers(task, failing)
  // The first turn is at the start.
  expect(of('a').length).toBeOneOf([sent, sent + 1])
  expect(aggregate.ledger()).toMatchObject({ failed: of('a').length, cancelled: 0 })
  expect(samples.length).toBeLessThanOrEqual(3)
})

test.each([{ duration: '2s' }, { iterations: 5 }])('users who wait for skipped turns log out after %j', async (end) => {
  const steps = [step('a'), limited('b'), step('logout', { once: 'leave' })]
  const task = { rateLimits: { api: { rate: '1/m' } }, load: { users: 3, ...end }, steps }
  expect((await runUsers(task, failing)).of('logout')).toHaveLength(3)
})
