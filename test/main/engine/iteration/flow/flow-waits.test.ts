import { describe, expect, test } from 'vitest'
import { RunPauses } from '../../../../../src/main/engine/threads/run-pauses.ts'
import { LIMITS, runUsers, simulateUsers, step, type Seen } from '../../../../support/simulated-users.ts'

const times = (seen: Seen[]): number[] => seen.map(({ at }) => Math.round(at))
const ship = step('ship', {}, '&id={{step.id}}')
const take = { take: 'q', as: 'id' }

test('a think time also follows the last step of a virtual user', async () => {
  const { of } = await runUsers({ load: { users: 1, duration: '1s' }, steps: [step('look', { thinkTime: '300ms' })] })
  expect(times(of('look'))).toEqual([0, 310, 620, 930])
})

describe('queues', () => {
  /** The first iteration gives, and the others take. */
  const roles = (give: unknown[], taken: unknown[]) => [
    { set: 'n', value: '{{seq}}' },
    { if: 'step.n == 1', do: give, else: taken },
  ]

  test('a value is put after the pauses before it, and the wait for it is no part of a response time', async () => {
    const { of, aggregate } = await runUsers({
      load: { users: 2, iterations: 2 },
      steps: [step('order', { thinkTime: '2s' }), step('ship', {}, '&id={{step.item.id}}')],
      flow: roles(['order', { put: 'q', value: '{"id":7}' }], [{ take: 'q', as: 'item' }, 'ship']),
    })
    expect(of('ship').map(({ at, text }) => [at, /id=(\d+)/.exec(text)![1]])).toEqual([[2010, '7']])
    expect(aggregate.figures.time('response').percentile(100)).toBeLessThan(11_000)
    expect(aggregate.figures.sent().queues).toMatchObject([{ put: 1, taken: 1, givenUp: 0 }])
  })

  test.each(['{"who":"{{vars.who}}"}', '{"who":{{json vars.who}}}'])('%s is put as valid JSON', async (value) => {
    const who = 'CORP\\tom "Ü"'
    const { of } = await runUsers({
      load: { users: 1, iterations: 1 },
      vars: { who },
      steps: [step('ship', {}, '&who={{step.item.who}}&')],
      flow: [{ put: 'q', value }, { take: 'q', as: 'item' }, 'ship'],
    })
    expect(of('ship')[0]!.text).toContain(`who=${encodeURIComponent(who)}&`)
  })

  test('a user who gives up does not fail, counts no transaction, and keeps the pace of its pauses', async () => {
    const { of, aggregate } = await runUsers({
      load: { users: 1, duration: '3s' },
      steps: [step('look'), { ...ship, thinkTime: '890ms' }],
      flow: [{ transaction: 'all', do: ['look', { ...take, wait: '0s' }, 'ship'] }],
    })
    expect(times(of('look'))).toEqual([0, 1000, 2000])
    expect(aggregate.ledger()).toMatchObject({ completed: 3, failed: 0 })
    expect(aggregate.figures.steps().map(({ requests }) => requests)).toEqual([3, 0, 0])
    expect(aggregate.figures.sent().queues).toMatchObject([{ givenUp: 3 }])
  })

  test('without any pause, giving up is still no busy loop', async () => {
    const task = { load: { users: 1, duration: '1s' }, steps: [ship], flow: [{ ...take, wait: 0 }, 'ship'] }
    expect((await runUsers(task)).aggregate.ledger().completed).toBe(10)
  })

  test.each([
    ['its duration', { users: 3, duration: '2s' }, null],
    ['a stop', { users: 3, iterations: 3 }, 2000],
  ])('%s ends the waits of a scenario', async (_, load, stopMs) => {
    const { addNode, finish, samples, aggregate } = await simulateUsers({
      load,
      steps: [ship],
      flow: [{ ...take, wait: '5m' }, 'ship'],
    })
    const run = await addNode()
    if (stopMs !== null) run.stop(stopMs, 5000)
    finish()
    expect(samples).toHaveLength(3)
    expect(aggregate.ledger()).toMatchObject({ completed: 3, cancelled: 0 })
    expect(aggregate.figures.sent().queues).toMatchObject([{ givenUp: 0, stillWaiting: 3 }])
  })

  test('the last of a number of arrivals may still wait', async () => {
    const { of } = await runUsers({
      load: { rate: 10, iterations: 2 },
      steps: [ship],
      flow: roles([{ pause: '3s' }, { put: 'q', value: '1' }], [take, 'ship']),
    })
    expect(of('ship')).toHaveLength(1)
  })

  test('a loop can put thousands of values, and a missing one fails the iteration', async () => {
    const ids = JSON.stringify({ ids: [...Array(10_000).keys(), null].slice(1) })
    const { aggregate } = await runUsers(
      {
        load: { users: 1, iterations: 1 },
        steps: [step('list', { extract: { ids: '$.ids' } })],
        flow: ['list', { forEach: 'step.ids', as: 'id', limit: 10_000, do: [{ put: 'q', value: '{{step.id}}' }] }],
      },
      () => ({ body: ids }),
    )
    expect(aggregate.figures.sent().queues).toMatchObject([{ put: 9999 }])
    expect(aggregate.errors()[0]!.message).toBe('nothing was put into the queue q, because a value is missing')
  })

  test('a secret stays masked for its taker, whatever it is called there', async () => {
    const token = 'Zq81-very-secret'
    const { of, samples } = await runUsers(
      {
        load: { users: 2, iterations: 2 },
        steps: [step('login', { extract: { token: '$.t' } }), step('ship', {}, '&id={{step.item.a}}')],
        flow: roles(['login', { put: 'q', value: '{"a":"{{step.token}}"}' }], [{ take: 'q', as: 'item' }, 'ship']),
      },
      (seen) => (seen.step === 'login' ? { body: JSON.stringify({ t: token }) } : { status: 500, body: `no ${token}` }),
    )
    expect(of('ship')[0]!.text).toContain(token)
    expect(samples.flatMap(({ errorSamples }) => errorSamples)).toHaveLength(1)
    expect(JSON.stringify(samples)).not.toContain(token)
  })
})

