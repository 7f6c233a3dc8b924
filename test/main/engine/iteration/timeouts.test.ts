import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import { timeoutsOf } from '../../../../src/main/engine/transport/common/failure.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { get, runScript } from '../../../support/script-run.ts'

const server = createServer((request, response) => request.url === '/ok' && response.end())
const at = (path: string): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`
beforeAll(async () => void (await once(server.listen(0, '127.0.0.1'), 'listening')))
afterAll(() => server.close().closeAllConnections())

it.each(['lookup', 'connection', 'freeConnection'] as const)(
  'a timeout before sending (%s) has a response time, but no service time',
  (phase) => {
    const recorder = new Recorder({ checks: new Checks([]), method: 'GET', url: '', warmupMs: 0 })
    const { kind, message } = timeoutsOf(2000)[phase]
    recorder.failed(100, 0, 2100, kind, message, 0)
    const { response, service } = recorder.drain().tally
    expect([response, service].map((times) => Histogram.decode(times).max)).toEqual([2_000_000, null])
  },
)

it('a timeout counts in the times of its step and transaction, and its iteration is not handled', async () => {
  const { aggregate } = await runFlow(
    {
      load: { rate: 4, duration: '1s' },
      transport: { timeout: '100ms' },
      steps: [{ name: 'pay', request: { url: at('/never') } }],
      flow: [{ transaction: 'checkout', do: ['pay'] }],
    },
    { threads: 2 },
  )
  expect(aggregate.steps().map(({ responseTime }) => (responseTime.min ?? 0) >= 100)).toEqual([true, true])
  expect([aggregate.time('response').count, aggregate.unanswered, aggregate.rates().achievedRate]).toEqual([4, 4, 0])
})

it('timeouts of a script are not handled, but count in the rates of k6', async () => {
  const { aggregate } = await runScript(
    { rate: 4, duration: '1s' },
    async (host) => void (await host.send(get(at('/never'), { timeoutMs: 100 }))),
    { thresholds: ['http_reqs:rate>0', 'iterations:rate>0', 'rate>=95%'] },
  )
  expect(aggregate.thresholds().map(({ ok }) => ok)).toEqual([true, true, false])
})

it('the rate of requests leaves out the time in which the last iterations finish', async () => {
  const request = { url: at('/ok') }
  const { aggregate } = await runFlow({
    load: { rate: 4, duration: '1s' },
    steps: [
      { name: 'first', request, thinkTime: '1s' },
      { name: 'second', request },
    ],
    thresholds: ['requests>=7/s'],
  })
  const { requestRate, achievedRate } = aggregate.rates()
  expect(requestRate).toBeCloseTo(2 * achievedRate, 0)
  expect(aggregate.thresholds()[0]!.value).toBeCloseTo(requestRate, 1)
})
