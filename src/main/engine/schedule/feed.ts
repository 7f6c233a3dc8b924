import type { Share } from '../../../shared/cluster/cluster.ts'
import {
  ENDLESS,
  isCounted,
  mergeProgress,
  reportsProgress,
  unknownProgress,
  userCount,
} from '../../../shared/cluster/user-progress.ts'
import { lastMsOf } from '../../../shared/results/counting/missing-users.ts'
import type { Absence, Sample, UserProgress } from '../../../shared/results/sample.ts'
import type { ClosedLoad, LoadProfile } from '../../../shared/task/load/load.ts'
import type { Schedule } from './schedule.ts'
import { UserTurns } from './user-turns.ts'
import { ActiveUsers } from '../../../shared/cluster/active-users.ts'
import type { UserIterations } from './user-iterations.ts'
import { withUsers } from '../../../shared/task/workload/changed-load.ts'
import type { UserLimit } from './user-limit.ts'
import type { ListedUsers } from '../../../shared/cluster/added-users.ts'
import type { NodeCounter } from './node-turns.ts'
import type { Part } from './thread-parts.ts'
import type { StartedNumbers } from './started-numbers.ts'

/** Starts an iteration. Returns false if it was dropped. @param n its number, counted over all nodes from 1. */
export type StartIteration = (dueMs: number, n: number) => boolean

/** Decides when iterations start. All times are ms of the run. */
export interface Feed {
  /** When the next iteration is due. Infinity if there is none; -Infinity for "as soon as a connection is free". */
  readonly next: number
  /** Starts everything due by `nowMs` and before `beforeMs`. */
  startDue(nowMs: number, beforeMs: number): void
  /** True when nothing more will be started. */
  ended(nowMs: number): boolean
  /** When the load ends, ms; Infinity if that depends on the responses. */
  readonly endMs: number
  /** Drops everything due at or after `ms`. */
  limit(ms: number): void
  /** Drops everything due before `ms` that has not been started. */
  skip(ms: number): void
  /** Changes the share of the load from `fromMs` on. `progress`: how far its virtual users have got elsewhere. */
  setShare(share: Share, fromMs: number, progress?: readonly UserProgress[], listed?: ListedUsers): void
}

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

  /** Passes over the arrivals that are due before `ms` without starting them, and returns their number. */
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

/**
 * After a change of its share, a feed with no iterations left waits this long before it ends, ms. More virtual users
 * may still arrive, because nodes do not all hand theirs over at the same time.
 */
const MORE_USERS_WITHIN_MS = 2000

/**
 * Closed model: each virtual user starts its next iteration as soon as the previous one has ended. A user that is no
 * longer needed ends its iteration first.
 */
export class ClosedFeed implements Feed {
  readonly next = -Infinity
  /** Set if the lane can lack users, because those that move here have not arrived yet. */
  laneUsers: { readonly available: number; readonly stopped?: number } | undefined
  /** If each user has its own number of iterations, it replaces the turns. */
  userIterations: UserIterations | undefined
  /** Set if the node has a highest rate. */
  userLimit: UserLimit | undefined
  /** Is told how many free users wait for {@link userLimit}. */
  onWaiting: (users: number) => void = () => {}
  /** See `Lane.keepUsers`. */
  keepUsers: (wanted: number) => number = () => 0
  /** Users are added only up to this limit of the thread. */
  limits: { readonly maxInFlight: number } = { maxInFlight: Infinity }
  #load: ClosedLoad
  readonly #outstanding: () => number
  readonly #startIteration: StartIteration
  readonly #turns: UserTurns
  #active: ActiveUsers
  #hasStarted = false
  #isCutOff = false
  /** The highest number of users at the start of an iteration, since the share has changed. */
  #mostUsers = 0
  /** The number of users when iterations were last due. */
  #wanted = 0
  #endMs: number
  #stopMs = Infinity
  #fromMs = 0
  #share: Share
  #listed: ListedUsers | undefined
  #shareFromMs = 0
  /** Shares that will apply later, ordered by their instants. */
  #pendingShares: ShareChange[] = []

  /** @param lastRow the number of unique data rows. Iteration n uses row n, so higher numbers are not started. */
  constructor(
    load: ClosedLoad,
    share: Share,
    outstanding: () => number,
    start: StartIteration,
    lastRow?: number,
    counter?: NodeCounter,
  ) {
    this.#load = load
    this.#outstanding = outstanding
    this.#startIteration = start
    this.#share = share
    this.#active = new ActiveUsers(load, share)
    this.#turns = new UserTurns(load, share, lastRow, counter)
    this.#endMs = load.durationMs ?? Infinity
  }

  get endMs(): number {
    return this.#endMs
  }

