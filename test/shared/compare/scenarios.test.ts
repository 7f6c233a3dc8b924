import { expect, test } from 'vitest'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { times } from '../../shared/samples.ts'
import { ScenarioRun } from '../../shared/scenario-run.ts'
import { worseFigures } from './worse-figures.ts'

/** Response times that vary a little from second to second. */
const around = (n: number, ms: number) => (second: number) => ({
  response: times(n, ms * 1000).map((us, i) => us + (((second * 7 + i * 13) % 20) - 10) * ms),
})
const load = { rate: 200, duration: '30s' }
const runOf = (buyMs: number, name = 'buy'): Summary =>
  new ScenarioRun({
    browse: { load, each: around(200, 20) },
    [name]: { load: { ...load, rate: 50 }, each: around(50, buyMs) },
  })
    .until(30)
    .end()
const compared = (...runs: Summary[]) => compareRuns(runs.map((summary) => ({ summary, spec: null })))

test('a scenario that has become slower makes the comparison worse, although the median of all is the same', () => {
  const comparison = compared(runOf(10), runOf(15))
  expect(comparison.verdict).toBe('worse')
  expect(comparison.scenarios).toMatchObject([
    { name: 'browse', verdict: 'within-noise' },
    { name: 'buy', verdict: 'worse' },
  ])
  const p50 = comparison.scenarios![1]!.metrics.find(({ metric }) => metric === 'p50')
  expect(p50!.figures[1]).toMatchObject({ value: 15, verdict: 'worse' })
  expect(worseFigures(comparison)).toContain('buy p50')
})

test('equal runs have no difference beyond noise', () => {
  expect(compared(runOf(10), runOf(10)).verdict).toBe('within-noise')
})

test('runs with other scenarios are not comparable, but the scenarios that both have are', () => {
  const comparison = compared(runOf(10), runOf(10, 'pay'))
  expect(comparison).toMatchObject({
    verdict: 'not-comparable',
    warnings: [{ key: 'compare.scenarios', params: { one: 'browse, buy', other: 'browse, pay' } }],
    scenarios: [{ name: 'browse', comparable: true, verdict: 'within-noise' }],
  })
})

test('the order of the scenarios does not matter', () => {
  const buy = { load: { ...load, rate: 50 }, each: around(50, 15) }
  const reordered = new ScenarioRun({ buy, browse: { load, each: around(200, 20) } }).until(30).end()
  reordered.run.target += 'buy'
  expect(compared(runOf(10), reordered).verdict).toBe('worse')
})
