import { expect, test } from 'vitest'
import { joinSeconds } from '../../../../../src/main/report/page/data.ts'
import { lineOf } from '../../../../../src/main/report/page/comparison-data.ts'
import { csvOf } from '../../../../../src/main/report/tool-formats.ts'
import { packSeconds } from '../../../../../src/renderer/src/stores/packed-seconds.ts'
import { rateColumns, requestLine } from '../../../../../src/shared/charts/columns.ts'
import type { Point } from '../../../../../src/shared/results/summary.ts'
import { responsesIn } from '../../../../../src/shared/results/counting/series/second-counts.ts'
import { stretchOf } from '../../../../../src/shared/results/views/stretch.ts'
import { points } from '../../../../renderer/synthetic-run.ts'

const EMPTY: Point = { ...points(1)[0]!, completed: 0, failed: 0, errors: [], statuses: {}, heat: [] }
const errors: Point['errors'] = [{ kind: 'timeout', status: 0, message: 'no response', count: 8 }]

test.each<[string, Partial<Point>, number]>([
  ['in the middle of visits', { requests: 9, statuses: { 200: 4, 503: 1 }, heat: [20, 5] }, 5],
  ['with the files of a page', { statuses: { 200: 7 }, heat: [20, 1] }, 7],
  ['without a status', { heat: [20, 2, 21, 1] }, 3],
  ['without timeouts', { statuses: { 200: 2 }, heat: [20, 2, 40, 8], errors }, 2],
])('chart, packed seconds and CSV count responses %s', (_, changes, responses) => {
  const seconds = [{ ...EMPTY, ...changes }]
  expect(requestLine(seconds).responses[1]).toBe(responses)
  expect(requestLine(packSeconds(seconds)).responses[1]).toBe(responses)
  expect(csvOf({ points: seconds }).split(',').at(-1)).toBe(`${responses}\n`)
})

test('requests without a response are not in the achieved rate, also where a report joins seconds', () => {
  const second = { ...EMPTY, completed: 10, failed: 8, statuses: { 200: 2 }, errors }
  expect(rateColumns([second]).columns).toMatchObject({ achieved: [2, 2, 2], failed: [8, 8, 8] })
  expect(stretchOf([second])?.achievedRate).toBe(2)
  const { joined, spanMs } = joinSeconds(Array.from({ length: 3600 }, (_, i) => ({ ...second, atMs: (i + 1) * 1000 })))
  expect(new Set([...rateColumns(joined, spanMs).columns.achieved, ...joined.map(responsesIn)])).toEqual(new Set([2]))
})

test('a comparison has a line for a run with a single response', () => {
  expect(lineOf([{ ...EMPTY, p50: 7, p99: 7 }])).toEqual({
    isEstimated: false,
    atMs: [0, 500, 1000],
    p50: [7, 7, 7],
    p99: [7, 7, 7],
  })
})
