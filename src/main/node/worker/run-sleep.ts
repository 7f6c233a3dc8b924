import { pauseProblem } from '../../../shared/results/pause-problem.ts'
import { PAUSE_AFTER_MS } from '../../../shared/results/pauses.ts'
import type { Pause, Sample } from '../../../shared/results/sample.ts'

/**
 * Follows a run through a sleep in which the steady clock stood still. On a single machine, the engine notices the sleep
 * and the node follows it. In a cluster, the node replaces the engine, and so has to report the pause itself.
 */
export class RunSleep {
  #sleptMs = 0
  #interrupted: { atMs: number; beginsAt: number } | null = null
  #unreported: Pause | null = null

  /** By how much the engine has moved the start of the run since its previous sample. */
  newlySleptMs({ sleptMs = 0 }: Sample): number {
    const ms = Math.max(0, sleptMs - this.#sleptMs)
    this.#sleptMs += ms
    return ms
  }

  /** The engine is replaced at `atMs` of the run. @param beginsAt the start of the run on the steady clock. */
  interrupt(atMs: number | null, beginsAt: number): void {
    if (atMs !== null) this.#interrupted = { atMs, beginsAt }
  }

  /** An engine begins. On the steady clock, the start of the run has moved back by the length of the sleep. */
  rejoin(beginsAt: number): void {
    if (this.#interrupted === null) return
    const { atMs, beginsAt: before } = this.#interrupted
    const pause = { atMs: Math.max(0, Math.round(atMs)), untilMs: Math.round(atMs + before - beginsAt) }
    this.#interrupted = null
    if (pause.untilMs - pause.atMs > PAUSE_AFTER_MS) this.#unreported = pause
  }

  /** Adds the pause to the first sample of the new engine. */
  withPause(sample: Sample): Sample {
    const pause = this.#unreported
    this.#unreported = null
    return pause === null ? sample : { ...sample, problems: [...sample.problems, pauseProblem(pause)] }
  }
}
