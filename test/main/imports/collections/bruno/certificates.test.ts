import { expect, it } from 'vitest'
import { certificateFor } from '../../../../../src/shared/task/request/host-certificates.ts'
import { parseTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { maskSpec } from '../../../../../src/shared/task/secrets/mask-spec.ts'
import { bruFiles, bruRequest } from '../../../../support/bruno-collections.ts'
import { importBruno } from '../../../../support/bruno-import.ts'
import { SENT_CERTIFICATES, sentCertificates } from '../../../../support/certificate-sites.ts'
import { certificates } from '../../../../support/certificates.ts'
import { runPrepared } from '../../../../support/collection-run.ts'

const { cert, key } = certificates().client

it('sends each host its certificate, as bru run does, and masks the secrets', async () => {
  const sent = await sentCertificates(async (files) => {
    const { spec, skipped } = await importBruno(files)
    expect(skipped).toEqual([])
    expect(JSON.stringify(maskSpec(spec).transport) + JSON.stringify(maskSpec(spec).env)).not.toMatch(/PRIVATE|sesame/)
    await runPrepared({ ...spec, transport: { ...spec.transport, cacert: files['ca.pem'] } })
  })
  expect(sent).toEqual(SENT_CERTIFICATES)
})

it('reads a domain as the beginning of a URL, and names a certificate that it cannot use', async () => {
  const files = { a: bruRequest('get /a'), 'a.pem': cert + key }
  const certs = [
    { domain: 'api', certFilePath: 'a.pem', keyFilePath: 'a.pem', passphrase: '{{process.env.PHRASE}}' },
    { domain: 'lost.test', type: 'pfx', pfxFilePath: 'lost.pfx' },
    { domain: 'shop.test/admin', certFilePath: 'a.pem', keyFilePath: 'a.pem' },
  ]
  const { spec, skipped } = await importBruno(
    bruFiles(files, { clientCertificates: { certs } })('https://api.shop.test'),
  )
  expect(spec.transport.certificates).toEqual([
    { host: 'api*', cert, key: '{{env.TLS_KEY_API_}}', passphrase: '{{env.PHRASE}}' },
  ])
  expect(skipped.map(({ what }) => what)).toEqual([
    '{{process.env.PHRASE}}',
    'clientCertificates: lost.test',
    'clientCertificates: shop.test/admin',
  ])
})

it('reads the certificates of the YAML format', async () => {
  const entry = '{ domain: shop.test, type: pkcs12, pkcs12FilePath: a.pfx }'
  const { spec } = await importBruno({
    'opencollection.yml': `opencollection: 1.0.0\nconfig:\n  clientCertificates: [${entry}]`,
    'a.yml': 'info: { name: a, type: http }\nhttp: { url: "https://shop.test" }',
    'a.pfx': '0a',
  })
  expect(spec.transport.certificates).toEqual([{ host: 'shop.test', pfx: '{{env.TLS_PFX_SHOP_TEST}}' }])
})

it.each([
  ['shop.test', 'SHOP.test', 8443, true],
  ['shop.test', 'shop.test.example', 443, false],
  ['*.shop.test', 'api.shop.test', 443, true],
  ['*.shop.test', 'myshop.test', 443, false],
  ['shop.test:443', 'shop.test', 4430, false],
  ['[::1]:443', '::1', 443, true],
])('%s for %s:%i: %s', (pattern, host, port, fits) => {
  expect(certificateFor([{ host: pattern }], host, port) !== undefined).toBe(fits)
})

it.each([
  [{ cert, key }, 'key'],
  [{ cert: cert + key }, 'cert'],
  [{ cert }, 'key'],
  [{}, 'cert'],
  [{ cert, key: '{{env.UNKNOWN}}' }, 'key'],
  [{ pfx: '{{env.A}}', host: 'https://shop.test' }, 'host'],
])('a task refuses an incomplete certificate, and a secret that is no variable (%#)', (fields, name) => {
  const transport = { certificates: [{ host: 'shop.test', ...fields }] }
  const parsed = parseTaskSpec({
    load: { rate: 1, duration: '1s' },
    request: { url: 'https://shop.test' },
    env: { A: 'a' },
    transport,
  })
  expect(parsed).toMatchObject({ problems: [{ path: `transport.certificates[0].${name}` }] })
  expect(JSON.stringify(parsed)).not.toContain(key.split('\n')[1])
})
