import { texts } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Manifest, Share, WorkReport } from '../../../shared/cluster/cluster.ts'
import { owns } from '../../../shared/cluster/split.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import type { Job, JobState, PieceOutcome } from '../../backend/cluster-state.ts'
import type { Carried, CarriedHooks, WorkDeps } from '../common/driver.ts'
import { MemberDriver } from '../worker/member-driver.ts'

/** Describes a kind of job to a working node. */
export interface JobWork {
  /** The kind of jobs that this node works on. */
  kind: string
  /**
   * Does one piece (0, 1, …). Its outcome is the resolved value, as JSON, or the error that it throws. The signal is
   * aborted when the node leaves or the job is no longer wanted. Two nodes may do the same piece.
   */
  doPiece(job: Job, piece: number, signal: AbortSignal): Promise<unknown>
  /** Pieces done at the same time; default: 1. */
  parallel?: number
}

/**
 * Works on jobs that consist of pieces. Membership, manifests and contact with the cluster are the same as for load;
 * `work` defines what a piece is.
 */
export class JobWorkDriver extends MemberDriver {
  constructor(deps: WorkDeps, work: JobWork) {
    super(deps, (hooks) => new AssignedJobs(deps.cluster.jobs, work, hooks))
  }
}

/** The parts of jobs that a node has to do. */
class AssignedJobs implements Carried {
  readonly reports: WorkReport[] = []
  readonly startedPerSecond = 0
  readonly #jobs: JobState
  readonly #work: JobWork
  readonly #hooks: CarriedHooks
  readonly #parts = new Map<string, AssignedPieces>()
  #isPaused = false

  constructor(jobs: JobState, work: JobWork, hooks: CarriedHooks) {
    this.#jobs = jobs
    this.#work = work
    this.#hooks = hooks
  }

  get isIdle(): boolean {
    return !this.carries
  }