describe('pauseUntil', () => {
  const steps = [step('login', { once: 'user' }), step('buy')]
  const sale = (load: object, moment: object, ...before: unknown[]) => ({
    load,
    steps,
    flow: [...before, moment, 'buy'],
  })

  test('users act at the moment; those who come later go on at once, and are counted once', async () => {
    const { of, aggregate } = await runUsers(
      sale({ users: 4, ramp: '4s', iterationsPerUser: 2 }, { pauseUntil: '2.2s' }),
    )
    const [inTime, late] = [(at: number) => at < 2200, (at: number) => at > 2200].map((is) =>
      times(of('login')).filter(is),
    )
    const expected = [...inTime!.map(() => 2200), ...late!.map((at) => at + 10)]
    expect(times(of('buy')).sort()).toEqual([...expected, ...expected.map((at) => at + 10)].sort())
    expect(late!.length).toBeGreaterThan(0)
    expect(aggregate.figures.sent()).toMatchObject({ punctualUsers: inTime!.length, lateUsers: late!.length })
  })

  test('with every, a user who misses a moment waits for the next, and none after the end takes place', async () => {
    const moment = { pauseUntil: '1s', every: '1s' }
    const { of, aggregate, samples } = await runUsers(sale({ users: 1, duration: '6s' }, moment, { pause: '1.5s' }))
    expect(times(of('buy'))).toEqual([2000, 4000])
    expect(aggregate.figures.sent()).toMatchObject({ punctualUsers: 2, lateUsers: 3 })
    expect(aggregate.ledger()).toMatchObject({ completed: 3, failed: 0, cancelled: 0 })
    expect(samples).toHaveLength(6)
  })

  test('response times count from the planned moment, even if the thread is late', async () => {
    const { addNode, timers, finish, aggregate } = await simulateUsers(
      sale({ users: 1, iterations: 1 }, { pauseUntil: '1s' }),
    )
    await addNode()
    timers.advanceTo(990)
    timers.stall(210)
    finish()
    expect(aggregate.figures.steps()[1]!.responseTime.max).toBeCloseTo(210, -1)
    expect(aggregate.figures.sent().lateUsers).toBeUndefined()
  })

  test('at a plain rate, the arrivals before the moment gather, and later ones are not late', async () => {
    const task = { load: { rate: 2, duration: '3s' }, steps: [step('buy')], flow: [{ pauseUntil: '1.9s' }, 'buy'] }
    const { of, aggregate } = await runUsers(task)
    expect(times(of('buy')).filter((at) => at <= 1900)).toEqual([1900, 1900, 1900, 1900])
    expect([aggregate.figures.sent().punctualUsers, aggregate.figures.sent().lateUsers]).toEqual([4, undefined])
  })

  test('the time includes the warm-up, and users who began in it count', async () => {
    const { of, aggregate } = await runUsers(
      sale({ users: 2, warmup: '1s', duration: '2s' }, { pauseUntil: '2s', every: '1m' }),
    )
    expect(times(of('buy'))).toEqual([2000, 2000])
    expect(aggregate.figures.sent()).toMatchObject({ requests: 2, punctualUsers: 2 })
  })

  test.each([
    [2000, 3000, { punctualUsers: 1 }],
    [6000, 1000, { lateUsers: 1 }],
  ])('a sleep of the machine for %i ms brings the moment nearer, and is no response time', async (ms, at, counts) => {
    const { addNode, timers, finish, of, aggregate } = await simulateUsers(
      sale({ users: 1, iterations: 1 }, { pauseUntil: '5s' }),
    )
    const pauses = new RunPauses()
    await addNode(undefined, { pauses })
    timers.advanceTo(999)
    pauses.add({ at: 999, ms })
    finish()
    expect(times(of('buy'))).toEqual([at])
    expect(aggregate.figures.sent()).toMatchObject(counts)
    expect(aggregate.figures.steps()[1]!.responseTime.max).toBeLessThan(11)
  })

  test('a user that moves to another node acts only there', async () => {
    const moment = { pauseUntil: '8s', every: '1m' }
    const { addNode, timers, finish, of } = await simulateUsers(sale({ users: 4, duration: '10s' }, moment))
    const [first, second] = [await addNode(), await addNode([])]
    first.setShare([{ from: 0, to: 0.5 }], 1000, LIMITS)
    second.setShare([{ from: 0.5, to: 1 }], 1000, LIMITS)
    timers.advanceTo(7000)
    finish()
    expect(
      of('buy')
        .map(({ user, at }) => `${user}@${at}`)
        .sort(),
    ).toEqual([1, 2, 3, 4].map((user) => `${user}@8000`))
  })
})
