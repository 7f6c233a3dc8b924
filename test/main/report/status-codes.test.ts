import { expect, test } from 'vitest'
import { exportRun } from '../../../src/main/report/exports.ts'
import { k6DataOf } from '../../../src/main/report/k6-data.ts'
import { specOf } from '../../contract/fixtures.ts'
import { syntheticSummary } from './report-run.ts'

const { responseTime } = syntheticSummary(1)
const summary = syntheticSummary(3, {
  statusCodes: { 200: 4, 429: 96 },
  responseTimeByStatus: { 200: { ...responseTime, p50: 800 }, 429: responseTime },
  thresholds: [{ expression: 'p50{status:2xx}<300ms', value: 800, unit: 'ms', ok: false, failingSinceMs: 1000 }],
})

test.each([
  ['md', /\| 200 \| 4 \| [\d.]+% \| 800 ms \|/],
  ['html', />200<\/th>(<td[^>]*>[^<]*<\/td>){2}<td[^>]*>800 ms/],
] as const)('%s shows the times of each status', async (format, row) => {
  const text = await exportRun(
    format,
    { summary, spec: specOf(), baseline: null },
    { language: 'en', now: 0, zone: 'UTC' },
  )
  expect(row.test(text)).toBe(true)
  expect(text.includes('p50 (HTTP 2xx)')).toBe(true)
})

test('handleSummary() gets the statuses and their thresholds as submetrics', () => {
  const { metrics } = k6DataOf(summary)
  expect(metrics).toMatchObject({
    'http_reqs{status:429}': { values: { count: 96 } },
    'http_req_duration{status:200}': { values: { med: 800 } },
    'http_req_duration{status:2xx}': { values: { med: 800 }, thresholds: { 'p50{status:2xx}<300ms': { ok: false } } },
  })
  expect(metrics['http_req_duration']!.thresholds).toBeUndefined()
})
