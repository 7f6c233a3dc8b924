import { isRecord } from '../../../../shared/records.ts'

/** Reads JSON of a server, in which any field may be missing or have another type. */

export type Fields = Readonly<Record<string, unknown>>

/** Stands for everything that is no object. */
export const NONE: Fields = {}

export function fields(value: unknown): Fields {
  return isRecord(value) ? value : NONE
}

export function first(list: unknown): Fields {
  return Array.isArray(list) ? fields(list[0]) : NONE
}

export function isFilled(value: unknown): boolean {
  return typeof value === 'string' ? value !== '' : typeof value === 'object' && Object.keys(value ?? NONE).length > 0
}
