import type { PeerCertificate, TLSSocket } from 'node:tls'
import { loadTls } from '../../../system/tls.ts'

/**
 * After the TLS library has verified the chain, Node asks the socket for the certificate, to check its names. For that it
 * converts the whole chain to objects, with fingerprints and keys, which is a third of the cost of a handshake. So our
 * sockets return only the certificate of the server, and convert it only if it is not the one that this server sent last.
 * Both checks still run for every connection.
 */

interface Converted {
  certificate: PeerCertificate
  /** Where its bytes begin in the saved form of its session. */
  at: number
}

const MAX_SERVERS = 64
/** By the name that the certificate must have. */
const lastSent = new Map<string, Converted>()

/** Returns the `getPeerCertificate` for connections to a server. */
export function certificateReaderFor(name: string): TLSSocket['getPeerCertificate'] {
  return function (this: TLSSocket): PeerCertificate {
    const session = this.getSession()
    const last = lastSent.get(name)
    if (session && last && isIn(session, last)) return last.certificate
    const certificate = loadTls().TLSSocket.prototype.getPeerCertificate.call(this, false)
    const at = session && certificate.raw ? session.indexOf(certificate.raw) : -1
    if (lastSent.size >= MAX_SERVERS) lastSent.clear()
    if (at >= 0) lastSent.set(name, { certificate, at })
    return certificate
  } as TLSSocket['getPeerCertificate']
}

/**
 * The session is the only cheap way to the bytes of a certificate. They count only at the same place, because a server
 * could put those of another into its ticket, or into an extension of its own certificate.
 */
function isIn(session: Buffer, { certificate: { raw }, at }: Converted): boolean {
  return session.subarray(at, at + raw.length).equals(raw)
}
