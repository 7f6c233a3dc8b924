import { MASK } from '../../../../shared/task/masking.ts'
import { AUTH_TYPES } from '../../../../shared/task/schema/parts/auth-schema.ts'
import { SECRET_FIELDS } from '../../../../shared/task/secrets/secret-fields.ts'
import type { AuthSpec } from '../../../../shared/task/task.ts'

/**
 * Authentication as the form holds it. Fields of the types that are not selected are kept, but not sent to the parser.
 */
export interface AuthForm {
  type: AuthSpec['type'] | 'none'
  username: string
  password: string
  token: string
  name: string
  in: 'header' | 'query'
  value: string
  tokenUrl: string
  clientId: string
  clientSecret: string
  scope: string
  audience: string
  credentialsIn: 'header' | 'body'
  accessKeyId: string
  secretAccessKey: string
  sessionToken: string
  region: string
  service: string
  domain: string
  workstation: string
}

export const AUTH_CHOICES = ['none', ...AUTH_TYPES] as const

const EMPTY: AuthForm = {
  type: 'none',
  username: '',
  password: '',
  token: '',
  name: 'X-Api-Key',
  in: 'header',
  value: '',
  tokenUrl: '',
  clientId: '',
  clientSecret: '',
  scope: '',
  audience: '',
  credentialsIn: 'header',
  accessKeyId: '',
  secretAccessKey: '',
  sessionToken: '',
  region: '',
  service: '',
  domain: '',
  workstation: '',
}

const FIELDS: Record<AuthSpec['type'], readonly (keyof AuthForm)[]> = {
  basic: ['username', 'password'],
  bearer: ['token'],
  'api-key': ['name', 'in', 'value'],
  oauth2: ['tokenUrl', 'clientId', 'clientSecret', 'scope', 'audience', 'credentialsIn'],
  aws: ['accessKeyId', 'secretAccessKey', 'sessionToken', 'region', 'service'],
  digest: ['username', 'password'],
  ntlm: ['username', 'password', 'domain', 'workstation'],
}
const OPTIONAL: ReadonlySet<keyof AuthForm> = new Set(['scope', 'audience', 'sessionToken', 'domain', 'workstation'])
const SECRETS = Object.keys(SECRET_FIELDS.auth) as (keyof AuthForm)[]

export function authForm(auth: AuthSpec | undefined): AuthForm {
  return { ...EMPTY, ...auth }
}

export function authInput(form: AuthForm): { auth?: Record<string, string> } {
  if (form.type === 'none') return {}
  const fields = FIELDS[form.type].filter((name) => form[name] !== '' || !OPTIONAL.has(name))
  return { auth: { type: form.type, ...Object.fromEntries(fields.map((name) => [name, form[name]])) } }
}

/** The authentication of a scenario or step. Null if it is inherited. */
export function ownAuthForm(auth: AuthSpec | 'none' | undefined): AuthForm | null {
  return auth === undefined ? null : authForm(auth === 'none' ? undefined : auth)
}

export function ownAuthInput(form: AuthForm | null): { auth?: Record<string, string> | 'none' } {
  return form === null ? {} : { auth: 'none', ...authInput(form) }
}

/** Removes secrets. Masks and references to variables are not secret and stay. */
export function withoutAuthSecrets(form: AuthForm): AuthForm {
  const secrets = SECRETS.filter((name) => !form[name].includes('{{') && !form[name].startsWith(MASK))
  return { ...form, ...Object.fromEntries(secrets.map((name) => [name, ''])) }
}

/** Restores the removed secrets from the stored task. */
export function withAuthSecrets(form: AuthForm, stored: AuthForm | undefined): AuthForm {
  const removed = SECRETS.filter((name) => form[name] === '')
  return { ...form, ...Object.fromEntries(removed.map((name) => [name, stored?.[name] ?? ''])) }
}

/** Empties the secrets that are masked. */
export function withoutMasks(form: AuthForm): AuthForm {
  return { ...form, ...Object.fromEntries(SECRETS.filter((name) => form[name] === MASK).map((name) => [name, ''])) }
}
