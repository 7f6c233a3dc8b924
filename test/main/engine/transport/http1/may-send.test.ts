import http from 'node:http'
import { describe, it, expect } from 'vitest'
import type { LaneOptions } from '../../../../../src/main/engine/transport/common/lane.ts'
import { createHttp1Lane } from '../../../../../src/main/engine/transport/http1/http1-lane.ts'
import { LaneDriver, until } from '../../../../conformance/lane-driver.ts'
import { portOf, closing } from '../../../../support/closing.ts'

/** Starts a server that keeps its responses open until the test ends them. */
async function holding(): Promise<{ url: string; held: http.ServerResponse[] }> {
  const held: http.ServerResponse[] = []
  const server = http.createServer((_request, response) => held.push(response))
  const port = await portOf(server)
  closing({ close: () => (server.closeAllConnections(), server.close()) })
  return { url: `http://127.0.0.1:${port}/`, held }
}

describe('requests that wait in a lane', () => {
  it('are dropped when sending is no longer allowed, while sent ones are completed', async () => {
    const { url, held } = await holding()
    const state = { open: true }
    const driver = new LaneDriver('http1', { url }, { maxConnections: 1, maySend: () => state.open })
    const outcomes = [driver.send(), driver.send(), driver.send()]
    await until(() => held.length === 1)
    state.open = false
    held[0]!.end('late')
    expect((await Promise.all(outcomes)).map(({ result }) => result)).toEqual([200, 'dropped', 'dropped'])
    expect([held.length, driver.lane.queued, driver.imbalance]).toEqual([1, 0, 0])
    state.open = true
    const next = driver.send()
    await until(() => held.length === 2)
    held[1]!.end()
    expect((await next).result).toBe(200)
  })

  it('use more connections when the limit is raised', async () => {
    const { url, held } = await holding()
    let bounds: LaneOptions | null = null
    const driver = new LaneDriver(
      (request, options, sink) => {
        bounds = options
        return createHttp1Lane(request, options, sink)
      },
      { url },
      { maxConnections: 1 },
    )
    const outcomes = [driver.send(), driver.send(), driver.send()]
    await until(() => held.length === 1)
    expect(driver.lane.queued).toBe(2)
    Object.assign(bounds!, { maxConnections: 3 })
    await until(() => held.length === 3)
    for (const response of held) response.end()
    expect((await Promise.all(outcomes)).map(({ result }) => result)).toEqual([200, 200, 200])
  })
})
