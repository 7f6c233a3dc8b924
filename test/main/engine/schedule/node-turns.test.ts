import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { ClosedFeed } from '../../../../src/main/engine/schedule/closed-feed.ts'
import { OpenFeed } from '../../../../src/main/engine/schedule/open-feed.ts'
import { newNodeCounter } from '../../../../src/main/engine/schedule/node-turns.ts'
import { Schedule } from '../../../../src/main/engine/schedule/schedule.ts'
import { StartedNumbers } from '../../../../src/main/engine/schedule/started-numbers.ts'
import { UserTurns } from '../../../../src/main/engine/schedule/user-turns.ts'
import { subdivide } from '../../../../src/shared/cluster/split.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'

const WHOLE = [{ from: 0, to: 1 }]

function threadsOf(load, share, lastRow = Infinity) {
  const counter = newNodeCounter(share)
  const parts = subdivide(share, 3)
  const threads = parts.map((part) => new UserTurns(load, part, lastRow, counter))
  for (const turns of threads) turns.startCounting()
  return { parts, threads }
}

function rest(turns: UserTurns): number[] {
  const numbers = []
  while (turns.hasNext) numbers.push(turns.next())
  return numbers
}

function ofOneThread(load, share, lastRow = Infinity): number[] {
  const turns = new UserTurns(load, share, lastRow)
  turns.startCounting()
  return rest(turns).sort((a, b) => a - b)
}

const loads = fc
  .record({ connections: fc.integer({ min: 4, max: 20 }), requests: fc.integer({ min: 20, max: 80 }) })
  .map(compileLoad)
const shares = fc.constantFrom(
  WHOLE,
  [{ from: 0.25, to: 0.75 }],
  [
    { from: 0, to: 0.25 },
    { from: 0.5, to: 1 },
  ],
)
const takers = fc.array(fc.integer({ min: 0, max: 2 }), { maxLength: 100 })

describe('the threads of a node', () => {
  it('use the numbers and rows of a single thread, whichever of them has the users', async () => {
    await fc.assert(
      fc.property(loads, shares, takers, fc.integer({ min: 1, max: 100 }), (load, share, order, lastRow) => {
        const { threads } = threadsOf(load, share, lastRow)
        const numbers = [...order.map((i) => threads[i].next()).filter((n) => n > 0), ...rest(threads[1])]
        expect(numbers).toEqual(ofOneThread(load, share, lastRow))
        expect(threads.map((turns) => turns.hasNext)).toEqual([false, false, false])
      }),
    )
  })

  it('go on with their own users when one of them hears of a new share, and use each number once', async () => {
    await fc.assert(
      fc.property(loads, shares, takers, (load, share, order) => {
        const { parts, threads } = threadsOf(load, share)
        const before = order.map((i) => threads[i].next()).filter((n) => n > 0)
        const all = ofOneThread(load, share)
        const begun = threads[2].progress.reduce((sum, { first, end, round }) => sum + (end - first) * round, 0)
        expect(begun).toBe(before.length)
        threads[0].setShare(parts[0])
        expect(threads.reduce((sum, turns) => sum + turns.left, 0)).toBe(all.length - before.length)
        expect([...before, ...threads.flatMap(rest)].sort((a, b) => a - b)).toEqual(all)
      }),
    )
  })

  /** One thread sends `before` iterations in the warm-up. The others have not noticed its end yet. */
  function warmedUp(plain, share, before, counter) {
    const parts = counter === undefined ? [share] : subdivide(share, 3)
    const threads = parts.map((part) => new UserTurns({ ...plain, warmupMs: 1000 }, part, Infinity, counter))
    const warmup = Array.from({ length: before }, () => threads[0].next())
    threads[0].startCounting()
    return { parts, threads, warmup }
  }

  it('share the iterations that follow a warm-up, also if the share changes meanwhile', async () => {
    await fc.assert(
      fc.property(loads, shares, fc.nat(50), takers, fc.boolean(), (load, share, before, order, changes) => {
        const { parts, threads, warmup } = warmedUp(load, share, before, newNodeCounter(share))
        expect(threads[1].next()).toBe(0)
        for (const turns of threads) turns.startCounting()
        const first = order.map((i) => threads[i].next()).filter((n) => n > 0)
        if (changes) threads[0].setShare(parts[0])
        const numbers = [...warmup, ...first, ...(changes ? threads.flatMap(rest) : rest(threads[2]))]
        const alone = warmedUp(load, share, before, undefined)
        const expected = [...alone.warmup, ...rest(alone.threads[0])]
        expect(numbers.sort((a, b) => a - b)).toEqual(expected.sort((a, b) => a - b))
      }),
    )
  })
})

