import type { Share } from '../../../shared/cluster/cluster.ts'
import { measure } from '../../../shared/cluster/split.ts'
import type { UserProgress } from '../../../shared/results/sample.ts'
import type { Histogram } from '../../../shared/results/histogram.ts'
import { usersAt } from '../../../shared/task/load/load.ts'
import type { ClosedLoad, LoadProfile, LoadGrowth, OpenLoad } from '../../../shared/task/load/load.ts'
import type { ThreadVitals } from '../measure/health.ts'
import type { Recorder } from '../measure/recorder.ts'
import { Batches, BATCH_MS, batchSize } from '../schedule/batches.ts'
import { ClosedFeed } from '../schedule/closed-feed.ts'
import { OpenFeed } from '../schedule/open-feed.ts'
import type { Feed } from '../schedule/feed.ts'
import { Pacer, SYSTEM_TIMERS } from '../schedule/pacer.ts'
import type { Ticker, Timers } from '../schedule/pacer.ts'
import { Schedule } from '../schedule/schedule.ts'
import type { LaneUsers } from '../schedule/user-pool.ts'
import type { Lane } from '../transport/common/lane.ts'
import { ENDLESS } from './run-lease.ts'
import type { Lease } from './run-lease.ts'
import { ShareLimits, type Limits } from './share-limits.ts'
import type { ListedUsers } from '../../../shared/cluster/added-users.ts'
import type { Part } from '../schedule/thread-parts.ts'
import type { Handover, TakeOver, ThreadPlan, ThreadSecond } from './thread-messages.ts'
import { RunPauses } from './run-pauses.ts'
import { RequestTurns } from '../schedule/request-turns.ts'
import { StartedNumbers } from '../schedule/started-numbers.ts'
import type { RunWaits } from '../schedule/run-time.ts'
import { courseOf, movedTo, startOf } from '../../../shared/task/load/waiting-load.ts'
import { isSame } from '../../../shared/plain-input.ts'

/** Interval for checking timeouts, opening connections and serving virtual users without a connection. */
export const HOUSEKEEPING_MS = 25
/** An idle thread leaves out up to this many in a row. With few users, they would be a quarter of a run's CPU time. */
const MOST_SKIPPED = 9
const SECOND_MS = 1000
/** The lane may notice a timeout this much later. */
const TIMEOUT_MARGIN_MS = 1000
/** The thread wakes at least every 250 ms, so a gap longer than this means that it was suspended. */
const SUSPENDED_AFTER_MS = 1500
/** How long the users have for their `once: leave` steps after the last iteration. */
const LEAVE_WITHIN_MS = 30_000

export interface ThreadRunParts {
  plan: Pick<ThreadPlan, 'load' | 'share' | 'seed' | 'counter'>
  lane: Lane
  users?: LaneUsers | undefined
  waits?: RunWaits | undefined
  /** Those that the lane has among its options. */
  turns?: RequestTurns
  /** The object from which the lane reads its limits. It is changed in place when the share changes. */
  limits: Limits
  /** Unlimited by default. */
  lease?: Lease
  /** The pauses during which the clock of `timers` stood still. */
  pauses?: RunPauses
  recorder: Recorder
  ticker: Ticker | null
  /** Measures the thread's own CPU use and delays; see `VitalsMeter`. */
  vitals: { tick(now: number, skipped: number): void; drain(lateness: Histogram): ThreadVitals }
  /** Timeout of one iteration: how long to wait for responses after the end of the load. */
  timeoutMs: number
  /**
   * Set for a script, whose load ends as in k6: iterations still running this long after the duration are cancelled,
   * and those that could not start count as dropped.
   */
  gracefulStopMs?: number
  /**
   * The number of the last iteration that has a row of unique data; unlimited by default. Later arrivals are dropped,
   * and virtual users stop there.
   */
  lastRow?: number
  emit: (second: ThreadSecond) => void
  timers?: Timers
}

/**
 * One thread's part of a run. When the pacer wakes the thread, the feed starts iterations, the lane sends them and the
 * recorder counts them. A second is closed once all its arrivals were passed to the lane, so that it contains exactly
 * what the profile plans for it. The run ends when the load is over and every iteration has ended, or when the wait for
 * responses times out.
 */
