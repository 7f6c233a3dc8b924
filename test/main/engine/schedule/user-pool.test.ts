import { describe, expect, it } from 'vitest'
import { ARRIVE_MS, FINISH_MS, UserPool } from '../../../../src/main/engine/schedule/user-pool.ts'
import type { Share } from '../../../../src/shared/cluster/cluster.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'

const LOW = [{ from: 0, to: 0.5 }]
const HIGH = [{ from: 0.5, to: 1 }]

function poolOf(share: Share, load: LoadSpec = { connections: 4 }, hasRows = true) {
  const left = new Set<number>()
  const userOfIteration = hasRows ? new Map<number, number>() : undefined
  const plan = { load: compileLoad({ ...load, duration: '1m' }), share, userPool: load.userPool, userOfIteration }
  const pool = new UserPool((number) => ({ number, disconnect: () => void left.add(number) }), plan)
  const takeAll = () => Array.from({ length: pool.available }, (_, i) => pool.take(i + 1)!)
  return { pool, left, userOfIteration, takeAll, numbers: () => takeAll().map(({ number }) => number) }
}

describe('UserPool', () => {
  it('does not take pre-allocated users for unplanned ones after a thread was added', () => {
    const plan = { load: compileLoad({ rate: 10, duration: '1m' }), share: WHOLE, preAllocated: 10 }
    const pool = new UserPool((number) => ({ number, disconnect: () => {} }), plan)
    const ids = [...pool.addInAdvance(10)].map(({ number }) => number)
    pool.setShare(LOW, 0, false, { upTo: 10, ids, ranks: [] })
    const unplanned = Array.from({ length: 11 }, (_, i) => pool.isUnplanned(pool.take(i + 1)!))
    expect(unplanned).toEqual([...Array(10).fill(false), true])
  })

  it('waits for listed users that come from another thread, also if its share does not grow', () => {
    const { pool, numbers } = poolOf(LOW)
    pool.setShare(LOW, 0, false, { upTo: 4, ids: [1], ranks: [1] })
    pool.setShare(LOW, 0, true, { upTo: 4, ids: [1, 2], ranks: [1, 2] })
    expect(pool.available).toBe(0)
    pool.tick(ARRIVE_MS)
    expect(numbers()).toEqual([1, 2])
  })

  it('stops a moved user at its old place before it begins at the new one', () => {
    const [from, to] = [poolOf(LOW), poolOf(HIGH)]
    const [busy, idle] = from.takeAll()
    from.pool.release(idle!, 2)
    expect(to.numbers()).toEqual([3, 4])
    from.pool.setShare([], 0, true)
    to.pool.setShare(WHOLE, 0, true)
    expect([...from.left]).toEqual([2])
    expect([from.pool.mustStop(busy!, FINISH_MS - 1), from.pool.mustStop(busy!, FINISH_MS)]).toEqual([false, true])
    to.pool.tick(FINISH_MS)
    expect(to.pool.take(9)).toBeUndefined()
    from.pool.release(busy!, 1)
    expect([from.pool.available, from.left.size, from.userOfIteration!.size]).toEqual([0, 2, 0])
    to.pool.tick(ARRIVE_MS)
    expect(to.numbers()).toEqual([1, 2])
  })

  it('moves users without rows at once, and lets them finish their iteration', () => {
    const { pool, numbers } = poolOf(LOW, { connections: 4 }, false)
    const user = pool.take(1)!
    pool.setShare(HIGH, 0, true)
    expect([numbers(), pool.mustStop(user, 60_000)]).toEqual([[3, 4], false])
  })

  it('lets the users leave that a ramp has removed, and brings the same ones back', () => {
    const { pool, left, takeAll } = poolOf(LOW)
    const users = takeAll()
    users.forEach((user, i) => pool.release(user, i + 1))
    for (let now = 0; now < 1000; now += 25) {
      pool.release(pool.take(3)!, 3)
      pool.tick(now)
    }
    expect([...left]).toEqual([1])
    expect(takeAll()[1]).toBe(users[0])
  })

  it('disconnects many unused users a few at a time, each once, and none that is needed again', () => {
    const { pool, left, takeAll } = poolOf(WHOLE, { connections: 1000 })
    takeAll().forEach((user, i) => pool.release(user, i + 1))
    const counts = []
    for (let now = 0; now < 2000; now += 25) {
      pool.tick(now)
      if (left.size > 0 && counts.push(left.size) === 1) for (let n = 0; n < 500; n++) pool.take(n)
      expect([...left].filter((number) => number > 500)).toEqual([])
      left.clear()
    }
    expect(counts).toEqual([100, 100, 100, 100, 100])
  })

  it.each([1, 7, 11, 19])('goes on with the lowest numbers of a script after each change, order %i', (step) => {
    const load = compileLoad({ connections: 20, duration: '1m' })
    const pool = new UserPool((number) => ({ number, disconnect() {} }), { load, share: WHOLE, keepsLowest: true })
    let busy = []
    for (const wanted of [20, 3, 12, 1, 2]) {
      pool.setLoad(load)
      while (busy.length < wanted) busy.push(pool.take(1))
      // Each user ends one iteration, in an order that has nothing to do with its number.
      for (const user of busy.toSorted((a, b) => ((a.number * step) % 20) - ((b.number * step) % 20))) {
        busy = busy.filter((one) => one !== user)
        pool.release(user, 1)
        if (busy.length < wanted) busy.push(pool.take(1))
      }
      expect(busy.map(({ number }) => number).sort((a, b) => a - b)).toEqual(
        Array.from({ length: wanted }, (_, i) => i + 1),
      )
    }
  })

  it('needs only as many users for a rate as are busy at once, and keeps them when its share grows', () => {
    const { pool, left } = poolOf(LOW, { rate: 100 }, false)
    // Each new user of a script logs in.
    const used = new Set<object>()
    const execute = (atOnce: number): number => {
      for (let n = 0; n < 600; n += atOnce) {
        const users = Array.from({ length: atOnce }, (_, i) => pool.take(n + i)!)
        for (const [i, user] of users.entries()) {
          used.add(user)
          pool.release(user, n + i)
        }
      }
      return used.size
    }
    expect(execute(2)).toBe(2)
    pool.setShare(WHOLE, 12_000, true)
    expect([execute(4), execute(1), left.size]).toEqual([4, 4, 0])
  })

  it('lets the users of a pool take turns, and has none when all are busy', () => {
    const { pool, takeAll } = poolOf(HIGH, { rate: 10, userPool: 6 })
    const turns = Array.from({ length: 7 }, (_, n) => {
      const user = pool.take(n)!
      pool.release(user, n)
      return user.number
    })
    expect(turns).toEqual([4, 5, 6, 4, 5, 6, 4])
    expect([takeAll().length, pool.take(9)]).toEqual([3, undefined])
  })
})
