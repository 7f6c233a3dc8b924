import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'
import { ITERATION_DURATION } from '../../../../src/shared/results/counting/figures/iterations.ts'
import { MetricTotals } from '../../../../src/shared/results/counting/totals/metric-totals.ts'
import type { Sample, StepTally, Tally } from '../../../../src/shared/results/sample.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../../../src/shared/task/task.ts'
import { sample, spec, tally, times } from '../../samples.ts'

const load = { rate: 10, duration: '10s' }
const request = { method: 'GET', url: 'http://127.0.0.1:8080/', headers: {} }

const specOf = (...thresholds: string[]): TaskSpec => ({
  ...spec(load, thresholds),
  steps: ['login', 'pay'].map((name) => ({ name, request })),
  flow: ['login', { transaction: 'checkout', do: ['pay'] }],
})

const stepTally = (us: number, failed = 0): StepTally => ({
  requests: 10,
  failed,
  response: encoded(us),
  service: encoded(1000),
})

function encoded(us: number): Uint8Array {
  const histogram = new Histogram()
  histogram.recordMany(us, 10)
  return histogram.encode()
}

/** A second with 10 iterations of both steps and the transaction. `late`: how late each iteration was sent, µs. */
const second = (at: number, login: StepTally, pay: StepTally, late: number[] = []): Sample => {
  const one = sample(at, { response: times(10, 50_000), late })
  return { ...one, tally: { ...tally({ response: times(10, 50_000), late }), steps: [login, pay, pay] } }
}

describe('thresholds of a step or transaction', () => {
  it('fail and recover with the results of their step only', () => {
    const run = new RunAggregate(specOf('login: p50<5ms', 'pay: p50<5ms', 'checkout: errors<10%'), compileLoad(load))
    expect(run.figures.thresholds()).toMatchObject([
      { value: null, ok: true },
      { value: null, ok: true },
      { value: null, ok: true },
    ])
    run.add('a', second(0, stepTally(9000), stepTally(1000, 2)))
    run.closeSecond(0)
    expect(run.figures.thresholds()).toMatchObject([
      { expression: 'login: p50<5ms', value: 9, ok: false, failingSinceMs: 1000 },
      { value: 1, ok: true },
      { value: 20, unit: '%', ok: false, failingSinceMs: 1000 },
    ])
    expect(run.figures.failingThreshold).not.toBeNull()
    for (const at of [1, 2]) {
      run.add('a', second(at, stepTally(1000), stepTally(1000)))
      run.closeSecond(at)
    }
    expect(run.figures.thresholds().map(({ ok }) => ok)).toEqual([true, true, true])
    expect(run.takeEvents().map(({ kind, detail }) => [kind, detail.expression])).toEqual([
      ['threshold-crossed', 'login: p50<5ms'],
      ['threshold-crossed', 'checkout: errors<10%'],
      ['threshold-recovered', 'login: p50<5ms'],
      ['threshold-recovered', 'checkout: errors<10%'],
    ])
  })

  it('stay pending until the end below a minimum request count, but fail at once above a maximum', () => {
    const expressions = ['login: requests>15', 'requests<15', 'iterations>=5/s']
    const run = new RunAggregate(specOf(...expressions), compileLoad(load))
    run.add('a', second(0, stepTally(1000), stepTally(1000)))
    run.closeSecond(0)
    expect(run.figures.thresholds()).toMatchObject([
      { value: 10, unit: '', ok: true, pending: true, failingSinceMs: null },
      { value: 10, ok: true },
      { unit: '/s', ok: true },
    ])
    expect(run.figures.thresholds()[2]).not.toHaveProperty('pending')
    expect(run.figures.failingThreshold).toBeNull()
    run.add('a', second(1, { ...stepTally(1000), requests: 2 }, stepTally(1000)))
    run.closeSecond(1)
    expect(run.figures.thresholds()).toMatchObject([
      { pending: true },
      { value: 20, ok: false, failingSinceMs: 2000 },
      {},
    ])
    expect(run.figures.failingThreshold).not.toBeNull()
    run.end(10_000)
    expect(run.figures.thresholds()[0]).toEqual({
      expression: 'login: requests>15',
      value: 12,
      unit: '',
      ok: false,
      failingSinceMs: null,
    })
  })

  it('fail without a value only when the run has ended', () => {
    const run = new RunAggregate(specOf('pay: p99<5ms'), compileLoad(load))
    run.closeSecond(0)
    expect(run.figures.failingThreshold).toBeNull()
    run.end(10_000)
    expect(run.figures.thresholds()).toMatchObject([{ value: null, ok: false }])
  })

  it('are in doubt only if the generator delay is long enough to explain the failure', () => {
    const run = new RunAggregate(specOf('login: p50<5ms', 'pay: p50<5ms'), compileLoad(load))
    run.add('a', second(0, stepTally(9000), stepTally(50_000), times(10, 8000)))
    run.closeSecond(0)
    const [login, pay] = run.figures.thresholds()
    expect(login).toMatchObject({ ok: false, withoutDelay: expect.closeTo(1, 1) })
    expect(pay).toMatchObject({ ok: false })
    expect(pay).not.toHaveProperty('withoutDelay')
    expect(run.figures.failingThreshold).not.toBeNull()
  })
})

describe('a threshold on iteration_duration', () => {
  const seconds = (thresholds: string[], more: Partial<TaskSpec>, change: Partial<Tally>): RunAggregate => {
    const run = new RunAggregate({ ...spec(load, thresholds), ...more }, compileLoad(load))
    const one = sample(0, { response: times(10, 50_000) })
    run.add('a', { ...one, tally: { ...one.tally, ...change } })
    run.closeSecond(0)
    return run
  }

  it('limits whole iterations of a task with steps, and p95 its requests', () => {
    const metrics = new MetricTotals()
    for (const ms of [1200, 1300]) metrics.record(ITERATION_DURATION, ms, 0)
    const { steps } = specOf()
    const run = seconds(['p95<100ms', 'iteration_duration: p95<1s'], { steps }, metrics.encoded())
    expect(run.figures.thresholds()).toMatchObject([
      { expression: 'p95<100ms', value: 50, ok: true },
      { expression: 'iteration_duration: p95<1s', value: 1300, unit: 'ms', ok: false },
    ])
  })

  it('limits the response time if every iteration is a single request', () => {
    expect(seconds(['iteration_duration: p95<1s'], {}, {}).figures.thresholds()).toMatchObject([
      { value: 50, ok: true },
    ])
  })
})
