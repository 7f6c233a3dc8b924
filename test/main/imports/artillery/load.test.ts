import { describe, expect, it } from 'vitest'
import { environmentOf } from '../../../../src/shared/imports/properties.ts'
import { skippedOf } from '../imported.ts'
import { importFlow, importScript } from './scripts.ts'

const flow = [{ get: { url: '/' } }]

describe('the phases of an Artillery script', () => {
  it.each<[string, object, object]>([
    ['without phases', {}, { connections: 1, requests: 1 }],
    ['one rate', { phases: [{ duration: 60, arrivalRate: 5 }] }, { rate: 5, duration: '1m' }],
    ['texts', { phases: [{ duration: '2 min', arrivalRate: '5' }] }, { rate: 5, duration: '2m' }],
    ['a number of arrivals', { phases: [{ duration: 10, arrivalCount: 50 }] }, { rate: 5, requests: 50 }],
    ['a few arrivals', { phases: [{ duration: 60, arrivalCount: 2 }] }, { rate: 2 / 60, shownPer: 'h', requests: 2 }],
    [
      'ramps, pauses and jumps',
      {
        phases: [
          { duration: 30, arrivalRate: 1, rampTo: 4 },
          { duration: 30, arrivalRate: 4 },
          { pause: 10 },
          { duration: 5, arrivalCount: 10 },
        ],
      },
      {
        stages: [
          { duration: '0s', target: 1 },
          { duration: '30s', target: 4 },
          { duration: '30s', target: 4 },
          { duration: '0s', target: 0 },
          { duration: '10s', target: 0 },
          { duration: '0s', target: 2 },
          { duration: '5s', target: 2 },
        ],
      },
    ],
    [
      'limits',
      { http: { pool: 20 }, phases: [{ duration: 1, arrivalRate: 5, maxVusers: 50, mode: 'poisson' }] },
      { rate: 5, duration: '1s', connections: 20, maxInFlight: 50, arrivals: 'poisson' },
    ],
    [
      'a variable',
      { variables: { rate: 7 }, phases: [{ duration: 1, arrivalRate: '{{ rate }}' }] },
      { rate: 7, duration: '1s' },
    ],
  ])('become the load: %s', async (_, config, load) => {
    const imported = await importFlow(flow, config)
    expect(imported.spec.load).toEqual(load)
    expect(skippedOf(imported)).toEqual({})
  })

  const script = (phase: object, weight: unknown = 1) => ({
    config: { phases: [{ name: 'Peak', duration: 10, arrivalRate: 5, ...phase }], variables: { n: '{{ $env.N }}' } },
    scenarios: [{ name: 'A', weight, flow }, { flow }],
  })

  it.each<[string, (value: unknown) => ReturnType<typeof script>]>([
    ['Peak: arrivalRate', (arrivalRate) => script({ arrivalRate })],
    ['Peak: rampTo', (rampTo) => script({ rampTo })],
    ['Peak: duration', (duration) => script({ duration })],
    ['maxVusers', (maxVusers) => script({ maxVusers })],
    ['A: weight', (weight) => script({}, weight)],
  ])('have a gap until an unknown number is given: %s', async (what, scriptWith) => {
    const { load, flow: parts } = (await importScript(scriptWith(7))).spec
    for (const written of ['{{ $processEnvironment.N }}', '{{ N }}', '{{ n }}']) {
      const { skipped, spec } = await importScript(scriptWith(written))
      expect(skipped).toMatchObject([{ what, gap: 'verdict', sentence: { params: { name: 'N' } } }])
      expect(spec.imported?.fixed).toEqual(['N'])
      const given = await importScript(scriptWith(written), { environments: [environmentOf([['N', '7']])] })
      expect([given.skipped, given.spec.load, given.spec.flow]).toEqual([[], load, parts])
    }
  })

  it('have a gap for a text that is no number', async () => {
    const { skipped } = await importScript(script({ arrivalRate: 'many' }))
    expect(skipped).toMatchObject([{ gap: 'verdict', sentence: { params: { value: 'many' } } }])
  })
})

