import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { CapacitySearch } from '../../../src/shared/capacity/capacity-search.ts'
import { figuresOfSearches, seededSearch } from '../../capacity/simulated-targets.ts'

/** The figures of a search that doubles the load and measures every level in full, with the same seeds. */
const IN_FULL = { error: 3.42, minutes: 7.74, peak: 1.47, overloadS: 127, estimateError: 43.7 }

test(
  '200 searches are as exact as with full levels, in less time and with less overload',
  { timeout: 600_000 },
  async () => {
    const searches = []
    for (let seed = 0; seed < 200; seed++) searches.push(await setImmediate(await seededSearch(CapacitySearch, seed)))
    const figures = figuresOfSearches(searches)
    const most = { ...IN_FULL, minutes: 0.6 * IN_FULL.minutes, estimateError: 30 }
    expect(Object.entries(figures).filter(([name, value]) => value > most[name])).toEqual([])
    for (const { bounds, holds } of searches) {
      const [held, failed] = [bounds.holds, bounds.failsAt].map((level) => holds.findLast(({ rate }) => rate === level))
      expect([held.outcome, held.isBrief]).toEqual(['held', undefined])
      if (bounds.limitedBy === 'target') expect(failed.outcome).toBe('failed')
    }
  },
)
