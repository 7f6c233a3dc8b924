import type { Exporter } from './exporter.ts'
import { HOSTS } from './hosts.ts'
import { RUNTIMES } from './runtimes.ts'

/** The most useful first. If two rows give the same signal for a subject, the first one counts. */
export const EXPORTERS: readonly Exporter[] = [...HOSTS, ...RUNTIMES]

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
