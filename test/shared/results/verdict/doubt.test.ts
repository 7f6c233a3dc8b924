import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { statMs } from '../../../../src/shared/results/counting/totals/time-figures.ts'
import { GeneratorDelay } from '../../../../src/shared/results/counting/totals/generator-delay.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'
import { ITERATION_DURATION } from '../../../../src/shared/results/counting/figures/iterations.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import type { Sample } from '../../../../src/shared/results/sample.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { TallyTotal } from '../../../../src/shared/results/counting/totals/tally-total.ts'
import { figuresOf } from '../../../../src/shared/results/counting/figures/threshold-watch.ts'
import { withoutDelay } from '../../../../src/shared/results/counting/figures/without-delay.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { sample, spec, times, type Counts } from '../../samples.ts'
import { endingText } from '../ending-text.ts'

const LOAD = { rate: 100, duration: '10s' }
const late = { kind: 'schedule-lag', detail: 'sent late by 40.0 ms (p99)' } as const

/**
 * A run of 10 s at 100/s. `samplesOf` returns the samples of each second, one each for the nodes `a` and `b`.
 */
function runOf(
  thresholds: string[],
  samplesOf: (second: number) => Sample[],
  change: Partial<TaskSpec> = {},
): RunAggregate {
  const run = new RunAggregate({ ...spec(LOAD, thresholds), ...change }, compileLoad(LOAD))
  for (let s = 0; s < 10; s++) {
    samplesOf(s).forEach((each, i) => run.add('ab'[i]!, each))
    run.closeSecond(s)
  }
  return run
}
function summaryFor(run: RunAggregate, thresholds: string[] = [], endMs = 10_000): Summary {
  run.end(endMs)
  return summarize(run, {
    version: '1',
    lane: 'http1',
    status: 'finished',
    nodes: [{ id: 'a', name: 'desk', share: 1 }],
    events: [],
    points: [],
    run: { id: 'R', taskId: 'T', taskName: 'shop', spec: spec(LOAD, thresholds), startedAt: 0 },
  })
}
const summaryOf = (thresholds: string[], counts: Counts, more: Partial<Sample> = {}): Summary =>
  summaryFor(runOf(thresholds, (s) => [sample(s, counts, more)]))
const withLoopLag = (loopLagMs: number): Partial<Sample> => ({
  vitals: { processCpuPercent: 20, threadCpuPercent: 15, loopLagMs, scheduleLagMs: 0, threads: 1 },
})

