import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { UserTurns } from '../../../../src/main/engine/schedule/user-turns.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { intervals, subdivide } from '../../../../src/shared/cluster/split.ts'
import { unknownProgress } from '../../../../src/shared/cluster/user-progress.ts'

const load = (connections, requests) => ({ model: 'closed', connections, requests, durationMs: null, warmupMs: 0 })
const upTo = (count) => Array.from({ length: count }, (_, i) => i + 1)
const sorted = (numbers) => numbers.toSorted((a, b) => a - b)

function counting(...parameters) {
  const turns = new UserTurns(...parameters)
  turns.startCounting()
  return turns
}

function take(turns, most = Infinity) {
  const numbers = []
  while (numbers.length < most && turns.hasNext) numbers.push(turns.next())
  return numbers
}

describe('UserTurns', () => {
  const users = fc.integer({ min: 1, max: 40 })
  const requests = fc.integer({ min: 0, max: 500 })

  it('numbers the iterations of one thread in order', () => {
    expect(take(counting(load(4, 10), WHOLE))).toEqual(upTo(10))
  })

  it('uses the numbers from 1 to the total, each once, however often the users move', async () => {
    const division = fc.record({
      weights: fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 3, maxLength: 3 }),
      executed: fc.array(fc.integer({ min: 0, max: 60 }), { minLength: 3, maxLength: 3 }),
    })
    await fc.assert(
      fc.property(users, requests, fc.array(division, { maxLength: 5 }), (users, requests, divisions) => {
        const threads = subdivide(WHOLE, 3).map((share) => counting(load(users, requests), share))
        const numbers = divisions.flatMap(({ weights, executed }) => {
          const taken = threads.flatMap((turns, i) => take(turns, executed[i]))
          const progress = threads.flatMap((turns) => turns.progress)
          for (const [i, interval] of intervals(weights).entries()) threads[i].setShare([interval], progress)
          return taken
        })
        expect(sorted([...numbers, ...threads.flatMap((turns) => take(turns))])).toEqual(upTo(requests))
      }),
    )
  })

  it('executes the whole number of iterations after a warm-up of any length', async () => {
    await fc.assert(
      fc.property(users, requests, fc.nat(100), (users, requests, warmup) => {
        const turns = new UserTurns(load(users, requests), WHOLE)
        const before = take(turns, warmup)
        turns.startCounting()
        const after = take(turns)
        expect(after).toHaveLength(requests)
        expect(new Set([...before, ...after]).size).toBe(before.length + requests)
      }),
    )
  })

  it('uses every row, and no more, if the warm-up has used some of them', () => {
    const turns = new UserTurns(load(4, 10), WHOLE, 10)
    const before = take(turns, 3)
    turns.startCounting()
    expect([...before, ...take(turns)]).toEqual(upTo(10))
  })

  it('skips numbers of users whose progress is unknown, but executes the iterations that they had left', () => {
    const [left, right] = subdivide(WHOLE, 2)
    const [lost, kept] = [left, right].map((share) => counting(load(4, 40), share))
    const reported = take(lost, 6)
    const progress = [...lost.progress, ...unknownProgress(load(4, 40), left, 1000)]
    const unreported = take(lost, 5)
    kept.setShare(WHOLE, progress)
    const after = take(kept)
    expect(reported.length + after.length).toBe(40)
    expect(new Set([...reported, ...unreported, ...after]).size).toBe(45)
  })

  it('goes on with the rows of its own users if those of a lost machine cannot be used', () => {
    const [left, right] = subdivide(WHOLE, 2)
    const kept = counting(load(4, 12), right, 12)
    const before = take(kept, 1)
    kept.setShare(WHOLE, unknownProgress(load(4, 12), left, 1000))
    expect([...before, ...take(kept)]).toEqual([3, 4, 7, 8, 11, 12])
  })

  it('never repeats a number when users move between threads in a run without an iteration limit', () => {
    const endless = load(10, null)
    const shares = subdivide(WHOLE, 2)
    const threads = shares.map((share) => counting(endless, share))
    const numbers = [1000, 2000, 3000].flatMap((atMs) => {
      const taken = threads.flatMap((turns) => take(turns, 5000))
      shares.reverse()
      for (const [i, turns] of threads.entries()) turns.setShare(shares[i], unknownProgress(endless, shares[i], atMs))
      return taken
    })
    expect(new Set(numbers).size).toBe(30_000)
  })
})
