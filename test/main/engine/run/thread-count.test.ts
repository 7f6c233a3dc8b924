import { describe, expect, it } from 'vitest'
import { canAddThreads, hasLoadToMove, initialThreads } from '../../../../src/main/engine/run/thread-count.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { OF_SCRIPT } from '../../../../src/shared/task/scenarios/user-numbers.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'https://shop/' }
const pausing = { steps: [{ request, thinkTime: '30s' }] }
const script = (body: string) => ({ script: { file: 'a.js', modules: { 'a.js': `export default () => { ${body} }` } } })

function planOf(load: object, task: object = { request }, more = {}) {
  const spec = requireTaskSpec({ ...task, load })
  return { spec, load: compileLoad(spec.load), share: [{ from: 0, to: 1 }], threads: 0, ...more }
}
const onEightCores = (...given: Parameters<typeof planOf>) => initialThreads(planOf(...given), 8)

describe('the first threads', () => {
  it('are one, unless the rate of the first seconds is too high for any work', () => {
    const rates = [1000, 60_000, 1_000_000].map((rate) => onEightCores({ rate, duration: '10s' }))
    expect(rates).toEqual([1, 3, 7])
    expect(onEightCores({ rate: 60_000, ramp: '1m', duration: '2m' })).toBe(1)
    expect(onEightCores({ rate: 60_000, duration: '10s' }, { request }, { share: [{ from: 0, to: 0.1 }] })).toBe(1)
  })

  it('do not depend on the work that the text of code shows', () => {
    const load = { rate: 1000, duration: '1m' }
    expect(onEightCores(load, script('for (let i = 0; i < 1e9; i++);'))).toBe(1)
    expect(onEightCores(load, { steps: [{ request, before: "crypto.subtle.sign('RSA-PSS', key, text)" }] })).toBe(1)
  })

  it('are enough for the users who start at once, because these cannot move later', () => {
    expect([50, 120].map((users) => onEightCores({ users, duration: '1m' }))).toEqual([1, 3])
    expect([500, 2000].map((users) => onEightCores({ users, duration: '1m' }, pausing))).toEqual([1, 4])
    expect(onEightCores({ users: 3000, ramp: '100s', duration: '100s' }, pausing)).toBe(1)
  })

  it('are as many as requested, but each has a connection or a user', () => {
    expect(onEightCores({ rate: 10, duration: '1s' }, { request }, { threads: 12 })).toBe(12)
    expect(onEightCores({ users: 3, duration: '1s' }, { request }, { threads: 8 })).toBe(3)
    expect(onEightCores({ rate: 100_000, duration: '1s', connections: 2 })).toBe(2)
    expect(onEightCores({ rate: 1_000_000, duration: '1s' }, { request }, { maxInFlight: 2 })).toBe(2)
  })

  it('are the same for scenarios with the same users', () => {
    const reuse = { offset: 0, count: 100, group: 0, groupUsers: 300, groupHasRate: false, earlier: [] }
    const numberings = { [OF_SCRIPT]: { counts: [], index: 0, planned: 300, reuse } }
    const plans = [20, 100].map((users) => planOf({ users, duration: '1m' }, script('')))
    const reusing = plans.map((plan) => ({ ...plan, load: { ...plan.load, numberings } }))
    expect(reusing.map((plan) => initialThreads(plan, 8))).toEqual([6, 6])
    expect(reusing.map(canAddThreads)).toEqual([false, false])
  })

  it('are one if a scenario with a rate has users that keep values from another', () => {
    const reuse = { offset: 0, count: 900, group: 0, groupUsers: 900, groupHasRate: true, earlier: [] }
    const numberings = { [OF_SCRIPT]: { counts: [], index: 0, planned: 900, reuse } }
    const plan = planOf({ users: 900, duration: '1m' }, script(''))
    const threadsOf = (threads, keepsValues) =>
      initialThreads({ ...plan, threads, load: { ...plan.load, numberings } }, 8, keepsValues)
    expect([threadsOf(0, true), threadsOf(4, true), threadsOf(0, false), threadsOf(4, false)]).toEqual([1, 1, 7, 4])
  })
})

describe('further threads', () => {
  const rate = { rate: 2000, duration: '1m' }

  it('are not added to a requested number', () => {
    expect([0, 1].map((threads) => canAddThreads(planOf(rate, { request }, { threads })))).toEqual([true, false])
  })

  it('are started at once where a rate has no users to give them', () => {
    const plans = [planOf({ ...rate, userPool: 200 }, pausing), planOf(rate, script('accounts[__VU]'))]
    expect(plans.map(canAddThreads)).toEqual([false, false])
    expect(initialThreads(plans[0], 8)).toBe(4)
  })

  it.each([
    ['a rate', rate, 30_000, true],
    ['a rate that is about to end', rate, 59_800, false],
    ['users who have all started', { users: 10, duration: '1m' }, 5000, false],
    ['a ramp', { users: 100, ramp: '20s', duration: '1m' }, 5000, true],
    ['the time after a ramp', { users: 100, ramp: '20s', duration: '1m' }, 25_000, false],
  ])('need load that has not begun: %s', (_, load, nowMs, expected) => {
    expect(hasLoadToMove(planOf(load).load, nowMs)).toBe(expected)
  })
})