describe('delay of the generator', () => {
  /** Responses take 20 ms; a fifth of the requests is sent 40 ms late. */
  const counts: Counts = { response: [...times(80, 20_000), ...times(20, 60_000)], late: times(20, 40_000) }

  test('is blamed on code if that caused most of it, also after a change of master', () => {
    const reasonOf = (secondsOfCode: number): string => {
      const vitals = (second: number) => ({
        ...withLoopLag(0).vitals,
        ...(second < secondsOfCode && { busyCode: 'Sign' }),
      })
      const saved = runOf(['p95<50ms'], (s) => [sample(s, counts, { vitals: vitals(s) })]).serialize()
      return summaryFor(RunAggregate.restore(spec(LOAD, ['p95<50ms']), compileLoad(LOAD), saved)).reason
    }
    expect(reasonOf(8)).toMatch(
      /^Not trustworthy: .* Code kept the generator busy, most of all that of the step "Sign"/,
    )
    expect(reasonOf(2)).toMatch(/^Not trustworthy: .*60\.0 ms\.$/)
  })

  test('does not affect a threshold that holds or fails regardless of it', () => {
    expect(summaryOf(['p95<500ms'], counts, { problems: [late] })).toMatchObject({
      verdict: 'passed',
      thresholds: [{ value: 60, ok: true }],
      health: { ok: false },
      generatorDelay: { p50: 0, p90: 40, p99: 40 },
    })
    expect(summaryOf(['p95<15ms'], counts, { problems: [late] })).toMatchObject({
      verdict: 'failed',
      thresholds: [{ value: 60, ok: false }],
    })
  })

  test('makes the result not trustworthy if a threshold holds only without it', () => {
    expect(summaryOf(['errors<1%', 'p95<50ms'], counts, { problems: [late] })).toMatchObject({
      verdict: 'not-trustworthy',
      reason:
        'Not trustworthy: delays of the load generator may have changed the result of p95<50ms; the measured value was 60.0 ms.',
    })
    expect(summaryOf(['p95<50ms', 'p50<15ms'], counts)).toMatchObject({ verdict: 'failed' })
    expect(summaryOf(['p95<50ms'], counts, { problems: [{ ...late, others: true }] }).reason).toMatch(
      /Other programs used the CPU of desk: end them/,
    )
  })

  test('is only a remark below 5 ms, in a run without thresholds', () => {
    const delayedBy = (us) =>
      summaryOf([], { response: times(100, us + 500), late: times(100, us) }, { problems: [late] })
    expect(delayedBy(4000).ending).toMatchObject({
      outcome: 'no-thresholds',
      warnings: [],
      remarks: [{ text: 'p50 was 4.50 ms, of which up to 4.00 ms may be the generator’s own delay.' }],
    })
    expect(delayedBy(5000).ending.cause).toBe('delayed-figures')
  })

  test('makes a run without thresholds not trustworthy only if it lasts and is a relevant part of a percentile', () => {
    expect(summaryOf([], counts, { problems: [late] })).toMatchObject({
      verdict: 'not-trustworthy',
      reason: 'Not trustworthy: p90 was 60.0 ms, of which up to 40.0 ms may be the generator’s own delay.',
    })
    expect(
      summaryOf([], { response: times(100, 600_000), late: times(100, 40_000) }, { problems: [late] }).verdict,
    ).toBe('no-thresholds')
    expect(summaryOf([], counts).verdict).toBe('no-thresholds')
  })

  test('includes responses that were read late', () => {
    const answered = { response: times(100, 40_000), service: [10_000] }
    expect(summaryOf(['p95<30ms'], answered, withLoopLag(15))).toMatchObject({
      verdict: 'not-trustworthy',
      thresholds: [{ withoutDelay: 25 }],
    })
    expect(summaryOf(['p95<20ms'], answered, withLoopLag(15)).verdict).toBe('failed')
  })

  test('is taken into account if only one of two nodes was late', () => {
    const twoNodes =
      (us: number) =>
      (s: number): Sample[] => [
        sample(s, { response: times(50, us) }),
        sample(s, { response: times(50, us + 100_000), late: times(50, 100_000) }),
      ]
    expect(summaryFor(runOf(['p50<100ms', 'p95<100ms'], twoNodes(20_000)))).toMatchObject({
      verdict: 'not-trustworthy',
      thresholds: [{ ok: true }, { ok: false, withoutDelay: 20 }],
    })
    expect(summaryFor(runOf(['p95<100ms'], twoNodes(250_000))).verdict).toBe('failed')
  })
})

test('waiting for a connection to a slow target does not count as delay of the generator', () => {
  const waiting = sample(0, { response: times(100, 900_000) })
  waiting.tally.lag = waiting.tally.response
  expect(summaryFor(runOf(['p95<500ms'], (s) => [{ ...waiting, second: s }]))).toMatchObject({
    verdict: 'failed',
    thresholds: [{ ok: false }],
  })
})

test('a run is not trustworthy if more than 5 % of the load was sent late', () => {
  const lateBy1500Ms = (n: number): Counts => ({ response: times(100, 20_000), late: times(n, 1_500_000) })
  expect(summaryOf(['p95<500ms'], lateBy1500Ms(5)).verdict).toBe('passed')
  expect(summaryOf(['p95<500ms'], lateBy1500Ms(6))).toMatchObject({
    verdict: 'not-trustworthy',
    reason:
      'Not trustworthy: at least 6.0% of the load was sent too late or not at all; the generator could not keep the rate.',
  })
  // 5 % of 10 s is 500 ms.
  expect(summaryOf(['p95<500ms'], { response: times(100, 20_000), late: times(50, 450_000) }).verdict).toBe('passed')
  expect(summaryOf(['p95<500ms'], { response: times(100, 20_000), late: times(50, 550_000) }).verdict).toBe(
    'not-trustworthy',
  )
})

test('a short problem of the generator counts as unhealthy if it makes the result not trustworthy', () => {
  const lateInOneSecond = (n: number): Summary =>
    summaryFor(
      runOf(['p95<500ms'], (s) => [
        s === 4
          ? sample(s, { response: times(100, 20_000), late: times(n, 1_500_000) }, { problems: [late] })
          : sample(s, { response: times(100, 20_000) }),
      ]),
    )
  expect(lateInOneSecond(10)).toMatchObject({ verdict: 'passed', health: { ok: true } })
  expect(lateInOneSecond(100)).toMatchObject({ verdict: 'not-trustworthy', health: { ok: false } })
})

