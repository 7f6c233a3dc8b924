import { expect, test } from 'vitest'
import { summaryForScript } from '../../../src/main/app/script-summary.ts'

const script = (options: object, more = {}) => ({ file: 'a.js', modules: {}, options, ...more })
const judged = (results: Record<string, boolean>) => ({
  thresholds: Object.fromEntries(Object.entries(results).map(([expression, ok]) => [expression, { ok }])),
})

test('thresholds have the names that the script has written, and those from flags keep theirs', () => {
  const thresholds = {
    http_req_duration: ['p(95) < 500', { threshold: 'avg<100', abortOnFail: true }],
    'http_req_duration{scenario:buy}': ['max<900'],
    orders: ['count==4'],
  }
  const metrics = {
    http_req_duration: judged({ 'p95<500ms': true, 'mean<100ms': false, 'p99<1s': true }),
    'http_req_duration{scenario:buy}': judged({ 'max<900ms': true }),
    orders: judged({ 'orders: count<=4': true, 'orders: count>=4': false }),
    http_reqs: { values: { count: 1 } },
  }
  expect(summaryForScript({ metrics }, script({ thresholds })).metrics).toEqual({
    http_req_duration: judged({ 'p(95) < 500': true, 'avg<100': false, 'p99<1s': true }),
    'http_req_duration{scenario:buy}': judged({ 'max<900': true }),
    orders: judged({ 'count==4': false }),
    http_reqs: { values: { count: 1 } },
  })
})

test('the data contains what setup() has returned, and the statistics that the script asks for', () => {
  const data = { options: { summaryTrendStats: ['avg'], noColor: true }, state: { testRunDurationMs: 5 }, metrics: {} }
  const summaryTrendStats = ['p(75)', 'count']
  expect(summaryForScript(data, script({ summaryTrendStats }, { setupData: '{"shop":7}' }))).toEqual({
    ...data,
    options: { summaryTrendStats, noColor: true },
    setup_data: { shop: 7 },
  })
})
