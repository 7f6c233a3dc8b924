import { sum } from '../../../shared/sum.ts'
import { SHORTEST_WINDOW_MS, type ThreadVitals } from '../measure/health.ts'

/** What the threads of a run have measured in one second. */
export interface MeasuredSecond {
  threads: readonly Pick<ThreadVitals, 'cpuPercent' | 'windowMs'>[]
  /** Iterations that were due, and that have ended. Null for virtual users, who fall behind no plan. */
  iterations: { planned: number; completed: number } | null
  /** How many cores this process could use besides those that it does. */
  idleCores: number
}

/** From this share of a core on, a thread delays its users noticeably. */
const BUSY_PERCENT = 60
/** One such second is enough. A less busy one may only be due to code that is not compiled yet. */
const SATURATED_PERCENT = 90
/** What the threads should use afterwards. */
const AIMED_PERCENT = 50
/** With less, a further thread would only take its time from the others or from the target. */
const LEAST_IDLE_CORES = 0.4
/** A saturated thread shows only that it needs more. Its backlog tells how much, up to this factor. */
const MOST_BACKLOG = 8

/** Decides from the measurements of each second how many threads to add. */
export class ThreadDemand {
  #busySeconds = 0

  /** @param room how many more threads the run may have. */
  next({ threads, iterations, idleCores }: MeasuredSecond, room: number): number {
    if (threads.some(({ windowMs }) => windowMs < SHORTEST_WINDOW_MS)) return 0
    // The mean, because arrivals are divided equally, and new users go to the thread that has the fewest.
    const used = sum(threads.map(({ cpuPercent }) => cpuPercent))
    const isSaturated = used >= SATURATED_PERCENT * threads.length
    this.#busySeconds = used >= BUSY_PERCENT * threads.length ? this.#busySeconds + 1 : 0
    if (this.#busySeconds < (isSaturated ? 1 : 2) || idleCores < LEAST_IDLE_CORES) return 0
    const backlog = isSaturated && iterations !== null ? iterations.planned / Math.max(1, iterations.completed) : 1
    const needed = Math.round((used * Math.min(MOST_BACKLOG, Math.max(1, backlog))) / AIMED_PERCENT) - threads.length
    return Math.min(room, Math.max(1, Math.min(needed, Math.round(idleCores))))
  }

  /** The seconds before a change say nothing about the threads after it. */
  reset(): void {
    this.#busySeconds = 0
  }
}
