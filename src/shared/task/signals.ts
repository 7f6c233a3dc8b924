/** `share` is from 0 to 1. `cores` is CPU seconds per second. */
export type SeriesUnit = 'share' | 'cores' | 'ms' | 'bytes' | 'bytes/s' | '/s' | ''

/**
 * What a series of the target means, whichever exporter reports it, and its unit. Charts, thresholds and findings use
 * only these names. Times are means per operation.
 */
export const SIGNALS = {
  'host.cpu': 'share',
  'host.busiest_core': 'share',
  'host.cores': '',
  'host.steal': 'share',
  'host.memory': 'share',
  'host.swapping': '/s',
  'host.disk': 'share',
  'host.network': 'bytes/s',
  'host.listen_drops': '/s',

  // A process or a container.
  'process.cpu': 'cores',
  'process.cpu_limit': 'cores',
  'process.throttled': 'share',
  'process.memory': 'bytes',
  'process.memory_limit': 'bytes',
  'process.files': '',
  'process.files_limit': '',
  'process.threads': '',

  'runtime.heap': 'bytes',
  'runtime.heap_limit': 'bytes',
  'runtime.gc': 'share',
  'runtime.loop_lag': 'ms',

  // A pool of connections, such as HikariCP or PgBouncer.
  'pool.used': '',
  'pool.size': '',
  'pool.waiting': '',
  'pool.wait_time': 'ms',

  // The threads or processes that handle requests, such as those of Tomcat or PHP-FPM.
  'workers.busy': '',
  'workers.size': '',
  'workers.waiting': '',

  // The connections that a proxy allows to its servers, such as HAProxy's `maxconn`.
  'proxy.used': '',
  'proxy.size': '',
  'proxy.waiting': '',

  // The server of a language model. `model.cache` is its KV cache.
  'model.running': '',
  'model.waiting': '',
  'model.wait_time': 'ms',
  'model.cache': 'share',
  'model.tokens': '/s',
  'model.prompt_tokens': '/s',
  'model.preemptions': '/s',

  'db.query_time': 'ms',
  'db.rate': '/s',
  'db.active': '',
  'db.connections': '',
  'db.connections_limit': '',
  'db.lock_waits': '',
  // A part of `db.lock_waits`. Without it, that series may miss kinds of locks, and so cannot rule them out.
  'db.table_lock_waits': '',

  'server.rate': '/s',
  'server.time': 'ms',
  'server.active': '',
  'server.connections': '',
  'server.refused': '/s',

  'queue.length': '',
  'downstream.time': 'ms',
} as const

export type Signal = keyof typeof SIGNALS
