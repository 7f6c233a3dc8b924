import { expect, it } from 'vitest'
import { type Case, lastReading } from './scrapes.ts'

const CASES: Case[] = [
  [
    'node_exporter',
    'busiest core and devices',
    `node_cpu_seconds_total{cpu="0",mode="idle"} 0 0.1
     node_cpu_seconds_total{cpu="0",mode="user"} 0 0.9
     node_cpu_seconds_total{cpu="1",mode="idle"} 0 0.5
     node_cpu_seconds_total{cpu="1",mode="iowait"} 0 0.3
     node_cpu_seconds_total{cpu="1",mode="steal"} 0 0.2
     node_memory_MemAvailable_bytes 25
     node_memory_MemTotal_bytes 100
     node_disk_io_time_seconds_total{device="sda"} 0 1.02
     node_disk_io_time_seconds_total{device="sdb"} 0
     node_network_receive_bytes_total{device="lo"} 0 9000
     node_network_receive_bytes_total{device="br0"} 0 100
     node_network_receive_bytes_total{device="eth0"} 0 100
     node_network_transmit_bytes_total{device="eth0"} 0 400
     node_vmstat_pswpin 0 1
     node_vmstat_pswpout 0 2
     node_netstat_TcpExt_ListenDrops 5 9`,
    {
      'host.cpu': 0.55,
      'host.busiest_core': 0.9,
      'host.memory': 0.75,
      'host.disk': 1,
      'host.network': 500,
      'host.cores': 2,
      'host.steal': 0.1,
      'host.swapping': 3,
      'host.listen_drops': 4,
    },
  ],
  [
    'vLLM',
    'two engines',
    `vllm:num_requests_running{model_name="m",engine="0"} 3
     vllm:num_requests_running{model_name="m",engine="1"} 4
     vllm:num_requests_waiting{model_name="m",engine="0"} 5
     vllm:kv_cache_usage_perc{model_name="m",engine="0"} 0.75
     vllm:kv_cache_usage_perc{model_name="m",engine="1"} 0.5
     vllm:generation_tokens_total{model_name="m",engine="0"} 10 310
     vllm:prompt_tokens_total{model_name="m",engine="0"} 0 2000
     vllm:num_preemptions_total{model_name="m",engine="0"} 1 3
     vllm:request_queue_time_seconds_sum{model_name="m",engine="0"} 0 2
     vllm:request_queue_time_seconds_count{model_name="m",engine="0"} 0 4`,
    {
      'm model.running': 7,
      'm model.waiting': 5,
      'm model.cache': 0.75,
      'm model.tokens': 300,
      'm model.prompt_tokens': 2000,
      'm model.preemptions': 2,
      'm model.wait_time': 500,
    },
  ],
  [
    'llama.cpp',
    'with full slots',
    `llamacpp:requests_processing 2
     llamacpp:requests_deferred 6
     llamacpp:tokens_predicted_total 0 128
     llamacpp:prompt_tokens_total 0 270`,
    { 'model.running': 2, 'model.waiting': 6, 'model.tokens': 128, 'model.prompt_tokens': 270 },
  ],
  [
    'windows_exporter',
    'interrupts counted once',
    `windows_cpu_time_total{core="0,0",mode="idle"} 0 0.4
     windows_cpu_time_total{core="0,0",mode="privileged"} 0 0.6
     windows_cpu_time_total{core="0,0",mode="interrupt"} 0 0.2
     windows_memory_physical_free_bytes 1
     windows_memory_physical_total_bytes 10
     windows_logical_disk_idle_seconds_total{volume="C:"} 0 0.7
     windows_logical_disk_idle_seconds_total{volume="D:"} 0 1
     windows_net_bytes_total{nic="a"} 0 80`,
    {
      'host.cpu': 0.6,
      'host.busiest_core': 0.6,
      'host.memory': 0.9,
      'host.disk': 0.3,
      'host.network': 80,
      'host.cores': 1,
    },
  ],
  [
    'cAdvisor',
    'Docker',
    `container_cpu_usage_seconds_total{id="/",name=""} 0 4
     container_cpu_usage_seconds_total{name="web"} 0@0 5@10
     container_spec_cpu_quota{name="web"} 50000
     container_spec_cpu_period{name="web"} 100000
     container_cpu_cfs_throttled_periods_total{name="web"} 0 8
     container_cpu_cfs_periods_total{name="web"} 0 10
     container_spec_memory_limit_bytes{name="web"} 0`,
    { 'web process.cpu': 0.5, 'web process.cpu_limit': 0.5, 'web process.throttled': 0.8 },
  ],
  [
    'cAdvisor',
    'Kubernetes',
    `container_memory_working_set_bytes{pod="a",container=""} 71
     container_memory_working_set_bytes{pod="a",container="POD",name="1f"} 1
     container_memory_working_set_bytes{pod="a",container="web",name="2e"} 70`,
    { 'a/web process.memory': 70 },
  ],
  [
    'cAdvisor',
    'the limits of kube-state-metrics',
    `container_cpu_usage_seconds_total{instance="node",namespace="shop",pod="a",container="web"} 0 0.5
     kube_pod_container_resource_limits{instance="k1",namespace="shop",pod="a",container="web",resource="cpu"} 0.5
     kube_pod_container_resource_limits{instance="k2",namespace="shop",pod="a",container="web",resource="cpu"} 0.5
     kube_pod_container_resource_limits{instance="k1",namespace="test",pod="a",container="web",resource="cpu"} 4
     kube_pod_container_resource_limits{instance="k3",namespace="shop",pod="k",exported_pod="a",container="web",resource="memory"} 90`,
    { 'node a/web process.cpu': 0.5, 'node a/web process.cpu_limit': 0.5, 'node a/web process.memory_limit': 90 },
  ],
  [
    'process-exporter',
    'resident memory',
    `namedprocess_namegroup_cpu_seconds_total{groupname="php",mode="user"} 0 1
     namedprocess_namegroup_cpu_seconds_total{groupname="php",mode="system"} 0 0.5
     namedprocess_namegroup_memory_bytes{groupname="php",memtype="resident"} 10
     namedprocess_namegroup_memory_bytes{groupname="php",memtype="virtual"} 99`,
    { 'php process.cpu': 1.5, 'php process.memory': 10 },
  ],
  [
    'Node.js',
    'the mean lag',
    `nodejs_eventloop_lag_seconds 0.002
     nodejs_eventloop_lag_mean_seconds 0.04
     nodejs_heap_size_used_bytes 7
     nodejs_gc_duration_seconds_sum{kind="minor"} 0 0.1`,
    { 'runtime.loop_lag': 40, 'runtime.heap': 7, 'runtime.gc': 0.1 },
  ],
  [
    'Go',
    'no memory limit',
    `go_sched_gomaxprocs_threads 2
     go_gc_gomemlimit_bytes 9.223372036854776e+18
     go_memstats_heap_alloc_bytes 7`,
    { 'process.cpu_limit': 2, 'runtime.heap': 7 },
  ],
  [
    'JVM',
    'Micrometer',
    `process_cpu_usage 0.25
     system_cpu_count 8
     jvm_memory_used_bytes{area="heap",id="G1 Old Gen"} 30
     jvm_memory_used_bytes{area="nonheap",id="Metaspace"} 9
     jvm_memory_max_bytes{area="heap",id="G1 Eden Space"} -1
     jvm_memory_max_bytes{area="heap",id="G1 Old Gen"} 100`,
    { 'process.cpu': 2, 'process.cpu_limit': 8, 'runtime.heap': 30, 'runtime.heap_limit': 100 },
  ],
  [
    'JVM',
    'only pauses of the Java client',
    `jvm_gc_collection_seconds_sum{gc="ZGC Cycles"} 0 0.9
     jvm_gc_collection_seconds_sum{gc="ZGC Pauses"} 0 0.01`,
    { 'runtime.gc': 0.01 },
  ],
  [
    'HikariCP',
    'Micrometer',
    `hikaricp_connections_pending{pool="p"} 85
     hikaricp_connections_active{pool="p"} 9
     hikaricp_connections_max{pool="p"} 10
     hikaricp_connections_usage_seconds_sum{pool="p"} 1 2.2
     hikaricp_connections_usage_seconds_count{pool="p"} 1 101`,
    { 'p pool.waiting': 85, 'p pool.used': 9, 'p pool.size': 10, 'p db.query_time': 12 },
  ],
  [
    'HikariCP',
    'nanoseconds',
    `hikaricp_connection_acquired_nanos_sum{pool="p"} 0 6e6
     hikaricp_connection_acquired_nanos_count{pool="p"} 0 2`,
    { 'p pool.wait_time': 3 },
  ],
  [
    'PgBouncer',
    'by alias, without the admin console',
    `pgbouncer_databases_pool_size{name="shop",database="postgres",port="5432"} 5
     pgbouncer_databases_pool_size{name="pgbouncer",database="pgbouncer",port="6432"} 2
     pgbouncer_pools_server_active_connections{database="shop",user="a"} 4
     pgbouncer_pools_server_active_connections{database="shop",user="b"} 3
     pgbouncer_pools_client_waiting_connections{database="shop",user="a"} 8`,
    { 'shop pool.size': 5, 'shop pool.used': 4, 'shop pool.waiting': 8 },
  ],
  [
    'PgBouncer',
    'query time without the wait',
    `pgbouncer_stats_totals_queries_duration_seconds_total{database="shop"} 0 10
     pgbouncer_stats_totals_client_wait_seconds_total{database="shop"} 0 8
     pgbouncer_stats_totals_queries_pooled_total{database="shop"} 0 100
     pgbouncer_stats_totals_sql_transactions_pooled_total{database="shop"} 0 50`,
    { 'shop db.query_time': 20, 'shop db.rate': 100, 'shop pool.wait_time': 160 },
  ],
  [
    'PgBouncer',
    'the Python exporter',
    `pgbouncer_waiting_clients{database="shop",user="a"} 8
     pgbouncer_pool_size{database="shop"} 2`,
    { 'shop pool.waiting': 8, 'shop pool.size': 2 },
  ],
  [
    'database/sql',
    'waiting requests from waiting time',
    `go_sql_wait_duration_seconds_total{db_name="d"} 0 6
     go_sql_wait_count_total{db_name="d"} 0 60
     go_sql_max_open_connections{db_name="d"} 4`,
    { 'd pool.waiting': 6, 'd pool.wait_time': 100, 'd pool.size': 4 },
  ],
  [
    'PostgREST',
    'no guess at used connections',
    `pgrst_db_pool_waiting 0
     pgrst_db_pool_available 1
     pgrst_db_pool_max 10`,
    { 'pool.waiting': 0, 'pool.size': 10 },
  ],
  [
    'PostgreSQL',
    'without wait events',
    `pg_locks_count{mode="exclusivelock"} 3
     pg_locks_count{mode="rowexclusivelock"} 20
     pg_stat_activity_count{state="active"} 5
     pg_stat_database_active_time 0 200
     pg_stat_database_xact_commit 0 9
     pg_stat_database_xact_rollback 0 1`,
    { 'db.lock_waits': 3, 'db.active': 5, 'db.query_time': 20, 'db.rate': 10 },
  ],
  [
    'PostgreSQL',
    'with wait events',
    `pg_stat_activity_count{state="active",backend_type="client backend",wait_event_type="Lock",wait_event="tuple"} 7
     pg_stat_activity_count{state="active",backend_type="client backend",wait_event_type="Lock",wait_event="relation"} 2`,
    { 'db.lock_waits': 9, 'db.table_lock_waits': 2, 'db.active': 9 },
  ],
  [
    'PostgreSQL',
    'locks that nobody waits for',
    `pg_locks_count{mode="exclusivelock"} 3
     pg_stat_activity_count{state="idle",backend_type="client backend",wait_event_type="Client"} 3`,
    { 'db.lock_waits': 0, 'db.table_lock_waits': 0 },
  ],
  [
    'MySQL',
    'row locks',
    `mysql_global_status_innodb_row_lock_current_waits 4
     mysql_global_status_questions 10 60`,
    { 'db.lock_waits': 4, 'db.rate': 50 },
  ],
  [
    'MySQL',
    'all kinds of locks',
    `mysql_global_status_innodb_row_lock_current_waits 2
     mysql_exporter_collector_duration_seconds{collector="collect.info_schema.processlist"} 0.01
     mysql_info_schema_processlist_threads{command="query",state="searching_rows_for_update"} 2
     mysql_info_schema_processlist_threads{command="query",state="waiting_for_table_metadata_lock"} 50
     mysql_info_schema_processlist_threads{command="query",state="user_lock"} 1
     mysql_info_schema_processlist_threads{command="daemon",state="waiting_on_empty_queue"} 1`,
    { 'db.lock_waits': 53, 'db.table_lock_waits': 50 },
  ],
  [
    'MySQL',
    'an empty list of sessions',
    `mysql_global_status_innodb_row_lock_current_waits 0
     mysql_exporter_collector_duration_seconds{collector="collect.info_schema.processlist"} 0.01`,
    { 'db.lock_waits': 0, 'db.table_lock_waits': 0 },
  ],
  [
    'Redis',
    'the main thread',
    `redis_cpu_user_seconds_total 0 2
     redis_cpu_user_main_thread_seconds_total 0 0.5
     redis_cpu_sys_main_thread_seconds_total 0 0.4
     redis_commands_duration_seconds_total{cmd="get"} 0 0.01
     redis_commands_total{cmd="get"} 0 10
     redis_commands_total{cmd="config|get"} 0 1`,
    { 'process.cpu': 0.9, 'process.cpu_limit': 1, 'db.query_time': 1 },
  ],
  [
    'Tomcat',
    'by connector',
    `tomcat_threads_busy_threads{name="nio"} 7
     tomcat_threads_config_max_threads{name="nio"} 200`,
    { 'nio workers.busy': 7, 'nio workers.size': 200 },
  ],
  [
    'Jetty',
    'queued jobs',
    `jetty_threads_jobs 3
     jetty_threads_config_max 8`,
    { 'workers.waiting': 3, 'workers.size': 8 },
  ],
  [
    'Micrometer',
    'without our own requests',
    `http_server_requests_seconds_sum{uri="/cart"} 0 1
     http_server_requests_seconds_count{uri="/cart"} 0 20
     http_server_requests_seconds_count{uri="/actuator/prometheus"} 0 1`,
    { 'server.time': 50, 'server.rate': 20 },
  ],
  [
    'PHP-FPM',
    'its own status page',
    `phpfpm_listen_queue 12
     phpfpm_active_processes 2
     phpfpm_total_processes 3`,
    { 'workers.waiting': 12, 'workers.busy': 2, 'workers.size': 3 },
  ],
  [
    'Apache',
    'started workers',
    `apache_workers{state="busy"} 20
     apache_workers{state="idle"} 5
     apache_duration_ms_total 0 300
     apache_accesses_total 0 10`,
    { 'workers.busy': 20, 'workers.size': 25, 'server.time': 30, 'server.rate': 10 },
  ],
  [
    'nginx',
    'dropped connections',
    `nginx_connections_accepted 0 10
     nginx_connections_handled 0 7`,
    { 'server.refused': 3 },
  ],
  [
    'OpenTelemetry',
    'seconds',
    `http_client_request_duration_seconds_sum{server_address="pay",server_port="80"} 0 1
     http_client_request_duration_seconds_count{server_address="pay",server_port="80"} 0 4`,
    { 'pay:80 downstream.time': 250 },
  ],
  [
    'OpenTelemetry',
    'milliseconds of older conventions',
    `http_server_duration_sum 0 100
     http_server_duration_count 0 4`,
    { 'server.time': 25, 'server.rate': 4 },
  ],
  [
    'OpenTelemetry',
    'a pool',
    `db_client_connections_usage{pool_name="p",state="used"} 3
     db_client_connections_usage{pool_name="p",state="idle"} 7`,
    { 'p pool.used': 3 },
  ],
]

it.each(CASES)('recognizes %s: %s', (exporter, _, table, values) => {
  expect(lastReading(table)).toEqual({ recognized: [exporter], values })
})
