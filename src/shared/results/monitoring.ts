import type { MessageData } from '../messages/message.ts'
import type { SeriesUnit, Signal } from '../task/signals.ts'

/** Limit for the series that a run stores, of all monitors together. */
export const MAX_SERIES = 200

/** A series of the target. Monitor, subject and name identify it. */
export interface SeriesInfo {
  monitor: string
  /** Which pool, instance, container or service it describes; empty if the monitor has only one. Text of the target. */
  subject: string
  /** The signal, or the name that the user gave the series. */
  name: string
  /** Missing for a series of the user that has no role. */
  signal?: Signal
  unit: SeriesUnit
}

/** What the monitors of a run have seen. The values are in `Point.monitored`. */
export interface Monitoring {
  /** Series are only appended, so their indexes stay valid. */
  series: SeriesInfo[]
  monitors: MonitorState[]
}

export interface MonitorState {
  name: string
  /** For example `node_exporter` or `HikariCP`. */
  recognized: string[]
  /** A value is repeated for this long. */
  intervalMs?: number
  /** Including the failed ones. */
  reads: number
  failedReads: number
  /** The first problem, if there was one. */
  problem?: MessageData
}

/** What one read of a monitor has returned. */
export interface MonitorReading {
  monitor: string
  /** Empty if the read failed. */
  values: (Omit<SeriesInfo, 'monitor'> & { value: number | null })[]
  recognized: string[]
  failed: boolean
  /** A read that partly succeeded can have one too. Only the first of a monitor is reported. */
  problem?: MessageData
  /** The problem in English. */
  text?: string
}
