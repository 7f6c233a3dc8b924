import { SYSTEM_TIMERS, type Timers } from '../schedule/pacer.ts'
import { UserPool } from '../schedule/user-pool.ts'
import type { Lane } from '../transport/common/lane.ts'
import type { Cleanups } from './cleanups.ts'
import { Flights } from './flights.ts'
import { WAITING } from './flow/flow-instructions.ts'
import { ThinkQueue } from './flow/think-queue.ts'
import type { Holds, Pauses } from './holds.ts'
import type { IterationLaneParts } from './lane-parts.ts'
import { awaitsRetry } from './retries.ts'
import type { Flight } from './state/flight.ts'
import { Iteration } from './state/iteration.ts'
import { LeavingUsers, type LeaveSteps } from './state/leaving-users.ts'
import { ParallelSteps, type Stop } from './state/parallel-steps.ts'
import { VirtualUser } from './state/virtual-user.ts'
import type { CodeOfLane } from './step-code.ts'
import { StepExecutor } from './step-executor.ts'

/** How long iterations have for their `cleanup` steps when their time is over. Half of it is for the requests in flight. */
const CLEAN_WITHIN_MS = 30_000

/**
 * Leads virtual users through their iterations: which step is next, one after the other or in parallel, and when.
 * `StepExecutor` executes each step, and `Flights` sends the requests.
 */
export class IterationLane implements Lane {
  readonly users: UserPool<VirtualUser>
  readonly holds: Holds | undefined
  readonly #parts: IterationLaneParts
  readonly #timers: Timers
  readonly #flights: Flights
  readonly #steps: StepExecutor
  /** The main flights of unused iterations. */
  readonly #free: Flight[] = []
  /** The iterations that pause, and the steps that wait for a retry. */
  readonly #thinking: ThinkQueue
  /** Null without `once: leave` steps. */
  readonly #leaving: LeavingUsers | null
  /** Undefined without `cleanup` steps. */
  readonly #cleanups: Cleanups | undefined
  #active = 0
  #pausing = 0
  #isCutOff = false
  #retriesEndAt = Infinity

