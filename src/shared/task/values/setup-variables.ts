import { VARIABLE_SCOPES } from '../code.ts'

/**
 * The values of a setup are texts by name. A variable that its code has set is among them a second time, as JSON under a
 * name that tells its scope. So each user finds it in that scope, with its type.
 */

/** `local` is `pm.variables`. */
export const SETUP_SCOPES = [...VARIABLE_SCOPES.filter((scope) => scope !== 'data'), 'local'] as const
export type SetupScope = (typeof SETUP_SCOPES)[number]

/** Instead of JSON, if the setup has removed the variable. */
export const REMOVED = ''

/** Before the JSON of a `Date`. */
export const DATE = 'Date '

/** No name in a task can end like this. */
export function scopedName(name: string, scope: SetupScope): string {
  return `${name}:${scope}`
}

/** The inverse of {@link scopedName}; null for other names. */
export function parseScopedName(text: string): { name: string; scope: SetupScope } | null {
  const scope = SETUP_SCOPES.find((one) => text.endsWith(`:${one}`))
  return scope === undefined ? null : { name: text.slice(0, -scope.length - 1), scope }
}
