import * as fc from 'fast-check'
import { describe, it, expect } from 'vitest'
import { ActiveUsers } from '../../../../src/shared/cluster/active-users.ts'
import { UserIds } from '../../../../src/main/engine/schedule/virtual-users.ts'
import { userCount } from '../../../../src/shared/cluster/user-progress.ts'
import { intervals, measure, subdivide } from '../../../../src/shared/cluster/split.ts'
import { usersAt, type ClosedLoad } from '../../../../src/shared/task/load/load.ts'

const load = (connections: number, requests: number | null): ClosedLoad => ({
  model: 'closed',
  connections,
  requests,
  durationMs: null,
  warmupMs: 0,
})

describe('userCount', () => {
  it('divides virtual users among nodes and threads without a remainder', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 300 }),
        fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1, maxLength: 6 }),
        fc.integer({ min: 1, max: 5 }),
        (connections, weights, threads) => {
          const shares = intervals(weights).flatMap((interval) => subdivide([interval], threads))
          expect(shares.reduce((sum, share) => sum + userCount(load(connections, null), share), 0)).toBe(connections)
        },
      ),
    )
  })
})

describe('ActiveUsers', () => {
  const count = fc.integer({ min: 0, max: 300 })
  const course = fc.record({
    startRate: count,
    pieces: fc.array(fc.record({ durationMs: fc.integer({ min: 0, max: 1000 }), target: count }), {
      minLength: 1,
      maxLength: 5,
    }),
  })
  const staged = (users: NonNullable<ClosedLoad['users']>): ClosedLoad => ({
    ...load(Math.max(1, users.startRate, ...users.pieces.map(({ target }) => target)), null),
    users,
  })

  it('has the planned number of users over all threads and nodes at every moment', async () => {
    await fc.assert(
      fc.property(
        course,
        fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1, maxLength: 6 }),
        fc.integer({ min: 1, max: 5 }),
        fc.array(fc.integer({ min: 0, max: 6000 }), { minLength: 1, maxLength: 20 }),
        (users, weights, threads, instants) => {
          const whole = staged(users)
          const shares = intervals(weights).flatMap((interval) => subdivide([interval], threads))
          const parts = shares.map((share) => ({ share, users: new ActiveUsers(whole, share) }))
          for (const ms of instants.sort((a, b) => a - b)) {
            const active = usersAt(whole, ms)
            const counts = parts.map((part) => part.users.at(ms))
            expect(counts.reduce((sum, one) => sum + one, 0)).toBe(active)
            for (const [i, { share }] of parts.entries())
              expect(Math.abs(counts[i]! - active * measure(share))).toBeLessThan(4)
          }
        },
      ),
    )
  })

  it('starts no user of one share when another share loses one', () => {
    const whole = staged({
      startRate: 0,
      pieces: [
        { durationMs: 1000, target: 100 },
        { durationMs: 1000, target: 0 },
      ],
    })
    const parts = subdivide([{ from: 0, to: 1 }], 3).map((share) => new ActiveUsers(whole, share))
    const counts = Array.from({ length: 2001 }, (_, ms) => parts.map((part) => part.at(ms)))
    for (const [ms, before] of counts.slice(0, -1).entries())
      for (const [i, one] of counts[ms + 1]!.entries())
        expect(Math.sign(one - before[i]!)).toBe(one === before[i] ? 0 : ms < 1000 ? 1 : -1)
    expect(counts[1000]).toEqual([33, 34, 33])
  })

  it('has all users at once if their number never changes', () => {
    expect(new ActiveUsers(load(7, null), [{ from: 0, to: 0.5 }]).at(0)).toBe(
      userCount(load(7, null), [{ from: 0, to: 0.5 }]),
    )
  })
})

describe('UserIds', () => {
  const whole = [{ from: 0, to: 1 }]
  const halves = [[{ from: 0, to: 0.5 }], [{ from: 0.5, to: 1 }]]
  const closed = { model: 'closed', connections: 6, durationMs: null, requests: 6, warmupMs: 0 }
  const take = (ids, count) => Array.from({ length: count }, () => ids.next())

  it('numbers the users of all shares from 1 to their number', () => {
    const ids = halves.map((share) => new UserIds(closed, share))
    expect(ids.flatMap((one) => take(one, 3)).sort()).toEqual([1, 2, 3, 4, 5, 6])
  })

  it.each([
    ['virtual users', closed],
    ['a rate', { model: 'open' }],
  ])('gives the ids of a share to the node that joins during the run, with %s', (_, load) => {
    const first = new UserIds(load, whole)
    const before = take(first, 6)
    expect(before).toEqual([1, 2, 3, 4, 5, 6])
    first.setShare(halves[0])
    const kept = before.filter((id) => first.owns(id))
    const joined = take(new UserIds(load, halves[1]), 6 - kept.length)
    expect([...kept, ...joined].sort()).toEqual(before)
    expect(joined).not.toContain(first.next())
  })

  it('gives no id twice when a share comes back', () => {
    const ids = new UserIds(closed, whole)
    take(ids, 6)
    ids.setShare(halves[0])
    ids.setShare(whole)
    expect(take(ids, 3)).toEqual([4, 5, 6])
  })
})
