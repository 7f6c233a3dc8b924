import {
  arrivalsBetween,
  cumulative,
  jumpsBetween,
  plannedIterations,
  plannedTotal,
  type LoadPlan,
  type OpenLoad,
  plannedUserCount,
} from '../../task/load/load.ts'
import { awaitsStart } from '../../task/load/waiting-load.ts'
import { sendingEndMs } from '../../task/load/run-rates.ts'
import { limitingData, taskLoad } from '../../task/workload/task-load.ts'
import { MissingUsers, type SavedMissingUsers } from './missing-users.ts'
import type { Sample } from '../sample.ts'
import { LATE_RATE_SECONDS, Shortfall, type SavedShortfall } from './shortfall.ts'
import type { RunEvent } from '../summary.ts'
import type { Workload } from '../../task/workload.ts'

/** What a run should execute. Both fields can change during the run. */
interface Plan {
  readonly load: LoadPlan
  /** When the run was ordered to stop, in ms since its start; null if it was not. */
  readonly stoppedAtMs: number | null
}

export interface SavedComparison {
  shortfall: SavedShortfall
  /** Number of reported arrivals; `told` is its name in saved states. */
  told: number
  overSince: { second: number; count: number } | null
  /** Missing in the open model, and in a state saved by an older version. */
  missingUsers?: SavedMissingUsers
}

/**
 * Compares the load that the nodes report with the planned one, to find lost and excess load.
 *
 * - Uniform arrivals are compared second by second (`shortfall.ts`).
 * - Random arrivals have a fixed number only for the whole run. Until its end, the missing ones are estimated.
 * - Virtual users are compared by the time for which they ran (`missing-users.ts`).
 */
export class LoadComparison {
  readonly #task: Workload
  readonly #plan: Plan
  readonly #onEvent: (event: RunEvent) => void
  #shortfall: Shortfall
  readonly #missingUsers: MissingUsers | null
  #reported: number
  /**
   * The latest series of closed seconds in which more was executed than was due: its first second, and the number of
   * excess arrivals.
   */
  #overSince: SavedComparison['overSince']

  constructor(task: Workload, plan: Plan, onEvent: (event: RunEvent) => void, saved?: SavedComparison) {
    this.#task = task
    this.#plan = plan
    this.#onEvent = onEvent
    this.#shortfall = new Shortfall(saved?.shortfall)
    this.#reported = saved?.told ?? 0
    this.#overSince = saved?.overSince ?? null
    const knowsUsers = saved === undefined || saved.missingUsers !== undefined
    this.#missingUsers =
      plan.load.model === 'closed' && knowsUsers ? new MissingUsers(plan.load, saved?.missingUsers) : null
  }

  /** Iterations that the nodes reported as due, including the warm-up. */
  get reported(): number {
    return this.#reported
  }

  /** Iterations after the warm-up that no node executed. */
  get lost(): number {
    return this.#shortfall.lost
  }

  /** Arrivals executed in excess of those that were due. */
  get excess(): number {
    return this.#shortfall.over
  }

  /** The fraction of the planned virtual-user time that no node executed, 0–1. */
  get missingUsers(): number {
    return this.#missingUsers?.fraction ?? 0
  }

