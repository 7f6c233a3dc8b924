import { expect, test } from 'vitest'
import { withLateInterruption } from '../../../../src/main/app/lifecycle/late-interruptions.ts'
import { runEvent } from '../../../../src/main/node/run/active-run-state.ts'
import type { Cause } from '../../../../src/shared/results/ending.ts'
import type { RunEvent, Summary } from '../../../../src/shared/results/summary.ts'
import { otherStopper } from '../../../../src/shared/task/running/commanding-machine.ts'
import type { Task } from '../../../../src/shared/task/task.ts'
import { summaryOf } from '../../../contract/fixtures.ts'

const STOP = runEvent(9000, 'stop-requested', {})
const by = (machine: string | null) => (machine === null ? null : ({ cause: 'stopped-by-other', machine } as const))
const ended = (cause: Cause, ...events: RunEvent[]): Summary => ({
  ...summaryOf('run', 'task'),
  ending: { outcome: 'passed', cause, warnings: [] },
  events,
})

test.each([
  ['laptop-b', 'thresholds-met', /^laptop-b stopped the run at 00:09/],
  ['laptop-b', 'threshold-failed', /^laptop-b stopped/],
] as const)('adds the stop by "%s" to a run that the master has ended as %s', (stopper, cause, reason) => {
  const summary = withLateInterruption(ended(cause, STOP), by(stopper))

  expect(summary).toMatchObject({ ending: { cause: 'stopped-by-other' }, reason: expect.stringMatching(reason) })
  expect(withLateInterruption(summary, by(stopper))).toBe(summary)
})

test.each([
  ['its own machine has stopped', ended('thresholds-met', STOP), null],
  ['had ended before the stop', ended('thresholds-met'), 'laptop-b'],
])('leaves a run alone that %s', (_, summary, stopper) => {
  expect(withLateInterruption(summary, by(stopper))).toBe(summary)
})

test('a failed threshold stays in sight', () => {
  const failed: Summary = { ...ended('threshold-failed', STOP), verdict: 'failed' }

  expect(withLateInterruption(failed, by('laptop-b')).ending!.warnings).toMatchObject([
    { kind: 'earlier-failure', text: failed.reason },
  ])
})

test('a stop is foreign only if another machine has given it for this run', () => {
  const task = (starter: object, stop?: object) => ({ runId: 'r', starter: { runId: 'r', ...starter }, stop }) as Task
  const from = { machine: 'm2', name: 'laptop-b' }

  expect(otherStopper(task({ machine: 'm1' }, { runId: 'r', from }))).toBe('laptop-b')
  expect(otherStopper(task({ machine: 'm2' }, { runId: 'r', from }))).toBeNull()
  expect(otherStopper(task({ machine: 'm1' }, { runId: 'r' }))).toBeNull()
  expect(otherStopper(task({ machine: 'm1' }, { runId: 'earlier', from }))).toBeNull()
})
