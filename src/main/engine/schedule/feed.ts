import type { ListedUsers } from '../../../shared/cluster/added-users.ts'
import type { Share } from '../../../shared/cluster/cluster.ts'
import type { Absence, Sample, UserProgress } from '../../../shared/results/sample.ts'
import type { ClosedLoad, LoadProfile } from '../../../shared/task/load/load.ts'
import type { RequestTurns } from './request-turns.ts'
import type { StartedNumbers } from './started-numbers.ts'
import type { Division, Part } from './thread-parts.ts'
import type { UserLimit } from './user-limit.ts'
import type { LaneUsers } from './user-pool.ts'

/** Starts an iteration. Returns false if it was dropped. @param n its number, counted over all nodes from 1. */
export type StartIteration = (dueMs: number, n: number) => boolean

/** What another thread of the node needs to go on with some of the users. */
export interface FeedState {
  progress: UserProgress[]
  /** See `UsersSample`. */
  shareFromMs: number
}

/** A new thread asks for a fraction of the part that this one has. */
export interface PartAsked {
  own: Part
  fraction: number
  /** The new thread is ready then. */
  fromMs: number
  users: LaneUsers | undefined
}

export interface DividedFeed extends Division, FeedState {
  /** When the division applies, ms of the run. */
  fromMs: number
}

/** What a new thread has got from the others. */
export interface TakenPart extends FeedState {
  part: Part
  /** The others give up their arrivals at different instants. In order; the last share is that of `part`. */
  shares: { fromMs: number; share: Share }[]
}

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
  /** Changes the rate or the number of users. Returns the load if it is another one now. */
  setProfile(profile: LoadProfile): ClosedLoad | undefined
  /**
   * When something may be due although no iteration has ended.
   * @param untilMs when the caller asks again at the latest.
   */
  wakeMs(nowMs: number, untilMs: number): number
  /** Gives up a part of the load, and keeps the rest. Null if it has nothing to give. */
  divide(asked: PartAsked, nowMs: number): DividedFeed | null
  /** For the feed of a new thread. */
  takeOver(taken: TakenPart): void

  // Only a load at a rate has these.
  readonly numbers?: StartedNumbers | undefined
  /** The highest rate of the whole load at both ends of this period, per second. */
  rateIn?(fromMs: number, toMs: number): number
  /** Passes over the arrivals that are due before `ms` without starting them, and returns their number. */
  takeBefore?(ms: number): number

  // Only a load of users has these. `ClosedFeed` describes them.
  readonly userLimit?: UserLimit | undefined
  readonly unstartedUsers?: number
  limitUsers?(turns: RequestTurns | undefined): void
  activeAt?(ms: number): number
  takeCutOff?(nowMs: number): number
  absenceFrom?(atMs: number): Absence | null
  sample?(second: number, nowMs: number): Pick<Sample, 'activeUsers' | 'users' | 'usersHeld'>
}
