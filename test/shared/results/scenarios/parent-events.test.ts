import { expect, test } from 'vitest'
import { ParentEvents } from '../../../../src/shared/results/scenarios/parent-events.ts'
import type { RunEvent } from '../../../../src/shared/results/summary.ts'

const stop: RunEvent = { atMs: 5000, kind: 'stop-requested', detail: {} }
const lost = (atMs: number): RunEvent => ({ atMs, kind: 'node-lost', detail: { node: 'w1', share: 0.5 } })
const lists = (browse: RunEvent[], buy: RunEvent[]) => [
  { name: 'browse', events: browse },
  { name: 'buy', events: buy },
]

test('a stop is listed once, also if one scenario reports it later or has ended before', () => {
  const events = new ParentEvents()
  expect(events.add(lists([stop], []))).toEqual([stop])
  expect(events.add(lists([stop], [{ ...stop, atMs: 5050 }]))).toEqual([])
})

test('what happens to a node is listed once, although the scenario runs notice it at different times', () => {
  const events = new ParentEvents()
  expect(events.add(lists([lost(3000)], []))).toEqual([lost(3000)])
  expect(events.add(lists([lost(3000)], [lost(3400)]))).toEqual([])
  expect(new ParentEvents([lost(3000)]).add(lists([lost(3000)], [lost(3400), lost(9000)]))).toEqual([lost(9000)])
})
