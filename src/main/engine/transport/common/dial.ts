import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import net from 'node:net'
import type { Socket } from 'node:net'
import type Tls from 'node:tls'
import { AppError } from '../../../../shared/errors.ts'
import type { CompiledRequest } from './compiled-request.ts'

/** Receives the bytes of one read. They are only valid during the call. */
export type OnRead = (count: number, bytes: Uint8Array) => boolean

/** Starts connecting to one address of the target. */
export type Dial = (address: string, onRead: OnRead) => Socket

/**
 * One read buffer for all sockets of a thread, so that reads allocate nothing. This is safe because libuv fills the
 * buffer and calls back before it reads from the next socket; the callback must consume the bytes at once.
 */
export const readBuffer = Buffer.allocUnsafeSlow(65_536)

/**
 * Throws AppError `bad-input` when a certificate or key cannot be read.
 * @param alpn protocols to offer over TLS; none: send no ALPN extension. @param port where to connect, if not to the
 * port of the target.
 */
export function createDial(
  to: Pick<CompiledRequest, 'secure' | 'host' | 'port' | 'tls'>,
  alpn: readonly string[],
  port = to.port,
): Dial {
  return to.secure ? secureDial(to, alpn, port) : plainDial(port)
}

/** True when the connection is usable only after the `secureConnect` event. */
export function isSecure(socket: Socket): boolean {
  return 'encrypted' in socket
}

function plainDial(port: number): Dial {
  return (host, onRead) => net.connect({ host, port, noDelay: true, onread: { buffer: readBuffer, callback: onRead } })
}

function secureDial(request: Pick<CompiledRequest, 'host' | 'tls'>, alpn: readonly string[], port: number): Dial {
  const tls = loadTls()
  const secureContext = secureContextOf(request)
  const rejectUnauthorized = request.tls?.rejectUnauthorized ?? true
  const name = request.tls?.servername ?? request.host
  // SNI allows only names. For an IP address the certificate is checked against that address, even if the connection
  // goes to another one.
  const servername =
    net.isIP(name) === 0
      ? { servername: name }
      : {
          checkServerIdentity: (_: string, certificate: Tls.PeerCertificate) =>
            tls.checkServerIdentity(name, certificate),
        }
  return (host, onRead) => {
    const options = {
      host,
      port,
      noDelay: true,
      secureContext,
      rejectUnauthorized,
      ...servername,
      ...(alpn.length === 0 ? {} : { ALPNProtocols: [...alpn] }),
    }
    // `onread` is passed on to net.Socket, but @types/node declares it for net only.
    const withRead = { ...options, onread: { buffer: readBuffer, callback: onRead } }
    return tls.connect(withRead)
  }
}

const loadModule = createRequire(import.meta.url)
/**
 * Loads node:tls on first use; this saves 19 ms at the start of a test over plain TCP. `process.getBuiltinModule()` does
 * not exist where scripts are executed.
 */
const loadTls = (): typeof Tls => loadModule('node:tls') as typeof Tls

/**
 * Trusted authorities of this thread for tasks that name none. Undefined: not read yet; null: Node's own list is
 * complete.
 */
let known: string[] | null | undefined
/** The context that was created last, with its settings as JSON. All targets of a task have the same settings. */
let last: { settings: string; context: Tls.SecureContext } | undefined

/**
 * The authorities of Node (with NODE_EXTRA_CA_CERTS) and of the system's store, where companies add their own; on Linux
 * SSL_CERT_FILE and SSL_CERT_DIR say where that is. Reading them takes about 40 ms, so it happens on first use.
 */
export function authorities(): { ca?: string[] } {
  if (known === undefined) {
    const { getCACertificates } = loadTls()
    const trusted = new Set(getCACertificates('default'))
    const before = trusted.size
    for (const certificate of [...getCACertificates('system'), ...fromFile()]) trusted.add(certificate)
    known = trusted.size === before ? null : [...trusted]
  }
  return known === null ? {} : { ca: known }
}

/** Reads SSL_CERT_FILE on systems other than Linux, where Node ignores it. */
function fromFile(): string[] {
  const path = process.env['SSL_CERT_FILE'] ?? ''
  if (path === '' || process.platform === 'linux') return []
  try {
    return readFileSync(path, 'latin1').match(/-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g) ?? []
  } catch {
    return []
  }
}

/**
 * Creates the context that all connections share, because creating one costs more than a handshake. Throws AppError
 * `bad-input`.
 */
export function secureContextOf({ tls: trust }: Pick<CompiledRequest, 'tls'>): Tls.SecureContext {
  const { ca, cert, key, pfx, passphrase, rejectUnauthorized = true } = trust ?? {}
  const own = {
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    ...(pfx === undefined ? {} : { pfx: Buffer.from(pfx, 'base64') }),
  }
  const trusted = ca !== undefined ? { ca } : rejectUnauthorized ? authorities() : {}
  const settings = JSON.stringify([ca, cert, key, pfx, passphrase, rejectUnauthorized])
  if (last?.settings === settings) return last.context
  try {
    const context = loadTls().createSecureContext({
      ...trusted,
      ...own,
      ...(passphrase === undefined ? {} : { passphrase }),
    })
    last = { settings, context }
    return context
  } catch (cause) {
    throw refusal(cause, trust ?? {})
  }
}

const WAYS = msg('tls.passphraseWays')
/**
 * What OpenSSL says about a wrong passphrase. In about one of 250 cases the key seems to open with it, and OpenSSL complains
 * about the content instead (`unsupported`, `asn1`).
 */
const WRONG_PASSPHRASE = /decrypt|mac verify|password|passphrase|interrupted or cancelled|bad pass|unsupported|asn1/i

/** Replaces errors of OpenSSL, which say little about the file at fault, by clear ones. */
function refusal(
  cause: unknown,
  { key = '', pfx, passphrase = '' }: Partial<NonNullable<CompiledRequest['tls']>>,
): AppError {
  const reason = cause instanceof Error ? cause.message : String(cause)
  const say = (message: Text, hint: Text): AppError => new AppError('bad-input', message, { hint, cause })
  if (/unsupported/i.test(reason) && pfx !== undefined) return say(msg('tls.pfxOld'), msg('tls.pfxConvert'))
  const isEncrypted = pfx !== undefined || /ENCRYPTED/.test(key)
  if (isEncrypted && WRONG_PASSPHRASE.test(reason)) {
    return passphrase === ''
      ? say(msg('tls.keyEncrypted'), msg('tls.givePassphrase', { ways: WAYS }))
      : say(msg('tls.passphraseWrong'), msg('tls.checkPassphrase', { ways: WAYS }))
  }
  if (/key values mismatch/i.test(reason)) return say(msg('tls.keyWrong'), msg('tls.giveMatchingKey'))
  return say(msg('tls.unusable', { reason }), msg('tls.pemExpected'))
}
