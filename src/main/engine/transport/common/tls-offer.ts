import type Tls from 'node:tls'
import { AppError } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/lanes.ts'
import { KEY_EXCHANGE_GROUPS, type KeyExchangeGroup } from '../../../../shared/task/key-exchange.ts'
import { loadTls, usesBoringSsl } from '../../../system/tls.ts'

/** What a handshake offers. Its choices decide how much work a server has, so they follow those of Chrome. */

/** What a script has chosen. */
export interface TlsLimits {
  minVersion?: Tls.SecureVersion
  maxVersion?: Tls.SecureVersion
  /** For TLS up to 1.2, by their names in OpenSSL. As in k6, those of TLS 1.3 cannot be chosen. */
  ciphers?: string[]
}

/** Chrome's first ciphers, in its order. Node prefers AES-256. */
const BROWSER_CIPHERS = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'ECDHE-ECDSA-AES128-GCM-SHA256',
  'ECDHE-RSA-AES128-GCM-SHA256',
  'ECDHE-ECDSA-AES256-GCM-SHA384',
  'ECDHE-RSA-AES256-GCM-SHA384',
]

/** OpenSSL begins with these by default since version 3.5. BoringSSL would leave out the first. */
const BROWSER_GROUPS: readonly KeyExchangeGroup[] = ['X25519MLKEM768', 'X25519', 'P-256', 'P-384']

/**
 * OpenSSL's own list. Without it, the `openssl.cnf` of each machine would choose the groups, and workers could give a server
 * different work. It has no name before version 3.5, to which a distribution may link its Node.
 */
const OPENSSL_GROUPS = /^3\.[0-4]\./.test(process.versions.openssl) ? {} : { ecdhCurve: 'DEFAULT' }

/** BoringSSL's default list, with P-521 and Ed25519, which it accepts from a server only if they are named. */
const SIGNATURES = [
  'ecdsa_secp256r1_sha256',
  'rsa_pss_rsae_sha256',
  'rsa_pkcs1_sha256',
  'ecdsa_secp384r1_sha384',
  'rsa_pss_rsae_sha384',
  'rsa_pkcs1_sha384',
  'ecdsa_secp521r1_sha512',
  'rsa_pss_rsae_sha512',
  'rsa_pkcs1_sha512',
  'ed25519',
  'rsa_pkcs1_sha1',
].join(':')

/** Throws AppError `bad-input` if the TLS library lacks one of the groups. */
export function requireGroups(groups: readonly KeyExchangeGroup[] | undefined): void {
  const missing = groups?.find((group) => !isAvailable(group))
  if (missing === undefined) return
  const library = usesBoringSsl() ? 'BoringSSL' : `OpenSSL ${process.versions.openssl}`
  throw new AppError('bad-input', msg('tls.groupMissing', { library, group: missing }), {
    hint: msg('tls.groupsAvailable', { groups: KEY_EXCHANGE_GROUPS.filter(isAvailable).join(', ') }),
  })
}

/** Throws like {@link requireGroups}. */
export function offerOf(
  groups: readonly KeyExchangeGroup[] | undefined,
  limits: TlsLimits = {},
): Tls.SecureContextOptions {
  requireGroups(groups)
  const chosen = { ...limits, ciphers: ciphers(limits) }
  if (usesBoringSsl()) return { ...chosen, sigalgs: SIGNATURES, ecdhCurve: (groups ?? BROWSER_GROUPS).join(':') }
  return { ...chosen, ...(groups ? { ecdhCurve: withKeyShares(groups).join(':') } : OPENSSL_GROUPS) }
}

/** Without a choice, it changes only the order of Node's list, so that all servers stay reachable and `--tls-cipher-list` still counts. */
function ciphers({ ciphers: chosen, minVersion = 'TLSv1.2' }: TlsLimits): string {
  const usual = loadTls().DEFAULT_CIPHERS.split(':')
  const ordered = [...new Set([...BROWSER_CIPHERS.filter((cipher) => usual.includes(cipher)), ...usual])]
  const offered = chosen === undefined ? ordered : [...ordered.filter((cipher) => cipher.startsWith('TLS_')), ...chosen]
  // Only at this level does OpenSSL accept the signatures of TLS before 1.2.
  return [...offered, ...(minVersion < 'TLSv1.2' && !usesBoringSsl() ? ['@SECLEVEL=0'] : [])].join(':')
}

/**
 * A hello has a key for its first group. If that is a post-quantum one, BoringSSL adds a key for the first other group,
 * which saves older servers a round trip. OpenSSL does so for the groups with a star.
 */
function withKeyShares(groups: readonly KeyExchangeGroup[]): readonly string[] {
  const classic = groups.findIndex((group) => !group.includes('MLKEM'))
  return classic <= 0 ? groups : groups.map((group, i) => (i === 0 || i === classic ? `*${group}` : group))
}

function isAvailable(group: KeyExchangeGroup): boolean {
  try {
    loadTls().createSecureContext({ ca: [], ecdhCurve: group })
    return true
  } catch {
    return false
  }
}
