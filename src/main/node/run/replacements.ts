import type { NodeInfo, Share } from '../../../shared/cluster/cluster.ts'
import { cut, onGrid, union, WHOLE, without } from '../../../shared/cluster/share.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { isCounted } from '../../../shared/cluster/user-progress.ts'
import { bootKey } from '../common/process.ts'
import { latestShare } from '../shares/assignments.ts'
import {
  fractionOf,
  hasLeft,
  hasProblem,
  isReady,
  mayJoinLater,
  type ActiveRunState,
  type Participant,
} from './active-run-state.ts'
import type { Round } from './round.ts'

/**
 * A run has a place for each node that has carried its load at the same time. When a node leaves or is lost, an idle
 * node takes its place. Otherwise each restart of a worker would leave the load on fewer machines.
 */
export interface Replacement {
  node: NodeInfo
  /** Set if this process of the node has been asked to take part before. */
  participant: Participant | undefined
  /** The fraction of the load that it gets. */
  goal: number
  /** A share of that size, as far as possible the one that was vacated. */
  plannedShare: Share
}

/** A vacated share moves as a whole if it differs from a fair one by at most this factor, so that nothing else moves. */
const FAIR_WITHIN = 1.25

/** The participants that stay, and have load or are about to get it. */
export function placeHolders(state: ActiveRunState, round: Round): Participant[] {
  return state.participants.filter(
    (participant) =>
      (participant.status === 'in' || participant.status === 'joining') &&
      (participant.goal !== null || fractionOf(participant) > 0) &&
      !round.isDrained(participant),
  )
}

/** Chooses idle nodes for the free places of a run. @param holders see {@link placeHolders}. */
export function replacementsFor(state: ActiveRunState, holders: readonly Participant[], round: Round): Replacement[] {
  const free = (state.places ?? state.dividedAmong) - holders.length
  if (free <= 0) return []
  const chosen = idleNodes(state, round).slice(0, free)
  if (chosen.length === 0) return []
  const holding = holders.flatMap(({ nodeId, boot }) => round.nodes.find(nodeId, boot) ?? [])
  const weights = round.idleWeights([...chosen.map(({ node }) => node), ...holding])
  const total = weights.reduce((sum, weight) => sum + weight, Number.MIN_VALUE)
  const vacancies = vacanciesOf(state, round)
  let taken = union(
    holders.filter(({ goal, fromMs }) => goal !== null || fromMs > 0).map(({ plannedShare }) => plannedShare),
  )
  return chosen.map(({ node, participant }, index) => {
    const fair = weights[index]! / total
    const open = vacancies
      .toSorted((one, other) => Number(other.nodeId === node.id) - Number(one.nodeId === node.id))
      .map(({ share }) => without(share, taken))
    const vacated = open.find((share) => share.length > 0) ?? []
    const isFair = measure(vacated) <= fair * FAIR_WITHIN && fair <= measure(vacated) * FAIR_WITHIN
    const goal = onGrid(Math.min(round.cap(node, state), isFair ? measure(vacated) : fair))
    const plannedShare = firstPart(goal, [vacated, union(open), without(WHOLE, taken), WHOLE])
    taken = union([taken, plannedShare])
    return { node, participant, goal, plannedShare }
  })
}

/**
 * The holders whose goals have become too large, because further nodes have taken a place since. Nodes with a goal give
 * up nothing, so the later ones would get too little, or wait for ever.
 */
export function loweredGoals(holders: readonly Participant[], round: Round): { holder: Participant; goal: number }[] {
  const known = holders.flatMap((holder) => {
    const node = round.nodes.find(holder.nodeId, holder.boot)
    return node === null ? [] : [{ holder, node }]
  })
  const weights = round.idleWeights(known.map(({ node }) => node))
  const total = weights.reduce((sum, weight) => sum + weight, Number.MIN_VALUE)
  return known
    .map(({ holder }, index) => ({ holder, goal: onGrid(weights[index]! / total) }))
    .filter(({ holder, goal }) => goal > 0 && (holder.goal ?? 0) > goal * FAIR_WITHIN)
}

/** Usable nodes without load. Those that the run knows come first: they are ready sooner, or were meant to take part. */
function idleNodes(state: ActiveRunState, round: Round): Pick<Replacement, 'node' | 'participant'>[] {
  const participants = new Map(state.participants.map((participant) => [bootKey(participant), participant]))
  const knownIds = new Set(state.participants.map(({ nodeId }) => nodeId))
  const rankOf = ({ node, participant }: Pick<Replacement, 'node' | 'participant'>): number =>
    Number(participant !== undefined) + Number(knownIds.has(node.id))
  return round
    .usableFor(state)
    .map((node) => ({ node, participant: participants.get(bootKey({ nodeId: node.id, boot: node.boot })) }))
    .filter(({ participant }) => participant === undefined || isAvailable(participant, state))
    .filter(({ node }) => round.cap(node, state) > 0)
    .sort((one, other) => rankOf(other) - rankOf(one))
}

function isAvailable(participant: Participant, { load }: ActiveRunState): boolean {
  const { status, goal, hasFinalSample, report } = participant
  if (hasProblem(report)) return false
  if (status === 'out') return hasLeft(participant) || (mayJoinLater(participant) && isReady(participant))
  // With a fixed number of iterations, an engine that has lost all its users is about to finish.
  if (status === 'in' && isCounted(load)) return false
  return status !== 'leaving' && goal === null && !hasFinalSample && fractionOf(participant) === 0
}

/** The shares that nodes are about to give up, and then those that they have given up. */
function vacanciesOf(state: ActiveRunState, round: Round): { nodeId: string; share: Share }[] {
  const leaving = state.participants.filter((each) => each.status === 'in' && round.isDrained(each))
  const left = state.participants.filter((each) => each.vacated !== undefined)
  return [
    ...leaving.map((participant) => ({ nodeId: participant.nodeId, share: latestShare(participant) })),
    ...left.map(({ nodeId, vacated = [] }) => ({ nodeId, share: vacated })).reverse(),
  ]
}

/** A share of this size, taken from these in their order. */
function firstPart(size: number, shares: readonly Share[]): Share {
  return shares.reduce((part, share) => union([part, cut(without(share, part), size - measure(part))[0]]), [])
}
