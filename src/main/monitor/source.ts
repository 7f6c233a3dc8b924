import type { OtherReading } from '../../shared/results/monitoring.ts'
import type { SeriesReading } from './series-reader.ts'

export interface SourceValues extends SeriesReading {
  /** When the response began, ms since the epoch. */
  at: number
  others: OtherReading
}

/** Reads a monitor once. It remembers the previous read, for the rates of counters. */
export type Source = (signal: AbortSignal) => Promise<SourceValues>
