import { expect, test } from 'vitest'
import type { ErrorKind } from '../../../../src/shared/errors.ts'
import { msg } from '../../../../src/shared/messages/en/lanes.ts'
import { statusShares } from '../../../../src/shared/results/views/status-shares.ts'
import type { ErrorGroup } from '../../../../src/shared/results/summary.ts'
import { NO_TOTALS } from '../../../renderer/synthetic-run.ts'

function failures(kind: ErrorKind, count: number): ErrorGroup {
  return { kind, status: 0, message: kind, count, firstAtMs: 0, samples: [] }
}

test('errors other than failed checks count as requests without a response', () => {
  const errors = [failures('check', 2), failures('timeout', 1)]
  expect(
    statusShares({
      statusCodes: { 503: 2, 200: 7, 418: 0 },
      totals: { ...NO_TOTALS, completed: 10, failed: 3 },
      errors,
    }),
  ).toEqual([
    { status: 200, count: 7, token: 'code-2xx' },
    { status: 503, count: 2, token: 'code-5xx' },
    { status: 0, count: 1, token: 'code-none' },
  ])
})

test.each<[Parameters<typeof failures>[0], string, true | undefined]>([
  ['eof', msg('connection.closedInBody').text, true],
  ['timeout', msg('failure.incomplete', { time: '1 s' }).text, true],
  ['timeout', msg('failure.noResponse', { time: '1 s' }).text, undefined],
  ['refused', 'connection refused', undefined],
])('after the error %s (%s), a response may have begun: %s', (kind, message, expected) => {
  const errors = [{ ...failures(kind, 1), message }]
  const [none] = statusShares({ statusCodes: {}, totals: { completed: 1, failed: 1 }, errors })
  expect(none?.mayHaveBegun).toBe(expected)
})
