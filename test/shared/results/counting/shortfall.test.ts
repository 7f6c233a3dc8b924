import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Shortfall } from '../../../../src/shared/results/counting/shortfall.ts'

const due = (n: number) => ({ all: n, judged: n })

describe('Shortfall', () => {
  test('counts arrivals that no node has executed', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, due(100), 100)
    shortfall.close(1, due(100), 70)
    shortfall.close(2, due(100), 0)
    expect([shortfall.lost, shortfall.over]).toEqual([130, 0])
  })

  test('is reduced by late samples', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, due(100), 60)
    shortfall.close(1, due(100), 60)
    shortfall.addLate(1, 40)
    expect(shortfall.lost).toBe(40)
    shortfall.addLate(0, 40)
    expect([shortfall.lost, shortfall.over]).toEqual([0, 0])
  })

  test('counts surplus arrivals separately, without offsetting lost ones', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, due(100), 50)
    for (let second = 1; second < 5; second++) shortfall.close(second, due(100), 100)
    expect(shortfall.close(5, due(100), 120)).toBe(20)
    expect([shortfall.lost, shortfall.over]).toEqual([50, 20])
  })

  test('accepts that a node catches up in the next second', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, due(100), 70)
    expect(shortfall.close(1, due(100), 130)).toBe(0)
    expect([shortfall.lost, shortfall.over]).toEqual([0, 0])
  })

  test('accepts an arrival on the border between two seconds', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, due(100), 101)
    shortfall.close(1, due(100), 99)
    shortfall.close(2, due(100), 99)
    shortfall.close(3, due(100), 101)
    expect([shortfall.lost, shortfall.over]).toEqual([0, 0])
  })

  test('accepts that a node receives a lower rate a moment late', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, due(100), 105, true)
    shortfall.close(1, due(50), 45, true)
    expect([shortfall.lost, shortfall.over]).toEqual([0, 0])
  })

  test('does not count arrivals as lost that were sent early after a lower rate, also when they are settled', () => {
    let shortfall = new Shortfall()
    const executed = [40, 40, ...Array.from({ length: 6 }, () => 0)]
    for (let second = 0; second < 700; second++) {
      shortfall.close(second, due(10), executed[second] ?? 10, second < 3)
      shortfall = new Shortfall(structuredClone(shortfall.save()))
      expect(shortfall.lost).toBe(0)
    }
    expect(shortfall.over).toBe(30)
  })

  test('does not count arrivals as lost that were sent late after a higher rate', () => {
    const shortfall = new Shortfall()
    const executed = [90, 90, 90, 90, 90, 90, 150]
    executed.forEach((reported, second) => shortfall.close(second, due(100), reported, true))
    expect(shortfall.lost).toBe(10)
  })

  test('does not offset a later loss against the excess after a change of rate', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, due(100), 130, true)
    shortfall.close(60, due(100), 80)
    expect([shortfall.lost, shortfall.over]).toEqual([20, 30])
  })

  test('ignores the warm-up', () => {
    const shortfall = new Shortfall()
    shortfall.close(0, { all: 100, judged: 0 }, 50)
    shortfall.close(1, { all: 100, judged: 30 }, 50)
    expect(shortfall.lost).toBe(30)
  })

  test('ends when the run was stopped, even if the nodes stopped before the master noticed', () => {
    const shortfall = new Shortfall()
    const executed = [100, 60, 100, 100, 40, 0, 0, 0]
    executed.forEach((planned, second) => shortfall.close(second, due(100), planned))
    shortfall.stopIn(7)
    expect(shortfall.lost).toBe(100)
    const stopped = new Shortfall()
    stopped.close(0, due(100), 60)
    stopped.close(5, due(100), 80)
    stopped.close(6, due(100), 10)
    stopped.stopIn(6)
    expect(stopped.lost).toBe(40)
  })

  test('equals the planned arrivals minus the executed ones, for any delay of samples and any length of the run', async () => {
    const seconds = fc.array(fc.record({ onTime: fc.nat(50), late: fc.nat(50) }), { minLength: 1, maxLength: 900 })
    await fc.assert(
      fc.property(seconds, (list) => {
        let shortfall = new Shortfall()
        list.forEach(({ onTime }, second) => {
          shortfall.close(second, due(100), onTime)
          const lateBy = second - 100
          if (lateBy >= 0) shortfall.addLate(lateBy, list[lateBy]!.late)
          if (second % 97 === 0) shortfall = new Shortfall(structuredClone(shortfall.save()))
        })
        const executed = list.reduce(
          (sum, { onTime, late }, second) => sum + onTime + (second + 100 < list.length ? late : 0),
          0,
        )
        expect([shortfall.lost, shortfall.over]).toEqual([100 * list.length - executed, 0])
      }),
      { numRuns: 20 },
    )
  })
})
