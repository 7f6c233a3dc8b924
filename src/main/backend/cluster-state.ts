import type { MessageData, Text, Translatable } from '../../shared/messages/message.ts'
import type { Intent, Lease, Manifest, NodeInfo, ReportBatch } from '../../shared/cluster/cluster.ts'
import type { GivenTurns, TurnRequest } from '../../shared/cluster/limit-turns.ts'
import type { Run, RunView } from '../../shared/results/run.ts'
import type { Sample } from '../../shared/results/sample.ts'
import type { Point, RunEvent, Summary } from '../../shared/results/summary.ts'
import type { SavedState } from '../../shared/changes/edition.ts'

/**
 * The state that nodes share, with atomic operations on it. The memory adapter implements each operation as a plain
 * function, the Redis adapter as a Lua script. The same contract tests run on both.
 *
 * Guarantees: each epoch has one master, and epochs only rise. A write with an outdated lease changes nothing. Each
 * sample is accepted once and in order. All manifests are replaced together. Notifications are not guaranteed to
 * arrive, so polling is needed as well.
 */
export interface ClusterState {
  /** Sends the state of this node. The reply contains all of its current instructions. */
  heartbeat(info: NodeInfo, applied: Applied): Promise<HeartbeatReply>
  /**
   * Claims a node id for this process, before its first heartbeat. Returns null if the id is granted, and otherwise the
   * process that used it last. If that process has ended, call again and pass it as `former`. If several callers do so,
   * only one gets the id.
   */
  claim(nodeId: string, boot: string, former: Pick<Occupant, 'boot' | 'beat'> | null): Promise<Occupant | null>
  /** Removes this boot of the node. Its share is free at once. */
  leave(nodeId: string, boot: string): Promise<void>
  /** @param urgency `urgent`: fails instead of waiting for a store that pauses. */
  nodes(urgency?: 'urgent'): Promise<NodeInfo[]>
  /** A single node; null if it is not listed. */
  node(id: string): Promise<NodeInfo | null>
  /** The nodes, and whether they are still connected. */
  members(): Promise<Member[]>

  /**
   * Becomes master if there is none. After an election, only the elected nodes may do so, one after the other.
   * @param claimed the highest epoch known to the caller.
   * @param stale a lease that the caller has not seen renewed for twice its duration. If it is still unchanged, it is
   *   taken over. Such a lease exists after the cluster's clock was set back.
   */
  acquire(nodeId: string, claimed: number, token: string, stale?: StaleLease): Promise<Acquired | NotAcquired>
  renew(lease: Lease): Promise<Guarded>
  /** Gives up the mastership, if this lease still holds it. */
  release(lease: Lease): Promise<void>
  master(urgency?: 'urgent'): Promise<Lease | null>

  /** Reads everything that the master needs, in one step. */
  poll(lease: Lease, cursor: string): Promise<Guarded<Poll>>
  /** New commands of users. Each is returned once, here or by {@link poll}. */
  intents(lease: Lease): Promise<Guarded<Intent[]>>
  /** Replaces all manifests under a new revision, unless another master has written meanwhile. */
  commit(lease: Lease, commit: Commit): Promise<Guarded<'done' | 'conflict' | { alive: string }>>

  /** Accepts samples in order. Returns the last number accepted; the sender continues after it. */
  report(batch: ReportBatch): Promise<{ accepted: number }>
  /** Writes the counts and the read position together, so that the next master continues exactly there. */
  commitAggregate(lease: Lease, aggregate: AggregateCommit): Promise<Guarded<'done' | 'conflict'>>
  /** The last committed view of each run that is active or has just ended. It is the same object until the next commit. */
  views(): Promise<RunView[]>
  /**
   * Reads a run that is active or has just ended: all its events, and at most `limit` points (default: all) after
   * `afterMs`. Returns null for an unknown run.
   */
  live(runId: string, afterMs: number, limit?: number): Promise<LiveRun | null>
  /** The saved `RunState` of a run, with those of its scenarios, whichever release has written it. Null if there is none. */
  savedState(run: Pick<Run, 'id' | 'spec'>): Promise<string | null>
  /** Deletes the samples and counts of a finished run. */
  forget(runId: string): Promise<void>

