import { createServer } from 'node:http'
import { describe, expect, it } from 'vitest'
import { MAX_NAMES } from '../../../../src/shared/results/counting/totals/found-names.ts'
import { closing, portOf } from '../../../support/closing.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { get, runScript } from '../../../support/script-run.ts'

/** Starts a server that answers every fourth request to `/limited` with 200, and the others with 429. */
async function startServer(): Promise<string> {
  let n = 0
  const server = createServer(({ url }, response) =>
    response.writeHead(url === '/limited' && n++ % 4 > 0 ? 429 : 200).end(),
  )
  return `http://127.0.0.1:${await portOf(closing(server))}`
}

const load = { rate: 100, requests: 8 }

describe('response times are recorded by status', () => {
  it('for single requests on several threads', async () => {
    const { aggregate } = await runFlow({ load, request: { url: `${await startServer()}/limited` } }, { threads: 2 })
    const byStatus = aggregate.sums.total.times.response.byStatus()
    expect(Object.fromEntries(byStatus.map(([status, { count }]) => [status, count]))).toEqual({ 200: 2, 429: 6 })
  })

  it('for each step', async () => {
    const url = await startServer()
    const steps = ['home', 'limited'].map((name) => ({ name, request: { url: `${url}/${name}` } }))
    const thresholds = ['limited: requests{status:4xx}<1%', 'requests{status:4xx}<1%']
    const { aggregate } = await runFlow({ load, steps, thresholds }, { threads: 2 })
    expect(aggregate.steps().map(({ statusCodes }) => statusCodes)).toEqual([{ 200: 8 }, { 200: 2, 429: 6 }])
    expect(aggregate.thresholds().map(({ value }) => value)).toEqual([75, 37.5])
  })

  it('for the requests of a script', async () => {
    const url = await startServer()
    const { aggregate } = await runScript(load, async (host) => void (await host.send(get(`${url}/limited`))))
    expect(aggregate.steps()).toMatchObject([{ statusCodes: { 200: 2, 429: 6 } }])
  })
})

it('measures the request and the metric that thresholds name, however many names came before', async () => {
  const url = await startServer()
  const { aggregate } = await runScript(
    { connections: 1, requests: 1 },
    async (host) => {
      for (let i = 0; i <= MAX_NAMES + 5; i++) {
        const isLast = i === MAX_NAMES + 5
        await host.send(get(url, { name: isLast ? 'checkout' : `page ${i}` }))
        host.record({ name: isLast ? 'refused' : `m${i}`, type: 'counter', isTime: false }, 1, null)
      }
    },
    { thresholds: ['checkout: requests<1', 'refused: count<1'] },
  )
  expect(aggregate.thresholds()).toMatchObject([
    { value: 1, ok: false },
    { value: 1, ok: false },
  ])
  expect(aggregate.steps().slice(1000)).toMatchObject([{ name: 'other requests', requests: 5 }, { name: 'checkout' }])
})
