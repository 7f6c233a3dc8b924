import type { ScriptSpec } from '../../../shared/task/script.ts'

/**
 * Notices iterations that a failure has ended before a `sleep()`. As in k6, their users start again at once, which raises
 * the load. Calls are compared instead of times, because many pauses are random.
 */
export class SkippedSleeps {
  readonly #inSource: number
  /** The fewest calls in an iteration that has succeeded; null before the first one. */
  #fewest: number | null = null

  constructor({ modules }: Pick<ScriptSpec, 'modules'>) {
    this.#inSource = Object.values(modules).reduce((sum, text) => sum + (text.match(/\bsleep\)?\(/g)?.length ?? 0), 0)
  }

  /** To be called for each iteration that has ended. Returns whether it has skipped a pause. */
  ended({ sleeps, failed }: { sleeps: number; failed: boolean }, hasThrown: boolean): boolean {
    if (failed || hasThrown) return sleeps < (this.#fewest ?? (hasThrown ? this.#inSource : 0))
    this.#fewest = Math.min(this.#fewest ?? sleeps, sleeps)
    return false
  }
}
