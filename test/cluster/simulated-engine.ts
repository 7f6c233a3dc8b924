import type { Engine, EnginePlan, EngineRun } from '../../src/main/engine/run/plan.ts'
import { SampleStream } from '../../src/main/engine/threads/thread-merger.ts'
import { ClosedFeed } from '../../src/main/engine/schedule/closed-feed.ts'
import { OpenFeed } from '../../src/main/engine/schedule/open-feed.ts'
import { Schedule } from '../../src/main/engine/schedule/schedule.ts'
import type { AppError } from '../../src/shared/errors.ts'
import type { Share } from '../../src/shared/cluster/cluster.ts'
import type { LoadPlan, LoadProfile } from '../../src/shared/task/load/load.ts'
import type { Sample, UserProgress } from '../../src/shared/results/sample.ts'
import { sampleOf, tallyOf } from '../contract/fixtures.ts'
import { BORN, type VirtualProcess, type VirtualTime } from '../main/node/virtual-time.ts'
import { ITERATION_MS } from './simulated-loads.ts'
import { UserIds } from '../../src/main/engine/schedule/virtual-users.ts'

/** Like the real engine: a run whose start time has passed starts this much later. */
const HANDOVER_MS = 5
const PREPARING_MS = 200
/** Like the real engine: after a longer pause of the process, missed arrivals are not sent. */
const STOOD_STILL_MS = 1500

export interface EngineWorld {
  time: VirtualTime
  process: VirtualProcess
  random: () => number
  /** Like the real engine: a lease also ends on the wall clock. */
  wallClockLeases: boolean
  /**
   * Called for each arrival.
   * @param at virtual time
   * @param late sent after its due time
   */
  sent(runId: string, arrival: number, at: number, late: boolean): void
  /** Called for each iteration of a virtual user. @param roundMs its time in the run */
  acted?(runId: string, user: number, roundMs: number, at: number): void
}

/**
 * An engine whose requests cost nothing and are answered at once. The schedule of the real engine decides what is sent,
 * with the same rules for start, share, stop and lease. Arrivals are computed at each change, as if they had been sent
 * on time. All virtual users start their iterations together, at regular intervals.
 */
export class SimulatedEngine implements Engine {
  readonly runs: SimulatedRun[] = []
  readonly #world: EngineWorld

  constructor(world: EngineWorld) {
    this.#world = world
  }

