import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { startCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { closing, portOf } from '../support/closing.ts'

async function run(script: string, env = {}) {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  const target = `http://127.0.0.1:${await portOf(closing(createServer((_, response) => response.end())))}`
  writeFileSync(join(path, 'a.js'), `import http from 'k6/http'\n${script.replaceAll('TARGET', target)}`)
  const args = ['run', 'a.js', '--summary-export', 's.json']
  const ended = await startCli(args, { dataDir: join(path, 'data'), cwd: path, env }).ended
  return { ...ended, metrics: JSON.parse(readFileSync(join(path, 's.json'), 'utf8')).metrics }
}

test('K6_RPS limits the requests of all scenarios, and variables without effect are named', async () => {
  const { metrics, stderr } = await run(
    `const one = { executor: 'per-vu-iterations', vus: 2, iterations: 4 }
    export const options = { scenarios: { a: one, b: one } }
    export default () => { http.get('TARGET') }`,
    { K6_RPS: '10', K6_LINGER: 'true' },
  )
  // The last of 16 requests has its turn after 1.5 s. A busy machine can only lower the rate.
  expect(metrics.http_reqs.count).toBe(16)
  expect(metrics.http_reqs.rate).toBeLessThan(11)
  expect(stderr.match(/K6_\w+/g)).toEqual(['K6_LINGER'])
})

test('summaries have the submetrics, percentiles and threshold names of the script, and include setup()', async () => {
  const { code, metrics, stdout } = await run(`import { Trend } from 'k6/metrics'
    const drift = new Trend('drift')
    export const options = { summaryTrendStats: ['med', 'p(98)', 'count'],
      scenarios: { smoke: { executor: 'shared-iterations' } },
      thresholds: { 'http_reqs{step:list}': [], 'http_reqs{step: none}': [], http_reqs: ['count==2'], drift: ['min>=0'],
        http_req_duration: ['p(95) < 50000'], 'http_req_duration{name:login}': ['max>0'],
        'http_req_failed{scenario:smoke}': ['rate<0.1'] } }
    export const setup = () => http.get('TARGET', { tags: { name: 'login' } }).status
    export default () => { http.get('TARGET', { tags: { step: 'list' } }); for (const v of [-5, -3, 2]) drift.add(v) }
    export const handleSummary = (data) => ({ stdout: JSON.stringify([data.setup_data, data.metrics.drift.values]) })`)
  expect([code, ...JSON.parse(stdout)]).toEqual([99, 200, { med: -3, 'p(98)': 1.8, count: 3 }])
  expect(metrics).toMatchObject({
    'http_reqs{step:list}': { count: 1 },
    'http_reqs{step: none}': { count: 0 },
    http_reqs: { count: 2, thresholds: { 'count==2': false } },
    drift: { thresholds: { 'min>=0': true } },
    http_req_duration: { count: 2, 'p(98)': expect.any(Number), thresholds: { 'p(95) < 50000': false } },
    'http_req_duration{name:login}': { count: 1, thresholds: { 'max>0': false } },
    'http_req_duration{expected_response:true}': { count: 2 },
    'http_req_failed{scenario:smoke}': { thresholds: { 'rate<0.1': false } },
  })
})
