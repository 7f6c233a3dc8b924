import { expect, test } from 'vitest'
import { renderSummary } from '../../../../src/main/cli/output/summary.ts'
import { k6DataOf } from '../../../../src/main/report/k6-data.ts'
import { pairOf } from '../../../../src/shared/overview/difference/pair.ts'
import { asScenarios, generateRun } from '../../../generated/measured-runs.ts'

async function onlyScenario() {
  const { nodeIds, workloads } = await generateRun(1)
  return asScenarios(nodeIds, workloads.slice(0, 1), []).summary
}

test('a summary counts a single scenario in the singular', async () => {
  expect(renderSummary(await onlyScenario(), 'en', false, null, null)).toContain(' 1 scenario ')
})

test('a scenario with one request has a row among the steps, and the peak of its rate as its load', async () => {
  const summary = await onlyScenario()
  const [first] = summary.scenarios!
  const row = { ...summary.steps[0]!, name: 'read' }
  const plan = [
    [0, 10],
    [1000, 10],
    [1000, 20],
    [60_000, 20],
  ]
  const run = { ...first.run, model: 'open', users: undefined, plan }
  const read = { ...first, name: 'read', run, steps: [row], metrics: [], rate: { target: 17.5, achieved: 17.5 } }
  const both = { ...summary, scenarios: [first, read], steps: [...summary.steps, row] }
  const text = renderSummary(both as never, 'en', false, null, null)
  expect(text).toMatch(/read +up to 20 req\/s +17\.5 req\/s/)
  expect(text).toMatch(new RegExp(`^ +read +${row.requests} +${row.failed} `, 'm'))
})

test('a comparison names a scenario with one step after that step', () => {
  const rows = [
    { scenario: 'seed', step: 'create', count: 1 },
    { scenario: 'read', count: 1 },
  ]
  const { nameOf } = pairOf({ metrics: [], results: [{}, {}], stepResults: [rows, rows] } as never, 1)
  expect([nameOf({ scenario: 'seed' }), nameOf({ scenario: 'read' })]).toEqual(['create', 'read'])
})

test('the k6 summary names the requests of setup and teardown', async () => {
  const summary = await onlyScenario()
  const requestMetrics = { counts: { http_reqs: summary.requests.sent + 2 }, times: {} }
  expect(k6DataOf({ ...summary, requestMetrics }).metrics['stampede_setup_teardown_reqs'].values.count).toBe(2)
})
