import { expect, test } from 'vitest'
import { trendChangeText } from '../../../src/shared/compare/trend-text.ts'
import { hasComparableRuns, TrendBuilder, type Trend } from '../../../src/shared/compare/trend.ts'
import { trendText } from '../../../src/shared/locales/trend.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { CALM, simulatedRun, type Behaviour } from './simulated-run.ts'

interface Past extends Partial<Behaviour> {
  verdict?: Summary['verdict']
  release?: string
}

/** The trend of simulated runs, whose ids are `r1`, `r2`, … */
function trendOf(runs: readonly Past[], seed = 1): Trend {
  const builder = new TrendBuilder()
  runs.forEach(({ verdict = 'passed', release, ...behaviour }, i) => {
    const summary = simulatedRun({ ...CALM, seconds: 30, ...behaviour }, seed * 1000 + i)
    builder.add({
      summary: { ...summary, verdict, run: { ...summary.run, id: `r${i + 1}` } },
      spec: null,
      tags: release === undefined ? {} : { release },
    })
  })
  return builder.result()
}
const times = (n: number, run: Past): Past[] => Array.from({ length: n }, () => run)
/** Changes of one figure, as `worse r4`. */
const changes = (trend: Trend, metric = 'p50'): string[] =>
  trend.changes.filter((change) => change.metric === metric).map(({ verdict, since }) => `${verdict} ${since}`)

test('a trend needs two runs with the same load to say anything', () => {
  expect(hasComparableRuns(trendOf([{}]))).toBe(false)
  expect(hasComparableRuns(trendOf([{}, { verdict: 'not-trustworthy' }]))).toBe(false)
  expect(hasComparableRuns(trendOf([{}, {}]))).toBe(true)
})

test('the first run of a lasting change is found, and named with its release', () => {
  const trend = trendOf([...times(4, { release: '1.4.1' }), ...times(3, { release: '1.4.2', medianMs: 30 })])
  const change = trend.changes.find(({ metric }) => metric === 'p95')
  expect(change).toMatchObject({ verdict: 'worse', since: 'r5', before: 'r1' })
  expect(trendChangeText(change!, trend, ({ id }) => `run ${id}`, wordsIn('en', trendText))).toMatch(
    /^Slower since run r5 \(release 1\.4\.2\): p95 4\d\.\d ms → 6\d\.\d ms$/,
  )
  expect(changes(trend, 'rate')).toEqual([])
})

test('a single slow run is not reported as a change, unless it is the newest', () => {
  expect(changes(trendOf([...times(3, {}), { medianMs: 40 }, ...times(3, {})]))).toEqual([])
  expect(changes(trendOf([...times(3, {}), { medianMs: 40 }]))).toEqual(['worse r4'])
})

test('each lasting change is found, also after a recovery and in small steps', () => {
  const levels = [20, 20, 30, 45, 45, 20, 20].map((medianMs) => ({ medianMs }))
  expect(changes(trendOf(levels))).toEqual(['worse r3', 'worse r4', 'better r6'])
  const slowly = Array.from({ length: 12 }, (_, i) => ({ medianMs: 20 * 1.03 ** i }))
  expect(changes(trendOf(slowly))[0]).toMatch(/^worse/)
})

test('more errors are found', () => {
  expect(changes(trendOf([...times(3, {}), ...times(2, { errors: 0.08 })]), 'errors')).toEqual(['worse r4'])
})

test('runs with another load are a series of their own, and those that are not trustworthy are not judged', () => {
  const trend = trendOf([
    {},
    { perSecond: 100, medianMs: 50 },
    {},
    { perSecond: 100, medianMs: 50 },
    { medianMs: 90, verdict: 'not-trustworthy' },
    {},
  ])
  expect(trend.runs.map(({ series }) => series)).toEqual([0, 1, 0, 1, null, 0])
  expect(changes(trend)).toEqual([])
})

test('at least 95 % of steady tasks have no change in ten runs', () => {
  const found = Array.from({ length: 20 }, (_, seed) => trendOf(times(10, { perSecond: 60 }), seed + 2).changes)
  expect(found.filter((list) => list.length > 0).length).toBeLessThanOrEqual(1)
})
