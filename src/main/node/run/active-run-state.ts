import type { Assignment, NodeInfo, Share, WorkReport } from '../../../shared/cluster/cluster.ts'
import { nameWithId } from '../../../shared/cluster/node-names.ts'
import { common, without } from '../../../shared/cluster/share.ts'
import { measure } from '../../../shared/cluster/split.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import { roundedRate } from '../../../shared/format.ts'
import type { AssignmentPhase, Run } from '../../../shared/results/run.ts'
import { newRun } from '../../../shared/results/views/run-view.ts'
import { texts, type Text, type Translatable } from '../../../shared/messages/message.ts'
import type { RunEvent } from '../../../shared/results/summary.ts'
import { namesEndlessCode } from '../../../shared/results/interruptions.ts'
import { seedOf } from '../../../shared/seed.ts'
import { positionAfterChange } from '../../../shared/task/load/profile-arrivals.ts'
import {
  cumulative,
  durationInMs,
  instantOf,
  profileDuration,
  rateAt,
  type LoadPlan,
  type LoadProfile,
} from '../../../shared/task/load/load.ts'
import { taskLoad } from '../../../shared/task/workload/task-load.ts'
import type { RequiredWorkers, Starter, Task } from '../../../shared/task/task.ts'
import {
  firstAssignment,
  isBefore,
  latestFromMs,
  latestShare,
  type ShareHolder,
  type Stamp,
} from '../shares/assignments.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { startOf } from '../../../shared/task/load/waiting-load.ts'

/**
 * Everything that a master knows about a run except the measurements. It is stored as plain JSON, so that the next
 * master can continue. Only `ActiveRun` changes it.
 */
export interface ActiveRunState {
  readonly run: Run
  readonly load: LoadPlan
  /** Revision of the task at the last command that was applied. */
  readonly orderNo: number
  /** The last rate that the user requested; null: as in the task. */
  readonly wantedRate: number | null
  readonly phase: Extract<AssignmentPhase, 'prepare' | 'run' | 'stop'>
  /** Cluster clock, ms. */
  readonly openedAt: number
  /** Cluster clock, ms; 0 until all nodes are ready. */
  readonly startAt: number
  /** When sending stops, ms of the run; null: at the end of the load profile. */
  readonly stopAtMs: number | null
  /** When the current master took over the run, ms of the run. */
  readonly masterSinceMs: number
  /** Set if a master has lost its lock before the run began. */
  readonly lostMasterBeforeStart?: true
  readonly participants: readonly Participant[]
  readonly requiredWorkers?: RequiredWorkers
  readonly starter?: Starter
  /** Why the master did not let the run begin. */
  readonly refusal?: { reason: string } & Translatable
  readonly command: PendingCommand | null
  /**
   * The last changes of the load profile. A node that receives one late has followed the previous profile until then.
   */
  readonly changes: readonly ProfileChange[]
  /** Number of nodes among which the first shares were divided. */
  readonly dividedAmong: number
  /** The most nodes that have had load at the same time (`replacements.ts`). */
  readonly places?: number
  /** Shares that nodes gave up and that no other node has taken yet. */
  readonly freed: readonly FreedShare[]
  /** Fraction of all arrivals that no node can execute, as last reported to the user. */
  readonly deficit: number
  /** Events of changes that are not in force yet. They move to `events` when the manifests are written. */
  readonly staged: readonly RunEvent[]
  /** Events that are not committed yet. */
  readonly events: readonly RunEvent[]
}

