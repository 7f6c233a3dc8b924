import { expect, test } from 'vitest'
import { packSeconds } from '../../../src/renderer/src/stores/packed-seconds.ts'
import { monitoredColumns } from '../../../src/shared/charts/columns.ts'
import type { SeriesInfo } from '../../../src/shared/results/monitoring.ts'
import type { Point } from '../../../src/shared/results/summary.ts'
import { unusualSeries } from '../../../src/shared/results/views/explain-second.ts'
import { monitoredIn } from '../../../src/shared/results/views/monitored.ts'
import { SIGNALS, type Signal } from '../../../src/shared/task/signals.ts'
import { points } from '../synthetic-run.ts'

const secondsWith = (...rows: Point['monitored'][]): Point[] =>
  points(rows.length).map((point, i) => ({ ...point, monitored: rows[i] }))
const info = (signal: Signal): SeriesInfo => ({
  monitor: 'shop',
  subject: '',
  name: signal,
  signal,
  unit: SIGNALS[signal],
})

test('packed seconds keep values, zeros, gaps and series that appear later', () => {
  const packed = packSeconds(secondsWith([10, 0], [10, null], [10, 0.5, 7]))
  expect([0, 1, 2, 3].map((index) => packed.map((second) => monitoredIn(second, index)))).toEqual([
    [10, 10, 10],
    [0, null, 0.5],
    [null, null, 7],
    [null, null, null],
  ])
})

test('a value between two gaps is drawn as wide as its second', () => {
  expect(monitoredColumns(secondsWith(undefined, [4], [null]), [0])).toEqual({
    x: [0, 500, 1000, 2000, 2500, 3000],
    columns: { 0: [null, null, 4, 4, null, null] },
  })
})

test('the line of a whole day keeps a peak and a gap of one second', () => {
  const day = Array.from({ length: 86_400 }, (_, i) => ({
    atMs: (i + 1) * 1000,
    monitored: [i === 500 ? 85 : i === 70_000 ? null : 1],
  }))
  const { x, columns } = monitoredColumns(day, [0], 1000, 1000)
  expect(x.length).toBeLessThan(1010)
  expect(columns[0]?.filter((value) => value !== 1)).toEqual([85, null])
})

test('a second is explained by series that rose or fell, but not by noise or gaps', () => {
  const series = (['db.rate', 'pool.waiting', 'host.cpu', 'pool.used', 'queue.length'] as const).map(info)
  const usual = [100, 0, 0.01, 8, null]
  const seconds = secondsWith([20, 85, 0.04, null, 50], usual, usual, usual)
  expect(unusualSeries(seconds[0]!, packSeconds(seconds), series)).toMatchObject([
    { what: { series: { name: 'pool.waiting' } }, value: 85, usual: 0 },
    { what: { series: { name: 'db.rate' } }, value: 20, usual: 100 },
  ])
})
