import { expect, test } from 'vitest'
import { renderSummary } from '../../../../src/main/cli/output/summary.ts'
import '../../../../src/shared/locales/load-chinese.ts'
import { msg as engineMsg } from '../../../../src/shared/messages/en/engine.ts'
import { msg as laneMsg } from '../../../../src/shared/messages/en/lanes.ts'
import { texts } from '../../../../src/shared/messages/message.ts'
import { changedSummary } from '../../../contract/fixtures.ts'
import { spec as specOf } from '../../../shared/samples.ts'
import { syntheticSummary } from '../../report/report-run.ts'

const summary = syntheticSummary(30, {
  ledger: { planned: 300, started: 300, dropped: 0, lost: 0, completed: 300, failed: 0, cancelled: 0 },
  requests: { sent: 900, succeeded: 300, failed: 0, perSecond: 30 },
  rate: { target: 10, achieved: 10 },
})
const rowsOf = (...changes: Parameters<typeof syntheticSummary>[1][]): string[] =>
  renderSummary(changedSummary(summary, Object.assign({}, ...changes)), 'en', false).split('\n')

test('the summary names the rates of requests and of iterations, if an iteration sends several requests', () => {
  const metrics = [{ name: 'iteration_duration', type: 'gauge' as const, value: 1, min: 1, max: 1 }]
  const rows = rowsOf({ metrics })
  const at = rows.findIndex((row) => row.trim().startsWith('requests'))
  expect(rows[at]).toMatch(/requests +900 +30 req\/s mean$/)
  expect(rows[at + 1]).toMatch(/iterations +planned 300 +started 300 +completed 300$/)
  expect(rows[at + 2]).toMatch(/^ +10 iter\/s mean, target 10 iter\/s \(100%\)$/)
})

test('the summary has only one rate, if every iteration is a single request', () => {
  const rows = rowsOf({ requests: { ...summary.requests, sent: 300, perSecond: 10 } })
  expect(rows.join('\n')).toMatch(/requests +300 +10 req\/s mean, target 10 req\/s \(100%\)\n/)
  expect(rows.join('\n')).not.toContain('iter/s')
})

test('the summary compares the achieved rate with the target rate, also if every request was sent', () => {
  const rows = rowsOf({ requests: { ...summary.requests, sent: 300, perSecond: 5 }, rate: { target: 10, achieved: 5 } })
  expect(rows.join('\n')).toContain('5 req/s mean, target 10 req/s (50%)')
})

test.each([
  [3, { target: 0.333, achieved: 0.3 }, '0.3 req/s mean, target 0.33 req/s\n'],
  [50, { target: 10, achieved: 5 }, '5 req/s mean, target 10 req/s (50%)\n'],
])('a run of %i iterations shows the share of the target rate only if more than one is missing', (n, rate, text) => {
  const ledger = { ...summary.ledger, planned: n, started: n, completed: n }
  expect(
    rowsOf({ requests: { ...summary.requests, sent: n, perSecond: rate.achieved }, ledger, rate }).join('\n'),
  ).toContain(text)
})

test('the summary says if the same user was signed in several times when errors occurred', () => {
  const errors = [
    { kind: 'check' as const, status: 401, message: 'status 401', count: 3, firstAtMs: 1000, samples: [] },
  ]
  const data = { users: { csv: 'users.csv', mode: 'sequential' as const, secret: ['password'], rows: 4 } }
  const spec = { ...specOf({ rate: 10, duration: '30s' }), data }
  const points = summary.points.map((point) => ({ ...point, inFlight: 18 }))
  const text = (change: object): string => renderSummary({ ...summary, points, ...change }, 'en', false, null, spec)
  expect(text({ errors })).toContain('Up to 18 iterations ran at once, but users has accounts for only 4,')
  expect(text({ errors: [] })).not.toContain('ran at once')
})

test('the summary of a long flow shows the 50 slowest steps, and checks that failed, in the order of the task', () => {
  const time = (ms: number) => ({ ...summary.responseTime, p50: ms, p99: ms })
  const steps = Array.from({ length: 60 }, (_, i) => ({
    name: `step ${i}`,
    requests: 10,
    failed: i === 2 ? 1 : 0,
    responseTime: time(i),
    serviceTime: time(i),
  }))
  const checks = steps.map(({ name, failed }) => ({ expression: `${name} ok`, passed: 10 - failed, failed }))
  const text = rowsOf({ steps, checks }).join('\n')
  const shown = [...text.matchAll(/^[a-z ]+(step \d+) +10 /gm)].map(([, name]) => name)
  expect(shown).toEqual(['step 2', ...steps.slice(11).map(({ name }) => name)])
  expect(text).toMatch(/checks +✓ step 0 ok +10\n +✓ step 1 ok +10\n +✕ step 2 ok +9 \/ ✕ 1\n/)
  expect(text.match(/^ +\+10$/gm)).toHaveLength(2)
})

