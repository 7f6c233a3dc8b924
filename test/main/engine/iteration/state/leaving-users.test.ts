import { describe, expect, it } from 'vitest'
import { trySteps } from '../../../../../src/main/engine/try/try-steps.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { manualExample } from '../../../../support/manual-example.ts'
import { ALL, LIMITS, runUsers, simulateUsers, step, type Seen } from '../../../../support/simulated-users.ts'
import { startSite } from '../../../../support/site.ts'

const login = step('login', { once: 'user', extract: { token: '$.token' } })
const logout = step('logout', { once: 'leave' }, '&token={{step.token}}')
const steps = [login, step('use', { thinkTime: '1s' }), logout]
const slowSteps = [login, step('use', { thinkTime: '1m' }), step('use2'), logout]
const load = { users: 2, duration: '20s' }
const session = ({ step: name, user }: Seen) =>
  name === 'login' ? { body: `{"token":"t${user}"}`, fields: [`Set-Cookie: sid=s${user}`] } : {}
const VISIT = 'login use logout'

/** What each user has sent, without repetitions of `use`. */
function stories(seen: Seen[]): string[] {
  const ofUsers = [...Map.groupBy(seen, ({ user }) => user).values()]
  return ofUsers
    .map((own) =>
      own
        .map((one) => one.step)
        .join(' ')
        .replace(/( use)+/g, ' use'),
    )
    .sort()
}

describe('a user logs out', () => {
  it.each([
    { users: 3, iterations: 6 },
    { users: 3, duration: '2500ms' },
    { users: 3, iterationsPerUser: 2, ramp: '9s' },
    { users: 3, rate: 2, duration: '5s' },
  ])('with its own values and cookies: %j', async (own) => {
    const { seen, of, aggregate } = await runUsers({ load: own, steps }, session)
    expect(stories(seen)).toEqual([VISIT, VISIT, VISIT])
    for (const { user, text } of of('logout')) expect(text).toMatch(new RegExp(`token=t${user} .*sid=s${user}`, 's'))
    expect(aggregate.figures.steps()[2]).toMatchObject({ name: 'logout', requests: 3, failed: 0 })
    expect(aggregate.ledger()).toMatchObject({ started: of('use').length, completed: of('use').length })
    expect(aggregate.figures.sent().requests).toBe(seen.length)
  })

  it('right after its last iteration', async () => {
    const { of } = await runUsers({ load: { users: 2, iterationsPerUser: 1, ramp: '8s' }, steps }, session)
    expect(of('logout').map(({ at }) => at)).toEqual([2020, 6020])
  })

  it('after each iteration of a plain rate, even a failed one', async () => {
    const task = { load: { rate: 1, iterations: 2 }, steps: [{ ...login, once: undefined }, ...steps.slice(1)] }
    const { seen, of } = await runUsers(task, (one) => (one.step === 'use' ? null : session(one)))
    expect(stories(seen)).toEqual([`${VISIT} ${VISIT}`])
    expect(of('logout')[1]!.text).toContain('sid=s1')
  })

  it('on a stop, within an iteration or between two', async () => {
    const answer = (one: Seen) => (one.step === 'use' && one.user === 1 ? null : session(one))
    const { seen, addNode, finish, samples } = await simulateUsers({ load, steps: slowSteps }, answer)
    ;(await addNode()).stop(1000, 5000)
    finish()
    expect([stories(seen), samples.length]).toEqual([[VISIT, VISIT], 7])
  })

  it('when the number of users falls, and logs in again if it rises', async () => {
    const { seen, addNode, finish } = await simulateUsers({ load, steps }, session)
    ;(await addNode()).setProfile({ startRate: 2, pieces: [1, 1, 3].map((target) => ({ durationMs: 4000, target })) })
    finish()
    expect(stories(seen)).toEqual([VISIT, VISIT, `${VISIT} ${VISIT}`])
  })

  it('only at the end of a capacity search', async () => {
    const { seen, addNode, finish } = await simulateUsers({ load, steps, tags: { capacity_search: 'levels' } }, session)
    ;(await addNode()).setProfile({ startRate: 2, pieces: [1, 1, 2].map((target) => ({ durationMs: 4000, target })) })
    finish()
    expect(stories(seen)).toEqual([VISIT, VISIT])
  })

  it.each([
    { load, steps: slowSteps },
    { load, steps, pacing: '1m' },
    { load: { ...load, rate: 50 }, steps },
  ])('before another node uses its account (%#)', async (task) => {
    const { seen, of, addNode, finish } = await simulateUsers(task, session)
    ;(await addNode([{ from: 0, to: 0.5 }])).setShare([], 5000, LIMITS)
    ;(await addNode([{ from: 0.5, to: 1 }])).setShare(ALL, 5000, LIMITS)
    finish()
    expect(stories(seen.filter((one) => one.step !== 'use2'))).toEqual([VISIT, `${VISIT} ${VISIT}`])
    expect(of('login')[2]!.at - of('logout')[0]!.at).toBeGreaterThan(1000)
  })

  it('in waves with the others', async () => {
    const { of } = await runUsers({ load: { users: 200, duration: '500ms' }, steps }, session)
    expect([...Map.groupBy(of('logout'), ({ at }) => at).values()].map(({ length }) => length)).toEqual(
      Array(10).fill(20),
    )
  })

  it('without lowering the rates of the run', async () => {
    const { aggregate } = await runUsers({ load: { users: 200, duration: '500ms' }, steps }, session)
    aggregate.end(600)
    expect([aggregate.atMs, aggregate.figures.rates().achievedRate]).toEqual([500, 400])
  })

  it('only if it has logged in, and never logs in for that', async () => {
    const task = { load: { users: 2, duration: '900ms' }, steps, relogin: { status: 401, after: '500ms' } }
    const { seen } = await runUsers(task, (one) =>
      one.user === 1 || one.step === 'logout' ? { status: 401 } : session(one),
    )
    expect(stories(seen)).toEqual(['login', VISIT])
  })

  it('or fails the step when the time for it is over', async () => {
    const { addNode, timers, finish, aggregate, samples } = await simulateUsers(
      { load: { users: 50, duration: '500ms' }, steps },
      session,
    )
    await addNode()
    timers.advanceTo(505)
    timers.stall(31_000)
    finish()
    expect([aggregate.figures.steps()[2], samples.at(-1)]).toMatchObject([{ requests: 50, failed: 42 }, { last: true }])
  })

  it.each([200, 500])('in Try once, with the status %i', async (status) => {
    const site = await startSite(({ path }) => ({ status: path === '/logout' ? status : 200 }))
    const spec = requireTaskSpec({ ...manualExample('steps.md', 'once: leave', site), pacing: '1m' })
    const tried = await trySteps({ ...spec, steps: spec.steps! }, new Map(), '', {})
    expect([tried.steps!.map(({ name }) => name), tried.ok]).toEqual([['login', 'orders', 'logout'], status === 200])
  })
})

