import { resultSoFar } from '../../../shared/diagnosis/result-so-far.ts'
import type { Interruption } from '../../../shared/results/interruptions.ts'
import type { Run, RunView } from '../../../shared/results/run.ts'
import type { Point, RunEvent, Summary } from '../../../shared/results/summary.ts'
import { parseRunState } from '../../../shared/results/verdict/run-state.ts'
import type { SavedRunReader } from '../../backend/saved-run.ts'

/** What a command has of its run in a cluster, so that it can write the result so far if it loses that cluster. */
export class RunCopy {
  readonly #open: (run: Run) => SavedRunReader
  readonly #points: Point[] = []
  readonly #events: RunEvent[] = []
  #run: Run | null = null
  #saved: SavedRunReader | null = null
  #isReading = false

  constructor(open: (run: Run) => SavedRunReader) {
    this.#open = open
  }

  get isKnown(): boolean {
    return this.#run !== null
  }

  /** The master saves the state together with each view. */
  addView({ run }: RunView): void {
    this.#run = run
    this.#saved ??= this.#open(run)
    if (this.#isReading || run.endedAt !== null) return
    this.#isReading = true
    void this.#saved
      .update()
      .catch(() => undefined) // the former state stays, and the next view brings another attempt
      .finally(() => (this.#isReading = false))
  }

  addPoint(point: Point, events: readonly RunEvent[]): void {
    this.#points.push(point)
    this.#events.push(...events)
  }

  /** Null if nothing was heard of the run. */
  result(interruption: Omit<Interruption, 'atMs'>): Summary | null {
    if (this.#run === null) return null
    const text = this.#saved?.state() ?? null
    const state = text === null ? null : parseRunState(text)
    const events = [...this.#events.slice(0, state?.eventsBefore ?? 0), ...(state?.events ?? [])]
    return resultSoFar(state?.run ?? this.#run, state && { ...state, events }, this.#points, interruption)
  }
}
