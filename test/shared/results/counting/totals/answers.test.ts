import { expect, test } from 'vitest'
import { answersOf } from '../../../../../src/shared/results/counting/totals/answers.ts'

const refused = (count: number) => ({ kind: 'refused' as const, count })

test.each([
  ['is 0 if every request was refused', { completed: 50, failed: 50 }, [refused(50)], {}, 0],
  [
    'is 0 if both steps were refused and the second runs after a failure',
    { completed: 50, failed: 0 },
    [refused(50), refused(50)],
    {},
    0,
  ],
  [
    'counts one of two steps if only the first had a response',
    { completed: 50, failed: 0 },
    [refused(50)],
    { 200: 50 },
    50,
  ],
  [
    'counts an error status as a response',
    { completed: 50, failed: 50 },
    [{ kind: 'check' as const, count: 50 }],
    { 503: 50 },
    50,
  ],
  ['counts the statuses if no iteration has completed yet', { completed: 0, failed: 0 }, [], { 200: 9, 302: 1 }, 10],
  ['counts completed iterations without a status, as over TCP', { completed: 50, failed: 10 }, [refused(10)], {}, 40],
])('number of responses: %s', (_, ledger, errors, statuses, answers) => {
  expect(answersOf(ledger, errors, statuses)).toBe(answers)
})
