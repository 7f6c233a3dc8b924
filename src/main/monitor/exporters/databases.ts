import type { Exporter } from './exporter.ts'
import {
  constant,
  first,
  type Formula,
  gauge,
  ifPresent,
  limit,
  rate,
  ratio,
  secondsToMs,
  sumOfFormulas,
} from './formulas.ts'

const transactions = sumOfFormulas(rate('pg_stat_database_xact_commit'), rate('pg_stat_database_xact_rollback'))

const redisMainThread = sumOfFormulas(
  rate('redis_cpu_user_main_thread_seconds_total'),
  rate('redis_cpu_sys_main_thread_seconds_total'),
)

/** Leaves out the commands of the exporter. Redis 7 names subcommands as in `config|get`. */
const REDIS_COMMANDS = '{cmd!~"info|config.*|client.*|latency.*|slowlog.*"}'

/** Only versions of the exporter that have wait events have this label. */
const PG_WAIT_EVENTS = 'pg_stat_activity_count{backend_type!=""}'

const pgWaiting = (labels: string): Formula =>
  ifPresent(PG_WAIT_EVENTS, first(gauge(`pg_stat_activity_count{${labels}}`), constant(0)))

/** The collector is off by default, and has no series for a state that no session is in. */
const mysqlSessions = (states: string): Formula =>
  first(
    gauge(`mysql_info_schema_processlist_threads{state=~"${states}"}`),
    ifPresent('mysql_exporter_collector_duration_seconds{collector="collect.info_schema.processlist"}', constant(0)),
  )

/** The locks of tables, and those that cover all tables. */
const mysqlTableLocks = mysqlSessions(
  ['table.*', 'schema_metadata_lock', 'global_read_lock', 'backup_lock', 'commit_lock']
    .map((lock) => `waiting_for_${lock}`)
    .join('|'),
)

/** `db.lock_waits` covers all kinds of locks only where `db.table_lock_waits` is beside it. */
export const DATABASES: Exporter[] = [
  {
    name: 'PostgreSQL',
    source: 'prometheus-community/postgres_exporter 0.11.1 and 0.20.1',
    kind: 'exporter',
    up: 'pg_up',
    signals: {
      'db.lock_waits': first(
        pgWaiting('wait_event_type="Lock"'),
        // Versions without wait events give an estimate: some of the sessions that wait for a row ask for a tuple lock.
        gauge('pg_locks_count{mode=~"exclusivelock|accessexclusivelock"}'),
      ),
      'db.query_time': first(
        secondsToMs(ratio(rate('pg_stat_statements_seconds_total'), rate('pg_stat_statements_calls_total'))),
        secondsToMs(ratio(rate('pg_stat_database_active_time_seconds_total'), transactions)),
        ratio(rate('pg_stat_database_active_time'), transactions),
      ),
      'db.active': gauge('pg_stat_activity_count{state="active"}'),
      'db.rate': transactions,
      'db.connections': gauge('pg_stat_database_numbackends'),
      'db.connections_limit': limit('pg_settings_max_connections'),
      'db.table_lock_waits': pgWaiting('wait_event_type="Lock",wait_event="relation"'),
    },
  },
  {
    name: 'MySQL',
    source: 'prometheus/mysqld_exporter 0.14.0, with MariaDB 10.11',
    kind: 'exporter',
    up: 'mysql_up',
    signals: {
      'db.lock_waits': sumOfFormulas(
        gauge('mysql_global_status_innodb_row_lock_current_waits'),
        mysqlTableLocks,
        mysqlSessions('user_lock|waiting_for_stored.*|waiting_for_trigger.*|waiting_for_event_metadata_lock'),
      ),
      'db.query_time': secondsToMs(
        ratio(
          rate('mysql_perf_schema_events_statements_seconds_total'),
          rate('mysql_perf_schema_events_statements_total'),
        ),
      ),
      'db.active': gauge('mysql_global_status_threads_running'),
      'db.rate': rate('mysql_global_status_questions'),
      'db.connections': gauge('mysql_global_status_threads_connected'),
      'db.connections_limit': limit('mysql_global_variables_max_connections'),
      'server.refused': rate('mysql_global_status_connection_errors_total{error="max_connections"}'),
      'db.table_lock_waits': mysqlTableLocks,
    },
  },
  {
    name: 'Redis',
    source: 'oliver006/redis_exporter 1.45.0',
    kind: 'exporter',
    up: 'redis_up',
    signals: {
      'process.cpu': first(
        redisMainThread,
        sumOfFormulas(rate('redis_cpu_user_seconds_total'), rate('redis_cpu_sys_seconds_total')),
      ),
      // One thread executes all commands.
      'process.cpu_limit': ifPresent('redis_cpu_user_main_thread_seconds_total', constant(1)),
      'db.query_time': secondsToMs(
        ratio(
          rate(`redis_commands_duration_seconds_total${REDIS_COMMANDS}`),
          rate(`redis_commands_total${REDIS_COMMANDS}`),
        ),
      ),
      'db.rate': rate('redis_commands_processed_total'),
      'db.connections': gauge('redis_connected_clients'),
      'db.connections_limit': limit('redis_config_maxclients'),
      'process.memory': gauge('redis_memory_used_bytes'),
      'process.memory_limit': limit('redis_memory_max_bytes'),
      'server.refused': rate('redis_rejected_connections_total'),
    },
  },
]
