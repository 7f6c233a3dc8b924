import { metric, processMetrics, Timer } from './metrics.ts'
import { Pool } from './pool.ts'
import type { ShopReply } from './shop.ts'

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