it('warns of a step with once: user that is written last', () => {
  const { warnings } = parseTaskSpec({ load, steps: steps.with(2, { ...logout, once: 'user' } as typeof logout) })
  expect(warnings).toMatchObject([{ path: 'steps[2].once', hint: expect.stringContaining('once: leave') }])
})

it('keeps a logout out of flows', () => {
  expect(parseTaskSpec({ load, steps, flow: ['use', 'logout'] })).toMatchObject({ problems: [{ path: 'flow[1]' }] })
})

it('a search that lowers the load keeps the users who could log in', async () => {
  const twoSeats = (one: Seen) => (Number(one.user) > 2 ? { status: 403 } : session(one))
  const { seen, addNode, finish } = await simulateUsers({ load, steps, tags: { capacity_search: 'levels' } }, twoSeats)
  ;(await addNode()).setProfile({ startRate: 0, pieces: [6, 2, 2, 2].map((target) => ({ durationMs: 4000, target })) })
  finish()
  expect(new Set(seen.slice(-10, -2).map((one) => one.step))).toEqual(new Set(['use']))
})

it('at a rate alone, each iteration is a new user who logs in, also without a logout', async () => {
  const { seen, addNode, finish } = await simulateUsers(
    { load: { rate: 2, duration: '3s' }, steps: [login, step('use')] },
    session,
  )
  await addNode()
  finish()
  expect(seen.map((one) => one.step).join(' ')).toBe(Array(6).fill('login use').join(' '))
})
