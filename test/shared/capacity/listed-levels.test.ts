import { expect, test } from 'vitest'
import { CapacitySearch } from '../../../src/shared/capacity/capacity-search.ts'
import { LevelLoads } from '../../../src/shared/capacity/level-loads.ts'
import { ListedLevels } from '../../../src/shared/capacity/listed-levels.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import { figureTable } from '../../../src/shared/results/views/level-figures.ts'
import { searchPlan } from '../../../src/shared/task/running/search-plan.ts'
import { readLevels } from '../../../src/shared/task/schema/search-level.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { simulateSearch } from '../../capacity/simulated-load.ts'

const request = { url: 'http://a/' }

async function sweep(by, levels, server, thresholds: string[] = []) {
  const task = { request, load: { [by]: levels[0], duration: '1m' }, thresholds }
  const { view } = await simulateSearch(CapacitySearch, task, by, server, { levels })
  return { ...view, text: translate('en', view.sentence) }
}

function slots(count, serviceMs) {
  const freeAt = Array.from({ length: count }, () => 0)
  return (now) => {
    const slot = freeAt.indexOf(Math.min(...freeAt))
    return (freeAt[slot] = Math.max(now, freeAt[slot]) + serviceMs) - now
  }
}

/** Each figure as a share of its true value, to 2 %. */
const shares = (figures, truths) => figures.map((figure, i) => Math.round((25 * figure) / truths[i]) / 25)

test.each([200, 10_500])('with responses of %i ms, each load has its own times and throughput', async (ms) => {
  const limit = `max<${2.5 * ms}ms`
  const { holds, bounds, text } = await sweep('users', [1, 2, 4, 8], slots(2, ms), [limit])
  const times = [ms, ms, 2 * ms, 4 * ms]
  const rates = [1, 2, 2, 2].map((busy) => (1000 * busy) / ms)
  const of = (name) => holds.map((hold) => hold[name])
  expect([shares(of('p50'), times), shares(of('p99'), times), shares(of('throughput'), rates)].flat()).toEqual(
    Array(12).fill(1),
  )
  expect(bounds).toEqual({ holds: 4, failsAt: 8, limitedBy: 'target' })
  expect(text).toMatch(/^The target bears 4 users \(.*\) with a response within .* \(max\)\. At 8 users, max < /)
})

test('no response that began under a lower load counts for a far higher one', async () => {
  const { holds } = await sweep('users', [1, 16], slots(1, 2000), ['min>31s'])
  expect(holds.map(({ outcome }) => outcome)).toEqual(['failed', 'held'])
})

test('a rate is measured only when its slow responses have begun to arrive', async () => {
  const { holds, text } = await sweep('rate', [2, 4], () => 30_000)
  expect(
    shares(
      holds.map(({ achievedRate }) => achievedRate),
      [2, 4],
    ),
  ).toEqual([1, 1])
  expect(text).toBe('The target bears at least 4 iter/s. That is the highest load of this sweep.')
  const task = { request, load: { rate: 2, duration: '1m' } }
  const search = await simulateSearch(CapacitySearch, task, 'rate', () => 30_000, { ceiling: 4 })
  expect(search.holds.filter(({ outcome }) => outcome !== 'held')).toEqual([])
})

test('the queue of one rate does not count for the next', async () => {
  const [alone, after] = [await sweep('rate', [5, 14], slots(1, 100)), await sweep('rate', [5, 13, 14], slots(1, 100))]
  expect(after.holds.map(({ outcome }) => outcome)).toEqual(['held', 'failed', 'failed'])
  expect(after.holds[2].p50).toBeLessThan(1.5 * alone.holds[1].p50)
})

test('a level with few responses says so', async () => {
  const view = await sweep('users', [1, 8], () => 20_000)
  expect(figureTable(view, 'en')!.notes).toEqual(['1 user: Few responses (5), so percentiles are rough.'])
})

test.each([
  [[null, 'target', null], { holds: 1, failsAt: 2, limitedBy: 'target' }],
  [['target', null, null], { holds: null, failsAt: 1, limitedBy: 'target' }],
  [['generator', null, null], { holds: 4, failsAt: null, limitedBy: 'ceiling' }],
  [[null, 'generator', 'target'], { holds: 1, failsAt: null, limitedBy: 'generator' }],
  [[null, 'rows'], { holds: 1, failsAt: null, limitedBy: 'rows' }],
])('the results %j give %j', (results, bounds) => {
  const levels = new ListedLevels([1, 2, 4])
  for (const result of results) levels.record(result)
  expect(levels.bounds).toEqual(bounds)
})

test('a comma always separates two loads, and the last period applies to all', () => {
  expect(readLevels('100,200, 1.5k', 'users', '')).toEqual({ levels: [100, 200, 1500] })
  expect(readLevels('60,120/m', 's', '')).toEqual({ levels: [1, 2], shownPer: 'm' })
  for (const text of ['1,000', '1,,2', '1.5', '1,'.repeat(50) + '1'])
    expect(() => readLevels(text, 'users', '--users')).toThrow('--users: ')
})

test('loads that cannot be sent are refused', () => {
  const scenario = { request, load: { users: 1, duration: '1m' } }
  const loads = new LevelLoads(searchPlan(requireTaskSpec({ scenarios: { a: scenario, b: scenario } }), 'users'))
  expect(() => loads.requireLevels([1, 2])).toThrow('at least 2')
  expect(() => loads.requireLevels([2, 2])).toThrow('each once')
  expect(() => loads.requireLevels([2, 2.5])).toThrow('not a number of users')
})
