import { createHash } from 'node:crypto'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import type { LoggedTraffic, LogLine } from '../../../shared/contract/script-log.ts'
import { visibleLines } from '../../../shared/control-characters.ts'
import { unwritable } from './result-file.ts'
import { eventLines, type TryStyle } from './try-text.ts'

/** The values of k6's flags for its log. */
export interface ScriptLogOptions {
  consoleOutput?: string | undefined
  logFormat?: string | undefined
  logOutput?: string | undefined
  verbose?: boolean
}

type Format = (line: LogLine) => string
type Place = (line: LogLine) => Promise<void> | undefined

const K6_LEVELS = { debug: 'debug', info: 'info', warn: 'warning', error: 'error' }
const MAX_REMEMBERED = 10_000

const now = (): string => new Date().toISOString().replace(/\.\d+/, '')
const readable: Format = ({ level, text }) => (level === 'info' ? text : `${level}: ${text}`)
/** What k6 writes to files. */
const logfmt: Format = ({ level, text, source }) =>
  `time="${now()}" level=${K6_LEVELS[level]} msg=${/^[\w./@^+-]*$/.test(text) ? text : JSON.stringify(text)}${source ? ` source=${source}` : ''}`
const FORMATS = new Map<string | undefined, Format>([
  ['raw', ({ text }) => text],
  ['json', ({ level, text, source }) => JSON.stringify({ level: K6_LEVELS[level], msg: text, source, time: now() })],
  ['text', logfmt],
])

/** Writes what scripts log, what they throw, and the traffic of `--http-debug`. */
export class ScriptLog {
  /** Whether a file could not be written. */
  hasFailed = false
  readonly #options: ScriptLogOptions
  readonly #style: TryStyle
  readonly #files: number[] = []
  readonly #main: Place
  readonly #console: Place | null
  /** Hashes of the exceptions and warnings that were shown. */
  readonly #shown = new Set<string>()

  /** Throws AppError `bad-input` for a file that cannot be written. */
  constructor(options: ScriptLogOptions, language: TryStyle['language']) {
    const { consoleOutput, logFormat, logOutput = 'stderr' } = options
    this.#options = options
    this.#style = { language, isFull: true, showsTokens: false, paint: (_, text) => text }
    if (logFormat !== undefined && !FORMATS.has(logFormat))
      process.stderr.write('warning: --log-format: Only text, json and raw have an effect here.\n')
    this.#main = this.#placeOf(logOutput)
    this.#console = consoleOutput === undefined ? null : this.#file(consoleOutput)
  }

  /** Returns a promise if the output is full. */
  write(entry: unknown): Promise<void> | undefined {
    const line = this.#lineOf(entry)
    if (line === null || (line.level === 'debug' && this.#options.verbose !== true) || this.#isRepeated(line))
      return undefined
    return line.source === 'console' && this.#console !== null
      ? this.#console({ ...line, source: undefined })
      : this.#main(line)
  }

  close(): void {
    for (const file of this.#files.splice(0)) closeSync(file)
  }

  /** Null for a malformed entry. The process of a script can send anything. */
  #lineOf(entry: unknown): LogLine | null {
    try {
      const { level, text, source, event, user } = entry as LogLine & LoggedTraffic
      if (typeof text === 'string' && typeof level === 'string' && Object.hasOwn(K6_LEVELS, level))
        return { level, text, source: source === 'console' || source === 'stacktrace' ? source : undefined }
      const lines = eventLines(event, this.#style).join('\n').trimStart()
      return { level: 'info', text: `VU ${user}  ${lines}`, source: 'http-debug' }
    } catch {
      return null
    }
  }

  #isRepeated({ source, text }: LogLine): boolean {
    if (source === 'console' || source === 'http-debug') return false
    const hash = createHash('sha256').update(text).digest('base64')
    if (this.#shown.has(hash)) return true
    if (this.#shown.size < MAX_REMEMBERED) this.#shown.add(hash)
    return false
  }

  #placeOf(output: string): Place {
    if (output === 'none') return () => undefined
    const [, path, level = 'debug'] = /^file=(.+?)(?:,level=(\w+))?$/.exec(output) ?? []
    if (path !== undefined) {
      const levels = Object.keys(K6_LEVELS)
      const lowest = levels.findIndex((name) => level.startsWith(name))
      const file = this.#file(path)
      return (line) => (levels.indexOf(line.level) >= lowest ? file(line) : undefined)
    }
    if (output !== 'stdout' && output !== 'stderr')
      process.stderr.write('warning: --log-output: Only stderr, stdout, none and file=PATH have an effect here.\n')
    return streamPlace(
      output === 'stdout' ? process.stdout : process.stderr,
      FORMATS.get(this.#options.logFormat) ?? readable,
    )
  }

  /** As in k6, lines are appended. */
  #file(path: string): Place {
    const format = FORMATS.get(this.#options.logFormat) ?? logfmt
    let file: number | null
    try {
      this.#files.push((file = openSync(path, 'a')))
    } catch (error) {
      this.close()
      throw unwritable(path, error)
    }
    return (line) => {
      try {
        if (file !== null) writeFileSync(file, `${format(line)}\n`)
      } catch (error) {
        file = null
        this.hasFailed = true
        process.stderr.write(`cannot write ${path}: ${(error as Error).message}\n`)
      }
      return undefined
    }
  }
}

function streamPlace(stream: NodeJS.WriteStream, format: Format): Place {
  let drained: Promise<void> | undefined
  // Whoever has chosen a format and pipes it into a program gets the text as it is.
  const isForPeople = stream.isTTY || format === readable
  return (line) => {
    stream.write(`${isForPeople ? visibleLines(format(line)) : format(line)}\n`)
    if (!stream.writableNeedDrain) return undefined
    // Unlike the event `drain`, the callback also comes if the reader has gone.
    return (drained ??= new Promise((resolve) => stream.write('', () => resolve((drained = undefined)))))
  }
}
