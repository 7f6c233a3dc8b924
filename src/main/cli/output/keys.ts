import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'
import type { LoadSetting } from '../../../shared/results/views/load-settings.ts'

interface KeyActions {
  /** @param value as it was typed, such as `2k` or `30/m`. */
  onLoad(setting: LoadSetting, value: string): void
  onStop(): void
  onChange(): void
}

const SETTINGS = new Map<string, LoadSetting>([
  ['r', 'rate'],
  ['u', 'users'],
  ['x', 'scale'],
])

/**
 * Keys of the live view: `r`, `u` and `x` start the input of a rate, of users or of a factor. Enter applies it, Esc
 * cancels, `q` stops the run. Ctrl-C sends a signal.
 */
export class KeyReader {
  /** The input so far; null when nothing is being typed. */
  typed: string | null = null
  setting: LoadSetting = 'rate'
  readonly #input: NodeJS.ReadStream
  readonly #actions: KeyActions
  readonly #onData = (data: Buffer): void => {
    // Arrow keys send sequences that begin with Esc, and must not cancel the input.
    for (const key of stripVTControlCharacters(data.toString('utf8'))) this.#press(key)
  }

  constructor(input: NodeJS.ReadStream, actions: KeyActions) {
    this.#input = input
    this.#actions = actions
    if (!this.canRead) return
    input.setRawMode(true)
    // If the command repeats a run, the previous run has paused the input, so resume it.
    input.on('data', this.#onData).resume()
    input.unref()
  }

  /** False if the input is a pipe or a file, and in Electron on Windows, which attaches only the output to the console. */
  get canRead(): boolean {
    return this.#input.isTTY
  }

  close(): void {
    if (!this.canRead) return
    this.#input.off('data', this.#onData)
    this.#input.setRawMode(false)
    this.#input.pause()
  }

  #press(key: string): void {
    // In raw mode the terminal does not turn Ctrl-C into a signal. On Windows, `process.kill` would end this process at
    // once, so the event is emitted instead.
    if (key === '\x03') process.emit('SIGINT', 'SIGINT')
    else if (this.typed !== null) this.#edit(this.typed, key)
    else if (SETTINGS.has(key)) [this.setting, this.typed] = [SETTINGS.get(key)!, '']
    else if (key === 'q') this.#actions.onStop()
    this.#actions.onChange()
  }

  #edit(typed: string, key: string): void {
    if (key === '\x1b') this.typed = null
    // Some terminals send Backspace as \b.
    else if (key === '\x7f' || key === '\b') this.typed = typed.slice(0, -1)
    else if (key === '\r' || key === '\n') this.#apply(typed)
    else if (key >= ' ') this.typed = typed + key
  }

  #apply(typed: string): void {
    if (typed.trim() !== '') this.#actions.onLoad(this.setting, typed)
    this.typed = null
  }
}

/**
 * Whether this process runs in the background of its terminal, for example after `&` or under `timeout`. The system
 * suspends such a process as soon as it tries to read keys.
 */
export function isInBackground(): boolean {
  const [own = 0, foreground = 0] = processGroups().map(Number)
  return foreground > 0 && own !== foreground
}

/** The process group of this process, and the one in the foreground of its terminal. Empty if they are unknown. */
function processGroups(): string[] {
  if (process.platform === 'win32') return []
  try {
    if (process.platform !== 'linux') {
      const args = ['-o', 'pgid=', '-o', 'tpgid=', '-p', String(process.pid)]
      return execFileSync('/bin/ps', args, { encoding: 'utf8', stdio: 'pipe' }).trim().split(/\s+/)
    }
    // Fields 5 and 8, see proc(5). They follow the name of the process, which may contain spaces.
    const stat = readFileSync('/proc/self/stat', 'latin1')
    const [, , own = '', , , foreground = ''] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return [own, foreground]
  } catch {
    return []
  }
}
