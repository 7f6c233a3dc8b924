import { DATABASES } from './databases.ts'
import type { Exporter } from './exporter.ts'
import { HOSTS } from './hosts.ts'
import { OPENTELEMETRY } from './opentelemetry.ts'
import { OPENTELEMETRY_RUNTIMES } from './opentelemetry-runtimes.ts'
import { POOLS } from './pools.ts'
import { PROXIES } from './proxies.ts'
import { RUNTIMES } from './runtimes.ts'
import { SERVERS } from './servers.ts'

/** The most useful first. If two rows give the same signal for a subject, the first one counts. */
export const EXPORTERS: readonly Exporter[] = [
  ...POOLS,
  ...HOSTS,
  ...RUNTIMES,
  ...DATABASES,
  ...SERVERS,
  ...PROXIES,
  ...OPENTELEMETRY,
  ...OPENTELEMETRY_RUNTIMES,
]

/** Samples that show that the process is only an exporter, even if no row finds a series in it. */
export const EXPORTER_MARKS: readonly string[] = [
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
