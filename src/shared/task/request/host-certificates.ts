import type { HostCertificate } from '../task.ts'

export const MAX_CERTIFICATES = 20
export const CERTIFICATE_HOST: RegExp = /^(?:[\w.*-]+|\[[\da-fA-F:]+\])(?::[\d*]+)?$/
export const CERTIFICATE_SECRETS = ['key', 'pfx', 'passphrase'] as const

const patterns = new WeakMap<object, RegExp>()

/** The first one for this server. @param host without brackets. */
export function certificateFor<One extends Pick<HostCertificate, 'host'>>(
  certificates: readonly One[] | undefined,
  host: string,
  port: number,
): One | undefined {
  const name = host.includes(':') ? `[${host}]` : host
  return certificates?.find((one) => patternOf(one).test(`${name}:${port}`))
}

function patternOf(certificate: Pick<HostCertificate, 'host'>): RegExp {
  return patterns.getOrInsertComputed(certificate, () => {
    const texts = certificate.host.split(/\*+/).map((text) => RegExp.escape(text))
    return new RegExp(`^${texts.join('.*')}(?::\\d+)?$`, 'i')
  })
}

export function hasHostCertificates({ certificates }: Record<string, unknown>): boolean {
  return Array.isArray(certificates) && certificates.length > 0
}
