import { msg } from '../../../shared/messages/en/holds.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import { endsByTime } from '../../../shared/task/steps/with-others.ts'
import type { Timers } from '../schedule/pacer.ts'
import type { UserPool } from '../schedule/user-pool.ts'
import type { RunTime } from '../schedule/run-time.ts'
import type { Failure } from '../transport/common/failure.ts'
import type { CompiledStep } from './compile-steps.ts'
import type { FlowProgram } from './flow/flow-program.ts'
import { HeldConnection, type HeldOwner } from './held-connection.ts'
import { keepsUsers } from '../../../shared/task/users/user-rows.ts'
import { holdPlans, type HoldPlan } from './hold-plans.ts'
import { endsIteration, type StepFailure } from './state/step-failure.ts'
import { Flight } from './state/flight.ts'
import { Iteration } from './state/iteration.ts'
import type { IterationSink } from './state/iteration-sink.ts'
import type { VirtualUser } from './state/virtual-user.ts'
import type { StepsWorkload } from '../../../shared/task/workload.ts'

/** Counts what happens on held connections, for the step that has opened them. */
export interface HeldCounter {
  /** @param counts how many are open now, by step. */
  opened(step: number, counts: readonly number[], now: number): void
  lost(step: number, now: number): void
  message(step: number, isFirst: boolean, ms: number, now: number): void
  /** A connection has ended in a silence. Otherwise a feed that stops for good would pass every limit on its gaps. */
  silence(step: number, isFirst: boolean, ms: number, now: number): void
  received(bytes: number, now: number): void
  /** Bytes that belong to no request. */
  sent(bytes: number, now: number): void
  /** A message is dropped that a step would have accepted. */
  unread(now: number): void
  /** Users close their connections, because another node continues them. */
  moved(users: number, now: number): void
}

export interface HoldParts {
  spec: StepsWorkload
  steps: readonly CompiledStep[]
  flights: readonly Flight[]
  seed: number
  sink: Pick<IterationSink, 'lost' | 'heldUntil'>
  timers: Timers
  counter?: HeldCounter | undefined
  /** For Try once. */
  longestWaitMs?: number | undefined
}

/** What the holds need of their lane. */
export interface HoldingLane {
  users: Pick<UserPool<VirtualUser>, 'hasMoved' | 'isMoved' | 'mustStop' | 'hasNoneLeft'>
  /** How many users are in an iteration or a pause. */
  busyUsers(): number
}

/** After the last step of an iteration. Connections that last for one iteration stay open only for `thinkMs`. */
export interface Pauses {
  thinkMs: number
  pauseMs: number
}

interface Wait {
  /** `step`: a step with `hold`. `pause`: the think time of the last step. `rest`: what remains until the next iteration. */
  kind: 'step' | 'pause' | 'rest'
  timer: unknown
  then: (now: number) => void
}

/** After a failure, users connect again as clients do. Without a pause, a server that is down would be flooded. */
const RECONNECT_MS = 1000
const SILENCE_CHECK_MS = 50
/** The number of users follows a new share within this time. */
const SHARE_DELAY_MS = 250

/**
 * The connections that the users of a thread hold, and the iterations that wait on them. A loss is an error when it
 * happens, and fails the iteration of its user as a failure of the opening step would.
 */
export class Holds implements HeldOwner {
  /** By the step that has opened them. */
  readonly openCounts: number[]
  readonly #parts: HoldParts
  readonly #plans: readonly (HoldPlan | undefined)[]
  readonly #firstOfLogin: number
  readonly #hasHold: boolean
  readonly #open = new Set<HeldConnection>()
  readonly #watched = new Set<HeldConnection>()
  /** Oldest first. */
  readonly #waits = new Map<Flight, Wait>()
  /** Users whom a falling load has removed, until they are free. */
  readonly #removed = new Set<VirtualUser>()
  #lane!: HoldingLane
  #waitingSteps = 0
  #checkedAt = 0
  /** The latest change of the thread's share, and how many connected users it has taken away. */
  #move = { joinedMs: 0, at: -Infinity, users: 0 }
  #isOver = false
  #startsNoMore = false

  constructor(parts: HoldParts) {
    const { steps } = parts.spec
    this.#parts = parts
    this.#plans = holdPlans(steps, parts.seed, keepsUsers(parts.spec.load))
    this.#firstOfLogin = steps.findIndex(({ once }) => once === 'user')
    this.openCounts = steps.map(() => 0)
    this.#hasHold = this.#plans.some((plan) => plan?.hasHold)
  }

