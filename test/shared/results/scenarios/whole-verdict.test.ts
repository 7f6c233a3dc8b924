import { expect, test } from 'vitest'
import { msg } from '../../../../src/shared/messages/en/results.ts'
import { judgeWhole } from '../../../../src/shared/results/scenarios/whole-verdict.ts'

const met = { expression: 'p99<1s', value: 12, unit: 'ms' as const, ok: true, failingSinceMs: null }
const passed = {
  verdict: 'passed' as const,
  sentence: msg('verdict.passed.one', { expression: 'p99<1s' }),
  tone: 'ok' as const,
}
const finished = {
  verdict: 'no-thresholds' as const,
  sentence: msg('verdict.done', { p99: '1 ms', errors: '0%' }),
  tone: 'plain' as const,
}
const delayed = {
  name: 'browse',
  thresholds: [],
  verdict: 'not-trustworthy' as const,
  sentence: msg('verdict.doubt.figure', { name: 'p50', value: '2 ms', delay: '1 ms' }),
  tone: 'warn' as const,
}

test('delay of the generators in a scenario without thresholds matters only if the run has none either', () => {
  expect(judgeWhole({ ...passed, thresholds: [met] }, [delayed])).toMatchObject(passed)
  expect(judgeWhole({ ...finished, thresholds: [] }, [delayed])).toMatchObject({
    verdict: 'not-trustworthy',
    sentence: { params: { name: 'browse' } },
  })
})

test('a scenario whose load was not sent makes the result not trustworthy, whatever thresholds there are', () => {
  const lost = { ...delayed, sentence: msg('verdict.lost', { part: '50%', n: '500' }) }
  expect(judgeWhole({ ...passed, thresholds: [met] }, [lost])).toMatchObject({
    verdict: 'not-trustworthy',
    sentence: { text: 'browse: Not trustworthy: 50% of the load, 500 iterations, was never sent.' },
  })
})

test('the verdict says that the thresholds of the run are met, even if a slow scenario has none', () => {
  const sentence = msg('verdict.done.bound', { achieved: '5 req/s', target: '9 req/s' })
  const slow = { ...finished, name: 'browse', thresholds: [], sentence, tone: 'warn' as const }
  expect(judgeWhole({ ...passed, thresholds: [met] }, [slow]).sentence.text).toMatch(
    /^browse: The thresholds are met, but the target handled only 5 req\/s of 9 req\/s/,
  )
  expect(judgeWhole({ ...finished, thresholds: [] }, [slow]).sentence.text).toMatch(/No thresholds were set.$/)
})
