import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { newNodeCounter } from '../../../../src/main/engine/schedule/node-turns.ts'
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
  it('use the numbers and rows of a single thread, whichever of them has the users', () => {
    fc.assert(
      fc.property(loads, shares, takers, fc.integer({ min: 1, max: 100 }), (load, share, order, lastRow) => {
        const { threads } = threadsOf(load, share, lastRow)
        const numbers = [...order.map((i) => threads[i].next()).filter((n) => n > 0), ...rest(threads[1])]
        expect(numbers).toEqual(ofOneThread(load, share, lastRow))
        expect(threads.map((turns) => turns.hasNext)).toEqual([false, false, false])
      }),
    )
  })

  it('go on with their own users when one of them hears of a new share, and use each number once', () => {
    fc.assert(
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

  it('count their own iterations after a warm-up', () => {
    const { threads } = threadsOf(compileLoad({ connections: 3, requests: 9, warmup: '1s' }), WHOLE)
    expect(threads.map((turns) => rest(turns).length)).toEqual([3, 3, 3])
  })
})

describe('at a rate', () => {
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
