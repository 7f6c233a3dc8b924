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

test('at a low rate, dots group the seconds in the same way as lines', () => {
  const slow = [50, 4, 4].map((max, i) => ({ ...seconds[0], atMs: (i + 1) * 1000, completed: 10, max }))
  expect(latencyDots(slow).map(({ x, max }) => [x, max])).toEqual([
    [1000, 50],
    [2500, 4],
  ])
})

test('p99 is a dot below 100 responses, and only the maximum is shown below 20', () => {
  const [second] = seconds
  if (second === undefined) throw new Error('no second')
  const few = { ...second, completed: 99 }
  const hardlyAny = { ...second, completed: 19 }
  expect(latencyColumns([few]).columns.p99).toEqual([null, null, null])
  expect(latencyColumns([few]).columns.p50).toEqual([few.p50, few.p50, few.p50])
  expect(latencyDots([few])).toEqual([{ x: 500, max: few.max, fewP99: few.p99 }])
  expect(latencyColumns([hardlyAny]).columns.p50).toEqual([null, null, null])
  expect(latencyDots([hardlyAny])).toEqual([{ x: 500, max: hardlyAny.max, fewP99: null }])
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

test('a slow run gets its percentiles from several seconds together', () => {
  const slow = points(60).map((point) => ({ ...point, completed: 4 }))
  const { x, columns } = latencyColumns(slow)
  expect(x.slice(1, -1)).toEqual(Array.from({ length: 12 }, (_, i) => 2500 + i * 5000))
  expect(columns.p50.every((value) => value !== null && value > 0)).toBe(true)
})
