import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { AppError } from '../../../../src/shared/errors.ts'
import { defaultTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { isLive, transition } from '../../../../src/shared/task/running/transition.ts'
import type { Task, TaskEvent, TaskReport } from '../../../../src/shared/task/task.ts'

const draft: Task = {
  id: 't',
  spec: defaultTaskSpec('http://a/'),
  status: 'draft',
  revision: 1,
  runId: null,
  wantedRate: null,
  reason: null,
  createdAt: 0,
  updatedAt: 0,
}

function after(...events: TaskEvent[]): Task {
  return events.reduce((task, event, index) => transition(task, event, index + 1), draft)
}

const start: TaskEvent = { type: 'start', runId: 'r1' }
const started: TaskEvent = { type: 'started' }
const stop: TaskEvent = { type: 'stop' }
const finished: TaskEvent = { type: 'finished' }

describe('status changes of a task', () => {
  it('lead from draft to finished, with a new revision for each change', () => {
    const task = after(
      start,
      started,
      { type: 'change-rate', rate: 50 },
      { type: 'rate-changed', rate: 50 },
      stop,
      finished,
    )
    expect(task).toMatchObject({ status: 'finished', revision: 7, runId: 'r1', wantedRate: null, updatedAt: 6 })
  })

  it('keep an error limit only for the run that was started with it', () => {
    const limited: TaskEvent = { ...start, stopAtErrors: 0.5 }
    expect(after(limited, started).stopAtErrors).toBe(0.5)
    expect(after(limited, finished, { type: 'start', runId: 'r2' }).stopAtErrors).toBeNull()
  })

  it('lead to running only after the report of the master', () => {
    expect(after(start).status).toBe('pending-run')
    expect(after(start, started).status).toBe('running')
  })

  it('keep the changed rate, so that a new master can use it', () => {
    expect(after(start, started, { type: 'change-rate', rate: 50 }, { type: 'rate-changed' })).toMatchObject({
      status: 'running',
      wantedRate: 50,
    })
  })

  it('wait for the latest rate if an older one is reported', () => {
    const twice = after(start, started, { type: 'change-rate', rate: 50 }, { type: 'change-rate', rate: 80 })
    expect(transition(twice, { type: 'rate-changed', rate: 50 }, 9)).toBe(twice)
    expect(transition(twice, { type: 'rate-changed', rate: 80 }, 9).status).toBe('running')
  })

  it('ignore reports that arrive after a stop', () => {
    const stopping = after(start, stop)
    expect(transition(stopping, started, 9)).toBe(stopping)
    expect(transition(stopping, { type: 'rate-changed' }, 9)).toBe(stopping)
  })

  it.each<TaskReport>([
    { type: 'started', runId: 'r1' },
    { type: 'rate-changed', runId: 'r1' },
    { type: 'finished', runId: 'r1' },
    { type: 'failed', runId: 'r1', reason: 'x' },
    { type: 'aborted', runId: 'r1', reason: 'x' },
  ])('ignore a late report "$type" of the previous run', (late) => {
    const again = after(start, started, finished, { type: 'start', runId: 'r2' })
    expect(transition(again, late, 9)).toBe(again)
    expect(transition(again, { ...late, runId: 'r2' }, 9)).toMatchObject(
      late.type === 'rate-changed'
        ? { status: 'pending-run' }
        : { status: late.type === 'started' ? 'running' : late.type },
    )
  })

  it('ignore a repeated stop and a repeated report of the end', () => {
    const stopping = after(start, started, stop)
    expect(transition(stopping, stop, 9)).toBe(stopping)
    const ended = after(start, started, finished)
    expect(transition(ended, finished, 9)).toBe(ended)
  })

  it('store the reason of a failure until the next start', () => {
    const failed = after(start, { type: 'failed', reason: 'no worker' })
    expect(failed).toMatchObject({ status: 'failed', reason: 'no worker' })
    expect(transition(failed, { type: 'start', runId: 'r2' }, 9)).toMatchObject({
      status: 'pending-run',
      runId: 'r2',
      reason: null,
    })
  })

  it.each<[string, TaskEvent[], TaskEvent, string]>([
    ['a second start', [start, started], start, '"a" cannot be started: it is running.'],
    ['a start during a stop', [start, stop], start, '"a" cannot be started: it is stopping.'],
    ['stopping a draft', [], stop, '"a" cannot be stopped: it was never started.'],
    ['stopping a finished task', [start, finished], stop, '"a" cannot be stopped: it has finished.'],
    [
      'a new rate before the start',
      [start],
      { type: 'change-rate', rate: 5 },
      '"a" cannot change its load: it is starting.',
    ],
    [
      'a new rate after the end',
      [start, finished],
      { type: 'change-rate', rate: 5 },
      '"a" cannot change its load: it has finished.',
    ],
    ['a report without a run', [], started, '"a" cannot be reported as started: it was never started.'],
    [
      'a second end',
      [start, finished],
      { type: 'aborted', reason: 'x' },
      '"a" cannot be reported as aborted: it has finished.',
    ],
  ])('refuse %s with a message', (_, before, event, sentence) => {
    expect(() => transition(after(...before), event, 9)).toThrow(
      expect.objectContaining({ code: 'conflict', message: sentence, hint: expect.stringMatching(/./) }),
    )
  })

  it('refuse a new rate for a load without a rate', () => {
    const closed: Task = { ...after(start, started), spec: { ...draft.spec, load: { connections: 5, duration: '5s' } } }
    expect(() => transition(closed, { type: 'change-rate', rate: 5 }, 9)).toThrow('"a" has no rate to change')
  })

  it('raise the revision by one, and never lead to a running task without a run', async () => {
    const event = fc.constantFrom<TaskEvent>(
      start,
      started,
      stop,
      finished,
      { type: 'change-rate', rate: 5 },
      { type: 'rate-changed' },
      { type: 'failed', reason: 'x' },
      { type: 'aborted', reason: 'y' },
    )
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 30 }), (events) => {
        let task = draft
        for (const one of events) {
          try {
            const next = transition(task, one, 1)
            if (next !== task) expect(next.revision).toBe(task.revision + 1)
            expect(isLive(next.status) && next.runId === null).toBe(false)
            task = next
          } catch (error) {
            expect(error).toBeInstanceOf(AppError)
          }
        }
      }),
    )
  })
})
