import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatThreshold, judge } from '../../../../src/shared/task/thresholds/threshold.ts'
import { parseThreshold } from '../../../../src/shared/task/thresholds/threshold-parser.ts'
import type { Threshold, ThresholdFigures } from '../../../../src/shared/task/thresholds/threshold.ts'

const figures: ThresholdFigures = {
  responseMs: (stat) => (stat === 99 ? 200 : stat === 'mean' ? 12.5 : 1),
  serviceMs: () => 4,
  firstByteMs: () => 3,
  lagMs: () => null,
  errorRate: 0.07,
  succeeded: 372,
  good: { requests: 1100, passed: 1100, judged: 1200 },
  rateOfTarget: 0.95,
  count: (name) => ({ passedChecks: 400, judgedChecks: 400, iterations: 400, dropped: 2 })[name] ?? 0,
  requests: 1200,
  perSecond: (count) => count / 10,
  ofStep: (name) =>
    name === 'login'
      ? { responseMs: () => 300, serviceMs: () => 250, errorRate: 0.02, requests: 400, succeeded: 392 }
      : null,
  parts: () => [],
  ofMetric: () => null,
}

function parsed(text: string): Threshold {
  const result = parseThreshold(text)
  if (!result.ok) throw new Error(result.problem.message)
  return result.threshold
}

