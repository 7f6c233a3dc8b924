import { createServer } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { until } from '../../../support/until.ts'

/**
 * A server that counts concurrent requests, and answers after a delay.
 * @param batches sizes of successive batches: requests are held until their batch is full. Default: no batches.
 */
async function page({ http2 = false, delayMs = 40, batches = [] as number[] } = {}) {
  const seen = { most: 0, open: 0, requests: 0, cookies: new Set<string>(), paths: [] as string[] }
  let batch = 0
  const held: (() => void)[] = []
  const onRequest = (
    { url = '', headers }: { url?: string | undefined; headers: NodeJS.Dict<string | string[]> },
    response: { statusCode: number; setHeader(name: string, value: string): unknown; end(text: string): unknown },
  ): void => {
    seen.requests++
    seen.most = Math.max(seen.most, ++seen.open)
    seen.paths.push(url)
    if (url.startsWith('/css')) seen.cookies.add(String(headers['cookie']))
    held.push(() => {
      seen.open--
      response.statusCode = url.includes('missing') ? 404 : 200
      if (url.startsWith('/page')) response.setHeader('set-cookie', 'sid=1')
      response.end(`{"from":"${url}"}`)
    })
    if (held.length < (batches[batch % batches.length] ?? 1)) return
    batch++
    const ready = held.splice(0)
    setTimeout(() => ready.forEach((answer) => answer()), delayMs).unref()
  }
  const server = http2 ? createHttp2Server(onRequest) : createServer(onRequest)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const steps = (...names: string[]): { name: string; request: { url: string } }[] =>
    names.map((name) => ({ name, request: { url: `${url}/${name}?n={{seq}}` } }))
  return { seen, steps }
}

const PARTS = Array.from({ length: 9 }, (_, i) => `part${i}`)

describe('parallel steps', () => {
  it('get a connection each, however few iterations may be in progress', async () => {
    const { steps } = await page({ batches: [3] })
    const { aggregate } = await runFlow({
      load: { rate: 10, requests: 1, maxInFlight: 1 },
      steps: steps('a', 'b', 'c'),
      flow: [{ parallel: ['a', 'b', 'c'] }],
      transport: { timeout: '20s' },
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 1, failed: 0 })
  })

  it.each([
    ['a target rate', { rate: 20, duration: '500ms' }],
    ['virtual users', { connections: 2, requests: 10 }],
  ])('are sent together and timed separately; the iteration waits for all of them, with %s', async (_, load) => {
    const { seen, steps } = await page()
    const all = steps('page', 'css', 'logo', 'last')
    const { aggregate } = await runFlow({
      load,
      steps: all.map((step) => (step.name === 'last' ? step : { ...step, extract: { [step.name]: '$.from' } })),
      flow: ['page', { parallel: ['css', 'logo'] }, { if: 'step.logo exists', do: ['last'] }],
    })
    expect(aggregate.errors()).toEqual([])
    expect(aggregate.ledger()).toMatchObject({ started: 10, completed: 10, failed: 0 })
    expect(aggregate.sent().requests).toBe(40)
    expect(aggregate.steps().map(({ requests }) => requests)).toEqual([10, 10, 10, 10])
    expect(aggregate.time('response').count).toBe(40)
    expect(seen.cookies).toEqual(new Set(['sid=1']))
    // One after the other, the four requests take at least 160 ms.
    const [iterations] = aggregate.metrics()
    expect(iterations).toMatchObject({ name: 'iteration_duration', count: 10 })
    expect(iterations).toHaveProperty(
      'min',
      expect.toSatisfy((ms) => ms >= 115),
    )
    const order = seen.paths.filter((path) => path.endsWith('n=1')).map((path) => path.split(/[/?]/)[1])
    expect([order[0], order[3]]).toEqual(['page', 'last'])
  })

  it.each([
    ['HTTP/1.1', false, [6, 3]],
    ['HTTP/2', true, [9]],
  ])('use as many connections or streams as a browser over %s', async (_, http2, batches) => {
    const { seen, steps } = await page({ http2, batches })
    const { aggregate, samples } = await runFlow({
      load: { connections: 1, requests: 3 },
      transport: { protocol: http2 ? 'http2' : 'http1' },
      steps: steps(...PARTS),
      flow: [{ parallel: PARTS }],
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 3, failed: 0 })
    expect(seen).toMatchObject({ requests: 27, most: batches[0] })
    expect(Math.max(...samples.map(({ connections }) => connections))).toBeLessThanOrEqual(6)
  })

  it('are all executed when one of them fails, which then ends the iteration', async () => {
    const { seen, steps } = await page({ delayMs: 0 })
    const { aggregate } = await runFlow({
      load: { connections: 1, requests: 5 },
      steps: steps('missing', 'css', 'last'),
      flow: [{ parallel: ['missing', 'css'] }, 'last'],
    })
    expect(aggregate.ledger()).toMatchObject({ started: 5, completed: 5, failed: 5 })
    expect(aggregate.errors()).toMatchObject([{ message: 'missing: 404 Not Found', count: 5 }])
    expect(seen.requests).toBe(10)
  })

  it('add the time of the slowest step to a transaction, not the sum', async () => {
    const { steps } = await page({ delayMs: 100 })
    const { aggregate } = await runFlow({
      load: { connections: 1, requests: 3 },
      steps: steps(...PARTS.slice(0, 5)),
      flow: [{ transaction: 'page', do: [{ parallel: PARTS.slice(0, 5) }] }],
    })
    const transaction = aggregate.steps().at(-1)!
    const sum = aggregate.steps().reduce((all, { responseTime }) => all + responseTime.mean!, 0)
    expect(transaction).toMatchObject({ name: 'page', requests: 3, failed: 0 })
    expect(transaction.responseTime.min).toBeGreaterThanOrEqual(99)
    expect(transaction.responseTime.mean).toBeLessThan(sum - transaction.responseTime.mean!)
  })

  it('are cancelled with their iteration, which is counted once', async () => {
    const { seen, steps } = await page({ delayMs: 60_000 })
    const after = () =>
      until('all iterations', async () => new Set(seen.paths.map((path) => path.split('?')[1])).size === 10)
    const { aggregate } = await runFlow(
      { load: { rate: 10, duration: '1s' }, steps: steps(...PARTS), flow: [{ parallel: PARTS }] },
      { stop: { atMs: 1000, graceMs: 100, after } },
    )
    expect(aggregate.ledger()).toMatchObject({ planned: 10, started: 10, completed: 0, cancelled: 10 })
  })

  it('are shown by "Try once"', async () => {
    const { steps } = await page()
    const result = await tryOnce(
      requireTaskSpec({
        load: { rate: 1, duration: '1s' },
        steps: steps('page', 'css', 'logo'),
        flow: ['page', { parallel: ['css', 'logo'] }],
      }),
    )
    expect(result.ok).toBe(true)
    expect(result.steps!.map(({ name }) => name).toSorted()).toEqual(['css', 'logo', 'page'])
  })
})
