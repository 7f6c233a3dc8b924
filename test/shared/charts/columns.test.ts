import { expect, test } from 'vitest'
import { lastRate, latencyColumns, latencyDots, latencyRange, rateColumns } from '../../../src/shared/charts/columns.ts'
import { points } from '../../renderer/synthetic-run.ts'

const seconds = points(5)

test('a missing second interrupts the line', () => {
  const { x, columns } = rateColumns(seconds.filter(({ atMs }) => atMs !== 3000))
  expect(x).toEqual([0, 500, 1500, 2500, 3500, 4500, 5000])
  expect(columns.achieved[3]).toBeNull()
  expect(columns.achieved.filter((value) => value === null)).toHaveLength(1)
})

test('a run of one second is drawn as a line', () => {
  expect(rateColumns(seconds.slice(0, 1)).x).toEqual([0, 500, 1000])
})

/** One second for each response time; null is a second without a response. */
const timed = (...times: (number | null)[]) =>
  times.map((ms, i) => ({
    ...seconds[0]!,
    atMs: (i + 1) * 1000,
    completed: 0,
    failed: 0,
    errors: [],
    p50: ms,
    p95: ms,
    p99: ms,
    max: ms,
    serviceP99: ms,
  }))

test('the lines rise in the seconds in which a slow server answers few requests', () => {
  const run = timed(20, 900, 20).map((point) => ({ ...point, completed: point.p50 === 20 ? 200 : 2 }))
  const line = [20, 20, 900, 20, 20]
  expect(latencyColumns(run).columns).toEqual({ p50: line, p95: line, p99: line, service: line })
  expect(latencyDots(run)[1]).toEqual({ x: 1500, max: 900 })
})

test('a single response is a line across its second, even if no iteration has ended', () => {
  expect(latencyColumns(timed(null, 7, null))).toMatchObject({ x: [1000, 1500, 2000], columns: { p99: [7, 7, 7] } })
})

test('the lines continue while users think or wait', () => {
  expect(latencyColumns(timed(7, null, null, 9))).toMatchObject({
    x: [0, 500, 3500, 4000],
    columns: { p50: [7, 7, 9, 9] },
  })
})

test('the lines are interrupted while the target stalls, but not between responses that always take long', () => {
  const p50s = (...times) => latencyColumns(timed(...times).map((point) => ({ ...point, max: point.p50 }))).columns.p50
  expect(p50s(7, 7, null, null, null, 3500, 8)).toEqual([7, 7, 7, null, 3500, 8, 8])
  expect(p50s(3000, null, null, 3500)).not.toContain(null)
})

test('the lines are interrupted while all requests fail without a response, and each piece is visible', () => {
  const run = timed(7, null, 8, null, 9).map((point) => ({ ...point, failed: point.p50 === null ? 3 : 0 }))
  expect(latencyColumns(run).columns.p50).toEqual([7, 7, null, 8, 8, 8, null, 9, 9])
})

test('the latency range leaves space below p50', () => {
  const range = latencyRange(seconds.map(({ p50, max }) => ({ p50, max })))
  expect(range?.low).toBe(Math.min(...seconds.map(({ p50 }) => p50 ?? Infinity)) / 2)
  expect(range?.high).toBe(Math.max(...seconds.map(({ max }) => max ?? 0)))
  expect(latencyRange([])).toBeNull()
})

test('the latency range includes fast responses far below p50, such as those from a cache', () => {
  // 30 responses in the bin that begins at 0.1 ms, and 70 in that at 10 ms.
  expect(latencyRange([{ p50: 11, max: 13, heat: [8, 30, 24, 70] }])).toEqual({ low: expect.closeTo(0.1), high: 13 })
})

test('columns are reduced to the width of the chart, keeping extremes and gaps', () => {
  const seconds = points(3600).filter(({ atMs }) => atMs < 1_000_000 || atMs > 1_200_000)
  const all = latencyColumns(seconds)
  const thin = latencyColumns(seconds, 1000, 600)
  expect(thin.x.length).toBeLessThanOrEqual(610)
  expect(thin.x).toEqual(thin.x.toSorted((a, b) => a - b))
  for (const key of ['p50', 'p99'] as const) {
    const [known, kept] = [all.columns[key], thin.columns[key]].map((column) =>
      column.filter((value) => value !== null),
    )
    expect([Math.min(...kept!), Math.max(...kept!)]).toEqual([Math.min(...known!), Math.max(...known!)])
    expect(kept!.every((value) => known!.includes(value))).toBe(true)
  }
  const gap = thin.columns.p99.indexOf(null)
  expect([thin.x[gap - 1]! < 1_000_000, thin.x[gap + 1]! > 1_200_000]).toEqual([true, true])
  expect(latencyDots(seconds, 1000, 300).reduce((most, { max }) => Math.max(most, max ?? 0), 0)).toBe(
    Math.max(...seconds.map(({ max }) => max ?? 0)),
  )
})

test('the rate does not fall at the end of a run only because its last second is not complete', () => {
  const [second] = points(1)
  const at = (atMs: number, target: number, completed: number) => ({ ...second!, atMs, target, completed, failed: 0 })
  const rates = (seconds: ReturnType<typeof at>[], endMs: number) =>
    rateColumns(seconds, 1000, Infinity, endMs).columns.achieved.slice(1, -1)
  expect(rates([at(1000, 100, 98), at(2000, 100, 100), at(3000, 0, 40)], 2400)).toEqual([98, 100])
  expect(rates([at(1000, 100, 100), at(2000, 100, 100), at(3000, 50, 50)], 2500)).toEqual([100, 100, 100])
  expect(rates([at(1000, 100, 100), at(2000, 10, 10)], 1100)).toEqual([100])
  expect(rates([at(1000, 0, 100), at(2000, 0, 50)], 1500)).toEqual([100, 100])
  expect(rates([at(1000, 10, 10)], 100)).toEqual([10])
  const ended = [at(1000, 100, 98), at(2000, 100, 100), at(3000, 0, 2)]
  expect(lastRate(ended, 1000, 2100)).toMatchObject({ atMs: 2000, completed: 100 })
  expect(lastRate(ended)).toMatchObject({ atMs: 3000, completed: 2 })
  expect(lastRate([])).toBeNull()
})

test.each([
  ['a target rate', [1, 1, 0, 0, 0], [0, 0, 0, 1, 1], 4020],
  ['a target rate, and a last second of which a part has passed', [1, 1, 0, 0, 0], [0, 0, 0, 1, 1], 4250],
  ['users who end together', [0, 0, 0], [0, 0, 10], 2050],
])('iterations that end long after their start are shown in their second: %s', (_, targets, counts, endMs) => {
  const run = timed(...counts).map((point, i) => ({ ...point, target: targets[i]!, completed: counts[i]! }))
  expect(rateColumns(run, 1000, Infinity, endMs).columns.achieved.slice(1, -1)).toEqual(counts)
})
