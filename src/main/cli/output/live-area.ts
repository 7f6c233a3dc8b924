import { visibleWithColours } from '../../../shared/control-characters.ts'

/** One row for the cursor, and one for the latest output above the area. */
const SPARE_ROWS = 2
/** Escape sequences that switch the terminal's wrapping of long lines off and on. */
const NO_WRAP = '\x1b[?7l'
const WRAP = '\x1b[?7h'
const HIDE_CURSOR = '\x1b[?25l'
const SHOW_CURSOR = '\x1b[?25h'
/**
 * Erases from the cursor down: first from the second column on, then the first row. If the whole screen were erased at
 * once, tmux would copy it to its history.
 */
const ERASE_DOWN = '\x1b[C\x1b[0J\r\x1b[K'

/** The last rows of a terminal, which are redrawn in place. All other output appears above them, and stays. */
export class LiveArea {
  readonly #out: NodeJS.WriteStream
  readonly #write: (text: string) => void
  readonly #restorers: (() => void)[]
  #drawn = 0

  /** @param others further streams that write to the same terminal. */
  constructor(out: NodeJS.WriteStream, others: readonly NodeJS.WriteStream[]) {
    this.#out = out
    this.#write = out.write.bind(out)
    this.#restorers = [out, ...others].map((stream) => beforeEachWrite(stream, () => this.#erase()))
    this.#write(HIDE_CURSOR)
    // Restore the terminal even if a second Ctrl-C ends the process at once.
    process.once('exit', this.close)
  }

  /** True until the first drawing, and after other output has erased the area. */
  get isEmpty(): boolean {
    return this.#drawn === 0
  }

  /** Each line must take exactly one row of the screen. Otherwise `#erase` would leave parts of the area behind. */
  draw(lines: string[]): void {
    const rows = withinRows(lines, (this.#out.rows || Infinity) - SPARE_ROWS).map((line) =>
      visibleWithColours(line.replace(/[\r\n]+/g, ' ')),
    )
    this.#erase()
    this.#write(`${NO_WRAP}${rows.join('\n')}\n${WRAP}`)
    this.#drawn = rows.length
  }

  readonly close = (): void => {
    process.off('exit', this.close)
    for (const restore of this.#restorers) restore()
    this.#erase()
    this.#write(SHOW_CURSOR)
  }

  #erase(): void {
    if (this.#drawn > 0) this.#write(`\x1b[${this.#drawn}A${ERASE_DOWN}`)
    this.#drawn = 0
  }
}

/** Calls `listener` before each write to the stream. Returns the function that removes it. */
function beforeEachWrite(stream: NodeJS.WriteStream, listener: () => void): () => void {
  const write = stream.write.bind(stream)
  stream.write = (...args: unknown[]): boolean => {
    listener()
    return write(...(args as Parameters<typeof write>))
  }
  return () => void (stream.write = write)
}

/**
 * Leaves out lines to fit a terminal with few rows. Empty lines go first. The last line always stays,
 * because it shows the keys or the rate that the user is typing.
 */
function withinRows(lines: string[], rows: number): string[] {
  if (lines.length <= rows) return lines
  const filled = lines.filter((line) => line !== '')
  return [...filled.slice(0, -1).slice(0, Math.max(0, rows - 1)), ...filled.slice(-1)]
}
