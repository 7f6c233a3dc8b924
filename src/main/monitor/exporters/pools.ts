import { byLabel, type Exporter } from './exporter.ts'
import {
  first,
  type Formula,
  gauge,
  highest,
  limit,
  mean,
  meanMs,
  minus,
  rate,
  ratio,
  scaled,
  secondsToMs,
} from './formulas.ts'
import type { Labels } from './raw-series.ts'

/** Pools are named after the alias of a database, which `SHOW DATABASES` calls `name`. Leaves out the admin console. */
function pgBouncerPool(labels: Labels): string | undefined {
  const pool = ('port' in labels && labels.name) || labels.database
  return pool === 'pgbouncer' ? undefined : pool
}

const pgBouncerStat = (name: string): Formula =>
  first(rate(`pgbouncer_stats_totals_${name}`), rate(`pgbouncer_stats_${name}`))

export const POOLS: Exporter[] = [
  {
    name: 'HikariCP',
    source: 'brettwooldridge/HikariCP 6.0.0, with Micrometer or with its own Prometheus tracker',
    subject: byLabel('pool'),
    signals: {
      'pool.waiting': first(gauge('hikaricp_connections_pending'), gauge('hikaricp_pending_threads')),
      'pool.used': first(gauge('hikaricp_connections_active'), gauge('hikaricp_active_connections')),
      'pool.size': first(limit('hikaricp_connections_max'), limit('hikaricp_max_connections')),
      'pool.wait_time': first(
        meanMs('hikaricp_connections_acquire_seconds'),
        scaled(mean('hikaricp_connection_acquired_nanos'), 1e-6),
      ),
      'db.query_time': first(meanMs('hikaricp_connections_usage_seconds'), mean('hikaricp_connection_usage_millis')),
    },
  },
  {
    name: 'PgBouncer',
    source: 'prometheus-community/pgbouncer_exporter 0.9.0 and 0.12.1',
    kind: 'exporter',
    up: 'pgbouncer_up',
    subject: pgBouncerPool,
    signals: {
      'pool.waiting': gauge('pgbouncer_pools_client_waiting_connections'),
      // Each user has a pool of the configured size.
      'pool.used': highest('user', gauge('pgbouncer_pools_server_active_connections')),
      'pool.size': limit('pgbouncer_databases_pool_size'),
      'pool.wait_time': secondsToMs(
        ratio(pgBouncerStat('client_wait_seconds_total'), pgBouncerStat('sql_transactions_pooled_total')),
      ),
      // PgBouncer's query time includes the wait for a connection, so a full pool would look like a slow database.
      'db.query_time': secondsToMs(
        ratio(
          minus(pgBouncerStat('queries_duration_seconds_total'), pgBouncerStat('client_wait_seconds_total')),
          pgBouncerStat('queries_pooled_total'),
        ),
      ),
      'db.rate': pgBouncerStat('queries_pooled_total'),
    },
  },
  {
    name: 'PgBouncer',
    source: "Debian's prometheus-pgbouncer-exporter 1.7",
    kind: 'exporter',
    subject: pgBouncerPool,
    // Its active clients include idle ones, and its query time includes the wait, so neither is of use.
    signals: {
      'pool.waiting': gauge('pgbouncer_waiting_clients'),
      'pool.size': limit('pgbouncer_pool_size'),
      'db.rate': rate('pgbouncer_requests_total'),
    },
  },
  {
    name: 'database/sql',
    source: 'prometheus/client_golang 1.24.1',
    subject: byLabel('db_name'),
    signals: {
      // Seconds of waiting per second are the mean number of waiting requests (Little's law). Go adds a wait only when
      // it ends, so this holds over several seconds: it is 0 during a stall, and its peak afterwards is no count.
      'pool.waiting': rate('go_sql_wait_duration_seconds_total'),
      'pool.used': gauge('go_sql_in_use_connections'),
      'pool.size': limit('go_sql_max_open_connections'),
      'pool.wait_time': secondsToMs(ratio(rate('go_sql_wait_duration_seconds_total'), rate('go_sql_wait_count_total'))),
    },
  },
  {
    name: 'PostgREST',
    source: 'PostgREST/postgrest 12.2.0 and 14.0',
    // `pgrst_db_pool_available` leaves out connections that are not yet open, so it does not tell how many are in use.
    signals: { 'pool.waiting': gauge('pgrst_db_pool_waiting'), 'pool.size': limit('pgrst_db_pool_max') },
  },
]
