import { NO_NODE_MS } from '../../../shared/cluster/timings.ts'
import { texts, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Assignment, Share, WorkReport } from '../../../shared/cluster/cluster.ts'
import { isSame, without } from '../../../shared/cluster/share.ts'
import {
  isCounted,
  mergeProgress,
  progressOf,
  progressAfterLoss,
  reportsProgress,
  usersOfShare,
} from '../../../shared/cluster/user-progress.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import { endedRun } from '../../../shared/results/views/run-view.ts'
import type { RunEvent, Summary } from '../../../shared/results/summary.ts'
import { QUIET_MS, TIMINGS } from '../../../shared/cluster/timings.ts'
import { durationInMs, peakFrom, plannedUserCount, type OpenLoad } from '../../../shared/task/load/load.ts'
import { withOldPiecesMerged } from '../../../shared/task/load/merged-profile.ts'
import { positionAfterChange, withEarlierTotal } from '../../../shared/task/load/profile-arrivals.ts'
import { seedOf } from '../../../shared/seed.ts'
import { sendingEndMs } from '../../../shared/task/load/run-rates.ts'
import { hasCode } from '../../../shared/task/code.ts'
import { longestIterationMs } from '../../../shared/task/steps/steps.ts'
import { AFTER_LAST_MS, graceOf } from '../common/run-times.ts'
import {
  asAcknowledged,
  asGivenUp,
  asWritten,
  firstAssignment,
  formerShare,
  latestFromMs,
  latestShare,
  mayExecute,
  withoutPast,
  withShare,
  type Stamp,
} from '../shares/assignments.ts'
import type { ShareChange } from '../shares/sharing.ts'
import {
  activeParticipants,
  aheadUntil,
  asReturning,
  awaitsNodes,
  commandOf,
  elapsedOf,
  executedAhead,
  fractionOf,
  handedOver,
  hasBegun,
  hasLeft,
  hasProblem,
  isBack,
  isDone,
  isDelayedByRedis,
  isPreparing,
  hasChanged,
  joiningParticipantOf,
  mayFollowOldManifest,
  mayJoinLater,
  mayReturn,
  perSecond,
  type ActiveRunState,
  type WritableRunState,
  type NewNode,
  type Participant,
  type PendingCommand,
  runEvent,
  startEvent,
} from './active-run-state.ts'
import { leavesGap } from './departures.ts'
import { outcomeOfRun, type Outcome } from './end-report.ts'
import { needsHome } from './home-node.ts'
import { LastSamples, OVERDUE_MS, type Hold } from './last-samples.ts'
import { STARTER } from '../../../shared/results/verdict/node-results.ts'
import { interruptionEvent, type Interruption, type InterruptionCause } from '../../../shared/results/interruptions.ts'
import { changedLoad, changeEvent } from '../../../shared/task/workload/changed-load.ts'
import type { LoadChange } from '../../../shared/task/task.ts'
import { movedTo } from '../../../shared/task/load/waiting-load.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'

/** How many changes of the load profile are kept. */
const KEPT_CHANGES = 8
/** How long a run waits for at least one node to be ready, ms. */
const PREPARE_LIMIT_MS = 30_000
/** A trouble with Redis is reported again only if no node has had it for this long, ms. */
const AGAIN_AFTER_MS = 60_000
/** A change that a node has reported reaches its engine threads within this time, ms. */
const REACHES_THREADS_MS = 200
/** Tolerance when a share is compared with its goal, as shares have a limited resolution. */
const SHARE_TOLERANCE = 1e-9

/**
 * A run on the master: its commands, the nodes that take part, and whether it is over. Only this class changes the
 * run's state. The methods are in the order of a run's life cycle. None of them sends anything: the nodes follow the
 * manifests, which are made from {@link assignmentOf}. `now` is always the cluster's clock.
 */
export class ActiveRun {
  readonly #state: WritableRunState
  readonly #onChange: () => void
  readonly #runLeaseMs: number
  #version = 0
  readonly #lastSamples = new LastSamples()
  /** When a node last had each trouble with Redis, ms of the run. */
  readonly #troubleAtMs = new Map<InterruptionCause, number>()
  #preparingAt = -Infinity
  /** How long the last iterations may take after the planned end and after a stop, ms. */
  readonly #lastIterationMs: { planned: number; stopped: number }

