import { isProblem, type RunLogLine } from '../../../shared/results/run-log.ts'

export const LINES_PER_SECOND = 20
/** A short run, and the start of a long one, show all their lines. */
const FIRST_LINES = 200

/** Decides which lines a thread logs under load, before their texts are made, and counts the others. */
export class LineLimit {
  /** Warnings and errors have their own room, so that other lines cannot crowd them out. */
  readonly #room = { problems: FIRST_LINES, others: FIRST_LINES }
  #filledAt = performance.now()
  #leftOut = 0

  admits(level: RunLogLine['level']): boolean {
    // Only a command that asks for all lines prints these.
    if (level === 'debug') return false
    const part = isProblem(level) ? 'problems' : 'others'
    if (this.#room[part] < 1) this.#fill()
    const hasRoom = this.#room[part] >= 1
    if (hasRoom) this.#room[part]--
    else this.#leftOut++
    return hasRoom
  }

  /** The lines that were left out since the last call. */
  takeLeftOut(): number {
    const count = this.#leftOut
    this.#leftOut = 0
    return count
  }

  #fill(): void {
    const now = performance.now()
    const gained = ((now - this.#filledAt) * LINES_PER_SECOND) / 1000
    this.#filledAt = now
    this.#room.problems = Math.min(FIRST_LINES, this.#room.problems + gained)
    this.#room.others = Math.min(FIRST_LINES, this.#room.others + gained)
  }
}