describe('a thread whose user has not begun', () => {
  /** Two threads with a user each, in the order of a ramp. An iteration lasts until the next call. */
  function feedsOf(spec) {
    const [load, counter, numbers] = [compileLoad({ connections: 2, ...spec }), newNodeCounter(WHOLE), []]
    const feeds = subdivide(WHOLE, 2).map((part) => {
      let running = 0
      const start = (_: number, n: number): boolean => numbers.push(n) > 0 && ++running > 0
      const feed = new ClosedFeed(load, part, () => running, start, undefined, counter)
      const runAt = (ms: number): void => {
        running = 0
        feed.startDue(ms, Infinity)
      }
      return { feed, runAt }
    })
    return { feeds: feeds.toReversed(), numbers }
  }

  it.each([
    [{ ramp: '12s' }, 1],
    [{}, 0],
  ])('counts it as not started only if a ramp was too slow: %j', (ramp, unstarted) => {
    const { feeds, numbers } = feedsOf({ requests: 2, ...ramp })
    for (const ms of [6001, 6002]) feeds[0].runAt(ms)
    feeds[1].runAt(6003)
    expect(numbers).toEqual([1, 2])
    expect(feeds.map(({ feed }) => feed.unstartedUsers)).toEqual([0, unstarted])
  })

  it.each([{ requests: 4 }, { duration: '1m' }])('keeps the common count after a sleep: %j', (end) => {
    const { feeds, numbers } = feedsOf({ ...end, ramp: '12s' })
    feeds[0].runAt(6001)
    for (const { feed } of feeds) feed.skip(8000)
    for (const ms of [8000, 8001]) feeds[0].runAt(ms)
    feeds[1].runAt(30_000)
    expect(numbers).toEqual([1, 2, 3, 4])
  })

  it('keeps the common count of a number of iterations if the node begins late', () => {
    const { feeds, numbers } = feedsOf({ requests: 4, ramp: '12s' })
    for (const { feed } of feeds) feed.skip(2000)
    for (const ms of [6001, 6002, 6003]) feeds[0].runAt(ms)
    expect(numbers).toEqual([1, 2, 3])
  })

  it('skips the numbers that another node may have used if its own begins late', () => {
    const { feeds, numbers } = feedsOf({ duration: '1m' })
    for (const { feed, runAt } of feeds) {
      feed.skip(2000)
      runAt(2000)
    }
    expect(numbers).toEqual([256_002, 256_001])
  })
})

describe('at a rate', () => {
  it('a thread that drops all its arrivals keeps no number from the others', () => {
    const { memory } = newNodeCounter(WHOLE)
    const { profile, arrivals } = compileLoad({ rate: 10, duration: '1s' })
    const started = []
    const feeds = subdivide(WHOLE, 2).map((share, i) => {
      const start = (_: number, n: number): boolean => i === 1 && started.push(n) > 0
      const schedule = new Schedule({ profile, arrivals, share, seed: 1 })
      const feed = new OpenFeed(schedule, start, { warmupMs: () => 0, dropped: () => {} })
      feed.numbers = new StartedNumbers()
      feed.numbers.countTogether(memory)
      return feed
    })
    for (const feed of feeds) feed.startDue(1000, Infinity)
    expect(started).toEqual([1, 2, 3, 4, 5])
  })

  it('no thread leaves a gap for the arrivals that it drops', () => {
    const { memory } = newNodeCounter(WHOLE)
    const [busy, free] = [new StartedNumbers(), new StartedNumbers()]
    for (const numbers of [busy, free]) numbers.countTogether(memory)
    const start = (numbers: StartedNumbers, n: number): number => {
      const offered = numbers.offer(n, WHOLE, n)
      numbers.use()
      return offered
    }
    for (const dropped of [1, 2, 3]) busy.offer(dropped, WHOLE, dropped)
    expect([start(free, 4), start(busy, 5), start(free, 6)]).toEqual([2, 1, 3])
    free.countAloneFrom(7)
    expect(start(free, 7)).toBe(7)
  })
})