  /** Gives a node the next turns of a rate limit. No turn is given twice. */
  takeTurns(request: TurnRequest): Promise<GivenTurns>

  /** Sends a user's command to the master. */
  request(intent: Intent): Promise<void>
  /** Stops a task without a master: every heartbeat returns the record, and workers follow it directly. */
  stop(record: StopRecord): Promise<void>

  /** The state that sentinels share. */
  readonly sentinels: SentinelState
  /** The state of jobs other than load tests. */
  readonly jobs: JobState

  /**
   * Calls the listener when something under this topic has changed. It gets no data. Returns the function that
   * unsubscribes.
   */
  watch(topic: Topic, listener: () => void): () => void
  close(): Promise<void>
}

/**
 * Each topic announces changes to one part of the state:
 * - `work`: manifests
 * - `intents`: the task store or users' commands
 * - `results`: samples
 * - `live`: views of runs
 * - `nodes`: the nodes or the master
 * - `master`: only the master
 */
export type Topic = 'work' | 'intents' | 'results' | 'live' | 'nodes' | 'master'

export interface Member {
  info: NodeInfo
  /** False: the connection of this boot is closed. Null: unknown. */
  connected: boolean | null
}

/** The process that last used the id of a node. */
export interface Occupant {
  boot: string
  /** Number of its last heartbeat; 0: it has claimed the id and sent none yet. */
  beat: number
  /** Time since that heartbeat or claim, by the cluster's clock, ms. */
  silentMs: number
  /** See {@link Member.connected}. */
  connected: boolean | null
}

export interface Applied {
  epoch: number
  revision: number
}

export interface HeartbeatReply {
  /** Cluster clock, ms since the epoch. */
  now: number
  /** Random id of this data set. If it changes, the cluster state has lost its data. */
  incarnation: string
  master: { nodeId: string; epoch: number; renews: number } | null
  /** Set if the master has another release than this process, or has seen a node with another one. */
  isMixed?: true
  /** The last epoch; 0: there was no master yet, or the data is lost. */
  epoch: number
  /** The newest manifest of this node, if the node has not applied it yet. */
  manifest: Manifest | null
  /**
   * Whether the node has applied its newest manifest. If this is false and `manifest` is null, there is nothing for
   * this node to do.
   */
  confirmed: boolean
  stops: StopRecord[]
  /** Last accepted sample number of this boot, per run. */
  accepted: Record<string, number>
  /**
   * Number of this boot's previous heartbeat; 0 if there was none or the data is lost. Null while there is a master,
   * because only candidates for master need it.
   */
  heardBefore: number | null
  /** The last heartbeat under this node's id if it came from another boot; null otherwise. */
  other?: LastHeartbeat | null
  /** The result of an election, until an elected node is master. */
  election: Election | null
  /** Number of living sentinels. If there are none, nodes choose a master among themselves. */
  sentinels: number
}

export interface StopRecord {
  taskId: string
  /** Applies to assignments with a lower order number. */
  orderNo: number
}

export type StaleLease = Pick<Lease, 'epoch' | 'renews'>

export interface Acquired {
  acquired: true
  lease: Lease
  snapshot: Snapshot
}

export interface NotAcquired {
  acquired: false
  holder: Lease | null
}

/** Everything that a new master needs to continue. */
export interface Snapshot {
  /** The previous epoch; 0 if there was none, or if the data is lost. */
  epoch: number
  revision: number
  manifests: Manifest[]
  aggregates: { runId: string; revision: number; cursor: string; state: string }[]
  /** Runs that have ended and are left out of `aggregates`, each with the time since its last commit, ms. */
  ended?: { runId: string; agoMs: number }[]
  /** Runs that a master of another release has left unfinished. They are not in `aggregates`. */
  foreign?: { runId: string; revision: number }[]
  /** The last manifests are those of a release without encryption, whose master could not see our tasks. */
  wasLedBlindly?: boolean
  /** The last heartbeat of each node. */
  heard: LastHeartbeat[]
}

/** A node's last heartbeat. */
export interface LastHeartbeat {
  nodeId: string
  boot: string
  beat: number
  /** When it arrived, cluster clock, ms. */
  at: number
}

