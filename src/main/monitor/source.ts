import type { Message } from '../../shared/messages/message.ts'
import type { SeriesReading } from './series-reader.ts'

export interface SourceValues extends SeriesReading {
  /** When the response began, ms since the epoch. */
  at: number
  /** Why some values are missing. */
  problem?: Message | undefined
}

/** Reads a monitor once. It remembers the previous read, for the rates of counters. */
export type Source = (signal: AbortSignal) => Promise<SourceValues>
