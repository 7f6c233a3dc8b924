import { expect, it, vi } from 'vitest'
import { RequestLimit } from '../../../../src/main/engine/schedule/request-limit.ts'
import { rateForUsers } from '../../../../src/main/node/worker/rate-for-users.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { runScript } from '../../../support/script-run.ts'
import { ALL, simulateUsers, step } from '../../../support/simulated-users.ts'

const HALVES = [[{ from: 0, to: 0.5 }], [{ from: 0.5, to: 1 }]]
const steps = [step('login', { once: 'user' }), step('use'), step('logout', { once: 'leave' })]

async function limited(perSecond: number, task: object = {}) {
  const simulation = await simulateUsers({ load: { users: 10, duration: '6s' }, steps, ...task })
  vi.spyOn(process.hrtime, 'bigint').mockImplementation(() => BigInt(Math.round(1e9 + simulation.timers.now() * 1e6)))
  const { buffer } = new RequestLimit().setRate(perSecond)
  for (const share of HALVES) await simulation.addNode(share, {}, buffer)
  simulation.finish()
  return simulation
}

it('holds the users of two threads to one rate, and lets all of them take turns while they stay logged in', async () => {
  const { of, samples, aggregate } = await limited(5, { thresholds: ['max < 11ms'] })
  expect(['login', 'use', 'logout'].map((name) => of(name).length)).toEqual([10, 31, 10])
  for (const own of Map.groupBy(of('use'), ({ user }) => user).values()) expect(own.length).toBeGreaterThanOrEqual(3)
  expect(samples.filter(({ second }) => second < 6).every(({ usersHeld }) => usersHeld)).toBe(true)
  expect(aggregate.thresholds()).toMatchObject([{ ok: true }])
})

it('neither slows nor reports users that stay below it', async () => {
  const { of, samples } = await limited(200, { pacing: '1s' })
  expect([of('use').length, samples.some(({ usersHeld }) => usersHeld)]).toEqual([60, false])
})

it('lets all users of a script take turns', async () => {
  const users: number[] = []
  await runScript({ users: 3, iterations: 12 }, async (_, { user }) => void users.push(user), {
    started: (run) => run.limitUsers(new RequestLimit().setRate(40).buffer),
  })
  expect(new Set(users.slice(-6)).size).toBe(3)
})

it('divides what the rates of a node leave among its runs with users', () => {
  const run = (runId: string, load: object, share = ALL, spec = {}) => ({
    runId,
    spec,
    share,
    elapsedMs: 0,
    load: compileLoad({ duration: '1m', ...load }),
  })
  const users = [run('a', { connections: 5 }), run('b', { connections: 5 }), run('c', { connections: 5 }, [])]
  expect(rateForUsers(100, [...users, run('d', { rate: 80 }, HALVES[0])])).toBe(30)
  expect(rateForUsers(100, [...users, run('d', { rate: 80, startAfter: '1m' })])).toBe(50)
  expect(rateForUsers(100, [...users, run('d', { rate: 100 })])).toBe(0)
  const scenario = (runId: string, spec: object) => run(runId, { connections: 5 }, ALL, spec)
  expect(rateForUsers(100, [scenario('a.1', {}), scenario('a.2', {})])).toBe(100)
  expect(rateForUsers(100, [scenario('a.1', {}), scenario('a.2', { code: {} })])).toBe(50)
})
