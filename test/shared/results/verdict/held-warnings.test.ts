import { expect, test } from 'vitest'
import { withDiagnosis } from '../../../../src/shared/diagnosis/diagnose.ts'
import { msg } from '../../../../src/shared/messages/en/lanes.ts'
import { texts } from '../../../../src/shared/messages/message.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { heldSummary, holdingTask, hundredHeld } from '../../held-samples.ts'
import { sample, spec, times } from '../../samples.ts'

const TASK = holdingTask({ connections: 100, duration: '20s' })
const warningsOf = ({ ending }: Summary): string[] => ending!.warnings.map(({ text }) => text)

test('a run whose users only hold their connection ends without a warning', () => {
  expect(heldSummary(TASK, hundredHeld()).ending).toMatchObject({ outcome: 'no-thresholds', warnings: [] })
})

test('a single lost connection is a warning with its reason', () => {
  expect(warningsOf(heldSummary(TASK, hundredHeld(1)))).toEqual([
    '1 of 101 held connections were lost, most often with "feed: connection lost: reset".',
  ])
})

test('the lack of any message is a warning with hold, but not for a WebSocket without it', () => {
  expect(warningsOf(heldSummary(TASK, hundredHeld(0, 0)))).toEqual([
    'No message arrived on any held connection. To count this as an error, set maxSilence.',
  ])
  const sender = { ...TASK, steps: [{ name: 'feed', request: { ...TASK.request, url: 'ws://127.0.0.1:8080/' } }] }
  expect(warningsOf(heldSummary(sender, hundredHeld(0, 0)))).toEqual([])
})

test.each([
  [undefined, 10, true],
  [undefined, 1, false],
  ['sse', 10, false],
] as const)(
  'with stream: %s and %i of 10 responses that never end, a remark names hold: %s',
  (stream, count, isSaid) => {
    const plain = spec({ rate: 10, duration: '1s' })
    const task = { ...plain, request: { ...plain.request, ...(stream && { stream }) } }
    const message = msg('failure.incomplete', { time: '10 s' })
    const errors = [{ kind: 'timeout' as const, status: 0, ...texts({ message }), count }]
    const { remarks = [] } = heldSummary(task, [sample(0, { response: times(10, 10_000_000), errors })]).ending!
    expect(remarks.some(({ text }) => text.includes('stream: sse and hold: end'))).toBe(isSaid)
  },
)

test('the end of the requests after a ramp is no sign that the target hangs', () => {
  const task = holdingTask({
    stages: [
      { duration: '20s', users: 200 },
      { duration: '20s', users: 200 },
    ],
  })
  const seconds = Array.from({ length: 40 }, (_, i) =>
    i === 39 ? { closed: 200 } : { opened: i < 20 ? 10 : 0, open: Math.min(200, 10 * (i + 1)), messages: 50 },
  )
  const findingsWith = (hold: string): unknown => {
    const steps = task.steps!.map((step) => ({ ...step, request: { ...step.request, hold } }))
    return withDiagnosis(heldSummary(task, seconds), { ...task, steps }).diagnosis?.findings
  }
  expect(findingsWith('end')).toEqual([])
  // These users have later steps, which have stopped.
  expect(findingsWith('background')).toHaveLength(1)
})
