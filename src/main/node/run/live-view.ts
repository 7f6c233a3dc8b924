import type { RunState } from '../../../shared/results/verdict/run-state.ts'
import type { RunNode, RunView } from '../../../shared/results/run.ts'
import { planOf } from '../../../shared/results/views/shown-plan.ts'
import { judgeLive, resultsSoFar } from '../../../shared/results/verdict/summarize.ts'
import type { RunEvent } from '../../../shared/results/summary.ts'
import {
  activeParticipants,
  elapsedOf,
  fractionOf,
  hasBegun,
  isReady,
  perSecond,
  type Participant,
} from './active-run-state.ts'
import type { ActiveRun } from './active-run.ts'
import type { RunResults } from './run-results.ts'
import { laneOfRun } from './lane-of-run.ts'
import { slowestTransfer, startingSentence, sumOfUsers } from '../../../shared/results/start-progress.ts'
import { scaleOf } from '../../../shared/task/load/scaled-load.ts'
import { significant } from '../../../shared/format.ts'

/**
 * How many events are saved with a run's state and view, which are written each second. All events are in a separate
 * list.
 */
const LATEST_EVENTS = 100

export function latestEvents(events: readonly RunEvent[]): Pick<RunState, 'events' | 'eventsBefore'> {
  const before = Math.max(0, events.length - LATEST_EVENTS)
  return { events: events.slice(before), ...(before === 0 ? {} : { eventsBefore: before }) }
}

interface ViewContext {
  events: readonly RunEvent[]
  /** Cluster clock, ms. */
  now: number
  /** The epoch of the current master. */
  epoch: number
}

/** Everything that screens show of an active run, except its points. */
export function liveViewOf(
  run: ActiveRun,
  { aggregate, queued }: RunResults,
  { events, now, epoch }: ViewContext,
): RunView {
  const { state } = run
  const nodes = state.participants.map(nodeOf)
  const scale = state.load.change?.scale
  const pending = pendingOf(run, epoch)
  const verdict = hasBegun(state)
    ? judgeLive(aggregate, { nodes, events }, queued)
    : { sentence: startingSentence(pending ?? {}), tone: 'pending' as const }
  return {
    run: state.run,
    ...planOf(state.load),
    ...(scale !== undefined && { scale: significant(scale * scaleOf(state.run.spec)) }),
    elapsedMs: elapsedOf(state, now),
    lane: laneOfRun(state.participants),
    ...verdict,
    ...resultsSoFar(aggregate, state.run.scenarioOf !== undefined),
    pending,
    events: latestEvents(events).events,
    nodes,
    deficitPerSecond: perSecond(state, state.deficit, now),
  }
}

function nodeOf(participant: Participant): RunNode {
  return {
    id: participant.id,
    name: participant.name,
    share: fractionOf(participant),
    phase: participant.report?.phase ?? null,
    lostAtMs: participant.lostAtMs,
  }
}

function pendingOf(run: ActiveRun, epoch: number): RunView['pending'] {
  const { command, participants, phase } = run.state
  if (command === null) return null
  const late =
    phase === 'prepare'
      ? activeParticipants(run.state).filter((participant) => !isReady(participant))
      : run.waitingFor(epoch)
  const users = sumOfUsers(activeParticipants(run.state).map(({ report }) => report?.initialUsers))
  return {
    ...(phase === 'prepare' && users.wanted > 0 ? { users } : {}),
    ...(phase === 'prepare' ? slowestTransfer(late.map(({ report }) => report?.files)) : {}),
    order: command.kind,
    waitingFor: late.map(({ name }) => name),
    of: participants.filter(({ status }) => status === 'in').length,
    ...(command.toRate === undefined ? {} : { toRate: command.toRate }),
    ...(command.toUsers === undefined ? {} : { toUsers: command.toUsers }),
  }
}
