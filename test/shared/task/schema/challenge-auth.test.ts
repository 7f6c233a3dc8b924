import { expect, it } from 'vitest'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const load = { users: 1, iterations: 1 }
const auth = { type: 'ntlm', username: 'CORP\\ada', password: 'p' }
const [page, socket] = [{ url: 'http://a.test/' }, { url: 'ws://a.test/', send: 'x' }]

it.each([
  [{ request: socket }, /not with WebSocket/],
  [{ request: { url: 'grpc://a.test:1/a.B/C' } }, /not with gRPC/],
  [{ steps: [{ request: page }, { request: socket }] }, /not with WebSocket/],
  [{ scenarios: { a: { load, request: socket } }, load: undefined }, /not with WebSocket/],
  [{ steps: [{ request: page }], transport: { protocol: 'http2' } }, /not with HTTP\/2/],
  [{ request: page, monitors: [{ name: 'm', url: page.url, auth }] }, /basic/i],
])('refuses a login that cannot be sent: %j', (task, message) => {
  expect(() => requireTaskSpec({ load, auth, ...task })).toThrow(message)
})

it('accepts a WebSocket step without the login', () => {
  const steps = [{ request: page }, { request: socket, auth: 'none' }]
  expect(requireTaskSpec({ load, auth, steps }).auth).toEqual(auth)
})
