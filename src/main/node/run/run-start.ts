import { textOf } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { activeParts, awaitsNodes, hasBegun, isReady, type ActiveRunState, type Part } from './active-run-state.ts'
import type { ActiveRun } from './active-run.ts'
import type { Round } from './round.ts'

/**
 * How long the others wait for a node that has not reported yet, ms. If it reports that it is getting ready,
 * `READY_WITHIN_MS` applies.
 */
const REPORTS_WITHIN_MS = 10_000
const READY_WITHIN_MS = 20_000

/** Starts a run when all nodes are ready, see {@link getReady}. */
export function prepareStart(run: ActiveRun, round: Round): void {
  if (getReady(run, round)) run.begin(round.now, round.leadTimes(run.state).startMs)
}

/**
 * Starts the runs of all scenarios of a task at the same instant, when all of them are ready. If one of them has ended
 * already, because no node could execute it, the others wait to be stopped.
 * @param runs all that take part in this term.
 * @param scenarios number of scenarios of the task.
 */
export function startTogether(runs: readonly ActiveRun[], scenarios: number, round: Round): void {
  const waiting = runs.filter(({ state }) => state.phase === 'prepare')
  const ready = waiting.filter((run) => getReady(run, round))
  if (ready.length < waiting.length || runs.length < scenarios) return
  // Nodes may follow a start that the previous master could not save, or that was lost.
  const begun = runs.find(({ state }) => hasBegun(state))?.state
  const leadMs = Math.max(...ready.map(({ state }) => round.leadTimes(state).startMs))
  for (const run of ready)
    if (begun === undefined) run.begin(round.now, leadMs)
    else run.begin(begun.startAt, 0, begun.run.startedAt)
}

/**
 * Brings a run to its start. Nodes that appear meanwhile are added, and nodes that cannot execute the run are removed,
 * with the shares divided anew each time. When all remaining nodes are ready, the run can begin. A node that is only late
 * joins with its share when it is ready. Nothing is executed yet, so shares can be moved freely. Returns whether the run
 * can begin.
 */
function getReady(run: ActiveRun, round: Round): boolean {
  const { state } = run
  if (run.adoptStart(round.now, round.leadTimes(state).orderMs)) return false
  if (awaitsNodes(state) || round.now - state.openedAt < REPORTS_WITHIN_MS)
    run.recruit(
      round.newFor(state).filter((node) => round.cap(node, state) > 0),
      round.now,
    )
  removeUnable(run, round)
  for (const part of activeParts(state)) if (isLate(state, part, round)) run.postpone(part, round.now)
  if (activeParts(state).length !== state.sharers) divideAnew(run, round)
  const parts = activeParts(state)
  return parts.length > 0 && parts.length === state.sharers && parts.every((part) => isReadyNow(part, round))
}

/** Removes nodes that cannot execute the run. If none can, all stay, so that the run ends with their reasons. */
function removeUnable(run: ActiveRun, round: Round): void {
  const parts = activeParts(run.state)
  const unable = parts.flatMap((part) => {
    const problem = part.report?.problem
    if (problem !== undefined) return [{ part, reason: textOf(problem, 'message') }]
    return round.isDrained(part) ? [{ part, reason: msg('node.drained') }] : []
  })
  if (unable.length < parts.length) for (const { part, reason } of unable) run.lose(part, round.now, reason)
}

function isLate(state: ActiveRunState, part: Part, { now }: Round): boolean {
  return (
    !isReady(part) &&
    now - state.openedAt >= (part.report === null ? REPORTS_WITHIN_MS : READY_WITHIN_MS) &&
    activeParts(state).some(isReady)
  )
}

function divideAnew(run: ActiveRun, round: Round): void {
  const parts = activeParts(run.state)
  const nodes = parts.flatMap((part) => round.nodes.find(part.nodeId, part.boot) ?? [])
  if (nodes.length < parts.length) return // a new master has not seen all nodes yet
  run.divide(round.firstShares(nodes, run.state))
}

/**
 * Whether the node has reported in this term that it is ready. An older report may be outdated: the previous master may
 * have started the run since.
 */
function isReadyNow(part: Part, { stamp }: Round): boolean {
  return isReady(part) && part.report?.epoch === stamp.epoch
}
