import { toRaw } from 'vue'
import { isRecord } from '../../../../shared/records.ts'

/** Copies a part of a form. Texts are shared with the original, so a large file costs nothing. */
export function deepCopy<T>(value: T): T {
  const raw = toRaw(value)
  if (Array.isArray(raw)) return raw.map(deepCopy) as T
  return isRecord(raw) ? (Object.fromEntries(Object.entries(raw).map(([key, one]) => [key, deepCopy(one)])) as T) : raw
}
