/** A thread reports each second. After a longer silence than this, its script is considered to be in an endless loop. */
const LONGEST_SILENCE_MS = 30_000
/** The longest silence once the grace period is over. An overloaded thread may end late, as long as it keeps reporting. */
const FINAL_SILENCE_MS = 2_000

/** Finds threads that no longer report because their script does not return. All times are ms of one clock. */
export class SilenceWatch {
  /** When each thread reported last; Infinity: it has ended. */
  readonly #reportedAt: number[]
  #endedBy = Infinity

  /** @param startAt when the run starts. */
  constructor(threads: number, startAt: number) {
    this.#reportedAt = Array.from({ length: threads }, () => startAt)
  }

  reported(thread: number, now: number, isLast: boolean): void {
    this.#reportedAt[thread] = isLast ? Infinity : now
  }

  /** The run is stopped: all threads must have ended by this instant. */
  endBy(at: number): void {
    this.#endedBy = Math.min(this.#endedBy, at + FINAL_SILENCE_MS)
  }

  /** How long a thread has been silent, in whole seconds. */
  silentSeconds(thread: number, now: number): number {
    return Math.round((now - this.#reportedAt[thread]!) / 1000)
  }

  /** Returns a thread that is silent for too long, or null. */
  silentThread(now: number): number | null {
    const limitMs = now > this.#endedBy ? FINAL_SILENCE_MS : LONGEST_SILENCE_MS
    const thread = this.#reportedAt.findIndex((at) => now - at > limitMs)
    return thread < 0 ? null : thread
  }
}