  /**
   * `onChange`: called after each change that screens should show and the next master should know. `runLeaseMs`: how
   * long a node may send load after a heartbeat.
   */
  constructor(state: ActiveRunState, onChange: () => void = () => undefined, runLeaseMs: number = TIMINGS.runLeaseMs) {
    this.#state = { ...state, participants: state.participants.map((participant) => ({ ...participant })) }
    this.#onChange = onChange
    this.#runLeaseMs = runLeaseMs
    this.#lastIterationMs = { planned: longestIterationMs(state.run.spec), stopped: graceOf(state.run.spec) }
  }

  /** The state that is saved for the next master. */
  get state(): ActiveRunState {
    return this.#state
  }

  /** Rises with each change of commands, nodes and their reports. */
  get version(): number {
    return this.#version
  }

  // ── Until the start ──

  /** Adds nodes without a share. Before the start, {@link divide} gives them one. */
  addNodes(nodes: readonly NewNode[], now: number): void {
    if (nodes.length === 0) return
    for (const node of nodes)
      this.#state.participants.push({
        ...joiningParticipantOf(this.#state, node, [], null, now),
        status: 'in',
        shareAssignments: firstAssignment([]),
      })
    this.#state.dividedAmong = 0
    this.#changed()
  }

  /** Divides all arrivals again before the start. `shares`: one for each active participant. */
  divide(shares: readonly Share[]): void {
    const participants = activeParticipants(this.#state)
    this.#state.dividedAmong = participants.length
    participants.forEach((participant, index) => {
      const share = shares[index] ?? []
      if (!isSame(share, latestShare(participant))) this.#set(participant, { shareAssignments: firstAssignment(share) })
    })
  }

  /** Lets the run begin without a late node, which joins with its intended share when it is ready. */
  postpone(participant: Participant, now: number): void {
    const goal = fractionOf(participant)
    this.#set(participant, {
      status: 'joining',
      plannedShare: latestShare(participant),
      goal,
      shareAssignments: [],
      invitedAt: now,
    })
    this.#report(0, 'node-lost', { node: participant.name, share: goal }, msg('node.joinsLater'))
    this.#changed()
  }

  /** Starts the time limits for getting ready again: that of the run, and those of the nodes that are still at work. */
  keepWaiting(now: number): void {
    this.#preparingAt = now
    for (const participant of this.#state.participants.filter(isPreparing)) this.#set(participant, { invitedAt: now })
  }

  /** While files travel, all time limits of the start wait, and nodes that appear still take part from the beginning. */
  waitForFiles(now: number): void {
    this.#state.openedAt = now
  }

  /** Lets a run fail instead of beginning. The nodes stop without having sent anything. */
  refuse(reason: Text): void {
    const state = this.#state
    state.refusal = texts({ reason })
    state.phase = 'stop'
    state.stopAtMs = 0
    state.command = { kind: 'stop', revision: null }
    this.#changed()
  }

  /** Starts the run on all nodes at the same instant. Called when all are ready. */
  begin(now: number, leadMs: number, wall: number = Date.now()): void {
    // A node without virtual users would finish at once, and could then not take over the users of a node that leaves.
    if (isCounted(this.#state.load))
      this.#state.participants = this.#state.participants.filter(
        (participant) => participant.status !== 'in' || fractionOf(participant) > 0,
      )
    if (needsHome(this.#state))
      this.#state.participants = this.#state.participants.filter((one) => one.status === 'out' || fractionOf(one) > 0)
    this.#startAt(Math.ceil(now) + leadMs)
    this.#state.run = { ...this.#state.run, startedAt: wall + leadMs }
    const assigned = activeParticipants(this.#state).reduce((sum, participant) => sum + fractionOf(participant), 0)
    this.setDeficit(Math.max(0, 1 - assigned), now)
    this.notePlaces(this.#state.participants.filter((participant) => fractionOf(participant) > 0).length)
    this.#changed()
  }

  /**
   * If a node has already started the run, uses its start time for all nodes. This happens when the start time that the
   * previous master sent was not saved, or was lost. Returns false if no node has started.
   *
   * New shares begin only `leadMs` from now, because it is no longer known which node sent the iterations before that.
   */
  adoptStart(now: number, leadMs: number): boolean {
    const startAt = activeParticipants(this.#state).find(({ report }) => report?.startAt !== undefined)?.report?.startAt
    if (startAt === undefined) return false
    this.#startAt(startAt)
    const fromMs = elapsedOf(this.#state, now) + leadMs
    for (const participant of this.#state.participants)
      if (participant.shareAssignments.every(({ writtenIn }) => writtenIn === null))
        this.#set(participant, { shareAssignments: participant.shareAssignments.map((each) => ({ ...each, fromMs })) })
    this.#changed()
    return true
  }

  #startAt(startAt: number): void {
    Object.assign(this.#state, { phase: 'run', startAt, command: NEW_START } satisfies Partial<ActiveRunState>)
  }

  /** Lets a load that has waited for other scenarios begin `leadMs` from now, or after its `startAfter`. */
  startHeld(now: number, leadMs: number): void {
    const state = this.#state
    const startMs = elapsedOf(state, now) + leadMs + durationInMs(state.run.spec.load.startAfter)
    state.load = movedTo(state.load, startMs)
    state.staged = [...state.staged, startEvent(state)]
    this.#changed()
  }

  // ── Commands of the user ──

  /**
   * Changes the load `leadMs` from now. The number of arrivals due until then stays the same, and so do the shares. The
   * load profile before `settledMs` of the run is compacted, because its details are no longer needed.
   * @param other the machine that has requested the change, if it has not started the run.
   */
  changeLoad(
    change: LoadChange,
    orderNo: number,
    now: number,
    leadMs: number,
    settledMs = 0,
    other: string | null = null,
  ): void {
    const state = this.#state
    const { load } = state
    state.orderNo = Math.max(state.orderNo, orderNo)
    state.wantedRate = change.rate ?? null
    const atMs = elapsedOf(state, now) + leadMs
    if (load.model === 'open') this.#changeRates(load, change, atMs, settledMs)
    else state.load = changedLoad(state.run.spec, load, atMs, change)
    const event = changeEvent(load, state.load)
    state.command = commandOf(event)
    const lowersPeak = peakFrom(state.load, atMs) < peakFrom(load, atMs)
    if (event !== null)
      state.staged = [...state.staged, other === null ? event : changedByOther(event, other, lowersPeak)]
    this.#changed()
  }

  #changeRates(load: OpenLoad, change: LoadChange, atMs: number, settledMs: number): void {
    const state = this.#state
    const before = withOldPiecesMerged(load.profile, load.warmupMs, settledMs)
    const changed = changedLoad(state.run.spec, { ...load, profile: before }, atMs, change) as OpenLoad
    const seed = seedOf(state.run.id)
    const profile =
      load.arrivals === 'poisson' ? withEarlierTotal(changed.profile, before, atMs, seed) : changed.profile
    state.load = { ...changed, profile }
    for (const participant of state.participants)
      this.#set(participant, { sentAhead: positionAfterChange(participant.sentAhead, before, profile, seed) })
    state.changes = [...state.changes, { atMs, before, writtenIn: null }].slice(-KEPT_CHANGES)
  }

  /**
   * Stops the run. The next manifests contain the instant at which all nodes stop sending. They wait for open
   * responses, at most as long as {@link graceOf} allows, and send a final sample each. Then {@link isOver} is true.
   * @param by the cause, unless the run is stopped by its user or by its own limits.
   */
  stop(orderNo: number, now: number, leadMs: number, by?: Omit<Interruption, 'atMs'>): void {
    const state = this.#state
    if (by !== undefined) this.interrupt({ ...by, atMs: elapsedOf(state, now) })
    if (state.phase === 'stop') return // a stop is never taken back
    state.orderNo = Math.max(state.orderNo, orderNo)
    state.phase = 'stop'
    // If the stop reaches all nodes before the start, none of them begins.
    state.stopAtMs = hasBegun(state) ? Math.max(0, Math.round(now - state.startAt) + leadMs) : 0
    state.run = { ...state.run, status: 'stopping' }
    state.command = { kind: 'stop', revision: null }
    if (by === undefined) this.#reportWhenWritten(elapsedOf(state, now), 'stop-requested', {})
    this.#changed()
  }

  /** Participants that have not carried out the last command yet. `epoch`: of the current master. */
  waitingFor(epoch: number): Participant[] {
    const { command, participants } = this.#state
    return command === null
      ? []
      : participants.filter((participant) => participant.status === 'in' && !hasCarriedOut(participant, command, epoch))
  }

  /**
   * Completes a start or a change of rate once all nodes have carried it out. A stop is complete with the last samples.
   */
  confirmCommand(epoch: number): void {
    const { command, phase, run } = this.#state
    if (command === null || command.kind === 'stop' || command.revision === null || phase === 'prepare') return
    if (this.waitingFor(epoch).length > 0) return
    if (command.kind === 'start') this.#state.run = { ...run, status: 'running' }
    this.#state.command = null
    this.#changed()
  }

  // ── Manifests ──

  /**
   * Participants that must be in the manifests. This includes nodes that were given up: if they are still alive, they
   * must stop.
   */
  assignedParticipants(): Participant[] {
    return this.#state.participants.filter((participant) => participant.status !== 'out' || !participant.hasFinalSample)
  }

  /**
   * Returns what a node has to do.
   * @param isRemoved if true, returns what it has to do after its removal from the cluster.
   */
  assignmentOf(participant: Participant, isRemoved = false): Assignment {
    if (isRemoved) return this.assignmentOf(withoutShare(this.#state, participant))
    const { run, load, orderNo, startAt } = this.#state
    const former = hasBegun(this.#state) ? formerShare(participant, -Infinity) : []
    return {
      taskId: run.taskId,
      runId: run.id,
      orderNo,
      spec: onlyWorkload(run.spec),
      load,
      share: participant.status === 'joining' ? participant.plannedShare : latestShare(participant),
      shareFromMs: latestFromMs(participant),
      ...(former.length === 0 ? {} : { former }),
      ...(participant.assignedProgress === undefined ? {} : { users: participant.assignedProgress }),
      ...(participant.returned === undefined ? {} : { returned: participant.returned }),
      ...(this.#state.starter !== undefined && !needsHome(this.#state) && { isSpread: true }),
      startAt,
      ...phaseOf(this.#state, participant),
    }
  }

  /**
   * Call this after the manifests with this stamp were written. Their changes are now in force, so their events are
   * added.
   */
  markWritten(stamp: Stamp): void {
    const state = this.#state
    for (const participant of state.participants)
      this.#set(participant, { shareAssignments: asWritten(participant, stamp) })
    if (state.command?.revision === null) state.command = { ...state.command, revision: stamp.revision }
    if (state.changes.some(({ writtenIn }) => writtenIn === null))
      state.changes = state.changes.map((change) => ({ ...change, writtenIn: change.writtenIn ?? stamp }))
    if (state.staged.length === 0) return
    state.events = [...state.events, ...state.staged]
    state.staged = []
    this.#changed()
  }

  // ── Reports and samples of the nodes ──

  receiveReport(participant: Participant, report: WorkReport, now: number): void {
    const nowMs = elapsedOf(this.#state, now)
    if (hasChanged(participant, report)) {
      const appliedByMs = Math.min(
        this.#sentUntil(participant, nowMs),
        (report.elapsedMs ?? Infinity) + REACHES_THREADS_MS,
      )
      this.#set(participant, { sentAhead: executedAhead(this.#state, participant, appliedByMs), report })
      this.#changed()
    }
    // Right after a sleep, a node does not know the elapsed time of the run, but it may continue to send load.
    const { elapsedMs } = report
    this.#set(participant, {
      lastHeartbeatMs: elapsedMs === undefined ? null : Math.max(participant.lastHeartbeatMs ?? 0, elapsedMs),
    })
    if (!hasBegun(this.#state) || this.#state.phase === 'prepare') return
    if (report.isRedisFull === true) this.#noteRedisFull(participant, now)
    this.noteUsers(participant, report.users, now)
    this.#acknowledge(participant, report, nowMs)
    if (isBack(participant, report) && !this.#isOverdue(now)) this.#takeBack(participant, nowMs)
  }

  #noteRedisFull(participant: Participant, now: number): void {
    this.#set(participant, { heldAfterSample: participant.countedSamples })
    const atMs = elapsedOf(this.#state, now)
    if (!this.#isNewTrouble('redis-full', atMs)) return
    this.#report(atMs, 'storage-failed', { cause: 'redis-full' })
    this.#changed()
  }

  /** Records that a node sent no load at this time of the run, because its heartbeats failed. */
  noteOutage({ name }: Participant, cause: InterruptionCause, atMs: number): void {
    if (this.#isNewTrouble(cause, atMs)) this.interrupt({ atMs, cause, machine: name })
  }

  #isNewTrouble(cause: InterruptionCause, atMs: number): boolean {
    const lastMs = this.#troubleAtMs.get(cause) ?? -Infinity
    this.#troubleAtMs.set(cause, Math.max(lastMs, atMs))
    return atMs - lastMs >= AGAIN_AFTER_MS
  }

  interrupt(interruption: Interruption): void {
    this.addEvent(interruptionEvent(interruption))
    this.#changed()
  }

  #acknowledge(participant: Participant, stamp: Stamp, nowMs: number): void {
    this.#set(participant, {
      shareAssignments: asAcknowledged(participant, stamp, this.#aheadUntil(participant, nowMs), nowMs),
    })
  }

  #aheadUntil(participant: Participant, nowMs: number): number {
    return aheadUntil(this.#state, participant, nowMs, this.#sentUntil(participant, nowMs))
  }

  /** Until when the node may have sent load since its last heartbeat, ms of the run. */
  #sentUntil({ lastHeartbeatMs }: Participant, nowMs: number): number {
    return Math.min(nowMs, (lastHeartbeatMs ?? Infinity) + this.#runLeaseMs)
  }

  /**
   * Notes how far the virtual users of a node have got, so that another node can continue their iterations.
   * @param progress undefined if the node does not know.
   */
  noteUsers(participant: Participant, progress: readonly UserProgress[] | undefined, now: number): void {
    if (!reportsProgress(this.#state.load)) return
    const nowMs = elapsedOf(this.#state, now)
    if (progress === undefined) this.#skipUsersAhead(participant, formerShare(participant, nowMs), nowMs)
    else this.#addProgress(participant, progress)
  }

  /** Advances the virtual users that leave a node without a final report, so that no iteration number is used twice. */
  #skipUsersAhead(participant: Participant, share: Share, nowMs: number): void {
    const { load } = this.#state
    if (!reportsProgress(load) || !hasBegun(this.#state)) return
    this.#addProgress(
      participant,
      progressAfterLoss(load, share, Math.max(nowMs, latestFromMs(participant)), participant),
    )
  }

  #addProgress(participant: Participant, progress: readonly UserProgress[]): void {
    this.#set(participant, { progress: mergeProgress([...(participant.progress ?? []), ...progress]) })
  }

  countSample(participant: Participant, seq: number, lanes?: string[]): void {
    this.#set(participant, { countedSamples: seq, ...(lanes === undefined ? {} : { lanes }) })
  }

  countLastSample(participant: Participant, stoppedDirectly = false): void {
    // A new master can read the last sample from before a node's return only after that return.
    if (participant.countedSamples > (participant.returned?.samples ?? -1))
      this.#set(participant, { hasFinalSample: true, stoppedDirectly })
  }

  /** Adds the event that the run is stopped because too many requests failed. `errorRate` and `limit` are 0 … 1. */
  reportErrorLimit(atMs: number, errorRate: number, limit: number): void {
    this.#report(atMs, 'error-limit', { errorRate, limit })
    this.#changed()
  }

  /** Records the threshold that stops the run, so that the run fails even if its last responses meet the threshold. */
  failThreshold(expression: string): void {
    this.#state.run = { ...this.#state.run, stoppedBy: expression }
    this.#changed()
  }

  /** Adds the event that a node's samples for these seconds will never arrive. Call it before the next is counted. */
  reportGap(participant: Participant, fromMs: number, toMs: number): void {
    this.#report(fromMs, 'gap', {
      node: participant.name,
      fromMs,
      toMs,
      ...(isDelayedByRedis(participant) && { cause: 'redis-full' }),
    })
  }

  // ── Nodes that come and go while the run goes on ──

  /** Asks nodes to get ready while the run goes on. Each gets a share when it is ready. */
  invite(nodes: readonly { node: NewNode; plannedShare: Share; goal: number | null }[], now: number): void {
    if (nodes.length === 0) return
    for (const { node, plannedShare, goal } of nodes)
      this.#state.participants.push(joiningParticipantOf(this.#state, node, plannedShare, goal, now))
    this.#changed()
  }

  /** Lets a node join again that was too slow ({@link mayJoinLater}), or was drained ({@link hasLeft}). */
  inviteAgain(participant: Participant, now: number): void {
    const { returned, countedSamples: samples } = participant
    if (hasLeft(participant)) this.#set(participant, asReturning({ times: (returned?.times ?? 0) + 1, samples }))
    this.#set(participant, { status: 'joining', lostAtMs: null, invitedAt: now })
    this.#changed()
  }

  /** Lets a participant get this fraction of the load, even if other nodes must give some up. */
  setGoal(participant: Participant, goal: number, plannedShare: Share): void {
    this.#set(participant, { goal, plannedShare, vacated: undefined })
    this.#changed()
  }

  /** Records how many nodes have load now; see `ActiveRunState.places`. */
  notePlaces(count: number): void {
    this.#state.places = Math.max(this.#state.places ?? 0, count)
  }

  /** Drained nodes start leaving. */
  releaseDrained(isDrained: (participant: Participant) => boolean, now: number): void {
    const atMs = elapsedOf(this.#state, now)
    for (const participant of this.#state.participants) {
      if (participant.status === 'in' && !participant.hasFinalSample && isDrained(participant)) {
        this.#free(participant.name, latestShare(participant), atMs)
        this.#set(participant, { status: 'leaving', goal: null, vacated: latestShare(participant) })
      } else if (participant.status === 'joining' && isDrained(participant))
        this.#set(participant, { status: 'out', goal: null })
    }
  }

  /** Leaving nodes are out of the run once their final sample has arrived. */
  finishLeaving(now: number): void {
    for (const participant of this.#state.participants) {
      if (participant.status !== 'leaving' || !isDone(this.#state, participant)) continue
      this.#set(participant, { status: 'out' })
      const atMs = elapsedOf(this.#state, now)
      const cause = leavesGap(this.#state, participant, atMs) && { cause: 'node-left' satisfies InterruptionCause }
      const detail = { node: participant.name, share: 0, ...cause }
      this.#reportWhenWritten(atMs, 'node-drained', detail)
    }
  }

  /** Declares a node lost. It is out of the run until it sends reports again. */
  giveUp(participant: Participant, now: number, reason?: Text): void {
    const atMs = elapsedOf(this.#state, now)
    if (participant.status === 'out')
      return mayFollowOldManifest(participant) ? this.#takeShare(participant, atMs) : undefined
    const share = fractionOf(participant)
    if (share > 0 && hasBegun(this.#state)) {
      this.#free(participant.name, latestShare(participant), atMs)
      this.#set(participant, { vacated: latestShare(participant) })
    }
    this.#set(participant, { status: 'out', lostAtMs: atMs, goal: null })
    this.#takeShare(participant, atMs)
    const why = reason ?? (isDelayedByRedis(participant) ? msg('node.resultsHeld') : undefined)
    const role = participant.nodeId === this.#state.starter?.nodeId && { role: STARTER }
    this.#report(atMs, 'node-lost', { node: participant.name, share, ...role, ...causeOfLoss(participant) }, why)
    this.#changed()
  }

  #takeShare(participant: Participant, atMs: number): void {
    this.#skipUsersAhead(participant, mayExecute(participant, atMs), atMs)
    this.#set(participant, { shareAssignments: asGivenUp(participant, atMs, this.#aheadUntil(participant, atMs)) })
  }

  /** Readmits a node that was declared lost but is alive. It has no share at first. */
  #takeBack(participant: Participant, atMs: number): void {
    this.#set(participant, { status: 'in', lostAtMs: null })
    this.#report(atMs, 'node-joined', { node: participant.name, share: 0 })
    this.#changed()
  }

  /** Records whether the node's process has ended, in which case it cannot come back. */
  noteGone(participant: Participant, isGone: boolean): void {
    this.#set(participant, { isGone })
  }

  /** Gives up on nodes whose final sample is long overdue, so that a run always ends. */
  giveUpOverdue(now: number): void {
    const state = this.#state
    const samples = state.participants.reduce((sum, participant) => sum + participant.countedSamples, 0)
    const awaited = state.participants.filter((participant) => !isDone(state, participant))
    const holds = hasBegun(state) ? awaited.flatMap((participant) => this.#holdOf(participant, now) ?? []) : []
    this.#lastSamples.note(samples, holds, this.#lastSampleDueAt(), now)
    if (!this.#isOverdue(now)) return
    const reason = !hasBegun(state) && state.lostMasterBeforeStart ? msg('run.masterLostLock') : undefined
    for (const participant of awaited) this.giveUp(participant, now, reason)
  }

  #holdOf(participant: Participant, now: number): Hold | null {
    if (participant.report?.isRedisFull === true) return 'redis-full'
    const isAlive = elapsedOf(this.#state, now) - (participant.lastHeartbeatMs ?? -Infinity) < QUIET_MS
    return isAlive && hasCode(this.#state.run.spec) ? 'code' : null
  }

  #isOverdue(now: number): boolean {
    return this.#lastSamples.areOverdue(this.#lastSampleDueAt(), now)
  }

  /** When the last response must have arrived, cluster clock, ms; Infinity for loads without a planned end. */
  #lastSampleDueAt(): number {
    const { openedAt, startAt, load, stopAtMs } = this.#state
    if (!hasBegun(this.#state)) return Math.max(openedAt, this.#preparingAt) + PREPARE_LIMIT_MS - OVERDUE_MS
    const { planned, stopped } = this.#lastIterationMs
    return startAt + Math.min(sendingEndMs(load, null) + planned, (stopAtMs ?? Infinity) + stopped)
  }

  // ── Shares that move while the run goes on ──

  /** Removes assignments that can no longer be in force. */
  forgetPastShares(now: number): void {
    const nowMs = elapsedOf(this.#state, now)
    for (const participant of this.#state.participants) {
      const writtenIn = participant.shareAssignments.at(-1)?.writtenIn ?? null
      // A node that sent its final sample must have received its last manifest, even if no acknowledgement arrives.
      if (participant.hasFinalSample && participant.status !== 'in' && writtenIn !== null)
        this.#acknowledge(participant, writtenIn, nowMs)
      this.#set(participant, { shareAssignments: withoutPast(participant, nowMs) })
    }
  }

  /** Assigns new shares. The `index` of a change is a position in `participants`. */
  assign(participants: readonly Participant[], changes: readonly ShareChange[], now: number): void {
    const nowMs = elapsedOf(this.#state, now)
    const gained: { name: string; share: Share }[] = []
    for (const { index, share, fromMs } of changes) {
      const participant = participants[index]!
      const before = latestShare(participant)
      this.#set(participant, { shareAssignments: withShare(participant, share, fromMs) })
      if (participant.status === 'joining') {
        this.#set(participant, { status: 'in', fromMs })
        this.#reportWhenWritten(fromMs, 'node-joined', { node: participant.name, share: fractionOf(participant) })
      }
      const [more, less] = [without(share, before), without(before, share)]
      if (more.length > 0) gained.push({ name: participant.name, share: more })
      if (less.length > 0 && participant.status === 'in' && !this.#state.participants.some(({ goal }) => goal !== null))
        this.#free(participant.name, less, nowMs)
    }
    this.#passOnProgress(changes.map(({ index }) => participants[index]!))
    for (const participant of participants)
      if (participant.goal !== null && fractionOf(participant) >= participant.goal - SHARE_TOLERANCE)
        this.#set(participant, { goal: null })
    this.#state.freed = this.#state.freed
      .map((freed) => {
        const { left, event } = handedOver(freed, gained, nowMs)
        if (event !== null) this.#state.staged = [...this.#state.staged, event]
        return left
      })
      .filter(({ share }) => share.length > 0)
  }

  /** Lets the virtual users of new shares continue where they stopped on other nodes. */
  #passOnProgress(changed: readonly Participant[]): void {
    const { load, participants } = this.#state
    if (!reportsProgress(load) || changed.length === 0) return
    const all = mergeProgress(participants.flatMap(({ progress = [] }) => progress))
    for (const participant of changed)
      this.#set(participant, {
        assignedProgress: progressOf(all, usersOfShare(latestShare(participant), plannedUserCount(load))),
      })
  }

  #free(node: string, share: Share, atMs: number): void {
    this.#state.freed = [...this.#state.freed, { node, share, atMs }]
  }

  /** Adds an event if the part of the load that no node can execute has changed. */
  setDeficit(deficit: number, now: number): void {
    if (deficit === this.#state.deficit) return
    this.#state.deficit = deficit
    const rate = perSecond(this.#state, deficit, now)
    // A rate of 0 alone says that the deficit is over. Users, and a load that has not begun, have no rate.
    const detail = { perSecond: rate, ...(rate === 0 && deficit > 0 && { share: deficit }) }
    this.#reportWhenWritten(elapsedOf(this.#state, now), 'deficit', detail)
  }

  // ── The end ──

  /** Whether the run is over: nothing more will arrive, and no node is getting ready to continue it. */
  isOver(now: number): boolean {
    const state = this.#state
    const { participants, phase, load, stopAtMs } = state
    if (!participants.every((participant) => isDone(state, participant))) return false
    if (awaitsNodes(state)) return now - state.openedAt >= PREPARE_LIMIT_MS
    if (!hasBegun(state)) return true
    const elapsedMs = elapsedOf(state, now)
    if (participants.some((participant) => mayReturn(participant, elapsedMs))) return false
    if (phase === 'stop' || elapsedMs >= sendingEndMs(load, stopAtMs)) return true
    if (
      participants.some(
        ({ status, hasFinalSample, report }) => status === 'in' && (hasFinalSample || hasProblem(report)),
      )
    )
      return true
    // A node that has left may be restarting, like one that was lost.
    const lastLossMs = Math.max(state.masterSinceMs, ...participants.map((one) => one.lostAtMs ?? latestFromMs(one)))
    return !participants.some(({ status }) => status === 'joining') && elapsedMs - lastLossMs >= NO_NODE_MS
  }

  outcome(): Outcome {
    return outcomeOfRun(this.#state)
  }

  end(summary: Summary): void {
    this.#state.run = endedRun(this.#state.run, summary)
    this.#state.command = null
  }

  // ── Clock and events ──

  /** Adjusts the stored times after the cluster's clock has jumped. The elapsed time of the run stays the same. */
  moveStart(byMs: number): void {
    this.#state.openedAt += byMs
    if (hasBegun(this.#state)) this.#state.startAt += byMs
    for (const participant of this.#state.participants)
      this.#set(participant, { invitedAt: participant.invitedAt + byMs })
  }

  addEvent(event: RunEvent): void {
    this.#state.events = [...this.#state.events, event]
  }

  /** Returns the events that are not committed yet, and removes them. */
  takeEvents(): RunEvent[] {
    const events = [...this.#state.events]
    this.#state.events = []
    return events
  }

  /** Takes back events that could not be committed, so that the next commit includes them. */
  putBack(events: readonly RunEvent[]): void {
    this.#state.events = [...events, ...this.#state.events]
  }

  #report(atMs: number, kind: RunEvent['kind'], detail: RunEvent['detail'], reason?: Text): void {
    this.addEvent(runEvent(atMs, kind, detail, reason))
  }

  /** Adds an event when the next manifests are in force. */
  #reportWhenWritten(atMs: number, kind: RunEvent['kind'], detail: RunEvent['detail'], reason?: Text): void {
    this.#state.staged = [...this.#state.staged, runEvent(atMs, kind, detail, reason)]
  }

  #set(participant: Participant, changes: Partial<Participant>): void {
    Object.assign(participant, changes)
  }

  #changed(): void {
    this.#version += 1
    this.#onChange()
  }
}

const NEW_START: PendingCommand = { kind: 'start', revision: null }

function causeOfLoss(participant: Participant): RunEvent['detail'] {
  if (hasProblem(participant.report)) return { cause: 'node-failed' satisfies InterruptionCause }
  return isDelayedByRedis(participant) ? { cause: 'redis-full' satisfies InterruptionCause } : {}
}

/** Less load than its user has asked for makes a run easier to pass, and more load does not. */
function changedByOther(event: RunEvent, node: string, lowersPeak: boolean): RunEvent {
  const { from, to } = event.detail
  const cause: InterruptionCause = 'lowered-by-other'
  return lowersPeak || Number(to) < Number(from) ? { ...event, detail: { ...event.detail, cause, node } } : event
}

function hasCarriedOut(
  { report, hasFinalSample }: Participant,
  { kind, revision }: PendingCommand,
  epoch: number,
): boolean {
  if (hasFinalSample) return true
  if (report === null || revision === null || report.epoch !== epoch || report.revision < revision) return false
  if (kind === 'start') return report.phase === 'run' || report.phase === 'drain' || report.phase === 'stop'
  return kind === 'rate' || report.phase === 'stop'
}

function phaseOf(
  { phase, stopAtMs }: ActiveRunState,
  participant: Participant,
): Pick<Assignment, 'phase' | 'stopAtMs'> {
  if (phase === 'stop') return { phase: 'stop', stopAtMs }
  switch (participant.status) {
    case 'in':
      return { phase, stopAtMs }
    case 'joining':
      return { phase: 'prepare', stopAtMs }
    case 'leaving':
      return { phase: 'stop', stopAtMs: latestFromMs(participant) + AFTER_LAST_MS }
    case 'out':
      if (phase === 'run' && mayJoinLater(participant)) return { phase: 'prepare', stopAtMs }
      return participant.lostAtMs === null || participant.shareAssignments.length === 0 || phase === 'prepare'
        ? { phase: 'stop', stopAtMs: 0 }
        : { phase, stopAtMs }
    default:
      return participant.status satisfies never
  }
}

/** The participant as it will be when its node has been removed from the cluster. */
function withoutShare({ phase }: ActiveRunState, participant: Participant): Participant {
  const last = { share: [], fromMs: latestFromMs(participant), confirmedMs: null, writtenIn: null }
  return { ...participant, status: 'out', lostAtMs: 0, shareAssignments: phase === 'prepare' ? [] : [last] }
}
