import { variablesOf } from '../expressions/template-text.ts'
import type { TransportSpec } from '../task.ts'

/** `transport.userCertificate` takes a client certificate from the row of each virtual user. */

export const CERTIFICATE_PARTS = ['cert', 'key', 'pfx'] as const
export type CertificatePart = (typeof CERTIFICATE_PARTS)[number]

type Transport = Pick<TransportSpec, 'userCertificate'> | undefined

export function certificateTexts(transport: Transport): { path: string; text: string }[] {
  return Object.entries<string>({ ...transport?.userCertificate }).map(([name, text]) => ({
    path: `transport.userCertificate.${name}`,
    text,
  }))
}

/** The names of the data files that it reads. A valid task has at most one. */
export function certificateData(transport: Transport): string[] {
  const variables = certificateTexts(transport).flatMap(({ text }) => variablesOf(text))
  return [...new Set(variables.flatMap((one) => (one.kind === 'data' ? one.data : [])))]
}

/** The fields that may name a secret column. One with more than a variable is a path. */
export function certificateSecrets(transport: Transport): string[] {
  const { cert, key = cert, pfx, passphrase } = transport?.userCertificate ?? {}
  return [key, pfx, passphrase].flatMap((text = '') => (/^\{\{[^{}]*\}\}$/.test(text) ? text : []))
}

/** Whether the value of a row is the content itself, and not the path of a file. PKCS#12 is written as base64. */
export function isInRow(part: CertificatePart, value: string): boolean {
  return part === 'pfx' ? /^MI[A-Za-z0-9+/\s]{260,}={0,2}\s*$/.test(value) : value.includes('-----BEGIN ')
}
