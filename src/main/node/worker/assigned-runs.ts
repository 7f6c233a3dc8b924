import type { Assignment, Manifest, WorkReport } from '../../../shared/cluster/cluster.ts'
import { AppError } from '../../../shared/errors.ts'
import type { Applied, ClusterState, HeartbeatReply } from '../../backend/cluster-state.ts'
import type { Carried, Delivery } from '../common/driver.ts'
import type { SampleRing } from './sample-ring.ts'
import { WorkRun, type WorkRunDeps } from './work-run.ts'
import { ratesOfRuns } from './rates-of-runs.ts'

/**
 * How long a run's samples are kept after the run has left the manifest, ms. They are sent again if the cluster state
 * loses them, so that every request is counted.
 */
const RESEND_WINDOW_MS = 30_000
/** A backlog is sent in pieces, because a nearly full Redis would refuse it as a whole again and again. */
const MAX_BATCH = 20

export interface AssignedRunsDeps extends Omit<WorkRunDeps, 'onSample'> {
  cluster: ClusterState
  nodeId: string
  boot: string
  onSample: () => void
  /** The highest rate of this node; it can change at any time. */
  maxRate?: () => number | null
  /** Monotonic clock, ms. */
  monotonic: () => number
  /** Whether the reply to a request sent at this time (monotonic) is recent enough to rely on. */
  isFresh: (sentAt: number) => boolean
}

/** The runs that a node executes, and their samples that the cluster state has not accepted yet. */
export class AssignedRuns implements Carried {
  readonly #deps: AssignedRunsDeps
  readonly #runs = new Map<string, WorkRun>()
  /**
   * Runs that were already stopped when they first appeared in a manifest. The master waits for a report on them too.
   */
  readonly #refused = new Map<string, WorkReport>()
  /** Samples of runs that have left the manifest. */
  readonly #removed = new Map<string, { ring: SampleRing; returns: number; until: number }>()
  /** When the last reply to a report arrived. Replies to earlier requests may be outdated. */
  #answeredAt = -Infinity
  #leaseUntilMs = Infinity
  /** Whether Redis has refused samples because it is full, and has accepted none since. */
  #isRedisFull = false
  #hasLostSamples = false

  constructor(deps: AssignedRunsDeps) {
    this.#deps = deps
  }

