import { describe, expect, it } from 'vitest'
import { k6SummaryOf } from '../../../../src/main/report/k6-data.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { thresholdLabel, thresholdValue } from '../../../../src/shared/results/views/labels.ts'
import { MetricTotals } from '../../../../src/shared/results/counting/totals/metric-totals.ts'
import { metricText } from '../../../../src/shared/tables/time-tables.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import { parseSummary } from '../../../../src/shared/result-files/summary-schema.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { sample, tally, times } from '../../samples.ts'

const load = { rate: 10, duration: '10s' }
const specOf = (...thresholds) =>
  requireTaskSpec({ load, thresholds, script: { file: 'shop.js', modules: { 'shop.js': '' } } })

const metric = (name, type, isTime = false) => ({ name, type, isTime })
const [ORDERS, STOCK, LOGINS, SIZE, WAITING] = [
  metric('orders', 'counter'),
  metric('stock', 'gauge'),
  metric('logins', 'rate'),
  metric('size', 'trend'),
  metric('waiting', 'trend', true),
]

/** The sample of a node for one second. @param values as [metric, value, ms of the run]. */
const second = (at, ...values) => {
  const metrics = new MetricTotals()
  for (const [kind, value, atMs = at * 1000] of values) metrics.record(kind, value, atMs)
  const one = sample(at, { response: times(10, 50_000) })
  return { ...one, tally: { ...one.tally, names: { steps: [], checks: [] }, ...metrics.encoded() } }
}

/** A run of 2 seconds on 2 nodes. The master changes after the first second. */
function finished(...thresholds) {
  const spec = specOf(...thresholds)
  const first = new RunAggregate(spec, compileLoad(load))
  first.add('a', second(0, [STOCK, 9, 100], [ORDERS, 2], [LOGINS, 1], [SIZE, 1500], [WAITING, 12]))
  first.add('b', second(0, [WAITING, 20], [ORDERS, 0.5], [STOCK, 4, 300], [LOGINS, 0]))
  first.closeSecond(0)
  const run = RunAggregate.restore(spec, compileLoad(load), first.serialize())
  run.add('a', second(1, [STOCK, 7, 1100], [SIZE, 3e9], [LOGINS, 1], [LOGINS, 1]))
  run.closeSecond(1)
  run.end(2000)
  return { run, summary: summaryOf(run) }
}

const summaryOf = (run) =>
  summarize(run, {
    version: '1',
    run: { id: 'r', taskId: 't', taskName: 'shop', spec: specOf(), startedAt: 0 },
    lane: 'http1',
    status: 'finished',
    nodes: [],
    events: [],
    points: [],
  })

it.each([
  [undefined, 'passed', /is met/],
  [{ reason: 'no stock', endsRun: false }, 'failed', /^The script marked the run as failed: no stock$/],
  [{ reason: 'no stock', endsRun: true }, 'failed', /^The script ended the run: no stock$/],
])('the script failure %j gives the verdict %s, even after a change of master', (failure, verdict, reason) => {
  const spec = { ...specOf('p99<1s'), load: { rate: 10, duration: '1s' } }
  const first = new RunAggregate(spec, compileLoad(spec.load))
  first.add('a', { ...second(0), ...(failure === undefined ? {} : { failure }) })
  const run = RunAggregate.restore(spec, compileLoad(spec.load), first.serialize())
  run.closeSecond(0)
  run.end(1000)
  expect(summaryOf(run)).toMatchObject({ verdict, reason: expect.stringMatching(reason) })
})

it('a busy generator may have delayed each request of a script, not only one per iteration', () => {
  const spec = specOf()
  const run = new RunAggregate(spec, compileLoad(load))
  const late = second(0)
  const vitals = { ...late.vitals, loopLagMs: 40 }
  const counts = { planned: 10, started: 10, completed: 10, requests: 100 }
  run.add('a', { ...late, vitals, tally: { ...late.tally, ...tally({ response: times(100, 50_000) }), ...counts } })
  expect(run.figures.ownDelay()).toMatchObject({ p50: 40, p99: 40 })
})

