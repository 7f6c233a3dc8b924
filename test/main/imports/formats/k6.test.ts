import { describe, expect, it } from 'vitest'
import { corpus, imported, skippedOf, takenOf } from '../imported.ts'

describe('k6 options', () => {
  it('from k6 inspect set load, thresholds and transport', async () => {
    const result = await imported(corpus('inspect.k6.json'), { server: 'http://api.test/orders' })
    expect(result.spec).toMatchObject({
      load: {
        stages: [
          { duration: '0s', target: 1 },
          { duration: '30s', target: 10 },
          { duration: '1m', target: 10 },
        ],
        maxInFlight: 100,
      },
      request: { url: 'http://api.test/orders', headers: { 'user-agent': 'k6-test/1' } },
      thresholds: [
        'p95<500ms',
        'mean<200ms',
        'errors<1%',
        'max{status:200}<1s',
        'iteration_duration: p95<1s',
        'checks>99%',
      ],
      transport: { insecure: true, follow: true, keepAlive: true, connectTo: ['api.test::127.0.0.1:'] },
      tags: { team: 'shop' },
    })
    expect(skippedOf(result)).toEqual({
      'scenarios.spike': 'one-scenario',
      'http_req_duration: avg<200 abortOnFail': 'abort',
      'http_req_duration: count>5': 'metric',
      setupTimeout: 'k6-inner',
      batch: 'k6-inner',
      summaryTrendStats: 'k6-inner',
      systemTags: 'k6-inner',
    })
    expect(takenOf(result)).toMatchObject({ 'load.stages': { n: 3 }, thresholds: { n: 6 } })
  })

  it('keep all thresholds that have an equivalent, and report the others', async () => {
    const thresholds = {
      http_reqs: ['count>1000', 'rate>50'],
      iterations: 'count>=500',
      dropped_iterations: ['count==0'],
      http_req_waiting: ['p(99.9)<300', 'med<100'],
      checks: ['rate===1'],
      'http_req_duration{name:Log in}': ['p(95)<300'],
      'http_req_duration{expected_response:true}': ['p(95)<300'],
      vus: ['value>5'],
      my_trend: ['p(95)<300'],
    }
    const result = await imported({ vus: 1, duration: '1s', thresholds }, { format: 'k6', server: 'http://127.0.0.1/' })
    expect(result.spec.thresholds).toEqual([
      'requests>1000',
      'requests>50/s',
      'iterations>=500',
      'dropped<=0',
      'firstByte.p99.9<300ms',
      'firstByte.p50<100ms',
      'checks>=100%',
    ])
    expect(skippedOf(result)).toEqual({
      'http_req_duration{name:Log in}: p(95)<300': 'step-threshold',
      'http_req_duration{expected_response:true}: p(95)<300': 'submetric',
      'vus: value>5': 'metric',
      'my_trend: p(95)<300': 'metric',
    })
    expect(result.skipped[0]).toMatchObject({ sentence: { params: { threshold: '"Log in": p95<300ms' } } })
  })

  it('set abortOnFail only if all thresholds have it', async () => {
    const importThresholds = (...ends: boolean[]) =>
      imported(
        {
          vus: 1,
          duration: '1s',
          thresholds: {
            http_req_duration: ends.map((abortOnFail, i) => ({
              threshold: `p(9${i})<500`,
              abortOnFail,
              ...(i === 0 ? { delayAbortEval: '10s' } : {}),
            })),
          },
        },
        { format: 'k6', server: 'http://127.0.0.1/' },
      )
    const all = await importThresholds(true, true)
    expect(all.spec).toMatchObject({ thresholds: ['p90<500ms', 'p91<500ms'], abortOnFail: true })
    expect(skippedOf(all)).toEqual({ 'http_req_duration: p(90)<500 delayAbortEval': 'unsupported' })
    const some = await importThresholds(true, false)
    expect(some.spec).not.toHaveProperty('abortOnFail')
    expect(skippedOf(some)).toMatchObject({ 'http_req_duration: p(90)<500 abortOnFail': 'abort' })
  })

  it.each<[string, object, object, object?]>([
    ['users and a duration', { vus: 10, duration: '1m30s' }, { connections: 10, duration: '1m30s' }],
    ['only users, which is also the number of iterations', { vus: 10 }, { connections: 10, requests: 10 }],
    ['users and iterations', { vus: 5, iterations: 100 }, { connections: 5, requests: 100 }],
    [
      'users with a limit of requests per second',
      { vus: 50, duration: '30s', rps: 100 },
      { rate: 100, connections: 50, duration: '30s' },
    ],
    [
      'stages with a constant number of users',
      {
        stages: [
          { duration: '30s', target: 5 },
          { duration: '1m', target: 5 },
        ],
        vus: 5,
      },
      { connections: 5, duration: '1m30s' },
    ],
    [
      'stages with a changing number of users',
      {
        stages: [
          { duration: '30s', target: 20 },
          { duration: '10s', target: 0 },
        ],
      },
      {
        stages: [
          { duration: '0s', users: 1 },
          { duration: '30s', users: 20 },
          { duration: '10s', users: 0 },
        ],
      },
    ],
    [
      'a changing number of users with a limited rate',
      { stages: [{ duration: '30s', target: 20 }], rps: 50 },
      { rate: 50, connections: 20, duration: '30s' },
      { stages: 'ramping-users' },
    ],
    [
      'a constant rate',
      {
        scenarios: {
          s: { executor: 'constant-arrival-rate', rate: 300, timeUnit: '1m', duration: '5m', preAllocatedVUs: 7 },
        },
      },
      { rate: 5, shownPer: 'm', duration: '5m', maxInFlight: 7 },
    ],
    [
      'a ramping rate',
      {
        scenarios: {
          s: {
            executor: 'ramping-arrival-rate',
            stages: [{ duration: '1m', target: 50 }],
            preAllocatedVUs: 1,
            maxVUs: 9,
          },
        },
      },
      { stages: [{ duration: '1m', target: 50 }], maxInFlight: 9 },
    ],
    [
      'constant users',
      { scenarios: { s: { executor: 'constant-vus', vus: 3, duration: '1h' } } },
      { connections: 3, duration: '1h' },
    ],
    [
      'ramping users',
      { scenarios: { s: { executor: 'ramping-vus', startVUs: 0, stages: [{ duration: '5s', target: 4 }] } } },
      { stages: [{ duration: '5s', users: 4 }] },
    ],
    [
      'shared iterations',
      { scenarios: { s: { executor: 'shared-iterations', vus: 2, iterations: 50, maxDuration: '30s' } } },
      { connections: 2, requests: 50, duration: '30s' },
    ],
    [
      'iterations per user',
      { scenarios: { s: { executor: 'per-vu-iterations', vus: 2, iterations: 50, exec: 'buy', startTime: '5s' } } },
      { connections: 2, iterationsPerUser: 50 },
      { 'scenarios.s.exec': 'unsupported', 'scenarios.s.startTime': 'unsupported' },
    ],
    [
      'an archive with metadata',
      { metadata: {}, options: { vus: 1, duration: '1s' } },
      { connections: 1, duration: '1s' },
    ],
    ['days and fractions of hours', { vus: 1, duration: '1d0.5h' }, { connections: 1, duration: '24h30m' }],
    ['only thresholds', { thresholds: { http_req_duration: 'p(99)<100' } }, { rate: 100, duration: '30s' }],
    [
      'an unsupported executor',
      { scenarios: { s: { executor: 'externally-controlled', vus: 1 } } },
      { rate: 100, duration: '30s' },
      { 'scenarios.s': 'executor' },
    ],
  ])('set the load for %s', async (_, options, load, skipped = {}) => {
    const result = await imported(options, { format: 'k6', server: 'http://127.0.0.1/' })
    expect(result.spec.load).toEqual(load)
    expect(skippedOf(result)).toEqual(skipped)
  })

  it('contain no target, so that a default target is set and reported', async () => {
    const result = await imported({ vus: 1, duration: '1s' })
    expect(skippedOf(result)).toEqual({ 'http://127.0.0.1:8080/': 'no-target' })
  })

  it.each<[string, string, string, string]>([
    [
      'a script',
      "import http from 'k6/http'\nexport const options = { vus: 1 }\nexport default () => http.get('http://x')",
      'a k6 script',
      'stampede run',
    ],
    ['another document', '{"format":"k6"}', 'not k6 options', 'k6 inspect'],
    [
      'a load without requests',
      '{"stages":[{"duration":"0s","target":0}],"scenarios":{"s":{"executor":"constant-arrival-rate","rate":0,"duration":"1s"}}}',
      '',
      '',
    ],
  ])('are refused with a hint for %s', async (_, text, message, hint) => {
    await expect(imported(text, { format: text.startsWith('import') ? 'auto' : 'k6' })).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    })
  })
})
