import type { IterationEnd, ScriptHost, ScriptReply, ScriptRequest, VirtualUser } from '../../script/host.ts'
import { detailedReasonOf } from '../../../shared/errors.ts'
import type { FoundNames } from '../../../shared/results/counting/totals/found-names.ts'
import { ThinkQueue } from '../iteration/flow/think-queue.ts'
import type { Recorder } from '../measure/recorder.ts'
import { SYSTEM_TIMERS } from '../schedule/pacer.ts'
import type { Timers } from '../schedule/pacer.ts'
import type { RequestLimit } from '../schedule/request-limit.ts'
import type { Lane } from '../transport/common/lane.ts'
import { ScriptRecorder, type ScriptWatcher } from './script-recorder.ts'
import type { ScriptRequestsParts } from './script-requests.ts'
import { never, ScriptUser } from './script-user.ts'
import type { ScriptServices } from './script-user.ts'
import { ThresholdMetrics } from './threshold-metrics.ts'
import { inBackground } from './in-background.ts'
import { gracefulRampDownMs } from '../../../shared/task/load/script-load.ts'
import { UserPool, type UserPlan } from '../schedule/user-pool.ts'
import { KeptUser } from './kept-user.ts'
import { rankOf, type ScenarioGroup } from './scenario-group.ts'
import { RampDown } from './ramp-down.ts'
import { ScriptNetwork } from './script-network.ts'
import type { UserNumbering } from '../../../shared/task/load/user-numbering.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'

export interface ScriptLaneParts extends Pick<
  ScriptRequestsParts<ScriptUser>,
  'spec' | 'options' | 'mayReach' | 'perUser'
> {
  /** Executes the script's init code for a new user. */
  createUser(id: number, host: ScriptHost): Promise<VirtualUser>
  /** Lets a user go on with another host: after a cancelled iteration, or after another scenario. */
  resumeUser?(user: VirtualUser, id: number, host: ScriptHost): Promise<void>
  userPlan: UserPlan
  /** Both are set if other scenarios have the same users. */
  group?: ScenarioGroup | undefined
  numbering?: UserNumbering | undefined
  /** Minimum duration of an iteration. If it ends sooner, its virtual user waits for the rest of this time. */
  minIterationMs: number
  requestLimit: RequestLimit | null
  /** Whether iterations have planned start times, as they do with an arrival rate. */
  isScheduled: boolean
  recorder: Recorder
  /** Names that the recorder uses. */
  names: FoundNames
  log: ScriptHost['log']
  timers?: Timers
  watcher?: ScriptWatcher | undefined
}

/** Executes iterations of a script, each with a user of the pool. All users share the lanes to their targets. */
export class ScriptLane implements Lane {
  readonly users: UserPool<ScriptUser>
  readonly numbersOnlyStarted = true
  readonly #parts: ScriptLaneParts
  readonly #timers: Timers
  readonly #recorder: ScriptRecorder
  readonly #network: ScriptNetwork
  readonly #services: ScriptServices
  readonly #active = new Set<ScriptUser>()
  readonly #pauses: ThinkQueue
  /** The callback that resumes each pause, indexed by slot. */
  readonly #paused: (() => void)[] = []
  readonly #freePauses: number[] = []
  /** Users that wait after an iteration that was shorter than `minIterationMs`. */
  readonly #waiting = new Set<ScriptUser>()
  readonly #rampDown: RampDown<ScriptUser> | null
  /** Null with a rate, which failures cannot raise. */
  readonly #skippedSleeps: SkippedSleeps | null
  /** When the load begins, ms since the epoch. */
  #loadStart: number | undefined
  #isClosed = false

