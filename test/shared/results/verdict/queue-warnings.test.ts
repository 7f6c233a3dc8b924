import { expect, test } from 'vitest'
import { noQueueCounts } from '../../../../src/shared/results/queue-counts.ts'
import { queueWarnings } from '../../../../src/shared/results/verdict/queue-warnings.ts'

function warningsFor(counts: object): string[] {
  return queueWarnings({ requests: { queues: [{ ...noQueueCounts('q'), ...counts }] } }).map(({ text }) => text)
}

const FINE = { put: 100, taken: 98, givenUp: 2, stillWaiting: 5 }

test('a few values that are left and a few users who wait need no warning', () => {
  expect(warningsFor(FINE)).toEqual([])
})

test.each([
  [{ stillWaiting: 2 }, /no value was put/],
  [{ put: 9, taken: 9, givenUp: 1 }, /gave up 1 of 10 times/],
  [{ ...FINE, didNotFit: 1 }, /1 of 101 values were dropped/],
])('%j', (counts, text) => {
  expect(warningsFor(counts)).toEqual([expect.stringMatching(text)])
})
