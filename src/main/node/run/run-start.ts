import { READY_WITHIN_MS } from '../../../shared/cluster/timings.ts'
import { sharesLoad } from '../../../shared/cluster/load-nodes.ts'
import { namesText } from '../../../shared/cluster/node-names.ts'
import { messageOfField, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import {
  activeParticipants,
  awaitsFiles,
  awaitsNodes,
  hasBegun,
  hasProblem,
  isPreparing,
  isReady,
  type ActiveRunState,
  type Participant,
} from './active-run-state.ts'
import type { MonitoredSeries } from '../../../shared/results/counting/series/monitored-series.ts'
import type { ActiveRun } from './active-run.ts'
import { isHome, needsHome } from './home-node.ts'
import { lackOfRoom, notReady, reportedProblems, sentences } from './refusals.ts'
import type { Round } from './round.ts'
import { LONGEST_LEAD_MS } from '../common/run-times.ts'

/**
 * How long the others wait for a node that has not reported yet, ms. If it reports that it is getting ready,
 * `READY_WITHIN_MS` applies. There is no limit while it creates the users of a script.
 */
const REPORTS_WITHIN_MS = 10_000
/** How long the start waits for the first reading of the monitors, which shows the target without the load, ms. */
const MONITORS_WITHIN_MS = 8000
/** The start of many scenarios takes longer to reach the engines, so it is planned later. */
const FEW_SCENARIOS = 8
const LEAD_MS_PER_SCENARIO = 10

type Monitored = Pick<MonitoredSeries, 'wereRead'> | null

/** Starts a run when all nodes are ready, see {@link getReady}. */
export function prepareStart(run: ActiveRun, round: Round, monitored: Monitored = null): void {
  waitWhilePreparing([run], round)
  if (getReady(run, round) && !awaitsMonitors(run, round, monitored))
    run.begin(round.now, round.leadTimes(run.state).startMs, round.wall)
}

/**
 * Starts the runs of all scenarios of a task at the same instant, when all of them are ready. If one of them was
 * refused, or has ended because no node could execute it, the others wait to be stopped.
 * @param runs the scenario runs that have not ended.
 * @param scenarios number of scenarios of the task.
 */
export function startTogether(runs: readonly ActiveRun[], scenarios: number, round: Round, monitored: Monitored): void {
  if (runs.some(({ state }) => state.refusal !== undefined)) return
  const waiting = runs.filter(({ state }) => state.phase === 'prepare')
  waitWhilePreparing(waiting, round)
  const ready = waiting.filter((run) => getReady(run, round))
  if (ready.length < waiting.length || runs.length < scenarios) return
  // Some nodes may have begun already, if the previous master started the run but could not save that. The others then
  // use the same start time.
  const begun = runs.find(({ state }) => hasBegun(state))?.state
  if (begun === undefined && ready.some((run) => awaitsMonitors(run, round, monitored))) return
  const ofNodesMs = Math.max(...ready.map(({ state }) => round.leadTimes(state).startMs))
  const leadMs = Math.min(LONGEST_LEAD_MS, ofNodesMs + Math.max(0, scenarios - FEW_SCENARIOS) * LEAD_MS_PER_SCENARIO)
  for (const run of ready)
    if (begun === undefined) run.begin(round.now, leadMs, round.wall)
    else run.begin(begun.startAt, 0, begun.run.startedAt)
}

function awaitsMonitors({ state }: ActiveRun, { now }: Round, monitored: Monitored): boolean {
  return monitored?.wereRead === false && now - state.openedAt < MONITORS_WITHIN_MS
}

function waitWhilePreparing(runs: readonly ActiveRun[], { now }: Round): void {
  if (runs.some(({ state }) => activeParticipants(state).some(isPreparing)))
    for (const run of runs) run.keepWaiting(now)
  if (runs.some(({ state }) => activeParticipants(state).some(awaitsFiles)))
    for (const run of runs) run.waitForFiles(now)
}

/**
 * Prepares a run for its start. Returns true when all its nodes are ready, so that it can begin.
 *
 * Nodes that appear meanwhile are added, and nodes that cannot execute the run are removed. Each time, the shares are
 * divided again, which is safe because nothing is executed yet. A node that is only late joins with its share when it
 * is ready. The run is refused if it has fewer workers than it requires, or if a node has no room for its files.
 */
function getReady(run: ActiveRun, round: Round): boolean {
  const { state } = run
  if (run.adoptStart(round.now, round.leadTimes(state).commandMs)) return false
  if (awaitsNodes(state) || round.now - state.openedAt < REPORTS_WITHIN_MS)
    run.addNodes(
      round.newFor(state).filter((node) => round.cap(node, state) > 0),
      round.now,
    )
  const refusal =
    lackOfRoom(activeParticipants(state).filter((participant) => !round.isDrained(participant))) ??
    lackOfHome(state, round)
  if (refusal !== null) {
    run.refuse(refusal)
    return false
  }
  removeUnable(run, round)
  for (const participant of activeParticipants(state))
    if (isLate(state, participant, round)) run.postpone(participant, round.now)
  if (activeParticipants(state).length !== state.dividedAmong || !isAtHome(state, round)) divideAgain(run, round)
  const participants = activeParticipants(state)
  const areAllReady =
    participants.length > 0 &&
    participants.length === state.dividedAmong &&
    isAtHome(state, round) &&
    participants.every((participant) => isReadyNow(participant, round))
  if (!areAllReady) return false
  const lack = lackOfWorkers(state, round)
  if (lack === null) return true
  // Unless a node has rejected the run, a worker may only be missing because its heartbeat is late.
  const isRejected = state.participants.some(({ report }) => hasProblem(report))
  if (isRejected || round.now - state.openedAt >= REPORTS_WITHIN_MS) run.refuse(lack)
  return false
}

/** Removes nodes that cannot execute the run. If none can, all stay, so that the run ends with their reasons. */
function removeUnable(run: ActiveRun, round: Round): void {
  const participants = activeParticipants(run.state)
  const unable = participants.flatMap((participant) => {
    const problem = participant.report?.problem
    if (problem !== undefined) return [{ participant, reason: messageOfField(problem, 'message') }]
    return round.isDrained(participant) ? [{ participant, reason: msg('node.drained') }] : []
  })
  if (unable.length < participants.length)
    for (const { participant, reason } of unable) run.giveUp(participant, round.now, reason)
}

function isLate(state: ActiveRunState, participant: Participant, { now }: Round): boolean {
  return (
    !isReady(participant) &&
    !(state.run.spec.script !== undefined && isPreparing(participant)) &&
    now - state.openedAt >= (participant.report === null ? REPORTS_WITHIN_MS : READY_WITHIN_MS) &&
    activeParticipants(state).some(isReady)
  )
}

/** Why no node can be the home of a run that needs one; null if that is not so, or the reason lies in another scenario. */
function lackOfHome(state: ActiveRunState, round: Round): Text | null {
  const reasons = needsHome(state) && round.homeOf(state) === undefined ? reportedProblems(state.participants) : []
  return reasons.length === 0 ? null : sentences(reasons)
}

function isAtHome(state: ActiveRunState, round: Round): boolean {
  if (!needsHome(state)) return true
  const home = round.homeOf(state)
  return home !== undefined && isHome(state, home)
}

function divideAgain(run: ActiveRun, round: Round): void {
  const participants = activeParticipants(run.state)
  const nodes = participants.flatMap((participant) => round.nodes.find(participant.nodeId, participant.boot) ?? [])
  if (nodes.length < participants.length) return // a new master has not seen all nodes yet
  run.divide(round.firstShares(nodes, run.state))
}

/**
 * Whether the node has reported in this term that it is ready. An older report may be outdated: the previous master may
 * have started the run since.
 */
function isReadyNow(participant: Participant, { stamp }: Round): boolean {
  return isReady(participant) && participant.report?.epoch === stamp.epoch && hasUsersOfShare(participant)
}

/** If the load was divided again, the users that a node has created are those of its old share. */
function hasUsersOfShare({ report, shareAssignments }: Participant): boolean {
  if (!report?.initialUsers?.wanted) return true
  const writtenIn = shareAssignments.at(-1)?.writtenIn ?? null
  return writtenIn !== null && (report.epoch > writtenIn.epoch || report.revision >= writtenIn.revision)
}

/** Why a run that is ready must not begin: fewer workers accept it than `--workers` demands. Otherwise null. */
function lackOfWorkers(state: ActiveRunState, round: Round): Text | null {
  if (state.requiredWorkers === undefined) return null
  const { count, startedBy } = state.requiredWorkers
  const asked = state.participants.filter(({ nodeId }) => nodeId !== startedBy)
  const missing = asked.filter((worker) => worker.status === 'out' || !isReady(worker))
  // A worker is not asked if other scenarios or runs use up its rate limit.
  const notAsked = round.newFor(state).filter(({ id }) => id !== startedBy)
  const accepted = asked.length - missing.length + notAsked.length
  if (accepted >= count) return null
  const reasons = [...reportedProblems(missing), ...absences(state, missing, round)]
  const reason = sentences(reasons.length > 0 ? reasons : [msg('run.workersLeft')])
  return msg('run.tooFewWorkers', { accepted, count, reason })
}

/** Why the workers that have reported no problem do not take part. */
function absences(state: ActiveRunState, missing: readonly Participant[], round: Round): Text[] {
  const workers = round.nodes.known().filter((node) => sharesLoad(node) && node.id !== state.requiredWorkers?.startedBy)
  const drained = workers.filter(({ id, boot }) => round.isDrained({ nodeId: id, boot }))
  const late = missing.filter((one) => !hasProblem(one.report) && !round.isDrained(one))
  return [
    ...(drained.length === 0 ? [] : [msg('node.namedDrained', { names: namesText(drained) })]),
    ...(late.length === 0 ? [] : [notReady(state, namesText(late))]),
  ]
}
