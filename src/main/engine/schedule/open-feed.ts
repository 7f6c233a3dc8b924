import type { Share } from '../../../shared/cluster/cluster.ts'
import { rateAt, type LoadProfile } from '../../../shared/task/load/load.ts'
import { BATCH_MS } from './batches.ts'
import type { DividedFeed, Feed, PartAsked, StartIteration, TakenPart } from './feed.ts'
import type { Schedule } from './schedule.ts'
import type { StartedNumbers } from './started-numbers.ts'
import { divideArrivals } from './thread-parts.ts'

/** Receives the arrivals that an {@link OpenFeed} drops together. */
export interface Overflow {
  /** Arrivals of the warm-up and of the run are reported separately. */
  warmupMs(): number
  /** The arrivals were due from `fromMs` to `toMs`. */
  dropped(count: number, fromMs: number, toMs: number): void
}

/**
 * When the lane has refused this many arrivals in a row, the remaining due ones are counted as dropped in one step. The
 * lane would refuse them too. Dropping millions per second one by one would keep the thread from reading responses and
 * commands.
 */
const MAX_SINGLE_DROPS = 256

/** Open model: iterations start at their instants, however slowly the target responds. */
export class OpenFeed implements Feed {
  readonly schedule: Schedule
  /** By default, an iteration has the number of its arrival. */
  numbers: StartedNumbers | undefined
  readonly #startIteration: StartIteration
  readonly #overflow: Overflow

  constructor(schedule: Schedule, start: StartIteration, overflow: Overflow) {
    this.schedule = schedule
    this.#startIteration = start
    this.#overflow = overflow
  }

  get next(): number {
    return this.schedule.next
  }

  get endMs(): number {
    return this.schedule.endMs
  }

  startDue(nowMs: number, beforeMs: number): void {
    const { schedule } = this
    let drops = 0
    while (schedule.next <= nowMs && schedule.next < beforeMs) {
      const due = schedule.next
      const n = this.numbers?.offer(schedule.n, schedule.share, due) ?? schedule.n
      schedule.markStarted()
      if (this.#startIteration(due, n)) {
        drops = 0
        this.numbers?.use()
      } else {
        this.numbers?.giveBack()
        if (++drops % MAX_SINGLE_DROPS === 0) this.#dropBefore(Math.min(nowMs, beforeMs))
      }
    }
  }

  ended(nowMs: number): boolean {
    return this.schedule.next === Infinity && nowMs >= this.schedule.endMs
  }

  limit(ms: number): void {
    this.schedule.limit(ms)
  }

  skip(ms: number): void {
    this.schedule.skip(ms)
    this.numbers?.reset()
  }

  setShare(share: Share, fromMs: number): void {
    this.schedule.setShare(share, fromMs)
    this.numbers?.reset()
  }

  setProfile(profile: LoadProfile): undefined {
    this.schedule.setProfile(profile)
  }

  wakeMs(): number {
    return this.schedule.next
  }

  rateIn(fromMs: number, toMs: number): number {
    const { profile } = this.schedule
    return Math.max(rateAt(profile, fromMs), rateAt(profile, toMs))
  }

  /** Gives up arrivals. The users who have been created here stay. */
  divide({ own, fraction, fromMs, users }: PartAsked, nowMs: number): DividedFeed | null {
    // A batch may have started arrivals early.
    const changeMs = Math.max(fromMs, nowMs + 2 * BATCH_MS)
    if (changeMs >= this.endMs) return null
    const created = [...(users?.own ?? [])].map(({ number }) => number)
    const division = divideArrivals(own, fraction, created)
    this.setShare(division.kept.share, changeMs)
    return { ...division, fromMs: changeMs, progress: [], shareFromMs: 0 }
  }

  takeOver({ shares }: TakenPart): void {
    for (const [i, { share, fromMs }] of shares.entries()) this.setShare(share, i === 0 ? 0 : fromMs)
    this.skip(shares[0]!.fromMs)
  }

  takeBefore(ms: number): number {
    const { schedule } = this
    let count = 0
    while (schedule.next < ms) {
      schedule.markStarted()
      count += 1 + schedule.markStartedBefore(ms)
    }
    return count
  }

  #dropBefore(ms: number): void {
    const { schedule } = this
    const warmupMs = this.#overflow.warmupMs()
    const fromMs = schedule.next
    const untilMs = fromMs < warmupMs ? Math.min(ms, warmupMs) : ms
    const count = schedule.markStartedBefore(untilMs)
    if (count > 0) this.#overflow.dropped(count, fromMs, Math.min(untilMs, schedule.next))
  }
}