  startDue(nowMs: number, beforeMs: number): void {
    if (nowMs < this.#fromMs || nowMs >= beforeMs || nowMs >= this.#endMs) return
    this.#changeShares(nowMs)
    if (nowMs >= this.#load.warmupMs) this.#turns.startCounting()
    if (this.#perUser !== null) this.#perUser.isCounting = nowMs >= this.#load.warmupMs
    const wanted = (this.#wanted = this.#usersAt(nowMs))
    const places = wanted + this.keepUsers(wanted) - (this.#perUser?.finished ?? 0)
    let free = Math.min(places - this.#outstanding(), this.laneUsers?.available ?? Infinity)
    for (; free > 0 && this.#hasNext && this.#admits(free); free--) {
      const n = this.#perUser === null ? this.#turns.next() : null
      if (n === 0) break
      this.#hasStarted = true
      if (wanted > this.#mostUsers) this.#mostUsers = wanted
      this.#startIteration(nowMs, n ?? 0)
    }
    if (this.userLimit === undefined) return
    const waiting = this.#hasNext ? Math.max(0, free) : 0
    this.onWaiting(waiting)
    this.userLimit.noteWaiting(waiting, nowMs)
  }

  /**
   * When a user may begin although no iteration has ended. Without these wake-ups, a steep ramp would add its users in
   * groups, and they would wait for each other's connections.
   * @param untilMs when the caller asks again at the latest.
   */
  nextUserMs(nowMs: number, untilMs: number): number {
    const addedMs = nowMs < 0 || nowMs >= this.#endMs ? Infinity : this.#active.nextAddedMs(nowMs, untilMs)
    return Math.min(addedMs, this.userLimit?.nextMs(nowMs) ?? Infinity)
  }

  #admits(waiting: number): boolean {
    if (this.userLimit === undefined) return true
    this.onWaiting(waiting)
    return this.userLimit.admits()
  }

  ended(nowMs: number): boolean {
    if (nowMs >= this.#endMs) return true
    const haveAllStopped = this.#stopped > 0 && this.#stopped >= this.#active.planned
    if ((!haveAllStopped && (!isCounted(this.#load) || this.#hasNext)) || this.#pendingShares.length > 0) return false
    return this.#shareFromMs === 0 || nowMs >= this.#shareFromMs + MORE_USERS_WITHIN_MS
  }

  limit(ms: number): void {
    this.#stopMs = Math.min(this.#stopMs, ms)
    this.#endMs = Math.min(this.#endMs, ms)
  }

  /** Changes the number of users over time, and returns the new load. */
  setUsers(users: LoadProfile): ClosedLoad {
    this.#load = withUsers(this.#load, users)
    this.#active = new ActiveUsers(this.#load, this.#share, this.#listed)
    this.#endMs = Math.min(this.#stopMs, this.#load.durationMs ?? Infinity)
    return this.#load
  }

  /** Virtual users do not catch up: they continue at `ms`. */
  skip(ms: number): void {
    this.#fromMs = Math.max(this.#fromMs, ms)
    if (this.#hasStarted || this.#turns.countsTogether) return
    const assumed = this.#assumedProgress(this.#share, ms)
    if (assumed.length > 0) this.#turns.setShare(this.#share, assumed)
  }

  setShare(share: Share, fromMs: number, progress: readonly UserProgress[] = [], listed?: ListedUsers): void {
    const earlier = this.#pendingShares.filter((pending) => pending.fromMs < fromMs)
    const replaced = this.#pendingShares.slice(earlier.length).flatMap((pending) => pending.progress)
    this.#pendingShares = [...earlier, { fromMs, share, listed, progress: [...replaced, ...progress] }]
  }

  /** What another thread of the node needs to go on with some of the users. */
  get state(): { progress: UserProgress[]; shareFromMs: number } {
    const ofUsers = this.userIterations?.progress ?? []
    const progress = this.#perUser === null ? [...this.#turns.progress, ...ofUsers] : ofUsers
    return { progress: mergeProgress(progress), shareFromMs: this.#shareFromMs }
  }

  /** Changes to a part of the node's load at once. No user that has started comes or goes by that. */
  setPart(part: Part, { progress, shareFromMs }: ClosedFeed['state']): void {
    this.#shareFromMs = shareFromMs
    this.#changeTo(part, progress)
    this.#turns.setPart(part.share, turnsIn(progress))
  }

  /**
   * For a load with both a number of iterations and a duration: how many iterations were not started when the duration
   * ended. Returns that count only once, and 0 if the run was stopped early.
   */
  takeCutOff(nowMs: number): number {
    const { durationMs } = this.#load
    if (this.#isCutOff || this.#endMs !== durationMs || nowMs < durationMs || !isCounted(this.#load)) return 0
    this.#isCutOff = true
    this.#changeShares(durationMs)
    return this.#fromMs < durationMs ? (this.#perUser ?? this.#turns).left : 0
  }

  /** How many users a ramp had not started yet when the last iteration of the load began. */
  get unstartedUsers(): number {
    if (this.#hasNext) return 0
    if (this.#mostUsers > 0) return Math.max(0, this.#active.planned - this.#mostUsers)
    // The other threads of the node may have taken all iterations.
    return this.#turns.countsTogether ? Math.max(0, this.#active.planned - this.#wanted) : 0
  }

  /**
   * The users that are still planned when the last iteration of this thread ends at `atMs`. Only the master knows whether
   * other threads have iterations left. Users that each have their own number are meant to end one by one.
   */
  absenceFrom(atMs: number): Absence | null {
    if (!this.#hasStarted || this.#hasNext || this.#perUser !== null || atMs >= this.#endMs) return null
    const users = this.#usersAt(atMs)
    return users > 0 ? { cause: 'used-up', users, atMs } : null
  }

  /** The state of the users for the sample of a second. @param nowMs when that second is closed. */
  sample(second: number, nowMs: number): Pick<Sample, 'activeUsers' | 'users' | 'usersHeld'> {
    this.#changeShares(nowMs)
    const atMs = lastMsOf(second)
    const lacksRows = this.#load.isSearch === true && !this.#hasNext
    // A node that is stopped before it could hand its users over has not finished: they continue elsewhere.
    const hasFinished = this.ended(atMs) && userCount(this.#load, this.#share) > 0 && this.#pendingShares.length === 0
    return {
      ...(this.userLimit?.takeHeld(this.#usersAt(atMs)) === true && { usersHeld: true }),
      // Users that have stopped are not missing.
      ...(hasFinished ? {} : { activeUsers: atMs < this.#fromMs || lacksRows ? 0 : this.#plannedAt(atMs) }),
      ...(reportsProgress(this.#load) ? { users: { progress: this.#progress(), shareFromMs: this.#shareFromMs } } : {}),
    }
  }

  /** The users that have started, and have iterations left. */
  activeAt(ms: number): number {
    return ms < this.#fromMs ? 0 : this.ended(ms) ? this.#outstanding() : this.#usersAt(ms)
  }

  #usersAt(ms: number): number {
    return Math.max(0, this.#plannedAt(ms) - this.#stopped)
  }

  #plannedAt(ms: number): number {
    return Math.min(this.#active.at(ms), Math.max(this.#active.planned, this.limits.maxInFlight))
  }

  get #stopped(): number {
    return this.laneUsers?.stopped ?? 0
  }

  get #perUser(): UserIterations | null {
    return this.userIterations?.isPerUser === true ? this.userIterations : null
  }

  get #hasNext(): boolean {
    return this.#perUser === null ? this.#turns.hasNext : this.#perUser.withWork > 0
  }

  #progress(): UserProgress[] {
    if (this.#perUser !== null) return this.#perUser.progress
    const turns = this.#turns.progress.map((turn) => ({ ...turn, left: Math.min(turn.left, ENDLESS) }))
    return this.#load.keepsNumbers ? mergeProgress([...turns, ...(this.userIterations?.progress ?? [])]) : turns
  }

  /** Changes to each new share whose time has come. Users that leave start no further iteration here. */
  #changeShares(nowMs: number): void {
    while (nowMs >= (this.#pendingShares[0]?.fromMs ?? Infinity)) {
      const { fromMs, progress, ...part } = this.#pendingShares.shift()!
      this.#shareFromMs = fromMs
      this.#mostUsers = 0
      this.#changeTo(part, progress)
      const assumed = this.#assumedProgress(part.share, Math.max(fromMs, this.#fromMs))
      this.#turns.setShare(part.share, [...turnsIn(progress), ...assumed])
    }
  }

  #changeTo({ share, listed }: Part, progress: readonly UserProgress[]): void {
    this.#share = share
    this.#listed = listed
    this.#active = new ActiveUsers(this.#load, share, listed)
    this.userIterations?.setShare(share, progress)
  }

  /**
   * In most loads that end after a time, nodes do not report how far their users have got. The users then skip
   * ahead to iteration numbers that cannot have been used.
   */
  #assumedProgress(share: Share, atMs: number): UserProgress[] {
    return reportsProgress(this.#load) ? [] : unknownProgress(this.#load, share, atMs)
  }
}

function turnsIn(progress: readonly UserProgress[]): UserProgress[] {
  return progress.map(({ begun: _, ...turn }) => turn)
}

interface ShareChange extends Part {
  fromMs: number
  progress: readonly UserProgress[]
}
