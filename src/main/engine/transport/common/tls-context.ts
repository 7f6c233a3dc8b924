import type { Text } from '../../../../shared/messages/message.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import type Tls from 'node:tls'
import { AppError } from '../../../../shared/errors.ts'
import { MAX_CERTIFICATES } from '../../../../shared/task/request/host-certificates.ts'
import { authorities, loadTls, trustSystemAuthorities } from '../../../system/tls.ts'
import type { CompiledRequest } from './compiled-request.ts'
import { offerOf } from './tls-offer.ts'

/** The contexts that were created last, by their settings as JSON. */
const recent = new Map<string, Tls.SecureContext>()
/**
 * A task needs up to three TLS contexts: for its targets, for other servers after a redirect, and for an HTTPS proxy.
 * Each certificate for a host needs another.
 */
const MAX_RECENT = 3 + MAX_CERTIFICATES

/**
 * Returns a TLS context that connections can share, because creating one costs more than a handshake.
 * Throws AppError `bad-input` if a certificate, a key or a key exchange cannot be used.
 */
export function secureContextOf({ tls: trust }: Pick<CompiledRequest, 'tls'>): Tls.SecureContext {
  const { ca, cert, key, pfx, passphrase, keyExchange, limits, isOfUser, rejectUnauthorized = true } = trust ?? {}
  const own = {
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    ...(pfx === undefined ? {} : { pfx: Buffer.from(pfx, 'base64') }),
  }
  const settings = JSON.stringify([ca, cert, key, pfx, passphrase, rejectUnauthorized, keyExchange, limits])
  const cached = recent.get(settings)
  if (cached !== undefined) return cached
  const hasCertificate = cert !== undefined || pfx !== undefined
  const trusted = isOfUser && ca === undefined ? sharedTrust() : trustOf(ca, rejectUnauthorized, hasCertificate)
  const offer = offerOf(keyExchange, limits)
  try {
    const context = contextWith({ ...trusted, ...own, ...offer }, passphrase)
    if (recent.size >= MAX_RECENT) recent.delete(recent.keys().next().value!)
    recent.set(settings, context)
    return context
  } catch (cause) {
    throw refusal(cause, trust ?? {})
  }
}

/** The passphrase of a task may be meant for another of its certificates. Only PEM keys ignore one that they do not need. */
function contextWith(options: Tls.SecureContextOptions, passphrase: string | undefined): Tls.SecureContext {
  const { createSecureContext } = loadTls()
  if (passphrase === undefined) return createSecureContext(options)
  try {
    return createSecureContext({ ...options, passphrase })
  } catch (error) {
    if (options.pfx === undefined) throw error
    try {
      return createSecureContext(options)
    } catch {
      throw error
    }
  }
}

/** With a list of its own, the context of each user would parse all authorities again. */
function sharedTrust(): Tls.SecureContextOptions {
  trustSystemAuthorities()
  return {}
}

function trustOf(ca: string | undefined, verifies: boolean, hasCertificate: boolean): Tls.SecureContextOptions {
  // As with curl, `ca` may also be an intermediate certificate, or that of the server itself.
  if (ca !== undefined) return { ca, allowPartialTrustChain: true }
  if (verifies) return authorities()
  // Without authorities, no time is spent on a result that nobody uses. But they complete the chain of a client certificate.
  return hasCertificate ? {} : { ca: [] }
}

const PASSPHRASE_HINT = msg('tls.passphraseWays')
/**
 * The errors with which OpenSSL reports a wrong passphrase. In about one of 250 cases, a wrong passphrase decrypts the key
 * to garbage. OpenSSL then reports `unsupported` or `asn1`, and BoringSSL `DECODE_ERROR`, so these words count too.
 */
const WRONG_PASSPHRASE =
  /decrypt|mac[ _]verify|password|passphrase|interrupted or cancelled|bad pass|unsupported|asn1|decode_error/i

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
  if (/key[ _](?:values|type)[ _]mismatch/i.test(reason)) return say(msg('tls.keyWrong'), msg('tls.giveMatchingKey'))
  return say(msg('tls.unusable', { reason }), msg('tls.pemExpected'))
}
