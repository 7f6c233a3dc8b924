import { sampleWithoutRepeats } from '../../../shared/results/counting/totals/repeated-requests.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { messageOfField, texts } from '../../../shared/messages/message.ts'
import type { Assignment, WorkReport } from '../../../shared/cluster/cluster.ts'
import type { AssignmentPhase, FileProgress, InitialUsers } from '../../../shared/results/run.ts'
import { AppError, detailedReasonOf, type Problem, errorReason } from '../../../shared/errors.ts'
import {
  cumulative,
  instantOf,
  plannedUserCount,
  usersAt,
  type LoadGrowth,
  type LoadProfile,
} from '../../../shared/task/load/load.ts'
import type { Absence, Sample } from '../../../shared/results/sample.ts'
import type { Applied } from '../../backend/cluster-state.ts'
import type { Engine, EngineRun } from '../../engine/run/plan.ts'
import type { TakeTurnsOf } from '../../../shared/cluster/limit-turns.ts'
import { measure } from '../../../shared/cluster/split.ts'
import { reportsProgress, userCount } from '../../../shared/cluster/user-progress.ts'
import { seedOf } from '../../../shared/seed.ts'
import { positionAfterChange } from '../../../shared/task/load/profile-arrivals.ts'
import { AFTER_LAST_MS, graceOf, LONGEST_LEAD_MS } from '../common/run-times.ts'
import type { CarriedHooks, WorkDeps } from '../common/driver.ts'
import { SampleRing } from './sample-ring.ts'
import { UserHandover } from './user-handover.ts'
import { RunSleep } from './run-sleep.ts'
import type { RateDemand } from './rates-of-runs.ts'
import { defined } from '../../../shared/records.ts'
import { awaitsStart, movedTo, startOf } from '../../../shared/task/load/waiting-load.ts'
import type { Workload } from '../../../shared/task/workload.ts'

export interface WorkRunDeps {
  engine: Engine
  /** 0: the engine chooses. */
  threads: () => number
  /** Maximum number of queued or in-flight iterations per run on this node. If null, the task's limit applies. */
  maxInFlight: () => number | null
  /** Throws AppError if this node does not accept the run. */
  admit: (assignment: Assignment) => Promise<void>
  /** Adds the large parts that an assignment leaves out. Throws AppError if one cannot be read. */
  whole: (spec: Workload) => Promise<Workload>
  withFiles?: WorkDeps['withFiles']
  takeTurns?: TakeTurnsOf
  /** Whether other nodes may execute parts of the same run, so that all have to follow one clock. */
  isShared: boolean
  outage?: CarriedHooks['outage']
  /** Steady clock of this node. */
  now: () => number
  /** Converts a time of the cluster's clock to this node's steady clock. */
  toLocal: (at: number) => number
  /** Called when the report has changed; a heartbeat should be sent. */
  onChange: () => void
  /** Called if a data file was read in a way that its author may not expect. */
  onNote: (note: Problem) => void
  /** Called when there is a new sample. */
  onSample: () => void
}

/**
 * If the start command is at most this late, the missed iterations are sent at once, ms. Otherwise they are skipped.
 */
const CATCH_UP_MS = 1500
/** A node that joins late starts sending this long from now, so that its engine threads get the command in time, ms. */
const JOIN_LEAD_MS = 20
const NO_USERS: InitialUsers = { created: 0, wanted: 0 }

