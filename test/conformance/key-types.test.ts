import { execFileSync } from 'node:child_process'
import https from 'node:https'
import { expect, test } from 'vitest'
import { secureContextOf } from '../../src/main/engine/transport/common/tls-context.ts'
import { certificates } from '../support/certificates.ts'
import { closing, portOf } from '../support/closing.ts'
import { LaneDriver } from './lane-driver.ts'

// BoringSSL, which Electron's Node uses, differs from OpenSSL in these cases.

test.each(['ed25519', 'ec -pkeyopt ec_paramgen_curve:secp521r1'])(
  'a server with the key %s is reached',
  async (type) => {
    const args = `req -x509 -nodes -subj /CN=localhost -keyout - -newkey ${type}`.split(' ')
    const pem = execFileSync('openssl', args, { stdio: 'pipe' })
    const port = await portOf(closing(https.createServer({ key: pem, cert: pem }, (_, response) => response.end())))
    const driver = new LaneDriver('http1', { url: `https://127.0.0.1:${port}`, transport: { insecure: true } })
    expect(await driver.send()).toMatchObject({ result: 200 })
  },
)

test('the key of another certificate is recognised', () => {
  const { good, client } = certificates()
  expect(() => secureContextOf({ tls: { cert: client.cert, key: good.key } })).toThrow('The key does not belong to')
})
