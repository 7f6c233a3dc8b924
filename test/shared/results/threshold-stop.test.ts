import { expect, test } from 'vitest'
import { failingAtStop, isStoppedBy } from '../../../src/shared/results/threshold-stop.ts'

test('the achieved rate stops a run only after ten seconds', () => {
  const stops = (expression: string, ms: number) => isStoppedBy([{ expression, ok: false }], ms)
  expect([stops('rate>=95%', 3000), stops('rate>=95%', 10_000), stops('errors<1%', 1000)]).toEqual([false, true, true])
})

test('a threshold is the cause of a stop only if it failed shortly before', () => {
  const detail = { expression: 'errors<1%' }
  const events = [
    { atMs: 1000, kind: 'threshold-crossed', detail },
    { atMs: 2000, kind: 'threshold-recovered', detail },
  ]
  expect([500, 1300, 30_000].map((stopMs) => failingAtStop(events, stopMs, 0))).toEqual([null, 'errors<1%', null])
})
