import { expect, test } from 'vitest'
import { mergeQueues, noQueueCounts, withLeft } from '../../../../src/shared/results/queue-counts.ts'
import { queueWarnings } from '../../../../src/shared/results/verdict/queue-warnings.ts'

function warningsFor(machines: Record<string, object>, events: object[] = []): string[] {
  const nodes = Object.entries(machines).map(([name, { lostAtMs = null, ...counts }]) => ({
    name,
    lostAtMs,
    queues: [{ ...noQueueCounts('q'), ...counts }],
  }))
  const requests = withLeft({ queues: mergeQueues(nodes.flatMap(({ queues }) => queues)) })
  return queueWarnings({ requests, nodes, events }).map(({ text }) => text)
}

const FINE = { put: 100, taken: 98, givenUp: 2, stillWaiting: 5 }

test('a few values that are left and a few users who wait need no warning', () => {
  expect(warningsFor({ a: FINE, b: FINE, idle: {} })).toEqual([])
})

test.each([
  [{ a: FINE, b: { stillWaiting: 1 } }, /^The users on b waited for the queue "q", but none there put/],
  [{ a: FINE, b: { put: 7 } }, /^The users on b put values into the queue "q" \(7\), but none there took/],
  [{ a: FINE, b: { put: 7, taken: 4, lostAtMs: 900 } }, /lost when b left the run: about 3/],
  [{ a: { stillWaiting: 2 } }, /no value was put/],
  [{ a: { put: 9, taken: 9, givenUp: 1 } }, /gave up 1 of 10 times/],
  [{ a: { ...FINE, didNotFit: 1 } }, /1 of 101 values were dropped/],
])('%j', (machines, text) => {
  expect(warningsFor(machines)).toEqual([expect.stringMatching(text)])
})

test('a worker that leaves in order takes its values with it too', () => {
  const events = [{ kind: 'node-drained', detail: { node: 'b' } }]
  expect(warningsFor({ a: FINE, b: FINE }, events)).toEqual([
    expect.stringMatching(/lost when b left the run: about 2/),
  ])
})
