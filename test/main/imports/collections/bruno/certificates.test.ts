import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { importedFrom } from '../../../../../src/main/task-files/sources/imported.ts'
import { temporaryFolder } from '../../../../support/folder.ts'
import { certificateFor } from '../../../../../src/shared/task/request/host-certificates.ts'
import { parseTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { maskSpec } from '../../../../../src/shared/task/secrets/mask-spec.ts'
import { bruFiles, bruRequest } from '../../../../support/bruno-collections.ts'
import { importBruno } from '../../../../support/bruno-import.ts'
import { SENT_CERTIFICATES, sentCertificates } from '../../../../support/certificate-sites.ts'
import { certificates } from '../../../../support/certificates.ts'
import { runPrepared } from '../../../../support/collection-run.ts'
import { prepared } from '../../../../support/prepared.ts'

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

it('a run warns only of a certificate that its requests would get without the environment', async () => {
  const files = { a: bruRequest('get /a'), 'a.pem': cert + key }
  const certs = ['shop.test', 'other.test'].map((domain) => ({ domain, certFilePath: 'a.pem', keyFilePath: 'a.pem' }))
  const importedFor = (base: string) => importBruno(bruFiles(files, { clientCertificates: { certs } })(base))
  expect((await prepared((await importedFor('https://third.test')).spec)).warnings).toEqual([])
  const moved = await prepared((await importedFor('https://shop.test')).spec, { name: 'e', target: 'https://qa.test' })
  expect(moved.warnings).toMatchObject([{ message: expect.stringContaining('certificate for shop.test is not sent') }])
})

it('writes no key to a task file and says how to set it, but gives it to a run', async () => {
  const temporary = temporaryFolder()
  onTestFinished(() => temporary.remove())
  const folder = temporary.path
  const certs = [
    { domain: 'a.test', certFilePath: 'a.pem', keyFilePath: 'a.key', passphrase: 'sesame' },
    { domain: 'b.test', type: 'pfx', pfxFilePath: 'b.pfx' },
  ]
  const files = {
    'bruno.json': JSON.stringify({ version: '1', name: 'c', clientCertificates: { certs } }),
    'a.bru': bruRequest('get https://a.test')('a', 1),
    'a.pem': cert,
    'a.key': key,
    'b.pfx': '0a',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const { spec, skipped, secretsOfFiles } = await importedFrom('', folder, {})
  expect(spec.env).toEqual({ TLS_KEY_A_TEST: '', TLS_PASSPHRASE_A_TEST: '', TLS_PFX_B_TEST: '' })
  expect(secretsOfFiles).toEqual([])
  expect(skipped.map(({ sentence }) => sentence.params)).toEqual([
    { name: 'TLS_KEY_A_TEST', command: 'cat a.key' },
    { name: 'TLS_PASSPHRASE_A_TEST' },
    { name: 'TLS_PFX_B_TEST', command: "base64 < b.pfx | tr -d '\\n'" },
  ])
  const run = await importedFrom('', folder, { isRun: true })
  expect(run.spec.env).toEqual({ TLS_KEY_A_TEST: key, TLS_PASSPHRASE_A_TEST: 'sesame', TLS_PFX_B_TEST: 'MGE=' })
  expect(run.skipped).toEqual([])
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
