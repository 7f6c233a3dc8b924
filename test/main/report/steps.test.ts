import { expect, test } from 'vitest'
import { markdownOf } from '../../../src/main/report/markdown.ts'
import { packStepSeries, unpackStepSeries } from '../../../src/main/report/page/step-series.ts'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { shopWithSteps } from '../../shared/stepped-run.ts'

test('Markdown lists the steps of scenarios, with their changes if there is a baseline', () => {
  const runs = [20, 400].map((ms) => ({ summary: shopWithSteps(2, () => ms).summary, spec: null }))
  expect(markdownOf(runs[1]!.summary, null, 'en')).toContain('| buy › s2 | 100 | 10 | 0 | 0% | 400 ms | 400 ms |')
  expect(markdownOf(runs[1]!.summary, compareRuns(runs), 'en')).toMatch(
    /\| buy › s2 \|.* 20(\.0)? ms → 400 ms .*✕ p\d+/,
  )
  expect(markdownOf(shopWithSteps(52).summary, null, 'en')).toContain('Not shown: 3 more.')
})

test('the chart of a step in a long run keeps its rate and its one slow second', () => {
  const { summary } = shopWithSteps(30, (second) => (second === 4 ? 900 : 20))
  const points = Array.from({ length: 1001 }, (_, i) => ({
    ...summary.points[i === 500 ? 4 : 0]!,
    atMs: (i + 1) * 1000,
  }))
  const packed = packStepSeries({ ...summary, points })
  const series = unpackStepSeries(packed, '1/29')
  expect(JSON.stringify(packed).length).toBeLessThan(250_000)
  expect(new Set(series.map(({ completed }) => completed))).toEqual(new Set([10]))
  expect(series.filter(({ p95 }) => p95 !== 20)).toMatchObject([{ atMs: 504_000, p95: 900 }])
})
