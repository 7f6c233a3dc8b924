import type { SeriesInfo } from '../../shared/results/monitoring.ts'

/** One value of an exporter. */
export interface MetricSample {
  labels: Readonly<Record<string, string>>
  value: number
  /** When it was measured, ms since the epoch. Only if the source says so, as Prometheus and cAdvisor do. */
  at?: number
  /** A rate needs two samples of the same origin, such as one process. The default is 0; NaN allows no rate. */
  origin?: number
}

/** What a monitor returned at one time. */
export interface Scrape {
  /** ms since the epoch. */
  at: number
  /** How long the answer took. Its values were measured at some time within that. */
  tookMs?: number
  /** By the name of the sample, such as `http_seconds_sum`. */
  samples: ReadonlyMap<string, readonly MetricSample[]>
  /** The declared types, such as `counter`, by the name of the metric. */
  types: ReadonlyMap<string, string>
  /** Set if samples that might show where requests wait were left out. */
  isPartial?: boolean
}

/** The present value of a series; null if it cannot be computed, such as a mean of no operations. */
export interface SeriesValue extends Omit<SeriesInfo, 'monitor'> {
  value: number | null
}