/** A node that takes part in a run, and what it executes. After a restart, the node is a new participant. */
export interface Participant extends ShareHolder {
  /** The node's id, followed by a number if the node was restarted during the run. Used in the run's counts. */
  readonly id: string
  readonly nodeId: string
  readonly boot: string
  readonly name: string
  /**
   * - `in`: executes its share.
   * - `joining`: gets ready while the run goes on.
   * - `leaving`: gives up its share, finishes its open iterations and sends its last samples.
   * - `out`: no longer takes part; nothing is expected from it.
   */
  readonly status: 'in' | 'joining' | 'leaving' | 'out'
  readonly shareAssignments: ShareHolder['shareAssignments']
  /** The share that it prepares for while it is joining. */
  readonly plannedShare: Share
  /** The share that it had when it left or was lost. The node that replaces it gets these arrivals, if possible. */
  readonly vacated?: Share | undefined
  /** Set once it has returned to the run after it was drained. */
  readonly returned?: Assignment['returned']
  /** When it was asked to get ready, cluster clock, ms. */
  readonly invitedAt: number
  /**
   * The fraction of all arrivals that the node should get, even if other nodes must give some up. If null, it gets only
   * shares that no node has.
   */
  readonly goal: number | null
  /** Its first arrivals are due at this instant of the run, ms. */
  readonly fromMs: number
  /** The node's last report on the run. */
  readonly report: WorkReport | null
  /** The lanes that it has used, see `Sample.lanes`. */
  readonly lanes?: string[]
  /** The elapsed time of the run in the node's last heartbeat, ms; null if unknown. */
  readonly lastHeartbeatMs: number | null
  /**
   * A node that learns late of a lower rate runs ahead of the plan. This is the furthest position in the current
   * profile that it may have reached (`arrivals.ts`).
   */
  readonly sentAhead: number
  /**
   * The progress of its virtual users, including those that have moved to other nodes. It is missing if they have no
   * fixed number of iterations.
   */
  readonly progress?: UserProgress[]
  /** The progress of the virtual users in its newest share, at the time that share was assigned. */
  readonly assignedProgress?: UserProgress[]
  /** Number of its last sample that was counted; 0: none. */
  readonly countedSamples: number
  /** `countedSamples` when it last reported that Redis is full. */
  readonly heldAfterSample?: number
  /** Whether its final sample was counted. */
  readonly hasFinalSample: boolean
  /** Whether its final sample says that a user stopped the node directly. */
  readonly stoppedDirectly?: boolean
  /** When the node was declared lost, ms of the run; null if it never was, or has come back. */
  readonly lostAtMs: number | null
  /** Whether its process has ended, so that it cannot come back. */
  readonly isGone: boolean
}

/** The user's last command, until all nodes have carried it out. */
export interface PendingCommand {
  readonly kind: 'start' | 'rate' | 'stop'
  readonly toRate?: number
  readonly toUsers?: number
  /** Revision of the manifests that contain it; null: not written yet. */
  readonly revision: number | null
}

export interface ProfileChange {
  /** When the new load profile takes effect, ms of the run. */
  readonly atMs: number
  readonly before: LoadProfile
  /** The first manifests that contained it; null: not written yet. */
  readonly writtenIn: Stamp | null
}

export interface FreedShare {
  /** Name of the node that gave it up. */
  readonly node: string
  readonly share: Share
  /** ms of the run. */
  readonly atMs: number
}

/** When nodes take over a share, the event names at most this many of them. */
const MAX_NAMED_NODES = 3
/** How long a finished run waits for the samples of a node that was given up, ms. */
const WAIT_FOR_LOST_NODE_MS = 10_000

/** `ActiveRunState` with writable fields, for the code that builds or changes a state. */
export type WritableRunState = Writable<Omit<ActiveRunState, 'participants'>> & {
  participants: Writable<Participant>[]
}
type Writable<T> = { -readonly [K in keyof T]: T[K] }

/** A run that no node takes part in yet. Throws AppError `bad-input` for a load without an end. */
export function openedRun(task: Task, runId: string, now: number, wall: number = Date.now()): ActiveRunState {
  const { load, endsWith } = taskLoad(task.spec)
  return {
    run: newRun(task, runId, wall),
    load,
    orderNo: task.revision,
    wantedRate: null,
    phase: 'prepare',
    openedAt: now,
    startAt: 0,
    stopAtMs: null,
    masterSinceMs: 0,
    participants: [],
    command: { kind: 'start', revision: null },
    changes: [],
    dividedAmong: 0,
    freed: [],
    deficit: 0,
    staged: [],
    events:
      endsWith === null
        ? []
        : [{ atMs: 0, kind: 'rows-limited', detail: { data: endsWith.name, rows: endsWith.rows } }],
  }
}

export type NewNode = Pick<NodeInfo, 'id' | 'boot' | 'name'>

/** Creates an event. Its reason is stored as English text in `detail`, and as a message that can be translated. */
export function runEvent(atMs: number, kind: RunEvent['kind'], detail: RunEvent['detail'], reason?: Text): RunEvent {
  const { messages, ...shown } = texts({ reason })
  return { atMs, kind, detail: { ...detail, ...shown }, ...(messages === undefined ? {} : { messages }) }
}

