import type { LimitCount } from '../../../../shared/results/limit-counts.ts'
import { stagesEndMs } from '../../../../shared/task/steps/rate-limits.ts'
import type { RateLimit } from '../../../../shared/task/task.ts'
import type { Limits } from '../../queues/queue-messages.ts'
import { RateSchedule } from '../../queues/rate-schedule.ts'
import type { Timers } from '../../schedule/pacer.ts'
import type { RunTime } from '../../schedule/run-time.ts'
import type { Flight } from '../state/flight.ts'
import { ThinkQueue } from './think-queue.ts'
import type { VirtualUser } from '../state/virtual-user.ts'

/** @param at when the user may go on; null if it gives up. */
export type AfterLimits = (at: number | null) => void

/** @param at on the thread's clock. */
export type CountLimit = (limit: string, what: LimitCount, amount: number, at: number) => void

/** A load may be longer than the stages of its limit by this factor without a warning. */
const TOLERATED_LENGTH = 1.02

interface Waiter {
  flight: Flight
  since: number
  /** The limit at which it waits, and those after it. */
  names: readonly string[]
  then: AfterLimits
  /** Set while the node has not answered. */
  leave: (() => void) | null
  /** The last stage of the limit is over. */
  hasNoTurn: boolean
  /** Its turn comes after the end of the load. */
  isTooLate: boolean
}

interface ThreadLimit {
  /** Only if each user has its own. The node keeps the others. */
  schedule: RateSchedule | null
  passedAt: WeakMap<VirtualUser, number>
  stagesEndMs: number
  isDivided: boolean
}

/** Holds the users of a thread at rate limits. */
export class LimitWaits {
  readonly #limits = new Map<string, ThreadLimit>()
  readonly #shared: Limits
  readonly #timers: Timers
  readonly #count: CountLimit
  readonly #queue: ThinkQueue
  /** By slot. */
  readonly #waiters = new Map<number, Waiter>()
  /** Null outside a run, where nobody waits. */
  #time: RunTime | null = null
  #tooLate = 0

  /** @param limits the enabled ones. */
  constructor(limits: Record<string, RateLimit>, shared: Limits, timers: Timers, count: CountLimit) {
    for (const [name, limit] of Object.entries(limits))
      this.#limits.set(name, {
        schedule: limit.per === 'user' ? new RateSchedule(limit) : null,
        passedAt: new WeakMap(),
        stagesEndMs: stagesEndMs(limit),
        isDivided: limit.mode === 'equal-parts',
      })
    this.#shared = shared
    this.#timers = timers
    this.#count = count
    this.#queue = new ThinkQueue(timers, (slot, at) => this.#wake(slot, at))
  }

  get size(): number {
    return this.#waiters.size
  }

  /** The users whose turn comes after the end of their load. They leave their part of a limit to the others. */
  get tooLate(): number {
    return this.#tooLate
  }

  follow(time: RunTime): void {
    this.#time = time
  }

  hasSurplus(at: number): boolean {
    return this.#time?.hasSurplus(at) === true
  }

  /** Passes the limits one after the other. `then` may be called during this call. */
  pass(flight: Flight, names: readonly string[], dueAt: number, then: AfterLimits): void {
    const [name, time] = [names[0], this.#time]
    if (name === undefined || time === null) return then(dueAt)
    const limit = this.#limits.get(name)
    if (limit === undefined) return this.pass(flight, names.slice(1), dueAt, then)
    const waiter: Waiter = { flight, since: dueAt, names, then, leave: null, hasNoTurn: false, isTooLate: false }
    this.#waiters.set(flight.slot, waiter)
    const [startAt, passedAt] = [time.startedAt + time.loadStartMs, limit.passedAt.get(flight.user)]
    if (limit.schedule !== null) {
      const at = startAt + limit.schedule.ownTurn(dueAt - startAt, passedAt === undefined ? null : dueAt - passedAt)
      return at > dueAt + 0.01 ? this.#hold(waiter, at) : this.#wake(flight.slot, dueAt)
    }
    const now = this.#timers.now()
    // Users who have just begun must count before they get their part.
    if (limit.isDivided) this.#shared.countUsers(Math.max(0, time.activeUsers(now) - this.#tooLate))
    const when = {
      loadMs: now - startAt,
      joinedMs: Math.max(0, time.joinedMs - time.loadStartMs),
      awayMs: passedAt === undefined ? null : now - passedAt,
    }
    waiter.leave = this.#shared.pass(name, when, (inMs) => {
      waiter.leave = null
      this.#hold(waiter, this.#timers.now() + (inMs ?? Infinity))
    })
  }

  /** Lets some users give up. @param mustEnd `hasNoTurn`: the user would wait for ever. */
  end(mustEnd: (flight: Flight, hasNoTurn: boolean) => boolean, now: number): void {
    const ending = [...this.#waiters.values()].filter(({ flight, hasNoTurn }) => mustEnd(flight, hasNoTurn))
    for (const waiter of ending) {
      this.#remove(waiter)
      waiter.leave?.()
      this.#countWait(waiter, now, false)
    }
    if (ending.length > 0) this.#queue.wakeEarly((slot) => !this.#waiters.has(slot), now)
    for (const { then } of ending) then(null)
  }

  #countWait({ flight, since, names, hasNoTurn }: Waiter, at: number, passes: boolean): void {
    const { dueAt, isActive } = flight.iteration
    const [name, { startedAt, loadStartMs, endMs }] = [names[0]!, this.#time!]
    if (hasNoTurn && endMs - loadStartMs > TOLERATED_LENGTH * this.#limits.get(name)!.stagesEndMs)
      this.#count(name, 'afterStages', 1, at)
    // Those who come after the end of the load give up, however high the limit is.
    const waitedMs = Math.min(at, startedAt + endMs) - since
    if (!isActive || waitedMs <= 0) return
    this.#count(name, 'waitedMs', waitedMs, dueAt)
    if (!passes) this.#count(name, 'stillWaiting', 1, dueAt)
  }

  #hold(waiter: Waiter, at: number): void {
    waiter.hasNoTurn = at === Infinity
    waiter.isTooLate = at - this.#time!.startedAt >= this.#time!.endMs
    if (waiter.isTooLate) this.#tooLate++
    if (!waiter.hasNoTurn) this.#queue.add(waiter.flight.slot, at)
  }

  #remove({ flight, isTooLate }: Waiter): void {
    this.#waiters.delete(flight.slot)
    if (isTooLate) this.#tooLate--
  }

  #wake(slot: number, at: number): void {
    const waiter = this.#waiters.get(slot)
    if (waiter === undefined) return
    const { flight, names, then } = waiter
    const { startedAt, endMs } = this.#time!
    this.#remove(waiter)
    const isInTime = at - startedAt < endMs
    this.#countWait(waiter, at, isInTime)
    if (!isInTime) return then(null)
    // A user who takes two turns at one limit has been away before both.
    if (!names.includes(names[0]!, 1)) this.#limits.get(names[0]!)!.passedAt.set(flight.user, at)
    this.pass(flight, names.slice(1), at, then)
  }
}
