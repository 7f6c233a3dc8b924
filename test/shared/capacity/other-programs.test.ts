import { expect, test } from 'vitest'
import { unexplainedCpu } from '../../../src/shared/capacity/other-programs.ts'

test.each([
  ['a target that uses all the CPU itself', [17, 50, 99, 98], null],
  ['other programs that leave enough', [40, 45, 55, 50], null],
  ['a program that runs all the time', [55, 75, 100, 98], { busy: 98, others: 45 }],
  ['a program that runs during the deciding level', [4, 20, 40, 96], { busy: 96, others: 60 }],
])('the CPU that the load does not explain, with %s', (_, percents, expected) => {
  const readings = [10, 50, 100, 90].map((level, i) => ({ level, perSecond: level, percent: percents[i]! }))
  expect(unexplainedCpu(readings, 90)).toEqual(expected)
})
