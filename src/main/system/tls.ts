import type Crypto from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type Tls from 'node:tls'

const loadModule = createRequire(import.meta.url)
let tls: typeof Tls | undefined
/**
 * Loads node:tls on first use, which saves 19 ms at the start of a test over plain TCP. Uses `require`, because threads
 * that execute scripts have no `process.getBuiltinModule()`.
 */
export const loadTls = (): typeof Tls => (tls ??= loadModule('node:tls') as typeof Tls)

/**
 * The trusted certificate authorities for tasks that name none. Undefined until they are read; null if the system adds
 * nothing to Node's own list.
 */
let known: string[] | null | undefined
let isDefault = false

/**
 * Returns the certificate authorities of Node (including NODE_EXTRA_CA_CERTS) and of the system store, where companies
 * add their own. On Linux, SSL_CERT_FILE and SSL_CERT_DIR locate that store. Reading takes about 40 ms, so it happens
 * on first use.
 */
export function authorities(): { ca?: string[] } {
  if (known === undefined) {
    const { getCACertificates } = loadTls()
    const own = distinct(getCACertificates('default'))
    const trusted = distinct([...own, ...getCACertificates('system'), ...fromFile()])
    known = trusted.length === own.length ? null : trusted
  }
  return known === null ? {} : { ca: known }
}

/** The system has most of Node's certificates too, with other line breaks. Each thread would parse them twice. */
function distinct(certificates: readonly string[]): string[] {
  return [...new Map(certificates.map((pem) => [pem.replaceAll(/[\r\n]+/g, ''), pem])).values()]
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
 * Makes all connections of this thread that name no authority trust {@link authorities}. Call it before a library or
 * `fetch()` connects with TLS.
 */
export function trustSystemAuthorities(): void {
  if (isDefault) return
  isDefault = true
  const { ca } = authorities()
  // One damaged certificate would make Node refuse the whole list.
  if (ca !== undefined) loadTls().setDefaultCACertificates(ca.filter(isCertificate))
}

function isCertificate(pem: string): boolean {
  const { X509Certificate } = loadModule('node:crypto') as typeof Crypto
  try {
    return new X509Certificate(pem).raw.length > 0
  } catch {
    return false
  }
}

/** Electron uses BoringSSL in place of OpenSSL. */
export function usesBoringSsl(): boolean {
  return Reflect.get(process.features, 'openssl_is_boringssl') === true || process.versions.openssl === '0.0.0'
}
