import type {
  ChannelTarget,
  GrpcChannel,
  IterationEnd,
  ScriptHost,
  ScriptReply,
  ScriptRequest,
  SocketEvents,
  SocketReply,
  SocketRequest,
  VirtualUser,
} from '../../script/host.ts'
import { detailedReasonOf } from '../../../shared/errors.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import type { FoundNames } from '../../../shared/results/counting/found-names.ts'
import { ThinkQueue } from '../iteration/think-queue.ts'
import type { Recorder } from '../measure/recorder.ts'
import { SYSTEM_TIMERS } from '../schedule/pacer.ts'
import type { Timers } from '../schedule/pacer.ts'
import type { RequestLimit } from '../schedule/request-limit.ts'
import type { UserIds } from '../schedule/virtual-users.ts'
import type { Lane } from '../transport/common/lane.ts'
import type { ScriptChannels } from './script-channels.ts'
import { ScriptRecorder, type ScriptWatcher } from './script-recorder.ts'
import { ScriptRequests } from './script-requests.ts'
import type { ScriptRequestsParts } from './script-requests.ts'
import type { ScriptSockets } from './script-sockets.ts'
import { never, ScriptUser } from './script-user.ts'
import type { ScriptServices } from './script-user.ts'
import { ThresholdMetrics } from './threshold-metrics.ts'
import { inBackground } from './in-background.ts'
import type { UserIterations } from '../schedule/user-iterations.ts'
import { gracefulRampDownMs } from '../../../shared/task/load/script-load.ts'
import { RampDown } from './ramp-down.ts'
import { SkippedSleeps } from './skipped-sleeps.ts'
import { takeLongestWaiting } from '../schedule/user-limit.ts'

export interface ScriptLaneParts extends Pick<
  ScriptRequestsParts<ScriptUser>,
  'spec' | 'options' | 'mayReach' | 'perUser'
