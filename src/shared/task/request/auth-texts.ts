import type { AuthSpec } from '../task.ts'

/** Secret fields of each type of auth; their values are masked. */
export const SECRET_FIELDS: Record<AuthSpec['type'], readonly string[]> = {
  basic: ['password'],
  bearer: ['token'],
  'api-key': ['value'],
  oauth2: ['clientSecret'],
}

/** The text fields of an auth, each with its path in the task. */
export function authTexts(auth: AuthSpec | undefined): { path: string; text: string }[] {
  return Object.entries(auth ?? {})
    .filter(([name]) => name !== 'type' && name !== 'in' && name !== 'credentialsIn')
    .map(([name, value]: [string, string]) => ({ path: `auth.${name}`, text: value }))
}
