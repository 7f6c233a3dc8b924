import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type Tls from 'node:tls'
import { AppError } from '../../../../shared/errors.ts'
import type { CompiledRequest } from './compiled-request.ts'

const loadModule = createRequire(import.meta.url)
/**
 * Loads node:tls on first use, which saves 19 ms at the start of a test over plain TCP. Uses `require`, because threads
 * that execute scripts have no `process.getBuiltinModule()`.
 */
export const loadTls = (): typeof Tls => loadModule('node:tls') as typeof Tls

/**
 * The trusted certificate authorities for tasks that name none. Undefined until they are read; null if the system adds
 * nothing to Node's own list.
 */
let known: string[] | null | undefined
/** The contexts that were created last, by their settings as JSON. */
const recent = new Map<string, Tls.SecureContext>()
/**
 * A task needs up to three TLS contexts: for its targets, for other servers after a redirect, and for an HTTPS proxy.
 */
const MAX_RECENT = 3

/**
 * Returns the certificate authorities of Node (including NODE_EXTRA_CA_CERTS) and of the system store, where companies
 * add their own. On Linux, SSL_CERT_FILE and SSL_CERT_DIR locate that store. Reading takes about 40 ms, so it happens
 * on first use.
 */
function authorities(): { ca?: string[] } {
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
 * Returns a TLS context that connections can share, because creating one costs more than a handshake.
 * Throws AppError `bad-input` if a certificate or key cannot be used.
 */
export function secureContextOf({ tls: trust }: Pick<CompiledRequest, 'tls'>): Tls.SecureContext {
  const { ca, cert, key, pfx, passphrase, rejectUnauthorized = true } = trust ?? {}
  const own = {
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    ...(pfx === undefined ? {} : { pfx: Buffer.from(pfx, 'base64') }),
  }
  // As with curl, `ca` may also be an intermediate certificate, or that of the server itself.
  const trusted = ca !== undefined ? { ca, allowPartialTrustChain: true } : rejectUnauthorized ? authorities() : {}
  const settings = JSON.stringify([ca, cert, key, pfx, passphrase, rejectUnauthorized])
  const cached = recent.get(settings)
  if (cached !== undefined) return cached
  try {
    const context = loadTls().createSecureContext({
      ...trusted,
      ...own,
      ...(passphrase === undefined ? {} : { passphrase }),
    })
    if (recent.size >= MAX_RECENT) recent.delete(recent.keys().next().value!)
    recent.set(settings, context)
    return context
  } catch (cause) {
    throw refusal(cause, trust ?? {})
  }
}

const PASSPHRASE_HINT = msg('tls.passphraseWays')
/**
 * The errors with which OpenSSL reports a wrong passphrase. In about one of 250 cases, a wrong passphrase decrypts the key
 * to garbage. OpenSSL then reports `unsupported` or `asn1`, so these words count too.
 */
const WRONG_PASSPHRASE = /decrypt|mac verify|password|passphrase|interrupted or cancelled|bad pass|unsupported|asn1/i

/** Replaces an OpenSSL error with one that says which file is wrong and what to do. */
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
      ? say(msg('tls.keyEncrypted'), msg('tls.givePassphrase', { ways: PASSPHRASE_HINT }))
      : say(msg('tls.passphraseWrong'), msg('tls.checkPassphrase', { ways: PASSPHRASE_HINT }))
  }
  if (/key values mismatch/i.test(reason)) return say(msg('tls.keyWrong'), msg('tls.giveMatchingKey'))
  return say(msg('tls.unusable', { reason }), msg('tls.pemExpected'))
}
