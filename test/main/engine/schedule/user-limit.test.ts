import { expect, it, vi } from 'vitest'
import { RequestLimit } from '../../../../src/main/engine/schedule/request-limit.ts'
import { ratesOfRuns } from '../../../../src/main/node/worker/rates-of-runs.ts'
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

const mostPerSecond = (seen: { at: number }[]): number =>
  Math.max(...seen.map(({ at }) => seen.filter((one) => one.at >= at && one.at < at + 1000).length))

it('holds the requests of two threads to one rate, and lets all users take turns while they stay logged in', async () => {
  const { of, seen, samples, aggregate } = await limited(10, { thresholds: ['max < 11ms'] })
  expect(['login', 'logout'].map((name) => of(name).length)).toEqual([10, 10])
  expect(of('use').length).toBeGreaterThanOrEqual(50)
  expect(mostPerSecond(seen)).toBeLessThanOrEqual(11)
  for (const own of Map.groupBy(of('use'), ({ user }) => user).values()) expect(own.length).toBeGreaterThanOrEqual(3)
  expect(samples.filter(({ second }) => second < 6).every(({ usersHeld }) => usersHeld)).toBe(true)
  expect(aggregate.figures.thresholds()).toMatchObject([{ ok: true }])
})

it('holds the requests within one iteration, outside of the time of their transaction', async () => {
  const flow = [{ transaction: 'all', do: [{ repeat: 10, do: [{ parallel: ['a', 'b'] }] }] }]
  const task = { load: { users: 2, iterations: 2 }, steps: [step('a'), step('b')], flow }
  const { seen, aggregate } = await limited(10, { ...task, thresholds: ['all: max < 110ms'] })
  expect([seen.length, mostPerSecond(seen) <= 11]).toEqual([40, true])
  expect(aggregate.figures.thresholds()).toMatchObject([{ ok: true }])
})

it('drops the arrivals of a rate for which there are no turns', async () => {
  const task = { load: { rate: 10, duration: '6s' }, steps: ['a', 'b', 'c', 'd'].map((name) => step(name)) }
  const { seen, samples, aggregate } = await limited(10, task)
  const { completed, dropped } = aggregate.ledger()
  expect([completed + dropped, seen.length]).toEqual([60, 4 * completed])
  expect(completed).toBeGreaterThanOrEqual(15)
  expect(mostPerSecond(seen)).toBeLessThanOrEqual(11)
  expect(samples.some(({ usersHeld }) => usersHeld)).toBe(true)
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

it('divides what the rates of a node leave among its runs whose requests are not known', () => {
  const run = (runId: string, load: object, share = ALL, spec = {}) => ({
    runId,
    spec: { transport: {}, load, ...spec },
    share,
    elapsedMs: 0,
    load: compileLoad({ duration: '1m', ...load }),
  })
  const rates = (...runs) => Object.fromEntries(ratesOfRuns(100, runs))
  const users = [run('a', { connections: 5 }), run('b', { connections: 5 })]
  const idle = run('c', { connections: 5 }, [])
  expect(rates(...users, idle, run('d', { rate: 80 }, HALVES[0]))).toEqual({ a: 30, b: 30, c: 30 })
  expect(rates(...users, run('d', { rate: 80, startAfter: '1m' }))).toEqual({ a: 50, b: 50 })
  expect(rates(...users, run('d', { rate: 50 }, ALL, { steps: [step('x'), step('y')] }))).toEqual({ a: 0, b: 0 })
  expect(rates(...users, run('d', { rate: 10 }, ALL, { script: {} }))).toEqual({ a: 30, b: 30, d: 40 })
  const scenario = (runId: string, spec: object) => run(runId, { connections: 5 }, ALL, spec)
  expect(rates(scenario('a.1', {}), scenario('a.2', {}))).toEqual({ 'a.1': 100, 'a.2': 100 })
  expect(rates(scenario('a.1', {}), scenario('a.2', { code: {} }))).toEqual({ 'a.1': 50, 'a.2': 50 })
})
