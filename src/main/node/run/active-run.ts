import { texts, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { explanationOf } from '../../../shared/errors.ts'
import type { Assignment, Share, WorkReport } from '../../../shared/cluster/cluster.ts'
import { isSame, without } from '../../../shared/cluster/share.ts'
import {
  isCounted,
  mergeProgress,
  progressOf,
  unknownProgress,
  usersIn,
} from '../../../shared/cluster/user-progress.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import { endedRun } from '../../../shared/results/run-view.ts'
import type { RunEvent, Summary } from '../../../shared/results/summary.ts'
import { TIMINGS } from '../../../shared/cluster/timings.ts'
import { rateAt } from '../../../shared/task/load.ts'
import { withEarlierTotal, withPastSummedUp } from '../../../shared/task/past-course.ts'
import { changedProfile, withProfile } from '../../../shared/task/task-load.ts'
import { sendingEndMs } from '../../../shared/task/run-rates.ts'
import { longestIterationMs } from '../../../shared/task/steps.ts'
import type { TaskReport } from '../../../shared/task/task.ts'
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
  activeParts,
  aheadUntil,
  awaitsNodes,
  elapsedOf,
  executedAhead,
  fractionOf,
  handedOver,
  hasBegun,
  hasProblem,
  hasSentAllSamples,
  isBack,
  isDone,
  isNews,
  joinerOf,
  mayFollowOldManifest,
  mayJoinLater,
  mayReturn,
  perSecond,
  type ActiveRunState,
  type Draft,
  type NewNode,
  type Part,
  type PendingCommand,
} from './active-run-state.ts'

/** How many changes of the load profile are kept. */
const KEPT_CHANGES = 8
/** How long to wait for a first node that is ready, ms. */
const PREPARE_LIMIT_MS = 30_000
/** How long a node's final sample may be late before the node is given up, ms. */
const OVERDUE_MS = 10_000
/**
 * A run that no node executes ends after this long under the same master, ms. Until then nodes may come back or join.
 */
const ABANDONED_AFTER_MS = 15_000
/** A change that a node has reported reaches its engine threads within this time, ms. */
const REACHES_THREADS_MS = 200
/** Tolerance when a share is compared with its goal, as shares have a limited resolution. */
const MET = 1e-9

type Outcome = Extract<TaskReport, { type: 'finished' | 'failed' | 'aborted' }>

/**
 * A run on the master: its commands, the nodes that take part, and whether it is over. Only this class changes its
 * state. The methods follow the life of a run. None of them sends anything: the nodes follow the manifests, which are
 * made from {@link assignmentOf}. `now` is always the cluster's clock.
 */
export class ActiveRun {
  readonly #state: Draft
  readonly #onChange: () => void
  readonly #runLeaseMs: number
  #version = 0
  /** Number of samples counted from all nodes, and when that number last changed. */
  #progress = { taken: 0, at: -Infinity }

  /**
   * `onChange`: called after each change that screens should show and the next master should know. `runLeaseMs`: how
   * long a node may send load after a heartbeat.
   */
  constructor(state: ActiveRunState, onChange: () => void = () => undefined, runLeaseMs: number = TIMINGS.runLeaseMs) {
    this.#state = { ...state, parts: state.parts.map((part) => ({ ...part })) }
    this.#onChange = onChange
    this.#runLeaseMs = runLeaseMs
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
  recruit(nodes: readonly NewNode[], now: number): void {
    if (nodes.length === 0) return
    for (const node of nodes)
      this.#state.parts.push({
        ...joinerOf(this.#state, node, [], null, now),
        standing: 'in',
        shareAssignments: firstAssignment([]),
      })
    this.#state.sharers = 0
    this.#changed()
  }

