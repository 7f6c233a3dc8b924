import { msg } from '../../../shared/messages/en/cluster.ts'
import { availableParallelism, totalmem } from 'node:os'
import type { Manifest, NodeInfo, NodeOrders, WorkReport } from '../../../shared/cluster/cluster.ts'
import { isSame } from '../../../shared/plain-input.ts'
import type { Outage } from '../../../shared/results/sample.ts'
import { AppError, type Problem, explanationOf, errorReason } from '../../../shared/errors.ts'
import type { Acquired, HeartbeatReply } from '../../backend/cluster-state.ts'
import type { Carried, CarriedHooks, Delivery, Vitals, WorkDeps, WorkNodeDriver } from '../common/driver.ts'
import { DuplicateIdDetector, PROTOCOL } from '../common/process.ts'
import { rounds } from '../common/rounds.ts'
import { MasterCandidate } from '../leadership/candidacy.ts'
import { admitRun, fetchLargeTexts } from './admission.ts'
import { AssignedRuns } from './assigned-runs.ts'
import { ClockOffset, Contact, UnbrokenContact } from './contact.ts'

/** How often all clocks are checked, ms. */
const CHECK_CLOCKS_MS = 250
/**
 * Largest accepted error when the cluster's clock is measured after a clock change or a sleep, ms. If `TRIES`
 * measurements are all less precise, the best of them is used.
 */
const EXACT_MS = 100
const TRIES = 3
/**
 * Each heartbeat and each upload looks at all runs, and each run asks for them. So with more than a few runs, there is a
 * pause between two, in which their reports and samples gather.
 */
const REST = { fewRuns: 8, msPerRun: 0.5, mostMs: 50 }

/**
 * The worker side of a node, for any kind of work. It sends a heartbeat each second, applies the newest manifest and
 * uploads results. It can continue and be stopped without a master, and a missing manifest never changes its work. If
 * it loses contact, it continues until its lease ends. Then it is parked: it sends no load until its manifest is
 * confirmed.
 */