export interface Poll {
  now: number
  revision: number
  nodes: NodeInfo[]
  intents: Intent[]
  /** The next samples after the cursor, in the order in which they were accepted. A backlog comes in pieces. */
  results: {
    runId: string
    nodeId: string
    boot: string
    seq: number
    sample: Sample
    gapBefore: boolean
    /** Cluster clock, ms. */
    acceptedAt: number
  }[]
  /** The runs that have more samples than were returned. The scenarios of a run are returned up to the same instant. */
  behind: string[]
  cursor: string
}

export interface Commit {
  expectRevision: number
  /** Must be new for every attempt, even if it is unknown whether the last one succeeded. */
  revision: number
  manifests: Manifest[]
  /** Lost nodes to remove. Each must still have this boot and heartbeat number, otherwise nothing is written. */
  removed: { nodeId: string; boot: string; beat: number }[]
}

export interface AggregateCommit {
  runId: string
  /** Revision of the previous aggregate; 0: none. */
  expectRevision: number
  /**
   * Identifies the attempt, so it must be new each time, even if it is unknown whether the last attempt succeeded. The
   * cursor cannot serve as this id, because it may not have moved.
   */
  revision: number
  cursor: string
  /** The master's state of the run; not interpreted here. The next master gets it as text. */
  state: SavedState
  /** The seconds that were closed since the last commit. */
  points: Point[]
  events: RunEvent[]
  /** What all screens of the cluster show of the run. */
  view: RunView
  /** The result without its points. Set only in the last commit of a run. */
  summary: Summary | null
}

export interface LiveRun {
  points: Point[]
  events: RunEvent[]
  view: RunView
  summary: Summary | null
}

/** The result of an operation that needs the master's lease; `fenced` if that lease is no longer valid. */
export type Guarded<T = 'done'> =
  | { ok: true; value: T }
  | { ok: false; fenced: { epoch: number; nodeId: string } | null }

/** Shows a message to the user. `bad`: needs attention. It replaces an earlier message with the same `id`. */
export type Notify = (text: Text, level?: 'info' | 'warn' | 'bad', id?: string) => void

/**
 * The state that sentinels share: opinions on the master, candidates, votes, and elected nodes. Each operation is
 * atomic. Sentinels only decide who becomes master and when. The lease guarantees that there is one master per epoch,
 * so the safety of the cluster does not depend on this state.
 *
 * Guarantees: each sentinel has one vote per term, and one sentinel wins a term. An election can only remove the master
 * of the epoch that the sentinels voted on.
 */
export interface SentinelState {
  /** Registers this sentinel as alive, and returns everything on which it bases its decisions. */
  watch(sentinelId: string): Promise<SentinelView>
  /**
   * Records for 3 s whether this sentinel considers the master of this epoch down. Returns how many sentinels currently
   * consider it down.
   */
  opinion(sentinelId: string, epoch: number, down: boolean): Promise<{ down: number }>
  /**
   * Makes this sentinel the candidate of a new term, and counts its own vote. Returns null if there has been another
   * master since `epoch`, if nodes are already elected, or if the current candidacy began less than 1.5 s ago.
   * @param claimed the highest term known to the caller.
   */
  stand(sentinelId: string, claimed: number, epoch: number): Promise<{ term: number } | null>
  /**
   * Votes for the candidate of this term. A second vote changes nothing. Returns the number of votes, or null if the
   * term is over.
   */
  vote(sentinelId: string, term: number): Promise<number | null>
  /**
   * Elects nodes that may become master, if the candidate has a majority of all sentinels. The master of the proposal's
   * epoch loses its lease.
   */
  elect(proposal: Proposal): Promise<'done' | 'refused'>
  /** The master names its successors itself and gives up the lock, in one step. */
  handover(lease: Lease, deputies: string[], considered: Considered[], reason?: Text): Promise<Guarded>
  /** The last elections and handovers, newest first. */
  elections(): Promise<ElectionRecord[]>
}

/**
 * The nodes that may become master now. Each gets its turn 2 s after the one before. The election ends when one of them
 * is master, or after 8 s.
 */