  constructor(parts: ScriptLaneParts) {
    const { recorder, names, timers = SYSTEM_TIMERS } = parts
    this.#parts = parts
    this.users = new UserPool((id) => this.#newUser(id), parts.userPlan)
    this.#timers = timers
    this.#skippedSleeps = parts.isScheduled ? null : new SkippedSleeps(parts.spec.script ?? { modules: {} })
    const graceMs = gracefulRampDownMs(parts.spec)
    this.#rampDown = graceMs === null ? null : new RampDown(graceMs)
    // A user that moves to another node ends its iteration without a limit.
    this.users.onMoved = (user) => this.#rampDown?.leaveOut(user)
    this.#recorder = new ScriptRecorder(recorder, names, new ThresholdMetrics(parts.spec), (user) => this.#cancel(user))
    this.#recorder.watcher = parts.watcher
    this.#network = new ScriptNetwork({ ...parts, sink: this.#recorder }, () => this.#active.size)
    this.#pauses = new ThinkQueue(timers, (slot) => this.#continue(slot))
    this.#services = {
      sink: this.#recorder,
      now: () => timers.now(),
      dueAt: (user, now) => this.#dueAt(user, now),
      send: (user, request) =>
        parts.requestLimit === null ? this.#send(user, request) : this.#sendInTurn(user, request, parts.requestLimit),
      connect: (user, request, events) => this.#network.connect(user, request, events),
      openChannel: (user, target) => this.#network.openChannel(user, target),
      pause: (user, ms) => this.#pause(user, ms),
      check: (user, name, passed, tags, reply) => this.#recorder.check(user, name, passed, timers.now(), tags, reply),
      record: (user, metric, value, tags) => this.#recorder.metric(user, metric, value, timers.now(), tags),
      groupEnded: (user, group) => this.#recorder.groupEnded(user, group, timers.now()),
      log: parts.log,
    }
  }

