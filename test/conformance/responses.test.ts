import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { RESPONSES, GOOD } from './responses.ts'
import { FaultyServer, bytesOf } from './faulty-server.ts'
import { LaneDriver } from './lane-driver.ts'
import type { Outcome } from './lane-driver.ts'

/** Errors that a truncated response may cause. */
const CUT_SHORT = ['eof', 'protocol', 'reset']

const server = new FaultyServer()

/** Sends one request, and waits until client and server have nothing left to read or write. */
async function exchange(driver: LaneDriver): Promise<Outcome> {
  const outcome = await driver.send()
  await server.settled()
  return outcome
}

async function expectRecovery(driver: LaneDriver, head: boolean): Promise<void> {
  server.behave(GOOD)
  const outcome = await exchange(driver)
  expect(outcome).toMatchObject({ result: 200, body: head ? '' : 'good' })
  expect(driver.imbalance).toBe(0)
  expect(driver.lane.inFlight + driver.lane.queued).toBe(0)
}

beforeAll(() => server.listen())
afterAll(() => server.close())

describe.each(RESPONSES)('HTTP/1.1 lane given $name', (response) => {
  const { expected, body } = response
  const length = bytesOf(response.steps).length

  function drive(): LaneDriver {
    return new LaneDriver('http1', {
      url: `http://127.0.0.1:${server.port}/`,
      ...(response.request === undefined ? {} : { request: response.request }),
    })
  }

  it(`ends with ${expected}`, async () => {
    const driver = drive()
    server.behave(response.steps)
    const outcome = await exchange(driver)
    expect(outcome.result, outcome.message).toBe(expected)
    if (body !== undefined && typeof outcome.result === 'number') expect(outcome.body).toBe(body)
    await expectRecovery(driver, response.request?.method === 'HEAD')
  })

  it('has the same outcome when it arrives in two parts, split at many places', async () => {
    const driver = drive()
    for (let at = 1; at < length; at++) {
      server.behave(response.steps, { mode: 'split', at })
      const outcome = await exchange(driver)
      expect(outcome.result, `cut at ${at}: ${outcome.message}`).toBe(expected)
    }
    await expectRecovery(driver, response.request?.method === 'HEAD')
  })

  it('fails without hanging when the connection closes within it', async () => {
    const driver = drive()
    const completeAt = response.completeAt ?? length
    for (let at = 0; at < length; at++) {
      server.behave(response.steps, { mode: 'truncate', at })
      const outcome = await exchange(driver)
      const allowed = at < completeAt ? CUT_SHORT : [...CUT_SHORT, expected]
      expect(allowed, `cut at ${at}: ${outcome.message}`).toContain(outcome.result)
    }
    await expectRecovery(driver, response.request?.method === 'HEAD')
  })
})
