import { expect, test } from 'vitest'
import { QueueWatch } from '../../../src/shared/capacity/falling-behind.ts'

const period = (requests, p50) => ({
  run: { model: 'closed', users: 10, durationMs: 20_000 },
  statusCodes: { 200: requests },
  responseTime: { mean: p50 },
  steps: [{ name: 'page', requests, failed: 0, responseTime: { p50 } }],
})

test.each([
  ['a little lower by chance', 240, undefined],
  ['far lower', 100, { fromMs: 100, toMs: 650 }],
])('the first ten times count as those of an idle target only if they are clearly lower: %s', (_, firstMs, rise) => {
  const watch = new QueueWatch(() => false)
  watch.add(period(10, firstMs))
  watch.add(period(200, 300))
  expect(watch.behind(period(200, 650))).toEqual(rise)
})
