import { expect, test } from 'vitest'
import { overviewChart, type OverviewInput } from '../../../src/shared/charts/overview-chart.ts'
import { chartText } from '../../../src/shared/locales/charts.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import { secondWith, sparseRun, stalledRun } from './sparse-run.ts'

const RAMP = [
  [0, 0],
  [150_000, 70],
] as const

function chartOf(input: Partial<OverviewInput>, language: 'en' | 'zh-CN' = 'en') {
  const whole = { range: { fromMs: 0, toMs: 180_000 }, endMs: 180_000, unit: 'req/s' } as const
  return overviewChart(
    { points: sparseRun(180), users: [], thresholds: [], ...whole, ...input },
    wordsIn(language, chartText),
  )
}

test('the warm-up is marked while it is in view', () => {
  const points = sparseRun(180).map((point) => ({ ...point, warmup: point.atMs <= 10_000 }))
  expect(chartOf({ points }).warmup).toEqual({ fromMs: 0, toMs: 10_000, name: 'warm-up, not counted' })
  expect(chartOf({ points, range: { fromMs: 60_000, toMs: 90_000 } }).warmup).toBeNull()
  expect(chartOf({}).warmup).toBeNull()
})

test('scenarios with a rate beside users get a lane for the load', () => {
  expect(chartOf({ users: RAMP, hasRates: true }).lanes.map(({ key }) => key)).toEqual([
    'users',
    'rate',
    'time',
    'errors',
  ])
})

test('a test of users shows its users, the median and p95, and that it had no errors', () => {
  const { lanes, note, readingAt } = chartOf({ users: RAMP, unit: 'iter/s' })
  expect(lanes.map(({ title, sub }) => `${title} ${sub}`.trim())).toEqual([
    'Virtual users',
    'Response time',
    'Errors none',
  ])
  expect(lanes[0]).toMatchObject({
    scale: { ticks: [0, 70] },
    lines: [{ x: [0, 150_000, 180_000], values: [0, 70, 70] }],
  })
  expect(note).toBe('each point covers 10 s')
  expect(readingAt(71_000)).toMatchObject({
    title: '01:10–01:20',
    rows: [{ value: '35' }, { name: 'Median', value: '40.0 ms' }, { name: 'p95 (95% are faster)' }, { value: '0%' }],
  })
  expect(readingAt(190_000)).toBeNull()
  expect(chartOf({ users: RAMP }, 'zh-CN').lanes.map(({ title }) => title)).toEqual(['虚拟用户', '响应时间', '错误'])
})

test('a test of a rate shows the achieved rate and its target; with users too, it shows both kinds of load', () => {
  const points = sparseRun(180).map((point) => ({ ...point, target: 4 }))
  const [load] = chartOf({ points }).lanes
  expect(load!.lines.map(({ name, values }) => [name, ...new Set(values)])).toEqual([
    ['Achieved', 3],
    ['Target', 4],
  ])
  expect(chartOf({ points, users: RAMP }).lanes.map(({ key }) => key)).toEqual(['users', 'rate', 'time', 'errors'])
})

test('the line follows the percentile of the goal, and a missed goal comes first', () => {
  const thresholds = [
    { expression: 'p95<1s', ok: true },
    { expression: 'login: p50<10ms', ok: false },
    { expression: 'p99<300ms', ok: false },
  ]
  const { goal, lines, scale } = chartOf({ thresholds }).lanes[1]!
  expect(goal).toEqual({ value: 300, label: 'Threshold: p99 under 300 ms' })
  expect(lines.map(({ name }) => name)).toEqual(['Median', 'p99 (99% are faster)'])
  expect(scale.log).toBe(false)
  const p75 = chartOf({ thresholds: [{ expression: 'p75<1s', ok: true }] }).lanes[1]!
  for (const ms of p75.lines[1]!.values) expect(Math.abs(ms! - 40)).toBeLessThan(4)
  expect(p75.scale.max).toBeGreaterThan(1000)
})

test('a stall is marked, also while it lasts, and the goal stays readable below it', () => {
  const chart = chartOf({ points: stalledRun(), thresholds: [{ expression: 'p95<500ms', ok: true }] })
  expect(chart.stalls).toEqual([{ fromMs: 63_000, toMs: 67_000 }])
  expect(chart.lanes[1]!.scale).toMatchObject({ log: true, max: 10_000 })
  expect(chartOf({ points: stalledRun().slice(0, 67), endMs: null }).stalls).toEqual(chart.stalls)
  expect(chartOf({}).stalls).toEqual([])
})

test('errors are a share of all requests that ended, with or without a response', () => {
  const errors = [{ kind: 'timeout' as const, status: 0, message: 'timeout', count: 1 }]
  const points = Array.from({ length: 180 }, (_, i) => secondWith(i + 1, [9, 9, 9, 900], { failed: 1, errors }))
  const lane = chartOf({ points }).lanes[2]!
  expect(new Set(lane.lines[0]!.values)).toEqual(new Set([0.25]))
  expect(lane.scale.ticks.map(lane.tickLabel)).toEqual(['0%', '50%'])
})

test('hours are a few hundred points, and a run without points has its scales', () => {
  const some = sparseRun(10)
  const points = Array.from({ length: 36_000 }, (_, i) => ({ ...some[i % 10]!, atMs: (i + 1) * 1000 }))
  const range = { fromMs: 0, toMs: 36_000_000 }
  for (const { lines } of chartOf({ points, range, endMs: null }).lanes) expect(lines[0]!.x.length).toBeLessThan(310)
  for (const { scale } of chartOf({ points: [], endMs: null }).lanes) expect(scale.max).toBeGreaterThan(0)
})

test('a failure among the last few responses after the end is no peak of errors', () => {
  const errors = [{ kind: 'check' as const, status: 503, message: '', count: 1 }]
  const steady = Array.from({ length: 20 }, (_, i) =>
    secondWith(i + 1, Array<number>(50).fill(40), { failed: 1, errors }),
  )
  const points = [...steady, secondWith(21, [40], { failed: 1, errors })]
  const { lanes } = chartOf({ points, range: { fromMs: 0, toMs: 21_000 }, endMs: 20_040 })
  expect(lanes.at(-1)?.scale.max).toBe(0.02)
})

/** Two users whose requests take either about 50 ms or 3.1 s. */
function twoSpeeds(slowIn: (second: number) => number): Parameters<typeof chartOf>[0] {
  const points = Array.from({ length: 180 }, (_, i) =>
    secondWith(i + 1, [...Array.from({ length: 5 }, (_, k) => 50 + k + (i % 3)), ...Array(slowIn(i)).fill(3100)]),
  )
  return { points, users: RAMP }
}

test('a point of several seconds shows the measured percentile, if its seconds have kept it', () => {
  const { lanes, readingAt } = chartOf(twoSpeeds((second) => Number(second % 2 === 0)))
  expect(new Set(lanes[1]!.lines[1]!.values)).toEqual(new Set([3100]))
  expect(readingAt(75_000)!.rows[2]!.value).toBe('3.10 s')
})

test('any other percentile is marked as an estimate, and stays among the measured times', () => {
  const { lanes, readingAt } = chartOf(twoSpeeds((second) => (second % 5 === 0 ? 3 : 0)))
  expect(new Set(lanes[1]!.lines[1]!.values)).toEqual(new Set([3100]))
  expect([lanes[1]!.sub, readingAt(75_000)!.rows[2]!.value]).toEqual(['partly estimated', '≈ 3.1 s'])
})
