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
import type { DividedFeed, Feed, FeedState, PartAsked, StartIteration, TakenPart } from './feed.ts'
import type { RequestTurns } from './request-turns.ts'
import { UserTurns } from './user-turns.ts'
import { ActiveUsers } from '../../../shared/cluster/active-users.ts'
import type { UserIterations } from './user-iterations.ts'
import { withUsers } from '../../../shared/task/workload/changed-load.ts'
import { UserLimit } from './user-limit.ts'
import type { ListedUsers } from '../../../shared/cluster/added-users.ts'
import type { NodeCounter } from './node-turns.ts'
import { divideUsers, type Part } from './thread-parts.ts'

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
   * When a user may begin. Without these wake-ups, a steep ramp would add its users in groups, and they would wait for
   * each other's connections.
   */
  wakeMs(nowMs: number, untilMs: number): number {
    const addedMs = nowMs < 0 || nowMs >= this.#endMs ? Infinity : this.#active.nextAddedMs(nowMs, untilMs)
    return Math.min(addedMs, this.userLimit?.nextMs(nowMs) ?? Infinity)
  }

  /** @param turns those of the node's highest rate; undefined if it has none. */
  limitUsers(turns: RequestTurns | undefined): void {
    this.userLimit = turns && (this.userLimit ?? new UserLimit(turns))
    if (turns === undefined) this.onWaiting(0)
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

  setProfile(users: LoadProfile): ClosedLoad {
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

  /** Gives up users who have not started, at once. */
  divide({ own, fraction, users }: PartAsked, nowMs: number): DividedFeed | null {
    if (this.#load.change !== undefined && this.#perUser !== null) return null
    const started = { active: this.activeAt(nowMs), highestId: users?.highestTaken ?? 0 }
    const division = divideUsers(this.#load, own, fraction, started)
    if (division === null) return null
    const ofUsers = this.userIterations?.progress ?? []
    const progress = mergeProgress(this.#perUser === null ? [...this.#turns.progress, ...ofUsers] : ofUsers)
    const shareFromMs = this.#shareFromMs
    this.#setPart(division.kept, { progress: [], shareFromMs })
    return { ...division, fromMs: nowMs, progress, shareFromMs }
  }

  takeOver(taken: TakenPart): void {
    this.#setPart(taken.part, taken)
  }

  /** Changes to a part of the node's load at once. No user that has started comes or goes by that. */
  #setPart(part: Part, { progress, shareFromMs }: FeedState): void {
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
