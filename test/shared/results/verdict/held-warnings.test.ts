import { expect, test } from 'vitest'
import { withDiagnosis } from '../../../../src/shared/diagnosis/diagnose.ts'
import { msg } from '../../../../src/shared/messages/en/lanes.ts'
import { texts } from '../../../../src/shared/messages/message.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import { newRun } from '../../../../src/shared/results/views/run-view.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { statusShares } from '../../../../src/shared/results/views/status-shares.ts'
import { heldSample, heldSummary, holdingTask, hundredHeld } from '../../held-samples.ts'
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

test('connections that are all lost after the warm-up did get their responses', () => {
  const task = holdingTask({ connections: 100, warmup: '1s', duration: '1s' })
  const losses = heldSample(1, { lost: 100, messages: 5 })
  const carriedOver = { started: 100, completed: 100, failed: 100, unanswered: 100, cancelled: 0 }
  Object.assign(losses.tally, { completed: 0, failed: 0, carriedOver })
  const summary = heldSummary(task, [heldSample(0, {}, { opened: 100, open: 100 }), losses])
  expect(summary.ending).toMatchObject({ outcome: 'finished-with-warnings' })
  expect(statusShares({ ...summary, totals: summary.ledger })).toEqual([])
})

test.each([
  [0, ['100 held connections were lost in the warm-up, and none was open after it.']],
  [60, ['100 held connections were lost in the warm-up, and at most 60 were open after it.']],
  [100, []],
])('losses in the warm-up are a warning if they are missing afterwards: %i are open', (open, warnings) => {
  const task = holdingTask({ connections: 100, warmup: '1s', duration: '1s' })
  const seconds = [heldSample(0, {}, { opened: 100, lost: 100 }), { opened: open, open, messages: open, closed: open }]
  expect(warningsOf(heldSummary(task, seconds)).filter((text) => text.includes('lost in'))).toEqual(warnings)
})

test('a task with hold that has held nothing gets a warning', () => {
  expect(warningsOf(heldSummary(TASK, [{ closed: 100 }]))).toContain(
    'The task has hold, but no connection was held in the measured time.',
  )
})

test('a run that outlasts its warm-up is not said to have ended in it', () => {
  const task = holdingTask({ connections: 100, warmup: '1s', duration: '1s' }, ['errors<1%'])
  const { sentence } = heldSummary(task, [heldSample(0, {}, { opened: 100, lost: 100 }), {}])
  expect(sentence).toMatchObject({ key: 'verdict.only-warmup.idle' })
})

test('the users of a lost node are said to have lost their connections', () => {
  const aggregate = new RunAggregate(TASK, compileLoad(TASK.load))
  aggregate.add('a', heldSample(0, { opened: 100, open: 100 }))
  aggregate.closeSecond(0)
  aggregate.loseNode('a', 1000)
  aggregate.end(2000)
  const events = [{ atMs: 1000, kind: 'node-lost' as const, detail: { node: 'w2' } }]
  const run = newRun({ id: 'T1', spec: TASK }, 'R1', 0)
  const meta = { version: '1.0.0', run, lane: 'http1', status: 'finished' as const, nodes: [], events, points: [] }
  expect(summarize(aggregate, meta).sentence).toMatchObject({
    key: 'verdict.lost.users',
    params: { n: '100', nodes: 'w2' },
  })
})

test('users who have moved are a warning', () => {
  const moving = heldSample(20, {})
  moving.tally.movedUsers = 10
  expect(warningsOf(heldSummary(TASK, [...hundredHeld(), moving]))).toContainEqual(
    expect.stringContaining('10 users moved to another node'),
  )
})

test('maxSilence is not advised if it is set', () => {
  const task = {
    ...TASK,
    steps: TASK.steps!.map((step) => ({ ...step, request: { ...step.request, maxSilence: '1m' } })),
  }
  expect(warningsOf(heldSummary(task, hundredHeld(0, 0)))).toEqual(['No message arrived on any held connection.'])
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
  const { levels } = withDiagnosis(heldSummary(task, seconds.slice(0, -1)), task).diagnosis!.curve!
  expect(new Set(levels.map(({ throughput }) => throughput))).toEqual(new Set([10]))
  // These users have later steps, which have stopped.
  expect(findingsWith('background')).toHaveLength(1)
})
