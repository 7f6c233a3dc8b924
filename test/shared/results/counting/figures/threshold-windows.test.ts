import { describe, expect, test } from 'vitest'
import { overviewIn } from '../../../../../src/main/cli/output/overview-rows.ts'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import type { ThresholdResult } from '../../../../../src/shared/results/summary.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { searchPlan } from '../../../../../src/shared/task/running/search-plan.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import type { LoadSpec } from '../../../../../src/shared/task/task.ts'
import { histogramOf, sample, spec, times, type Counts } from '../../../samples.ts'
import { ScenarioRun } from '../../../scenario-run.ts'

const P95 = 'p95<300ms in every 1m'
const request = { method: 'GET', url: 'http://127.0.0.1:8080/', headers: {} }
const taking = (ms: number, n = 10): Counts => ({ response: times(n, ms * 1000) })
const slowIn = (from: number, to: number) => (second: number) => taking(second >= from && second < to ? 900 : 20)
const failing = (count: number): Counts => ({
  ...taking(20),
  errors: count === 0 ? [] : [{ kind: 'status', status: 500, message: '500', count }],
})

class Run {
  aggregate: RunAggregate
  readonly #task
  #second = 0

  constructor(load: Partial<LoadSpec>, thresholds: string[], more = {}) {
    this.#task = { ...spec({ rate: 10, ...load }, thresholds), ...more }
    this.aggregate = new RunAggregate(this.#task, compileLoad(this.#task.load))
  }

  until(end: number, each: (second: number) => Counts): this {
    for (; this.#second < end; this.#second++) {
      this.aggregate.add('a', sample(this.#second, each(this.#second)))
      this.aggregate.closeSecond(this.#second)
    }
    return this
  }

  changeMaster(): this {
    this.aggregate = RunAggregate.restore(this.#task, this.aggregate.load, this.aggregate.serialize())
    return this
  }

  end(): ThresholdResult[] {
    this.aggregate.end(this.#second * 1000)
    return this.aggregate.figures.thresholds()
  }
}

test('one bad minute in an hour fails, is named, and needs no more memory than the first minutes', () => {
  const run = new Run({ duration: '1h' }, ['p95<300ms', 'mean<300ms in every 1m']).until(300, slowIn(750, 810))
  const early = run.aggregate.serialize().length
  run.until(3600, slowIn(750, 810))
  expect(run.aggregate.serialize().length).toBeLessThan(1.2 * early)
  expect(run.end()).toMatchObject([{ ok: true }, { ok: false, value: 900, window: { fromMs: 750_000, toMs: 810_000 } }])
})

test('bad seconds on both sides of a full minute count together', () => {
  expect(new Run({ duration: '3m' }, [P95]).until(180, slowIn(58, 62)).end()).toMatchObject([{ ok: false }])
  expect(new Run({ duration: '3m' }, [P95]).until(180, slowIn(59, 61)).end()).toMatchObject([{ ok: true }])
})

test('a short rest is not judged alone, and neither are the responses after the load', () => {
  const each = (second: number): Counts => (second < 62 ? slowIn(60, 62)(second) : taking(900, Number(second === 199)))
  expect(new Run({ duration: '62s' }, [P95]).until(200, each).end()).toMatchObject([{ ok: true }])
  expect(
    new Run({ duration: '62s' }, ['max<1s in every 1m'])
      .until(200, (at) => (at < 199 ? each(at) : taking(5000, 1)))
      .end(),
  ).toMatchObject([{ ok: false, window: { fromMs: 2000, toMs: 62_000 } }])
})

test('a window has no value until it is complete, but a shorter run is one window', () => {
  const run = new Run({ duration: '1h' }, [P95]).until(20, slowIn(0, 2))
  expect(run.aggregate.figures.thresholds()).toMatchObject([{ ok: true, value: null }])
  run.aggregate.stop(20_000)
  expect(run.end()).toMatchObject([{ ok: false, window: { fromMs: 0, toMs: 20_000 } }])
})

test('the first window begins after the warm-up', () => {
  const each = (second: number): Counts => (second < 59 ? {} : slowIn(59, 61)(second))
  expect(new Run({ duration: '3m', warmup: '59s' }, [P95]).until(180, each).end()).toMatchObject([{ ok: true }])
})

test('a long window moves in larger steps', () => {
  const [result] = new Run({ duration: '30m' }, ['mean<300ms in every 5m']).until(1800, slowIn(400, 700)).end()
  expect(result).toMatchObject({ ok: false, value: 900, window: { fromMs: 400_000, toMs: 700_000 } })
})

test.each([50, 105, 400])('a new master at second %i has the same result', (at) => {
  const begin = (): Run => new Run({ duration: '8m' }, [P95, 'mean<50ms in every 3m'])
  const each = slowIn(103, 107)
  expect(begin().until(at, each).changeMaster().until(480, each).end()).toEqual(begin().until(480, each).end())
})

test('the samples of a node that was cut off count in their own window', () => {
  const run = new Run({ duration: '5m' }, [P95]).until(200, () => taking(20))
  run.aggregate.add('b', sample(100, taking(900, 100)))
  expect(run.until(300, () => taking(20)).end()).toMatchObject([
    { ok: false, window: { fromMs: 41_000, toMs: 101_000 } },
  ])
})

test('errors are a share of their window, also while the first iterations are in progress', () => {
  const thresholds = ['errors<1%', 'errors<1% in every 1m']
  const results = new Run({ duration: '10m' }, thresholds).until(600, (at) => failing(at === 100 ? 9 : 0)).end()
  expect(results).toMatchObject([{ ok: true }, { ok: false, value: 1.5 }])
  const onlyFailuresEnd = (at: number): Counts => ({
    ...(at === 5 && { ...failing(1), ...taking(20, 1) }),
    started: 10,
  })
  const early = new Run({ duration: '10m' }, [thresholds[1]!]).until(70, onlyFailuresEnd)
  expect(early.aggregate.figures.thresholds()).toMatchObject([{ ok: true }])
})

test('a step has windows of its own', () => {
  const step = (ms: number, failed = 0) => {
    const response = histogramOf(times(10, ms * 1000)).encode()
    return { requests: 10, failed, response, service: response, statusTimes: 200 }
  }
  const steps = ['login', 'pay'].map((name) => ({ name, request }))
  const run = new Run({ duration: '5m' }, [`login: ${P95}`, `pay: ${P95}`, 'pay: errors<1% in every 10s'], { steps })
  run.until(300, (at) => ({ ...taking(20), steps: [step(20), at >= 70 && at < 75 ? step(900, 1) : step(20)] }))
  expect(run.end()).toMatchObject([{ ok: true }, { ok: false }, { ok: false, value: 5 }])
})

test('a lost connection is a share of those that are held in its window', () => {
  const none = histogramOf([]).encode()
  const thresholds = ['errors<1% in every 1m', 'watch: errors<1% in every 1m']
  const { aggregate } = new Run({ duration: '3m' }, thresholds, { steps: [{ name: 'watch', request }] })
  for (let second = 0; second < 180; second++) {
    const [opened, lost] = [second === 0 ? 1000 : 0, Number(second === 100)]
    const stream = { chunks: 0, firstChunk: none, gap: none, held: { opened, lost, open: 1000 } }
    const steps = [{ requests: opened, failed: lost, response: none, service: none, statusTimes: 0, stream }]
    const one = sample(second, { ...(lost === 1 && { ...failing(1), ...taking(20, 1) }), started: opened, steps })
    aggregate.add('a', { ...one, tally: { ...one.tally, stream } })
    aggregate.closeSecond(second)
  }
  expect(aggregate.figures.thresholds()).toMatchObject([{ value: 0.1 }, { value: 0.1 }])
})

test('a window that the delay of the generator can explain is in doubt', () => {
  const each = (at: number): Counts => ({
    ...slowIn(70, 75)(at),
    ...(at >= 70 && at < 75 && { late: times(10, 880_000) }),
  })
  const [result] = new Run({ duration: '3m' }, [P95]).until(180, each).end()
  expect(result!.withoutDelay).toBeLessThan(300)
})

test('the windows of a task cover all its scenarios, or the one that they name', () => {
  const load = { rate: 10, duration: '6m' }
  const cases = { browse: { load, each: () => taking(20) }, buy: { load, each: slowIn(100, 104) } }
  const summary = new ScenarioRun(cases, [P95, `buy: ${P95}`, `browse: ${P95}`, 'p99<300ms in every 1m'])
    .until(360)
    .end()
  expect(summary.thresholds.map(({ ok }) => ok)).toEqual([true, false, true, false])
  expect(summary.reason).toBe(
    'buy: p95 was 900 ms from 00:44 to 01:44, the threshold is buy: p95<300ms in every 1m; also failed: p99<300ms in every 1m.',
  )
  expect(overviewIn('en', summary, null).goals[1]).toMatchObject({
    label: 'buy: p95 < 300 ms in every 1m',
    value: '900 ms (00:44–01:44)',
  })
})

describe('in a task', () => {
  const task = (threshold: string) => ({
    load: { rate: 10, duration: '10m' },
    steps: [{ name: 'login', request, extract: { n: '$.n' }, metrics: { n: 'trend' } }],
    thresholds: [threshold],
  })

  test.each([
    ['p95 < 300ms in every 60s', P95],
    ['p(95)<300 IN EVERY 1m', P95],
    ['login: errors < 1% in every 5m', 'login: errors<1% in every 5m'],
  ])('%s is accepted', (written, canonical) => {
    expect(requireTaskSpec(task(written)).thresholds).toEqual([canonical])
  })

  test.each([
    ['requests>5/s in every 1m', 'cannot apply to every window'],
    ['p95{status:200}<1s in every 1m', 'cannot apply to every window'],
    ['each transaction: p95<1s in every 1m', 'cannot apply to every window'],
    ['iteration_duration: p95<1s in every 1m', 'cannot apply to every window'],
    ['http_req_failed: rate<0.01 in every 1m', 'cannot apply to every window'],
    ['n: p95<1s in every 1m', 'cannot apply to every window'],
    ['logn: p95<1s in every 1m', 'There is no step'],
    ['p95<1s in every 500ms', 'not a valid length'],
    ['p95<1s in every 150s', 'not a valid length'],
    ['p95<1s in every minute', 'not a valid length'],
  ])('%s is refused', (written, message) => {
    expect(parseTaskSpec(task(written))).toMatchObject({ problems: [{ message: expect.stringContaining(message) }] })
  })

  test('a search judges each level as one window', () => {
    expect(searchPlan(requireTaskSpec(task(P95)), 'rate').spec.thresholds).toContain('p95<300ms')
  })
})