  constructor(parts: IterationLaneParts) {
    this.#parts = parts
    this.#timers = parts.timers ?? SYSTEM_TIMERS
    this.users = new UserPool((number) => new VirtualUser(number, parts.compiled), parts.userPlan)
    this.#thinking = new ThinkQueue(this.#timers, (slot, at) => this.#wake(parts.flights[slot]!, at))
    this.#leaving = parts.compiled.leave === undefined ? null : this.#createLeaving(parts.compiled.leave)
    this.#flights = new Flights(parts, this.users)
    this.#steps = new StepExecutor(parts, this.#flights, {
      stepOver: (flight, pauseMs, stops, now, dueAt) => {
        this.#cleanups?.ended(flight)
        if (flight.isMain) this.#continue(flight.iteration, pauseMs, stops, now, dueAt)
        else this.#parallelStepOver(flight, pauseMs, stops, now)
      },
      retryAt: (flight, at) => {
        this.#cleanups?.refused(flight)
        this.#thinking.add(flight.slot, at)
      },
      stepCancelled: (flight) => {
        this.#cleanups?.cancelled(flight)
        if (flight.isMain) this.#cancelled(flight.iteration)
        else this.#parallelCancelled(flight)
      },
    })
    this.#cleanups = parts.cleanups
    this.#cleanups?.attach({
      mainOf: (iteration) => this.#mainOf(iteration),
      send: (iteration, now) => this.#startNext(this.#mainOf(iteration), now, now),
    })
    parts.waits?.attach({
      users: this.users,
      goOn: (iteration, dueAt, givesUp) => this.#continue(iteration, 0, givesUp, this.#timers.now(), dueAt),
      giveUp: (flight) => this.#giveUp(flight),
      cutOff: (now) => this.#cutOff(now),
    })
    this.holds = parts.holds
    this.holds?.attach({ users: this.users, busyUsers: () => this.#active + this.#pausing })
  }

  get inFlight(): number {
    return Math.max(0, this.#active + (this.leaving ?? 0) - this.queued)
  }

  get queued(): number {
    return [...this.#flights.lanes].reduce((sum, { queued }) => sum + queued, 0)
  }

  get connections(): number {
    return [...this.#flights.lanes].reduce((sum, { connections }) => sum + connections, 0)
  }

  get pausing(): number {
    return this.#pausing
  }

  get idleUntil(): number | undefined {
    if (this.#thinking.size !== this.#active + this.#pausing || (this.leaving ?? 0) > 0) return undefined
    let until = this.#thinking.nextAt
    for (const { inFlight, queued, idleUntil = Infinity } of this.#flights.lanes) {
      if (inFlight + queued > 0) return undefined
      until = Math.min(until, idleUntil)
    }
    return until
  }

  get leaving(): number | undefined {
    return this.#leaving?.size
  }

  dismiss(now: number, isOverdue = false): void {
    if (this.#leaving === null) return
    this.#thinking.wakeEarly(() => true, now)
    this.#parts.waits?.endSkippedTurns()
    this.users.dismiss()
    this.#flights.isClosed ||= isOverdue
    if (isOverdue) this.cancel(now)
    this.#leaving.start(now, isOverdue)
  }

  send(dueAt: number, n = 0): boolean {
    if (this.#flights.isClosed || this.#active >= this.#parts.options.maxInFlight) return false
    const user = this.users.take(n)
    if (user === undefined) return false
    const flight = this.#newIteration()
    const { iteration } = flight
    this.#active++
    iteration.begin(user, this.users.takenFor, dueAt)
    flight.join(iteration)
    if (this.#steps.code === null) this.#first(iteration, dueAt)
    else this.#beginCode(this.#steps.code, iteration)
    return true
  }

  async warm(connections: number): Promise<void> {
    await Promise.all([...this.#flights.lanes].map((lane) => lane.warm(connections)))
  }

  tick(now: number): void {
    this.#flights.tick(now)
    this.#thinking.sweep(now)
    this.holds?.tick(now)
    this.#cleanups?.start(now, this.users.hasMoved)
    if (this.#leaving === null) return
    if (this.users.hasMoved) {
      this.#thinking.wakeEarly((slot) => this.users.mustStop(this.#parts.flights[slot]!.user, now), now)
      this.#parts.waits?.endSkippedTurns((user) => this.users.mustStop(user, now))
    }
    this.#leaving.start(now)
  }

  windDown(now: number, sinceMs: number): boolean {
    const cleanups = this.#cleanups
    if (cleanups === undefined) return false
    if (!cleanups.isWindingDown) {
      cleanups.isWindingDown = true
      this.#thinking.wakeEarly((slot) => this.#isCutNow(this.#parts.flights[slot]!), now)
    }
    cleanups.isOverdue = sinceMs >= CLEAN_WITHIN_MS
    // Lanes can only cancel all of their requests, so those that hang wait for the ones that matter.
    const mayCancel = sinceMs >= CLEAN_WITHIN_MS / 2 || (!cleanups.isBusy && (this.leaving ?? 0) === 0)
    if (cleanups.isOverdue || (mayCancel && this.#active > cleanups.size)) this.cancel(now)
    return this.#active > 0
  }

  #isCutNow({ isActive, iteration }: Flight): boolean {
    return this.#cleanups?.isWindingDown === true && isActive && !iteration.isCleaning && !iteration.isLeaving
  }

  cancel(now: number): void {
    this.#parts.waits?.endSkippedTurns()
    for (const lane of this.#flights.lanes) lane.cancel(now)
    const paused = this.#thinking.clear().map((slot) => this.#parts.flights[slot]!)
    for (const { isMain, iteration } of paused) if (isMain && !iteration.isActive) this.#makeFree(iteration)
    this.#pausing = 0
    this.#flights.cancelAll()
    this.#cleanups?.start(now)
  }

  cancelRetriesAfter(at: number, now: number): void {
    this.#retriesEndAt = at
    this.#thinking.wakeEarly((slot) => this.#isRetryTooLate(this.#parts.flights[slot]!), now)
  }

  #isRetryTooLate(flight: Flight): boolean {
    const { isLeaving, isCleaning } = flight.iteration
    return awaitsRetry(flight) && !isLeaving && !isCleaning && flight.attempts!.dueAt > this.#retriesEndAt
  }

  close(): void {
    this.#flights.isClosed = true
    this.#parts.waits?.endSkippedTurns()
    this.holds?.close()
    this.users.close()
    this.#steps.code?.close()
    for (const lane of this.#flights.lanes) lane.close()
    this.#thinking.clear()
    this.#pausing = 0
  }

  /** Returns the main flight of an unused iteration. */
  #newIteration(): Flight {
    if (this.#free.length > 0) return this.#free.pop()!
    const flight = this.#flights.create(this.#steps, true)
    flight.iteration = new Iteration(flight.slot)
    return flight
  }

  #mainOf({ slot }: Iteration): Flight {
    return this.#parts.flights[slot]!
  }

  #createLeaving(steps: LeaveSteps): LeavingUsers {
    return new LeavingUsers(steps, this.users, {
      sink: this.#parts.sink,
      newIteration: () => this.#newIteration(),
      send: (flight, now) =>
        this.#flights.isClosed ? this.#flights.cancel(flight) : this.#startNext(flight, now, now),
      release: (iteration) => {
        this.#parts.closeSockets?.(iteration.slot)
        if (this.#parts.disconnects === true) iteration.user.connections.close()
        this.#free.push(this.#mainOf(iteration))
      },
    })
  }

  #beginCode(code: CodeOfLane, iteration: Iteration): void {
    const since = performance.now()
    code.begin(this.#mainOf(iteration), () => this.#first(iteration, iteration.dueAt + performance.now() - since))
  }

  #first(iteration: Iteration, dueAt: number): void {
    iteration.beginPause(dueAt)
    iteration.step = (this.#cleanups ?? this.#parts.compiled).first(iteration)
    if (iteration.step < 0) this.#end(iteration, dueAt, iteration.pauseMs)
    else if (iteration.pauseMs > 0) this.#thinking.add(iteration.slot, dueAt + iteration.pauseMs)
    else this.#start(iteration, dueAt, dueAt)
  }

  /** Starts a later step or attempt, unless sending is no longer allowed. */
  #startNext(flight: Flight, dueAt: number, now: number): void {
    const { iteration, isMain, attempts } = flight
    if (this.#flights.mustStop(flight, now) || this.#isRetryTooLate(flight) || this.#isCutNow(flight))
      this.#flights.cancel(flight)
    else if (iteration.isCleaning) this.#start(iteration, dueAt, now)
    else if (isMain && iteration.lossStops !== false) this.#stopForLoss(iteration, now)
    else if (isMain && this.holds?.isTooLate(iteration, this.#parts.compiled.program)) this.#endEarly(iteration, now)
    else if (this.#isCutOff && !iteration.isLeaving) this.#giveUp(flight)
    // Pauses end early when users leave, but a server has asked for this one.
    else if (attempts !== null && dueAt < attempts.dueAt) this.#thinking.add(flight.slot, attempts.dueAt)
    else if (isMain) this.#start(iteration, dueAt, now)
    else this.#passLimits(flight, dueAt, now)
  }

  /** Starts what the iteration has reached. @param dueAt when that is due. */
  #start(iteration: Iteration, dueAt: number, now: number): void {
    const flight = this.#mainOf(iteration)
    if (iteration.step === WAITING) return this.#parts.waits!.start(flight, dueAt)
    flight.moveTo(iteration)
    const hasHadTurn = this.#parts.compiled.relogin?.resumesStep(iteration) === true && !awaitsRetry(flight)
    if (hasHadTurn || iteration.isCleaning) this.#begin(flight, dueAt, now)
    else this.#passLimits(flight, dueAt, now)
  }

  #passLimits(flight: Flight, dueAt: number, now: number): void {
    const { compiled, waits } = this.#parts
    const limits = compiled.steps[flight.step]?.limits
    if (limits === undefined || waits === undefined) return this.#begin(flight, dueAt, now)
    waits.pass(flight, limits, dueAt, (at) => {
      if (this.#flights.mustStop(flight, this.#timers.now())) this.#flights.cancel(flight)
      else this.#begin(flight, at, this.#timers.now())
    })
  }

  #begin(flight: Flight, dueAt: number, now: number): void {
    const { steps, program, relogin } = this.#parts.compiled
    const { iteration } = flight
    if (relogin !== undefined && flight.isMain && !awaitsRetry(flight) && relogin.replacesStep(flight, now))
      return this.#start(iteration, dueAt, now)
    if (flight.step < steps.length) {
      this.#cleanups?.began(flight)
      return this.#steps.execute(flight, dueAt, now)
    }
    const { maxAtOnce = () => Infinity } = this.#parts
    const all = program!.parallelSteps(program!.groups[flight.step - steps.length]!, iteration)
    const group = this.#cleanups?.withoutSkipped(all, iteration) ?? all
    iteration.parallel = new ParallelSteps(group, dueAt, (step) => this.#flights.stepLanes[step], maxAtOnce)
    this.#startParallel(iteration, now)
  }

  /** Starts as many parallel steps as can be sent now. All are due at the same time. */
  #startParallel(iteration: Iteration, now: number): void {
    const parallel = iteration.parallel!
    for (let next = parallel.next(); next !== undefined; next = parallel.next())
      this.#startNext(this.#flights.take(this.#steps, iteration, next), parallel.dueAt, now)
  }

  #parallelStepOver(flight: Flight, pauseMs: number, stops: Stop, now: number): void {
    const { iteration } = flight
    const parallel = iteration.parallel!
    parallel.ended(flight.step, pauseMs, stops)
    this.#flights.release(flight)
    if (!parallel.isOver) {
      this.#startParallel(iteration, now)
      this.#parts.sink.idle(now)
    } else if (parallel.isCancelled) this.#flights.cancel(this.#mainOf(iteration))
    else if (parallel.givesUp) this.#giveUp(this.#mainOf(iteration))
    else {
      this.#parts.sink.parallelEnded?.(iteration, parallel.responseMs, parallel.serviceMs(now))
      this.#continue(iteration, parallel.pauseMs, parallel.stops, now)
    }
  }

  #parallelCancelled(flight: Flight): void {
    const { parallel } = flight.iteration
    parallel!.cancel()
    parallel!.ended(flight.step)
    this.#flights.release(flight)
    if (parallel!.isOver) this.#flights.cancel(this.#mainOf(flight.iteration))
  }

  /** The connection was lost in a pause. The user also waits out that of the step that is left out. */
  #stopForLoss(iteration: Iteration, now: number): void {
    const thinkMs = this.#parts.compiled.steps[iteration.step]?.thinkMs(iteration.seedNumber) ?? 0
    this.#continue(iteration, thinkMs, iteration.lossStops, now)
  }

  /** The iteration counts with what it has done, but without the transactions that it has not finished. */
  #endEarly(iteration: Iteration, now: number): void {
    iteration.step = WAITING
    this.#end(iteration, now, 0)
  }

  #cutOff(now: number): void {
    this.#isCutOff = true
    this.#thinking.wakeEarly((slot) => this.#parts.flights[slot]!.isActive, now)
  }

  /** An iteration keeps its failure. If the time is over, one that has sent something counts with what it has done. */
  #giveUp(flight: Flight): void {
    const now = this.#timers.now()
    const { iteration } = flight
    const { sentAt } = iteration
    // Its step has neither passed nor failed.
    if (awaitsRetry(flight)) return this.#flights.cancel(flight)
    if (!flight.isMain) {
      iteration.parallel!.givesUp = true
      return this.#parallelStepOver(flight, 0, true, now)
    }
    if (iteration.failed || (sentAt > 0 && this.#parts.waits!.endsByTime)) {
      this.#parts.waits!.countCutShort(iteration)
      return this.#endEarly(iteration, now)
    }
    iteration.isUnderway = true
    this.#flights.cancel(flight)
    if (sentAt === 0) this.#parts.waits!.countUnsent(iteration)
  }

  /**
   * Continues after a step or a group of parallel steps.
   * @param stepStops whether a failed step ends the iteration.
   */
  #continue(iteration: Iteration, pauseMs: number, stepStops: Stop, now: number, dueAt = now): void {
    const { compiled, sink } = this.#parts
    const flight = this.#mainOf(iteration)
    let stops = stepStops || iteration.lossStops
    if (stops === 'user') [iteration.user.isStopped, stops] = [true, 'at-once']
    if (iteration.isLeaving) return this.#leaving!.continue(flight, stops !== false, now)
    const chosen = this.#steps.code?.next(flight)
    if (iteration.isCleaning) return this.#cleanups!.continue(flight, stepStops, now)
    iteration.beginPause(dueAt, stops === 'at-once' ? 0 : pauseMs)
    const next = stops ? -1 : (compiled.relogin?.next(flight) ?? this.#nextInOrder(iteration, chosen))
    if (next < 0) return this.#end(iteration, now, iteration.pauseMs, stops)
    iteration.step = next
    if (iteration.pauseMs > 0 && !this.#isCutNow(flight)) this.#thinking.add(iteration.slot, dueAt + iteration.pauseMs)
    else this.#startNext(flight, dueAt, now)
    sink.idle(now)
  }

  /** @param chosen the step that code has chosen. Code that ends the iteration leaves its `cleanup` steps to be done. */
  #nextInOrder(iteration: Iteration, chosen: number | undefined): number {
    const next = chosen ?? this.#parts.compiled.next(iteration)
    return this.#cleanups === undefined || chosen === -1 ? next : this.#cleanups.reach(iteration, next)
  }

  #end(iteration: Iteration, now: number, thinkMs: number, stops: Stop = false): void {
    const { pausesUsers, compiled } = this.#parts
    const endsEarly = pausesUsers && stops !== 'at-once' && (stops || iteration.loopFailure !== null)
    const skippedMs = endsEarly ? (compiled.skippedPauses?.(iteration) ?? 0) : 0
    iteration.skippedTurns = endsEarly ? compiled.skippedTurns?.(iteration) : undefined
    const cleansUp = this.#cleanups?.add(
      iteration,
      (at) => this.#pauseAfter(iteration, at, thinkMs, skippedMs, stops),
      // The end of the load cuts many iterations at once.
      iteration.step === WAITING ? undefined : now,
    )
    if (cleansUp !== true) this.#pauseAfter(iteration, now, thinkMs, skippedMs, stops)
  }

  #pauseAfter(iteration: Iteration, now: number, thinkMs: number, skippedMs: number, stops: Stop): void {
    const { pausesUsers, compiled } = this.#parts
    // Users who only execute code must not keep the thread busy.
    const leastMs = this.#steps.code !== null && iteration.sentAt === 0 ? 1 : 0
    const pauseMs = Math.max(leastMs, thinkMs + skippedMs, compiled.pacing?.(iteration, now, thinkMs) ?? 0)
    if (this.holds === undefined || !pausesUsers) return this.#finish(iteration, now, now, pauseMs, stops)
    this.#linger(this.holds, iteration, now, { thinkMs, pauseMs }, stops)
  }

  /** Ends the iteration of a user who may hold connections during its last pause. */
  #linger(holds: Holds, iteration: Iteration, endedAt: number, pauses: Pauses, stops: Stop): void {
    const finish = (now: number): void => {
      const pauseMs = holds.pauseAfter(iteration, endedAt + pauses.pauseMs - now)
      this.#finish(iteration, endedAt, now, pauseMs, stops || iteration.lossStops)
    }
    if (stops === false && holds.linger(iteration, pauses, finish)) this.#parts.sink.idle(endedAt)
    else finish(endedAt)
  }

  /** @param endedAt when the last step has ended. @param pauseMs counts from `now`. */
  #finish(iteration: Iteration, endedAt: number, now: number, pauseMs: number, stops: Stop): void {
    const { sink, pausesUsers } = this.#parts
    const hasTurns = (iteration.skippedTurns?.length ?? 0) > 0
    sink.ended(iteration, endedAt, stops !== false)
    if (this.#parts.disconnects === true) iteration.user.connections.close()
    iteration.isActive = false
    this.#active--
    this.#closeConnections(iteration)
    if (
      pausesUsers &&
      (pauseMs > 0 || hasTurns) &&
      !this.#flights.isClosed &&
      !this.users.hasNoneLeft(iteration.user)
    ) {
      this.#pausing++
      this.#thinking.add(iteration.slot, now + pauseMs)
    } else {
      this.#makeFree(iteration)
      this.#leaving?.start(now, !pausesUsers)
    }
    sink.idle(now)
  }

  #wake(flight: Flight, at: number): void {
    if (flight.isActive) return this.#startNext(flight, at, this.#timers.now())
    const [{ iteration }, { waits }] = [flight, this.#parts]
    if (iteration.skippedTurns === undefined || waits === undefined) return this.#endPause(iteration)
    waits.takeSkippedTurns(flight, iteration.skippedTurns, at, () => this.#endPause(iteration))
  }

  /** The pause after the last step is over. The virtual user can begin its next iteration. */
  #endPause(iteration: Iteration): void {
    this.#makeFree(iteration)
    this.#pausing--
    this.#parts.sink.idle(this.#timers.now())
  }

  #cancelled(iteration: Iteration): void {
    if (iteration.isLeaving) this.#leaving!.cancel(this.#mainOf(iteration), this.#timers.now())
    else if (iteration.isCleaning) this.#cleanups!.postpone(iteration)
    else if (this.#cleanups?.add(iteration, () => this.#countCancelled(iteration)) !== true)
      this.#countCancelled(iteration)
  }

  #countCancelled(iteration: Iteration): void {
    const { sink } = this.#parts
    if (iteration.isUnderway || iteration.sentAt > 0 || iteration.pauseMs > 0) sink.cancelled(iteration)
    else sink.dropped(iteration)
    iteration.isActive = false
    this.#active--
    this.#closeConnections(iteration)
    this.#makeFree(iteration)
  }

  #closeConnections(iteration: Iteration): void {
    this.holds?.iterationEnded(iteration)
    this.#parts.closeSockets?.(iteration.slot)
  }

  #makeFree(iteration: Iteration): void {
    this.#free.push(this.#mainOf(iteration))
    this.holds?.userFreed(iteration.user)
    this.users.release(iteration.user, iteration.n)
  }
}