export class ThreadRun {
  readonly #parts: ThreadRunParts
  readonly #timers: Timers
  readonly #feed: Feed
  readonly #pacer: Pacer
  readonly #batches: Batches
  readonly #lease: Lease
  readonly #pauses: RunPauses
  readonly #limits: ShareLimits
  readonly #turns: RequestTurns
  /** An arrival was dropped for the `--max-rate` of the node in this second. */
  #isHeld = false
  #share: Share
  #listed: ListedUsers | undefined
  /** With the changes of its start and of the number of users. */
  #load: ThreadPlan['load']
  /** Number of arrivals in a batch; 0 if the current second is sent without batches. */
  #batchSize = 0
  /** Limits that will apply later, ordered by their instants. Without a part, no users come or go. */
  #pendingLimits: { fromMs: number; limits: Limits; part?: Part }[] = []
  /** The start of the run on the thread's clock; Infinity before {@link begin}. Each pause makes it earlier. */
  #startedAt = Infinity
  #second = 0
  /** When arrivals were last started. Their delay is the time from when they were due until this instant. */
  #passAt = 0
  #underway = false
  #isStarting = false
  /** True if the last call of `#startDue` dropped arrivals in bulk. */
  #isOverloaded = false
  #overSinceMs = Infinity
  #stopUntilMs = Infinity
  #stopMs = Infinity
  #joinedMs = 0
  #leavingFromMs = Infinity
  /** Since when no iteration is in progress, ms of the run; Infinity while one is. */
  #idleSinceMs = 0
  #vitals: { at: number; measured: ThreadVitals } | null = null
  #timer: unknown
  /** How many intervals the timer of the housekeeping leaves out. */
  #skipped = 0
  /** True while a callback is scheduled to start the next iterations of idle virtual users. */
  #usersPending = false
  #ended = false

  constructor(parts: ThreadRunParts) {
    this.#parts = parts
    this.#timers = parts.timers ?? SYSTEM_TIMERS
    this.#lease = parts.lease ?? ENDLESS
    this.#pauses = parts.pauses ?? new RunPauses()
    this.#limits = new ShareLimits(parts.limits, () => parts.recorder.outstanding)
    this.#turns = parts.turns ?? new RequestTurns(false, this.#timers)
    this.#turns.sent = () => parts.recorder.requests
    this.#share = parts.plan.share
    this.#load = parts.plan.load
    this.#feed = this.#load.model === 'closed' ? this.#closedFeed(this.#load) : this.#openFeed(this.#load)
    this.#pacer = new Pacer((now) => this.#work(now), parts.ticker, this.#timers)
    this.#batches = new Batches(this.#feed, this.#timers, () => this.#mayContinueBatch())
    this.#housekeep()
  }

