import { expect, test } from 'vitest'
import { linePaths, placeLanes, TITLE_PX } from '../../../src/renderer/src/charts/overview-chart.ts'
import type { OverviewLane } from '../../../src/shared/charts/overview-chart.ts'

const lane = (weight: number) => ({ weight, scale: { log: false, min: 0, max: 10, ticks: [] } }) as OverviewLane

test('lanes fill the chart by their weights, with a title above each', () => {
  const [upper, lower] = placeLanes([lane(1), lane(3)], { left: 0, width: 100, top: 10, height: 252.5 })
  expect([upper!.bottom - upper!.top, lower!.bottom - lower!.top]).toEqual([50, 150])
  expect([lower!.top - upper!.bottom, lower!.yOf(0), lower!.yOf(10)]).toEqual([TITLE_PX, 262.5, 112.5])
})

test('a line is interrupted where a value is missing', () => {
  const line = { x: [1, 2, 3, 4], values: [5, 6, null, 7] }
  expect(linePaths(line, (ms) => ms, { yOf: (value) => value, bottom: 9 })).toEqual({
    line: 'M1.0,5.0L2.0,6.0h0M4.0,7.0h0',
    area: 'M1.0,5.0L2.0,6.0V9H1.0ZM4.0,7.0V9H4.0Z',
  })
})
