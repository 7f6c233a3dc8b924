import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { RunFigures } from '../../../../src/shared/results/counting/figures/run-figures.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { get, runScript } from '../../../support/script-run.ts'

const server = createServer((request, response) => response.writeHead(Number(request.url!.slice(1))).end())
const at = (status: number): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${status}`
beforeAll(async () => void (await once(server.listen(0, '127.0.0.1'), 'listening')))
afterAll(() => server.close().closeAllConnections())

/** One visit begins in the warm-up and orders after it. Another one follows. */
const load = { rate: 2, warmup: '500ms', duration: '500ms' }

const task = (home: number, order: number) => ({
  load,
  steps: [
    { name: 'home', request: { url: at(home) }, thinkTime: '500ms', onFailure: 'fail-at-end' },
    { name: 'order', request: { url: at(order) } },
  ],
  flow: [{ transaction: 'visit', do: ['home', 'order'] }],
  thresholds: ['errors<1%'],
})

const ways: Record<string, (home: number, order: number) => Promise<{ aggregate: RunFigures }>> = {
  steps: (home, order) => runFlow(task(home, order), { threads: 2 }),
  script: (home, order) =>
    runScript(
      load,
      async (host) => {
        host.enter('visit')
        await host.send(get(at(home), { name: 'home' }))
        await host.pause(500)
        await host.send(get(at(order), { name: 'order' }))
        host.leave()
      },
      { thresholds: ['errors<1%'] },
    ),
}

const countsOf = (run: RunFigures) =>
  Object.fromEntries(run.steps().map(({ name, requests, failed }) => [name, [requests, failed]]))

describe.each(Object.entries(ways))('a visit of the warm-up (%s)', (_, run) => {
  it('counts with its later requests, and fails with them', async () => {
    const { aggregate } = await run(200, 500)
    expect(countsOf(aggregate)).toEqual({ home: [1, 0], order: [2, 2], visit: [2, 2] })
    expect(aggregate.ledger()).toMatchObject({ planned: 2, started: 2, completed: 2, failed: 2, lost: 0 })
    expect([aggregate.sent().requests, aggregate.statusCodes()]).toEqual([3, { 200: 1, 500: 2 }])
  })

  it('does not fail with its earlier requests', async () => {
    const { aggregate } = await run(500, 200)
    expect(countsOf(aggregate)).toEqual({ home: [1, 1], order: [2, 0], visit: [2, 1] })
    expect(aggregate.thresholds()).toMatchObject([{ value: 50, ok: false }])
  })
})
