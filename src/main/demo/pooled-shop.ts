import type { ShopReply } from './shop-reply.ts'

export const POOLED_SHOP_PATH = '/bottleneck/'

/** Ten connections that are held for 100 ms each allow 100 checkouts per second. */
const POOL_SIZE = 10
const QUERY_MS = 100
const POOL_TIMEOUT_MS = 5000
const CACHE_MS = 5

interface TimedReply extends ShopReply {
  /** For `Server-Timing`, ms. */
  timings: Record<string, number>
}

/** A shop whose checkout needs a connection from a small pool. Timers stand for its cache and its database. */
export class PooledShop {
  readonly #pool = new Pool(POOL_SIZE, POOL_TIMEOUT_MS)
  readonly #requests = new Timer()
  readonly #waits = new Timer()
  readonly #queries = new Timer()

  /** @param route the method and the path. */
  async reply(route: string): Promise<ShopReply & { serverTiming: string }> {
    const start = performance.now()
    const { timings, ...reply } = await this.#handle(route)
    const all = Object.entries({ ...timings, total: this.#requests.since(start) })
    return { ...reply, serverTiming: all.map(([name, ms]) => `${name};dur=${ms.toFixed(1)}`).join(', ') }
  }

  /** The names are those of Micrometer and HikariCP, so that a monitor needs no set-up. */
  metrics(): string {
    const pool = '{pool="database"}'
    return [
      processMetrics(),
      metric('http_server_requests_seconds', this.#requests),
      metric('hikaricp_connections_max', this.#pool.size, pool),
      metric('hikaricp_connections_active', this.#pool.used, pool),
      metric('hikaricp_connections_pending', this.#pool.waiting, pool),
      metric('hikaricp_connections_acquire_seconds', this.#waits, pool),
      metric('hikaricp_connections_usage_seconds', this.#queries, pool),
    ].join('')
  }

  async #handle(route: string): Promise<TimedReply> {
    switch (route) {
      case 'GET /bottleneck/products':
        return cached({ products: [{ id: 1, name: 'tea', price: 4.5 }] })
      case 'GET /bottleneck/cart':
        return cached({ items: [{ product: 1, quantity: 2 }] })
      case 'POST /bottleneck/checkout':
        return this.#checkOut()
      default:
        return { status: 404, body: { error: 'This shop has GET products, GET cart and POST checkout.' }, timings: {} }
    }
  }

  async #checkOut(): Promise<TimedReply> {
    const arrived = performance.now()
    const acquired = await this.#pool.acquire()
    const pool = this.#waits.since(arrived)
    if (!acquired) return { status: 503, body: { error: 'No connection became free.' }, timings: { pool } }
    const start = performance.now()
    await waitAbout(QUERY_MS)
    this.#pool.release()
    const db = this.#queries.since(start)
    return { status: 200, body: { order: this.#queries.count }, timings: { pool, db } }
  }
}

async function cached(body: object): Promise<TimedReply> {
  const start = performance.now()
  await waitAbout(CACHE_MS)
  return { status: 200, body, timings: { cache: performance.now() - start } }
}

function waitAbout(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms * (0.8 + 0.4 * Math.random())))
}

/** A connection pool: at most `size` holders at a time. The others wait in order, for at most `timeoutMs`. */
class Pool {
  readonly size: number
  readonly #timeoutMs: number
  readonly #queue = new Set<(acquired: boolean) => void>()
  #used = 0

  constructor(size: number, timeoutMs: number) {
    this.size = size
    this.#timeoutMs = timeoutMs
  }

  get used(): number {
    return this.#used
  }

  get waiting(): number {
    return this.#queue.size
  }

  /** Resolves with false if no connection became free in time. */
  async acquire(): Promise<boolean> {
    if (this.#used < this.size) {
      this.#used++
      return true
    }
    return new Promise((resolve) => {
      const settle = (acquired: boolean): void => {
        clearTimeout(timer)
        this.#queue.delete(settle)
        resolve(acquired)
      }
      const timer = setTimeout(settle, this.#timeoutMs, false)
      this.#queue.add(settle)
    })
  }

  release(): void {
    const [next] = this.#queue
    if (next === undefined) this.#used--
    else next(true)
  }
}

/** Adds up durations, like a Prometheus summary without quantiles. */
class Timer {
  count = 0
  seconds = 0

  /** Records the time since `start`, and returns it in ms. */
  since(start: number): number {
    const ms = performance.now() - start
    this.count++
    this.seconds += ms / 1000
    return ms
  }
}

/** One metric in the text format of Prometheus. */
function metric(name: string, value: number | Timer, labels = ''): string {
  return typeof value === 'number'
    ? `# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}\n${name}${labels} ${value}\n`
    : `# TYPE ${name} summary\n${name}_count${labels} ${value.count}\n${name}_sum${labels} ${value.seconds}\n`
}

function processMetrics(): string {
  const { user, system } = process.cpuUsage()
  const { rss, heapUsed } = process.memoryUsage()
  return [
    metric('process_cpu_seconds_total', (user + system) / 1e6),
    metric('process_resident_memory_bytes', rss),
    metric('nodejs_heap_size_used_bytes', heapUsed),
  ].join('')
}
