import type { Api } from '../../../shared/contract/contract.ts'
import type { RunTotals, RunView } from '../../../shared/results/run.ts'
import { metricsText, type MetricFamily } from './metrics-text.ts'

/** How long the counters of a run can still be read after its end, ms. Prometheus reads them every 15 s to 5 min. */
const SHOWN_AFTER_END_MS = 10 * 60_000
/** How many of the newest runs are read from the store, in addition to the live ones. */
const MAX_RUNS = 50

interface RunMetric extends Pick<MetricFamily, 'name' | 'help'> {
  value: (totals: RunTotals) => number | null
  /** Only runs whose users hold connections have it. */
  isRare?: true
}

const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1000)

/** Counts since the start of a run, without its warm-up. */
export const RUN_COUNTERS: readonly RunMetric[] = [
  { name: 'iterations_planned_total', help: 'Iterations due by the profile.', value: ({ planned }) => planned },
  { name: 'iterations_started_total', help: 'Iterations started.', value: ({ started }) => started },
  {
    name: 'iterations_completed_total',
    help: 'Iterations ended with a response or an error.',
    value: ({ completed }) => completed,
  },
  { name: 'iterations_failed_total', help: 'Completed iterations that failed.', value: ({ failed }) => failed },
  {
    name: 'iterations_dropped_total',
    help: 'Planned iterations that were dropped, because too many were waiting.',
    value: ({ dropped }) => dropped,
  },
  {
    name: 'requests_good_total',
    help: 'Requests that passed all their checks.',
    value: ({ goodput }) => goodput?.requests ?? 0,
  },
  { name: 'received_bytes_total', help: 'Bytes received.', value: ({ bytesReceived }) => bytesReceived },
  {
    name: 'connections_lost_total',
    help: 'Held connections that were lost.',
    value: ({ held }) => held?.lost ?? null,
    isRare: true,
  },
]

/** Values of the last 5 s. */
export const RUN_GAUGES: readonly RunMetric[] = [
  { name: 'target_rate', help: 'Target iterations per second, last 5 s.', value: ({ targetRate }) => targetRate },
  {
    name: 'achieved_rate',
    help: 'Achieved iterations per second, last 5 s.',
    value: ({ achievedRate }) => achievedRate,
  },
  {
    name: 'schedule_lag_p99_seconds',
    help: 'Time from the planned to the actual send, p99, last 5 s.',
    value: ({ lagP99 }) => seconds(lagP99),
  },
  {
    name: 'connections_open',
    help: 'Held connections that are open.',
    value: ({ held }) => held?.open ?? null,
    isRare: true,
  },
  {
    name: 'message_rate',
    help: 'Messages per second on held connections, last 5 s.',
    value: ({ held }) => held?.messagesPerSecond ?? null,
    isRare: true,
  },
  {
    name: 'first_token_p95_seconds',
    help: 'Time to the first token of a language model (TTFT), p95, last 5 s.',
    value: ({ answers }) => seconds(answers?.firstTextP95 ?? null),
    isRare: true,
  },
  {
    name: 'token_gap_p95_seconds',
    help: 'Time between the tokens of an answer (ITL), p95, last 5 s.',
    value: ({ answers }) => seconds(answers?.tokenGapP95 ?? null),
    isRare: true,
  },
  {
    name: 'token_rate',
    help: 'Generated tokens per second, last 5 s.',
    value: ({ answers }) => answers?.tokenRate ?? null,
    isRare: true,
  },
]

export const QUANTILES: readonly [label: string, value: (totals: RunTotals) => number | null][] = [
  ['0.5', ({ p50 }) => seconds(p50)],
  ['0.9', ({ p90 }) => seconds(p90)],
  ['0.95', ({ p95 }) => seconds(p95)],
  ['0.99', ({ p99 }) => seconds(p99)],
  ['0.999', ({ p999 }) => seconds(p999)],
]

/** Returns the Prometheus text for the runs that are in progress or have ended recently. */
export async function readRunMetrics(api: Pick<Api, 'app.capabilities' | 'run.list' | 'run.get'>): Promise<string> {
  const [{ version }, newest, live] = await Promise.all([
    api['app.capabilities']({}),
    api['run.list']({ limit: MAX_RUNS }),
    api['run.list']({ live: true }),
  ])
  const shown = [...newest, ...live].filter(
    ({ endedAt }) => endedAt === null || endedAt > Date.now() - SHOWN_AFTER_END_MS,
  )
  const ids = new Set(shown.map(({ id }) => id))
  const views = await Promise.all([...ids].map((id) => api['run.get']({ id })))
  return metricsText(runMetrics(views, version))
}

/** Returns counters for all given runs, and gauges for the runs that are still in progress. */
export function runMetrics(views: readonly RunView[], version: string): MetricFamily[] {
  const live = views.filter(({ run }) => run.endedAt === null)
  const isShown = ({ isRare, value }: RunMetric): boolean =>
    !isRare || views.some(({ recent }) => value(recent) !== null)
  return [
    { name: 'info', type: 'gauge', help: 'Version of this server.', values: [{ labels: { version }, value: 1 }] },
    ...RUN_COUNTERS.filter(isShown).map(({ name, help, value }): MetricFamily => ({
      name,
      help,
      type: 'counter',
      values: views.map((view) => ({ labels: labelsOf(view), value: value(view.totals) })),
    })),
    {
      name: 'in_flight',
      type: 'gauge',
      help: 'Iterations that have started, but not ended.',
      values: live.map((view) => ({ labels: labelsOf(view), value: view.totals.inFlight })),
    },
    ...RUN_GAUGES.filter(isShown).map(({ name, help, value }): MetricFamily => ({
      name,
      help,
      type: 'gauge',
      values: live.map((view) => ({ labels: labelsOf(view), value: value(view.recent) })),
    })),
    {
      name: 'response_time_seconds',
      type: 'gauge',
      help: 'Time from the planned send to the last byte, last 5 s.',
      values: live.flatMap((view) =>
        QUANTILES.map(([quantile, value]) => ({ labels: { ...labelsOf(view), quantile }, value: value(view.recent) })),
      ),
    },
  ]
}

export function labelsOf({ run }: RunView): { run: string; task: string } {
  return { run: run.id, task: run.taskName }
}
