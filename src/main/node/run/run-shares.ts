import { messageOfField } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { NodeInfo } from '../../../shared/cluster/cluster.ts'
import { cut, onGrid, WHOLE } from '../../../shared/cluster/share.ts'
import { isCounted } from '../../../shared/cluster/user-progress.ts'
import { plannedUserCount } from '../../../shared/task/load/load.ts'
import { sendingEndMs } from '../../../shared/task/load/run-rates.ts'
import { bootKey } from '../common/process.ts'
import { LONGEST_MOVE_MS } from '../common/run-times.ts'
import { nextMoveAt, nextShares, type SharingNode } from '../shares/sharing.ts'
import {
  activeParticipants,
  elapsedOf,
  fractionOf,
  hasLeft,
  isReady,
  mayJoinLater,
  movingUntil,
  type ActiveRunState,
  type Participant,
} from './active-run-state.ts'
import type { ActiveRun } from './active-run.ts'
import { needsHome } from './home-node.ts'
import { loweredGoals, placeHolders, replacementsFor } from './replacements.ts'
import type { Round } from './round.ts'
import { startOf } from '../../../shared/task/load/waiting-load.ts'

/**
 * How long a joining node may take to get ready, ms. If it reports that it is getting ready, `READY_IF_PREPARING_MS`
 * applies.
 */
const READY_WITHIN_MS = 10_000
const READY_IF_PREPARING_MS = 60_000
/** Minimum time between two rounds in which nodes give up load for joining ones, ms. */
const REBALANCE_EVERY_MS = 5000
/** Nodes join only if at least this much of the run is left, ms. */
const MIN_REMAINING_TO_JOIN_MS = 3000
/** A node is replaced only if this much is left, because the others can send its load and moving it disturbs users, ms. */
const MIN_REMAINING_TO_REPLACE_MS = 10_000
/** If all nodes of a run are drained, they keep their load at most this long while another node gets ready, ms. */
const KEPT_WHEN_DRAINED_MS = 3000
/** The same if other nodes could take the load. The wait spares its users a second move, but delays a node that stops. */
const KEPT_FOR_REPLACEMENT_MS = 2000
/** Allows for the rounding of shares. */
const USER_TOLERANCE = 1e-3
/** How many nodes join at a time to take load that no node executes. */
const MAX_JOINING_NODES = 8
/** A rise of the deficit is reported only after this long, because often another node is about to take the load, ms. */
const REPORT_DEFICIT_AFTER_MS = 2000
/** Smaller changes of the deficit are not reported. */
const MIN_DEFICIT_CHANGE = 0.005

/**
 * Decides who executes what while a run goes on: lets nodes join, takes shares from leaving nodes, and gives free ones
 * to others (`sharing.ts`).
 */
export class RunShares {
  #rebalancedAt = -Infinity
  /** The state when joining was last considered. The same state leads to the same decision. */
  #joinsDecidedFor = ''
  /** The state for which the last shares were computed. While no share is moving, they stay the same. */
  #sharesDecidedFor = ''
  /** Since when the deficit has differed from the reported one, ms of the run. */
  #differsSinceMs: number | null = null
  /** Since when drained nodes have waited for others to get ready, cluster clock, ms; null: they do not. */
  #keptSince: number | null = null

  next(run: ActiveRun, round: Round): void {
    this.#inviteNodes(run, round)
    fillPlaces(run, round)
    this.#move(run, round)
  }