  /** Starts the run at `at` on the thread's clock, as it was before any pause. Arrivals due before `fromMs` are skipped. */
  begin(at: number, fromMs = 0): void {
    if (this.#ended || this.#startedAt !== Infinity) return
    if (fromMs > 0) {
      this.#feed.skip(fromMs)
      this.#parts.users?.expectMoved(at + fromMs)
      this.#parts.users?.iterations?.noteShare([], true)
    }
    this.#joinedMs = fromMs
    this.#start(at, fromMs)
  }

  /** Gives up a fraction of the load for a new thread: arrivals from `fromMs` on, and users who have not started. */
  handOver(fraction: number, fromMs: number): Handover | null {
    if (this.#pauses.isWaiting && !this.#ended) this.#resume(this.#timers.now())
    const [{ users, limits }, { sleptMs }] = [this.#parts, this.#pauses]
    const nowMs = this.#timers.now() - this.#startedAt
    if (this.#ended || this.#feed.ended(nowMs) || this.#pendingLimits.length > 0) return null
    const own = { share: this.#share, listed: this.#listed }
    const counted = users?.iterations?.counted ?? []
    const divided = this.#feed.divide({ own, fraction, fromMs: fromMs + sleptMs, users }, nowMs)
    if (divided === null) return null
    this.#setPart(divided.kept)
    // Until then, the thread needs its whole limits.
    if (divided.fromMs > nowMs) {
      const { maxConnections, maxInFlight } = limits
      this.#pendingLimits.push({ fromMs: divided.fromMs, limits: { maxConnections, maxInFlight } })
    }
    return { ...divided, counted, sleptMs }
  }

  /** Like {@link begin}, for a thread that is added to a run. */
  takeOver(at: number, taken: TakeOver, limits: Limits): void {
    this.#feed.takeOver(taken)
    this.#setPart(taken.part)
    this.#parts.users?.iterations?.noteShare(taken.counted, false)
    this.#limits.change(limits)
    this.#pauses.sleptMs = taken.sleptMs
    this.#start(at - taken.sleptMs, taken.shares[0]!.fromMs)
  }

  /** For the most recent share. */
  setLimits(limits: Limits): void {
    const pending = this.#pendingLimits.at(-1)
    if (pending === undefined) this.#limits.change(limits)
    else pending.limits = limits
  }

  #setPart({ share, listed }: Part): void {
    this.#share = share
    this.#listed = listed
    this.#parts.users?.setShare(share, this.#timers.now(), false, listed)
  }

  #start(at: number, fromMs: number): void {
    const { counter } = this.#parts.plan
    // In a cluster, other nodes may send the arrivals of a thread that was suspended, with the numbers of these.
    if (counter !== undefined && !this.#lease.isLimited && measure(counter.share) === 1)
      this.#feed.numbers?.countTogether(counter.memory)
    this.#startedAt = at
    this.#pauses.ignoreSleep()
    this.#second = Math.floor(fromMs / SECOND_MS)
    this.#passAt = this.#timers.now()
    this.#parts.recorder.begin(at)
    this.#parts.lane.setLoadStart?.(at + startOf(this.#load))
    this.#tellTime(this.#passAt)
    this.#tune(0, 0)
    this.#pacer.start()
  }

  /** @param limits new limits for the most recent share. A higher rate can raise them. */
  setProfile(profile: LoadProfile, limits?: Limits, growth?: LoadGrowth): void {
    if (limits !== undefined) this.setLimits(limits)
    const isOnlyMoved = this.#moveTo(profile.waitMs) && isSame(courseOf(this.#load), profile)
    this.#load = this.#feed.setProfile(profile) ?? this.#load
    if (!isOnlyMoved) this.#parts.users?.setLoad({ ...this.#load, ...growth })
    // Its first user may come to a rate limit before the next housekeeping.
    if (this.#startedAt !== Infinity && !this.#ended) this.#tellTime(this.#timers.now())
    this.#replan()
  }

  /** Returns whether the load has got another start. */
  #moveTo(startMs: number | undefined): boolean {
    const moved = movedTo(this.#load, startMs)
    if (moved === this.#load) return false
    this.#load = moved
    this.#parts.recorder.moveWarmupEnd(moved.warmupMs)
    if (this.#startedAt !== Infinity) this.#parts.lane.setLoadStart?.(this.#startedAt + startOf(moved))
    return true
  }

  setShare(share: Share, fromMs: number, limits: Limits, progress?: UserProgress[], listed?: ListedUsers): void {
    this.#share = share
    this.#listed = listed
    const pending = { fromMs, limits, part: { share, listed } }
    this.#pendingLimits = [...this.#pendingLimits.filter((earlier) => earlier.fromMs < fromMs), pending]
    this.#feed.setShare(share, fromMs, progress, listed)
    this.#feed.numbers?.countAloneFrom(fromMs)
    this.#replan()
  }

  /** See EngineRun.limitUsers. @param turns null if the rate is 0, undefined without a limit. */
  limitUsers(turns: SharedArrayBuffer | null | undefined): void {
    this.#turns.share(turns)
    this.#feed.limitUsers?.(turns === undefined ? undefined : this.#turns)
    if (this.#skipped > 0) this.#replan()
  }

  /** See EngineRun.stop. */
  stop(atMs: number, graceMs: number): void {
    const nowMs = this.#timers.now() - this.#startedAt
    this.#feed.limit(atMs > 0 ? atMs : nowMs)
    this.#stopMs = Math.min(this.#stopMs, atMs > 0 ? atMs : nowMs)
    this.#stopUntilMs = Math.min(this.#stopUntilMs, Math.max(atMs, nowMs) + graceMs)
    if (this.#startedAt === Infinity && atMs <= 0) this.#end(this.#timers.now())
    else this.#replan()
  }

  /** After a command, the thread may no longer be idle for as long as it has expected. */
  #replan(): void {
    if (this.#skipped === 0 || this.#ended) return this.#pacer.wake()
    this.#timers.clear(this.#timer)
    this.#housekeep()
  }

  #closedFeed(load: ClosedLoad): Feed {
    const { plan, recorder, lane, users, limits, lastRow } = this.#parts
    const feed = new ClosedFeed(
      load,
      plan.share,
      () => recorder.outstanding + (lane.pausing ?? 0),
      (dueMs, n) => this.#startIteration(dueMs, n),
      lastRow,
      plan.counter,
    )
    feed.laneUsers = users
    feed.userIterations = users?.iterations
    feed.limits = limits
    feed.onWaiting = (waiting) => users?.setWaiting(waiting)
    feed.keepUsers = (wanted) => lane.keepUsers?.(wanted, this.#passAt) ?? 0
    recorder.onIdle = this.#turns.onFree = () => this.#whenUserIdle()
    return feed
  }

  #openFeed({ profile, arrivals }: OpenLoad): Feed {
    const { plan, recorder, lane } = this.#parts
    const schedule = new Schedule({ profile, arrivals, share: plan.share, seed: plan.seed })
    const feed = new OpenFeed(schedule, (dueMs, n) => this.#startIteration(dueMs, n), {
      warmupMs: () => this.#load.warmupMs,
      dropped: (count, fromMs, toMs) => {
        this.#isOverloaded = true
        recorder.plannedAndDropped(count, this.#startedAt + fromMs, this.#startedAt + toMs, this.#passAt)
      },
    })
    if (lane.numbersOnlyStarted) feed.numbers = new StartedNumbers()
    recorder.onIdle = (now) => this.#whenIdle(now)
    return feed
  }

  #startIteration(dueMs: number, n: number): boolean {
    const { lane, recorder, lastRow = Infinity } = this.#parts
    const now = Math.max(this.#passAt, recorder.lastSentAt)
    // An arrival that is started early, in a batch, counts as due now.
    const dueAt = Math.min(this.#startedAt + dueMs, now)
    recorder.planned(dueAt, now)
    this.#idleSinceMs = Infinity
    const isHeld = this.#load.model === 'open' && !this.#turns.admitsArrival()
    this.#isHeld ||= isHeld
    const isAccepted = !isHeld && n <= lastRow && lane.send(dueAt, n)
    if (isAccepted) this.#limits.countStarted()
    else recorder.dropped(dueAt)
    return isAccepted
  }

  /** Called by the pacer: starts what is due, closes seconds, and returns when to be called again. */
  #work(now: number): number {
    if (this.#pauses.isWaiting) this.#resume(now)
    const nowMs = now - this.#startedAt
    if (!this.#underway && nowMs >= 0) this.#startMeasuring()
    while (nowMs >= this.#secondEndMs()) {
      this.#startDue(now)
      if (this.#endIfOver(now)) return Infinity
      this.#closeSecond(now, false)
    }
    this.#startDue(now)
    if (this.#endIfOver(now)) return Infinity
    const batchEndMs =
      this.#mayStartEarly(now) && this.#hasRoomFor(this.#batchSize) ? this.#startBatch(nowMs) : -Infinity
    const { endMs } = this.#feed
    const nextMs = Math.max(this.#feed.wakeMs(nowMs, nowMs + HOUSEKEEPING_MS), batchEndMs)
    return this.#startedAt + Math.min(nextMs, this.#secondEndMs(), endMs > nowMs ? endMs : Infinity)
  }

  /** The time of the run went on while the thread's clock stood still. */
  #resume(now: number): void {
    // After a sleep, a node of a cluster joins the run again with a new engine.
    if (this.#lease.isLimited) this.#pauses.ignoreSleep()
    for (const { at, ms } of this.#pauses.take()) {
      const fromMs = Math.max(at - this.#startedAt, this.#second * SECOND_MS)
      this.#startedAt -= ms
      this.#parts.recorder.moveStart(this.#startedAt, now)
      if (at - this.#startedAt > fromMs) this.#passOver(fromMs, at - this.#startedAt, now)
    }
    this.#tellTime(now)
  }

  #tellTime(now: number): void {
    const { waits, recorder, lane } = this.#parts
    if (waits === undefined) return
    const activeUsers = (at: number): number => this.#feed.activeAt?.(at - this.#startedAt) ?? recorder.outstanding
    waits.tick(now, {
      startedAt: this.#startedAt,
      endMs: this.#feed.endMs,
      stopMs: this.#stopMs,
      startsNoMore: this.#overSinceMs < Infinity,
      joinedMs: Math.max(this.#joinedMs, startOf(this.#load)),
      loadStartMs: startOf(this.#load),
      activeUsers,
      hasSurplus: (at) => recorder.outstanding + (lane.pausing ?? 0) > activeUsers(at),
    })
  }

  /** Closes the seconds of a pause, and drops what was due in them. */
  #passOver(fromMs: number, untilMs: number, now: number): void {
    const { recorder } = this.#parts
    const feed = this.#feed
    this.#pauses.report(fromMs, untilMs)
    // In a cluster, other nodes may have sent these arrivals. Only the master knows, and counts the rest as lost.
    if (this.#lease.isLimited || feed.takeBefore === undefined) feed.skip(untilMs)
    for (;;) {
      if (feed.takeBefore !== undefined) {
        const toMs = Math.min(untilMs, this.#secondEndMs())
        recorder.cutOff(feed.takeBefore(Math.min(toMs, this.#load.warmupMs)), true)
        recorder.cutOff(feed.takeBefore(toMs))
      }
      if (this.#secondEndMs() > Math.min(untilMs, feed.endMs)) break
      this.#closeSecond(now, false)
    }
    if (untilMs >= feed.endMs) this.#overSinceMs = Math.min(this.#overSinceMs, feed.endMs)
  }

  #mayStartEarly(now: number): boolean {
    return this.#batchSize > 0 && !this.#ended && now >= this.#startedAt && this.#lease.holds(now + BATCH_MS)
  }

  /** Whether a batch fits the limits. If not, it would wait for connections or be dropped, even with a fast target. */
  #hasRoomFor(iterations: number): boolean {
    const { recorder, limits } = this.#parts
    return recorder.outstanding + iterations <= Math.min(limits.maxConnections, limits.maxInFlight)
  }

  /** Returns when the batch ends. It never runs past the end of the second, a change of share or the warm-up. */
  #startBatch(nowMs: number): number {
    const { warmupMs } = this.#load
    const nextShareMs = this.#pendingLimits[0]?.fromMs ?? Infinity
    const endMs = Math.min(nowMs + BATCH_MS, this.#secondEndMs(), nextShareMs, nowMs < warmupMs ? warmupMs : Infinity)
    this.#batches.startBefore(endMs)
    return endMs
  }

  /** Called between the groups of a batch. Checks the lease again, and starts the arrivals that are due by now. */
  #mayContinueBatch(): boolean {
    const now = this.#timers.now()
    if (!this.#mayStartEarly(now)) return false
    this.#startDue(now)
    return true
  }

  /** Discards measurements from before the start, so that the first second only covers itself. */
  #startMeasuring(): void {
    this.#underway = true
    this.#parts.vitals.drain(this.#parts.recorder.lateness)
  }

  /**
   * Called from the lane's read callbacks. The clock has just been read, so checking for due arrivals costs nothing.
   * Under overload only the pacer starts arrivals, because dropping them after each response would slow down reading.
   */
  #whenIdle(now: number): void {
    if (this.#pauses.isWaiting) return
    const nowMs = now - this.#startedAt
    if (nowMs >= this.#feed.next && !this.#isOverloaded) this.#startDue(now)
    if (this.#parts.recorder.outstanding === 0 && nowMs < this.#secondEndMs()) this.#endIfOver(now)
  }

  /**
   * Virtual users send their next requests only after all waiting responses are read. That is cheaper than alternating
   * between reading and sending. It also helps to notice a closed connection before it is reused.
   */
  #whenUserIdle(): void {
    if (this.#usersPending) return
    this.#usersPending = true
    // A server may close a connection just after its last response; a second turn of the event loop usually notices that.
    this.#timers.nextTurn(() => this.#timers.nextTurn(this.#sendUsersOn))
  }

  readonly #sendUsersOn = (): void => {
    this.#usersPending = false
    if (!this.#ended) this.#whenIdle(this.#timers.now())
  }

  #startDue(now: number): void {
    if (this.#isStarting) return
    this.#isStarting = true
    this.#isOverloaded = false
    const nowMs = now - this.#startedAt
    const mayStart = this.#lease.holds(now)
    if (!mayStart || (now - this.#passAt > SUSPENDED_AFTER_MS && this.#lease.isLimited)) this.#feed.skip(nowMs)
    // After `exec.test.abort()`, start nothing more. The stop from the master would arrive a second or more later.
    if (this.#parts.recorder.failure?.endsRun === true) this.#feed.limit(nowMs)
    this.#passAt = now
    if (nowMs >= (this.#pendingLimits[0]?.fromMs ?? Infinity)) this.#applyLimits(nowMs, mayStart)
    if (mayStart) this.#feed.startDue(nowMs, this.#secondEndMs())
    this.#isStarting = false
  }

  /**
   * Switches to each new share whose time has come. Before that, it starts the arrivals that are still due from the old
   * share, so that lower limits cannot drop them.
   */
  #applyLimits(nowMs: number, mayStart: boolean): void {
    while (Math.min(nowMs, this.#secondEndMs()) >= (this.#pendingLimits[0]?.fromMs ?? Infinity)) {
      const { fromMs, limits, part } = this.#pendingLimits.shift()!
      if (mayStart) this.#feed.startDue(nowMs, fromMs)
      this.#limits.change(limits)
      if (part === undefined) continue
      const { share, listed } = part
      this.#joinedMs = Math.max(this.#joinedMs, fromMs)
      this.#parts.users?.setShare(share, this.#startedAt + fromMs, fromMs > 0, listed)
      this.#parts.users?.iterations?.noteShare(share, fromMs > 0 || this.#second > 0)
    }
  }

  #secondEndMs(): number {
    return (this.#second + 1) * SECOND_MS
  }

  #endIfOver(now: number): boolean {
    if (this.#ended) return true
    const nowMs = now - this.#startedAt
    const over = this.#feed.ended(nowMs)
    if (this.#parts.recorder.outstanding === 0) this.#idleSinceMs = Math.min(this.#idleSinceMs, nowMs)
    // The last of a number of iterations have their whole time after the last turn at a rate limit.
    const sinceMs = this.#parts.waits?.holdsUsers === true ? Infinity : this.#overSinceMs
    this.#overSinceMs = over ? Math.min(sinceMs, nowMs) : Infinity
    if (!over) this.#leavingFromMs = Infinity
    if (!over) return false
    const { lane, recorder, timeoutMs, gracefulStopMs } = this.#parts
    if (gracefulStopMs !== undefined) recorder.cutOff(this.#feed.takeCutOff?.(nowMs) ?? 0)
    const untilMs = Math.min(
      this.#stopUntilMs,
      this.#overSinceMs + timeoutMs + TIMEOUT_MARGIN_MS,
      this.#feed.endMs + (gracefulStopMs ?? Infinity),
    )
    // Cancelling would also hit the logouts that are in flight.
    const marginMs = (lane.leaving ?? 0) > 0 ? TIMEOUT_MARGIN_MS : 0
    if (recorder.outstanding > 0) {
      if (nowMs < untilMs || lane.windDown?.(now, nowMs - untilMs) === true || nowMs < untilMs + marginMs) return false
      lane.cancel(now)
    }
    if (lane.leaving !== undefined) this.#leavingFromMs = Math.min(this.#leavingFromMs, nowMs)
    lane.dismiss?.(now, nowMs >= this.#leavingFromMs + LEAVE_WITHIN_MS)
    if ((lane.leaving ?? 0) > 0) return false
    this.#end(now)
    return true
  }

  #end(now: number): void {
    if (this.#ended) return
    this.#ended = true
    this.#pacer.stop()
    this.#turns.close()
    this.#timers.clear(this.#timer)
    this.#parts.recorder.tallyFor(now).unstartedUsers = this.#feed.unstartedUsers ?? 0
    if (this.#parts.users?.everStopped) this.#parts.recorder.tallyFor(now).stoppedUsers = this.#parts.users.everStopped
    this.#closeSecond(now, true)
  }

  #closeSecond(now: number, last: boolean): void {
    const { lane, recorder, emit } = this.#parts
    const vitals = this.#vitalsAt(now)
    const { inFlight, queued, connections } = lane
    const users = this.#feed.sample?.(this.#second, now - this.#startedAt)
    const idleFromMs = Math.min(now - this.#startedAt, this.#leavingFromMs)
    const absence = last ? this.#feed.absenceFrom?.(idleFromMs) : null
    const paused = this.#pauses.of(this.#second)
    // A thread that notices the planned end late does not make the run longer.
    const iterationsEndMs = Math.max(0, Math.ceil(Math.min(idleFromMs, Math.max(this.#idleSinceMs, this.#feed.endMs))))
    emit({
      second: this.#second++,
      ...recorder.drain(last),
      inFlight,
      queued,
      connections,
      vitals,
      ...users,
      ...(this.#isHeld && { usersHeld: true }),
      ...(absence && { absences: [absence] }),
      ...paused,
      ...((last || this.#leavingFromMs < Infinity) && { iterationsEndMs }),
      last,
    })
    this.#isHeld = false
    this.#tune(now - this.#startedAt, vitals.cpuPercent)
  }

  /** When several seconds are closed at once after a stall, they share the same measurements of the thread. */
  #vitalsAt(now: number): ThreadVitals {
    if (this.#vitals?.at !== now)
      this.#vitals = { at: now, measured: this.#parts.vitals.drain(this.#parts.recorder.lateness) }
    return this.#vitals.measured
  }

  #tune(nowMs: number, cpuPercent: number): void {
    const load = this.#load
    if (load.model === 'closed') return
    const rate = this.#feed.rateIn!(nowMs, nowMs + SECOND_MS) * measure(this.#share)
    const size = batchSize(rate, load.arrivals)
    this.#batchSize = this.#hasRoomFor(size) ? size : 0
    this.#pacer.tune(rate, cpuPercent, this.#batchSize > 0)
  }

  readonly #housekeep = (): void => {
    const now = this.#timers.now()
    this.#parts.vitals.tick(now, this.#skipped)
    this.#parts.lane.tick(now)
    this.#parts.users?.tick(now)
    this.#tellTime(now)
    this.#limits.lowerIfDue()
    this.#timer = this.#ended ? undefined : this.#timers.set(this.#housekeep, HOUSEKEEPING_MS)
    this.#pacer.wake()
    this.#skipped = this.#ended ? 0 : this.#idleIntervals(now)
    if (this.#skipped === 0) return
    this.#timers.clear(this.#timer)
    this.#timer = this.#timers.set(this.#housekeep, now + (1 + this.#skipped) * HOUSEKEEPING_MS - this.#timers.now())
  }

  /** How many of the next housekeepings would have nothing to do, and no response time to watch over. */
  #idleIntervals(now: number): number {
    const { lane, waits, gracefulStopMs = Infinity } = this.#parts
    const [feed, load, nowMs] = [this.#feed, this.#load, now - this.#startedAt]
    const isLimited = feed.userLimit !== undefined
    const usersMayMove = this.#joinedMs > 0 || this.#pendingLimits.length > 0
    if (nowMs < 0 || waits !== undefined || isLimited || usersMayMove || !this.#lease.holds(now)) return 0
    const untilMs = Math.min(
      (lane.idleUntil ?? now) - this.#startedAt,
      load.model === 'open' && feed.next < feed.endMs ? feed.next : Infinity,
      nowMs < feed.endMs ? feed.endMs : feed.endMs + gracefulStopMs,
      this.#stopUntilMs,
    )
    // The last housekeeping before a ramp adds a user tells the pacer when.
    const isIdleAt = (ms: number): boolean =>
      ms < untilMs && (load.model === 'open' || usersAt(load, ms + HOUSEKEEPING_MS) === usersAt(load, nowMs))
    let count = 0
    while (count < MOST_SKIPPED && isIdleAt(nowMs + (count + 1) * HOUSEKEEPING_MS)) count++
    return count
  }
}
