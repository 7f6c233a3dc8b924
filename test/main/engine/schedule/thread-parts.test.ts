import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  divideArrivals,
  divideUsers,
  joinParts,
  withShares,
} from '../../../../src/main/engine/schedule/thread-parts.ts'
import { UserIds } from '../../../../src/main/engine/schedule/virtual-users.ts'
import { keepingUsers } from '../../../../src/main/engine/run/thread-plans.ts'
import { ActiveUsers } from '../../../../src/shared/cluster/active-users.ts'
import { union } from '../../../../src/shared/cluster/share.ts'
import { userCount } from '../../../../src/shared/cluster/user-progress.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'

const WHOLE = [{ from: 0, to: 1 }]
const RAMP_MS = 100_000
const rampOf = (users: number) => compileLoad({ connections: users, ramp: '100s', duration: '200s' })
const upTo = (last: number): number[] => Array.from({ length: last }, (_, i) => i + 1)

function idsOf(load, { share, listed }, last: number): number[] {
  const ids = new UserIds(load, share)
  ids.setShare(share, listed)
  return upTo(last).filter((id) => ids.owns(id))
}
const allIds = (load, parts, last: number) => parts.flatMap((part) => idsOf(load, part, last)).sort((a, b) => a - b)
const activeIn = (load, { share, listed }, ms: number): number => new ActiveUsers(load, share, listed).at(ms)
const activeInAll = (load, parts, ms: number): number => parts.reduce((sum, part) => sum + activeIn(load, part, ms), 0)

/** Adds a thread at each instant, as a run does. */
function grown(load, share, users: number, instants: number[]) {
  let parts = [{ share }]
  for (const ms of instants.toSorted((a, b) => a - b)) {
    const divisions = parts.map((part) => {
      const active = activeIn(load, part, ms)
      const started = idsOf(load, part, users).slice(0, active)
      const division = divideUsers(load, part, 1 / (parts.length + 1), { active, highestId: started.at(-1) ?? 0 })
      const kept = division?.kept ?? part
      expect(idsOf(load, kept, users).slice(0, active)).toEqual(started)
      expect(activeIn(load, kept, ms)).toBe(active)
      return { kept, given: division?.given }
    })
    const given = divisions.flatMap((division) => division.given ?? [])
    parts = [...divisions.map(({ kept }) => kept), ...(given.length > 0 ? [joinParts(given)] : [])]
  }
  return parts
}

const users = fc.integer({ min: 2, max: 300 })
const instants = fc.array(fc.integer({ min: 0, max: RAMP_MS }), { minLength: 1, maxLength: 4 })
const shares = fc.constantFrom(WHOLE, [{ from: 0, to: 0.5 }], [{ from: 0.25, to: 0.875 }])

describe('the users of a ramp', () => {
  it('stay when they have started, and each is on one thread, and the ramp stays the same', async () => {
    await fc.assert(
      fc.property(users, shares, instants, fc.integer({ min: 0, max: RAMP_MS }), (count, share, times, ms) => {
        const load = rampOf(count)
        const parts = grown(load, share, count, times)
        expect(union(parts.map((part) => part.share))).toEqual(share)
        expect(allIds(load, parts, count)).toEqual(idsOf(load, { share }, count))
        expect(activeInAll(load, parts, ms)).toBe(activeIn(load, { share }, ms))
      }),
    )
  })

  it('are divided equally in the end', () => {
    const load = rampOf(300)
    expect(grown(load, WHOLE, 300, [10_000, 20_000]).map((part) => activeIn(load, part, RAMP_MS))).toEqual([
      100, 100, 100,
    ])
  })

  it('stay on their thread when the share of the node changes afterwards', async () => {
    await fc.assert(
      fc.property(users, shares, shares, instants, (count, share, next, times) => {
        const load = rampOf(count)
        const before = grown(load, share, count, times)
        const after = withShares(
          load,
          before,
          keepingUsers(
            before.map((part) => part.share),
            next,
            [],
          ),
        )
        const ofNode = idsOf(load, { share: next }, count)
        expect(allIds(load, after, count)).toEqual(ofNode)
        for (const [i, part] of before.entries()) {
          const staying = idsOf(load, part, count).filter((id) => ofNode.includes(id))
          expect(idsOf(load, after[i], count)).toEqual(expect.arrayContaining(staying))
        }
        for (const ms of [RAMP_MS / 3, RAMP_MS])
          expect(activeInAll(load, after, ms)).toBe(activeIn(load, { share: next }, ms))
      }),
    )
  })
})

describe('users that a change of the load adds', () => {
  const raised = (planned: number, last: number, more = {}) => ({
    ...compileLoad({ connections: planned, duration: '200s' }),
    users: { startRate: planned, pieces: [{ durationMs: RAMP_MS, target: last }] },
    ...more,
  })
  const planned = fc.integer({ min: 2, max: 40 })

  it('can all start if the load is changed again before it has reached them', async () => {
    await fc.assert(
      fc.property(planned, users, users, instants, (first, added, fewer, times) => {
        const parts = grown(raised(first, first + added + fewer), WHOLE, first + added + fewer, times)
        const load = raised(first, first + added)
        for (const part of parts) expect(idsOf(load, part, first + added)).toHaveLength(activeIn(load, part, RAMP_MS))
      }),
    )
  })

  it.each([false, true])(
    'can all go on when the share of the node changes (keepsNumbers: %s)',
    async (keepsNumbers) => {
      const nextShares = fc.constantFrom([{ from: 0, to: 0.5 }], [{ from: 0.5, to: 1 }])
      await fc.assert(
        fc.property(planned, users, nextShares, instants, (first, added, next, times) => {
          const [load, last] = [raised(first, first + added, { keepsNumbers }), first + added]
          const before = grown(load, WHOLE, last, times)
          const own = before.map((part) => part.share)
          const after = withShares(load, before, keepingUsers(own, next, []))
          const ofNode = idsOf(load, { share: next }, last)
          expect(allIds(load, after, last)).toEqual(ofNode)
          expect(union(after.map((part) => part.share))).toEqual(next)
          // A thread numbers its iterations by its planned users.
          const numbering = after.filter((part) => userCount(load, part.share) > 0)
          expect(activeInAll(load, numbering, RAMP_MS)).toBe(ofNode.length)
          expect(activeInAll(load, after, RAMP_MS / 3)).toBe(activeIn(load, { share: next }, RAMP_MS / 3))
          if (keepsNumbers || userCount(load, next) < after.length) return
          for (const [i, part] of before.entries())
            expect(idsOf(load, after[i], last)).toEqual(idsOf(load, part, last).filter((id) => ofNode.includes(id)))
        }),
      )
    },
  )
})

describe('at a rate', () => {
  it('the users that exist stay, and no number is given to two threads', () => {
    const load = compileLoad({ rate: 100, duration: '1m' })
    const { kept, given } = divideArrivals({ share: WHOLE }, 0.5, [1, 2, 3, 4, 5])
    expect([kept.share, given.share]).toEqual([[{ from: 0, to: 0.5 }], [{ from: 0.5, to: 1 }]])
    expect(idsOf(load, kept, 5)).toEqual(upTo(5))
    expect(allIds(load, [kept, given], 100)).toEqual(upTo(100))
  })
})
