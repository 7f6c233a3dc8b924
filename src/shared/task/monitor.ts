import type { SeriesUnit, Signal } from './signals.ts'

export const MAX_MONITORS = 10
/** Per monitor. */
export const MAX_CUSTOM_SERIES = 20
export const UNITS: readonly SeriesUnit[] = ['share', 'cores', 'ms', 'bytes', 'bytes/s', '/s', '']

/** A source of the target's own metrics, which is read during a run. */
export interface MonitorSpec {
  /** Unique in the task. Default: host and port. */
  name: string
  url: string
  /** `metrics` (default): the URL returns Prometheus or OpenMetrics text. `prometheus`: it is a Prometheus server. */
  type?: 'metrics' | 'prometheus'
  /** Only series with these labels are read, e.g. `{ job: 'shop' }`. */
  labels?: Record<string, string>
  /** Default: 1s, and 5s for a Prometheus server. */
  interval?: string
  /** In addition to the series that are recognized. */
  series?: CustomSeries[]
  auth?: { type: 'basic'; username: string; password: string } | { type: 'bearer'; token: string }
  headers?: Record<string, string>
  insecure?: boolean
  /** PEM, as in `transport`. */
  cacert?: string
  cert?: string
  key?: string
}

/** Short names for the most common roles. */
export const ROLES = { pool: 'pool.waiting', queue: 'queue.length', downstream: 'downstream.time' } as const

export interface CustomSeries {
  name: string
  /**
   * A selector such as `jobs_waiting{queue="mail"}`. A counter gives its rate, and a histogram or summary its mean. A
   * Prometheus server takes any PromQL.
   */
  query: string
  /** Lets findings use the series. */
  role?: keyof typeof ROLES | Signal
  unit?: SeriesUnit
}

/** Sends the W3C header `traceparent` with each request. */
export interface TracingSpec {
  /** The share of requests that are marked as sampled, 0–1. Default: 1. */
  sampled?: number
  /** Address of a trace in the user's tracing tool, with `{traceId}`. */
  link?: string
}
