import { expect, test } from 'vitest'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { subdivide } from '../../../../src/shared/cluster/split.ts'
import { OpenFeed } from '../../../../src/main/engine/schedule/open-feed.ts'
import { Schedule } from '../../../../src/main/engine/schedule/schedule.ts'
import { StartedNumbers } from '../../../../src/main/engine/schedule/started-numbers.ts'
import { UserPool } from '../../../../src/main/engine/schedule/user-pool.ts'
import { dueBefore, withRate } from '../../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'
import { rankOf } from '../../../../src/main/engine/script/scenario-group.ts'

function loadOf(load, startTime?: string) {
  const executor = load.stages === undefined ? 'constant-arrival-rate' : 'ramping-arrival-rate'
  const script = { file: 'a.js', modules: { 'a.js': '' }, options: { scenarios: { a: { executor, startTime } } } }
  return taskLoad(requireTaskSpec({ load, script })).load
}

function started({ profile }, { share = WHOLE, isFree = (_: number) => true } = {}) {
  const all: { ms: number; n: number }[] = []
  const schedule = new Schedule({ profile, share, arrivals: 'uniform', seed: 1 })
  const feed = new OpenFeed(schedule, (ms, n) => isFree(ms) && all.push({ ms, n }) > 0, {
    warmupMs: () => 0,
    dropped() {},
  })
  feed.numbers = new StartedNumbers()
  for (let ms = 1000; !feed.ended(ms); ms += 1000) feed.startDue(ms, ms)
  return all
}

test.each([
  [{ rate: '20/m', duration: '4s' }, undefined, [0, 3000]],
  [{ rate: '5/m', duration: '4s' }, '2s', [2000]],
  [{ rate: 1, duration: '2s' }, undefined, [0, 1000]],
  [{ stages: [{ duration: '3s', target: 1.5 }] }, undefined, [2000, 2828]],
])('the iterations of %j start when they do in k6', (load, startTime, instants) => {
  expect(started(loadOf(load, startTime)).map(({ ms }) => Math.round(ms))).toEqual(instants)
})

test.each([0.7, 3, 2000, 40_000])('the master expects what a script starts at %d/s, also after a change', (rate) => {
  for (const load of [{ rate, duration: '4s' }, { stages: [{ duration: '4s', target: rate }] }]) {
    const profile = withRate(loadOf(load).profile, 2000, rate / 2)
    const all = started({ profile })
    for (const end of [1000, 2000, 3000, 4000])
      expect(all.filter(({ ms }) => ms < end).length).toBe(dueBefore(profile, end))
  }
})

test.each([1, 3])('dropped iterations use up no numbers, on %d threads', (threads) => {
  const load = loadOf({ rate: 1000, duration: '3s' })
  const numbers = subdivide(WHOLE, threads).flatMap((share) =>
    started(load, { share, isFree: (ms) => ms % 1000 < 100 }).map(({ n }) => n),
  )
  expect(new Set(numbers).size).toBe(300)
  expect(Math.max(...numbers)).toBeLessThanOrEqual(threads === 1 ? 300 : 310)
})

test.each([
  ['pre-allocated users take turns, and added ones join them', { preAllocated: 3 }, undefined, '1231', '23142'],
  ['a search uses added users only when it needs them', { preAllocated: 3 }, true, '1231', '23123'],
  ['without a stated number, as few users as possible are used', {}, undefined, '1111', '44444'],
])('at a rate, %s', (_, plan, isSearch, before, after) => {
  const load = { ...loadOf({ rate: 1, duration: '1m' }), isSearch }
  const pool = new UserPool((number) => ({ number, disconnect() {} }), { load, share: WHOLE, ...plan })
  expect([...pool.addInAdvance(5)]).toHaveLength(5)
  const together = (length: number) => {
    const users = Array.from({ length }, () => pool.take(1)!)
    for (const user of users) pool.release(user, 1)
    return users[0].number
  }
  const oneByOne = ({ length }: string) => Array.from({ length }, () => together(1)).join('')
  expect(oneByOne(before)).toBe(before)
  together(4)
  expect(oneByOne(after)).toBe(after)
})

test('a later scenario begins with the users that no other has had', () => {
  const reuse = { offset: 0, count: 3, earlier: [{ offset: 0, count: 1 }] }
  const pool = new UserPool((id) => ({ id, number: id, disconnect() {} }))
  const created = [...pool.addInAdvance(4, (user) => rankOf(user, reuse))]
  expect(created.map(() => pool.take(1)!.id)).toEqual([2, 3, 1, 4])
})
