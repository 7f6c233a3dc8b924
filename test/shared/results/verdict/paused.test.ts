import { expect, test } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { pauseProblem } from '../../../../src/shared/results/pause-problem.ts'
import { isPauseEvent } from '../../../../src/shared/results/pauses.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { sample, spec, times } from '../../samples.ts'

/** A run of 200 s at 10/s that is paused from its tenth second on. Other programs use the CPU all the time. */
function pausedFor(seconds: number, { threshold = 'p95<1s', dropped = 10, allowSaturated = false } = {}): Summary {
  const load = { rate: 10, duration: '200s' }
  const task = spec(load, [threshold])
  const run = new RunAggregate(task, compileLoad(load))
  const pause = pauseProblem({ atMs: 10_000, untilMs: (10 + seconds) * 1000 })
  const busy = { kind: 'schedule-lag', detail: 'late', others: true } as const
  for (let s = 0; s < 200; s++) {
    const isPaused = s >= 10 && s < 10 + seconds
    run.add(
      'a',
      sample(s, isPaused ? { dropped } : { response: times(10, 2000) }, { problems: [isPaused ? pause : busy] }),
    )
    run.closeSecond(s)
  }
  run.end(200_000)
  return summarize(run, {
    version: '1',
    lane: 'http1',
    status: 'finished',
    allowSaturated,
    nodes: [{ id: 'a', name: 'desk', share: 1 }],
    events: run.takeEvents(),
    points: [],
    run: { id: 'R', taskId: 'T', taskName: 'shop', spec: task, startedAt: 0 },
  })
}

test('a short pause is a warning and one event', () => {
  const { verdict, ending, events } = pausedFor(6)
  expect(verdict).toBe('passed')
  expect(ending?.warnings).toMatchObject([{ kind: 'paused', text: expect.stringContaining('desk was paused for 6s') }])
  expect(events.filter(isPauseEvent)).toMatchObject([{ atMs: 10_000, detail: { pausedMs: 6000 } }])
})

test.each([
  ['dropped', 10],
  ['lost', 0],
])('a long pause is the named reason for %s load', (_, dropped) => {
  expect(pausedFor(60, { dropped }).reason).toBe(
    'Not trustworthy: desk was paused for 1m at 00:10, and 30% of the load was not sent.',
  )
})

test('a threshold that fails because of a pause does not fail the target', () => {
  expect(pausedFor(6, { threshold: 'rate>=99%' }).reason).toMatch(/^Not trustworthy: desk was paused .* rate/)
})

test('the target is not blamed for the rate if a slow generator is allowed', () => {
  expect(pausedFor(60, { allowSaturated: true }).ending?.warnings).toMatchObject([{ kind: 'paused' }])
})
