import type { Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { seenNodes, sightingsOf, type SeenNode } from '../../../shared/cluster/membership.ts'
import { DOWN_MS, OWN_PAUSE_MS, SENTINEL_TIMES } from '../../../shared/cluster/timings.ts'
import type { Proposal, SentinelView } from '../../backend/cluster-state.ts'
import { mayOwnReleaseLead } from './release-claim.ts'
import { succession, type Succession } from './succession.ts'

/**
 * The decisions of a sentinel as pure functions, `(memory, observation) → (memory, effects)`: suspect the master, agree
 * with the other sentinels, become a candidate, vote, elect. The safety of the cluster does not depend on them: votes
 * decide who becomes master and when, the lease guarantees that there is only one.
 */
export type Observation =
  | { type: 'seen'; poll: SentinelPoll }
  /** How many sentinels find the master of this epoch down. `random`: a new random number in [0, 1). */
  | { type: 'opinions'; down: number; at: number; random: number }
  /** The term of this sentinel's candidacy; null: refused. */
  | { type: 'candidacy'; term: number | null; at: number }
  /** Votes for this sentinel; null: the term is over. */
  | { type: 'votes'; term: number; votes: number | null; at: number }

export type Effect =
  | { type: 'opinion'; epoch: number; down: boolean }
  | { type: 'stand'; claimed: number; epoch: number }
  | { type: 'vote'; term: number }
  /** `notice`: message for the user after the election. */
  | { type: 'elect'; proposal: Proposal; notice: Text }
  | { type: 'poll-again'; inMs: number }
  | { type: 'notify'; text: Text }

export interface SentinelConfig {
  sentinelId: string
  /**
   * How many sentinels the cluster should have. A majority is counted from this number, or from the number of
   * registered sentinels if that is higher.
   */
  configured: number
}

export interface SentinelMemory {
  watched: Watched | null
  view: SentinelView | null
  /** Epoch of the master that this sentinel has reported as down; null: none. */
  reportedDown: number | null
  /** This sentinel's last vote. It votes only once per term, even if the cluster state loses its data. */
  voted: { term: number; sentinelId: string }
  /** The newest candidate, and when it was first seen. */
  candidacy: { term: number; sentinelId: string; since: number } | null
  /** When this sentinel will become a candidate; null: it does not intend to. */
  runForElectionAt: number | null
  /** Highest term known. */
  highestTerm: number
}

export interface Decision {
  memory: SentinelMemory
  effects: Effect[]
}

/** Random delay before becoming a candidate, so that not all sentinels do so at once, ms. */
const JITTER_MS = 300
/** Pause between two polls while votes are collected, ms. */
const VOTE_POLL_MS = 100

export const NEW_SENTINEL: SentinelMemory = {
  watched: null,
  view: null,
  reportedDown: null,
  voted: { term: 0, sentinelId: '' },
  candidacy: null,
  runForElectionAt: null,
  highestTerm: 0,
}

export function majorityOf(configured: number, registered: number): number {
  return Math.floor(Math.max(configured, registered) / 2) + 1
}

export function step(memory: SentinelMemory, observation: Observation, config: SentinelConfig): Decision {
  switch (observation.type) {
    case 'seen':
      return afterPoll(memory, observation.poll)
    case 'opinions':
      return afterOpinions(memory, observation, config)
    case 'candidacy':
      return afterCandidacy(memory, observation, config)
    case 'votes':
      return afterVotes(memory, observation, config)
    default:
      return observation satisfies never
  }
}

function afterPoll(before: SentinelMemory, poll: SentinelPoll): Decision {
  if (isOutdated(poll)) return { memory: before, effects: [] }
  const seen = withPoll(before.watched, poll)
  const verdict = masterStateOf(seen, poll.view)
  const isDown = verdict !== 'up'
  const { epoch } = poll.view
  const memory = {
    ...withCandidacy(before, poll),
    watched: seen,
    view: poll.view,
    reportedDown: isDown ? epoch : null,
    runForElectionAt: isDown ? before.runForElectionAt : null,
  }
  const effects = noticesOf(before, poll, verdict)
  if (isDown) effects.push({ type: 'opinion', epoch, down: true })
  else if (before.reportedDown !== null) effects.push({ type: 'opinion', epoch: before.reportedDown, down: false })
  return { memory, effects }
}

/** Takes note of the current term and candidate. */
function withCandidacy(memory: SentinelMemory, { view: { term, candidate, epoch }, at }: SentinelPoll): SentinelMemory {
  const highestTerm = Math.max(memory.highestTerm, term)
  if (candidate === null || candidate.epoch !== epoch) return { ...memory, highestTerm, candidacy: null }
  const isKnown = memory.candidacy?.term === candidate.term && memory.candidacy.sentinelId === candidate.sentinelId
  return {
    ...memory,
    highestTerm,
    candidacy: isKnown ? memory.candidacy : { term: candidate.term, sentinelId: candidate.sentinelId, since: at },
  }
}

function noticesOf(before: SentinelMemory, poll: SentinelPoll, verdict: 'up' | 'down' | 'stuck'): Effect[] {
  const { epoch, master } = poll.view
  const notices: Effect[] = []
  if (before.watched !== null && hasPaused(before.watched, poll))
    notices.push({ type: 'notify', text: msg('sentinel.paused') })
  const name = master?.nodeId ?? before.watched?.master.nodeId ?? msg('sentinel.gone')
  if (verdict !== 'up' && before.reportedDown !== epoch)
    notices.push({
      type: 'notify',
      text: msg(verdict === 'stuck' ? 'sentinel.masterStuck' : 'sentinel.masterDown', { name }),
    })
  return notices
}

/** If a majority finds the master down, votes for the current candidate, or becomes one if there is none. */
function afterOpinions(
  memory: SentinelMemory,
  { down, at, random }: Extract<Observation, { type: 'opinions' }>,
  config: SentinelConfig,
): Decision {
  const { view, reportedDown, candidacy } = memory
  if (view === null || reportedDown !== view.epoch || isStale(memory, at)) return withoutEffects(memory)
  if (down < majorityOf(config.configured, view.registered) || view.election !== null)
    return withoutEffects({ ...memory, runForElectionAt: null })
  if (candidacy !== null && at - candidacy.since < SENTINEL_TIMES.candidacy)
    return voteFor({ ...memory, runForElectionAt: null }, candidacy)
  return becomeCandidate(memory, at, random)
}

/** Votes for a candidate, which may be this sentinel itself. The reply to a vote says how many votes there are. */
function voteFor(memory: SentinelMemory, { term, sentinelId }: { term: number; sentinelId: string }): Decision {
  const { voted } = memory
  const mayVote = term > voted.term || (term === voted.term && sentinelId === voted.sentinelId)
  const soon: Effect = { type: 'poll-again', inMs: VOTE_POLL_MS }
  return mayVote
    ? { memory: { ...memory, voted: { term, sentinelId } }, effects: [{ type: 'vote', term }, soon] }
    : { memory, effects: [soon] }
}

function becomeCandidate(memory: SentinelMemory, at: number, random: number): Decision {
  // If no node could be elected, wait for the lock to expire.
  if (successionOf(memory).deputies.length === 0) return withoutEffects({ ...memory, runForElectionAt: null })
  const runForElectionAt = memory.runForElectionAt ?? at + random * JITTER_MS
  if (at < runForElectionAt)
    return { memory: { ...memory, runForElectionAt }, effects: [{ type: 'poll-again', inMs: runForElectionAt - at }] }
  const claimed = Math.max(memory.highestTerm, memory.voted.term)
  return {
    memory: { ...memory, runForElectionAt: null },
    effects: [{ type: 'stand', claimed, epoch: memory.view?.epoch ?? 0 }],
  }
}

function afterCandidacy(
  memory: SentinelMemory,
  { term, at }: Extract<Observation, { type: 'candidacy' }>,
  { sentinelId }: SentinelConfig,
): Decision {
  if (term === null) return { memory, effects: [{ type: 'poll-again', inMs: VOTE_POLL_MS }] }
  const candidacy = { term, sentinelId, since: at }
  return voteFor({ ...memory, highestTerm: Math.max(memory.highestTerm, term), candidacy }, candidacy)
}

function afterVotes(
  memory: SentinelMemory,
  { term, votes, at }: Extract<Observation, { type: 'votes' }>,
  config: SentinelConfig,
): Decision {
  const { view, candidacy } = memory
  if (view === null || candidacy?.term !== term || candidacy.sentinelId !== config.sentinelId || isStale(memory, at))
    return withoutEffects(memory)
  if (votes === null || votes < majorityOf(config.configured, view.registered)) return withoutEffects(memory)
  const { sentinelId, configured } = config
  const next = successionOf(memory)
  if (next.deputies.length === 0) return withoutEffects(memory)
  const notice = msg('sentinel.elected', { name: next.deputies[0] ?? '', epoch: view.epoch, votes, term })
  return {
    memory,
    effects: [{ type: 'elect', proposal: { sentinelId, configured, term, epoch: view.epoch, ...next }, notice }],
  }
}

function successionOf({ watched: seen }: SentinelMemory): Succession {
  const nodes = seen === null ? [] : sightingsOf(seen.nodes, seen.polledAt)
  const others = nodes.filter(({ info }) => info.id !== seen?.master.nodeId)
  return seen !== null && mayOwnReleaseLead(others, null)
    ? succession(nodes, seen.master.nodeId)
    : { deputies: [], considered: [] }
}

/** Whether the last poll is too old to decide on. */
function isStale({ watched: seen }: SentinelMemory, at: number): boolean {
  return seen === null || at - seen.polledAt > OUTDATED_MS
}

function withoutEffects(memory: SentinelMemory): Decision {
  return { memory, effects: [] }
}

/** One poll of the cluster state. Times are of the sentinel's monotonic clock, ms. */
export interface SentinelPoll {
  view: SentinelView
  /** When the request was sent. If the reply shows no change, nothing had changed up to this time. */
  askedAt: number
  /** When the reply arrived. If it shows a change, that happened before this time. */
  at: number
  /** A number that rises as long as the master's control loop works; null: unknown. */
  progress: number | null
}

/** The master and the nodes as a sentinel last saw them, each with the time of its last change. */
export interface Watched {
  /** When the state was last requested. */
  polledAt: number
  master: WatchedMaster
  nodes: ReadonlyMap<string, SeenNode>
}

interface WatchedMaster {
  epoch: number
  /** The last known master of this epoch; null: none was seen. */
  nodeId: string | null
  renews: number
  since: number
  progress: number | null
  progressSince: number
}

/** How often a sentinel polls, ms. */
export const POLL_MS = 500
/** A sentinel that has not polled for this long does not know what has happened since, ms. */
const OUTDATED_MS = POLL_MS + OWN_PAUSE_MS
/**
 * A master whose lock is free counts as down this long after its last renewal, ms. A free lock proves that there is no
 * master, so this wait is shorter than `DOWN_MS`.
 */
const FREE_AFTER_MS = 1000
/** A master that renews its lock but makes no progress for this long is stuck, ms. */
const STUCK_AFTER_MS = 2 * DOWN_MS

/** Whether a poll is too old to use, because the reply took long or this process paused. */
function isOutdated(poll: SentinelPoll): boolean {
  return poll.at - poll.askedAt > OUTDATED_MS
}

/**
 * Whether so much time has passed since the last poll that every silence must be measured anew (as in Redis Sentinel's
 * TILT mode).
 */
function hasPaused(before: Watched, poll: SentinelPoll): boolean {
  return poll.askedAt - before.polledAt > OUTDATED_MS
}

/**
 * Records a poll. A node counts as silent from the last poll that showed a change. So if this sentinel was paused, the
 * other nodes do not look dead.
 */
function withPoll(before: Watched | null, poll: SentinelPoll): Watched {
  const known = before === null || hasPaused(before, poll) ? null : before
  return {
    polledAt: poll.askedAt,
    master: watchedMaster(before?.master ?? null, known !== null, poll),
    nodes: seenNodes(known?.nodes, poll.view.nodes, poll.at),
  }
}

function watchedMaster(
  before: WatchedMaster | null,
  steady: boolean,
  { view, at, progress }: SentinelPoll,
): WatchedMaster {
  const { epoch, master } = view
  const same = before?.epoch === epoch ? before : null
  // An expired lock is treated like a lock that is not renewed, so the master's silence keeps growing.
  const renews = master?.renews ?? same?.renews ?? 0
  return {
    epoch,
    nodeId: master?.nodeId ?? same?.nodeId ?? null,
    renews,
    since: steady && same?.renews === renews ? same.since : at,
    progress,
    progressSince: steady && same?.progress === progress ? same.progressSince : at,
  }
}

/** The state of the master as this sentinel sees it. A master whose lock has become free also counts as `down`. */
function masterStateOf({ master, polledAt }: Watched, view: SentinelView): 'up' | 'down' | 'stuck' {
  if (master.epoch === 0) return 'up' // a new cluster: the first master needs no election
  if (polledAt - master.since >= (view.master === null ? FREE_AFTER_MS : DOWN_MS)) return 'down'
  const isStuck = view.master !== null && master.progress !== null && polledAt - master.progressSince >= STUCK_AFTER_MS
  return isStuck ? 'stuck' : 'up'
}
