import { Histogram } from '../../src/shared/results/histogram.ts'
import type { ErrorTally, HealthProblem, Sample, Tally } from '../../src/shared/results/sample.ts'
import { TASK_SCHEMA, type TaskSpec } from '../../src/shared/task/task.ts'

/** Functions that build tallies and samples like those of the engine. */

export interface Counts {
  planned?: number
  started?: number
  dropped?: number
  requests?: number
  cancelled?: number
  /** Response times in µs, one per completed iteration. */
  response?: number[]
  errors?: ErrorTally[]
  statuses?: Record<string, number>
  checks?: { passed: number; failed: number }[]
  /** Service times in µs; default: the response times. */
  service?: number[]
  /** Delays in µs of the arrivals that were sent late. */
  late?: number[]
  /** Schedule lags in µs; default: 50 for each response. */
  lag?: number[]
  steps?: Tally['steps']
}

/**
 * Values that are not given are derived: started = completed + cancelled, planned = started + dropped, and all
 * responses have status 200.
 */
export function tally(counts: Counts = {}): Tally {
  const response = counts.response ?? []
  const failed = (counts.errors ?? []).reduce((sum, { count }) => sum + count, 0)
  const completed = response.length
  const cancelled = counts.cancelled ?? 0
  const dropped = counts.dropped ?? 0
  const started = counts.started ?? completed + cancelled
  return {
    planned: counts.planned ?? started + dropped,
    started,
    dropped,
    completed,
    failed,
    cancelled,
    requests: counts.requests ?? started,
    bytesSent: started * 50,
    bytesReceived: completed * 100,
    statuses: counts.statuses ?? (completed - failed > 0 ? { 200: completed - failed } : {}),
    errors: counts.errors ?? [],
    checks: counts.checks ?? [{ passed: completed - failed, failed: 0 }],
    response: encoded(response),
    statusTimes: 0,
    service: encoded(counts.service ?? response),
    lag: encoded(counts.lag ?? response.map(() => 50)),
    firstByte: encoded(response),
    late: encoded(counts.late ?? []),
    connect: encoded([]),
    tls: encoded([]),
    dns: encoded([]),
    ...(counts.steps && { steps: counts.steps }),
  }
}

export function sample(second: number, counts: Counts = {}, more: Partial<Sample> = {}): Sample {
  return {
    runId: 'run',
    second,
    tally: tally(counts),
    warmup: null,
    inFlight: 0,
    queued: 0,
    connections: 1,
    vitals: { processCpuPercent: 20, threadCpuPercent: 15, loopLagMs: 0.5, scheduleLagMs: 0.05, threads: 1 },
    problems: [],
    errorSamples: [],
    last: false,
    ...more,
  }
}

export function spec(load: TaskSpec['load'], thresholds: string[] = []): TaskSpec {
  return {
    schema: TASK_SCHEMA,
    name: 'shop',
    load,
    checks: [],
    thresholds,
    tags: {},
    request: { method: 'GET', url: 'http://127.0.0.1:8080/', headers: {} },
    transport: { protocol: 'auto', timeout: '10s', keepAlive: true, insecure: false, follow: false },
  }
}

export const times = (n: number, us: number): number[] => new Array<number>(n).fill(us)

export const cpu: HealthProblem = { kind: 'cpu', detail: 'engine thread at 99 % of a core' }

export function histogramOf(values: readonly number[]): Histogram {
  const histogram = new Histogram()
  for (const value of values) histogram.record(value)
  return histogram
}

function encoded(values: number[]): Uint8Array {
  return histogramOf(values).encode()
}
