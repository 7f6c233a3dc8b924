import { expect, test, vi } from 'vitest'
import { openGate } from '../../../../src/main/cli/commands/baseline-gate.ts'
import { msg } from '../../../../src/shared/messages/en/results.ts'

test.each([
  ['repeats a run that is not trustworthy', [], true],
  ['does not start the load again after a stop', [{ kind: 'stop-requested' }], false],
])('--fail-on worse %s', (_, events, decision) => {
  const printing = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  const gate = openGate({ failOn: 'worse', baseline: 'last' }, null)
  const summary = {
    events,
    verdict: 'not-trustworthy',
    ending: { outcome: 'not-trustworthy' },
    sentence: msg('verdict.nothing-sent'),
  }
  expect(gate.needsAnotherRun(summary)).toBe(decision)
  printing.mockRestore()
})
