import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto'

/** Tags of ASN.1 (X.690), and of the optional fields of a certificate (RFC 5280). */
const TAG = {
  integer: 0x02,
  bits: 0x03,
  bytes: 0x04,
  id: 0x06,
  text: 0x0c,
  shortTime: 0x17,
  time: 0x18,
  sequence: 0x30,
  set: 0x31,
  ipAddress: 0x87,
  version: 0xa0,
  extensions: 0xa3,
}
const ECDSA_WITH_SHA256 = '2a8648ce3d040302'
const COMMON_NAME = '550403'
const SUBJECT_ALT_NAME = '551d11'

/**
 * A new key and a self-signed certificate for 127.0.0.1, as PEM. Node cannot create certificates, and a key that is
 * shipped with the program would be known to everyone. It is valid from 1970 to 9999, so a wrong clock does not matter.
 */
export function loopbackCertificate(title = 'Stampede self-test'): { key: string; cert: string } {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  const algorithm = sequence(id(ECDSA_WITH_SHA256))
  const name = sequence(der(TAG.set, sequence(id(COMMON_NAME), der(TAG.text, Buffer.from(title)))))
  const addresses = sequence(der(TAG.ipAddress, Buffer.of(127, 0, 0, 1)))
  const content = sequence(
    der(TAG.version, der(TAG.integer, Buffer.of(2))),
    der(TAG.integer, Buffer.of(1)),
    algorithm,
    name,
    sequence(der(TAG.shortTime, Buffer.from('700101000000Z')), der(TAG.time, Buffer.from('99991231235959Z'))),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(TAG.extensions, sequence(sequence(id(SUBJECT_ALT_NAME), der(TAG.bytes, addresses)))),
  )
  const signed = sequence(content, algorithm, der(TAG.bits, Buffer.of(0), sign('sha256', content, privateKey)))
  return {
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    cert: new X509Certificate(signed).toString(),
  }
}

/** Encodes a value of less than 64 KiB. */
function der(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts)
  const size = content.length
  const length = size < 0x80 ? [size] : size < 0x100 ? [0x81, size] : [0x82, size >> 8, size & 0xff]
  return Buffer.concat([Buffer.of(tag, ...length), content])
}

function sequence(...parts: Buffer[]): Buffer {
  return der(TAG.sequence, ...parts)
}

function id(hex: string): Buffer {
  return der(TAG.id, Buffer.from(hex, 'hex'))
}
