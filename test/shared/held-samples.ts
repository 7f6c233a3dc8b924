import type { ErrorTally, Sample, StreamTally, Tally } from '../../src/shared/results/sample.ts'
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

export const LOSS = 'feed: lost: closed by the server (1011)'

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
  const errors: ErrorTally[] = lost === 0 ? [] : [{ kind: 'reset', status: 0, message: LOSS, count: lost }]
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
