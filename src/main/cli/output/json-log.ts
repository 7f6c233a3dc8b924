import { visibleLines } from '../../../shared/control-characters.ts'
import { AppError } from '../../../shared/errors.ts'

/** `--log json`: messages as JSON, one object on each line, for programs that collect logs. */

/** Commands whose standard output is a log as well. The other commands print their result there. */
const STAYING: ReadonlySet<string> = new Set(['serve', 'worker', 'sentinel'])
/** Matches the time at the start of a plain log line, such as `14:02:07 `. JSON has a separate field for it. */
const CLOCK = /^\d\d:\d\d:\d\d (?=\D)/

let isJson = false

/** Throws AppError `bad-input` for an unknown format. @param command the name of the command, such as `worker`. */
export function setLogFormat(format: string, command: string): void {
  if (format === 'text') return
  if (format !== 'json')
    throw new AppError('bad-input', `--log: "${format}" is not a valid format.`, { hint: 'Write --log json.' })
  isJson = true
  logAsJson(process.stderr)
  if (STAYING.has(command)) logAsJson(process.stdout)
}

/** Prints why the command failed. */
export function printFailure(text: string): void {
  process.stderr.write(isJson ? `error: ${text}` : visibleLines(text))
}

/** Turns each write to the stream into one JSON object. This works because every message is a single write. */
function logAsJson(stream: NodeJS.WriteStream): void {
  const write = stream.write.bind(stream)
  stream.isTTY = false
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString()
    const done = rest.find((one) => typeof one === 'function') as (() => void) | undefined
    return write(text.trim() === '' ? '' : `${jsonOf(entryOf(text))}\n`, done)
  }
}

/** `JSON.stringify` leaves the control characters from U+007F on, and a terminal acts on some of them. */
function jsonOf(entry: LogEntry): string {
  return JSON.stringify(entry).replace(/\p{Cc}/gu, (one) => `\\u00${one.charCodeAt(0).toString(16)}`)
}

interface LogEntry {
  time: string
  level: 'info' | 'warn' | 'error'
  message: string
}

/** @param text a plain log line, which may start with its level: `warning: …`. */
function entryOf(text: string): LogEntry {
  const [, word = '', message = ''] = /^(?:(warn|warning|error): )?([^]*)$/.exec(text.trim().replace(CLOCK, '')) ?? []
  const level = word === '' ? 'info' : word === 'error' ? 'error' : 'warn'
  return { time: new Date().toISOString(), level, message }
}
