import { expect, it } from 'vitest'
import { lastReading } from './scrapes.ts'

it.each<[string, string, Record<string, number>]>([
  [
    'Node.js, without units',
    `nodejs_eventloop_delay_mean 0.04
     v8js_memory_heap_used{v8js_heap_space_name="new_space"} 3
     v8js_memory_heap_used{v8js_heap_space_name="old_space"} 4
     v8js_gc_duration_sum{v8js_gc_type="minor"} 0 0.1
     process_cpu_time_total{process_cpu_state="user"} 0 0.5
     process_cpu_time_total{process_cpu_state="system"} 0 0.1
     process_memory_usage 90
     http_server_active_requests 5`,
    {
      'runtime.loop_lag': 40,
      'runtime.heap': 7,
      'runtime.gc': 0.1,
      'process.cpu': 0.6,
      'process.memory': 90,
      'server.active': 5,
    },
  ],
  [
    'Node.js, with units',
    `nodejs_eventloop_delay_mean_seconds 0.04
     v8js_memory_heap_used_bytes 7
     v8js_gc_duration_seconds_sum 0 0.1`,
    { 'runtime.loop_lag': 40, 'runtime.heap': 7, 'runtime.gc': 0.1 },
  ],
  [
    'the JVM',
    `jvm_cpu_time_seconds_total 0 1.5
     jvm_cpu_count 2
     jvm_memory_used_bytes{jvm_memory_type="heap"} 30
     jvm_memory_used_bytes{jvm_memory_type="non_heap"} 9
     jvm_memory_limit_bytes{jvm_memory_type="heap",jvm_memory_pool_name="ZGC Young Generation"} 100
     jvm_memory_limit_bytes{jvm_memory_type="heap",jvm_memory_pool_name="ZGC Old Generation"} 100
     jvm_gc_duration_seconds_sum{jvm_gc_name="ZGC Minor Cycles"} 0 0.9
     jvm_gc_duration_seconds_sum{jvm_gc_name="ZGC Minor Pauses"} 0 0.01`,
    { 'process.cpu': 1.5, 'process.cpu_limit': 2, 'runtime.heap': 30, 'runtime.heap_limit': 100, 'runtime.gc': 0.01 },
  ],
  [
    'Go',
    `go_processor_limit 4
     go_memory_used_bytes{go_memory_type="stack"} 1
     go_memory_used_bytes{go_memory_type="other"} 6`,
    { 'process.cpu_limit': 4, 'runtime.heap': 7 },
  ],
  [
    '.NET',
    `dotnet_process_cpu_time_seconds_total{cpu_mode="user"} 0 1
     dotnet_gc_pause_time_seconds_total 0 0.2
     dotnet_thread_pool_queue_length_total 50 45
     kestrel_rejected_connections_total 0 3`,
    { 'process.cpu': 1, 'runtime.gc': 0.2, 'workers.waiting': 45, 'server.refused': 3 },
  ],
  [
    'a process, without the time that it waits',
    `process_cpu_time_seconds_total{cpu_mode="user"} 0 0.3
     process_cpu_time_seconds_total{cpu_mode="iowait"} 0 0.6
     process_thread_count 8`,
    { 'process.cpu': 0.3, 'process.threads': 8 },
  ],
])("recognizes OpenTelemetry's names for %s", (_, table, values) => {
  expect(lastReading(table)).toEqual({ recognized: ['OpenTelemetry'], values })
})
