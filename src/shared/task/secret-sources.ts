/**
 * The values of `--secret-source` are kept among the variables of a script, so that they are stored and masked like
 * those. Their names are ones that no environment has, and `__ENV` leaves them out.
 */

const PREFIX = 'secret='
export const DEFAULT_SOURCE = 'default'
/** Marks the variables that are secrets of an environment. No source of the user has this name. */
export const ENVIRONMENT_SOURCE = ''

export function secretName(source: string, key: string): string {
  return `${PREFIX}${source}=${key}`
}

export function isSecretOfSource(name: string): boolean {
  return name.startsWith(PREFIX)
}

export function withoutSourceSecrets(env: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !isSecretOfSource(name)))
}