describe('the environments of an Artillery script', () => {
  const config = {
    phases: [{ duration: 60, arrivalRate: 5 }],
    environments: {
      staging: { target: 'https://staging.shop.test', phases: [{ arrivalRate: 50 }] },
      live: { target: 'https://shop.test' },
    },
  }

  it('change its settings when one is chosen', async () => {
    const { spec, servers } = await importScript({ config, scenarios: [{ flow }] }, { environment: 'staging' })
    expect(spec).toMatchObject({ load: { rate: 50, duration: '1m' }, request: { url: 'https://staging.shop.test/' } })
    expect(servers).toEqual(['http://shop.test', 'https://staging.shop.test', 'https://shop.test'])
  })

  it('provide the target if the script has none', async () => {
    const { spec, taken } = await importScript({ config: { ...config, target: undefined }, scenarios: [{ flow }] })
    expect(spec.request.url).toBe('https://staging.shop.test/')
    expect(taken).toContainEqual({ key: 'imports.taken.environment', params: { name: 'staging' } })
  })

  it('are listed when the chosen one does not exist', async () => {
    await expect(importScript({ config, scenarios: [{ flow }] }, { environment: 'stage' })).rejects.toMatchObject({
      message: 'The script has no environment "stage".',
      hint: 'Available: staging, live.',
    })
  })
})

it('values from the user replace those of an Artillery script', async () => {
  const environments = [
    JSON.stringify({
      values: ['HOST=a.test', 'rate=9'].map((one) => ({ key: one.split('=')[0], value: one.split('=')[1] })),
    }),
  ]
  const config = {
    target: 'https://{{ $processEnvironment.HOST }}',
    variables: { rate: 5 },
    phases: [{ duration: 1, arrivalRate: '{{ rate }}' }],
  }
  const { spec, skipped } = await importScript({ config, scenarios: [{ flow }] }, { environments })
  expect(spec).toMatchObject({ load: { rate: 9 }, request: { url: 'https://a.test/' } })
  expect(skipped).toEqual([])
})

describe('the limits of an Artillery script', () => {
  it.each<[string, object, string[]]>([
    [
      'thresholds',
      { thresholds: [{ 'http.response_time.p99': 100 }, { 'vusers.session_length.p95': 5000 }] },
      ['firstByte.p99<100ms', 'iteration_duration: p95<5s'],
    ],
    ['old names', { p95: 200, maxErrorRate: 1 }, ['firstByte.p95<200ms', 'stopped<=1%']],
    [
      'conditions',
      { conditions: [{ expression: 'http.response_time.median <= 80 and http.request_rate > 100' }] },
      ['firstByte.p50<=80ms', 'requests>100/s'],
    ],
  ])('become thresholds: %s', async (_, ensure, thresholds) => {
    const imported = await importFlow(flow, { plugins: { ensure } })
    expect(imported.spec.thresholds).toEqual(thresholds)
    expect(skippedOf(imported)).toEqual({})
  })

  it('are reported if there is no equivalent', async () => {
    const conditions = [{ expression: 'orders > 5' }, { expression: 'http.requests > 5', strict: false }]
    expect(skippedOf(await importFlow(flow, { ensure: { conditions } }))).toEqual({
      ensure: 'ensure-ignored',
      'ensure: orders > 5': 'metric',
      'ensure: http.requests > 5': 'not-strict',
    })
  })
})

describe('a failed expect of an Artillery script', () => {
  const requests = [{ get: { url: '/a', expect: [{ statusCode: 201 }] } }, { get: { url: '/b' } }]

  it.each([
    [{}, 'stop-if-missing', undefined],
    [{ reportFailuresAsErrors: true }, undefined, undefined],
    [{ expectDefault200: true }, 'stop-if-missing', ['status == 200']],
  ])('fails the run with the plugin: %j', async (settings, onFailure, otherCheck) => {
    const { spec } = await importFlow(requests, { plugins: { expect: settings } })
    expect(spec.thresholds).toEqual(['checks>=100%'])
    expect(spec.steps?.map(({ checks }) => checks)).toEqual([['status == 201'], otherCheck])
    expect(spec.steps?.[0]?.onFailure).toBe(onFailure)
  })

  it('is ignored without the plugin', async () => {
    const imported = await importFlow(requests)
    expect([imported.spec.thresholds, imported.spec.steps?.[0]?.checks]).toEqual([[], undefined])
    expect(skippedOf(imported)).toEqual({ 'scenario 1: GET /a: expect': 'expect-ignored' })
  })

  it('is ignored in the "before" section', async () => {
    const config = { plugins: { expect: {} } }
    const { spec } = await importScript({ config, before: { flow: requests }, scenarios: [{ flow }] })
    expect([spec.thresholds, spec.steps?.[0]?.checks]).toEqual([[], undefined])
  })
})