test('errors that the generator may have caused make the result not trustworthy, others make it fail', () => {
  const failing = (kind: 'timeout' | 'reset' | 'check', count = 3): Counts => ({
    response: times(100, 20_000),
    errors: [{ kind, status: 0, message: kind, count }],
  })
  expect(summaryOf(['errors<1%'], failing('timeout'), withLoopLag(2000)).verdict).toBe('not-trustworthy')
  expect(summaryOf(['errors<1%'], failing('timeout'), withLoopLag(50)).verdict).toBe('failed')
  expect(summaryOf(['errors<1%'], failing('reset'), withLoopLag(2000)).verdict).toBe('failed')
  const slow = (us: number, ms: number, check = 'duration < 50ms'): string =>
    summaryFor(
      runOf(
        ['checks>99%', 'errors<1%'],
        (s) => [
          sample(
            s,
            {
              ...failing('check', 10),
              response: [...times(90, 20_000), ...times(10, us)],
              checks: [
                { passed: 90, failed: 10 },
                { passed: 100, failed: 0 },
              ],
            },
            withLoopLag(ms),
          ),
        ],
        { checks: [check] },
      ),
    ).verdict
  expect(slow(60_000, 15, 'stream.firstText < 50ms')).toBe('not-trustworthy')
  expect([slow(60_000, 15), slow(60_000, 5), slow(600_000, 15)]).toEqual(['not-trustworthy', 'failed', 'failed'])
})

test('a threshold in doubt does not end the run, also after saving and restoring', () => {
  const counts: Counts = { response: times(100, 60_000), service: times(100, 20_000), late: times(100, 40_000) }
  const run = runOf(['p95<50ms'], (s) => [sample(s, counts)])
  expect(run.figures.failingThreshold).toBeNull()
  expect(runOf(['p95<15ms'], (s) => [sample(s, counts)]).figures.failingThreshold).not.toBeNull()
  const again = RunAggregate.restore(spec(LOAD, ['p95<50ms']), compileLoad(LOAD), run.serialize())
  expect(summaryFor(again).verdict).toBe('not-trustworthy')
})

test('a warning names the connection limit if all connections were in use', () => {
  const load = { rate: 100, duration: '10s', connections: 50 }
  const run = new RunAggregate(spec(load, ['p95<500ms']), compileLoad(load))
  for (let s = 0; s < 10; s++) {
    run.add(
      'a',
      sample(s, { response: times(60, 900_000), dropped: 40 }, { inFlight: 50, queued: 200, connections: 50 }),
    )
    run.closeSecond(s)
  }
  expect(endingText(summaryFor(run))).toBe(
    'p95 was 900 ms, the threshold is p95<500ms. The target handled only 60 req/s of 100 req/s, because all 50 connections were waiting for it. If it can handle more at once, allow more with --connections (load.connections).',
  )
})

test('a warning names the limit of iterations in progress if arrivals were dropped because of it', () => {
  const load = { rate: 100, duration: '10s', maxInFlight: 50 }
  let run = new RunAggregate(spec(load, []), compileLoad(load))
  for (let s = 0; s < 10; s++) {
    run.add('a', sample(s, { response: times(60, 2000), dropped: 40 }, { inFlight: 50, connections: 3 }))
    run.closeSecond(s)
  }
  run = RunAggregate.restore(spec(load, []), compileLoad(load), run.serialize())
  expect(summaryFor(run).ending.warnings[0].text).toBe(
    'Only 60 req/s of 100 req/s were reached, with 50 iterations in progress, which is the limit. If the target can handle more at once, raise --max-in-flight (load.maxInFlight; maxVUs in a script; load.users with a pool).',
  )
})

test('a warning names a pool of users that is too small', () => {
  const load = { rate: 100, duration: '1s', userPool: 5 }
  const run = new RunAggregate(spec(load, []), compileLoad(load))
  run.add('a', sample(0, { response: times(60, 2000), dropped: 40 }, { inFlight: 5 }))
  run.closeSecond(0)
  expect(summaryFor(run).ending.warnings[0].text).toMatch(/with 5 iterations in progress.*load\.users/)
})

test('a warning names the default limit of iterations too', () => {
  const load = { rate: 100, duration: '10s' }
  const run = new RunAggregate(spec(load, []), compileLoad(load))
  for (let s = 0; s < 10; s++) {
    run.add('a', sample(s, { response: times(60, 9_000_000), dropped: 40 }, { inFlight: 1000, connections: 1000 }))
    run.closeSecond(s)
  }
  expect(summaryFor(run).ending.warnings[0].text).toMatch(/^Only 60 req.* with 1,000 iterations in progress/)
})