  /**
   * Invites nodes to take load that no node executes. With `rebalance: on-join`, new nodes also take over load from the
   * other nodes. A node gets its share only when it is ready.
   */
  #inviteNodes(run: ActiveRun, round: Round): void {
    const { state } = run
    if (state.run.spec.script !== undefined) run.keepWaiting(round.now)
    for (const participant of state.participants)
      if (
        participant.status === 'joining' &&
        (participant.report?.problem !== undefined || hasTakenTooLong(participant, round))
      )
        run.giveUp(
          participant,
          round.now,
          participant.report?.problem === undefined
            ? msg('node.notReady')
            : messageOfField(participant.report.problem, 'message'),
        )
    const missing = missingFraction(state, round)
    if (missing > 0 && state.phase === 'run')
      for (const participant of state.participants)
        if (canJoinAgain(participant, state, round)) run.inviteAgain(participant, round.now)
    if (!this.#isWorthJoining(state, missing, round)) return
    const nodes = round.newFor(state)
    if (missing > 0) {
      const plannedShare = cut(WHOLE, missing)[0]
      const count = Math.min(MAX_JOINING_NODES, Math.ceil(usefulNodes(state, missing)))
      run.invite(
        nodes.slice(0, count).map((node) => ({ node, plannedShare, goal: null })),
        round.now,
      )
    } else if (round.rebalance === 'on-join' && nodes.length > 0 && !fillPlaces(run, round))
      this.#rebalance(run, nodes, round)
  }

  #isWorthJoining(state: ActiveRunState, missing: number, round: Round): boolean {
    const leftMs = remainingMs(state, round)
    const isJoining = ({ status, invitedAt }: Participant): boolean =>
      status === 'joining' && round.now - invitedAt <= READY_WITHIN_MS
    if (state.phase !== 'run' || leftMs < MIN_REMAINING_TO_JOIN_MS || state.participants.some(isJoining)) return false
    const situation = `${round.version} ${missing} ${state.participants.length}`
    const isNew = situation !== this.#joinsDecidedFor || round.now - this.#rebalancedAt < 2 * REBALANCE_EVERY_MS
    this.#joinsDecidedFor = situation
    return isNew
  }

  #rebalance(run: ActiveRun, nodes: readonly NodeInfo[], round: Round): void {
    if (round.now - this.#rebalancedAt < REBALANCE_EVERY_MS) return
    const { state } = run
    const executing = state.participants
      .filter((participant) => fractionOf(participant) > 0)
      .flatMap((participant) => round.nodes.find(participant.nodeId, participant.boot) ?? [])
    const weights = round.weights([...executing, ...nodes])
    const total = weights.reduce((sum, weight) => sum + weight, 0)
    const goals = nodes.map((node, index) => {
      const weight = weights[executing.length + index] ?? 0
      return onGrid(Math.min(round.cap(node, state), weight / Math.max(total, Number.MIN_VALUE)))
    })
    run.invite(
      nodes
        .map((node, index) => ({ node, plannedShare: cut(WHOLE, 1 - goals[index]!)[1], goal: goals[index]! }))
        .filter(({ goal }) => usefulNodes(state, goal) >= 1),
      round.now,
    )
    this.#rebalancedAt = round.now
  }

  #move(run: ActiveRun, round: Round): void {
    const { state } = run
    const situation = `${round.version} ${state.orderNo} ${startOf(state.load)} ${state.participants.length}`
    if (isStable(state) && situation === this.#sharesDecidedFor) return
    this.#sharesDecidedFor = situation
    run.forgetPastShares(round.now)
    const nowMs = elapsedOf(state, round.now)
    const { commandMs, moveMs } = round.leadTimes(state)
    const moment = { nowMs, soonMs: nowMs + commandMs, plannedMs: nowMs + moveMs }
    const movingAtMs = movingUntil(state, nowMs)
    // Moving load takes at most `LONGEST_MOVE_MS`. A later change only skips iterations that a node has sent too early,
    // so do not wait for it.
    const moveAtMs = nextMoveAt(movingAtMs > nowMs + LONGEST_MOVE_MS ? 0 : movingAtMs, moment)
    if (this.#mayRelease(state, round) && moveAtMs !== null)
      run.releaseDrained((participant) => round.isDrained(participant), round.now)
    run.finishLeaving(round.now)
    const participants = state.participants.filter(canHaveShare)
    const sharingNodes = sharingNodesOf(participants, state, round)
    const { changes, deficit } = nextShares(sharingNodes, { ...moment, plannedMs: moveAtMs ?? moment.plannedMs })
    run.assign(participants, changes, round.now)
    if (changes.length > 0) round.noteMove()
    if (this.#isWorthReporting(deficit, state, nowMs)) run.setDeficit(deficit, round.now)
  }

  /** Whether drained nodes may leave now. They wait briefly for the nodes that are getting ready to replace them. */
  #mayRelease(state: ActiveRunState, round: Round): boolean {
    if (needsHome(state)) return false
    const joining = state.participants.filter(
      (participant) => participant.status === 'joining' && !round.isDrained(participant),
    )
    const isNeeded = !hasStayingNode(state, round)
    if (!joining.some((participant) => !isReady(participant) && (isNeeded || participant.goal !== null))) {
      this.#keptSince = null
      return true
    }
    this.#keptSince ??= round.now
    return round.now - this.#keptSince >= (isNeeded ? KEPT_WHEN_DRAINED_MS : KEPT_FOR_REPLACEMENT_MS)
  }

  #isWorthReporting(deficit: number, { deficit: reported }: ActiveRunState, nowMs: number): boolean {
    const differs = Math.abs(deficit - reported) > MIN_DEFICIT_CHANGE || (deficit === 0) !== (reported === 0)
    this.#differsSinceMs = differs ? (this.#differsSinceMs ?? nowMs) : null
    if (this.#differsSinceMs === null) return false
    return deficit <= reported || nowMs - this.#differsSinceMs >= REPORT_DEFICIT_AFTER_MS
  }
}

