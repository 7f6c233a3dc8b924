import { parseTemplate } from '../expressions/template-text.ts'
import { MASK } from '../masking.ts'
import { SECRET_FIELDS } from '../request/auth-texts.ts'
import type { AuthSpec } from '../task.ts'
import type { Plain } from './masked-values.ts'

export function maskAuth<Auth extends AuthSpec>(auth: Auth): Auth {
  const secrets = SECRET_FIELDS[auth.type]
  return Object.fromEntries(
    Object.entries(auth).map(([name, value]: [string, string]) => [
      name,
      secrets.includes(name) ? maskText(value) : value,
    ]),
  ) as unknown as Auth
}

/** A text that consists only of variables stays visible: it names the secret but does not contain it. */
export function maskText(text: string): string {
  return text === '' || isReference(text) ? text : MASK
}

export function isReference(text: string): boolean {
  const parsed = parseTemplate(text)
  return parsed.ok && parsed.parts.length > 0 && parsed.parts.every((part) => typeof part !== 'string')
}

export function unmaskedAuth(auth: Plain, stored: AuthSpec): Plain {
  if (auth['type'] !== stored.type) return auth
  return Object.fromEntries(
    Object.entries(auth).map(([name, value]) => [
      name,
      value === MASK && SECRET_FIELDS[stored.type].includes(name) ? (stored as unknown as Plain)[name] : value,
    ]),
  )
}
