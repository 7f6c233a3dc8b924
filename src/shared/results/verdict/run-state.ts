import type { Text } from '../../messages/message.ts'
import { msg } from '../../messages/en/results.ts'
import type { JsonText } from '../../changes/change.ts'
import { RunAggregate } from '../counting/aggregate.ts'
import { interruptionEvent, type Interruption } from '../interruptions.ts'
import type { Run, RunNode } from '../run.ts'
import { AppError } from '../../errors.ts'
import type { LoadPlan } from '../../task/load/load.ts'
import { summarize } from './summarize.ts'
import type { Point, RunEvent, Summary } from '../summary.ts'
import { onlyWorkload } from '../../task/workload.ts'

/**
 * State of a run, saved each second. If the process that manages the run dies, another one can end the run with all
 * results recorded so far.
 */
export interface RunState {
  version: string
  run: Run
  load: LoadPlan
  lane: string
  nodes: readonly Pick<RunNode, 'id' | 'name' | 'share'>[]
  /** The latest events. */
  events: RunEvent[]
  /** Number of earlier events, which are stored separately. */
  eventsBefore?: number
  /** Written by {@link RunAggregate.serialize}. */
  aggregate: string
}

/** A state on its way to a store, where its results become text. */
export type Unwritten<State extends { aggregate: string }> = Omit<State, 'aggregate'> & { aggregate: JsonText | string }

/** How a run ended. */
export interface RunEnding {
  status: Summary['status']
  /** Why it failed, in one sentence. */
  failure?: Text
  allowSaturated?: boolean
  /** True if every sample of every node has arrived. */
  complete?: boolean
}

export function resultOf(
  state: Omit<RunState, 'aggregate'>,
  aggregate: RunAggregate,
  points: readonly Point[],
  ending: RunEnding,
): Summary {
  const { version, run, lane, nodes, events } = state
  return summarize(aggregate, { version, run, lane, nodes, events, points, ...ending })
}

/** The summary of a run whose process died, from its last saved state. Without one, the summary is empty. */
export function summaryOfOrphan(
  run: Run,
  saved: RunState | null,
  points: readonly Point[],
  fallback: LoadPlan,
  interruption?: Omit<Interruption, 'atMs'>,
): Summary {
  const state = saved ?? { version: '', run, load: fallback, lane: '', nodes: [], events: [] }
  const spec = onlyWorkload(run.spec)
  const aggregate =
    saved === null ? new RunAggregate(spec, fallback) : RunAggregate.restore(spec, saved.load, saved.aggregate)
  aggregate.end(aggregate.atMs)
  const events = eventsUntil(state.events, aggregate.atMs, interruption)
  return resultOf({ ...state, events }, aggregate, points, { status: 'aborted' })
}

/** The events of a run that has ended at this time, with the interruption that has ended it. */
export function eventsUntil(events: readonly RunEvent[], atMs: number, by?: Omit<Interruption, 'atMs'>): RunEvent[] {
  return [...events, ...(by === undefined ? [] : [interruptionEvent({ ...by, atMs })])]
}

/** Throws AppError `bad-input` for invalid text. */
export function parseRunState(text: string): RunState {
  try {
    return JSON.parse(text) as RunState
  } catch (cause) {
    throw new AppError('bad-input', msg('run.stateDamaged'), { cause })
  }
}