export interface Election {
  deputies: string[]
  /** Cluster clock, ms since the epoch. */
  at: number
  /** The epoch that this election ended. */
  epoch: number
  term: number
}

export interface SentinelView {
  /** Cluster clock, ms since the epoch. */
  now: number
  /** The last epoch. */
  epoch: number
  master: { nodeId: string; epoch: number; renews: number } | null
  nodes: NodeInfo[]
  /** Sentinels seen within 10 minutes. The majority is counted from these. */
  registered: number
  /** Sentinels seen within 5 s. */
  alive: number
  /** How many sentinels find the master of this epoch down. */
  down: number
  term: number
  candidate: { sentinelId: string; term: number; epoch: number } | null
  election: Election | null
}

/** Why a node was chosen or passed over, for display. */
export interface Considered {
  nodeId: string
  /** Its name at that time; the node may no longer exist. */
  name?: string
  chosen: boolean
  why: string
  /** The same as `why`, for translation. */
  said?: MessageData[]
}

export interface Proposal {
  sentinelId: string
  term: number
  epoch: number
  /** Best first. */
  deputies: string[]
  /**
   * How many sentinels the cluster should have. A majority is counted from this number, or from the number of
   * registered sentinels if that is higher.
   */
  configured: number
  considered: Considered[]
}

export interface ElectionRecord extends Translatable {
  /** Cluster clock, ms since the epoch. */
  at: number
  kind: 'election' | 'handover'
  /** The sentinel that won the election, or the master that handed over. */
  by: string
  epoch: number
  term: number
  deputies: string[]
  considered: Considered[]
  /** The user's reason for a handover. */
  reason?: string
}

/** An election record explains the ranking of at most this many nodes. With a thousand it would be too big. */
export const KEPT_CONSIDERED = 50
/** How many elections are kept. */
export const KEPT_ELECTIONS = 100

/**
 * The state of jobs other than load tests, as atomic operations. A job consists of pieces that any node can do. The
 * manifests say which node does which.
 *
 * Guarantees: a job exists until it is deleted, also when the master changes. Only the first outcome of a piece counts.
 * The result of the job is written once, by the master. A piece may be done more than once, for example after its node
 * was lost.
 */
export interface JobState {
  /** Adds a job and notifies the master. False if there is already a job with this id, which is kept. */
  submit(job: Job): Promise<boolean>
  /** The progress of all jobs, finished ones included. */
  all(): Promise<JobStanding[]>
  /** The job as submitted; null if it does not exist. */
  job(jobId: string): Promise<Job | null>
  /** Stores the outcome of a piece. False if there is already one, or the job is finished or deleted. */
  deliver(jobId: string, piece: number, outcome: PieceOutcome): Promise<boolean>
  /** The pieces of an unfinished job that are done. */
  delivered(jobId: string): Promise<number[]>
  /** The outcomes of the pieces that are done, by piece number. */
  outcomes(jobId: string): Promise<Map<number, PieceOutcome>>
  /** Stores the result and ends the job. The outcomes of its pieces are deleted. */
  finish(lease: Lease, jobId: string, result: unknown): Promise<Guarded<'done' | 'over'>>
  /** Null until the job is finished. */
  result(jobId: string): Promise<{ value: unknown } | null>
  /** Deletes the job. Nodes stop working on it with their next manifest. */
  forget(jobId: string): Promise<void>
}

export interface Job {
  id: string
  /** Selects the registered drivers that run the job. */
  kind: string
  /** How many pieces the job has; they are numbered from 0. */
  pieces: number
  /** Any JSON that the drivers need. */
  payload: unknown
}

export interface JobStanding extends Pick<Job, 'id' | 'kind' | 'pieces'> {
  /** Number of pieces done. */
  done: number
  finished: boolean
}

/** A failed piece has an outcome too. The master driver decides what that means for the job. */
export type PieceOutcome = { ok: true; value: unknown } | ({ ok: false; why: string } & Translatable)

/** Lets a long-running process wait for its Redis, without limit unless `until` is aborted. */
export interface Patience {
  until: AbortSignal
  /** Receives a message with the reason for the wait, and another when it is over. */
  notify: Notify
}