/** The event of a scenario that no longer waits for others. */
export function startEvent({ run, load }: ActiveRunState): RunEvent {
  const delayMs = durationInMs(run.spec.load.startAfter)
  return runEvent(startOf(load) - delayMs, 'scenario-started', delayMs > 0 ? { delayMs } : {})
}

/** The command for a change of the load. @param event see `changeEvent`. */
export function commandOf(event: RunEvent | null): PendingCommand {
  const target = event && { [event.kind === 'users-changed' ? 'toUsers' : 'toRate']: event.detail['to'] }
  return { kind: 'rate', ...target, revision: null }
}

/**
 * Whether the change that a task requests is applied. It is compared as well as the command's number, because a task
 * store restored from an older copy uses numbers again.
 */
export function hasApplied({ orderNo, wantedRate, load }: ActiveRunState, task: Task): boolean {
  const change = task.wantedLoads?.['']?.change
  if (orderNo < task.revision) return false
  return change === undefined || task.wantedRate !== null
    ? wantedRate === task.wantedRate
    : isSame({ ...load.change, atMs: 0 }, { ...change, atMs: 0 })
}

/** A participant that executes a share from the start. */
export function participantOf({ id, boot, name }: NewNode, share: Share, invitedAt: number): Participant {
  return {
    id,
    nodeId: id,
    boot,
    name,
    status: 'in',
    shareAssignments: firstAssignment(share),
    plannedShare: share,
    invitedAt,
    goal: null,
    fromMs: 0,
    report: null,
    lastHeartbeatMs: null,
    sentAhead: 0,
    countedSamples: 0,
    hasFinalSample: false,
    lostAtMs: null,
    isGone: false,
  }
}

/** A participant that joins after the run has begun. */
export function joiningParticipantOf(
  { participants }: Pick<ActiveRunState, 'participants'>,
  node: NewNode,
  plannedShare: Share,
  goal: number | null,
  invitedAt: number,
): Participant {
  const former = participants.filter(({ nodeId }) => nodeId === node.id).length
  const isNameTaken = participants.some(
    ({ nodeId, name }) => nodeId !== node.id && [node.name, nameWithId({ id: nodeId, name: node.name })].includes(name),
  )
  const shown = isNameTaken ? nameWithId(node) : node.name
  const [id, name] = former === 0 ? [node.id, shown] : [`${node.id}.${former + 1}`, `${shown} (${former + 1})`]
  return {
    ...participantOf(node, [], invitedAt),
    id,
    name,
    status: 'joining',
    shareAssignments: [],
    plannedShare,
    goal,
  }
}

/** Time since the start of the run, whole ms; 0 before the start. */
export function elapsedOf({ startAt }: Pick<ActiveRunState, 'startAt'>, now: number): number {
  return startAt === 0 ? 0 : Math.max(0, Math.round(now - startAt))
}

export function hasBegun({ startAt }: Pick<ActiveRunState, 'startAt'>): boolean {
  return startAt !== 0
}

/** Whether a user's stop has reached a node without the master, as with `stop --all`. */
export function wasStoppedDirectly({ participants }: ActiveRunState): boolean {
  return participants.some(({ stoppedDirectly }) => stoppedDirectly === true)
}

/** Converts a fraction of all arrivals to the current rate per second. */
export function perSecond({ load, startAt }: ActiveRunState, fraction: number, now: number): number {
  return load.model === 'closed' ? 0 : roundedRate(fraction * rateAt(load.profile, elapsedOf({ startAt }, now)))
}

/** When the last planned move of a share takes place, ms of the run; 0: none is planned. */
export function movingUntil({ participants }: ActiveRunState, nowMs: number): number {
  return Math.max(0, ...participants.map(latestFromMs).filter((fromMs) => fromMs > nowMs))
}

/** Participants that execute the run now. */
export function activeParticipants({ participants }: ActiveRunState): Participant[] {
  return participants.filter(({ status }) => status === 'in' || status === 'leaving')
}

/** Fraction of all arrivals that a node executes, 0 … 1. */
export function fractionOf(participant: Participant): number {
  return participant.status === 'in' || participant.status === 'leaving' ? measure(latestShare(participant)) : 0
}

export function isReady({ report }: Participant): boolean {
  return report?.phase === 'armed'
}

