import { expect, test } from 'vitest'
import { exportRun } from '../../../src/main/report/exports.ts'
import { overviewOf } from '../../../src/main/report/page/overview.ts'
import { reportWords } from '../../../src/main/report/page/view.ts'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { ScenarioRun, steady } from '../../shared/scenario-run.ts'
import { syntheticSummary } from './report-run.ts'

const single = syntheticSummary(60)
const step = (name, p95, failed = 0) => ({
  ...single.steps[0],
  name,
  requests: 100,
  failed,
  responseTime: { ...single.responseTime, p95 },
})
const shop = {
  ...single,
  run: { ...single.run, model: 'closed', users: 50, environment: 'staging' },
  rate: { target: null, achieved: 2 },
  requests: { ...single.requests, sent: 400 },
  metrics: [],
  thresholds: [
    { expression: 'p99<100ms', value: 112, unit: 'ms', ok: false, failingSinceMs: 0 },
    { expression: 'errors<5%', value: 1, unit: '%', ok: true, failingSinceMs: null },
  ],
  steps: [
    step('home', 10),
    step('login', 200),
    step('search', 150),
    step('pay', 800, 4),
    { ...step('buy', 950), transaction: true },
  ],
}
const lines = (summary, baseline = null) =>
  overviewOf(summary, baseline, reportWords('en')).map(({ label, text }) => `${label}: ${text}`)
const compared = (...summaries) => compareRuns(summaries.map((summary) => ({ summary, spec: null })))

test('a report says in words what was tested, with what load, and how it went', () => {
  expect(lines(shop)).toEqual([
    'What was tested: 4 steps, starting at staging.shop.test, in the environment staging.',
    'Load: 400 requests in 1m, with up to 50 virtual users.',
    'Goals: 1 of 2 met. Missed: p99 < 100 ms (measured 112 ms).',
    'Slowest steps: pay (800 ms), login (200 ms), search (150 ms). 95% of their responses came within these times.',
    'Failing steps: pay (4.0%).',
    'Since the baseline: This run was not compared with an earlier one.',
  ])
})

test('met goals do not hide that the run has not passed', () => {
  expect(lines({ ...shop, thresholds: shop.thresholds.slice(1), verdict: 'not-trustworthy' })[2]).toContain(
    'did not pass',
  )
})

test('names the load of each scenario, and the change since the baseline', () => {
  const run = (ms) =>
    new ScenarioRun(
      {
        browse: { load: { rate: 100, duration: '20s' }, each: steady(100, ms) },
        buy: { load: { rate: 10, duration: '20s' }, each: steady(10, ms) },
      },
      [],
    )
      .until(20)
      .end()
  const said = lines(run(400), compared(run(100), run(400)))
  expect(said[1]).toContain('100 req/s (browse), a mean target rate of 10 req/s (buy).')
  expect(said.at(-1)).toMatch(/at most 400 ms; before, it was 100 ms\. Worse/)
})

test.each(['html', 'md'])('the summary comes before all tables in %s', async (format) => {
  const text = await exportRun(format, { summary: shop, spec: null, baseline: null }, { language: 'zh-CN' })
  expect(text.split(/<table|\n\|/)[0]).toContain('最多 50 个虚拟用户')
})

test('a comparison says that its runs are from different environments', () => {
  const { warnings } = compared(shop, { ...shop, run: { ...shop.run, environment: 'live' } })
  expect(warnings).toContainEqual(
    expect.objectContaining({ key: 'compare.environments', params: { one: 'staging', other: 'live' } }),
  )
})
