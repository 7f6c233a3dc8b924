import { SIGNALS, type Signal } from '../../../shared/task/signals.ts'
import { DATABASES } from './databases.ts'
import type { Exporter } from './exporter.ts'
import { HOSTS } from './hosts.ts'
import { MODELS } from './models.ts'
import { OPENTELEMETRY_RUNTIMES } from './opentelemetry-runtimes.ts'
import { OPENTELEMETRY } from './opentelemetry.ts'
import { POD_LIMITS } from './pod-limits.ts'
import { POOLS } from './pools.ts'
import { PROXIES } from './proxies.ts'
import { groupBy, type Metrics } from './raw-series.ts'
import { RUNTIMES } from './runtimes.ts'
import { SERVERS } from './servers.ts'

export interface Recognized {
  name: string
  /** The samples that the values come from. */
  names: readonly string[]
  /** The exporter cannot reach its target. */
  isDown: boolean
  values: { subject: string; signal: Signal; value: number }[]
}

/** The most useful first. If two rows give the same signal for a subject, the first one counts. */
export const EXPORTERS: readonly Exporter[] = [
  ...POOLS,
  ...MODELS,
  ...HOSTS,
  ...RUNTIMES,
  ...DATABASES,
  ...SERVERS,
  ...PROXIES,
  ...OPENTELEMETRY,
  ...OPENTELEMETRY_RUNTIMES,
]

/** Samples that show that the process is only an exporter, even if no row finds a series in it. */
const EXPORTER_MARKS: readonly string[] = [
  'node_exporter_build_info',
  'windows_exporter_build_info',
  'cadvisor_version_info',
  'namedprocess_scrape_errors',
  'blackbox_exporter_build_info',
  'elasticsearch_exporter_build_info',
  'haproxy_exporter_build_info',
  'kafka_exporter_build_info',
  'statsd_exporter_build_info',
  'memcached_up',
  'mongodb_up',
  'rabbitmq_up',
]

const ROWS = EXPORTERS.map((exporter) => ({
  exporter,
  names: Object.values(exporter.signals).flatMap(({ names }) => names),
}))

/** All samples that the table reads. */
export const KNOWN_NAMES: readonly string[] = [
  ...ROWS.flatMap(({ exporter, names }) => names.concat(exporter.up ?? [])),
  ...EXPORTER_MARKS,
  POD_LIMITS,
]

/** Applies the table to the metrics of one instance. */
export function recognize(metrics: Metrics): Recognized[] {
  const found = ROWS.flatMap(({ exporter, names }) => {
    const up = exporter.up === undefined ? undefined : metrics.get(exporter.up)
    // Whatever an exporter reports while its target is down was not measured.
    const isDown = up?.every(({ value }) => value === 0) ?? false
    const values = valuesOf(exporter, names, metrics).map((entry) => (isDown ? { ...entry, value: NaN } : entry))
    return up || values.length > 0 ? [{ name: exporter.name, names, kind: exporter.kind, isDown, values }] : []
  })
  const isExporter = found.some(({ kind }) => kind === 'exporter') || EXPORTER_MARKS.some((name) => metrics.has(name))
  return isExporter ? found.filter(({ kind }) => kind !== 'self') : found
}

function valuesOf(exporter: Exporter, names: readonly string[], metrics: Metrics): Recognized['values'] {
  if (!names.some((name) => metrics.has(name))) return []
  const subjects = exporter.subject ? groupBy(metrics, names, exporter.subject) : new Map([['', metrics]])
  return [...subjects].flatMap(([subject, group]) =>
    Object.entries(exporter.signals).flatMap(([name, formula]) => {
      const signal = name as Signal
      const value = formula.of(group)
      if (value === undefined) return []
      // The exporter measures a little before we note the time, so busy seconds per second can exceed 1.
      return [{ subject, signal, value: SIGNALS[signal] === 'share' ? Math.min(1, value) : value }]
    }),
  )
}