/** Whether the node is getting ready, and may take as long as it needs; see `WorkReport.initialUsers`. */
export function isPreparing({ report }: Participant): boolean {
  return report?.phase === 'prepare' && report.initialUsers !== undefined && !hasProblem(report)
}

/** Whether the node is receiving or checking large files; see `WorkReport.files`. */
export function awaitsFiles(participant: Participant): boolean {
  return isPreparing(participant) && participant.report?.files !== undefined
}

/** Whether the node cannot execute the run. */
export function hasProblem(report: WorkReport | null): boolean {
  return report?.problem !== undefined
}

/** The first node on which code has not returned while it sent load. */
export function inEndlessCode(state: ActiveRunState): Participant | undefined {
  if (!hasBegun(state)) return undefined
  return state.participants.find(
    ({ report, shareAssignments }) => shareAssignments.length > 0 && namesEndlessCode(report?.problem ?? {}, 'message'),
  )
}

/** Whether the node's next samples are, or were, kept back by a full Redis. */
export function isDelayedByRedis({ heldAfterSample, countedSamples, hasFinalSample }: Participant): boolean {
  return heldAfterSample === countedSamples && !hasFinalSample
}

/** Whether a report contains anything new. */
export function hasChanged(
  { report: known }: Participant,
  { epoch, revision, phase, isRedisFull, lane, problem, initialUsers, files }: WorkReport,
): boolean {
  return (
    known === null ||
    known.epoch !== epoch ||
    known.revision !== revision ||
    known.phase !== phase ||
    known.isRedisFull !== isRedisFull ||
    (phase === 'prepare' && JSON.stringify(known.initialUsers) !== JSON.stringify(initialUsers)) ||
    known.files?.received !== files?.received ||
    known.files?.bytes !== files?.bytes ||
    (known.lane === undefined) !== (lane === undefined) ||
    known.problem?.message !== problem?.message
  )
}

/** Whether a node that was given up is alive and has acknowledged that it has no share. */
export function isBack(
  { status, lostAtMs, hasFinalSample, shareAssignments }: Participant,
  report: WorkReport,
): boolean {
  const writtenIn = shareAssignments.at(-1)?.writtenIn ?? null
  return (
    status === 'out' &&
    lostAtMs !== null &&
    !hasFinalSample &&
    !hasProblem(report) &&
    report.phase !== 'stop' &&
    writtenIn !== null &&
    !isBefore(report, writtenIn)
  )
}

/** Whether a node that executed load and was recently given up may still be alive. */
export function mayReturn(
  { status, hasFinalSample, isGone, lostAtMs, report, shareAssignments }: Participant,
  elapsedMs: number,
): boolean {
  return (
    status === 'out' &&
    !hasFinalSample &&
    !isGone &&
    lostAtMs !== null &&
    shareAssignments.length > 0 &&
    !hasProblem(report) &&
    elapsedMs - lostAtMs < WAIT_FOR_LOST_NODE_MS
  )
}

/**
 * Whether the master stopped waiting for a node that was slow or silent while it joined. Such a node keeps preparing, so
 * that it can join later if the other nodes cannot send all of the load.
 */
export function mayJoinLater({ status, lostAtMs, shareAssignments, report }: Participant): boolean {
  return status === 'out' && lostAtMs !== null && shareAssignments.length === 0 && !hasProblem(report)
}

/** Whether a drained node has handed over its share and delivered all its samples. */
export function hasLeft(participant: Participant): boolean {
  const { status, lostAtMs, hasFinalSample, shareAssignments } = participant
  return (
    status === 'out' &&
    lostAtMs === null &&
    (hasFinalSample || hasSentAllSamples(participant)) &&
    shareAssignments.every(({ share }) => share.length === 0)
  )
}

/** The fields of a participant that has left, when it joins again. The numbering of its samples continues. */
export function asReturning(returned: NonNullable<Assignment['returned']>): Partial<Participant> {
  return { status: 'joining', returned, hasFinalSample: false, report: null, shareAssignments: [] }
}

/** Whether no more samples are expected from this participant. */
export function isDone(state: ActiveRunState, participant: Participant): boolean {
  if (participant.hasFinalSample || participant.status === 'out' || participant.status === 'joining') return true
  return (
    participant.report?.phase === 'stop' &&
    (participant.report.problem !== undefined || !hasBegun(state) || hasSentAllSamples(participant))
  )
}

