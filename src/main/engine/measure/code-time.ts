import type { ThreadVitals } from './health.ts'

/** Scenarios can share a thread, and the code of one delays all of them. So every run of the thread counts all code. */
const ofRuns: Map<string, number>[] = []

/** Notes that the code of a step has kept this thread busy. */
export function countCodeTime(step: string, ms: number): void {
  for (const times of ofRuns) times.set(step, (times.get(step) ?? 0) + ms)
}

/** Measures for one run how long its thread executes code of steps. */
export class CodeTime {
  readonly #times = new Map<string, number>()

  constructor() {
    ofRuns.push(this.#times)
  }

  /** Returns the measurement of the `windowMs` since the last call. */
  drain(windowMs: number): Pick<ThreadVitals, 'code'> {
    const times = [...this.#times].sort(([, a], [, b]) => b - a)
    this.#times.clear()
    if (times[0] === undefined) return {}
    const ms = times.reduce((sum, [, one]) => sum + one, 0)
    return { code: { percent: Math.min(100, (100 * ms) / Math.max(1, windowMs)), step: times[0][0] } }
  }
}
