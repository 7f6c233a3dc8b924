import { expect, test } from 'vitest'
import { listedTime, listedTimeText } from '../../../../src/shared/results/views/listed-time.ts'

test.each([
  [[], 'p95 950 ms'],
  [['errors<1%', 'max<9s'], 'p95 950 ms'],
  [['Save: p90<2s'], 'p90 900 ms'],
  [['Save: p90<2s', 'p99<2s'], 'p99 990 ms'],
  [['p98<2s'], 'p98 980 ms'],
  [['Save: p98<2s'], 'p95 950 ms'],
])('with the thresholds %j, lists show %s', (expressions, text) => {
  const thresholds = expressions.map((expression) => ({ expression, value: 980 }))
  expect(listedTimeText(listedTime({ thresholds, responseTime: { p90: 900, p95: 950, p99: 990 } }))).toBe(text)
})
