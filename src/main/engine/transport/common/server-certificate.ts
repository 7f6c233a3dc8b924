import type { PeerCertificate, TLSSocket } from 'node:tls'
import { loadTls } from '../../../system/tls.ts'

/** The certificates of the servers, by their bytes as text. */
const known = new Map<string, PeerCertificate>()
const MAX_KNOWN = 200

/**
 * After the TLS library has verified the chain, Node asks the socket for the certificate, to check its names. For that it
 * converts the whole chain to objects, with fingerprints and keys, which is a third of the cost of a handshake. This
 * makes the socket return only the certificate of the server, and converts each one once. Both checks still run for every
 * connection.
 */
export function withKnownCertificates(socket: TLSSocket): TLSSocket {
  socket.getPeerCertificate = serverCertificate as TLSSocket['getPeerCertificate']
  return socket
}

function serverCertificate(this: TLSSocket): PeerCertificate {
  // `getPeerX509Certificate()` has the bytes too, but loses memory with each call (Node 24.16).
  const found = known.get(certificateIn(this.getSession()))
  if (found !== undefined) return found
  const certificate = loadTls().TLSSocket.prototype.getPeerCertificate.call(this, false)
  if (known.size === MAX_KNOWN) known.clear()
  if (certificate?.raw !== undefined) known.set(certificate.raw.toString('latin1'), certificate)
  return certificate
}

/** The DER tag of the field `peer` of a session, in OpenSSL and BoringSSL. */
const PEER = 0xa3

/** Returns the bytes of the server's certificate as text; empty if the session has none. */
export function certificateIn(session: Buffer | undefined): string {
  if (session === undefined) return ''
  for (let at = contentOf(session, 0).start; at < session.length;) {
    const { start, end } = contentOf(session, at)
    if (session[at] === PEER) return session.toString('latin1', start, end)
    at = end
  }
  return ''
}

/** The content of the DER value at an offset. Its tag is followed by its length, or by the size of that length. */
function contentOf(bytes: Buffer, at: number): { start: number; end: number } {
  const first = bytes[at + 1] ?? 0
  const start = at + 2 + (first < 0x80 ? 0 : first - 0x80)
  let length = first < 0x80 ? first : 0
  for (let i = at + 2; i < start; i++) length = length * 256 + (bytes[i] ?? 0)
  return { start, end: start + length }
}
