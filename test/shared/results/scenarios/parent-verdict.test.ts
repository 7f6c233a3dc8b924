import { expect, test } from 'vitest'
import { msg } from '../../../../src/shared/messages/en/results.ts'
import { judgeParent, warningsOfParent } from '../../../../src/shared/results/scenarios/parent-verdict.ts'

const met = { expression: 'p99<1s', value: 12, unit: 'ms' as const, ok: true, failingSinceMs: null }
const passed = {
  verdict: 'passed' as const,
  sentence: msg('verdict.passed.one', { expression: 'p99<1s' }),
  cause: 'thresholds-met',
  warnings: [],
}
const finished = {
  verdict: 'no-thresholds' as const,
  sentence: msg('verdict.done', { p99: '1 ms', errors: '0%' }),
  cause: 'no-thresholds',
  warnings: [],
}
const delayed = {
  name: 'browse',
  thresholds: [],
  verdict: 'not-trustworthy' as const,
  sentence: msg('verdict.doubt.figure', { name: 'p50', value: '2 ms', delay: '1 ms' }),
  cause: 'delayed-figures',
}

test('delay of the generators in a scenario without thresholds matters only if the run has none either', () => {
  expect(judgeParent(passed, [met], [delayed])).toMatchObject(passed)
  expect(judgeParent(finished, [], [delayed])).toMatchObject({
    verdict: 'not-trustworthy',
    sentence: { params: { name: 'browse' } },
  })
})

test('a scenario whose load was not sent makes the result not trustworthy, whatever thresholds there are', () => {
  const lost = { ...delayed, cause: 'load-differs', sentence: msg('verdict.lost', { part: '50%', n: '500' }) }
  expect(judgeParent(passed, [met], [lost])).toMatchObject({
    verdict: 'not-trustworthy',
    sentence: { text: 'browse: Not trustworthy: 50% of the load, 500 iterations, is missing.' },
  })
})

test('the warnings of a scenario that the totals hide are shown with its name', () => {
  const browse = { ...finished, name: 'browse', thresholds: [], warnings: [{ kind: 'errors', text: 'Many errors.' }] }
  const buy = { ...finished, name: 'buy', thresholds: [], cause: 'no-response', sentence: 'No response.' }
  const textsOf = (own, thresholds) => warningsOfParent(own, thresholds, [browse, buy], []).map(({ text }) => text)
  expect(textsOf(passed, [met])).toEqual(['browse: Many errors.', 'buy: No response.'])
  expect(textsOf(passed, [{ ...met, expression: 'errors<20%' }])).toEqual(['buy: No response.'])
  expect(textsOf({ ...passed, warnings: browse.warnings }, [met])).toEqual(['Many errors.', 'buy: No response.'])
})

test('a scenario with thresholds and without responses fails the run like a threshold', () => {
  const buy = { ...delayed, thresholds: [met], cause: 'no-response', verdict: 'failed' }
  expect(judgeParent(passed, [met], [buy])).toMatchObject({ verdict: 'failed', cause: 'threshold-failed' })
  expect(judgeParent({ ...finished, cause: 'no-response' }, [], [buy])).toMatchObject({
    verdict: 'failed',
    cause: 'no-response',
  })
})