test('a warning names the limit of iterations if it has dropped much of a short spike', () => {
  const stages = [
    [10, '0s'],
    [10, '30s'],
    [1000, '0s'],
    [1000, '1s'],
    [10, '0s'],
    [10, '9s'],
  ].map(([target, duration]) => ({ target, duration }))
  const load = { stages, maxInFlight: 50 }
  const run = new RunAggregate(spec(load, []), compileLoad(load))
  for (let s = 0; s < 40; s++) {
    const spike = sample(s, { response: times(100, 2000), dropped: 900 }, { inFlight: 50 })
    run.add('a', s === 30 ? spike : sample(s, { response: times(10, 2000) }))
    run.closeSecond(s)
  }
  expect(summaryFor(run, [], 40_000).ending.warnings[0].text).toContain('with 50 iterations in progress')
})

test('a warning does not give the means of a ramp as what the target handled', () => {
  const load = { stages: [{ target: 200, duration: '10s' }] }
  const run = new RunAggregate(spec(load, []), compileLoad(load))
  for (let s = 0; s < 10; s++) {
    const handled = Math.min(60, 10 + 20 * s)
    run.add(
      'a',
      sample(
        s,
        { response: times(handled, 9_000_000), dropped: 10 + 20 * s - handled },
        { inFlight: 500, connections: 500 },
      ),
    )
    run.closeSecond(s)
  }
  expect(summaryFor(run).ending.warnings[0].text).toMatch(/^The target did not keep up with a rate of up to 200 req\/s/)
})

test('a level of a search that is far too high has the rate that the target handled', () => {
  const load = { rate: 32, duration: '10s' }
  const run = new RunAggregate(spec(load, []), { ...compileLoad(load), isSteady: true })
  for (let s = 0; s < 8; s++) {
    const one = sample(s, { response: times(20, 3_000_000) })
    run.add('a', { ...one, tally: { ...one.tally, planned: 32, started: 32 } })
    run.closeSecond(s)
  }
  expect(run.figures.totals().achievedRate).toBe(20)
})

test('an outage is not blamed on a generator that was late for a moment', () => {
  const refused = { kind: 'refused' as const, status: 0, message: 'connection refused', count: 100 }
  const run = runOf([], (s) => {
    const one = sample(s, { response: times(100, 1000) }, { problems: s === 1 ? [late] : [] })
    const empty = sample(s, { response: [] }).tally
    const tally = {
      ...empty,
      planned: 100,
      started: 100,
      completed: 100,
      failed: 100,
      requests: 100,
      errors: [refused],
    }
    return [s >= 4 && s < 7 ? { ...one, tally } : one]
  })
  expect(summaryFor(run).ending.warnings.map(({ text }) => text)).toContain(
    'Only 70 req/s of 100 req/s were handled, because 300 requests got no usable response.',
  )
})

test('a value without the generator delay is never higher than the real one', async () => {
  const answers = fc.array(
    fc.record({
      us: fc.integer({ min: 100, max: 500_000 }),
      delayUs: fc.oneof(fc.constant(0), fc.integer({ min: 1000, max: 300_000 })),
    }),
    { minLength: 1, maxLength: 200 },
  )
  // Histograms are accurate to 0.1 %, which allows a difference of 0.8 ms here.
  await fc.assert(
    fc.property(answers, (all) => {
      const truth = new Histogram()
      for (const { us } of all) truth.record(us)
      const total = new TallyTotal()
      const measured = sample(
        0,
        {
          response: all.map(({ us, delayUs }) => us + delayUs),
          service: all.map(({ us }) => us),
          late: all.flatMap(({ delayUs }) => (delayUs > 0 ? [delayUs] : [])),
        },
        withLoopLag(0),
      )
      total.add(measured.tally)
      const delay = new GeneratorDelay({ timeoutMs: 10_000, runMs: 10_000, reads: 1 })
      delay.add(measured)
      const least = withoutDelay(figuresOf(total, { ofTarget: 1, achieved: 1 }), total, delay, [])
      for (const stat of [10, 50, 90, 99, 100, 'mean', 'min', 'max'] as const)
        expect(least.responseMs(stat)).toBeLessThanOrEqual(statMs(truth, stat)! + 0.8)
    }),
  )
})

