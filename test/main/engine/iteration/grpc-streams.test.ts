import { describe, expect, it } from 'vitest'
import { compileRequest } from '../../../../src/main/engine/request/compile-request.ts'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { readProto } from '../../../../src/main/proto/read-proto.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { LaneDriver, until } from '../../../conformance/lane-driver.ts'
import { runCode } from '../../../support/code-run.ts'
import { PATIENT } from '../../../support/entries.ts'
import { grpcServer, SHOP_PROTO } from '../../../support/grpc-server.ts'

/** Calls that send a stream of messages, against a server of grpc-js. */

const read = await readProto(SHOP_PROTO)
const descriptor = read.ok ? read.descriptor : ''
const items = (count: number, sku = 'tea') => Array.from({ length: count }, (_, i) => ({ sku, count: i + 1 }))

function taskOf(url: string, request: object, more: object = {}) {
  const load = { users: 1, iterations: 1 }
  return requireTaskSpec({ load, request: { url, descriptor, ...request }, transport: { timeout: PATIENT }, ...more })
}

describe('a stream of gRPC messages', () => {
  it.each<[string, object, number]>([
    ['a list', { message: items(3) }, 3],
    ['an empty list', { message: [] }, 0],
    ['one message', { message: { sku: 'tea' } }, 1],
    ['pauses', { message: [{}, ...items(3, '{{uuid}}')], messagePause: '1ms' }, 4],
    ['more than a window', { message: items(5, 'x'.repeat(40_000)), messagePause: '1ms' }, 5],
  ])('with %s arrives whole', async (_, request, count) => {
    const { url } = await grpcServer()
    const tried = await tryOnce(taskOf(`${url}Upload`, request, { checks: [`$.id == ${count}`] }))
    expect(tried).toMatchObject({ ok: true, error: null })
  })

  it('in steps has values, extractions and code, and stays open for the expected reply', async () => {
    const server = await grpcServer()
    const call = (method: string, request: object) => ({ url: server.url + method, descriptor, ...request })
    const steps = [
      { name: 'all', request: call('Chat', { message: items(3, 'a "b"') }), extract: { sku: '$.item.sku' } },
      {
        name: 'until',
        request: call('Chat', { message: items(2, '{{step.sku}}'), messagePause: '1ms', expect: 'events 2' }),
        checks: ['$.id == 2', String.raw`$.item.sku == "a \"b\""`],
      },
      { name: 'held', request: call('Chat', { message: items(2), expect: 'events 2', hold: '5ms' }) },
      {
        name: 'coded',
        before: 'pm.request.body.update(JSON.stringify([{}, {}]))',
        request: call('Upload', {}),
        checks: ['$.id == 2'],
      },
    ]
    const run = await runCode({ steps })
    expect(run.steps.map(({ name, failure }) => failure || name)).toEqual(['all', 'until', 'held', 'coded'])
    expect(run.iterations).toEqual([true])
  })

  it('withholds a message until its time, and forgets it with its call', async () => {
    const server = await grpcServer()
    const request = { descriptor, message: JSON.stringify(items(2)), messagePause: '1m', expect: 'events 1' }
    const driver = new LaneDriver('grpc', { url: `${server.url}Chat`, request, transport: { timeout: '10m' } })
    expect(await driver.send()).toMatchObject({ grpc: { code: 0, messages: 1 } })
    await until(() => server.cancelled === 1)
  })

  it.each<[string, object, string]>([
    ['Add', { message: items(2) }, 'Add accepts only one message.'],
    ['Add', { messagePause: '1s' }, 'Add accepts only one message.'],
    ['Upload', { message: [{}, { skew: '{{step.a}}' }] }, 'no field "skew"'],
    ['Upload', { message: items(3), messagePause: '5m' }, 'take 10m'],
  ])('to %s with %j is refused', (method, request, message) => {
    const spec = taskOf(`grpc://127.0.0.1:1/shop.v1.Cart/${method}`, {})
    const written = { ...request, ...('message' in request && { message: JSON.stringify(request.message) }) }
    expect(() => compileRequest({ ...spec, request: { ...spec.request, ...written } })).toThrow(message)
  })
})