describe('thresholds', () => {
  it.each([
    ['p99<200ms', 'p99<200ms'],
    ['p99 < 200 ms', 'p99<200ms'],
    ['p99.9<=1s', 'p99.9<=1s'],
    ['p99.99 < 1.5s', 'p99.99<1.5s'],
    ['response.p50<250us', 'p50<250us'],
    ['goodput > 95 %', 'goodput>95%'],
    ['login: goodput >= 20 req/s', 'login: goodput>=20/s'],
    ['median<1m', 'p50<60s'],
    ['avg<20ms', 'mean<20ms'],
    ['min>0.5ms', 'min>500us'],
    ['max<2s', 'max<2s'],
    ['service.p99<100ms', 'service.p99<100ms'],
    ['lag.p99<2ms', 'lag.p99<2ms'],
    ['errors<1%', 'errors<1%'],
    ['errors<=0.05 %', 'errors<=0.05%'],
    ['rate>=95%', 'rate>=95%'],
    ['checks>99.9%', 'checks>99.9%'],
    ['p(95)<500', 'p95<500ms'],
    ['p(99.9) < 1500', 'p99.9<1.5s'],
    ['p(95)<0.5s', 'p95<500ms'],
    ['avg<200', 'mean<200ms'],
    ['med<=100.5', 'p50<=100.5ms'],
    ['max<2000', 'max<2s'],
    ['http_req_duration:p(95)<500', 'p95<500ms'],
    ['http_req_duration: p(99.9) < 1500', 'p99.9<1.5s'],
    ['http_req_duration:avg<200', 'mean<200ms'],
    ['http_req_duration:med<100', 'p50<100ms'],
    ['http_req_failed:rate<0.07', 'errors<7%'],
    ['checks:rate>0.99', 'checks>99%'],
    ['http_reqs: count>1000', 'requests>1000'],
    ['http_reqs: rate > 50', 'requests>50/s'],
    ['iterations: count>=1000', 'iterations>=1000'],
    ['dropped_iterations: count<10', 'dropped<10'],
    ['dropped_iterations: count==0', 'dropped<=0'],
    ['checks: rate===1', 'checks>=100%'],
    ['http_req_failed: rate==0', 'errors<=0%'],
    ['http_req_waiting:p(95)<100', 'firstByte.p95<100ms'],
    ['firstByte.p95 < 100ms', 'firstByte.p95<100ms'],
    ['iteration_duration: med<1000', 'iteration_duration: p50<1s'],
    ['"iteration_duration": p95 < 2s', 'iteration_duration: p95<2s'],
    ['http_req_duration{name:login}: p(95)<300', 'login: p95<300ms'],
    ['http_req_duration{ name: Log in }: p(99.9)<300', '"Log in": p99.9<300ms'],
    ['http_req_duration{name:http://shop.test/}: max<300', '"http://shop.test/": max<300ms'],
    ['http_req_failed{name:login}: rate<0.01', 'login: errors<1%'],
    ['http_reqs{name:login}: count>100', 'login: requests>100'],
    ['group_duration{group:::checkout}: avg<1500', 'checkout: mean<1.5s'],
    ['requests > 1000', 'requests>1000'],
    ['requests > 1.5k', 'requests>1500'],
    ['requests >= 1,000,000', 'requests>=1000000'],
    ['requests >= 50/s', 'requests>=50/s'],
    ['iterations < 0.5 req/s', 'iterations<0.5/s'],
    ['login: requests <= 10', 'login: requests<=10'],
    ['p95(login) < 300ms', 'login: p95<300ms'],
    ['p(95) ( Log in )<300', '"Log in": p95<300ms'],
    ['errors("a: b")<1%', '"a: b": errors<1%'],
    ["service.p99('2')<1s", '2: service.p99<1s'],
    ['login: p95 < 300ms', 'login: p95<300ms'],
    ['login:p(95)<300', 'login: p95<300ms'],
    ['登录: errors < 1%', '登录: errors<1%'],
    ['"Log in" : service.p95 < 1s', '"Log in": service.p95<1s'],
    ["'GET: /cart': max < 1s", '"GET: /cart": max<1s'],
    [`'say "hi"': errors<=2%`, `'say "hi"': errors<=2%`],
    ['log in: p95 < 300ms', '"log in": p95<300ms'],
    ['"checks": errors<1%', '"checks": errors<1%'],
    ['constructor: p95<100ms', 'constructor: p95<100ms'],
  ])('parseThreshold reads %s as %s', (text, canonical) => {
    expect(formatThreshold(parsed(text))).toBe(canonical)
    expect(parsed(canonical)).toEqual(parsed(text))
  })

  it.each([
    ['', 'is not a valid threshold.', 'p99<200ms'],
    ['p99', 'is not a valid threshold.', 'p99<200ms'],
    ['p99==200ms', 'is not a valid threshold.', 'p99<200ms'],
    ['p99<200', 'is not a valid time.', 'p99<200ms'],
    ['p(95)<5%', 'is not a valid time.', 'p(95)<200ms'],
    ['p(101)<5', 'is not a known metric.', 'p'],
    ['errors(5)<5', 'is not a known metric.', 'errors'],
    ['p99<1%', 'is not a valid time.', 'p99<200ms'],
    ['p0<1ms', 'is not a known metric.', 'p50'],
    ['p101<1ms', 'is not a known metric.', 'p'],
    ['mena<1ms', 'is not a known metric.', 'Did you mean "mean"?'],
    ['eror<1%', 'is not a known metric.', 'Did you mean "errors"?'],
    ['errors<0.01', 'is not a valid percentage.', 'errors<1%'],
    ['errors<101%', 'cannot exceed', '0% to 100%'],
    ['http_req_blocked:p(95)<100', 'is not supported here.', 'http_req_duration'],
    ['vus: value>5', 'is not supported here.', 'http_reqs'],
    ['http_reqs: p(95)<100', 'http_reqs has no statistic "p(95)"', 'http_reqs:count<1000'],
    ['http_reqs: count==5', 'cannot be compared with ==5', 'instead of =='],
    ['http_req_duration{method:GET}: p(95)<100', 'cannot be limited', 'http_req_duration{name:login}'],
    ['http_req_waiting{name:login}: p(95)<100', 'applies to the whole run', 'login: p95<300ms'],
    ['group_duration: p(95)<100', 'needs the name of a group', 'group_duration{group:::checkout}'],
    ['my_metric{name:login}: p(95)<100', 'is not a valid threshold.', 'p99<200ms'],
    ['login:', 'is not a valid threshold.', 'login: p95<300ms'],
    [': p95<300ms', 'is not a valid threshold.', 'login: p95<300ms'],
    ['a:b: p95<300ms', 'is not a valid threshold.', 'login: p95<300ms'],
    ['"login: p95<300ms', 'is not a valid threshold.', 'login: p95<300ms'],
    ['login: p95<300', 'is not a valid time.', 'p95<300ms'],
    ['requests>5%', 'is neither a number nor a rate.', 'requests>50/s'],
    ['iterations>3000/day', 'is neither a number nor a rate.', 'iterations>1000 for a total'],
    [`requests>${'9'.repeat(40)}`, 'is neither a number nor a rate.', 'requests>1000'],
    ['rate>=50/s', 'is not a percentage of the target rate', 'iterations>=50/s'],
    ['login: iterations>5', 'iterations applies to the whole run', 'login: requests>1000'],
    ['login: rate>=95%', 'rate applies to the whole run', 'login: errors<1%'],
    ['"Log in": lag.p99<1ms', 'lag.p99 applies to the whole run', '"Log in": p95<300ms'],
    ['http_req_duration:p(95)<500ms', 'A k6 threshold needs a plain number, not "500ms".', 'p99<200ms'],
    ['http_req_duration:count<5', 'has no statistic', 'p(95)'],
    ['http_req_failed:rate<5', 'from 0 to 1', 'errors<5%'],
    ['http_req_failed:p(95)<1', 'http_req_failed must use rate, not', 'http_req_failed:rate<1'],
  ])('parseThreshold refuses %j with message and hint', (text, message, hint) => {
    expect(parseThreshold(text)).toMatchObject({
      ok: false,
      problem: { message: expect.stringContaining(message), hint: expect.stringContaining(hint) },
    })
  })

  it('judge compares the value in the unit of the threshold, and excludes the limit for < and >', () => {
    expect(judge(parsed('p99<200ms'), figures)).toEqual({ value: 200, unit: 'ms', ok: false })
    expect(judge(parsed('p99<=200ms'), figures)).toEqual({ value: 200, unit: 'ms', ok: true })
    expect(judge(parsed('mean<13ms'), figures)).toEqual({ value: 12.5, unit: 'ms', ok: true })
    expect(judge(parsed('service.max<4ms'), figures).ok).toBe(false)
    expect(judge(parsed('rate>=95%'), figures)).toEqual({ value: 95, unit: '%', ok: true })
    expect(judge(parsed('checks>99%'), figures).ok).toBe(true)
  })

  it('judge compares counts, and rates in requests or iterations per second', () => {
    expect(judge(parsed('requests>1200'), figures)).toEqual({ value: 1200, unit: '', ok: false })
    expect(judge(parsed('requests>=120/s'), figures)).toEqual({ value: 120, unit: '/s', ok: true })
    expect(judge(parsed('dropped<10'), figures)).toEqual({ value: 2, unit: '', ok: true })
    expect(judge(parsed('firstByte.p99<3ms'), figures)).toEqual({ value: 3, unit: 'ms', ok: false })
    expect(judge(parsed('iterations<400'), figures)).toEqual({ value: 400, unit: '', ok: false })
    expect(judge(parsed('login: requests>39/s'), figures)).toEqual({ value: 40, unit: '/s', ok: true })
  })

  it('judge uses the values of the step or transaction that the threshold names', () => {
    expect(judge(parsed('login: p95<300ms'), figures)).toEqual({ value: 300, unit: 'ms', ok: false })
    expect(judge(parsed('login: service.p95<300ms'), figures)).toEqual({ value: 250, unit: 'ms', ok: true })
    expect(judge(parsed('login: errors<1%'), figures)).toEqual({ value: 2, unit: '%', ok: false })
    expect(judge(parsed('pay: p95<300ms'), figures)).toEqual({ value: null, unit: 'ms', ok: false })
  })

  it('judge ignores rounding errors', () => {
    expect(judge(parsed('errors<=7%'), figures)).toEqual({ value: 7, unit: '%', ok: true })
  })

  it('judge fails a threshold without a measured value', () => {
    expect(judge(parsed('lag.p99<2ms'), figures)).toEqual({ value: null, unit: 'ms', ok: false })
  })

  it('parseThreshold never throws, and parses the canonical form to the same threshold', async () => {
    const words = fc.constantFrom(
      'p99',
      'p99.9',
      'service.',
      'lag.',
      'errors',
      'rate',
      'checks',
      'http_req_duration',
      'login',
      'requests',
      'http_reqs',
      '{name:login}',
      'count',
      '==',
      '/s',
      '"Log in"',
      ' ',
      ':',
      'p(95)',
      '<',
      '>=',
      '200ms',
      '1%',
      '0.5',
      '3',
      's',
    )
    const text = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.array(words, { maxLength: 6 }).map((parts) => parts.join('')),
    )
    await fc.assert(
      fc.property(text, (expression) => {
        const result = parseThreshold(expression)
        if (result.ok) expect(parseThreshold(formatThreshold(result.threshold))).toEqual(result)
        else expect(result.problem.hint).toBeTruthy()
      }),
      { numRuns: 600 },
    )
  })
})