  get holdsUsers(): boolean {
    return this.#waitingSteps > 0
  }

  attach(lane: HoldingLane): void {
    this.#lane = lane
  }

  /** For the connection that the current step opens. */
  holderFor({ user, step }: Flight): HeldConnection {
    return new HeldConnection(this, user, this.#plans[step]!.opener)
  }

  /** Whether the next step would only open a connection to close it at once. In a loop, that would flood the server. */
  isTooLate({ user, step }: Iteration, program: FlowProgram | undefined): boolean {
    if (!this.#isOver && !this.#removed.has(user)) return false
    const steps = program?.groups[step - this.#parts.steps.length] ?? [step]
    return steps.some((one) => this.#plans[one]?.waitMs != null)
  }

  /** A new login replaces all that the last one has opened, and a step replaces its own stream. */
  beforeStep({ user, step }: Flight): void {
    if (step === this.#firstOfLogin) this.#closeOf(user, ({ lasts }) => lasts)
    else this.#closeOf(user, ({ opener, isSocket }) => opener === step && !isSocket)
    for (const held of heldBy(user)) held.isInUse ||= held.step === step
  }

  /** Called after a step that lets its iteration go on. Returns whether the user waits; `then` is called afterwards. */
  afterStep(flight: Flight, now: number, then: (now: number) => void): boolean {
    const plan = this.#plans[flight.step]
    if (plan === undefined) return false
    const held = heldBy(flight.user).find(({ step }) => step === plan.opener)
    if (held === undefined) {
      flight.iteration.lacksConnection ||= plan.hasHold
      return false
    }
    held.isInUse = false
    if (flight.sentSecrets.length > 0) held.sentSecrets ??= [...flight.sentSecrets]
    if (plan.silence !== null) {
      held.watch(plan.silence, now)
      this.#watched.add(held)
    }
    if (plan.waitMs === null) return false
    const isOver = this.#isOver || this.#removed.has(flight.user) || flight.iteration.lossStops !== false
    const waitMs = isOver ? 0 : Math.min(plan.waitMs(flight.seedNumber), this.#parts.longestWaitMs ?? Infinity)
    held.waiter = flight
    this.#wait(flight, 'step', waitMs, (endedAt) => {
      if (plan.closesAfterWait) held.close()
      then(endedAt)
    })
    return true
  }

  /**
   * A user keeps its connections in the pause after its last step, so a loss in that time fails the iteration. Returns
   * whether it has any; `then` is called when the iteration is over.
   */
  linger(iteration: Iteration, { thinkMs, pauseMs }: Pauses, then: (now: number) => void): boolean {
    const [{ user }, flight] = [iteration, this.#parts.flights[iteration.slot]!]
    const untilAt = this.#parts.timers.now() + pauseMs
    const rest = (now: number): boolean => {
      this.#closeOf(user, ({ lasts }) => !lasts)
      if (untilAt <= now || iteration.failed || !this.#lingers(user, 'rest')) return false
      this.#wait(flight, 'rest', untilAt - now, then)
      return true
    }
    if (pauseMs === 0) return false
    if (thinkMs === 0 || !this.#lingers(user, 'pause')) return rest(untilAt - pauseMs)
    this.#wait(flight, 'pause', thinkMs, (now) => (rest(now) ? undefined : then(now)))
    return true
  }

  /** An iteration or one of its parallel steps is to be cancelled. Returns true if it has ended instead, in its last pause. */
  cancel(flight: Flight): boolean {
    const wait = this.#remove(flight)
    if (wait === undefined || wait.kind === 'step') return false
    this.#startsNoMore = true
    wait.then(this.#parts.timers.now())
    return true
  }

  /** The pause after an iteration, ms. @param leftMs of the one that the task has. */
  pauseAfter({ user, failed, lacksConnection }: Iteration, leftMs: number): number {
    if (this.#removed.has(user)) return 0
    return Math.max(leftMs, this.#hasHold && (failed || lacksConnection) ? RECONNECT_MS : 0)
  }

  iterationEnded({ user }: Iteration): void {
    this.#closeOf(user, ({ lasts }) => !lasts)
  }

  userFreed(user: VirtualUser): void {
    this.#removed.delete(user)
  }

  /** Ends the holds with the load, and those of users whom the load no longer has here. */
  follow(now: number, time: RunTime): void {
    const isTimed = endsByTime(this.#parts.spec)
    const [wasOver, startedNoMore] = [this.#isOver, this.#startsNoMore]
    this.#isOver = now - time.startedAt >= (isTimed ? time.endMs : time.stopMs)
    this.#startsNoMore = time.startsNoMore
    if (this.#isOver) {
      if (!wasOver) for (const held of this.#open) if (this.#endsWithLoad(held)) held.close()
      return this.#endWaits(() => true, now)
    }
    if (this.#hasHold && isClosed(this.#parts.spec.load)) this.#countMoved(now, time)
    if (this.#startsNoMore && !startedNoMore)
      this.#endWaits(({ user }, { kind }) => kind !== 'step' && !this.#lingers(user, kind), now)
    if (isTimed && this.#hasHold && this.#waits.size > 0) this.#removeSurplus(now, time)
  }

  tick(now: number): void {
    if (now - this.#checkedAt < SILENCE_CHECK_MS) return
    this.#checkedAt = now
    for (const held of this.#watched) held.checkSilence(now)
  }

  /** Counts what the open connections would count when they close, which is after the last sample. */
  countPending(): void {
    for (const held of this.#open) {
      held.dropMessages()
      this.#countSilence(held, this.#parts.timers.now())
    }
  }

  close(): void {
    for (const flight of this.#waits.keys()) this.#remove(flight)
    for (const held of this.#open) held.close()
  }

  opened(held: HeldConnection): void {
    const { user, step } = held
    const { lasts, isSocket } = this.#plans[step]!
    this.#open.add(held)
    // Unlike push(), concat() reserves no room for more, which adds up with many users.
    user.held = user.held.concat(held)
    if (lasts && !isSocket) user.attach(this.#plans[step], held)
    this.openCounts[step]!++
    this.#parts.counter?.opened(step, this.openCounts, this.#parts.timers.now())
  }

  message({ step }: HeldConnection, isFirst: boolean, ms: number, now: number): void {
    this.#parts.counter?.message(step, isFirst, ms, now)
  }

  received(bytes: number, now: number): void {
    this.#parts.counter?.received(bytes, now)
  }

  sent(bytes: number): void {
    this.#parts.counter?.sent(bytes, this.#parts.timers.now())
  }

  unread(): void {
    this.#parts.counter?.unread(this.#parts.timers.now())
  }

  ended(held: HeldConnection, loss: Failure | null, isReported: boolean): void {
    const { user, step } = held
    const now = this.#parts.timers.now()
    this.#open.delete(held)
    this.#watched.delete(held)
    user.held = user.held.filter((other) => other !== held)
    user.detach(this.#plans[step])
    this.openCounts[step]!--
    this.#countSilence(held, now)
    const current = this.#parts.flights[user.slot]?.iteration
    const iteration = current?.user === user && current.isActive ? current : null
    // A server may well end the connections of a user who logs out.
    if (loss === null || (iteration?.isLeaving === true && !isReported)) return
    this.#parts.counter?.lost(step, now)
    if (!isReported) this.#fail(held, iteration, loss, now)
    user.mustPrepare ||= this.#plans[step]!.lasts
  }

  #countSilence(held: HeldConnection, now: number): void {
    const ms = held.lastSilenceMs(now, this.#plans[held.step]!.isListenedTo)
    if (ms !== null) this.#parts.counter?.silence(held.step, !held.hasMessage, ms, now)
  }

  /** @param iteration null if the user is between two. */
  #fail(held: HeldConnection, iteration: Iteration | null, { kind, message }: Failure, now: number): void {
    const { user, step } = held
    const { stopsIteration, failsIteration } = this.#parts.steps[step]!
    const failure = { kind, status: 0, message: msg('hold.lost', { reason: message }), hasNoResponse: true }
    const loss = lossOf(held, iteration, failure, now)
    // A user who has to log in again has had its failure.
    this.#parts.sink.lost?.(loss, now, iteration === null && failsIteration && !user.mustPrepare)
    if (iteration === null) return
    this.#parts.sink.heldUntil?.(loss, now)
    if (failsIteration) iteration.failByLoss(now)
    iteration.lacksConnection = true
    iteration.lossStops ||= endsIteration(failure, stopsIteration)
    for (const waiting of new Set([
      this.#parts.flights[iteration.slot]!,
      ...[held, ...heldBy(user)].flatMap(({ waiter }) => waiter ?? []),
    ])) {
      const wait = waiting.user === user ? this.#waits.get(waiting) : undefined
      const isNeeded = wait?.kind !== 'step' || this.#plans[waiting.step]!.opener !== step
      if (wait !== undefined && (iteration.lossStops !== false || !isNeeded)) this.#endSoon(waiting, wait)
    }
  }

  /** The last pause of a user is left out, unless it is how the task listens. */
  #lingers(user: VirtualUser, kind: 'pause' | 'rest'): boolean {
    if (this.#isOver || this.#removed.has(user)) return false
    const isLast = this.#startsNoMore || this.#lane.users.hasNoneLeft(user)
    if (kind === 'rest') return !isLast && user.held.length > 0
    return user.held.some(({ step }) => !this.#plans[step]!.lasts && (!isLast || this.#plans[step]!.isListenedTo))
  }

  /** Iterations in progress are completed, so their steps keep the WebSockets that they need. */
  #endsWithLoad({ step, isInUse }: HeldConnection): boolean {
    const { isSocket, isAlone, hasHold } = this.#plans[step]!
    return !isSocket || (isAlone && hasHold && !isInUse)
  }

  #countMoved(now: number, time: RunTime): void {
    if (time.joinedMs !== this.#move.joinedMs) this.#move = { joinedMs: time.joinedMs, at: now, users: 0 }
    if (now > this.#move.at + SHARE_DELAY_MS) return
    const connected = [...new Set([...this.#open].map(({ user }) => user))]
    // Users without a number are not moved one by one: the thread just has fewer.
    const moved = connected.filter((user) => this.#lane.users.isMoved(user)).length
    const more = Math.max(moved, connected.length - time.activeUsers(now)) - this.#move.users
    if (more <= 0) return
    this.#move.users += more
    this.#parts.counter?.moved(more, now)
  }

  #removeSurplus(now: number, time: RunTime): void {
    const { users } = this.#lane
    // At a rate, no other node opens the connection again, so it stays unless the user's row is needed there.
    const mustLeave = (user: VirtualUser): boolean =>
      isClosed(this.#parts.spec.load) ? users.isMoved(user) : users.mustStop(user, now)
    if (users.hasMoved) for (const { user } of this.#waits.keys()) if (mustLeave(user)) this.#removed.add(user)
    let surplus = this.#lane.busyUsers() - this.#removed.size - time.activeUsers(now)
    if (surplus <= 0 && this.#removed.size === 0) return
    for (const { user } of this.#waits.keys())
      if (surplus > 0 && !this.#removed.has(user)) {
        this.#removed.add(user)
        surplus--
      }
    this.#endWaits(({ user }) => this.#removed.has(user), now)
  }

  #wait(flight: Flight, kind: Wait['kind'], ms: number, then: Wait['then']): void {
    const { timers } = this.#parts
    const timer = ms === Infinity ? null : timers.set(() => this.#end(flight, timers.now()), ms)
    this.#waits.set(flight, { kind, timer, then })
    if (kind === 'step') this.#waitingSteps++
  }

  /** Not at once, because the lane that has reported the loss may be in the middle of its work. */
  #endSoon(flight: Flight, { kind, then }: Wait): void {
    this.#remove(flight)
    this.#wait(flight, kind, 0, then)
  }

  #endWaits(mustEnd: (flight: Flight, wait: Wait) => boolean, now: number): void {
    for (const [flight, wait] of [...this.#waits]) if (mustEnd(flight, wait)) this.#end(flight, now)
  }

  #end(flight: Flight, now: number): void {
    const wait = this.#remove(flight)
    if (wait !== undefined) this.#parts.sink.heldUntil?.(flight, now)
    wait?.then(now)
  }

  #remove(flight: Flight): Wait | undefined {
    const wait = this.#waits.get(flight)
    if (wait === undefined) return undefined
    this.#waits.delete(flight)
    if (wait.timer !== null) this.#parts.timers.clear(wait.timer)
    if (wait.kind === 'step') this.#waitingSteps--
    return wait
  }

  #closeOf(user: VirtualUser, isMeant: (plan: HoldPlan) => boolean): void {
    for (const held of user.held) if (isMeant(this.#plans[held.step]!)) held.close()
  }
}

/** Stands for the step that has opened a lost connection, while the iteration of its user may be at another one. */
function lossOf(held: HeldConnection, iteration: Iteration | null, failure: StepFailure, now: number): Flight {
  const { user, step, sentSecrets } = held
  const loss = new Flight(-1)
  loss.join(iteration ?? Object.assign(new Iteration(loss.slot), { user, n: user.lastIteration, dueAt: now }))
  loss.step = step
  loss.begin(now)
  loss.failure = failure
  loss.sentSecrets.push(...(sentSecrets ?? []))
  return loss
}

function heldBy({ held }: VirtualUser): readonly HeldConnection[] {
  return held as readonly HeldConnection[]
}
