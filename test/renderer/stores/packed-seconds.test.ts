import { expect, test } from 'vitest'
import { packSeconds } from '../../../src/renderer/src/stores/packed-seconds.ts'
import { PointSeries } from '../../../src/renderer/src/stores/point-series.ts'
import type { ChartPoint } from '../../../src/shared/results/summary.ts'
import { latency } from '../../../src/shared/format.ts'
import { points, withSteps } from '../synthetic-run.ts'

const FIGURES = [
  'atMs',
  'warmup',
  'target',
  'completed',
  'failed',
  'dropped',
  'inFlight',
  'problems',
  'errors',
] as const
const TIMES = ['p50', 'p90', 'p95', 'p99', 'p999', 'max', 'serviceP99', 'lagP99'] as const
const comparable = (point: ChartPoint) => ({
  ...Object.fromEntries(FIGURES.map((name) => [name, point[name]])),
  target: Math.fround(point.target),
  heat: Array.from(point.heat),
  ...Object.fromEntries(TIMES.map((name) => [name, latency(point[name])])),
})

test('reads the same values from a packed second', () => {
  const [first, ...seconds] = points(192, true)
  const nothing = { ...first!, p50: null, p99: null, lagP99: null, heat: [], errors: [], completed: 0 }
  const many = { ...first!, warmup: true, heat: [3, 70_000, 5, 4_000_000_000] }
  const all = [nothing, many, ...seconds]
  expect(packSeconds(all).map(comparable)).toEqual(all.map(comparable))
})

test('each packed second keeps the counts of its own answers', () => {
  const group = { kind: 'status', status: 500, message: '500' }
  const errors = [
    [{ ...group, count: 100, answers: { lock: 100 } }],
    [
      { ...group, count: 5, answers: { stock: 2, lock: 3 }, isEstimated: true },
      { ...group, status: 503, count: 1 },
    ],
    [{ ...group, count: 7, answers: { lock: 7 } }],
  ]
  const seconds = points(3).map((point, i) => ({ ...point, errors: errors[i] }))
  expect(packSeconds(seconds).map((second) => second.errors)).toEqual(errors)
})

test('keeps the results of each step in a packed second, and none for a second without results', () => {
  const seconds = withSteps(points(30))
  const all: ChartPoint[] = [{ ...seconds[0]!, steps: undefined }, ...seconds.slice(1)]
  const comparableSteps = ({ steps }: ChartPoint) =>
    steps?.map((step) => ({
      ...step,
      heat: Array.from(step.heat),
      ...Object.fromEntries(
        (['p50', 'p90', 'p95', 'p99', 'p999', 'max', 'serviceP99'] as const).map((name) => [name, latency(step[name])]),
      ),
    }))
  expect(packSeconds(all).map(comparableSteps)).toEqual(all.map(comparableSteps))
  expect(comparableSteps(packSeconds(all)[1]!)).toHaveLength(3)
})

test('packs the older seconds of a long run, and keeps the nodes of the newest', () => {
  const seconds = points(1500)
  const series = new PointSeries()
  series.add(seconds.slice(0, 700))
  for (const second of seconds.slice(700)) series.add([second])
  expect(series.points.value.map(comparable)).toEqual(seconds.map(comparable))
  expect(series.points.value.filter((point) => 'nodes' in point).length).toBeLessThan(600)
  expect(series.newest.value).toEqual(seconds.slice(-10))
  expect([...series.nodeIds]).toEqual(['desk', 'w1', 'w2', 'w3'])
})