test('the times of transactions and iterations without the generator delay are never higher than the real ones', async () => {
  const requests = fc.record({
    us: fc.integer({ min: 100, max: 500_000 }),
    delayUs: fc.oneof(fc.constant(0), fc.integer({ min: 1000, max: 300_000 })),
  })
  const iterations = fc.array(fc.array(requests, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 60 })
  await fc.assert(
    fc.property(iterations, (all) => {
      const [truth, measured] = [new Histogram(), new Histogram()]
      const total = new TallyTotal()
      const delay = new GeneratorDelay({ timeoutMs: 10_000, runMs: 10_000, reads: 1 })
      for (const iteration of all) {
        const us = iteration.reduce((sum, request) => sum + request.us, 0)
        const delayUs = iteration.reduce((sum, request) => sum + request.delayUs, 0)
        truth.record(us)
        measured.record(us + delayUs)
        total.metrics.record(ITERATION_DURATION, (us + delayUs) / 1000, 0)
        for (const request of iteration) if (request.delayUs > 0) delay.delays.record(request.delayUs)
      }
      total.steps.push({ requests: all.length, failed: 0, response: measured, service: truth })
      const parts = [{ name: 'checkout', transaction: true as const, maxRequests: 3 }]
      const shown = figuresOf(total, { ofTarget: 1, achieved: 1 }, parts)
      const least = withoutDelay(shown, total, delay, [], parts, 3)
      for (const stat of [10, 50, 90, 99, 100, 'mean', 'min', 'max'] as const) {
        const most = statMs(truth, stat)! * 1.001 + 2.4
        expect(least.ofStep('checkout')!.responseMs(stat)).toBeLessThanOrEqual(most)
        expect(least.ofMetric('iteration_duration')!.stat(stat)).toBeLessThanOrEqual(most)
      }
    }),
  )
})

test('iterations cut off by the end of the load do not count as generator delay, even under saturation', () => {
  const delay = new GeneratorDelay({ timeoutMs: 1000, runMs: Infinity, reads: 1 })
  const more: Partial<Sample> = { users: { progress: [], shareFromMs: 0 }, problems: [{ kind: 'cpu', detail: '' }] }
  delay.add(sample(0, { planned: 1010, started: 10, completed: 10, dropped: 1000 }, more))
  expect([delay.unsent, delay.saturated, delay.delays.count]).toEqual([0, 10, 10])
})

describe.each([
  { kind: 'sockets', error: 'too-many-files', cause: /desk ran out of open files .* limit of open files/ },
  { kind: 'ports', error: 'ports-exhausted', cause: /desk ran out of local ports .* range of local ports/ },
])('a generator that runs out of $kind', ({ kind, error, cause }) => {
  const exhausted = { problems: [{ kind, detail: 'none left' }] }
  const errors = [{ kind: error, status: 0, message: 'none left', count: 1 }]
  /** The target takes 20 ms. Only one request fails; the others wait for one of the open connections. */
  const waiting = (us: number) => ({
    response: times(100, us + 20_000),
    service: times(100, 20_000),
    lag: times(100, us),
    errors,
  })
  const untrusted = { verdict: 'not-trustworthy', reason: expect.stringMatching(cause) }

  test('is to blame for the time that requests wait for a connection', () => {
    expect(summaryOf(['p95<100ms'], waiting(200_000), exhausted)).toMatchObject(untrusted)
    expect(summaryOf([], waiting(200_000), exhausted)).toMatchObject(untrusted)
    expect(summaryOf(['p95<100ms'], { ...waiting(200_000), errors: [] }).verdict).toBe('failed')
  })

  test('does not affect a threshold that holds or fails regardless of a short wait', () => {
    expect(summaryOf(['p95<1s'], waiting(200_000), exhausted).verdict).toBe('passed')
    expect(summaryOf(['p95<10ms'], waiting(200_000), exhausted).verdict).toBe('failed')
  })

  test('does not pass if the load was late or dropped', () => {
    expect(summaryOf(['p95<9s'], waiting(2_000_000), exhausted)).toMatchObject(untrusted)
    const dropping = { response: times(80, 20_000), dropped: 20, errors }
    expect(summaryOf(['p95<9s'], dropping, exhausted)).toMatchObject(untrusted)
  })

  test('does not pass if virtual users had to share the connections', () => {
    const load = { connections: 4, duration: '10s' }
    const run = new RunAggregate(spec(load, ['p95<9s']), compileLoad(load))
    for (let s = 0; s < 10; s++) {
      run.add('a', sample(s, waiting(20_000), exhausted))
      run.closeSecond(s)
    }
    expect(summaryFor(run)).toMatchObject(untrusted)
  })
})
