import { expect, test } from 'vitest'
import { exportRun } from '../../../src/main/report/exports.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'
import { changedSummary, specOf } from '../../contract/fixtures.ts'
import { syntheticSummary } from './report-run.ts'

const summary = syntheticSummary(30)
const exportAs = (format: Parameters<typeof exportRun>[0], changes: Partial<Summary> = {}): Promise<string> =>
  exportRun(
    format,
    { summary: changedSummary(summary, changes), spec: specOf(), baseline: null },
    { language: 'en', now: 0, zone: 'UTC' },
  )

test('JUnit contains one test case per threshold, and one for the reliability of the result', async () => {
  const text = await exportAs('junit', { checks: [] })
  expect(text.match(/<testcase /g)).toHaveLength(4)
  expect(text).toContain('tests="4" failures="1" errors="0"')
  expect(text).toContain('<failure type="threshold" message="p99&lt;100ms: was 112 ms"/>')
  expect(await exportAs('junit', { verdict: 'not-trustworthy', reason: 'w1 ran out of CPU & more' })).toContain(
    '<error type="not trustworthy" message="w1 ran out of CPU &amp; more"/>',
  )
})

test('JUnit names each failed check, and fails it only if failures have failed the run', async () => {
  const checks = [
    { expression: 'cart: is <full>', passed: 1995, failed: 5 },
    { expression: 'cart: never fails', passed: 2000, failed: 0 },
  ]
  const junit = (expression: string, ok: boolean): Promise<string> =>
    exportAs('junit', {
      checks,
      verdict: ok ? 'passed' : 'failed',
      thresholds: [{ expression, value: 99.75, unit: '%', ok, failingSinceMs: null }],
    })
  const [name, message] = [
    'name="check: cart: is &lt;full&gt;" time="0"',
    'message="cart: is &lt;full&gt;: failed 5 of 2000 times"',
  ]
  expect(await junit('checks>99.9%', false)).toContain(`${name}><failure type="check" ${message}/>`)
  expect(await junit('rate>99.9%', false)).toContain(`${name}><skipped ${message}/>`)
  const passed = await junit('checks>99%', true)
  expect(passed).toContain(`${name}><skipped ${message}/>`)
  expect(passed).toContain('tests="3" failures="0" errors="0" skipped="1"')
})

test('JUnit reports a run that was stopped by the error limit as failed, even without thresholds', async () => {
  const text = await exportAs('junit', {
    thresholds: [],
    checks: [],
    verdict: 'failed',
    reason: '62% of the requests in the last five seconds failed',
    ending: { outcome: 'failed', cause: 'error-limit', warnings: [] },
    events: [{ atMs: 5000, kind: 'error-limit', detail: { errorRate: 0.62, limit: 0.5 } }],
  })
  expect(text).toContain('tests="2" failures="1" errors="0"')
  expect(text).toContain('<failure type="error limit" message="62% of the requests in the last five seconds failed"/>')
})

test('JUnit reports a run as failed although its thresholds are met, for example if its script failed it', async () => {
  const thresholds = summary.thresholds.filter(({ ok }) => ok)
  const text = await exportAs('junit', { thresholds, verdict: 'failed', reason: 'test aborted' })
  expect(text).toContain('failures="1" errors="0"')
  expect(text).toContain('<failure type="run" message="test aborted"/>')
})

test('Markdown is short enough for a comment, and escapes markup in names', async () => {
  const text = await exportAs('md', { run: { ...summary.run, name: 'a | b @team <img src=x> [x](javascript:1) &lt;' } })
  expect(text).toContain('\\&lt;')
  expect(text).toContain('❌')
  expect(text).toContain('| ❌ p99 \\< 100 ms | 112 ms |')
  expect(text).not.toMatch(/[^\\]<img|@team/)
  expect(text.length).toBeLessThan(4000)
})

test.each(['md', 'html'] as const)('%s does not vouch for a result that is not trustworthy', async (format) => {
  const health = { ok: true, problems: [] }
  /** The script of the page contains all texts. */
  const shown = async (changes: Partial<Summary>) => (await exportAs(format, changes)).split('<script')[0]
  expect(await shown({ health })).toContain('these figures describe the target')
  expect(await shown({ health, verdict: 'not-trustworthy' })).not.toContain('these figures describe the target')
  expect(await shown({ health: { ...health, ok: false } })).toContain('the times include its own delay')
})

test('reports name the rates of iterations and of requests, if an iteration sends several requests', async () => {
  const changes: Partial<Summary> = {
    rate: { target: 10, achieved: 10 },
    requests: { ...summary.requests, sent: 3 * summary.ledger.started, perSecond: 30 },
    metrics: [{ name: 'iteration_duration', type: 'gauge', value: 1, min: 1, max: 1 }],
  }
  const text = await exportAs('md', changes)
  expect(text).toContain('| 10 iter/s / 10 iter/s |')
  expect(text).toContain('| Requests | 30 req/s |')
  const page = await exportAs('html', changes)
  expect(page).toContain('planned 10 iter/s · 30 req/s')
  expect(page).toContain('Iteration rate <small>iter/s</small>')
})

