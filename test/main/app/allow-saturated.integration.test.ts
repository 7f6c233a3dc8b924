import { createServer } from 'node:http'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { execute } from '../../../src/main/kit/run.ts'
import { RunFigures } from '../../../src/shared/results/counting/figures/run-figures.ts'
import { entries } from '../../support/entries.ts'
import { startRedis } from '../../support/redis.ts'
import { waitForSlowRedis } from '../../support/redis-time.ts'

waitForSlowRedis()

const server = createServer((_, response) => response.end())
let redis
beforeAll(async () => {
  redis = await startRedis()
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  vi.spyOn(RunFigures.prototype, 'heldBack').mockReturnValue({ unsent: 2, saturated: 0 })
})
afterAll(async () => {
  vi.restoreAllMocks()
  server.close()
  await redis.stop()
})

const load = { connections: 1, requests: 2 }

test.each([
  ['task', { load }],
  ['scenarios', { scenarios: { a: { load }, b: { load } } }],
])(
  'in a cluster, allowSaturated applies to its own run and not to those of the same master: %s',
  async (name, fields) => {
    const request = { url: `http://127.0.0.1:${server.address().port}/` }
    const stop = new AbortController()
    const run = (task, options) =>
      execute({ name, request, ...task }, { redis: redis.url, namespace: name, ...options }, stop.signal, entries)
    const leading = Promise.withResolvers()
    const master = run({ load: { rate: 1, duration: '3m' } }, { allowSaturated: true, onSecond: leading.resolve })
    await leading.promise
    const results = await Promise.all([true, false].map((allowSaturated) => run(fields, { allowSaturated }))).finally(
      () => stop.abort(),
    )
    await master
    expect(results.map(({ verdict }) => verdict)).toEqual(['no-thresholds', 'not-trustworthy'])
  },
)
