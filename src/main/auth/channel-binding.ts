import { createHash } from 'node:crypto'

/** The identifiers, as DER, of signatures with RSA, ECDSA and RSA-PSS that use a longer hash than SHA-256. */
const LONGER_HASHES = {
  sha384: ['2a864886f70d01010c', '2a8648ce3d040303', '608648016503040202'],
  sha512: ['2a864886f70d01010d', '2a8648ce3d040304', '608648016503040203'],
}

/**
 * Ties a login to the certificate of the server: `tls-server-end-point` (RFC 5929 §4), hashed as NTLM wants it.
 * @param certificate as DER, from a completed handshake.
 */
export function channelBindingOf(certificate: Buffer): Buffer {
  const signed = elementAt(certificate, elementAt(certificate, 0).start)
  const algorithm = certificate.subarray(signed.end, elementAt(certificate, signed.end).end)
  const [hashName = 'sha256'] =
    Object.entries(LONGER_HASHES).find(([, ids]) => ids.some((id) => algorithm.includes(id, 0, 'hex'))) ?? []
  const data = Buffer.concat([Buffer.from('tls-server-end-point:'), createHash(hashName).update(certificate).digest()])
  // Two empty addresses, and the length of the data (RFC 4121 §4.1.1.2).
  const head = Buffer.alloc(20)
  head.writeUInt32LE(data.length, 16)
  return createHash('md5').update(head).update(data).digest()
}

/** Where the content of an element of DER is. */
function elementAt(der: Buffer, at: number): { start: number; end: number } {
  const first = der[at + 1] ?? 0
  const start = at + 2 + (first < 0x80 ? 0 : first - 0x80)
  return {
    start,
    end: start + (first < 0x80 ? first : der.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0)),
  }
}
