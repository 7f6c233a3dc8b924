import { resolvedText, variableNamesIn, type DeclaredVariables } from './declared.ts'

/** A variable that gives the host may also give a path or a query that is secret, as in the URL of a webhook. */

/** Such as `/api/v2`. Other words can be a secret, however plain they look. */
const COMMON_PATH = /^(?:\/(?:api|rest|graphql|v?\d{1,2}(?:\.\d{1,2})?)?)*$/i

/**
 * The secret variable that `inside` comes from, or null if a step may show it.
 * @param front the beginning of a URL, as it is written.
 * @param inside the part of its value behind the host.
 * @param behind what the request adds. Without it, the value is no base URL.
 */
export function secretPathName(
  { front, inside, behind }: Record<'front' | 'inside' | 'behind', string>,
  declared: DeclaredVariables,
): string | null {
  if (/^\/*$/.test(inside) || (COMMON_PATH.test(inside) && behind.startsWith('/'))) return null
  const isSecret = (name: string): boolean => declared.find(name)?.isSecret === true
  const open = resolvedText(front, (name) => (isSecret(name) ? undefined : declared.find(name)?.text))
  const secret = variableNamesIn(open).findLast(isSecret)
  return secret === undefined || open.endsWith(inside) ? null : secret
}
