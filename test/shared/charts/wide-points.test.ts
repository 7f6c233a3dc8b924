import { expect, test } from 'vitest'
import { shownBands } from '../../../src/shared/charts/bands.ts'
import { latencyColumns, rateColumns } from '../../../src/shared/charts/columns.ts'
import { pointWidth, widePoints } from '../../../src/shared/charts/wide-points.ts'
import { secondWith, sparseRun, stalledRun } from './sparse-run.ts'

const upTo = (seconds: number, from = 0) => ({ range: { fromMs: from * 1000, toMs: seconds * 1000 } })
const times = (count: number, ms: number): number[] => Array.from({ length: count }, () => ms)

test('few requests per second give an even line, with the percentiles of all responses of a point', () => {
  const { points, spanMs } = widePoints(sparseRun(180), upTo(180))
  expect(spanMs).toBe(10_000)
  expect(new Set(rateColumns(points, spanMs).columns.achieved)).toEqual(new Set([3]))
  const { p50, p95 } = latencyColumns(points, spanMs).columns
  for (const ms of p50) expect(ms).toBe(40)
  for (const ms of p95) expect(Math.abs(ms! - 400) / 400).toBeLessThan(0.15)
})

test('a busy run and a zoomed one keep their seconds', () => {
  const busy = Array.from({ length: 180 }, (_, i) => secondWith(i + 1, times(80, 10)))
  expect(widePoints(busy, upTo(180))).toEqual({ spanMs: 1000, points: busy })
  expect(widePoints(sparseRun(180), upTo(90, 60))).toEqual({ spanMs: 1000, points: sparseRun(180).slice(60, 90) })
})

test('a stall remains: its silent seconds and its slow one are points of their own', () => {
  const { points } = widePoints(stalledRun(), upTo(180))
  expect(points.find(({ atMs }) => atMs === 67_000)).toMatchObject({ spanMs: 4000, handled: 0, p50: null })
  expect(points.find(({ atMs }) => atMs === 68_000)).toMatchObject({ spanMs: 1000, p50: 2000, p95: 4900 })
  expect(points.reduce((sum, { spanMs }) => sum + spanMs!, 0)).toBe(180_000)
})

test('a few very slow seconds remain in a long busy run, also without silence', () => {
  const run = Array.from({ length: 3600 }, (_, i) => secondWith(i + 1, times(40, i === 1000 || i === 1001 ? 900 : 10)))
  const { points } = widePoints(run, { ...upTo(3600), maxPoints: 100 })
  expect(points.length).toBeLessThan(100)
  expect(points.filter(({ p50 }) => p50! > 100)).toMatchObject([{ atMs: 1_002_000, spanMs: 2000 }])
})

test('users who pause together, and a lasting change, are no stalls', () => {
  const waves = Array.from({ length: 180 }, (_, i) =>
    secondWith(i + 1, i % 10 === 0 ? times(20, i < 90 ? 50 : 3000) : [], { inFlight: 20, requests: i % 10 ? 0 : 20 }),
  )
  expect(new Set(widePoints(waves, upTo(180)).points.map(({ spanMs }) => spanMs))).toEqual(new Set([10_000]))
})

test('missing seconds remain a gap, and the warm-up is not mixed with the rest', () => {
  const run = sparseRun(180)
    .map((point) => ({ ...point, warmup: point.atMs <= 17_000 }))
    .filter(({ atMs }) => atMs !== 95_000)
  const { points, spanMs } = widePoints(run, upTo(180))
  expect(points.findLast(({ warmup }) => warmup)?.atMs).toBe(17_000)
  const { x, columns } = rateColumns(points, spanMs)
  expect(x.filter((_, i) => columns.achieved[i] === null)).toEqual([94_500])
})

test('a live chart keeps its width while the rate swings around the border of two widths', () => {
  const run = Array.from({ length: 512 }, (_, i) => secondWith(i + 1, times(Math.floor(i / 20) % 2 ? 5 : 7, 10)))
  const widths = run.slice(256, 511).map((_, i) => pointWidth(run.slice(0, 257 + i), { ...upTo(600), isLive: true }))
  expect(new Set(widths).size).toBe(1)
})

test('short periods of generator problems that recur are one band, until the chart is zoomed in', () => {
  const long = { fromMs: 0, toMs: 12_000 }
  const short = [20, 30, 35, 60, 90].map((second) => ({ fromMs: second * 1000, toMs: second * 1000 + 2000 }))
  expect(shownBands([long, ...short], upTo(180).range)).toEqual([long, { fromMs: 20_000, toMs: 92_000, count: 5 }])
  expect(shownBands([long, ...short], upTo(40, 15).range)).toEqual(short.slice(0, 3))
})
