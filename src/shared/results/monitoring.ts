import type { MessageData } from '../messages/message.ts'
import type { SeriesUnit, Signal } from '../task/signals.ts'

/** Limit for the known series and those of the user that a run stores, of all monitors together. */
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
  /**
   * Set for a series that is stored only because it rose when requests waited or failed: its level until then. It has no
   * earlier values. Its name is that of the metric, or such as `rate(NAME)`, and its subject has its labels.
   */
  usual?: number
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
  /** How many series, known or not, are watched for whether requests wait in them. */
  watched?: number
  /** Set if it has further series, which are too many or could not be read. */
  partlyWatched?: true
  /** The first problem, if there was one. */
  problem?: MessageData
}

/** What one read of a monitor has returned. */
export interface MonitorReading {
  monitor: string
  /** Empty if the read failed. */
  values: (Omit<SeriesInfo, 'monitor'> & { value: number | null })[]
  recognized: string[]
  others?: OtherReading | undefined
  failed: boolean
  /** A read that partly succeeded can have one too. Only the first of a monitor is reported. */
  problem?: MessageData
  /** The problem in English. */
  text?: string
}

/** A series whose meaning is not known. The unit is `/s` for a counter of failures, and empty for a number of requests. */
export type OtherSeries = Pick<SeriesInfo, 'name' | 'subject' | 'unit'>

/** All figures of a read that may be numbers of waiting or failed requests. There can be thousands. */
export interface OtherReading {
  /** Whether the monitor has any such series, even if all have been 0 so far. */
  hasSeries: boolean
  /** Whether some are left out, because there are too many or reading them has failed. */
  isPartial: boolean
  /** The series that earlier reads did not have. They follow those. */
  added: OtherSeries[]
  /** NaN: not known. */
  values: Float32Array
}
