import { Command, Option } from 'commander'
import { expect, test } from 'vitest'
import { addRunFlags } from '../../../../src/main/cli/input/add-run-flags.ts'
import {
  CONNECTION_FLAG_OF_PATH,
  CONNECTION_FLAGS,
  flagsOfTransport,
  transportOfFlags,
} from '../../../../src/shared/task/commands/connection-flags.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

test.each(CONNECTION_FLAGS)('$name is listed under the name that commander gives to its value', ({ flags, key }) => {
  expect(new Option(flags).attributeName()).toBe(key)
})

test.each([
  ['', {}],
  ['--timeout 3s --follow --http2', { timeout: '3s', follow: true, protocol: 'http2' }],
  ['--http1 --no-keepalive --tls-resumption', { protocol: 'http1', keepAlive: false, tlsResumption: true }],
  ['--connection-age 30s --connection-scope user', { connectionAge: '30s', connectionScope: 'user' }],
  ['--proxy http://proxy.test:3128', { proxy: 'http://proxy.test:3128' }],
  ['--resolve a:443:127.0.0.1 --resolve b:443:127.0.0.2', { resolve: ['a:443:127.0.0.1', 'b:443:127.0.0.2'] }],
  ['--connect-to a:443:b:8443 -k --sni c', { connectTo: ['a:443:b:8443'], insecure: true, sni: 'c' }],
  ['--key-exchange X25519 --key-exchange P-256', { keyExchange: ['X25519', 'P-256'] }],
])('"%s" sets its fields, and these give the same flags again', (line, transport) => {
  const words = line.split(' ').filter(Boolean)
  expect(transportOfFlags(addRunFlags(new Command()).parse(words, { from: 'user' }).opts())).toEqual(transport)
  const spec = requireTaskSpec({ load: { rate: 1, duration: '1s' }, request: { url: 'https://shop.test/' }, transport })
  expect(flagsOfTransport(spec.transport).flat()).toEqual(words)
})

test('a problem with a field names its flag', () => {
  expect(CONNECTION_FLAG_OF_PATH).toContainEqual(['transport.connectionAge', 'connectionAge', '--connection-age'])
})
