import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { channelBindingOf } from '../../../src/main/auth/channel-binding.ts'

test.each([
  ['SHA-1 with RSA', '06092a864886f70d010105', 'sha256'],
  ['SHA-384 with ECDSA', '06082a8648ce3d040303', 'sha384'],
  ['SHA-512 with RSA', '06092a864886f70d01010d', 'sha512'],
])('hashes a certificate that is signed by %s', (_, algorithm, hash) => {
  // The signed part names another algorithm, which must not count.
  const signed = `30820100${'06092a864886f70d01010c'.padEnd(512, '0')}`
  const certificate = Buffer.from(`30820111${signed}300${(algorithm.length / 2).toString(16)}${algorithm}`, 'hex')
  const data = Buffer.concat([Buffer.from('tls-server-end-point:'), createHash(hash).update(certificate).digest()])
  const structure = Buffer.concat([Buffer.alloc(16), Buffer.of(data.length, 0, 0, 0), data])
  expect(channelBindingOf(certificate)).toEqual(createHash('md5').update(structure).digest())
})
