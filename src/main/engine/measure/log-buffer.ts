import { isProblem, LOG_PART_SIZE, sizeOf, type RunLogLine, type WithLog } from '../../../shared/results/run-log.ts'
import type { Scrub } from '../request/scrubber.ts'
import { maskLog } from './mask-log.ts'

const MAX_CHARACTERS = 2000

/** Collects what a script logs. Once it is full, lines are only counted, so that much logging stays cheap. */
export class LogBuffer {
  readonly #scrub: Scrub
  readonly #takeLeftOut: () => number
  #lines: RunLogLine[] = []
  #dropped = 0
  /** Warnings and errors have their own room, so that other lines cannot crowd them out. */
  #used = { problems: 0, others: 0 }

  /** @param takeLeftOut counts the lines that have not got this far since its last call. */
  constructor(scrub: Scrub, takeLeftOut = (): number => 0) {
    this.#scrub = scrub
    this.#takeLeftOut = takeLeftOut
  }

  add(level: RunLogLine['level'], text: string): void {
    const part = isProblem(level) ? 'problems' : 'others'
    if (this.#used[part] >= LOG_PART_SIZE) return void this.#dropped++
    const isCut = text.length > MAX_CHARACTERS
    const line = { level, text: maskLog(this.#scrub(text.slice(0, MAX_CHARACTERS), isCut)) + (isCut ? '…' : '') }
    this.#used[part] += sizeOf(line)
    this.#lines.push(line)
  }

  /** Returns the lines since the last call. */
  drain(): WithLog {
    this.#dropped += this.#takeLeftOut()
    if (this.#lines.length + this.#dropped === 0) return {}
    const scriptLog = { lines: this.#lines, dropped: this.#dropped }
    this.#lines = []
    this.#dropped = 0
    this.#used = { problems: 0, others: 0 }
    return { scriptLog }
  }
}
