import { expect, test } from 'vitest'
import { openGate } from '../../../../src/main/app/single-run/baseline-gate.ts'
import { msg } from '../../../../src/shared/messages/en/results.ts'
import { specOf } from '../../../contract/fixtures.ts'
import { runOfSteps, stepsOf } from '../../../shared/compare/simulated-steps.ts'

const data = { codes: { csv: 'codes.csv', mode: 'unique', columns: ['code'], rows: 9 } }
const withCodes = { ...specOf(), data, request: { ...specOf().request, url: 'http://127.0.0.1/{{codes.code}}' } }

test.each([
  ['repeats a run that is not trustworthy', [], true, specOf()],
  ['does not start the load again after a stop', [{ kind: 'stop-requested' }], false, specOf()],
  ['does not send unique rows again', [], false, withCodes],
])('--fail-on worse %s', (_, events, decision, spec) => {
  const gate = openGate({ failOn: 'worse', baseline: 'last' }, null, spec, () => undefined)
  const summary = {
    events,
    verdict: 'not-trustworthy',
    ending: { outcome: 'not-trustworthy' },
    sentence: msg('verdict.nothing-sent'),
  }
  expect(gate.needsAnotherRun(summary)).toBe(decision)
})

test.each([
  ['is too small', { perSecond: 0.15 }, { perSecond: 0.1 }, 'baseline.weak', false],
  ['is good', {}, { perSecond: 0.1 }, 'warning.cannot-tell', true],
])('if the gate cannot tell and the baseline %s, it names the remedy', async (_, before, now, key, isRepeated) => {
  const baseline = { summary: runOfSteps(stepsOf(1, before), 1), spec: null }
  const gate = openGate({ failOn: 'worse', baseline: 'last' }, baseline, specOf(), () => undefined)
  const run = runOfSteps(stepsOf(1, now), 2)
  const summary = await gate.judge(run, { addComparison: () => Promise.resolve() })
  expect([summary.sentence.key, gate.needsAnotherRun(summary)]).toEqual([key, isRepeated])
})