/** One run on this node. Makes the engine follow the newest assignment. */
export class WorkRun {
  readonly ring: SampleRing
  /** How often this node has returned to the run after it was drained. */
  readonly returns: number
  readonly #deps: WorkRunDeps
  readonly #users: UserHandover
  #preparation = new AbortController()
  readonly #over = new AbortController()
  #initialUsers: InitialUsers | undefined
  #files: (() => FileProgress) | null = null
  #assignment: Assignment
  #stamp: Applied
  #engineRun: EngineRun | null = null
  #phase: AssignmentPhase = 'prepare'
  #problem: WorkReport['problem']
  #inForce = { profile: '', share: '' }
  #begun = false
  /** False for a machine on its own, which moves the start instead, and for one that joins the run again. */
  #canStartLate: boolean
  /** Start of the run, by this node's steady clock. */
  #beginsAt = 0
  /** Whether the steady clock has stood still since the start (sleep), so that it no longer gives the elapsed time. */
  #hasClockStopped = false
  readonly #sleep = new RunSleep()
  #stopped = false
  #stoppedDirectly = false
  #stopAtMs = Infinity
  #complete = false
  /** Whether the run ended without a last sample. */
  #cutShort = false
  #startTimer: NodeJS.Timeout | undefined
  #lastSample: Sample | null = null
  /**
   * The furthest position in the load profile that the engine has reached (`arrivals.ts`). It is ahead of the plan if
   * a lower rate arrived late.
   */
  #executed = 0
  #leaseUntilMs = Infinity
  #userLimit: { perSecond: number; maxRate: number } | null = null

  /** @param ring the earlier samples of this node if it joins the same run again. Their numbering continues. */
  constructor(assignment: Assignment, stamp: Applied, deps: WorkRunDeps, ring?: SampleRing) {
    this.ring = ring ?? new SampleRing(assignment.runId, assignment.returned?.samples)
    this.returns = assignment.returned?.times ?? 0
    this.#users = new UserHandover(ring !== undefined)
    this.#assignment = assignment
    this.#stamp = stamp
    this.#deps = deps
    this.#canStartLate = deps.isShared && ring === undefined
    void this.#prepare()
  }

