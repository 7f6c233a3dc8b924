import type { Share } from '../../../shared/cluster/cluster.ts'
import { owns } from '../../../shared/cluster/split.ts'
import { cumulative } from '../../../shared/task/load/load.ts'
import type { LoadProfile } from '../../../shared/task/load/load.ts'
import { PoissonArrivals, UniformArrivals } from '../../../shared/task/load/arrivals.ts'
import type { ArrivalStream } from '../../../shared/task/load/arrivals.ts'
import { applyChanges, arrivalsOf, changeCount, commonChanges } from '../../../shared/task/load/profile-arrivals.ts'
import type { NewStream } from '../../../shared/task/load/profile-arrivals.ts'
import { Course, commonArrivals } from './course.ts'

export interface ScheduleOptions {
  profile: LoadProfile
  share: Share
  arrivals: 'uniform' | 'poisson'
  /** Seed of Poisson arrivals; the same on every node of a run. */
  seed: number
}

/** A share and the point from which it applies, both as a time (`fromMs`) and as a planned total N (`fromX`). */
interface ShareAssignment {
  fromMs: number
  fromX: number
  share: Share
}

/**
 * The times at which one thread starts iterations: each arrival of the load profile that belongs to its share. All
 * times are ms of the run.
 *
 * The profile and the share can change at any time, even retroactively. The schedule tracks its progress by arrival
 * number, not by time. So each arrival is executed exactly once, even if threads receive a change at different moments.
 */
export class Schedule {
  /** When the next arrival of this thread is due; Infinity if there is none. */
  next = Infinity
  #course: Course
  readonly #newStream: NewStream
  #stream: ArrivalStream
  #assignments: ShareAssignment[]
  #assignment: ShareAssignment
  #assignmentEndsAtX = Infinity
  /** Number of the last arrival that was started. */
  #lastStarted = 0
  /** Arrivals assigned to this thread only after it had passed them, ordered by instant. */
  #late: { instant: number; n: number }[] = []
  #upcoming = Infinity
  #limitMs = Infinity
  /** Arrivals due before this instant are ignored. */
  #skippedMs = -Infinity
  /** The planned total N at `#skippedMs`. Saved when a new profile no longer has the details to compute it. */
  #skippedX: number | null = null

  constructor({ profile, share, arrivals, seed }: ScheduleOptions) {
    this.#course = new Course(profile)
    this.#newStream = (total, toX) =>
      arrivals === 'poisson' ? new PoissonArrivals(total, seed, toX) : new UniformArrivals(total, profile.phase)
    this.#stream = arrivalsOf(this.profile, this.#newStream)
    this.#assignment = { fromMs: -Infinity, fromX: -Infinity, share }
    this.#assignments = [this.#assignment]
    this.#advance()
  }

