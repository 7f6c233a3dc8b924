import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { PooledShop } from '../../../src/main/demo/pooled-shop.ts'

beforeEach(() => {
  vi.useFakeTimers()
  vi.spyOn(Math, 'random').mockReturnValue(0.5)
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

const checkouts = (shop: PooledShop, length: number) =>
  Promise.all(Array.from({ length }, () => shop.reply('POST /bottleneck/checkout')))

test('checkouts beyond the pool wait in order, while queries and other pages stay fast', async () => {
  const shop = new PooledShop()
  const [replies, cart] = [checkouts(shop, 25), shop.reply('GET /bottleneck/cart')]
  expect(shop.metrics()).toContain('hikaricp_connections_active{pool="database"} 10\n')
  expect(shop.metrics()).toContain('hikaricp_connections_pending{pool="database"} 15\n')
  await vi.advanceTimersByTimeAsync(300)
  expect((await replies).at(-1)?.serverTiming).toBe('pool;dur=200.0, db;dur=100.0, total;dur=300.0')
  expect((await cart).serverTiming).toBe('cache;dur=5.0, total;dur=5.0')
  expect(shop.metrics()).toContain('hikaricp_connections_usage_seconds_count{pool="database"} 25\n')
})

test('a checkout that gets no connection in time is refused, and none is lost', async () => {
  const shop = new PooledShop()
  const replies = checkouts(shop, 600)
  await vi.advanceTimersByTimeAsync(6000)
  expect((await replies).at(-1)?.status).toBe(503)
  expect(shop.metrics()).toMatch(/_active\{.*\} 0\n.*\n.*_pending\{.*\} 0\n/)
})