  get inFlight(): number {
    return Math.max(0, this.#active.size - this.queued)
  }

  get idleUntil(): number | undefined {
    const allPause = this.#pauses.size === this.#active.size + this.#waiting.size
    return allPause && (this.#rampDown?.size ?? 0) === 0 && this.#network.isIdle ? this.#pauses.nextAt : undefined
  }

  get queued(): number {
    return this.#network.queued
  }

  get connections(): number {
    return this.#network.countConnections(() => new Set([...this.users.own, ...this.#active]))
  }

  get pausing(): number {
    return this.#waiting.size
  }

  keepUsers(wanted: number, now: number): number {
    this.#rampDown?.keep(wanted, now, (user) => this.users.own.has(user))
    return this.#rampDown?.size ?? 0
  }

  setLoadStart(at: number): void {
    this.#loadStart = Math.floor(Date.now() + at - this.#timers.now())
  }

  send(dueAt: number, n = 1): boolean {
    if (this.#isClosed || this.#active.size + this.#waiting.size >= this.#parts.options.maxInFlight) return false
    const user = this.users.take(n)
    if (user === undefined) return false
    const { isNewHere } = user
    this.#active.add(user)
    if (!this.users.hasNoneLeft(user)) this.#rampDown?.began(user)
    user.iterations = this.users.begunBefore
    this.#recorder.began(user, this.users.takenFor, dueAt, this.#timers.now())
    if (isNewHere) this.#countNew(user)
    if (user.program !== null && user.kept.host === user) this.#iterate(user, user.program)
    else inBackground(this.#beginNew(user))
    return true
  }

  /** Opens no connections, because the targets are unknown until the script sends to them. */
  async warm(): Promise<void> {}

  /**
   * Creates up to `count` virtual users, and returns how many were created. Stops early if `mayContinue` returns false.
   * Throws if the script's init code fails.
   */
  async createUsers(count: number, mayContinue: () => boolean): Promise<number> {
    let created = 0
    for (const user of this.users.addInAdvance(count, (one) => rankOf(one, this.#parts.numbering?.reuse))) {
      if (!mayContinue()) break
      await (user.kept.program ?? this.#prepare(user))
      created++
    }
    return created
  }

  tick(now: number): void {
    this.#network.tick(now)
    if (this.#rampDown !== null) for (const user of this.#rampDown.overdue(now)) this.#cancel(user)
    this.#pauses.sweep(now)
  }

  cancel(now: number): void {
    for (const user of [...this.#active]) this.#cancel(user)
    for (const user of this.#waiting) this.users.release(user, user.n)
    this.#waiting.clear()
    this.#network.cancel(now)
    this.#pauses.clear()
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.users.close()
    this.#network.close()
    this.#pauses.clear()
  }

  /** Only the users that are created before the start serve several scenarios. */
  #newUser(id: number): ScriptUser {
    const reuse = this.#parts.numbering?.reuse
    const known = reuse !== undefined && id <= reuse.count ? this.#parts.group?.userOf(reuse.offset + id) : undefined
    return new ScriptUser(id, this.#services, (known ?? new KeptUser<ScriptUser>()).claim())
  }

  /** Counts the users that begin in another way than in k6. */
  #countNew(user: ScriptUser): void {
    if (this.users.isUnplanned(user) && !this.#parts.userPlan.load.isSearch) user.tally.unplannedUsers++
  }

  /** Executes the init code, or takes the program over from its previous host. */
  async #prepare(user: ScriptUser): Promise<VirtualUser> {
    const { kept, id } = user
    // The time of the previous scenario is up, but it may not have noticed yet.
    if (kept.host !== user) kept.host?.services.sink.cancelled(kept.host)
    kept.host = user
    const isNew = kept.program === null
    const program = await (kept.program ??= this.#parts.createUser(id, user))
    if (!isNew) await this.#parts.resumeUser?.(program, id, user)
    user.whenEnded = (end) => this.#ended(user, end)
    return (user.program = program)
  }

  async #beginNew(user: ScriptUser): Promise<void> {
    try {
      const program = await this.#prepare(user)
      // The init code has delayed the start of the iteration.
      if (this.#parts.isScheduled) user.lateMs = Math.max(0, this.#timers.now() - user.dueAt)
      if (user.isActive) this.#iterate(user, program)
    } catch (error) {
      user.kept.program = null
      this.#ended(user, { error: detailedReasonOf(error) })
    }
  }

  #iterate(user: ScriptUser, program: VirtualUser): void {
    const numbers = { ofUser: user.iterations - 1, ofRun: user.n - 1, loadStart: this.#loadStart }
    inBackground(program.iterate(numbers).then(user.whenEnded))
  }

  #ended(user: ScriptUser, end: IterationEnd): void {
    if (!user.isActive) return
    const now = this.#timers.now()
    while (user.groups.length > 0) user.leave()
    this.#recorder.ended(user, end, now)
    this.#release(user)
    const restMs = this.#parts.minIterationMs - (now - user.dueAt)
    const hasSkipped = this.#skippedSleeps?.ended(user, end.error !== null) === true
    if (hasSkipped && restMs <= 0 && end.abort === undefined) user.tally.pausesSkipped++
    if (restMs > 0 && !this.users.hasNoneLeft(user)) inBackground(this.#wait(user, restMs))
    else this.users.release(user, user.n)
    if (end.abort !== undefined) this.cancel(now)
    this.#recorder.idle(now)
  }

  async #wait(user: ScriptUser, ms: number): Promise<void> {
    this.#waiting.add(user)
    await this.#pause(user, ms)
    this.#waiting.delete(user)
    this.users.release(user, user.n)
    this.#recorder.idle(this.#timers.now())
  }

  /** Ends an iteration wherever it is. The user keeps its variables. */
  #cancel(user: ScriptUser): void {
    if (!user.isActive) return
    this.#recorder.iterationCancelled(user)
    this.#release(user)
    user.isCancelled = true
    user.program?.stop()
    // As in k6, the connection of a cancelled request is not used again.
    if (user.inFlight > 0) user.connections.close()
    for (const channel of user.kept.channels ?? []) channel.cancelCalls()
    const next = new ScriptUser(user.id, this.#services, user.kept)
    next.iterations = user.iterations
    this.users.replace(user, next)
    this.users.release(next, user.n)
  }

  #release(user: ScriptUser): void {
    user.isActive = false
    this.#active.delete(user)
    this.#rampDown?.ended(user)
    if (this.#parts.spec.transport.connectionScope === 'iteration') user.connections.close()
    if (user.sockets !== null) for (const socket of user.sockets) socket.abandon()
  }

  /** The wait for `--max-rate` is a pause too. */
  #send(user: ScriptUser, request: ScriptRequest): Promise<ScriptReply> {
    const { turns } = this.#parts.options
    if (turns === undefined || request.flaw !== undefined || turns.take()) return this.#sendNow(user, request)
    return new Promise((resolve) =>
      turns.wait((waitedMs) => {
        if (!user.isActive || user.isCancelled) return false
        const now = this.#timers.now()
        // The requests of a batch wait at the same time.
        user.pausedMs += Math.max(0, Math.min(waitedMs, now - user.limitedUntil))
        user.limitedUntil = Math.max(user.limitedUntil, now)
        resolve(this.#sendNow(user, request))
        return true
      }),
    )
  }

  #sendNow(user: ScriptUser, request: ScriptRequest): Promise<ScriptReply> {
    const now = this.#timers.now()
    const dueAt = this.#dueAt(user, now)
    return user.isActive ? this.#network.requests.send(user, request, now, dueAt) : never()
  }

  /** The wait for `rps` is a pause, so it is no part of any response time. As in k6, redirects do not wait. */
  async #sendInTurn(user: ScriptUser, request: ScriptRequest, limit: RequestLimit): Promise<ScriptReply> {
    const ms = request.spentMs === undefined && request.flaw === undefined ? limit.reserve() : 0
    if (ms > 0) {
      const now = this.#timers.now()
      // The requests of a batch wait at the same time.
      user.pausedMs -= Math.max(0, user.limitedUntil - now)
      user.limitedUntil = now + ms
      await this.#pause(user, ms)
    }
    return this.#send(user, request)
  }

  #dueAt(user: ScriptUser, now: number): number {
    const dueAt = now - user.lateMs
    user.lateMs = 0
    // A cancelled user never gets a reply.
    if (this.#parts.options.maySend?.(now) === false) this.#cancel(user)
    return dueAt
  }

  #pause(user: ScriptUser, ms: number): Promise<void> {
    const length = Math.max(0, ms)
    user.pausedMs += length
    return new Promise((resolve) => {
      const slot = this.#freePauses.pop() ?? this.#paused.length
      this.#paused[slot] = () => user.isCancelled || resolve()
      this.#pauses.add(slot, this.#timers.now() + length)
    })
  }

  #continue(slot: number): void {
    this.#freePauses.push(slot)
    this.#paused[slot]!()
  }
}

/**
 * Notices iterations that a failure has ended before a `sleep()`. As in k6, their users start again at once, which raises
 * the load. Calls are compared instead of times, because many pauses are random.
 */
export class SkippedSleeps {
  readonly #inSource: number
  /** The fewest calls in an iteration that has succeeded; null before the first one. */
  #fewest: number | null = null

  constructor({ modules }: Pick<ScriptSpec, 'modules'>) {
    this.#inSource = Object.values(modules).reduce((sum, text) => sum + (text.match(/\bsleep\)?\(/g)?.length ?? 0), 0)
  }

  /** To be called for each iteration that has ended. Returns whether it has skipped a pause. */
  ended({ sleeps, failed }: { sleeps: number; failed: boolean }, hasThrown: boolean): boolean {
    if (failed || hasThrown) return sleeps < (this.#fewest ?? (hasThrown ? this.#inSource : 0))
    this.#fewest = Math.min(this.#fewest ?? sleeps, sleeps)
    return false
  }
}
