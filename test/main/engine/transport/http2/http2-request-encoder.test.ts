import { expect, test } from 'vitest'
import type { CompiledRequest } from '../../../../../src/main/engine/transport/common/compiled-request.ts'
import { Http2RequestEncoder } from '../../../../../src/main/engine/transport/http2/http2-stream.ts'

function request(changes: Partial<CompiledRequest> = {}): CompiledRequest {
  return {
    method: 'GET',
    host: 'shop.test',
    path: '/',
    headers: [['a', '1']],
    body: null,
    ...changes,
  } as CompiledRequest
}

test('requests that take turns are encoded once', () => {
  const encoder = new Http2RequestEncoder()
  const { wire } = encoder.encode(request())
  encoder.encode(request({ path: '/other' }))
  expect(encoder.encode(request()).wire).toBe(wire)
})

test.each<Partial<CompiledRequest>>([
  { method: 'DELETE' },
  { headers: [['a', '2']] },
  { headers: [['b', '1']] },
  { headers: [] },
  { body: Buffer.from('x') },
])('a request to the same path with %j gets its own head', (changes) => {
  const encoder = new Http2RequestEncoder()
  const before = encoder.encode(request()).wire
  const { wire, headLength } = encoder.encode(request(changes))
  expect(wire.subarray(0, headLength)).not.toEqual(before)
  expect(wire).toEqual(new Http2RequestEncoder().encode(request(changes)).wire)
})
