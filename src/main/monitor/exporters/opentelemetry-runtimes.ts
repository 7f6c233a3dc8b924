import type { Exporter } from './exporter.ts'
import { first, type Formula, gauge, limit, rate, secondsToMs } from './formulas.ts'
import { CONVENTIONS } from './opentelemetry.ts'
import { CONCURRENT_CYCLES } from './runtimes.ts'

const RUNTIME = { ...CONVENTIONS, kind: 'self' } as const

/** The collector appends the unit to a name, while the exporter for Node.js does not. */
function inUnit(unit: 'seconds' | 'bytes', read: (selector: string) => Formula, name: string, rest = ''): Formula {
  return first(read(`${name}_${unit}${rest}`), read(name + rest))
}

const bytes = (name: string, labels?: string): Formula => inUnit('bytes', gauge, name, labels)
const secondsPerSecond = (name: string, rest: string): Formula => inUnit('seconds', rate, name, rest)

export const OPENTELEMETRY_RUNTIMES: Exporter[] = [
  {
    ...RUNTIME,
    source: '@opentelemetry/instrumentation-runtime-node 0.36.1',
    signals: {
      'runtime.loop_lag': secondsToMs(inUnit('seconds', gauge, 'nodejs_eventloop_delay_mean')),
      'runtime.heap': bytes('v8js_memory_heap_used'),
      'runtime.gc': secondsPerSecond('v8js_gc_duration', '_sum'),
    },
  },
  {
    ...RUNTIME,
    signals: {
      'process.cpu': secondsPerSecond('jvm_cpu_time', '_total'),
      'process.cpu_limit': limit('jvm_cpu_count'),
      'runtime.heap': bytes('jvm_memory_used', '{jvm_memory_type="heap"}'),
      // The pools and collectors are those of the JVM's other libraries, and so are the exceptions.
      'runtime.heap_limit': inUnit(
        'bytes',
        limit,
        'jvm_memory_limit',
        '{jvm_memory_type="heap",jvm_memory_pool_name!="ZGC Young Generation"}',
      ),
      'runtime.gc': secondsPerSecond('jvm_gc_duration', `_sum{jvm_gc_name!~"${CONCURRENT_CYCLES}"}`),
      'process.threads': gauge('jvm_thread_count'),
      'process.files': gauge('jvm_file_descriptor_count'),
      'process.files_limit': limit('jvm_file_descriptor_limit'),
    },
  },
  {
    ...RUNTIME,
    signals: {
      'process.cpu_limit': limit('go_processor_limit'),
      // Includes the stacks, as the limit does.
      'runtime.heap': bytes('go_memory_used'),
      'runtime.heap_limit': inUnit('bytes', limit, 'go_memory_limit'),
      'runtime.gc': secondsPerSecond('go_memory_gc_pause_duration', '_sum'),
    },
  },
  {
    ...RUNTIME,
    signals: {
      'process.cpu': secondsPerSecond('dotnet_process_cpu_time', '_total'),
      'process.cpu_limit': limit('dotnet_process_cpu_count'),
      'process.memory': bytes('dotnet_process_memory_working_set'),
      'runtime.heap': bytes('dotnet_gc_last_collection_heap_size'),
      'runtime.gc': secondsPerSecond('dotnet_gc_pause_time', '_total'),
      // Some versions declare the length as a counter.
      'workers.waiting': first(
        gauge('dotnet_thread_pool_queue_length'),
        gauge('dotnet_thread_pool_queue_length_total'),
      ),
      'server.connections': gauge('kestrel_active_connections'),
      'server.refused': rate('kestrel_rejected_connections_total'),
    },
  },
  {
    ...RUNTIME,
    signals: {
      'process.cpu': secondsPerSecond('process_cpu_time', '_total{cpu_mode!="iowait",state!="wait"}'),
      'process.memory': bytes('process_memory_usage'),
      'process.threads': gauge('process_thread_count'),
      'process.files': first(gauge('process_unix_file_descriptor_count'), gauge('process_open_file_descriptor_count')),
    },
  },
]
