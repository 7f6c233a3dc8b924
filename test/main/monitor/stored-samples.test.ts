import { expect, test } from 'vitest'
import type { PrometheusApi } from '../../../src/main/monitor/prometheus-api.ts'
import { StoredSamples } from '../../../src/main/monitor/stored-samples.ts'

/** Returns a function that reads, at a time of the server, a series that has samples at `times`. All in seconds. */
function readerOf(times: number[]): (now: number) => Promise<{ at: number | undefined; range: number }> {
  const server = { now: 0, range: 0 }
  const query: PrometheusApi['query'] = async (promql) => {
    const metric = { __name__: 'a' }
    if (!promql.endsWith(']')) return [{ metric, value: [server.now, '1'] }]
    server.range = Number(/\[(\d+)s\]$/.exec(promql)?.[1])
    const inRange = times.filter((time) => time <= server.now && time > server.now - server.range)
    return inRange.length === 0 ? [] : [{ metric, values: inRange.map((time) => [time, '1']) }]
  }
  const stored = new StoredSamples({ query, names: async () => null }, ['a'])
  return async (now) => {
    server.now = now
    const at = (await stored.read(new AbortController().signal)).latest.samples.get('a')?.[0]?.at
    return { at: at && at / 1000, range: server.range }
  }
}

test('a series that is scraped once a minute has no gaps between its samples', async () => {
  const read = readerOf([0, 60, 120, 180, 240])
  for (let now = 61; now < 300; now += 5) expect((await read(now)).at).toBe(now - (now % 60))
})

test('asks only for the samples since the previous read', async () => {
  const read = readerOf(Array.from({ length: 300 }, (_, second) => second))
  await read(200)
  expect(await read(205)).toEqual({ at: 205, range: 7 })
})

test('a series that ends without being marked as stale is a gap until it goes on', async () => {
  const read = readerOf([10, 20, 200])
  const times = []
  for (const now of [25, 55, 60, 190, 205]) times.push((await read(now)).at)
  expect(times).toEqual([20, 20, undefined, undefined, 200])
})