> {
  /** Executes the script's init code for a new user. */
  createUser(id: number, host: ScriptHost): Promise<VirtualUser>
  ids: UserIds
  userIterations: UserIterations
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

/** How often the lane looks for users that a ramp has stopped, ms. */
const LEAVE_CHECK_MS = 250

/**
 * Executes iterations of a script. Each has a virtual user of its own: one that is free, or else a new one. The requests
 * of all users share the lanes to their targets.
 */
export class ScriptLane implements Lane {
  readonly userIterations: UserIterations
  readonly #parts: ScriptLaneParts
  readonly #timers: Timers
  readonly #recorder: ScriptRecorder
  readonly #requests: ScriptRequests<ScriptUser>
  /** Null until a script opens a WebSocket. */
  #sockets: ScriptSockets | null = null
  /** Null until a script connects a gRPC client. */
  #channels: ScriptChannels | null = null
  readonly #services: ScriptServices
  readonly #free: ScriptUser[] = []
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
  #leaveCheckAt = 0
  /** How many users at the top of `#free` wait for the node's highest rate. */
  #held = 0
  /** When the load begins, ms since the epoch. */
  #loadStart: number | undefined
  #isClosed = false

  constructor(parts: ScriptLaneParts) {
    const { recorder, names, timers = SYSTEM_TIMERS } = parts
    this.#parts = parts
    this.userIterations = parts.userIterations
    this.userIterations.onShare = (share) => this.setShare(share)
    this.#timers = timers
    this.#skippedSleeps = parts.isScheduled ? null : new SkippedSleeps(parts.spec.script ?? { modules: {} })
    const graceMs = gracefulRampDownMs(parts.spec)
    this.#rampDown = graceMs === null ? null : new RampDown(graceMs)
    this.#recorder = new ScriptRecorder(recorder, names, new ThresholdMetrics(parts.spec), (user) => this.#cancel(user))
    this.#recorder.watcher = parts.watcher
    this.#requests = new ScriptRequests({ ...parts, sink: this.#recorder })
    this.#pauses = new ThinkQueue(timers, (slot) => this.#continue(slot))
    this.#services = {
      now: () => timers.now(),
      send: (user, request) =>
        parts.requestLimit === null ? this.#send(user, request) : this.#sendInTurn(user, request, parts.requestLimit),
      connect: (user, request, events) => this.#connect(user, request, events),
      openChannel: (user, target) => this.#openChannel(user, target),
      pause: (user, ms) => this.#pause(user, ms),
      check: (user, name, passed, tags) => this.#recorder.check(user, name, passed, timers.now(), tags),
      record: (user, metric, value, tags) => this.#recorder.metric(user, metric, value, timers.now(), tags),
      groupEnded: (user, group) => this.#recorder.groupEnded(user, group, timers.now()),
      log: parts.log,
    }
  }

  get inFlight(): number {
    return Math.max(0, this.#active.size - this.queued)
  }

  get queued(): number {
    return this.#requests.lanes.reduce((sum, { queued }) => sum + queued, 0)
  }

  get connections(): number {
    return this.#requests.lanes.reduce(
      (sum, { connections }) => sum + connections,
      (this.#sockets?.connections ?? 0) + (this.#channels?.connections ?? 0),
    )
  }

  get pausing(): number {
    return this.#waiting.size
  }

  keepUsers(wanted: number, now: number): number {
    this.#rampDown?.keep(wanted, this.#active, ({ id }) => this.#parts.ids.owns(id), now)
    return this.#rampDown?.size ?? 0
  }

  setWaiting(users: number): void {
    this.#held = users
  }

  setLoadStart(at: number): void {
    this.#loadStart = Math.floor(Date.now() + at - this.#timers.now())
  }

  setShare(share: Share): void {
    this.#parts.ids.setShare(share)
    for (const user of this.#free.splice(0)) this.#makeFree(user)
  }

  send(dueAt: number, n = 1): boolean {
    if (this.#isClosed || this.#active.size + this.#waiting.size >= this.#parts.options.maxInFlight) return false
    const user =
      Math.max(1, this.#held) > this.#free.length ? this.#newUser() : takeLongestWaiting(this.#free, this.#held)!
    this.#active.add(user)
    const { userIterations } = this
    user.iterations = userIterations.begin(user.id, n, user.iterations === 0)
    this.#recorder.began(user, userIterations.numberInRun(user.id, user.iterations, n), dueAt, this.#timers.now())
    if (user.program !== null) this.#iterate(user, user.program)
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
    const users: ScriptUser[] = []
    while (users.length < count && mayContinue()) {
      const user = this.#newUser()
      await this.#prepare(user)
      users.push(user)
    }
    // Reversed, so that a ramp begins with the lowest id.
    for (const user of users.reverse()) this.#free.push(user)
    return users.length
  }

  tick(now: number): void {
    for (const lane of this.#requests.lanes) lane.tick(now)
    if (this.#rampDown !== null) for (const user of this.#rampDown.overdue(now)) this.#cancel(user)
    this.#pauses.sweep(now)
    if (!this.#parts.isScheduled && now >= this.#leaveCheckAt) this.#disconnectStopped(now)
  }

  cancel(now: number): void {
    for (const user of [...this.#active]) this.#cancel(user)
    for (const user of this.#waiting) this.#retire(user)
    this.#waiting.clear()
    for (const lane of this.#requests.lanes) lane.cancel(now)
    this.#pauses.clear()
  }

  close(): void {
    this.#isClosed = true
    this.#requests.close()
    this.#sockets?.close()
    this.#channels?.close()
    this.#pauses.clear()
  }

  /** Without a rate, a user stays free only if the load has no place for it. */
  #disconnectStopped(now: number): void {
    this.#leaveCheckAt = now + LEAVE_CHECK_MS
    for (const user of this.#free.slice(0, Math.max(0, this.#free.length - this.#held))) {
      if (user.wasSeenFree) user.connections.close()
      user.wasSeenFree = true
    }
  }

  #newUser(): ScriptUser {
    const { ids } = this.#parts
    let id = ids.next()
    while (this.userIterations.hasNoneLeft(id)) id = ids.next()
    return new ScriptUser(id, this.#services)
  }

  async #prepare(user: ScriptUser): Promise<VirtualUser> {
    user.program = await this.#parts.createUser(user.id, user)
    user.whenEnded = (end) => this.#ended(user, end)
    return user.program
  }

  async #beginNew(user: ScriptUser): Promise<void> {
    try {
      const program = await this.#prepare(user)
      // The init code has delayed the start of the iteration.
      if (this.#parts.isScheduled) user.lateMs = Math.max(0, this.#timers.now() - user.dueAt)
      if (user.isActive) this.#iterate(user, program)
    } catch (error) {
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
    if (restMs > 0 && !this.userIterations.hasNoneLeft(user.id)) inBackground(this.#wait(user, restMs))
    else this.#makeFree(user)
    if (end.abort !== undefined) this.cancel(now)
    this.#recorder.idle(now)
  }

  async #wait(user: ScriptUser, ms: number): Promise<void> {
    this.#waiting.add(user)
    await this.#pause(user, ms)
    this.#waiting.delete(user)
    this.#makeFree(user)
    this.#recorder.idle(this.#timers.now())
  }

  #makeFree(user: ScriptUser): void {
    if (user.program !== null && this.#parts.ids.owns(user.id) && !this.userIterations.hasNoneLeft(user.id))
      this.#free.push(user)
    else this.#retire(user)
  }

  /** The user executes no further iteration. */
  #retire(user: ScriptUser): void {
    user.program?.stop()
    user.connections.close()
    this.#parts.ids.release(user.id)
    if (user.channels !== null) for (const channel of user.channels) channel.destroy()
  }

  /** Ends an iteration wherever it is. The script cannot be continued, so its user is not used again. */
  #cancel(user: ScriptUser): void {
    if (!user.isActive) return
    this.#recorder.iterationCancelled(user)
    this.#release(user)
    this.#retire(user)
  }

  #release(user: ScriptUser): void {
    user.isActive = false
    this.#active.delete(user)
    this.#rampDown?.ended(user)
    if (this.#parts.spec.transport.connectionScope === 'iteration') user.connections.close()
    this.userIterations.end(user.id)
    if (user.sockets !== null) for (const socket of user.sockets) socket.abandon()
  }

  #send(user: ScriptUser, request: ScriptRequest): Promise<ScriptReply> {
    const now = this.#timers.now()
    const dueAt = this.#dueAt(user, now)
    return user.isActive ? this.#requests.send(user, request, now, dueAt) : never()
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

  async #connect(user: ScriptUser, request: SocketRequest, events: SocketEvents): Promise<SocketReply> {
    const now = this.#timers.now()
    const dueAt = this.#dueAt(user, now)
    const { ScriptSockets } = await import('./script-sockets.ts')
    if (!user.isActive || this.#isClosed) return never()
    this.#sockets ??= new ScriptSockets({ ...this.#parts, recorder: this.#recorder })
    return this.#sockets.connect(user, request, events, now, dueAt)
  }

  async #openChannel(user: ScriptUser, target: ChannelTarget): Promise<GrpcChannel> {
    const { ScriptChannels } = await import('./script-channels.ts')
    if (!user.isActive || this.#isClosed) return never()
    this.#channels ??= new ScriptChannels({
      ...this.#parts,
      recorder: this.#recorder,
      dueAt: (caller) => {
        const dueAt = caller.isActive ? this.#dueAt(caller, this.#timers.now()) : 0
        return caller.isActive ? dueAt : null
      },
    })
    return this.#channels.open(user, target)
  }

  /** Returns the due time of a request that is sent now. Cancels the iteration if nothing may be sent any more. */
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
      this.#paused[slot] = resolve
      this.#pauses.add(slot, this.#timers.now() + length)
    })
  }

  #continue(slot: number): void {
    this.#freePauses.push(slot)
    this.#paused[slot]!()
  }
}