  async prepare(plan: EnginePlan): Promise<EngineRun> {
    await new Promise<void>((resolve) => setTimeout(resolve, 5 + this.#world.random() * PREPARING_MS))
    const run = new SimulatedRun(plan, this.#world)
    this.runs.push(run)
    return run
  }

  /** Sends everything that is due. Must be called before the process pauses or dies, or its lease changes. */
  catchUp(): void {
    for (const run of this.runs) run.catchUp()
  }
}

export class SimulatedRun implements EngineRun {
  readonly lane = { lane: 'http1', reason: 'simulated' } as const
  readonly threads = 1
  readonly runId: string
  share: Share
  /** True after the last sample. */
  ended = false
  /** Number of started requests in each reported sample, by second. */
  readonly reported = new Map<number, number>()
  readonly #world: EngineWorld
  readonly #feed: OpenFeed | ClosedFeed
  readonly #load: LoadPlan
  readonly #shares: { share: Share; fromMs: number }[]
  /** Numbers the virtual users of the present round. */
  #ids: UserIds | undefined
  readonly #stream = new SampleStream()
  /** Start of the run on the steady clock of the process. Infinity before `begin`. */
  #originAt = Infinity
  /** The lease ends when either of the two clocks reaches its end: the steady clock or the wall clock. */
  #leaseUntil = Infinity
  #leaseUntilWall = Infinity
  /** Everything up to this virtual time has been sent. Older arrivals that are assigned later are sent at once. */
  #passedAt = 0
  /** When the virtual users start their next iterations, ms of the run. */
  #roundMs = 0
  /** A sample brings the shares of the feed up to this time. */
  #sampledMs = 0
  #second = 0
  #started = 0
  #killed = false
  #timer: NodeJS.Timeout | undefined

  constructor({ runId, load, share, seed }: EnginePlan, world: EngineWorld) {
    this.runId = runId
    this.share = share
    this.#world = world
    this.#load = load
    this.#shares = [{ share, fromMs: 0 }]
    const start = (dueMs: number, n: number): boolean => {
      if (this.#ids !== undefined) world.acted?.(runId, this.#ids.next(), dueMs, this.#timeOf(dueMs))
      this.#send(n, this.#timeOf(dueMs), false)
      return true
    }
    this.#feed =
      load.model === 'closed'
        ? new ClosedFeed(load, share, () => 0, start)
        : new OpenFeed(new Schedule({ profile: load.profile, arrivals: load.arrivals, share, seed }), start, {
            warmupMs: () => 0,
            dropped: () => {},
          })
  }

  /** True while the run is prepared but has no start time. */
  get isWaiting(): boolean {
    return !this.ended && !this.#killed && this.#originAt === Infinity
  }

  get isSending(): boolean {
    return !this.ended && !this.#killed && this.#originAt !== Infinity
  }

  begin(startAt: number, fromMs?: number): void {
    if (this.ended || this.#originAt !== Infinity) return
    this.#originAt = fromMs === undefined ? Math.max(startAt, steady(this.#world) + HANDOVER_MS) : startAt
    this.#second = Math.floor((fromMs ?? 0) / 1000)
    this.#passedAt = this.#world.time.now
    this.#roundMs = Math.max(0, Math.ceil(this.#nowMs / ITERATION_MS) * ITERATION_MS)
    if (fromMs !== undefined && fromMs > 0) this.#feed.skip(fromMs)
    this.#wait()
  }

  extendLease(untilMs: number): void {
    this.catchUp()
    this.#leaseUntil = untilMs
    this.#leaseUntilWall = this.#world.time.wall(this.#world.process) + untilMs - steady(this.#world)
  }

  setProfile(profile: LoadProfile): void {
    this.catchUp()
    if (this.#feed instanceof OpenFeed) this.#feed.schedule.setProfile(profile)
    else this.#feed.setProfile(profile)
    this.#wait()
  }

  setShare(share: Share, fromMs: number, progress?: UserProgress[]): void {
    this.catchUp()
    this.share = share
    this.#shares.push({ share, fromMs })
    this.#feed.setShare(share, fromMs, progress)
    this.#wait()
  }

  stop(atMs: number, _graceMs: number): void {
    this.catchUp()
    this.#feed.limit(atMs > 0 ? atMs : this.#nowMs)
    if (this.#originAt === Infinity && atMs <= 0) this.#end()
    else this.#work()
  }

  /** Ends like an engine that has lost a thread. */
  fail(error: AppError): void {
    this.#stream.fail(error)
  }

  /** Like a thread in code that does not return: nothing is sent or reported until the returned function is called. */
  block(): () => void {
    this.catchUp()
    this.#killed = true
    return () => {
      this.#killed = false
      this.#work()
    }
  }

  samples(): AsyncIterable<Sample> {
    return this.#stream
  }

  async kill(): Promise<void> {
    this.catchUp()
    this.#killed = true
    clearTimeout(this.#timer)
    this.#stream.end()
  }

  catchUp(): void {
    if (!this.ended && !this.#killed) this.#sendDueBefore(Math.min(this.#nowMs, (this.#second + 1) * 1000))
  }

  get #nowMs(): number {
    return steady(this.#world) - this.#originAt
  }

  readonly #work = (): void => {
    if (this.ended || this.#killed) return
    const nowMs = this.#nowMs
    while (nowMs >= (this.#second + 1) * 1000) {
      this.#sendDueBefore((this.#second + 1) * 1000)
      if (this.#feed.ended(nowMs)) return this.#end()
      this.#closeSecond(false)
    }
    this.#sendDueBefore(nowMs)
    if (this.#feed.ended(nowMs)) return this.#end()
    this.#wait()
  }

  #wait(): void {
    clearTimeout(this.#timer)
    if (this.ended || this.#killed || this.#originAt === Infinity) return
    const { endMs } = this.#feed
    const borderMs = (this.#second + 1) * 1000
    const waitMs = (endMs > this.#nowMs ? Math.min(borderMs, endMs) : borderMs) - this.#nowMs
    // A wait as short as a rounding error would not advance the virtual time.
    this.#timer = setTimeout(this.#work, waitMs > 0 ? Math.max(1e-6, waitMs) : 0)
  }

  #sendDueBefore(beforeMs: number): void {
    if (this.#feed instanceof OpenFeed) this.#sendArrivals(this.#feed.schedule, beforeMs)
    else this.#sendRounds(this.#feed, beforeMs)
    this.#passedAt = this.#world.time.now
  }

  #sendArrivals(schedule: Schedule, beforeMs: number): void {
    const { process } = this.#world
    while (schedule.next < beforeMs) {
      const { next: due, n } = schedule
      const dueAt = this.#timeOf(due)
      const at = Math.max(dueAt, this.#passedAt, process.stoppedUntil)
      if (!this.#mayStart(at) || this.#wasMissed(dueAt)) {
        // Skips by time, not by arrival number: if the rate is lowered later, the same numbers may still be due.
        schedule.skip(this.#mayStart(at) ? due + process.stoppedUntil - dueAt : beforeMs)
        if (schedule.next <= due) schedule.markStarted()
        continue
      }
      schedule.markStarted()
      this.#send(n, at, at > dueAt)
    }
  }

  /** Virtual users do not catch up on iterations that they have missed during a pause of the process. */
  #sendRounds(feed: ClosedFeed, beforeMs: number): void {
    const { stoppedFrom, stoppedUntil } = this.#world.process
    for (; this.#roundMs < beforeMs; this.#roundMs += ITERATION_MS) {
      const at = this.#timeOf(this.#roundMs)
      if (this.#load.model === 'closed' && this.#load.requests === null)
        this.#ids = new UserIds(
          this.#load,
          this.#shares.findLast(({ fromMs }) => fromMs <= Math.max(this.#roundMs, this.#sampledMs))!.share,
        )
      if (!this.#mayStart(at) || this.#wasMissed(at)) feed.skip(this.#roundMs + ITERATION_MS)
      else if (at < stoppedFrom || at >= stoppedUntil) feed.startDue(this.#roundMs, Infinity)
    }
  }

  #send(n: number, at: number, late: boolean): void {
    this.#started++
    this.#world.sent(this.runId, n, at, late)
  }

  /** The virtual time of an instant of the run. */
  #timeOf(ms: number): number {
    return this.#world.time.now - (this.#nowMs - ms)
  }

  #mayStart(at: number): boolean {
    const { time, process, wallClockLeases } = this.#world
    const agoMs = time.now - at
    return (
      steady(this.#world) - agoMs < this.#leaseUntil &&
      (!wallClockLeases || time.wall(process) - agoMs < this.#leaseUntilWall)
    )
  }

  #wasMissed(dueAt: number): boolean {
    const { stoppedFrom, stoppedUntil } = this.#world.process
    return (
      this.#leaseUntil !== Infinity &&
      stoppedUntil - stoppedFrom > STOOD_STILL_MS &&
      dueAt >= stoppedFrom &&
      dueAt < stoppedUntil
    )
  }

  #end(): void {
    this.ended = true
    clearTimeout(this.#timer)
    this.#closeSecond(true)
  }

  #closeSecond(last: boolean): void {
    this.#sampledMs = this.#nowMs
    this.reported.set(this.#second, this.#started)
    const users = this.#feed instanceof ClosedFeed ? this.#feed.sample(this.#second, this.#nowMs) : {}
    const end = last && { iterationsEndMs: Math.max(0, Math.ceil(Math.min(this.#nowMs, this.#feed.endMs))) }
    this.#stream.push(sampleOf(this.runId, this.#second++, { tally: tallyOf(this.#started), ...users, ...end, last }))
    this.#started = 0
  }
}

/** Like `steadyNow` of the process: a clock that never jumps, and stops while the machine sleeps. */
export function steady({ time, process }: Pick<EngineWorld, 'time' | 'process'>): number {
  return BORN + process.since + time.monotonic(process)
}