export class MemberDriver implements WorkNodeDriver {
  steppedMs = 0
  followedMs = 0
  readonly #deps: WorkDeps
  readonly #work: Carried
  readonly #clock = new ClockOffset()
  readonly #contact: Contact
  readonly #unbrokenContact: UnbrokenContact
  readonly #candidate: MasterCandidate
  readonly #duplicateId: DuplicateIdDetector
  /** Assumes 50 % CPU usage until the first measurement. */
  #vitals: Vitals = {
    cpuPercent: 50,
    memoryPercent: 0,
    memoryBytes: totalmem(),
    cores: availableParallelism(),
    loopLagMs: 0,
  }
  #measuring = false
  #measured = false
  #beat = 0
  /** The number of the last answered heartbeat, and when the latest heartbeat was sent (monotonic ms). */
  #answered = 0
  #sentAt = 0
  #applied = { epoch: 0, revision: 0 }
  #restMs = 0
  #token = ''
  /** The last renewal of a master's lease that this node has seen. */
  #renewal = ''
  /**
   * The clock offset from before the cluster's clock jumped. Kept until the new offset is measured exactly; null if
   * there was no jump.
   */
  #offsetBefore: number | null = null
  #settings: NodeOrders
  /** The last time at which this node had no work, or had both a master and a confirmed manifest, monotonic ms. */
  #confirmedAt: number
  #parked = false
  /** Why the heartbeats fail; null if the last one was answered. */
  #outage: Outage | null = null
  #lacksMaster = false
  /** When a sleep of the machine was detected, monotonic ms. Replies to earlier requests are ignored. */
  #wokeAt = -Infinity
  /** Whether the cluster's clock is known exactly enough. */
  #hasTime = true
  /** Whether runs must be synchronised again as soon as the cluster's clock is known. */
  #mustRejoin = false
  #inexactMeasurements = 0
  #leaving = false
  #heartbeatNow: () => void = () => undefined
  #uploadNow: () => void = () => undefined

  constructor(deps: WorkDeps, createWork: (hooks: CarriedHooks) => Carried) {
    const { cluster, timings, monotonic } = deps
    this.#deps = deps
    this.#settings = deps.keptOrders?.atStart ?? { drained: null, priority: null }
    this.#contact = new Contact(deps, timings)
    this.#unbrokenContact = new UnbrokenContact(timings)
    this.#duplicateId = new DuplicateIdDetector(deps.identity.boot)
    this.#confirmedAt = monotonic()
    this.#candidate = new MasterCandidate({ cluster, timings, monotonic, self: () => this.info })
    this.#work = createWork({
      isShared: this.#contact.isLimited,
      isFresh: (sentAt) => this.#contact.isFresh({ monotonic: sentAt }),
      outage: () => (this.#parked ? this.#outage : null),
      toLocal: (at) => at - this.#clock.best.offsetMs,
      onChange: () => this.#heartbeatNow(),
      onSample: () => this.#uploadNow(),
      onTrouble: (error) => this.#reportUnreachable(error),
    })
  }

  get info(): NodeInfo {
    const { identity, limits } = this.#deps
    const { offsetMs, errorMs } = this.#clock.best
    return {
      ...identity,
      ...this.#vitals,
      ...(this.#measured ? {} : { unmeasured: true }),
      // A leaving node would not accept the mastership, so it must not be elected.
      priority: this.#leaving ? 0 : (this.#settings.priority ?? identity.priority),
      beat: this.#beat,
      protocol: PROTOCOL,
      maxRate: limits.maxRate,
      startedPerSecond: this.#work.startedPerSecond,
      requestsPerSecond: this.#work.requestsPerSecond,
      rttMs: 2 * errorMs,
      clockOffsetMs: offsetMs,
      clockErrorMs: errorMs,
      drained: this.#settings.drained === true || this.#leaving || this.#deps.carriesLoad === false,
      ...(limits.ownRunsOnly === true && { ownRunsOnly: true }),
      parked: this.#parked,
      maxEpoch: this.#candidate.maxEpoch,
      work: this.#hasTime ? this.#work.reports : this.#work.reports.map(withoutProgress),
    }
  }

  get delivery(): Delivery | undefined {
    return this.#work.delivery
  }

  clusterNow(): number {
    return this.#deps.now() + this.#clock.best.offsetMs
  }

  get watchedMs(): number {
    return this.#unbrokenContact.durationMs(this.#deps.monotonic())
  }

  hasTime(): boolean {
    if (this.#contact.isLimited) this.#checkClocks()
    return this.#hasTime
  }

  elapsed(runId: string): number | null {
    return this.#mustRejoin ? null : this.#work.elapsed(runId)
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.work(signal)
    await this.#work.kill()
    // If the cluster state is unreachable, the others will notice this node's silence.
    await this.#deps.cluster.leave(this.#deps.identity.id, this.#deps.identity.boot).catch(() => undefined)
  }

  async work(signal: AbortSignal): Promise<void> {
    const {
      cluster,
      timings: { heartbeatMs },
    } = this.#deps
    const every = { everyMs: heartbeatMs, signal, onError: (error: unknown) => this.#reportUnreachable(error) }
    await Promise.all([
      rounds(() => this.sendNodeInfo(), {
        ...every,
        restMs: () => this.#restMs,
        everyMs: () => Math.min(this.#untilHeartbeatMs(), this.#candidate.nextHeartbeatInMs),
        subscribe: (wake) => {
          this.#heartbeatNow = wake
          const subscriptions = [
            cluster.watch('work', wake),
            ...(this.#deps.identity.role === 'auto' ? [cluster.watch('master', wake)] : []),
          ]
          return () => subscriptions.forEach((unsubscribe) => unsubscribe())
        },
      }),
      rounds(() => this.#work.upload(), {
        ...every,
        restMs: () => this.#restMs,
        subscribe: (wake) => {
          this.#uploadNow = wake
          return () => undefined
        },
      }),
      this.#contact.isLimited ? rounds(async () => this.#checkClocks(), { ...every, everyMs: CHECK_CLOCKS_MS }) : null,
    ])
  }

  /**
   * Returns the time until the next heartbeat. The interval starts when the last heartbeat was sent, as the lease does.
   * A heartbeat without a reply is retried sooner, to renew the lease quickly after an outage.
   */
  #untilHeartbeatMs(): number {
    const {
      monotonic,
      timings: { heartbeatMs },
    } = this.#deps
    const retryMs = heartbeatMs / 4
    return this.#answered === this.#beat ? Math.max(retryMs, this.#sentAt + heartbeatMs - monotonic()) : retryMs
  }

  async sendNodeInfo(): Promise<void> {
    const beat = (this.#beat += 1)
    this.#measure()
    const sent = this.#contact.mark()
    this.#sentAt = sent.monotonic
    const reply = await this.#deps.cluster.heartbeat(this.info, this.#applied).catch((error: unknown) => {
      if (this.#outage !== 'redis-disk') this.#outage = outageOf(error)
      throw error
    })
    this.#outage = null
    this.#answered = beat
    // Detect a sleep during the request: it would look like a jump of the cluster's clock.
    if (this.#contact.isLimited) this.#checkClocks()
    const idStatus = this.#duplicateId.check(reply, this.#deps.monotonic())
    if (idStatus === 'taken') return this.#deps.onIdTaken?.()
    const isFresh = this.#contact.isFresh(sent) && sent.monotonic >= this.#wokeAt
    this.#noteMaster(reply.master)
    const steppedMs = isFresh ? this.#measureClock(sent.now, reply.now) : 0
    this.#unbrokenContact.record({
      askedAt: sent.monotonic,
      at: this.#deps.monotonic(),
      beat,
      previousBeat: reply.heardBefore,
      isSteady: isFresh && steppedMs === 0,
    })
    // Apply the manifest before extending the lease, so that nothing outdated is sent.
    const isConfirmed = this.#applyReply(reply, sent.monotonic, isFresh)
    const mayContinue = isFresh && this.#mayContinue(isConfirmed, reply.master !== null) && !this.#mustRejoin
    if (idStatus === 'unsure') this.#pause()
    else if (mayContinue) this.#continue(sent)
  }

  tryBeMaster(remembered: number): Promise<Acquired | null> {
    return this.#candidate.tryBeMaster(remembered)
  }

  onChance(wake: () => void): () => void {
    return this.#candidate.onChance(wake)
  }

  async drain(signal: AbortSignal): Promise<void> {
    this.#leaving = true
    this.#candidate.setDisabled(true)
    this.#heartbeatNow()
    if (!this.#work.isIdle) await this.#untilIdle(signal)
  }

  async cancelOpen(signal: AbortSignal): Promise<void> {
    this.#work.cancelOpen()
    await this.#untilIdle(signal)
  }

  async #untilIdle(signal: AbortSignal): Promise<void> {
    const idle = new AbortController()
    await rounds(
      async () => {
        if (this.#work.isIdle) idle.abort()
        else this.#heartbeatNow()
      },
      {
        everyMs: this.#deps.timings.heartbeatMs / 4,
        signal: AbortSignal.any([signal, idle.signal]),
        onError: () => undefined,
      },
    )
  }

  suspend(): void {
    this.#candidate.setDisabled(true)
    this.#contact.revoke()
    this.#checkClocks()
  }

  resume(): void {
    this.#candidate.setDisabled(this.#leaving)
    this.#heartbeatNow()
  }

  /** Returns whether this node follows its newest manifest. */
  #applyReply(reply: HeartbeatReply, sentAt: number, isFresh: boolean): boolean {
    this.#candidate.recordHeartbeat(reply, sentAt)
    const isNew = reply.manifest !== null && this.#receiveManifest(reply.manifest)
    this.#work.obeyStops(reply.stops)
    if (isFresh) this.#work.hearAccepted(reply.accepted, sentAt)
    return isNew || reply.confirmed
  }

  /** Accepts only newer manifests for this process. Each epoch has one token, and revisions rise within an epoch. */
  #receiveManifest(manifest: Manifest): boolean {
    const { epoch, revision, token, boot, orders } = manifest
    if (boot !== this.#deps.identity.boot || epoch < this.#applied.epoch) return false
    if (epoch === this.#applied.epoch && (revision <= this.#applied.revision || token !== this.#token)) return false
    this.#applied = { epoch, revision }
    this.#token = token
    this.#followOrders(orders)
    this.#restMs = Math.min(REST.mostMs, (manifest.assignments.length - REST.fewRuns) * REST.msPerRun)
    this.#candidate.noteEpoch(epoch)
    this.#work.obey(manifest, this.#applied)
    this.#heartbeatNow()
    return true
  }

  #followOrders({ drained, priority }: NodeOrders): void {
    const before = this.#settings
    this.#settings = { drained: drained ?? before.drained, priority: priority ?? before.priority }
    if (!isSame(before, this.#settings)) this.#deps.keptOrders?.save(this.#settings)
  }

  /** A paused node continues only with a confirmed manifest, because its work may belong to another node by now. */
  #mayContinue(isConfirmed: boolean, hasMaster: boolean): boolean {
    const {
      monotonic,
      timings: { ordersMs, runLeaseMs },
    } = this.#deps
    const isWorking = this.#work.carries
    if (!isWorking || (isConfirmed && hasMaster)) this.#confirmedAt = monotonic()
    const isInTime = monotonic() - this.#confirmedAt < ordersMs - runLeaseMs
    this.#lacksMaster = !isInTime && !hasMaster
    return isInTime && (isConfirmed || !this.#parked || !isWorking)
  }

  #continue(sent: ReturnType<Contact['mark']>): void {
    this.#contact.renew(sent)
    this.#work.extendLease(this.#contact.untilMs)
    if (this.#parked) this.#park(false)
  }

  /** Stops sending: another process with this id may have the work by now. */
  #pause(): void {
    this.#contact.revoke()
    if (this.#contact.isLimited) this.#checkClocks()
  }

  #checkClocks(): void {
    const { isOver, slept } = this.#contact.checkClocks()
    if (slept) this.#wakeUp()
    if ((isOver || slept) && !this.#parked) this.#park(true)
  }

  /**
   * The monotonic clock stood still during a sleep, so the measured offset of the cluster's clock and the elapsed time
   * of the runs are wrong.
   */
  #wakeUp(): void {
    this.#contact.revoke()
    this.#unbrokenContact.break()
    this.#clock.reset()
    this.#wokeAt = this.#deps.monotonic()
    this.#hasTime = false
    this.#offsetBefore = null
    this.#mustRejoin = true
    this.#heartbeatNow()
  }

  /**
   * A master that renews its lease is alive, so it has already corrected the start times for earlier jumps of the
   * clock.
   */
  #noteMaster(master: HeartbeatReply['master']): void {
    const renewal = master === null ? this.#renewal : `${master.epoch} ${master.renews}`
    if (renewal !== this.#renewal) this.followedMs = this.steppedMs
    this.#renewal = renewal
  }

  /** Measures the cluster's clock. Returns how far it has jumped, ms. */
  #measureClock(askedAt: number, clusterNow: number): number {
    const { offsetMs } = this.#clock.best
    const steppedMs = this.#clock.add(askedAt, clusterNow, this.#deps.now())
    if (steppedMs !== 0) {
      this.#offsetBefore ??= offsetMs
      this.#hasTime = false
    }
    if (!this.#hasTime) this.#refineClock()
    return steppedMs
  }

  /**
   * Measures the clock again until the result is exact. A node that joins a run computes the start time from it, so an
   * error would last until the end of the run.
   */
  #refineClock(): void {
    if (this.#clock.best.errorMs > EXACT_MS && ++this.#inexactMeasurements < TRIES) return this.#heartbeatNow()
    this.#inexactMeasurements = 0
    this.#hasTime = true
    this.steppedMs += this.#clock.best.offsetMs - (this.#offsetBefore ?? this.#clock.best.offsetMs)
    this.#offsetBefore = null
    if (!this.#mustRejoin) return
    this.#mustRejoin = false
    this.#work.rejoin()
  }

  #park(parked: boolean): void {
    this.#parked = parked
    if (parked) this.#work.extendLease(0)
    const isWorking = this.#work.carries
    if (isWorking && parked)
      this.#deps.onNotice({
        id: 'contact',
        level: 'bad',
        text: msg(this.#lacksMaster ? 'node.noMaster' : 'node.cutOff'),
      })
    if (isWorking && !parked) this.#deps.onNotice({ id: 'contact', level: 'info', text: msg('node.reconnected') })
    this.#heartbeatNow()
  }

  /** Runs in the background, so that heartbeats never wait for a measurement. */
  #measure(): void {
    if (this.#measuring) return
    this.#measuring = true
    this.#deps
      .vitals(!this.#work.isIdle)
      .then(
        (vitals) => this.#setVitals(vitals),
        () => undefined,
      )
      .finally(() => (this.#measuring = false))
  }

  /** The first measurement is sent at once, because the other nodes only know assumed values until then. */
  #setVitals(vitals: Vitals): void {
    const isFirst = !this.#measured
    this.#vitals = vitals
    this.#measured = true
    if (isFirst) this.#heartbeatNow()
  }

  #reportUnreachable(error: unknown): void {
    this.#deps.onNotice({
      id: 'cluster',
      level: 'warn',
      text: msg('cluster.unreachable', { reason: errorReason(error) }),
    })
  }
}

