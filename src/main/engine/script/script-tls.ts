import type { SecureVersion } from 'node:tls'
import { isRecord } from '../../../shared/records.ts'
import type { TlsLimits } from '../transport/common/tls-offer.ts'

/** Reads the options `tlsVersion` and `tlsCipherSuites` of a k6 script. */

export const TLS_VERSIONS: Readonly<Record<string, SecureVersion>> = {
  'tls1.0': 'TLSv1',
  'tls1.1': 'TLSv1.1',
  'tls1.2': 'TLSv1.2',
  'tls1.3': 'TLSv1.3',
}

/** The lowest and the highest version, as written. An empty one is not set. */
export function writtenVersions(tlsVersion: unknown): [min: unknown, max: unknown] {
  return isRecord(tlsVersion)
    ? [tlsVersion['min'] ?? '', tlsVersion['max'] ?? '']
    : [tlsVersion ?? '', tlsVersion ?? '']
}

/** Undefined if the options set neither. */
export function tlsLimitsOf({ tlsVersion, tlsCipherSuites }: Record<string, unknown> = {}): TlsLimits | undefined {
  const [minVersion, maxVersion] = writtenVersions(tlsVersion).map((name) => TLS_VERSIONS[String(name)])
  const suites = Array.isArray(tlsCipherSuites) ? tlsCipherSuites.map(String) : []
  const ciphers = suites.filter((name) => name.includes('_WITH_')).map(openSslName)
  const limits = {
    ...(minVersion && { minVersion }),
    ...(maxVersion && { maxVersion }),
    ...(ciphers.length > 0 && { ciphers }),
  }
  return Object.keys(limits).length === 0 ? undefined : limits
}

/** `TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA` → `ECDHE-RSA-AES128-SHA`. */
function openSslName(suite: string): string {
  return suite
    .replace(/^TLS_(?:RSA_WITH_)?|WITH_|(?<=POLY1305)_SHA256|(?<=RC4)_128/g, '')
    .replace('3DES_EDE_CBC', 'DES_CBC3')
    .replace(/AES_(\d+)(?:_CBC)?/, 'AES$1')
    .replaceAll('_', '-')
}
