import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { msg } from '../../src/shared/messages/en/engine.ts'
import type { GrpcCall } from '../../src/main/engine/transport/common/compiled-request.ts'
import { createGrpcLane } from '../../src/main/engine/transport/grpc-lane.ts'
import { HpackDecoder } from '../../src/main/engine/transport/http2/hpack.ts'
import { END_STREAM, DATA, HEADERS } from '../../src/main/engine/transport/http2/http2-frames.ts'
import { LaneFailure } from '../../src/main/engine/transport/common/failure.ts'
import { readProto } from '../../src/main/proto/read-proto.ts'
import { SHOP_PROTO } from '../support/grpc-server.ts'
import { GOOD, GRPC_RESPONSES, content, message } from './grpc-responses.ts'
import type { GrpcResponseCase } from './grpc-responses.ts'
import { Http2Peer } from './http2-peer.ts'
import { LaneDriver } from './lane-driver.ts'
import type { Outcome } from './lane-driver.ts'

/** Tests the gRPC lane against faulty servers. The lane does not interpret messages, so these are plain texts. */

const MAX_CUTS = 60
const peer = new Http2Peer()
const read = await readProto(SHOP_PROTO)
beforeAll(() => peer.listen())
afterAll(() => peer.close())

function drive(streams = false, show: GrpcCall['show'] = (bytes) => bytes, limits = {}): LaneDriver {
  const request = { method: 'POST', descriptor: read.ok ? read.descriptor : '', message: '{"sku":"a"}' }
  return new LaneDriver(
    (compiled, options, sink) => createGrpcLane({ ...compiled, grpc: { streams, show } }, options, sink),
    { url: `grpc://127.0.0.1:${peer.port}/shop.v1.Cart/Add`, request },
    limits,
  )
}

async function exchange(driver: LaneDriver): Promise<Outcome> {
  const outcome = await driver.send()
  await peer.settled()
  return outcome
}

async function expectRecovery(driver: LaneDriver): Promise<void> {
  peer.behave(GOOD)
  expect(await exchange(driver)).toMatchObject({ result: 200, body: 'good', grpc: { code: 0, messages: 1, bytes: 4 } })
  expect(driver.imbalance).toBe(0)
  expect(driver.lane.inFlight + driver.lane.queued).toBe(0)
}

function expectOutcome(outcome: Outcome, { expected, errorText, grpc, body, messages }: GrpcResponseCase): void {
  expect(outcome.result, outcome.message).toBe(expected)
  expect(outcome.message).toContain(errorText ?? '')
  if (grpc !== undefined) expect(outcome.grpc?.text).toBe(grpc)
  if (body !== undefined) expect(outcome.body).toBe(body)
  if (messages !== undefined) expect(outcome.grpc?.messages).toBe(messages)
}

describe.each(GRPC_RESPONSES)('gRPC lane given $name', (response) => {
  it(`ends with ${response.grpc ?? response.expected}, and recovers`, async () => {
    const driver = drive(response.streams)
    peer.behave(response.script, response.afterwards ?? null)
    expectOutcome(await exchange(driver), response)
    await expectRecovery(driver)
  })

  it('has the same outcome when it arrives in two parts, split at any byte', async () => {
    const driver = drive(response.streams)
    const { length } = response.script(1)
    const step = Math.max(1, Math.floor(length / MAX_CUTS))
    for (let at = 1; at < length; at += step) {
      peer.behave(response.script, response.afterwards ?? null, { mode: 'split', at })
      expectOutcome(await exchange(driver), response)
    }
    await expectRecovery(driver)
  })
})

describe('gRPC lane', () => {
  it('sends the message with its prefix and the required headers', async () => {
    const driver = drive()
    peer.frames.length = 0
    peer.behave(GOOD)
    await exchange(driver)
    const [sent] = peer.frames.filter(({ type }) => type === DATA)
    expect(sent).toMatchObject({ flags: END_STREAM, payload: Buffer.from([0, 0, 0, 0, 3, 0x0a, 1, 0x61]) })
    const block = peer.frames.find(({ type }) => type === HEADERS)!.payload
    const fields: string[] = []
    new HpackDecoder().decode(block, 0, block.length, (name, value) => fields.push(`${name}: ${value}`))
    expect(fields).toEqual([
      ':method: POST',
      ':scheme: http',
      `:authority: 127.0.0.1:${peer.port}`,
      ':path: /shop.v1.Cart/Add',
      'te: trailers',
      'grpc-timeout: 5000m',
      'content-type: application/grpc',
      'grpc-accept-encoding: identity',
      'user-agent: stampede',
    ])
  })

  it('appends trailers to the headers', async () => {
    const driver = drive()
    peer.behave(GOOD)
    expect((await exchange(driver)).head).toMatch(
      /^HTTP\/2 200\r\ncontent-type: application\/grpc\r\ngrpc-status: 0\r\n$/,
    )
  })

  it('reports a message that cannot be decoded', async () => {
    const driver = drive(false, () => {
      throw new LaneFailure(
        'protocol',
        msg('grpc.responseInvalid', { type: 'shop.v1.Receipt', reason: 'it ends in the middle of a field' }),
      )
    })
    peer.behave(GOOD)
    expect(await exchange(driver)).toMatchObject({
      result: 'protocol',
      message: expect.stringContaining('not a valid shop.v1.Receipt'),
      text: { key: 'grpc.responseInvalid' },
    })
    expect(driver.imbalance).toBe(0)
  })

  it('reports the time of each message of a stream', async () => {
    const driver = drive(true)
    peer.behave(content(message('good'), [...message('two'), ...message('three')]))
    const outcome = await exchange(driver)
    expect(outcome).toMatchObject({ result: 200, body: 'three', grpc: { messages: 3, bytes: 12 } })
    expect(driver.pieces.map(({ first }) => first)).toEqual([true, false, false])
    expect(outcome.headAt - outcome.sentAt).toBeCloseTo(driver.pieces[0]!.ms, 6)
  })

  it('counts the wait for a message that a timeout ends', async () => {
    const driver = drive(true, undefined, { timeoutMs: 80 })
    peer.behave(() => [])
    expect(await driver.send()).toMatchObject({ result: 'timeout' })
    expect(driver.stream.firstChunk.count).toBe(1)
  })
})
