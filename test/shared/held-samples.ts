import type { ErrorTally, Sample, StreamTally, Tally } from '../../src/shared/results/sample.ts'
import { msg as engineMsg } from '../../src/shared/messages/en/engine.ts'
import { msg } from '../../src/shared/messages/en/holds.ts'
import { texts } from '../../src/shared/messages/message.ts'
import { RunAggregate } from '../../src/shared/results/counting/aggregate.ts'
import type { Summary } from '../../src/shared/results/summary.ts'
import { resultOf } from '../../src/shared/results/verdict/run-state.ts'
import { newRun } from '../../src/shared/results/views/run-view.ts'
import { compileLoad } from '../../src/shared/task/load/load.ts'
import type { TaskSpec } from '../../src/shared/task/task.ts'
import { histogramOf, sample, spec, tally, times } from './samples.ts'

/** Builds the samples of a task whose only step, `feed`, holds its connection. */

export interface Held {
  open?: number
  opened?: number
  lost?: number
  messages?: number
  /** Iterations that the end of the load has ended. */
  closed?: number
}

const LOSS = engineMsg('step.failure', { step: 'feed', problem: msg('hold.lost', { reason: 'reset' }) })

export function holdingTask(load: TaskSpec['load'], thresholds: string[] = []): TaskSpec {
  const task = spec(load, thresholds)
  return { ...task, steps: [{ name: 'feed', request: { ...task.request, stream: 'sse', hold: 'end' } }] } as TaskSpec
}

export function heldTally({ open = 0, opened = 0, lost = 0, messages = 0, closed = 0 }: Held): Tally {
  const first = Math.min(opened, messages)
  const stream = (): StreamTally => ({
    chunks: messages,
    firstChunk: histogramOf(times(first, 20_000)).encode(),
    gap: histogramOf(times(messages - first, 1_000_000)).encode(),
    held: { opened, lost, open },
  })
  const response = histogramOf(times(opened, 5000)).encode()
  const errors: ErrorTally[] =
    lost === 0 ? [] : [{ kind: 'reset', status: 0, ...texts({ message: LOSS }), count: lost }]
  return {
    ...tally({ started: opened, response: times(lost + closed, 5000), errors, statuses: { 200: opened } }),
    stream: stream(),
    steps: [{ requests: opened, failed: lost, response, service: response, statusTimes: 200, stream: stream() }],
  }
}

/** @param warmup what belongs to the warm-up in the same second. */
export function heldSample(second: number, held: Held, warmup?: Held): Sample {
  const open = (held.open ?? 0) + (warmup?.open ?? 0)
  const more = { tally: heldTally(held), warmup: warmup ? heldTally(warmup) : null }
  return sample(second, {}, { ...more, inFlight: open, connections: open })
}

/** The result of a run with one sample for each second. */
export function heldSummary(task: TaskSpec, seconds: readonly (Held | Sample)[]): Summary {
  const load = compileLoad(task.load)
  const aggregate = new RunAggregate(task, load)
  const points = seconds.map((held, second) => {
    aggregate.add('a', 'tally' in held ? held : heldSample(second, held))
    return aggregate.closeSecond(second)
  })
  aggregate.end(1000 * seconds.length)
  const run = newRun({ id: 'T1', spec: task }, 'R1', 1_700_000_000_000)
  const state = { version: '1.0.0', run, load, lane: 'http1', nodes: [{ id: 'a', name: 'desk', share: 1 }], events: [] }
  return resultOf(state, aggregate, points, { status: 'finished' })
}

/** 100 users hold their connection for 20 s, and each gets a message per second. Some lose it for the tenth second. */
export function hundredHeld(lost = 0, messages = 100): Held[] {
  return Array.from({ length: 20 }, (_, second) => ({
    messages,
    ...({
      0: { opened: 100, open: 100 },
      9: { lost, open: 100 - lost },
      10: { opened: lost, open: 100 },
      19: { closed: 100 },
    }[second] ?? { open: 100 }),
  }))
}