  /** When the run ends: at the end of the profile, or at the limit if that is earlier, ms. */
  get endMs(): number {
    return Math.min(this.#course.endMs, this.#limitMs)
  }

  /** Number of the arrival at {@link next}, counted over all nodes from 1. */
  get n(): number {
    return this.#late[0]?.n ?? this.#stream.n
  }

  /** The share to which that arrival belongs; null if it was assigned too late to be in order. */
  get share(): Share | null {
    return this.#late.length > 0 ? null : this.#assignment.share
  }

  get profile(): LoadProfile {
    return this.#course.profile
  }

  /** Marks the arrival at {@link next} as started and moves to the following one. */
  markStarted(): void {
    if (this.#late.length > 0) {
      this.#late.shift()
      this.#show()
      return
    }
    this.#lastStarted = this.#stream.n
    this.#advance()
  }

  /**
   * Marks arrivals that are due before `ms` as started, and returns their number. This is much faster than calling
   * {@link markStarted} for each. It stops shortly before `ms` or at a change of the share; the caller handles the rest.
   */
  markStartedBefore(ms: number): number {
    const stream = this.#stream
    const untilMs = Math.min(ms, this.#limitMs)
    const x = Math.min(positionAt(this.profile, untilMs) - 1, this.#assignmentEndsAtX)
    if (this.#late.length > 0 || this.next === Infinity || x <= stream.x || this.#course.instantOf(x) >= untilMs)
      return 0
    const { share } = this.#assignment
    const first = stream.n
    stream.seekBefore(x)
    let count = 0
    for (let n = first, last = stream.n; n <= last; n++) {
      if (!owns(share, n)) continue
      count++
      this.#lastStarted = n
    }
    this.#advance()
    return count
  }

  /** Changes the profile. Arrivals keep their numbering, and their due times follow the new profile. */
  setProfile(profile: LoadProfile): void {
    const before = this.profile
    // Before `foldedMs` the profile keeps only a total, so positions there cannot be recomputed and are kept.
    const { foldedMs = 0 } = profile
    if (this.#skippedMs < foldedMs) this.#skippedX ??= positionAt(this.profile, this.#skippedMs)
    this.#course = new Course(profile)
    this.#replan(before)
    this.#assignments = this.#assignments.map((assignment) =>
      assignment.fromMs < foldedMs ? assignment : { ...assignment, fromX: positionAt(profile, assignment.fromMs) },
    )
    this.#walkAgain()
  }

  /** Arrivals due at or after `fromMs` belong to the new share. */
  setShare(share: Share, fromMs: number): void {
    const before = this.#assignments
    this.#assignments = [
      ...before.filter((assignment) => assignment.fromMs < fromMs),
      { fromMs, fromX: positionAt(this.profile, fromMs), share },
    ]
    this.#catchUp(before, this.#assignments.at(-1)!.fromX)
    this.#walkAgain()
  }

  /** Drops all arrivals due at or after `ms`. The limit can only be lowered. */
  limit(ms: number): void {
    this.#limitMs = Math.min(this.#limitMs, ms)
    this.#late = this.#late.filter(({ instant }) => instant < this.#limitMs)
    this.#show()
  }

  /** Drops arrivals due before `ms` that were not started. */
  skip(ms: number): void {
    if (ms <= this.#skippedMs) return
    this.#skippedMs = ms
    this.#skippedX = null
    this.#late = this.#late.filter(({ instant }) => instant >= ms)
    if (this.#upcoming < ms) this.#walkAgain()
    else this.#show()
  }

  /**
   * Updates the arrivals for a new profile. It can contain several changes that this thread has not seen yet, or lack
   * one that was taken back. So the arrivals are drawn again from the last change that both profiles have.
   */
  #replan(before: LoadProfile): void {
    const { profile } = this
    const { earlierTotals = [], foldedMs } = profile
    const common = commonChanges(before, profile)
    // Evenly spaced arrivals need no list of changes.
    const isUnlisted =
      common === earlierTotals.length &&
      (changeCount(before) === changeCount(profile) || (common === 0 && foldedMs !== undefined))
    if (isUnlisted) this.#stream.replan(commonArrivals(before, profile), this.#course.total)
    else if (common > 0) applyChanges(this.#stream, profile, common - 1)
    else this.#stream = arrivalsOf(profile, this.#newStream)
  }

  /** Collects the arrivals that this thread has already passed over, but that the new share assigns to it. */
  #catchUp(before: ShareAssignment[], fromX: number): void {
    const stream = this.#stream
    if (fromX > stream.x) return
    stream.seekBefore(fromX)
    while (stream.n < this.#lastStarted && stream.advance()) {
      if (!ownedUnder(this.#assignments, stream) || ownedUnder(before, stream)) continue
      const instant = this.#course.instantOf(stream.x)
      if (instant >= this.#skippedMs) this.#late.push({ instant, n: stream.n })
    }
    this.#late.sort((a, b) => a.instant - b.instant)
  }

  #walkAgain(): void {
    if (this.#skippedMs === -Infinity) this.#stream.seek(this.#lastStarted)
    else this.#stream.seekBefore(this.#skippedX ?? positionAt(this.profile, this.#skippedMs))
    if (this.#stream.n < this.#lastStarted) this.#stream.seek(this.#lastStarted)
    this.#enter(0)
    this.#advance()
  }

  #advance(): void {
    const stream = this.#stream
    do {
      if (!stream.advance()) {
        this.#show(Infinity)
        return
      }
      if (stream.x >= this.#assignmentEndsAtX)
        this.#enter(this.#assignments.findLastIndex(({ fromX }) => fromX <= stream.x))
    } while (!owns(this.#assignment.share, stream.n) || stream.n <= this.#lastStarted)
    this.#show(this.#course.instantOf(stream.x))
  }

  #enter(index: number): void {
    this.#assignment = this.#assignments[index]!
    this.#assignmentEndsAtX = this.#assignments[index + 1]?.fromX ?? Infinity
  }

  #show(upcoming: number = this.#upcoming): void {
    this.#upcoming = upcoming
    const next = this.#late[0]?.instant ?? upcoming
    this.next = next < this.#limitMs ? next : Infinity
  }
}

function ownedUnder(assignments: ShareAssignment[], { n, x }: ArrivalStream): boolean {
  const assignment = assignments.findLast(({ fromX }) => fromX <= x)
  return assignment !== undefined && owns(assignment.share, n)
}

function positionAt(profile: LoadProfile, ms: number): number {
  return ms === -Infinity ? -Infinity : cumulative(profile, ms)
}
