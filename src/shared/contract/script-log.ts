import type { TryEvent } from './try-event.ts'

export type LogLevel = 'debug' | 'info' | 'warn' | 'error'
/** The names are those in the log of k6. A line without a source is a message of Stampede about the script. */
export type LogSource = 'console' | 'stacktrace' | 'http-debug'

export interface LogLine {
  level: LogLevel
  text: string
  source?: LogSource | undefined
}

/** A request or message that the option `httpDebug` shows. */
export interface LoggedTraffic {
  event: TryEvent
  /** 0 in `setup()` and `teardown()`. */
  user: number
}
