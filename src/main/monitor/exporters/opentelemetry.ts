import { byLabel, type Exporter } from './exporter.ts'
import { first, type Formula, gauge, limit, mean, meanMs, observations } from './formulas.ts'
import type { Labels } from './raw-series.ts'

export const CONVENTIONS = {
  name: 'OpenTelemetry',
  source: 'open-telemetry/semantic-conventions 1.44.0 and its migration guides',
}

/** Older conventions have other names and use milliseconds. Not every SDK appends the unit to the name. */
function duration(name: string, oldName?: string): Formula {
  const old = oldName === undefined ? [] : [mean(`${oldName}_milliseconds`), mean(oldName)]
  return first(meanMs(`${name}_seconds`), meanMs(name), ...old)
}

function peerOf(labels: Labels): string {
  return [labels.server_address ?? labels.net_peer_name, labels.server_port ?? labels.net_peer_port]
    .filter(Boolean)
    .join(':')
}

export const OPENTELEMETRY: Exporter[] = [
  {
    ...CONVENTIONS,
    subject: byLabel('db_client_connection_pool_name', 'pool_name'),
    signals: {
      'pool.waiting': first(
        gauge('db_client_connection_pending_requests'),
        gauge('db_client_connections_pending_requests'),
      ),
      'pool.used': first(
        gauge('db_client_connection_count{db_client_connection_state="used"}'),
        gauge('db_client_connections_usage{state="used"}'),
      ),
      'pool.size': first(limit('db_client_connection_max'), limit('db_client_connections_max')),
      'pool.wait_time': duration('db_client_connection_wait_time', 'db_client_connections_wait_time'),
      'db.query_time': duration('db_client_connection_use_time', 'db_client_connections_use_time'),
    },
  },
  {
    ...CONVENTIONS,
    subject: byLabel('db_system_name', 'db_system'),
    signals: {
      'db.query_time': duration('db_client_operation_duration'),
      'db.rate': first(
        observations('db_client_operation_duration_seconds'),
        observations('db_client_operation_duration'),
      ),
    },
  },
  {
    ...CONVENTIONS,
    signals: {
      'server.time': duration('http_server_request_duration', 'http_server_duration'),
      'server.rate': first(
        observations('http_server_request_duration_seconds'),
        observations('http_server_request_duration'),
        observations('http_server_duration_milliseconds'),
        observations('http_server_duration'),
      ),
      'server.active': gauge('http_server_active_requests'),
    },
  },
  {
    ...CONVENTIONS,
    subject: peerOf,
    signals: { 'downstream.time': duration('http_client_request_duration', 'http_client_duration') },
  },
]
