import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { GOOD, HEAD_ONLY, HTTP2_RESPONSES } from './http2-responses.ts'
import type { Http2ResponseCase } from './http2-responses.ts'
import { Http2Peer } from './http2-peer.ts'
import { LaneDriver } from './lane-driver.ts'
import type { Outcome } from './lane-driver.ts'

/** Errors that a truncated response may cause. */
const CUT_SHORT = ['eof', 'protocol', 'reset']
/** Maximum number of places at which a long response is cut. */
const MAX_CUTS = 120

const peer = new Http2Peer()
beforeAll(() => peer.listen())
afterAll(() => peer.close())

function drive({ request }: Http2ResponseCase): LaneDriver {
  return new LaneDriver('http2', {
    url: `http://127.0.0.1:${peer.port}/`,
    transport: { protocol: 'http2' },
    ...(request === undefined ? {} : { request }),
  })
}

/** Sends one request, and waits until client and server have nothing left to read or write. */
async function exchange(driver: LaneDriver): Promise<Outcome> {
  const outcome = await driver.send()
  await peer.settled()
  return outcome
}

async function expectRecovery(driver: LaneDriver, { request }: Http2ResponseCase): Promise<void> {
  const head = request?.method === 'HEAD'
  peer.behave(head ? HEAD_ONLY : GOOD)
  expect(await exchange(driver)).toMatchObject({ result: 200, body: head ? '' : 'good' })
  expect(driver.imbalance).toBe(0)
  expect(driver.lane.inFlight + driver.lane.queued).toBe(0)
}

function cutsOf(length: number): number[] {
  const step = Math.max(1, Math.floor(length / MAX_CUTS))
  return Array.from({ length: Math.ceil((length - 1) / step) }, (_, i) => 1 + i * step)
}

describe.each(HTTP2_RESPONSES)('http2 lane given $name', (response) => {
  const { script, expected, errorText, body, head, afterwards } = response
  const length = script(1).length

  it(`ends with ${expected}`, async () => {
    const driver = drive(response)
    peer.behave(script, afterwards ?? null)
    const outcome = await exchange(driver)
    expect(outcome.result, outcome.message).toBe(expected)
    expect(outcome.message).toContain(errorText ?? '')
    if (body !== undefined) expect(outcome.body).toBe(body)
    if (head !== undefined) expect(outcome.head).toBe(head)
    await expectRecovery(driver, response)
  })

  it('has the same outcome when it arrives in two parts, split at any byte', async () => {
    const driver = drive(response)
    for (const at of cutsOf(length)) {
      peer.behave(script, afterwards ?? null, { mode: 'split', at })
      const outcome = await exchange(driver)
      expect(outcome.result, `cut at ${at}: ${outcome.message}`).toBe(expected)
    }
    await expectRecovery(driver, response)
  })

  it('fails without hanging when the connection closes after any byte', async () => {
    const driver = drive(response)
    for (const at of [0, ...cutsOf(length)]) {
      peer.behave(script, null, { mode: 'truncate', at })
      const outcome = await exchange(driver)
      const allowed = at < (response.completeAt ?? length) ? CUT_SHORT : [...CUT_SHORT, expected]
      expect(allowed, `cut at ${at}: ${outcome.message}`).toContain(outcome.result)
    }
    await expectRecovery(driver, response)
  })
})