  get report(): WorkReport {
    const { taskId, runId } = this.#assignment
    const engine = this.#engineRun
    return {
      taskId,
      runId,
      ...(this.#users.stamp ?? this.#stamp),
      phase: this.#complete && this.ring.allAccepted ? 'stop' : this.#phase,
      ...this.#timing,
      // `initialUsers` lifts the time limit for getting ready.
      ...(this.#files === null || this.#phase !== 'prepare' ? {} : { files: this.#files(), initialUsers: NO_USERS }),
      ...(this.#initialUsers === undefined || this.#begun ? {} : { initialUsers: this.#initialUsers }),
      ...(this.#knowsUsers ? { users: this.#users.progress } : {}),
      ...(this.#cutShort && this.#problem === undefined ? { samples: this.ring.lastSeq } : {}),
      ...(engine === null ? {} : { lane: engine.lane, threads: engine.threads }),
      ...(this.#problem === undefined ? {} : { problem: this.#problem }),
    }
  }

  get #knowsUsers(): boolean {
    return reportsProgress(this.#assignment.load) && this.#begun && !this.#cutShort && this.#problem === undefined
  }

  get #timing(): Pick<WorkReport, 'startAt' | 'elapsedMs'> {
    return this.elapsed !== null
      ? { startAt: Math.round(this.#beginsAt - this.#deps.toLocal(0)), elapsedMs: Math.round(this.elapsed) }
      : {}
  }

  /** Iterations started, or requests sent, in the last measured second. */
  perSecond(count: 'started' | 'requests'): number {
    if (this.#complete || this.#lastSample === null) return 0
    const { tally, warmup } = sampleWithoutRepeats(this.#lastSample)
    return tally[count] + (warmup?.[count] ?? 0)
  }

  /** Time since the start by this node's clock, ms; null if the run has not begun, or that clock stood still. */
  get elapsed(): number | null {
    return this.#begun && !this.#hasClockStopped ? this.#deps.now() - this.#beginsAt : null
  }

  /** Whether the run sends no load, now or later, and all its samples have arrived. */
  get isIdle(): boolean {
    if (this.over) return true
    const { share, shareFromMs } = this.#assignment
    if (measure(share) > 0 || !this.ring.allAccepted) return false
    if (!this.#begun || this.#lastSample === null) return !this.#begun
    const { second, inFlight, queued } = this.#lastSample
    return (second + 1) * 1000 > shareFromMs && inFlight + queued === 0
  }

  /** Whether the run has ended here and all its samples have arrived. */
  get over(): boolean {
    return this.report.phase === 'stop'
  }

  /** Follows the newest assignment. `stamp`: of its manifest. */
  follow(assignment: Assignment, stamp: Applied): void {
    const previous = this.#stamp
    const { load } = this.#assignment
    // A load that has begun cannot be moved, even if a cluster state from an older copy decides its start again.
    const isMoved = !awaitsStart(load) && startOf(load) !== startOf(assignment.load)
    this.#assignment = isMoved ? { ...assignment, load: movedTo(assignment.load, startOf(load)) } : assignment
    this.#stamp = stamp
    if (this.#needsOtherUsers) this.#prepareAgain()
    else this.#apply(previous)
  }

  /** Whether the load of a script was divided again before the start, because a node has come or gone. */
  get #needsOtherUsers(): boolean {
    const { spec, phase, share } = this.#assignment
    if (spec.script === undefined || this.#initialUsers === undefined || this.#begun || this.#complete) return false
    return phase === 'prepare' && measure(share) > 0 && JSON.stringify(share) !== this.#inForce.share
  }

  #prepareAgain(): void {
    this.#preparation.abort()
    this.#preparation = new AbortController()
    void this.#engineRun?.kill()
    this.#engineRun = null
    this.#phase = 'prepare'
    this.#noteInForce(this.#assignment)
    void this.#prepare()
  }

  /** Null once the run has ended here. */
  get demand(): RateDemand | null {
    return this.#complete ? null : { ...this.#assignment, elapsedMs: Math.max(0, this.elapsed ?? 0) }
  }

  /** @param limit `perSecond` is the part of the node's `maxRate` that this run may use. */
  limitUsers(limit: { perSecond: number; maxRate: number } | null): void {
    if (this.#complete) return
    if (limit?.perSecond !== this.#userLimit?.perSecond) this.#engineRun?.limitUsers?.(limit?.perSecond ?? null)
    this.#userLimit = limit
  }

  /** Until when load may be sent, by the steady clock. */
  extendLease(untilMs: number): void {
    this.#leaseUntilMs = untilMs
    if (untilMs !== Infinity) this.#engineRun?.extendLease(untilMs)
  }

  /** Replaces the engine after its clock stood still. The new engine continues at the current time of the run. */
  rejoin(): void {
    const engine = this.#engineRun
    if (engine === null || !this.#begun) return
    this.#noteExecuted()
    this.#sleep.interrupt(this.elapsed, this.#beginsAt)
    this.#hasClockStopped = true
    if (this.#complete) return
    if (this.#stopped) return this.stop(0) // by its own clock the engine would stop too late
    this.#engineRun = null
    this.#begun = false
    this.#users.loseEngine()
    clearTimeout(this.#startTimer)
    void engine.kill()
    void this.#prepare()
  }

  /** Applies a stop command that bypassed the master. It is ignored if the assignment is at least as new. */
  stopBefore(orderNo: number): void {
    if (orderNo <= this.#assignment.orderNo) return
    this.#stoppedDirectly = true
    this.stop(0)
  }

  /**
   * Starts no iteration after `atMs` of the run (0: at once). A later call can only bring this forward. A run that has
   * not begun ends at once.
   */
  stop(atMs: number): void {
    if (atMs < this.#stopAtMs) this.#stopEngine(atMs, graceOf(this.#assignment.spec))
  }

  /**
   * Cancels the open iterations and sends a last sample. Does nothing while this node still has a share of the load.
   */
  cancelOpen(): void {
    if (this.#begun && !this.#complete && measure(this.#assignment.share) === 0) this.#stopEngine(0, 0)
  }

  /** Ends the run at once, without a last sample. */
  async kill(): Promise<void> {
    clearTimeout(this.#startTimer)
    this.#stopped = true
    this.#cutShort ||= !this.#complete
    this.#end()
    this.#preparation.abort()
    await this.#engineRun?.kill()
  }

  async #prepare(): Promise<void> {
    const { signal } = this.#preparation
    let engine: EngineRun
    try {
      await this.#deps.admit(this.#assignment)
      const spec = await this.#completeTask()
      const { runId, load, share } = this.#assignment
      this.#noteInForce(this.#assignment)
      engine = await this.#deps.engine.prepare(
        {
          runId,
          spec,
          load,
          share,
          threads: this.#deps.threads(),
          maxInFlight: this.#deps.maxInFlight(),
          seed: seedOf(runId),
          ...defined({ takeTurns: this.#deps.takeTurns, isSpread: this.#assignment.isSpread }),
          onUsers: (users) => {
            if (!signal.aborted) this.#initialUsers = users
          },
        },
        this.#deps.onNote,
        signal,
      )
    } catch (error) {
      return signal.aborted ? undefined : this.#fail(error)
    }
    if (this.#stopped || signal.aborted) return void engine.kill()
    this.#engineRun = engine
    if (this.#userLimit !== null) engine.limitUsers?.(this.#userLimit.perSecond)
    this.extendLease(this.#leaseUntilMs)
    if (this.#phase === 'prepare') this.#phase = 'armed'
    this.#apply()
    this.#deps.onChange()
  }

  /** The task with its large parts, and with the paths that its large files have on this machine. */
  #completeTask(): Promise<Workload> {
    const { whole, withFiles } = this.#deps
    const { runId, spec } = this.#assignment
    const follow = (progress: () => FileProgress): void => void (this.#files = progress)
    return withFiles === undefined
      ? whole(spec)
      : whole(spec).then((found) => withFiles({ runId, spec: found, over: this.#over.signal, follow }))
  }

  /**
   * Compares the wanted assignment with what is in force, and applies the differences.
   * @param previous the manifest that the node followed until now.
   */
  #apply(previous: Applied = this.#stamp): void {
    const engine = this.#engineRun
    const wanted = this.#assignment
    if (engine === null) return wanted.phase === 'stop' ? this.stop(0) : undefined
    engine.setLimitParts?.(wanted.limitParts ?? {})
    // Set the share first: an engine that begins late sends all due arrivals of its share at once.
    if (this.#begun || wanted.phase === 'run') this.#updateLoad(engine, wanted, previous)
    if (!this.#begun && wanted.phase === 'run') this.#begin(engine, wanted.startAt)
    if (wanted.phase === 'stop') this.stop(this.#stopOf(wanted))
  }

  /**
   * Returns when to stop, ms of the run. After a jump of the cluster's clock, the master's stop time can be far too
   * late. So it is limited to a few seconds from now, or to the handover of the share if that is later.
   */
  #stopOf({ stopAtMs, shareFromMs }: Assignment): number {
    const wantedMs = stopAtMs ?? 0
    return this.elapsed === null
      ? wantedMs
      : Math.min(wantedMs, Math.max(this.elapsed + LONGEST_LEAD_MS, shareFromMs + AFTER_LAST_MS))
  }

  #begin(engine: EngineRun, startAt: number): void {
    const beginsAt = this.#deps.toLocal(startAt)
    const inMs = beginsAt - this.#deps.now()
    this.#begun = true
    this.#hasClockStopped = false
    this.#beginsAt = beginsAt
    this.#sleep.rejoin(beginsAt)
    if (this.#deps.isShared)
      engine.begin(
        beginsAt,
        Math.max(this.#assignment.shareFromMs, this.#aheadMs, inMs < -CATCH_UP_MS ? JOIN_LEAD_MS - inMs : 0),
      )
    else engine.begin(beginsAt)
    void this.#collectSamples(engine, this.#canStartLate ? lateStart(this.#assignment, -inMs) : null)
    this.#canStartLate = false
    this.#startTimer = setTimeout(
      () => {
        if (this.#phase !== 'armed') return
        this.#phase = 'run'
        this.#deps.onChange()
      },
      Math.max(0, inMs),
    )
  }

  #noteExecuted(): void {
    const { elapsed } = this
    if (elapsed !== null && this.#assignment.load.model === 'open' && this.#inForce.profile !== '')
      this.#executed = Math.max(this.#executed, cumulative(JSON.parse(this.#inForce.profile) as LoadProfile, elapsed))
  }

  /**
   * The time of the run up to which a previous engine has already executed the iterations, ms. It can be in the future
   * if that engine learned late of a lower rate.
   */
  get #aheadMs(): number {
    const { load } = this.#assignment
    return load.model === 'open' && this.#executed > 0 ? instantOf(load.profile, this.#executed) : 0
  }

  #updateLoad(engine: EngineRun, wanted: Assignment, previous: Applied): void {
    const profile = profileOf(wanted)
    const share = JSON.stringify(wanted.share)
    if (profile !== '' && profile !== this.#inForce.profile) {
      this.#noteExecuted()
      const { limitScale } = wanted.load
      engine.setProfile(JSON.parse(profile) as LoadProfile, defined<LoadGrowth>({ limitScale }))
    }
    if (!this.#begun) {
      const progress = this.#users.begin(wanted, this.#deps.now() - this.#deps.toLocal(wanted.startAt))
      // Without a change of the share, the threads can count their iterations together.
      const hasRun = progress.some(({ round, begun = 0 }) => wanted.shareFromMs + round + begun > 0)
      if (share !== this.#inForce.share || hasRun) engine.setShare(wanted.share, wanted.shareFromMs, progress)
    } else if (share !== this.#inForce.share && !this.#complete)
      engine.setShare(wanted.share, wanted.shareFromMs, this.#users.change(wanted, previous))
    this.#noteInForce(wanted)
  }

  #noteInForce(assignment: Assignment): void {
    const { runId, load, share } = assignment
    const [before, profile] = [this.#inForce.profile, profileOf(assignment)]
    if (load.model === 'open' && before !== '' && before !== profile)
      this.#executed = positionAfterChange(
        this.#executed,
        JSON.parse(before) as LoadProfile,
        load.profile,
        seedOf(runId),
      )
    this.#inForce = { profile, share: JSON.stringify(share) }
  }

  async #collectSamples(engine: EngineRun, late: Absence | null): Promise<void> {
    try {
      for await (const measured of engine.samples()) {
        this.#beginsAt -= this.#sleep.newlySleptMs(measured)
        const sample = this.#sleep.withPause(measured)
        if (sample.usersHeld && this.#userLimit !== null) sample.maxRate = this.#userLimit.maxRate
        const outage = this.#deps.outage?.()
        if (outage) sample.outage = outage
        if (late !== null && this.#lastSample === null) sample.absences = [late, ...(sample.absences ?? [])]
        this.ring.push(sample.last && this.#stoppedDirectly ? { ...sample, stoppedDirectly: true } : sample)
        this.#lastSample = sample
        if (this.#users.addSample(sample)) this.#deps.onChange()
        if (sample.last) this.#end()
        this.#deps.onSample()
      }
      if (!this.#complete && engine === this.#engineRun) throw new AppError('internal', msg('engine.noLastSample'))
    } catch (error) {
      if (!this.#complete && engine === this.#engineRun) this.#fail(error)
    }
  }

  #fail(error: unknown): void {
    if (this.#stopped && !this.#begun) return this.#end()
    const known =
      error instanceof AppError ? error : new AppError('internal', msg('engine.failed', { reason: errorReason(error) }))
    this.#problem = {
      code: known.code,
      ...texts({ message: detailedReasonOf(known), hint: messageOfField(known, 'hint') }),
    }
    void this.#engineRun?.kill()
    this.#end()
  }

  #stopEngine(atMs: number, graceMs: number): void {
    this.#stopAtMs = atMs
    this.#stopped = true
    if (!this.#begun) return void this.kill()
    this.#phase = 'drain'
    this.#engineRun?.stop(atMs, graceMs)
    this.#deps.onChange()
  }

  #end(): void {
    this.#complete = true
    this.#over.abort()
    this.#users.loseEngine()
    clearTimeout(this.#startTimer)
    this.#deps.onChange()
  }
}

function profileOf({ load }: Assignment): string {
  return JSON.stringify(load.model === 'open' ? load.profile : load.users) ?? ''
}

/**
 * The virtual users that should already be running when a node begins at `atMs` of the run. Unlike arrivals, they cannot
 * catch up. Null if there are none, or if the node has got its share only during the run.
 */
function lateStart({ load, share, shareFromMs }: Assignment, atMs: number): Absence | null {
  if (load.model === 'open' || shareFromMs > 0 || atMs <= 0) return null
  const users = Math.round((usersAt(load, atMs) * userCount(load, share)) / plannedUserCount(load))
  return users > 0 ? { cause: 'late-start', users, atMs } : null
}