/** Gives the places of nodes that have left to idle ones (`replacements.ts`). Returns whether it has found any. */
function fillPlaces(run: ActiveRun, round: Round): boolean {
  const { state } = run
  const holders = placeHolders(state, round)
  const carrying = holders.filter((participant) => fractionOf(participant) > 0)
  run.notePlaces(Math.max(carrying.length, state.places ?? state.dividedAmong))
  // Without any load, all nodes are invited as missing. A node that has finished shows that the run is about to end.
  if (carrying.length === 0 || carrying.some(({ hasFinalSample }) => hasFinalSample)) return false
  if (remainingMs(state, round) < MIN_REMAINING_TO_REPLACE_MS) return false
  const replacements = replacementsFor(state, holders, round).filter(
    ({ goal }) => goal > 0 && usefulNodes(state, goal) >= 1 - USER_TOLERANCE,
  )
  for (const { node, participant, goal, plannedShare } of replacements) {
    if (participant === undefined) run.invite([{ node, plannedShare, goal }], round.now)
    else run.setGoal(participant, goal, plannedShare)
    if (participant?.status === 'out') run.inviteAgain(participant, round.now)
  }
  if (replacements.length === 0) return false
  for (const { holder, goal } of loweredGoals(placeHolders(state, round), round))
    if (usefulNodes(state, goal) >= 1 - USER_TOLERANCE) run.setGoal(holder, goal, cut(holder.plannedShare, goal)[0])
  return true
}

function remainingMs(state: ActiveRunState, { now }: Round): number {
  return sendingEndMs(state.load, state.stopAtMs) - elapsedOf(state, now)
}

/**
 * How many nodes can share this fraction of the load. If virtual users have a fixed number of iterations, the limit is
 * one node per user. A node without a user would finish at once, and could not take over users later.
 */
function usefulNodes({ load }: ActiveRunState, fraction: number): number {
  return isCounted(load) ? fraction * plannedUserCount(load) : Infinity
}

function hasTakenTooLong({ invitedAt, report, goal }: Participant, { now }: Round): boolean {
  // It may have needed all its time to get ready, and now waits for other nodes to give up load.
  if (report?.phase === 'armed' && goal !== null) return now - invitedAt > READY_IF_PREPARING_MS + READY_WITHIN_MS
  if (report?.phase === 'prepare' && report.files !== undefined) return false
  return now - invitedAt > (report?.phase === 'prepare' ? READY_IF_PREPARING_MS : READY_WITHIN_MS)
}

