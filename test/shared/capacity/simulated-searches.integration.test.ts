import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { CapacitySearch } from '../../../src/shared/capacity/capacity-search.ts'
import { figuresOfSearches, seededSearch } from '../../capacity/simulated-targets.ts'

test(
  'none of 200 searches answers above the true limit, and they need about five minutes each',
  { timeout: 600_000 },
  async () => {
    const searches = []
    for (let seed = 0; seed < 200; seed++) searches.push(await setImmediate(await seededSearch(CapacitySearch, seed)))
    const figures = figuresOfSearches(searches)
    expect(figures.above).toBe(0)
    expect(figures.mean).toBeGreaterThan(87)
    expect(figures.from90).toBeGreaterThan(105)
    expect(figures.minutes).toBeLessThan(5)
    expect(figures.estimateError).toBeLessThan(30)
    for (const { bounds, holds } of searches) {
      const [held, failed] = [bounds.holds, bounds.failsAt].map((level) => holds.findLast(({ rate }) => rate === level))
      expect([held.outcome, held.isBrief]).toEqual(['held', undefined])
      if (bounds.limitedBy === 'target') expect(failed.outcome).toBe('failed')
    }
  },
)