test('thresholds of a step appear in JUnit, Markdown and the k6 format', async () => {
  const [step] = summary.steps
  const changes = {
    steps: [{ ...step!, name: 'Log in' }],
    thresholds: [{ expression: '"Log in": p99<100ms', value: 112, unit: 'ms' as const, ok: false, failingSinceMs: 0 }],
  }
  expect(await exportAs('junit', changes)).toContain('message="&quot;Log in&quot;: p99&lt;100ms: was 112 ms"')
  expect(await exportAs('md', changes)).toContain('| ❌ "Log in": p99 \\< 100 ms | 112 ms |')
  const { metrics } = JSON.parse(await exportAs('k6', changes))
  expect(metrics['http_req_duration{name:Log in}']).toMatchObject({
    values: { 'p(99)': step!.responseTime.p99 },
    thresholds: { '"Log in": p99<100ms': { ok: false } },
  })
  expect(metrics.http_req_duration).not.toHaveProperty('thresholds')
})

test('CSV has one line per second', async () => {
  const lines = (await exportAs('csv')).trimEnd().split('\n')
  expect(lines).toHaveLength(31)
  expect(lines[0]).toBe(
    'atMs,target,planned,started,completed,failed,dropped,p50,p90,p95,p99,max,serviceP99,lagP99,inFlight,requests,responses',
  )
})

test('the k6 format contains the data that k6 passes to handleSummary', async () => {
  const { metrics, state, root_group: root } = JSON.parse(await exportAs('k6'))
  expect(metrics.http_req_duration).toMatchObject({
    type: 'trend',
    contains: 'time',
    values: { med: 6.04, 'p(99)': 112 },
    thresholds: { 'p99<100ms': { ok: false } },
  })
  expect(metrics.http_req_failed.values.passes).toBe(summary.ledger.failed)
  expect(state.testRunDurationMs).toBe(30_000)
  expect(root.checks).toHaveLength(3)
})

test('the HdrHistogram format lists the percentiles of all responses up to the maximum', async () => {
  const histogram = new Histogram()
  for (let i = 1; i <= 1000; i++) histogram.record(i * 1000)
  const lines = (await exportAs('hgrm', { histogram: histogram.encode().toBase64() })).split('\n')
  expect(lines[0]).toContain('Value     Percentile TotalCount 1/(1-Percentile)')
  const rows = lines.filter((line) => /^\s+\d/.test(line)).map((line) => line.trim().split(/\s+/).map(Number))
  expect(rows.find(([, part]) => part === 0.5)?.[0]).toBeCloseTo(500, -1)
  expect(rows.at(-1)?.slice(0, 3)).toEqual([1000, 1, 1000])
  expect(rows.every(([, , total], i) => i === 0 || (total ?? 0) >= (rows[i - 1]?.[2] ?? 0))).toBe(true)
  await expect(exportAs('hgrm')).rejects.toThrow('without its histogram')
})

test('the HTML report contains a curl command only if curl can send the same request', async () => {
  const html = (task: object): Promise<string> =>
    exportRun(
      'html',
      { summary, spec: requireTaskSpec({ load: { rate: 1, duration: '1s' }, ...task }), baseline: null },
      { language: 'en', now: 0, zone: 'UTC' },
    )
  expect(await html({ request: { url: 'http://h.test/a' } })).toContain('>curl http://h.test/a<')
  expect(
    await html({
      request: { url: 'http://h.test/', multipart: [{ name: 'photo', base64: 'AAAA', filename: 'a.png' }] },
    }),
  ).not.toContain('>curl ')
  expect(
    await html({ steps: ['a', 'b'].map((name) => ({ name, request: { url: `http://h.test/${name}` } })) }),
  ).not.toContain('>curl ')
})

test('no report contains passwords or tokens', async () => {
  const spec = specOf({
    request: {
      method: 'POST',
      url: 'http://user:hunter2@h.test/?token=hunter2',
      headers: { authorization: 'Bearer hunter2', 'x-api-key': 'hunter2' },
      body: '{"password":"hunter2"}',
    },
    vars: { password: 'hunter2' },
    env: { TOKEN: 'hunter2' },
  })
  const run = { summary: { ...summary, run: { ...summary.run, target: spec.request.url } }, spec }
  // The comparison names the targets and the settings that differ.
  const request = { ...spec.request, url: 'http://user:hunter3@other.test/?token=hunter3' }
  const baseline = {
    summary: { ...summary, run: { ...summary.run, target: request.url } },
    spec: { ...spec, request: { ...request, headers: { authorization: 'Bearer hunter3' } } },
  }
  for (const source of [
    { ...run, baseline: null },
    { ...run, baseline },
  ])
    for (const format of ['html', 'md', 'junit'] as const) {
      const text = await exportRun(format, source, { language: 'en', now: 0, zone: 'UTC' })
      expect(text, format).not.toMatch(/hunter\d/)
    }
})

test.each(['md', 'html'] as const)(
  '%s does not say that the generators were fast enough if nothing was sent',
  async (format) => {
    const health = { ok: true, problems: [] }
    const ledger = { ...summary.ledger, started: 0, completed: 0, failed: 0 }
    const shown = async (changes) => (await exportAs(format, changes)).replace(/<script[^]*?<\/script>/g, '')
    expect(await shown({ health })).toContain('generators kept up')
    expect(await shown({ health, ledger, errors: [] })).not.toMatch(/generators kept up|without errors/)
  },
)

test('the format of k6 has the thresholds on monitored series', async () => {
  const expression = 'monitor.host.cpu.mean<80%'
  const thresholds = [{ expression, value: 93, unit: '%' as const, ok: false, failingSinceMs: 0 }]
  const { metrics } = JSON.parse(await exportAs('k6', { thresholds }))
  expect(Object.keys(metrics).filter((name) => metrics[name].thresholds)).toEqual(['monitor.host.cpu.mean'])
  expect(metrics['monitor.host.cpu.mean']).toMatchObject({
    values: { value: 93 },
    thresholds: { [expression]: { ok: false } },
  })
})
