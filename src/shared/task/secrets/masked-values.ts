import { ofEach } from '../../records.ts'
import { MASK, MASKED_KEY } from '../masking.ts'

/** Replaces the secrets in a map such as `env` or `files` by masks, and puts the stored values back later. */

export type Plain = Record<string, unknown>

/** Shown instead of a file that contains a private key. Files are stored in base64, so the mask is too. */
export const MASKED_FILE: string = new TextEncoder().encode(MASKED_KEY).toBase64()

export function maskAllValues(values: Record<string, string>): Record<string, string> {
  return ofEach(values, () => MASK)
}

/** Replaces each mask by the stored value with the same name, or with the name that it had before it was renamed. */
export function unmaskedValues(values: Plain, stored: Plain = {}): Plain {
  return ofEach(values, (value, name) => {
    const known = isMask(value)
      ? [formerName(value) ?? name, name].find((one) => Object.hasOwn(stored, one))
      : undefined
    return known === undefined ? value : stored[known]
  })
}

/** The inverse of `renamedMask`. */
function formerName(value: unknown): string | undefined {
  return typeof value === 'string' && value.startsWith(`${MASK}(`) ? /\(([\w-]+)\)$/.exec(value)?.[1] : undefined
}

/** Returns the paths of the masked values, also of those that have a mask in each line. @param at the path of `values` in the task. */
export function masksIn(values: Plain, at: string): string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    isMask(value) || String(value).includes(MASK) ? [`${at}.${name}`] : [],
  )
}

export function objectOf(value: unknown): Plain | null {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Plain) : null
}

export function isMask(value: unknown): boolean {
  return value === MASK || value === MASKED_FILE || formerName(value) !== undefined
}
