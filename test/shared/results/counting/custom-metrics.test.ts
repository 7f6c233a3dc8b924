import { expect, test } from 'vitest'
import { asMonitored, metricCharts, metricsIn } from '../../../../src/shared/charts/metric-charts.ts'
import { compareOtherMetrics } from '../../../../src/shared/compare/other-metrics.ts'
import { mergedMetrics } from '../../../../src/shared/results/counting/totals/metric-points.ts'
import { metricFigures, metricResult } from '../../../../src/shared/results/counting/totals/metric-results.ts'
import { kindOfMetric, MetricTotals } from '../../../../src/shared/results/counting/totals/metric-totals.ts'
import { incompleteMetrics } from '../../../../src/shared/results/verdict/name-warnings.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'
import type { OwnMetricType } from '../../../../src/shared/task/metric-types.ts'

type Value = [name: string, type: OwnMetricType, value: number]

/** Names that begin with `c` are computed. */
function totalsOf(...nodes: Value[][]): MetricTotals {
  const all = new MetricTotals()
  for (const values of nodes) {
    const own = new MetricTotals()
    for (const [name, type, value] of values)
      own.record({ ...kindOfMetric({ name, type }), ...(name[0] === 'c' && { isComputed: true }) }, value, 0)
    all.addAll(own.encoded())
  }
  return all
}

const counters = (from: number, to: number): Value[] =>
  Array.from({ length: to - from }, (_, i) => [`c${from + i}`, 'counter', 1])
const warningOf = (totals: MetricTotals) =>
  incompleteMetrics({ metrics: totals.all().map((one) => metricResult(one, 1)) })?.key

test.each([
  ['$.refusals or "0"', { value: 0, ok: true }],
  ['$.refusals or keep', { value: 0, ok: true }],
  ['$.refusals', { value: null, ok: false }],
])('a counter of %s that has never counted gives %o', (refusals, result) => {
  const spec = requireTaskSpec({
    load: { users: 1, iterations: 4 },
    steps: [{ request: { url: 'http://127.0.0.1/' }, extract: { refusals }, metrics: { refusals: 'counter' } }],
    thresholds: ['refusals: count < 1'],
  })
  const aggregate = new RunAggregate(spec, taskLoad(spec).load)
  aggregate.end(1000)
  expect(aggregate.figures.thresholds()).toMatchObject([result])
})

test('a counter that code names is 0 until it counts, unlike a computed name or another type', () => {
  const after =
    "if (pm.response.code === 401) { pm.metrics.counter('refusals'); pm.metrics.gauge('left', 1); pm.metrics.counter('by' + 1) }"
  const spec = requireTaskSpec({
    load: { users: 1, iterations: 4 },
    steps: [{ request: { url: 'http://127.0.0.1/' }, after }],
    thresholds: ['refusals: count < 10', 'refusals: count > 0', 'refusls: count < 10', 'left: value < 5'],
  })
  const aggregate = new RunAggregate(spec, taskLoad(spec).load)
  aggregate.end(1000)
  const { figures } = aggregate
  expect(figures.thresholds().map(({ value, ok }) => [value, ok])).toEqual([
    [0, true],
    [0, false],
    [null, false],
    [null, false],
  ])
  expect(figures.metrics()).toEqual([{ name: 'refusals', type: 'counter', count: 0, perSecond: 0 }])
})

test('100 computed names add up over nodes', () => {
  const totals = totalsOf(counters(0, 60), counters(0, 100))
  expect([metricFigures(totals.get('c0')!, 1).figure('count'), warningOf(totals)]).toEqual([2, undefined])
})

test.each([
  ['one node', [counters(0, 101)]],
  ['two nodes together', [counters(0, 60), counters(41, 101)]],
])('with more names on %s, only the written ones have figures for thresholds', (_, nodes) => {
  const totals = totalsOf(...nodes, [['written', 'counter', 3]])
  expect(totals.all()).toHaveLength(101)
  expect(['c0', 'written'].map((name) => metricFigures(totals.get(name)!, 1).figure('count'))).toEqual([null, 3])
  expect(warningOf(totals)).toBe('metric.namesLeftOut')
})

test.each(['gauge', 'trend'] as const)('a time that another node records as a %s has no figures', (type) => {
  const totals = totalsOf([['c', 'time', 1]], [['c', type, 900]])
  expect([metricFigures(totals.get('c')!, 1).stat('max'), warningOf(totals)]).toEqual([null, 'metric.typesMixed'])
})

test('charts show the values of all scenarios in a second, and 0 for a counter without any', () => {
  const one = totalsOf([
    ['db', 'time', 10],
    ['hit', 'rate', 1],
    ['orders', 'counter', 2],
  ])
  const other = totalsOf([
    ['db', 'time', 30],
    ['hit', 'rate', 0],
    ['orders', 'counter', 3],
  ])
  const points = [{ atMs: 1000, ...mergedMetrics([one.encoded(), other.encoded()]) }, { atMs: 2000 }]
  const metrics = metricsIn(points)
  const lines = metricCharts(metrics).flatMap((chart) => chart.lines)
  expect(points.map((point) => lines.map(({ index }) => asMonitored(point, metrics).monitoredAt!(index)))).toEqual([
    [20, 29, 0.5, 5],
    [null, null, null, 0],
  ])
})

test('a comparison shows counters, rates and gauges without judging them', () => {
  const run = (n: number) => ({
    metrics: [
      { name: 'orders', type: 'counter', count: 100 * n, perSecond: 1 },
      { name: 'hit', type: 'rate', passed: n, total: 4 },
      { name: 'ws_sessions', type: 'counter', count: n, perSecond: 1 },
    ],
  })
  expect(compareOtherMetrics([run(1), run(2)] as never)).toMatchObject([
    { metric: 'counter.orders.value', figures: [{ value: 100 }, { value: 200, change: 1, unrated: true }] },
    { metric: 'rate.hit.value', unit: 'share', figures: [{ value: 0.25 }, { change: 0.25, verdict: 'not-judged' }] },
  ])
})