  /**
   * @param isLate whether the second of the sample is already closed.
   * @param isGivenUp whether the node of the sample was declared lost.
   */
  add(sample: Sample, isLate: boolean, isGivenUp: boolean): void {
    const { second, tally, warmup } = sample
    const planned = tally.planned + (warmup?.planned ?? 0)
    this.#reported += planned
    const { load } = this.#plan
    // A load that has waited for other scenarios can have begun since the last second was closed.
    if (load.model === 'closed' && this.#missingUsers !== null) this.#missingUsers.load = load
    // A node that was declared lost and then stopped has not finished: its users are still missing.
    if (!isGivenUp || sample.activeUsers !== undefined) this.#missingUsers?.add(sample)
    if (!isLate || load.model === 'closed') return
    // Random arrivals have no exact number per second, so a late sample can fill a shortfall but never cause excess.
    const counted = load.arrivals === 'poisson' ? Math.min(planned, this.#shortfall.missingIn(second)) : planned
    this.#shortfall.addLate(second, counted, isAfterChange(load, second))
  }

  /**
   * @param reported arrivals of the second that the nodes have reported.
   * @param reportedShare share of all arrivals that is assigned to these nodes. It is used only for random arrivals.
   */
  closeSecond(second: number, reported: number, reportedShare: number): void {
    const { load, stoppedAtMs } = this.#plan
    const isAfterEnd = (second + 1) * 1000 > sendingEndMs(load, stoppedAtMs)
    if (load.model === 'closed' && this.#missingUsers !== null) this.#missingUsers.load = load
    if (load.model === 'closed') return isAfterEnd ? undefined : this.#missingUsers?.close(second)
    const due = dueIn(load, second, stoppedAtMs)
    // Arrivals after a stop do not count as excess, because some nodes receive the stop a moment later than others.
    if (stoppedAtMs !== null && (second + 1) * 1000 > stoppedAtMs) due.all = Math.max(due.all, reported)
    if (load.arrivals === 'poisson') due.all = reported + Math.round(due.all * (1 - reportedShare))
    const over = this.#shortfall.close(second, due, reported, isAfterChange(load, second))
    if (over === 0) return this.#reportExcess()
    this.#overSince = { second: this.#overSince?.second ?? second, count: (this.#overSince?.count ?? 0) + over }
  }

  /** @param afterWarmup iterations after the warm-up that the nodes reported as due. */
  end(afterWarmup: number): void {
    const { load, stoppedAtMs } = this.#plan
    if (stoppedAtMs !== null) this.#shortfall.stopIn(Math.floor(stoppedAtMs / 1000))
    else if (load.model === 'open' && load.arrivals === 'poisson')
      this.#shortfall = Shortfall.of(this.#missingRandomArrivals(load, afterWarmup))
    this.#reportExcess()
  }

  /**
   * Adds the iterations that virtual users did not execute to the lost ones. Call it after {@link end}.
   * @param afterWarmup iterations after the warm-up that the nodes reported.
   * @param stoppedUsers nobody misses the iterations that they had left.
   */
  countUnexecuted(afterWarmup: number, stoppedUsers: number = 0): void {
    const { load } = taskLoad(this.#task)
    const planned = plannedIterations(load)
    if (planned === null) return
    // The warm-up uses unique rows as well.
    const missing = Math.min(planned - afterWarmup, (limitingData(this.#task)?.iterations ?? Infinity) - this.#reported)
    const unwanted = load.model === 'closed' ? Math.ceil((planned * stoppedUsers) / plannedUserCount(load)) : 0
    this.#shortfall = Shortfall.of(Math.max(0, missing - unwanted))
  }

  /**
   * Counts the load up to the planned end as missing. Call it after {@link end}.
   * @param fromMs the end of the seconds that were compared.
   */
  countRest(fromMs: number): void {
    const { load, stoppedAtMs } = this.#plan
    // A stop makes the rest unwanted, except for the one that keeps a waiting scenario from beginning.
    if (load.isSearch === true || (stoppedAtMs !== null && !awaitsStart(load))) return
    if (load.model === 'closed') {
      if (this.#missingUsers === null || plannedIterations(load) !== null) return
      this.#missingUsers.load = load
      return this.#missingUsers.closeRest()
    }
    if (load.arrivals === 'poisson' && stoppedAtMs === null) return
    const { first, end } = arrivalsBetween(load.profile, Math.max(fromMs, load.warmupMs), Infinity)
    this.#shortfall.addLost(Math.max(0, end - first))
  }

  save(): SavedComparison {
    return {
      shortfall: this.#shortfall.save(),
      told: this.#reported,
      overSince: this.#overSince,
      ...(this.#missingUsers === null ? {} : { missingUsers: this.#missingUsers.save() }),
    }
  }

  /** Number of missing random arrivals, without those estimated for the warm-up. Negative if there were too many. */
  #missingRandomArrivals({ profile, warmupMs }: OpenLoad, afterWarmup: number): number {
    const missing = plannedTotal(profile) - this.#reported
    // Lowering the rate can make the planned total smaller than the number already due. That is not excess load.
    if (missing <= 0) return this.#hasFirstTotal(plannedTotal(profile)) ? missing : 0
    const missingInWarmup = Math.round(cumulative(profile, warmupMs)) - (this.#reported - afterWarmup)
    return Math.max(0, missing - Math.max(0, missingInWarmup))
  }

  #hasFirstTotal(total: number): boolean {
    const { load } = taskLoad(this.#task)
    return load.model === 'open' && plannedTotal(load.profile) === total
  }

  #reportExcess(): void {
    const over = this.#overSince
    this.#overSince = null
    if (over !== null) this.#onEvent({ atMs: over.second * 1000, kind: 'overload', detail: { count: over.count } })
  }
}

/** The arrivals that are due in a second: all of them, and those after the warm-up. */
function dueIn(
  { profile, warmupMs }: OpenLoad,
  second: number,
  stopAtMs: number | null,
): { all: number; judged: number } {
  const toMs = Math.min((second + 1) * 1000, stopAtMs ?? Infinity)
  const between = (fromMs: number): number => {
    const { first, end } = arrivalsBetween(profile, fromMs, Math.max(fromMs, toMs))
    return end - first
  }
  return { all: between(second * 1000), judged: between(Math.max(second * 1000, warmupMs)) }
}

function isAfterChange({ profile }: OpenLoad, second: number): boolean {
  return jumpsBetween(profile, (second - LATE_RATE_SECONDS) * 1000, (second + 1) * 1000)
}
