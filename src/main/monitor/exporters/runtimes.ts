import type { Exporter } from './exporter.ts'
import { first, gauge, limit, product, rate, scaled, secondsToMs } from './formulas.ts'

/** These collectors of the JVM run beside the application; their pauses are reported separately. */
export const CONCURRENT_CYCLES = 'ZGC Cycles|ZGC Minor Cycles|ZGC Major Cycles|Shenandoah Cycles'

export const RUNTIMES: Exporter[] = [
  {
    name: 'process',
    source: 'prometheus/client_golang 1.24.1',
    kind: 'self',
    signals: {
      'process.cpu': rate('process_cpu_seconds_total'),
      'process.memory': gauge('process_resident_memory_bytes'),
      'process.files': gauge('process_open_fds'),
      'process.files_limit': limit('process_max_fds'),
    },
  },
  {
    name: 'Node.js',
    source: 'siimon/prom-client 15.1.3',
    kind: 'self',
    signals: {
      'runtime.loop_lag': secondsToMs(
        first(gauge('nodejs_eventloop_lag_mean_seconds'), gauge('nodejs_eventloop_lag_seconds')),
      ),
      'runtime.heap': gauge('nodejs_heap_size_used_bytes'),
      'runtime.gc': rate('nodejs_gc_duration_seconds_sum'),
    },
  },
  {
    name: 'Go',
    source: 'prometheus/client_golang 1.24.1',
    kind: 'self',
    signals: {
      'process.cpu_limit': limit('go_sched_gomaxprocs_threads'),
      'runtime.heap': gauge('go_memstats_heap_alloc_bytes'),
      'runtime.heap_limit': limit('go_gc_gomemlimit_bytes'),
      'runtime.gc': rate('go_gc_duration_seconds_sum'),
      'process.threads': gauge('go_threads'),
    },
  },
  {
    name: 'JVM',
    source: 'micrometer-metrics/micrometer 1.18.0-M1',
    kind: 'self',
    signals: {
      'process.cpu': first(
        scaled(rate('process_cpu_time_ns_total'), 1e-9),
        product(gauge('process_cpu_usage'), gauge('system_cpu_count')),
      ),
      'process.cpu_limit': limit('system_cpu_count'),
      'runtime.heap': gauge('jvm_memory_used_bytes{area="heap"}'),
      // Both generations of ZGC report the whole heap as their maximum.
      'runtime.heap_limit': limit('jvm_memory_max_bytes{area="heap",id!="ZGC Young Generation"}'),
      'runtime.gc': rate('jvm_gc_pause_seconds_sum'),
      'process.files': gauge('process_files_open_files'),
      'process.files_limit': limit('process_files_max_files'),
      'process.threads': gauge('jvm_threads_live_threads'),
    },
  },
  {
    name: 'JVM',
    source: 'prometheus/client_java 0.16.0 and 1.8.0',
    kind: 'self',
    signals: {
      // From version 1.0, the heap has the same names as in Micrometer.
      'runtime.heap': gauge('jvm_memory_bytes_used{area="heap"}'),
      'runtime.heap_limit': limit('jvm_memory_bytes_max{area="heap"}'),
      'runtime.gc': rate(`jvm_gc_collection_seconds_sum{gc!~"${CONCURRENT_CYCLES}"}`),
      'process.threads': gauge('jvm_threads_current'),
    },
  },
]
