import { expect, test } from 'vitest'
import { upgradeEnding } from '../../../src/shared/upgrade/ending.ts'

test.each([
  ['finished', 'passed', 'passed'],
  ['finished', 'not-trustworthy', 'not-trustworthy'],
  ['finished', 'no-thresholds', 'no-thresholds'],
  ['aborted', 'passed', 'aborted'],
  ['aborted', 'no-thresholds', 'aborted'],
  ['aborted', 'failed', 'aborted'],
  ['failed', 'failed', 'could-not-run'],
] as const)('a run with the status %s and the verdict %s is labelled %s', (status, verdict, outcome) => {
  expect(upgradeEnding({ status, verdict }).outcome).toBe(outcome)
})

const sentenceOf = (key, inner) => ({
  key: `verdict.${key}`,
  params: {},
  messages: inner && { sentence: sentenceOf(inner) },
})

test.each([
  ['passed', ['passed.one'], 'thresholds-met', 'passed'],
  ['passed', ['passed.bound'], 'thresholds-met', 'passed-with-warnings'],
  ['passed', ['remark', 'passed'], 'thresholds-met', 'passed-with-warnings'],
  ['passed', ['no-response.script'], 'thresholds-met', 'passed-with-warnings'],
  ['no-thresholds', ['no-response'], 'no-response', 'no-response'],
  ['no-thresholds', ['no-response.script'], 'script-no-response', 'no-response'],
  ['failed', ['scenario', 'no-response'], 'threshold-failed', 'failed'],
  ['failed', ['scenario', 'error-limit'], 'error-limit', 'failed'],
  ['failed', ['script-ended'], 'script-aborted', 'failed'],
  ['failed', ['script-failed'], 'script-marked-failed', 'failed'],
  ['not-trustworthy', ['generator.cpu'], 'generator-cpu', 'not-trustworthy'],
  ['not-trustworthy', ['lost.nodes'], 'load-differs', 'not-trustworthy'],
])('an older result that is %s with the sentence %j has the cause %s', (verdict, keys, cause, outcome) => {
  expect(upgradeEnding({ status: 'finished', verdict, sentence: sentenceOf(...keys) })).toMatchObject({
    cause,
    outcome,
  })
})

test('a result with a cause of a newer version is shown by its verdict', () => {
  const ending = { outcome: 'failed', cause: 'future', warnings: [] }
  expect(upgradeEnding({ status: 'finished', verdict: 'failed', sentence: sentenceOf('future'), ending }).cause).toBe(
    'threshold-failed',
  )
})