function outageOf(error: unknown): Outage {
  return error instanceof AppError && error.messages?.['message']?.key === 'redis.cannot-save'
    ? 'redis-disk'
    : 'cut-off'
}

/** Removes the elapsed time from a report, so that no other node takes it for the progress of the run. */
function withoutProgress({ elapsedMs: _, ...report }: WorkReport): WorkReport {
  return report
}

/** Executes runs of load tests. */
export class StressWorkDriver extends MemberDriver {
  constructor(deps: WorkDeps) {
    const {
      cluster,
      engine,
      threads,
      now,
      monotonic,
      identity: { id, name, boot },
      limits,
      admit,
      whole,
    } = deps
    const onNote = (note: Problem): void => {
      const problem = explanationOf(note)
      const text = note.path === '' ? problem : msg('text.placed', { place: note.path, problem })
      const kind = note.messages?.['message']?.key === 'script.logLine' ? { isLog: true } : {}
      deps.onNotice({ id: `${note.path}: ${note.message}`, level: 'warn', text, isBrief: true, ...kind })
    }
    super(
      deps,
      (hooks) =>
        new AssignedRuns({
          ...hooks,
          onNote,
          cluster,
          engine,
          threads: () => (threads > 0 ? threads : (limits.threads ?? 0)),
          now,
          monotonic,
          nodeId: id,
          boot,
          maxRate: () => limits.maxRate,
          maxInFlight: () => limits.maxInFlight,
          admit: (assignment) => admitRun({ name, limits, admit }, assignment),
          whole: (spec) => fetchLargeTexts(spec, whole),
          withFiles: deps.withFiles,
          takeTurns: (request) => cluster.takeTurns({ ...request, boot }),
        }),
    )
  }
}