  get reports(): WorkReport[] {
    const reportOf = ({ report, ring }: WorkRun): WorkReport =>
      this.#isRedisFull && !ring.allAccepted ? { ...report, isRedisFull: true } : report
    return [...this.#all.map(reportOf), ...this.#refused.values()]
  }

  get startedPerSecond(): number {
    return this.#all.reduce((sum, run) => sum + run.perSecond('started'), 0)
  }

  get requestsPerSecond(): number {
    return this.#all.reduce((sum, run) => sum + run.perSecond('requests'), 0)
  }

  /** Time since the start of a run, by this node's clock, ms; null if it has not begun here. */
  elapsed(runId: string): number | null {
    return this.#runs.get(runId)?.elapsed ?? null
  }

  /** Whether no run sends load, now or later, and all samples have arrived. */
  get isIdle(): boolean {
    return this.#all.every((run) => run.isIdle) && [...this.#removed.values()].every(({ ring }) => ring.allAccepted)
  }

  get delivery(): Delivery {
    if (this.#rings().some(([, ring]) => !ring.allAccepted)) return 'pending'
    return this.#hasLostSamples ? 'lost' : 'complete'
  }

  get carries(): boolean {
    return this.#all.some((run) => !run.over)
  }

  /** Applies the newest manifest. Runs that are not in it are ended. */
  obey({ assignments }: Pick<Manifest, 'assignments'>, stamp: Applied): void {
    this.#refused.clear()
    for (const assignment of assignments) this.#apply(assignment, stamp)
    const wanted = new Set(assignments.map(({ runId }) => runId))
    for (const [runId, run] of this.#runs) if (!wanted.has(runId)) this.#drop(runId, run)
    this.#limitUsers()
  }

  obeyStops(stops: HeartbeatReply['stops']): void {
    for (const { taskId, orderNo } of stops) {
      for (const run of this.#all) if (run.report.taskId === taskId) run.stopBefore(orderNo)
    }
  }

  /**
   * Applies the last sample numbers that the cluster state has. If one is lower than before, samples were lost and are
   * sent again.
   */
  hearAccepted(accepted: HeartbeatReply['accepted'], sentAt: number): void {
    for (const [runId, ring] of this.#rings()) {
      const seq = accepted[runId] ?? 0
      if (!ring.isBehind(seq)) ring.acceptedUpTo(seq, this.#deps.monotonic())
      else if (sentAt >= this.#answeredAt) this.#resendAfter(ring, seq)
    }
  }

  async upload(): Promise<void> {
    const { cluster, nodeId, boot, monotonic, isFresh } = this.#deps
    for (const [runId, { ring, until }] of this.#removed) {
      if (monotonic() < until) continue
      this.#hasLostSamples ||= !ring.allAccepted
      this.#removed.delete(runId)
    }
    for (const [runId, ring] of this.#rings()) {
      this.#hasLostSamples ||= ring.hasOverflowed
      const batch = ring.batch(nodeId, boot, MAX_BATCH)
      if (batch === null) continue
      const sentAt = monotonic()
      const { accepted } = await cluster.report(batch).catch((error: unknown) => {
        this.#isRedisFull ||= error instanceof AppError && error.messages?.['message']?.key === 'redis.full'
        throw error
      })
      this.#isRedisFull = false
      if (!isFresh(sentAt)) continue
      this.#answeredAt = monotonic()
      ring.acceptedUpTo(accepted, this.#answeredAt)
      if (accepted >= batch.entries.at(-1)!.seq && !ring.allAccepted) this.#deps.onSample()
      if (this.#runs.get(runId)?.over === true) this.#deps.onChange()
    }
  }

  /** Until when load may be sent, by the steady clock. */
  extendLease(untilMs: number): void {
    this.#leaseUntilMs = untilMs
    for (const run of this.#all) run.extendLease(untilMs)
  }

  /** The clocks of this machine stood still for a while (sleep): runs must synchronise with the other nodes again. */
  rejoin(): void {
    for (const run of this.#all) run.rejoin()
  }

  cancelOpen(): void {
    for (const run of this.#all) run.cancelOpen()
  }

  async kill(): Promise<void> {
    await Promise.all(this.#all.map((run) => run.kill()))
  }

  get #all(): WorkRun[] {
    return [...this.#runs.values()]
  }

  #apply(assignment: Assignment, stamp: Applied): void {
    this.#forgetIfReturning(assignment)
    const known = this.#runs.get(assignment.runId)
    if (known !== undefined) return known.follow(assignment, stamp)
    const { taskId, runId, phase } = assignment
    const left = this.#removed.get(runId)?.ring
    // A run that has ended here stays ended, even if a cluster state restored from an older copy asks for it again.
    if (phase === 'stop' || left?.isComplete === true)
      return void this.#refused.set(runId, { taskId, runId, ...stamp, phase: 'stop', samples: left?.lastSeq ?? 0 })
    const run = new WorkRun(assignment, stamp, { ...this.#deps, onSample: this.#onSample }, left)
    this.#removed.delete(runId)
    run.extendLease(this.#leaseUntilMs)
    this.#runs.set(runId, run)
  }

  /** A node that returns to a run begins it like a new node. The master has counted all its earlier samples. */
  #forgetIfReturning({ runId, returned }: Assignment): void {
    const known = this.#runs.get(runId)
    if (returned === undefined || returned.times <= ((known ?? this.#removed.get(runId))?.returns ?? 0)) return
    if (known !== undefined) this.#drop(runId, known)
    this.#removed.delete(runId)
  }

  readonly #onSample = (): void => {
    this.#limitUsers()
    this.#deps.onSample()
  }

  #limitUsers(): void {
    const maxRate = this.#deps.maxRate?.() ?? null
    const demands = maxRate === null ? [] : this.#all.flatMap(({ demand }) => demand ?? [])
    const rates = maxRate === null ? null : ratesOfRuns(maxRate, demands)
    for (const run of this.#all) {
      const perSecond = rates?.get(run.demand?.runId ?? '')
      run.limitUsers(perSecond === undefined ? null : { maxRate: maxRate!, perSecond })
    }
  }

  #drop(runId: string, run: WorkRun): void {
    this.#runs.delete(runId)
    this.#removed.set(runId, { ring: run.ring, returns: run.returns, until: this.#deps.monotonic() + RESEND_WINDOW_MS })
    if (!run.over) void run.kill()
  }

  #resendAfter(ring: SampleRing, seq: number): void {
    ring.acceptedUpTo(seq, this.#deps.monotonic())
    this.#deps.onSample()
  }

  #rings(): [string, SampleRing][] {
    return [
      ...[...this.#removed].map(([runId, { ring }]): [string, SampleRing] => [runId, ring]),
      ...[...this.#runs].map(([runId, run]): [string, SampleRing] => [runId, run.ring]),
    ]
  }
}
