import { expect, test } from 'vitest'
import { areaPath, linePath, type Plot } from '../../../../src/main/report/page/plot.ts'

const plot = { xOf: (ms) => ms, yOf: (part) => 100 - part } as Plot
const xs = [0, 10, 20, 30, 40, 50]
const column = [5, 7, 7, null, 7, 7]

test('a line has a gap where a value is missing', () => {
  expect(linePath(plot, xs, column, (value) => value)).toBe('M0 95L10 93H20M40 93H50')
})

test('each part of an area is closed at the bottom', () => {
  expect(areaPath(plot, xs, column, (value) => value)).toBe('M0 95L10 93H20L20 100L0 100ZM40 93H50L50 100L40 100Z')
})