  /** Divides all arrivals anew before the start. `shares`: for each active part. */
  divide(shares: readonly Share[]): void {
    const parts = activeParts(this.#state)
    this.#state.sharers = parts.length
    parts.forEach((part, index) => {
      const share = shares[index] ?? []
      if (!isSame(share, latestShare(part))) this.#set(part, { shareAssignments: firstAssignment(share) })
    })
  }

  /** Lets the run begin without a late node, which joins with its intended share when it is ready. */
  postpone(part: Part, now: number): void {
    const goal = fractionOf(part)
    this.#set(part, { standing: 'joining', asked: latestShare(part), goal, shareAssignments: [], askedAt: now })
    this.#report(0, 'node-lost', { node: part.name, share: goal }, msg('node.joinsLater'))
    this.#changed()
  }

  /** Starts the run on all nodes at the same instant. Called when all are ready. */
  begin(now: number, leadMs: number, wall: number = Date.now()): void {
    this.#startAt(Math.ceil(now) + leadMs)
    this.#state.run = { ...this.#state.run, startedAt: wall + leadMs }
    const assigned = activeParts(this.#state).reduce((sum, part) => sum + fractionOf(part), 0)
    this.setDeficit(Math.max(0, 1 - assigned), now)
    this.#changed()
  }

  /**
   * Uses the start time that a node already follows, for all nodes. This happens if the previous master sent a start
   * time but could not save it, or the saved one was lost. Returns false if no node has a start time. Shares that no
   * manifest contained yet take effect after `leadMs`: earlier arrivals were sent by nodes with shares that are not
   * known any more.
   */
  adoptStart(now: number, leadMs: number): boolean {
    const startAt = activeParts(this.#state).find(({ report }) => report?.startAt !== undefined)?.report?.startAt
    if (startAt === undefined) return false
    this.#startAt(startAt)
    const fromMs = elapsedOf(this.#state, now) + leadMs
    for (const part of this.#state.parts)
      if (part.shareAssignments.every(({ writtenIn }) => writtenIn === null))
        this.#set(part, { shareAssignments: part.shareAssignments.map((each) => ({ ...each, fromMs })) })
    this.#changed()
    return true
  }

  #startAt(startAt: number): void {
    Object.assign(this.#state, { phase: 'run', startAt, order: NEW_START } satisfies Partial<ActiveRunState>)
  }

  // ── Commands of the user ──

  /**
   * Changes the rate at an instant slightly ahead. The number of arrivals due by then stays the same, and so do the
   * shares. `settledMs`: before this instant of the run, the details of the load profile are no longer needed.
   */
  changeRate(rate: number, orderNo: number, now: number, leadMs: number, settledMs = 0): void {
    const state = this.#state
    const { load } = state
    state.orderNo = Math.max(state.orderNo, orderNo)
    state.wantedRate = rate
    if (load.model === 'open') {
      const atMs = elapsedOf(state, now) + leadMs
      const before = withPastSummedUp(load.profile, load.warmupMs, settledMs)
      const { spec } = state.run
      const changed = changedProfile(spec, before, atMs, rate)
      const profile = load.arrivals === 'poisson' ? withEarlierTotal(changed, before, atMs) : changed
      state.load = withProfile(spec, load, profile)
      state.changes = [...state.changes, { atMs, before, writtenIn: null }].slice(-KEPT_CHANGES)
      state.order = { kind: 'rate', toRate: rate, revision: null }
      this.#stage(atMs, 'rate-changed', { from: rateAt(before, atMs), to: rate })
    }
    this.#changed()
  }

  /**
   * Stops the run. The next manifests contain the instant at which all nodes stop sending. They wait for open
   * responses, at most as long as {@link graceOf} allows, and send a final sample each. Then {@link isOver} is true.
   */
  stop(orderNo: number, now: number, leadMs: number): void {
    const state = this.#state
    if (state.phase === 'stop') return // a stop is never taken back
    state.orderNo = Math.max(state.orderNo, orderNo)
    state.phase = 'stop'
    // If the stop reaches all nodes before the start, none of them begins.
    state.stopAtMs = hasBegun(state) ? Math.max(0, Math.round(now - state.startAt) + leadMs) : 0
    state.run = { ...state.run, status: 'stopping' }
    state.order = { kind: 'stop', revision: null }
    this.#stage(elapsedOf(state, now), 'stop-requested', {})
    this.#changed()
  }

  /** Parts that have not carried out the last command yet. `epoch`: of the current master. */
  waitingFor(epoch: number): Part[] {
    const { order, parts } = this.#state
    return order === null ? [] : parts.filter((part) => part.standing === 'in' && !hasCarriedOut(part, order, epoch))
  }

  /**
   * Completes a start or a change of rate once all nodes have carried it out. A stop is complete with the last samples.
   */
  confirmCommand(epoch: number): void {
    const { order, phase, run } = this.#state
    if (order === null || order.kind === 'stop' || order.revision === null || phase === 'prepare') return
    if (this.waitingFor(epoch).length > 0) return
    if (order.kind === 'start') this.#state.run = { ...run, status: 'running' }
    this.#state.order = null
    this.#changed()
  }

  // ── Manifests ──

  /**
   * Parts that must be in the manifests. This includes nodes that were given up: if they are still alive, they must
   * stop.
   */
  assignedParts(): Part[] {
    return this.#state.parts.filter((part) => part.standing !== 'out' || !part.lastTaken)
  }

  /** What a node has to do. `isRemoved`: as it will be when the node has been removed from the cluster. */
  assignmentOf(part: Part, isRemoved = false): Assignment {
    if (isRemoved) return this.assignmentOf(withoutShare(this.#state, part))
    const { run, load, orderNo, startAt } = this.#state
    const former = hasBegun(this.#state) ? formerShare(part, -Infinity) : []
    return {
      taskId: run.taskId,
      runId: run.id,
      orderNo,
      spec: run.spec,
      load,
      share: part.standing === 'joining' ? part.asked : latestShare(part),
      shareFromMs: latestFromMs(part),
      ...(former.length === 0 ? {} : { former }),
      ...(part.assignedProgress === undefined ? {} : { users: part.assignedProgress }),
      startAt,
      ...phaseOf(this.#state, part),
    }
  }

  /** To be called when the manifests of this stamp are in force: adds the events of their changes. */
  written(stamp: Stamp): void {
    const state = this.#state
    for (const part of state.parts) this.#set(part, { shareAssignments: asWritten(part, stamp) })
    if (state.order?.revision === null) state.order = { ...state.order, revision: stamp.revision }
    if (state.changes.some(({ writtenIn }) => writtenIn === null))
      state.changes = state.changes.map((change) => ({ ...change, writtenIn: change.writtenIn ?? stamp }))
    if (state.staged.length === 0) return
    state.events = [...state.events, ...state.staged]
    state.staged = []
    this.#changed()
  }

  // ── Reports and samples of the nodes ──

  receiveReport(part: Part, report: WorkReport, now: number): void {
    const nowMs = elapsedOf(this.#state, now)
    if (isNews(part, report)) {
      const appliedByMs = Math.min(this.#sentUntil(part, nowMs), (report.elapsedMs ?? Infinity) + REACHES_THREADS_MS)
      this.#set(part, { executed: executedAhead(this.#state, part, report, appliedByMs), report })
      this.#changed()
    }
    // Right after a sleep, a node does not know how far the run is, but it may go on.
    const { elapsedMs } = report
    this.#set(part, {
      lastHeartbeatMs: elapsedMs === undefined ? null : Math.max(part.lastHeartbeatMs ?? 0, elapsedMs),
    })
    if (!hasBegun(this.#state) || this.#state.phase === 'prepare') return
    this.noteUsers(part, report.users, now)
    this.#acknowledge(part, report, nowMs)
    if (isBack(part, report) && !this.#isOverdue(now)) this.#regain(part, nowMs)
  }

  #acknowledge(part: Part, stamp: Stamp, nowMs: number): void {
    this.#set(part, { shareAssignments: asAcknowledged(part, stamp, this.#aheadUntil(part, nowMs), nowMs) })
  }

  #aheadUntil(part: Part, nowMs: number): number {
    return aheadUntil(this.#state, part, nowMs, this.#sentUntil(part, nowMs))
  }

  /** Until when the node may have sent load since its last heartbeat, ms of the run. */
  #sentUntil({ lastHeartbeatMs }: Part, nowMs: number): number {
    return Math.min(nowMs, (lastHeartbeatMs ?? Infinity) + this.#runLeaseMs)
  }

  /**
   * Notes how far the virtual users of a node have got, so that another node can continue their iterations.
   * @param progress undefined if the node does not know.
   */
  noteUsers(part: Part, progress: readonly UserProgress[] | undefined, now: number): void {
    if (!isCounted(this.#state.load)) return
    const nowMs = elapsedOf(this.#state, now)
    if (progress === undefined) this.#loseTrack(part, formerShare(part, nowMs), nowMs)
    else this.#addProgress(part, progress)
  }

  /** For users that leave a node without a final report. They skip ahead, so that no iteration number is used twice. */
  #loseTrack(part: Part, share: Share, nowMs: number): void {
    const { load } = this.#state
    if (!isCounted(load) || !hasBegun(this.#state)) return
    this.#addProgress(part, unknownProgress(load, share, Math.max(nowMs, latestFromMs(part))))
  }

  #addProgress(part: Part, progress: readonly UserProgress[]): void {
    this.#set(part, { progress: mergeProgress([...(part.progress ?? []), ...progress]) })
  }

  countSample(part: Part, seq: number): void {
    this.#set(part, { taken: seq })
  }

  countLastSample(part: Part, stoppedDirectly = false): void {
    this.#set(part, { lastTaken: true, stoppedDirectly })
  }

  /** Adds the event that the run is stopped because too many requests failed. `errorRate` and `limit` are 0 … 1. */
  reportErrorLimit(atMs: number, errorRate: number, limit: number): void {
    this.#report(atMs, 'error-limit', { errorRate, limit })
    this.#changed()
  }

  /** Adds the event that a node's samples for these seconds will never arrive. */
  reportGap(part: Part, fromMs: number, toMs: number): void {
    this.#report(fromMs, 'gap', { node: part.name, fromMs, toMs })
  }

  // ── Nodes that come and go while the run goes on ──

  /** Asks nodes to get ready while the run goes on. Each gets a share when it is ready. */
  invite(nodes: readonly { node: NewNode; asked: Share; goal: number | null }[], now: number): void {
    if (nodes.length === 0) return
    for (const { node, asked, goal } of nodes) this.#state.parts.push(joinerOf(this.#state, node, asked, goal, now))
    this.#changed()
  }

  /** Gives a node a second chance to join; see {@link mayJoinLater}. */
  inviteAgain(part: Part, now: number): void {
    this.#set(part, { standing: 'joining', lostAtMs: null, askedAt: now })
    this.#changed()
  }

  /** Drained nodes start leaving. */
  releaseDrained(isDrained: (part: Part) => boolean, now: number): void {
    const atMs = elapsedOf(this.#state, now)
    for (const part of this.#state.parts) {
      if (part.standing === 'in' && !part.lastTaken && isDrained(part)) {
        this.#free(part.name, latestShare(part), atMs)
        this.#set(part, { standing: 'leaving', goal: null })
      } else if (part.standing === 'joining' && isDrained(part)) this.#set(part, { standing: 'out' })
    }
  }

  /** Leaving nodes are out of the run once their final sample has arrived. */
  removeLeft(now: number): void {
    for (const part of this.#state.parts) {
      if (part.standing !== 'leaving' || !isDone(this.#state, part)) continue
      this.#set(part, { standing: 'out' })
      this.#stage(elapsedOf(this.#state, now), 'node-drained', { node: part.name, share: 0 })
    }
  }

  /** Gives a node up: it is out of the run until it sends reports again. */
  lose(part: Part, now: number, reason?: Text): void {
    const atMs = elapsedOf(this.#state, now)
    if (part.standing === 'out') return mayFollowOldManifest(part) ? this.#takeShare(part, atMs) : undefined
    const share = fractionOf(part)
    if (share > 0 && hasBegun(this.#state)) this.#free(part.name, latestShare(part), atMs)
    this.#set(part, { standing: 'out', lostAtMs: atMs, goal: null })
    this.#takeShare(part, atMs)
    this.#report(atMs, 'node-lost', { node: part.name, share }, reason)
    this.#changed()
  }

  #takeShare(part: Part, atMs: number): void {
    this.#loseTrack(part, mayExecute(part, atMs), atMs)
    this.#set(part, { shareAssignments: asGivenUp(part, atMs, this.#aheadUntil(part, atMs)) })
  }

  /** Takes back a node that was given up and is alive. It has no share at first. */
  #regain(part: Part, atMs: number): void {
    this.#set(part, { standing: 'in', lostAtMs: null })
    this.#report(atMs, 'node-joined', { node: part.name, share: 0 })
    this.#changed()
  }

  /** Whether the process of a node has ended, so that it cannot come back. */
  noteGone(part: Part, isGone: boolean): void {
    this.#set(part, { isGone })
  }

  /**
   * Gives up nodes whose final sample is long overdue, so that a run always ends. Nodes that still send samples are only
   * slow, for example because other programs use their CPU.
   */
  giveUpOverdue(now: number): void {
    const taken = this.#state.parts.reduce((sum, part) => sum + part.taken, 0)
    if (taken !== this.#progress.taken) this.#progress = { taken, at: now }
    if (this.#isOverdue(now)) for (const part of this.#state.parts) if (!isDone(this.#state, part)) this.lose(part, now)
  }

  #isOverdue(now: number): boolean {
    return now >= Math.max(this.#lastSampleDueAt(), this.#progress.at) + OVERDUE_MS
  }

  /** When the last response must have arrived, cluster clock, ms; Infinity for loads without a planned end. */
  #lastSampleDueAt(): number {
    const { openedAt, startAt, run, load, stopAtMs } = this.#state
    if (!hasBegun(this.#state)) return openedAt + PREPARE_LIMIT_MS - OVERDUE_MS
    const planned = sendingEndMs(load, null) + longestIterationMs(run.spec)
    return startAt + Math.min(planned, stopAtMs === null ? Infinity : stopAtMs + graceOf(run.spec))
  }

  // ── Shares that move while the run goes on ──

  /** Removes assignments that can no longer be in force. */
  forgetPastShares(now: number): void {
    const nowMs = elapsedOf(this.#state, now)
    for (const part of this.#state.parts) {
      const writtenIn = part.shareAssignments.at(-1)?.writtenIn ?? null
      // A node that sent its final sample must have received its last manifest, even if no acknowledgement arrives.
      if (part.lastTaken && part.standing !== 'in' && writtenIn !== null) this.#acknowledge(part, writtenIn, nowMs)
      this.#set(part, { shareAssignments: withoutPast(part, nowMs) })
    }
  }

  /** Assigns new shares. `parts`: those to which the indexes of the changes refer. */
  assign(parts: readonly Part[], changes: readonly ShareChange[], now: number): void {
    const nowMs = elapsedOf(this.#state, now)
    const gained: { name: string; share: Share }[] = []
    for (const { index, share, fromMs } of changes) {
      const part = parts[index]!
      const before = latestShare(part)
      this.#set(part, { shareAssignments: withShare(part, share, fromMs) })
      if (part.standing === 'joining') {
        this.#set(part, { standing: 'in', fromMs })
        this.#stage(fromMs, 'node-joined', { node: part.name, share: fractionOf(part) })
      }
      const [more, less] = [without(share, before), without(before, share)]
      if (more.length > 0) gained.push({ name: part.name, share: more })
      if (less.length > 0 && part.standing === 'in' && !this.#state.parts.some(({ goal }) => goal !== null))
        this.#free(part.name, less, nowMs)
    }
    this.#passOnProgress(changes.map(({ index }) => parts[index]!))
    for (const part of parts)
      if (part.goal !== null && fractionOf(part) >= part.goal - MET) this.#set(part, { goal: null })
    this.#state.freed = this.#state.freed
      .map((freed) => {
        const { left, event } = handedOver(freed, gained, nowMs)
        if (event !== null) this.#state.staged = [...this.#state.staged, event]
        return left
      })
      .filter(({ share }) => share.length > 0)
  }

  /** Lets the virtual users of new shares continue where they stopped on other nodes. */
  #passOnProgress(changed: readonly Part[]): void {
    const { load, parts } = this.#state
    if (!isCounted(load) || changed.length === 0) return
    const all = mergeProgress(parts.flatMap(({ progress = [] }) => progress))
    for (const part of changed)
      this.#set(part, { assignedProgress: progressOf(all, usersIn(latestShare(part), load.connections)) })
  }

  #free(node: string, share: Share, atMs: number): void {
    this.#state.freed = [...this.#state.freed, { node, share, atMs }]
  }

  /** Adds an event if the part of the load that no node can execute has changed. */
  setDeficit(deficit: number, now: number): void {
    if (deficit === this.#state.deficit) return
    this.#state.deficit = deficit
    this.#stage(elapsedOf(this.#state, now), 'deficit', { perSecond: perSecond(this.#state, deficit, now) })
  }

  // ── The end ──

  /** Whether the run is over: nothing more will arrive, and no node is getting ready to continue it. */
  isOver(now: number): boolean {
    const state = this.#state
    const { parts, phase, load, stopAtMs } = state
    if (!parts.every((part) => isDone(state, part))) return false
    if (awaitsNodes(state)) return now - state.openedAt >= PREPARE_LIMIT_MS
    if (!hasBegun(state)) return true
    const elapsedMs = elapsedOf(state, now)
    if (parts.some((part) => mayReturn(part, elapsedMs))) return false
    if (phase === 'stop' || elapsedMs >= sendingEndMs(load, stopAtMs)) return true
    if (parts.some(({ standing, lastTaken, report }) => standing === 'in' && (lastTaken || hasProblem(report))))
      return true
    const lastLossMs = Math.max(state.ledSinceMs, ...parts.map(({ lostAtMs }) => lostAtMs ?? 0))
    return !parts.some(({ standing }) => standing === 'joining') && elapsedMs - lastLossMs >= ABANDONED_AFTER_MS
  }

  /** The final state of the run and its task. A run fails only if no node could execute it. */
  outcome(): Outcome {
    const { parts, phase } = this.#state
    const hasEnded = parts.some(({ lastTaken }) => lastTaken)
    if (hasEnded || (phase === 'stop' && (!hasBegun(this.#state) || parts.some(hasSentAllSamples)))) {
      const failed = parts.find(
        ({ standing, lastTaken, report }) => standing === 'in' && !lastTaken && hasProblem(report),
      )
      return failed === undefined ? { type: 'finished' } : failedBy(failed)
    }
    const failed = parts.find(({ report }) => hasProblem(report))
    if (failed !== undefined) return failedBy(failed)
    const names = parts.map(({ name }) => name).join(', ')
    return hasBegun(this.#state)
      ? { type: 'aborted', ...texts({ reason: msg('node.silent', { names }) }) }
      : { type: 'failed', ...texts({ reason: msg('node.namedNotReady', { names }) }) }
  }

  end(summary: Summary): void {
    this.#state.run = endedRun(this.#state.run, summary)
    this.#state.order = null
  }

  // ── Clock and events ──

  /** The cluster's clock was set, so the start of the run on it has changed. The run itself does not move. */
  moveStart(byMs: number): void {
    this.#state.openedAt += byMs
    if (hasBegun(this.#state)) this.#state.startAt += byMs
    for (const part of this.#state.parts) this.#set(part, { askedAt: part.askedAt + byMs })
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
    const { messages, ...shown } = texts({ reason })
    this.addEvent({ atMs, kind, detail: { ...detail, ...shown }, ...(messages === undefined ? {} : { messages }) })
  }

  /** Adds an event when the next manifests are in force. */
  #stage(atMs: number, kind: RunEvent['kind'], detail: RunEvent['detail']): void {
    this.#state.staged = [...this.#state.staged, { atMs, kind, detail }]
  }

  #set(part: Part, changes: Partial<Part>): void {
    Object.assign(part, changes)
  }

  #changed(): void {
    this.#version += 1
    this.#onChange()
  }
}

const NEW_START: PendingCommand = { kind: 'start', revision: null }

function hasCarriedOut({ report, lastTaken }: Part, { kind, revision }: PendingCommand, epoch: number): boolean {
  if (lastTaken) return true
  if (report === null || revision === null || report.epoch !== epoch || report.revision < revision) return false
  if (kind === 'start') return report.phase === 'run' || report.phase === 'drain' || report.phase === 'stop'
  return kind === 'rate' || report.phase === 'stop'
}

function phaseOf({ phase, stopAtMs }: ActiveRunState, part: Part): Pick<Assignment, 'phase' | 'stopAtMs'> {
  if (phase === 'stop') return { phase: 'stop', stopAtMs }
  switch (part.standing) {
    case 'in':
      return { phase, stopAtMs }
    case 'joining':
      return { phase: 'prepare', stopAtMs }
    case 'leaving':
      return { phase: 'stop', stopAtMs: latestFromMs(part) + AFTER_LAST_MS }
    case 'out':
      if (phase === 'run' && mayJoinLater(part)) return { phase: 'prepare', stopAtMs }
      return part.lostAtMs === null || part.shareAssignments.length === 0 || phase === 'prepare'
        ? { phase: 'stop', stopAtMs: 0 }
        : { phase, stopAtMs }
    default:
      return part.standing satisfies never
  }
}

/** The part as it will be when its node has been removed from the cluster. */
function withoutShare({ phase }: ActiveRunState, part: Part): Part {
  const last = { share: [], fromMs: latestFromMs(part), confirmedMs: null, writtenIn: null }
  return { ...part, standing: 'out', lostAtMs: 0, shareAssignments: phase === 'prepare' ? [] : [last] }
}

function failedBy({ report }: Part): Outcome {
  return { type: 'failed', ...texts({ reason: report?.problem === undefined ? '' : explanationOf(report.problem) }) }
}
