import { parseTemplate } from '../expressions/template-text.ts'
import { MASK, MASKED_KEY } from '../masking.ts'
import type { Plain } from './masked-values.ts'

/**
 * The fields of a task that are secret by their place. Screens, reports, project files, drafts and error samples all
 * follow this table. Values that are secret by their name are in `secret-names.ts`.
 */

export interface SecretKind {
  /** What is shown instead. The field stays valid. */
  mask: (value: string) => string
  /** Whether `{{env.NAME}}` can stand for the value. */
  takesVariables: boolean
  /** Matches the secret, if the rest of the value is public. */
  part?: RegExp
  /** The texts that a response or an error could repeat. A private key is never sent. */
  echoes?: (value: string) => string[]
}

const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*-----END [A-Z ]*PRIVATE KEY-----\r?\n?/

const TEXT: SecretKind = { mask: () => MASK, takesVariables: true, echoes: (value) => [value] }
const KEY: SecretKind = { mask: () => MASKED_KEY, takesVariables: false }

export type SecretGroup = 'auth' | 'transport' | 'monitor'

export const SECRET_FIELDS: Readonly<Record<SecretGroup, Readonly<Record<string, SecretKind>>>> = {
  auth: { password: TEXT, token: TEXT, value: TEXT, clientSecret: TEXT, secretAccessKey: TEXT, sessionToken: TEXT },
  transport: {
    key: KEY,
    // Until the task is parsed, a certificate can contain its key.
    cert: { mask: (pem) => pem.replace(PRIVATE_KEY, MASKED_KEY), takesVariables: false, part: PRIVATE_KEY },
    pfx: { mask: () => MASK, takesVariables: false },
    passphrase: TEXT,
    proxy: { mask: maskProxy, takesVariables: false, part: /(?<=^|\/\/)[^:@/]*:[^@/]*@/, echoes: passwordsOf },
  },
  monitor: { key: { ...KEY, takesVariables: true } },
}

export function secretKindOf(group: SecretGroup, name: string): SecretKind | undefined {
  return Object.hasOwn(SECRET_FIELDS[group], name) ? SECRET_FIELDS[group][name] : undefined
}

/** A text that consists only of variables names a secret, but does not contain it. */
export function holdsSecret({ part, takesVariables }: SecretKind, value: string): boolean {
  return part?.test(value) ?? (value !== '' && !(takesVariables && isReference(value)))
}

/** The fields of the table that are set. */
export function secretFieldsIn(
  group: SecretGroup,
  fields: object,
): { name: string; value: string; kind: SecretKind }[] {
  return Object.entries(SECRET_FIELDS[group]).flatMap(([name, kind]) => {
    const value = (fields as Plain)[name]
    return typeof value === 'string' ? { name, value, kind } : []
  })
}

export function maskFields<T extends object>(group: SecretGroup, fields: T): T {
  const secrets = secretFieldsIn(group, fields).filter(({ kind, value }) => holdsSecret(kind, value))
  return { ...fields, ...Object.fromEntries(secrets.map(({ name, value, kind }) => [name, kind.mask(value)])) }
}

/** Replaces each mask by the stored value that it stands for. */
export function unmaskedFields<T extends object>(group: SecretGroup, fields: T, stored: object): T {
  const known = secretFieldsIn(group, stored).filter(
    ({ name, value, kind }) => (fields as Plain)[name] === kind.mask(value),
  )
  return { ...fields, ...Object.fromEntries(known.map(({ name, value }) => [name, value])) }
}

/** The names of the fields that are masked. */
export function maskedFields(group: SecretGroup, fields: object): string[] {
  return secretFieldsIn(group, fields)
    .filter(({ value }) => value.includes(MASK))
    .map(({ name }) => name)
}

/** What must be removed from responses and errors. @param fill replaces variables by their values. */
export function echoesOf(group: SecretGroup, fields: object, fill: (text: string) => string = String): string[] {
  return secretFieldsIn(group, fields).flatMap(
    ({ value, kind }) => kind.echoes?.(kind.takesVariables ? fill(value) : value) ?? [],
  )
}

export function isReference(text: string): boolean {
  const parsed = parseTemplate(text)
  return parsed.ok && parsed.parts.length > 0 && parsed.parts.every((part) => typeof part !== 'string')
}

/** The URL of a proxy with its password masked. It can be written without a scheme. */
export function maskProxy(proxy: string): string {
  return proxy.replace(/^((?:[^/]*\/\/)?[^:@/]*):[^@/]*@/, `$1:${MASK}@`)
}

function passwordsOf(url: string): string[] {
  const password = URL.parse(url)?.password ?? ''
  try {
    return [decodeURIComponent(password)]
  } catch {
    return [password]
  }
}
