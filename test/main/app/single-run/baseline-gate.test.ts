import { expect, test } from 'vitest'
import { openGate } from '../../../../src/main/app/single-run/baseline-gate.ts'
import { msg } from '../../../../src/shared/messages/en/results.ts'
import { specOf } from '../../../contract/fixtures.ts'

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