test('the summary names each kind of problem of the generator once, with the figure of its longest period', () => {
  const problems = [
    { atMs: 0, untilMs: 1000, kind: 'schedule-lag', detail: 'sent late by 5.5 ms (p99)' },
    { atMs: 2000, untilMs: 4000, kind: 'loop-lag', detail: 'event loop late by 23 ms (p99)' },
    { atMs: 5000, untilMs: 9000, kind: 'schedule-lag', detail: 'sent late by 8.5 ms (p99)' },
  ].map((problem) => ({ ...problem, node: 'vm' }))
  const rows = rowsOf({ health: { ok: false, problems } } as never).map((row) => row.trim())
  expect(rows.filter((row) => row.includes('late by'))).toEqual([
    '00:02–00:04 event loop late by 23 ms (p99)',
    '00:05–00:09 sent late by 8.5 ms (p99)',
  ])
})

test('the summary in Chinese translates errors and problems of the generator', () => {
  const late = texts({ detail: engineMsg('health.sentLate', { ms: 5.5 }) })
  const problems = [{ atMs: 0, untilMs: 1000, kind: 'schedule-lag' as const, node: 'vm', ...late }]
  const cause = texts({ message: laneMsg('connection.closedNoOther') })
  const errors = [{ kind: 'reset' as const, status: 0, count: 3, firstAtMs: 0, samples: [], ...cause }]
  const text = renderSummary({ ...summary, errors, health: { ok: false, problems } }, 'zh-CN', false)
  expect(text).toMatch(/reset: \p{Script=Han}/u)
  expect(text).toMatch(/00:00–00:01 \p{Script=Han}.*5\.5/u)
})

test.each([
  [200, '200 OK', 'Unexpected status: 200 OK'],
  [503, '503 Service Unavailable', '503 Service Unavailable'],
  [200, 'body contains "ok"', 'Check failed: body contains "ok"'],
])('a failed check with status %i and the message %s is listed as: %s', (status, message, label) => {
  const errors = [{ kind: 'check' as const, status, message, count: 3, firstAtMs: 0, samples: [] }]
  expect(rowsOf({ errors }).join('\n')).toContain(`errors      ${label}  `)
})

test('the headline does not repeat its label', () => {
  const sentence = { key: 'verdict.overload', params: { n: '7' } }
  expect(rowsOf({ verdict: 'not-trustworthy', sentence })[1]).toMatch(/^ ▲ NOT TRUSTWORTHY {3}7 /)
})

test('without responses the summary has no table of response times, and no check counts as passed', () => {
  const nothing = Object.fromEntries(Object.keys(summary.responseTime).map((name) => [name, null]))
  const checks = [{ expression: 'status < 400', passed: 0, failed: 0 }]
  const text = rowsOf({ responseTime: nothing, checks } as never).join('\n')
  expect(text).not.toContain('p99.9')
  expect(text).toMatch(/checks +– status < 400/)
})

test('Chinese names are not cut, although each character needs two columns', () => {
  const name = '从点击下单到收到确认'
  expect(rowsOf({ metrics: [{ name, type: 'gauge', value: 1, min: 1, max: 1 }] }).join('\n')).toContain(name)
})

test('the values of thresholds are in one column, also if an expression is long', () => {
  const thresholds = ['p99<1s', 'iteration_duration: p95<1s'].map((expression) => ({
    expression,
    value: 303,
    unit: 'ms' as const,
    ok: true,
    failingSinceMs: null,
  }))
  const [first, second] = rowsOf({ thresholds }).filter((row) => row.includes('303 ms'))
  expect(first!.indexOf('303')).toBe(second!.indexOf('303'))
})