describe('metrics of a script', () => {
  it.each([
    ['refunds: count<5', true],
    ['refunds: count>0', false],
    ['retries: rate>0.9', true],
    ['duration_of_search: p95<300ms', true],
    ['duration_of_search: max>1ms', false],
  ])('without values, the threshold %s counts as in k6', (threshold, ok) => {
    const { run } = finished(threshold)
    expect(run.figures.thresholds()).toMatchObject([{ value: null, ok }])
  })

  it('are added up over nodes, seconds and masters', () => {
    const { run } = finished()
    expect(run.figures.metrics().toSorted((a, b) => (a.name < b.name ? -1 : 1))).toEqual([
      { name: 'logins', type: 'rate', passed: 3, total: 4 },
      { name: 'orders', type: 'counter', count: 2.5, perSecond: 1.25 },
      expect.objectContaining({
        name: 'size',
        type: 'trend',
        unit: '',
        count: 2,
        min: 1500,
        max: 3e9,
        mean: 1500000750,
      }),
      { name: 'stock', type: 'gauge', value: 7, min: 4, max: 9 },
      expect.objectContaining({ name: 'waiting', type: 'trend', unit: 'ms', count: 2, p50: 16, p95: 19.6 }),
    ])
    expect(run.figures.metrics().map(metricText)).toEqual([
      '7 (4 – 9)',
      '2.5 (1.25/s)',
      '75% (3 / 4)',
      expect.stringMatching(/^mean 1,500,000,750 {2}p50 1,500,000,750 {2}.*max 3,000,000,000$/),
      'mean 16.0 ms  p50 16.0 ms  p95 19.6 ms  p99 19.9 ms  max 20.0 ms',
    ])
  })

  it('can have thresholds in the notation of k6', () => {
    const { run } = finished(
      'waiting: p(95)<30',
      'size: max<=2000',
      'orders: count>2',
      'orders: rate>2',
      'logins: rate>=0.8',
      'stock: value<8',
      'stock: p(95)<8',
      'other: avg<1',
    )
    const results = run.figures.thresholds()
    expect(results.map(({ expression, value, ok }) => [expression, value, ok])).toEqual([
      ['waiting: p95<30ms', 19.6, true],
      ['size: max<=2000', 3e9, false],
      ['orders: count>2', 2.5, true],
      ['orders: rate>2', 1.25, false],
      ['logins: rate>=0.8', 0.75, false],
      ['stock: value<8', 7, true],
      ['stock: p(95)<8', null, false],
      ['other: mean<1ms', null, true],
    ])
    const t = (key) => key
    expect(
      results.slice(0, 5).map((result) => `${thresholdLabel(result.expression, t)}: ${thresholdValue(result)}`),
    ).toEqual([
      'waiting: p95 < 30 ms: 19.6 ms',
      'size: max ≤ 2000: 3,000,000,000',
      'orders: count > 2: 2.5',
      'orders: rate > 2: 1.25',
      'logins: rate ≥ 0.8: 0.75',
    ])
    // A task that is stored and read again has the same thresholds.
    const { thresholds } = specOf('size: p(99.9)<2000', '"my size": rate<0.5')
    expect(specOf(...thresholds).thresholds).toEqual(thresholds)
  })

  it('are in the result file, and in the format of k6', () => {
    const { summary } = finished('orders: count>2')
    expect(parseSummary(JSON.stringify(summary), 'run.json').metrics).toEqual(summary.metrics)
    expect(JSON.parse(k6SummaryOf(summary)).metrics).toMatchObject({
      orders: { type: 'counter', values: { count: 2.5, rate: 1.25 }, thresholds: { 'orders: count>2': { ok: true } } },
      stock: { type: 'gauge', values: { value: 7 } },
      logins: { type: 'rate', values: { rate: 0.75, passes: 3, fails: 1 } },
      waiting: { type: 'trend', contains: 'time', values: { med: 16 } },
    })
  })

  it('are refused together with the rest of a damaged sample', () => {
    const run = new RunAggregate(specOf(), compileLoad(load))
    const damaged = second(0, [ORDERS, 1], [SIZE, 1])
    damaged.tally.metrics[1].values = Uint8Array.of(1, 2, 3)
    expect(() => run.add('a', damaged)).toThrow('Damaged histogram')
    expect([run.figures.metrics(), run.ledger().completed]).toEqual([[], 0])
  })
})
