/** Where the time of requests went: what the target reports in `Server-Timing`, and the slowest requests. */

/** Limit of Server-Timing names for a step, for a second of the run, and for a slow request. */
export const MAX_TIMING_NAMES = 12
/** Limit of Server-Timing names of all steps together. */
export const MAX_TIMING_ROWS = 500
/** Limit of the Server-Timing metrics that are read from one response. */
export const MAX_TIMING_ENTRIES = 64
/** Ends the names from a response that has reached this limit, because their sums may be too low. */
export const CUT_MARK: string = ` (first ${MAX_TIMING_ENTRIES})`
export const SLOWEST_PER_STEP = 5
/** Limit of the slowest requests of all steps together. */
export const MAX_SLOWEST = 250

export interface OfStep {
  /** Only in a run with scenarios. */
  scenario?: string
  /** Missing for a single request. */
  step?: string
}

/** One metric of a `Server-Timing` header. */
export interface ServerTimingEntry {
  name: string
  ms?: number
  description?: string
}

/** The durations with one name, ms. */
export interface ServerTimingPoint {
  name: string
  /** Responses that had this name with a duration. */
  count: number
  mean: number
  max: number
}

export interface ServerTimingResult extends ServerTimingPoint, OfStep {
  p50: number
  p95: number
  p99: number
}

export interface SlowRequest extends OfStep {
  /** When it was due, in ms since the start of the run. */
  atMs: number
  responseTimeMs: number
  /** Empty for WebSocket and TCP messages. */
  method: string
  /** With secrets masked. After redirects, this is the last request. */
  url: string
  /** 0 without a response, and for messages. */
  status: number
  grpcStatus?: number
  failed?: true
  /** From the due time to the send, then to the head of the response, then to its end, ms. */
  phases: { blocked: number; waiting: number; receiving: number }
  serverTiming?: ServerTimingEntry[]
  traceId?: string
  /** Set if its `traceparent` told the target that it need not record the trace. */
  unsampled?: true
}

export interface TracingResult {
  /** Address of a trace, with `{traceId}`. Use it through `traceUrl`. */
  link?: string
  serverTiming: ServerTimingResult[]
  /** The slowest first. */
  slowest: SlowRequest[]
}

export interface WithTracing {
  /** Missing without any response time, and in scenarios, whose rows are in the whole run. */
  tracing?: TracingResult
}

export interface TracingTally {
  /** `step` is empty for a single request. `times` is an encoded histogram. */
  serverTiming: { step: string; name: string; times: Uint8Array }[]
  /** Only requests that are among the slowest of their thread so far. */
  slowest: SlowRequest[]
}