  get carries(): boolean {
    return [...this.#parts.values()].some((part) => part.isBusy)
  }

  /** Jobs have no schedule in time. */
  elapsed(): number | null {
    return null
  }

  obey({ jobs = [] }: Pick<Manifest, 'jobs'>): void {
    const wanted = new Map(jobs.map(({ jobId, share }) => [jobId, share]))
    for (const [jobId, share] of wanted) this.#partOf(jobId).setShare(share)
    for (const [jobId, part] of this.#parts) {
      if (wanted.has(jobId)) continue
      part.end()
      this.#parts.delete(jobId)
    }
  }

  /** Jobs end by being removed from the manifest. There is no stop command that bypasses the master. */
  obeyStops(): void {
    // nothing to do
  }

  /** Each piece is delivered separately and retried until it has arrived. */
  hearAccepted(): void {
    // nothing to do
  }

  async upload(): Promise<void> {
    // nothing to do
  }

  extendLease(untilMs: number): void {
    const isPaused = untilMs === 0
    if (isPaused === this.#isPaused) return
    this.#isPaused = isPaused
    for (const part of this.#parts.values()) part.setPaused(isPaused)
  }

  rejoin(): void {
    // pieces do not depend on a common clock
  }

  /** Abandons the pieces in progress. Other nodes do them again. */
  cancelOpen(): void {
    void this.kill()
  }

  async kill(): Promise<void> {
    for (const part of this.#parts.values()) part.end()
    this.#parts.clear()
  }

  #partOf(jobId: string): AssignedPieces {
    const part = this.#parts.get(jobId) ?? new AssignedPieces(jobId, this.#work, this.#jobs, this.#hooks)
    if (!this.#parts.has(jobId)) part.setPaused(this.#isPaused)
    this.#parts.set(jobId, part)
    return part
  }
}

/** Pause before a failed step is tried again, ms. */
const RETRY_MS = 1000

/** The pieces of one job that belong to one node. */
class AssignedPieces {
  readonly #jobId: string
  readonly #work: JobWork
  readonly #jobs: JobState
  readonly #hooks: Pick<CarriedHooks, 'onChange' | 'onTrouble'>
  readonly #ended = new AbortController()
  readonly #inProgress = new Set<number>()
  readonly #done = new Set<number>()
  #job: Job | null = null
  /** Pieces still to be done, in order. */
  #queue: number[] = []
  #share: Share = []
  #isLoading = false
  #isPaused = false

  constructor(jobId: string, work: JobWork, jobs: JobState, hooks: Pick<CarriedHooks, 'onChange' | 'onTrouble'>) {
    this.#jobId = jobId
    this.#work = work
    this.#jobs = jobs
    this.#hooks = hooks
  }

  /** Whether pieces are in progress or still to be done. */
  get isBusy(): boolean {
    return !this.#ended.signal.aborted && (this.#isLoading || this.#inProgress.size > 0 || this.#queue.length > 0)
  }

  /**
   * Takes a new share. Pieces belong to a share in the same way as arrivals. Pieces in progress are finished, even if
   * they belong to another node now.
   */
  setShare(share: Share): void {
    if (JSON.stringify(share) === JSON.stringify(this.#share)) return
    this.#share = share
    if (!this.#isLoading) void this.#loadProgress()
  }

  /** No new pieces are started while the node has no contact with the cluster. */
  setPaused(isPaused: boolean): void {
    this.#isPaused = isPaused
    this.#startPieces()
  }

  end(): void {
    this.#ended.abort()
  }

  /** Reads which pieces are done already, by any node. */
  async #loadProgress(): Promise<void> {
    this.#isLoading = true
    this.#job ??= (await this.#withRetries(() => this.#jobs.job(this.#jobId))) ?? null
    for (const piece of (await this.#withRetries(() => this.#jobs.delivered(this.#jobId))) ?? []) this.#done.add(piece)
    this.#isLoading = false
    this.#queue = this.#ownPieces().filter((piece) => !this.#done.has(piece) && !this.#inProgress.has(piece))
    this.#startPieces()
  }

  #startPieces(): void {
    while (
      this.#inProgress.size < (this.#work.parallel ?? 1) &&
      !this.#isLoading &&
      !this.#isPaused &&
      !this.#ended.signal.aborted
    ) {
      const piece = this.#queue.shift()
      if (piece === undefined || this.#job === null) break
      this.#inProgress.add(piece)
      void this.#doAndDeliver(this.#job, piece).then(() => {
        this.#inProgress.delete(piece)
        this.#startPieces()
      })
    }
    if (!this.isBusy) this.#hooks.onChange()
  }

  #ownPieces(): number[] {
    if (this.#job?.kind !== this.#work.kind) return []
    return Array.from({ length: this.#job.pieces }, (_, piece) => piece).filter((piece) => owns(this.#share, piece + 1))
  }

  /** Does a piece and delivers its outcome, unless it was interrupted. */
  async #doAndDeliver(job: Job, piece: number): Promise<void> {
    const outcome = await this.#outcomeOf(job, piece)
    const deliver = (what: PieceOutcome): Promise<boolean | undefined> =>
      this.#withRetries(() => this.#jobs.deliver(job.id, piece, what))
    if ((await deliver(outcome)) === undefined)
      await deliver({ ok: false, ...texts({ why: msg('job.resultTooLarge') }) })
    this.#done.add(piece)
  }

  async #outcomeOf(job: Job, piece: number): Promise<PieceOutcome> {
    try {
      return { ok: true, value: (await this.#work.doPiece(job, piece, this.#ended.signal)) ?? null }
    } catch (error) {
      return { ok: false, ...texts({ why: errorReason(error) }) }
    }
  }

  /** Retries a step until it succeeds. Returns undefined after `end()`, or if the step can never succeed. */
  async #withRetries<T>(step: () => Promise<T>): Promise<T | undefined> {
    while (!this.#ended.signal.aborted) {
      try {
        return await step()
      } catch (error) {
        this.#hooks.onTrouble(error)
        if (error instanceof AppError && error.code === 'bad-input') return undefined
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
      }
    }
    return undefined
  }
}
