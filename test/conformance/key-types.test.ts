import { generateKeyPairSync } from 'node:crypto'
import https from 'node:https'
import { expect, test } from 'vitest'
import { secureContextOf } from '../../src/main/engine/transport/common/tls-context.ts'
import { certificates, certificateWith } from '../support/certificates.ts'
import { closing, portOf } from '../support/closing.ts'
import { LaneDriver } from './lane-driver.ts'

// BoringSSL, which Electron's Node uses, differs from OpenSSL in these cases.

test.each([
  ['ed25519', () => generateKeyPairSync('ed25519')],
  ['ec -pkeyopt ec_paramgen_curve:secp521r1', () => generateKeyPairSync('ec', { namedCurve: 'secp521r1' })],
])('a server with the key %s is reached', async (_type, keys) => {
  const port = await portOf(closing(https.createServer(certificateWith(keys()), (_, response) => response.end())))
  const driver = new LaneDriver('http1', { url: `https://127.0.0.1:${port}`, transport: { insecure: true } })
  expect(await driver.send()).toMatchObject({ result: 200 })
})

test('the key of another certificate is recognised', () => {
  const { good, client } = certificates()
  expect(() => secureContextOf({ tls: { cert: client.cert, key: good.key } })).toThrow('The key does not belong to')
})