/**
 * Whether all samples have arrived from a node that sends no final sample. A node sends none if it is stopped before it
 * begins, or while it restarts after a sleep.
 */
export function hasSentAllSamples({ report, countedSamples }: Participant): boolean {
  return report?.phase === 'stop' && report.samples !== undefined && countedSamples >= report.samples
}

/** Whether all nodes were lost before the start, and none reported a problem. Other nodes may still start the run. */
export function awaitsNodes(state: ActiveRunState): boolean {
  return (
    !hasBegun(state) &&
    state.phase === 'prepare' &&
    state.participants.every(({ status, report }) => status === 'out' && report?.problem === undefined)
  )
}

/**
 * Whether a node that was given up may still follow an older manifest, because the previous master could not write the
 * new one.
 */
export function mayFollowOldManifest({ status, hasFinalSample, shareAssignments }: Participant): boolean {
  return status === 'out' && !hasFinalSample && shareAssignments.at(-1)?.confirmedMs === null
}

/** Participants that may still be sending load. */
export function executingParticipants(state: ActiveRunState): Participant[] {
  if (!hasBegun(state)) return []
  return state.participants.filter(
    (participant) =>
      ((participant.status === 'in' || participant.status === 'leaving') && !isDone(state, participant)) ||
      mayFollowOldManifest(participant),
  )
}

/**
 * Returns the time of the run until which a node's share must not be given to other nodes, ms. It is never after the
 * end of the load profile.
 *
 * A node that learns late of a lower rate has run ahead of the plan. Another node that took over its share at once
 * would repeat these iterations.
 * @param sentMs the node has sent nothing after this time.
 */
export function aheadUntil(state: ActiveRunState, participant: Participant, nowMs: number, sentMs = nowMs): number {
  const { load } = state
  if (load.model === 'closed') return nowMs
  const executed = executedBy(state, participant, sentMs, load.profile)
  return Math.max(nowMs, Math.min(instantOf(load.profile, executed), profileDuration(load.profile)))
}

/**
 * Returns the value of {@link Participant.sentAhead} for the node's next report. Any report may be the first with a new
 * load profile: if the reply to a commit is lost, the master does not know which manifests contain that profile.
 * @param sentMs the instant until which the node may have followed the previous profile.
 */
export function executedAhead(state: ActiveRunState, participant: Participant, sentMs: number): number {
  if (state.load.model === 'closed' || participant.shareAssignments.length === 0) return participant.sentAhead
  return executedBy(state, participant, sentMs, state.load.profile)
}

/** Returns the position in `profile` that a node has reached by this time if it missed all unconfirmed changes of rate. */
function executedBy(state: ActiveRunState, participant: Participant, sentMs: number, profile: LoadProfile): number {
  const positions = state.changes
    .filter((change) => sentMs > change.atMs && !isReceived(change, participant.report))
    .map(({ before }) => positionAfterChange(cumulative(before, sentMs), before, profile, seedOf(state.run.id)))
  return Math.max(participant.sentAhead, ...positions)
}

function isReceived({ writtenIn }: ProfileChange, report: Stamp | null): boolean {
  return writtenIn !== null && report !== null && !isBefore(report, writtenIn)
}

/**
 * Finds the nodes in `gained` that took over parts of a freed share. Returns what is left of the share, and an event
 * that names these nodes. The event is null if no node took any of it.
 */
export function handedOver(
  freed: FreedShare,
  gained: readonly { name: string; share: Share }[],
  nowMs: number,
): { left: FreedShare; event: RunEvent | null } {
  const receivers = gained
    .map(({ name, share }) => ({ name, share: common(share, freed.share) }))
    .filter(({ share }) => share.length > 0)
  if (receivers.length === 0) return { left: freed, event: null }
  const more = receivers.length - MAX_NAMED_NODES
  const names = [...receivers.slice(0, MAX_NAMED_NODES).map(({ name }) => name), ...(more > 0 ? [`+${more}`] : [])]
  const share = receivers.reduce((sum, receiver) => sum + measure(receiver.share), 0)
  return {
    left: { ...freed, share: receivers.reduce((left, receiver) => without(left, receiver.share), freed.share) },
    // The event never comes before the release of the share, even if the clock was corrected in between.
    event: {
      atMs: Math.max(nowMs, freed.atMs),
      kind: 'shares-moved',
      detail: { node: freed.node, share, to: names.join(', ') },
    },
  }
}