/** Whether a node can take load that was given up while joining and is ready now, or was drained and is resumed. */
function canJoinAgain(participant: Participant, state: ActiveRunState, round: Round): boolean {
  if (participant.status !== 'out') return false
  const node = round.usableFor(state).find(({ id, boot }) => id === participant.nodeId && boot === participant.boot)
  if (node === undefined || round.cap(node, state) <= 0) return false
  return hasLeft(participant) || (mayJoinLater(participant) && isReady(participant))
}

/**
 * Returns the fraction of the load that needs more nodes. If all nodes of the run are leaving or drained, it returns 1,
 * so that their replacements prepare at once.
 */
function missingFraction(state: ActiveRunState, round: Round): number {
  return unfinishedParticipants(state).length > 0 && !hasStayingNode(state, round) ? 1 : state.deficit
}

/** Whether a node still executes the run and is not about to leave. */
function hasStayingNode(state: ActiveRunState, round: Round): boolean {
  return unfinishedParticipants(state).some(
    (participant) => participant.status === 'in' && !round.isDrained(participant),
  )
}

function unfinishedParticipants(state: ActiveRunState): Participant[] {
  return activeParticipants(state).filter(({ hasFinalSample }) => !hasFinalSample)
}

/** Whether no share is moving or free. */
function isStable({ freed, deficit, participants }: ActiveRunState): boolean {
  return (
    freed.length === 0 &&
    deficit === 0 &&
    // A share can be free without being in `freed`, for example if a new master knows of it only from the manifests.
    participants.reduce((sum, participant) => sum + fractionOf(participant), 0) >= 1 &&
    participants.every(
      ({ status, goal, shareAssignments }) =>
        status === 'out' ||
        (status === 'in' &&
          goal === null &&
          shareAssignments.length === 1 &&
          shareAssignments[0]!.confirmedMs !== null),
    )
  )
}

/** Whether a node has a share or could get one at once. */
function canHaveShare(participant: Participant): boolean {
  // Arrivals that a lost node has executed too early must not be given to others.
  if (participant.status === 'out') return participant.shareAssignments.length > 1
  return participant.status !== 'joining' || isReady(participant)
}

function sharingNodesOf(participants: readonly Participant[], state: ActiveRunState, round: Round): SharingNode[] {
  const usable = new Set(round.usableFor(state).map(({ id, boot }) => bootKey({ nodeId: id, boot })))
  const nodes = participants.map((participant) => round.nodes.find(participant.nodeId, participant.boot))
  const known = nodes.filter((node) => node !== null)
  const weights = new Map(round.weights(known).map((weight, index) => [known[index]!, weight]))
  const hasGoals = participants.some(({ goal }) => goal !== null)
  const fair = new Map((hasGoals ? round.idleWeights(known) : []).map((weight, index) => [known[index]!, weight]))
  return participants.map((participant, index) => {
    const node = nodes[index] ?? null
    return {
      shareAssignments: participant.shareAssignments,
      goal: participant.goal,
      plannedShare: participant.plannedShare,
      fairWeight: node === null || round.isDrained(participant) ? 0 : fair.get(node),
      ...limitsOf(participant, node, usable.has(bootKey(participant)), state, round),
      weight: node === null ? 0 : (weights.get(node) ?? 0),
    }
  })
}

function limitsOf(
  { status, hasFinalSample, report }: Participant,
  node: NodeInfo | null,
  isUsable: boolean,
  state: ActiveRunState,
  round: Round,
): Pick<SharingNode, 'mode' | 'cap'> {
  if (status === 'leaving' || status === 'out') return { mode: 'yields', cap: 0 }
  if (node === null || hasFinalSample) return { mode: 'keeps', cap: 1 }
  const mayTake = isUsable && report?.problem === undefined && report?.phase !== 'drain' && report?.phase !== 'stop'
  return { mode: mayTake ? 'takes' : 'keeps', cap: round.cap(node, state) }
}
