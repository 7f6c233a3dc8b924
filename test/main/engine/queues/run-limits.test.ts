import { expect, test } from 'vitest'
import { RunLimits } from '../../../../src/main/engine/queues/run-limits.ts'
import type { RateLimit } from '../../../../src/shared/task/task.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'

/** A machine whose users come back to the limit `awayMs` after they have passed. */
function machine(api: RateLimit, awayMs = 0) {
  const timers = new FakeTimers()
  const limits = new RunLimits(timers)
  const passed: Record<string, number[]> = {}
  const join = (scenario: string, users: number, comesThere = true) => {
    const client = limits.join(scenario, { api }, (_, { id, inMs }) =>
      timers.set(() => {
        ;(passed[scenario] ??= []).push(Math.round(timers.now()))
        timers.set(() => come(id, awayMs), awayMs)
      }, inMs!),
    )
    const come = (id: number, away: number | null): void =>
      client.request(0, [{ do: 'pass', limit: 'api', id, loadMs: timers.now(), joinedMs: 0, awayMs: away }])
    client.request(0, [{ do: 'users', count: users }])
    if (comesThere) for (let id = 0; id < users; id++) timers.set(() => come(id, null), 0)
    return client
  }
  return { timers, passed, join }
}

test('the scenarios that still run get the whole rate', () => {
  const { timers, passed, join } = machine({ rate: 4 })
  const [, short] = [join('long', 1), join('short', 30)]
  timers.advanceTo(3900)
  short.close()
  timers.advanceTo(19_900)
  expect(passed['long']!.length + passed['short']!.length).toBe(80)
  expect(passed['long']!.filter((ms) => ms > 4000)).toHaveLength(63)
})

test('with per: scenario, each has the rate', () => {
  const { timers, passed, join } = machine({ rate: 1, per: 'scenario' })
  for (const name of ['a', 'b']) join(name, 3)
  timers.advanceTo(2500)
  expect(passed).toEqual({ a: [0, 1000, 2000], b: [0, 1000, 2000] })
})

test('equal parts are divided by all active users, also by those who never come', () => {
  const { timers, passed, join } = machine({ rate: 1, mode: 'equal-parts' }, 10)
  const [, idle] = [join('a', 2), join('idle', 2, false)]
  timers.advanceTo(3000)
  idle.close()
  timers.advanceTo(8500)
  expect(passed['a']).toEqual([0, 0, 4000, 4000, 6000, 6000, 8000, 8000])
})

test('in the lenient mode, each first pass is free, but takes a turn', () => {
  const { timers, passed, join } = machine({ rate: 1, mode: 'lenient' }, 200)
  join('a', 3)
  timers.advanceTo(5000)
  expect(passed['a']).toEqual([0, 0, 0, 2800, 3800, 4800])
})

test('nobody passes while the lease of the node has ended', () => {
  const { timers, passed, join } = machine({ rate: 1 })
  const client = join('a', 1)
  client.extendLease(1500)
  timers.advanceTo(5000)
  client.extendLease(1500)
  timers.advanceTo(9000)
  expect(passed['a']).toEqual([0, 1000, 5000, 6000])
})