test('the summary of a run that sent nothing has no lines about the generator', () => {
  const health = { ok: true, problems: [] }
  const nothing = { ledger: { ...summary.ledger, started: 0, completed: 0 }, run: { ...summary.run, lane: '' } }
  const labelsOf = (rows: string[]) => rows.flatMap((row) => /^ {3}(generator|engine)/.exec(row)?.[1] ?? [])
  expect(labelsOf(rowsOf({ health }))).toEqual(['generator', 'engine'])
  expect(labelsOf(rowsOf({ health }, nothing))).toEqual([])
})

test('the summary shows a long error in full on one line, and counts the errors that it leaves out', () => {
  const message = 'tests/load/scenarios/checkout/pay-with-card.js:12: TypeError:\n  token is undefined'
  const errors = Array.from({ length: 10 }, () => ({
    kind: 'script',
    status: 0,
    message,
    count: 7,
    firstAtMs: 0,
    samples: [],
  }))
  expect(rowsOf({ errors }).join('\n')).toMatch(/card\.js:12: TypeError: token is undefined {2}7 +first 00:00\n +\+2\n/)
})

test('the summary shows a long step name whole, above its figures', () => {
  const times = { requests: 1, failed: 0, responseTime: summary.responseTime, serviceTime: summary.serviceTime }
  const steps = ['members', 'invoices'].map((end) => ({ name: `GET /api/v1/organizations/current/${end}`, ...times }))
  expect(rowsOf({ steps }).join('\n')).toMatch(/GET [\w/]+\/members\n +1 .*\n +GET [\w/]+\/invoices\n +1 /)
})

test('the summary shows the status codes, and the times of each if there are several', () => {
  expect(rowsOf({ statusCodes: { 302: 300 }, errors: [] })).toContain('   status      302 (300)')
  const responseTimeByStatus = { 200: { ...summary.responseTime, p50: 800 }, 429: { ...summary.responseTime, p50: 12 } }
  const text = rowsOf({ statusCodes: { 200: 30, 429: 270 }, responseTimeByStatus, errors: [] }).join('\n')
  expect(text).toMatch(/200 +30 +10[.0]*% +800 ms.*\n +429 +270 +90[.0]*% +12/)
})

test('the summary cuts long lists, but keeps the rows that thresholds name', () => {
  const names = Array.from({ length: 1000 }, (_, i) => `n${i}`)
  const { responseTime, serviceTime } = summary
  const steps = names.map((name) => ({ name, requests: 1, failed: 0, responseTime, serviceTime }))
  const rows = rowsOf({
    steps: [...steps, ...steps.map((step) => ({ ...step, transaction: true as const }))],
    metrics: names.map((name) => ({ name, type: 'rate', passed: 1, total: 1 })),
    thresholds: [{ expression: 'n999: p95<1s', value: 1, unit: 'ms', ok: true, failingSinceMs: null }],
  })
  expect(rows.map((row) => row.trim()).filter((row) => row.startsWith('+'))).toEqual(['+1900', '+950'])
  expect(rows.filter((row) => row.includes(' n999 '))).toHaveLength(3)
})

test('the summary leads with goals and the slowest transactions, and indents steps under them', () => {
  const step = (name: string, p95: number, more = {}) => ({
    ...summary.steps[0]!,
    name,
    requests: 10,
    failed: 0,
    responseTime: { ...summary.responseTime, p95 },
    ...more,
  })
  const steps = [
    step('query', 30, { within: 'Search' }),
    step('form', 50, { within: 'Save' }),
    step('post', 700, { within: 'Save' }),
    step('Search', 30, { transaction: true }),
    step('Save', 750, { transaction: true }),
  ]
  const text = rowsOf({ steps }).join('\n')
  expect(text).toMatch(/\n {3}thresholds [^]*\n {3}slowest +Save +p95 750 ms\n +Search +p95 30.0 ms\n\n {3}requests /)
  expect(text).toMatch(/\n {15}Search +10 .*\n {15}Save +10 .*\n {17}form +10 .*\n {17}post +10 /)
  expect(text).not.toContain('query')
})

test('the summary shows the service time and the generator only if they matter', () => {
  const calm = { events: [], health: { ok: true, problems: [] } }
  expect(rowsOf(calm).join('\n')).not.toMatch(/service|generator|schedule lag/)
  expect(rowsOf(calm, { serviceTime: { ...summary.serviceTime, p99: 20 } }).join('\n')).toMatch(/p99 +112 ms +20.0 ms/)
  expect(rowsOf(calm, { health: { ok: false, problems: [] } }).join('\n')).toMatch(
    /generator +▲ A load generator was late/,
  )
})
