import { isRecord } from './records.ts'

/**
 * Returns `after`, but reuses the parts of `before` that are equal. A bridge delivers new objects every second; reusing
 * the old ones keeps Vue from updating what did not change. For plain data only.
 */
export function reuseEqual<T>(before: unknown, after: T): T {
  if (before === after) return after
  if (Array.isArray(after)) return (Array.isArray(before) ? reuseItems(before, after) : after) as T
  return isRecord(before) && isRecord(after) ? (reuseValues(before, after) as T) : after
}

function reuseItems(before: readonly unknown[], after: readonly unknown[]): readonly unknown[] {
  let isSame = before.length === after.length
  const items: unknown[] = []
  for (let i = 0; i < after.length; i++) {
    const item = reuseEqual(before[i], after[i])
    if (!Object.is(item, before[i])) isSame = false
    items.push(item)
  }
  return isSame ? before : items
}

function reuseValues(before: Record<string, unknown>, after: Record<string, unknown>): Record<string, unknown> {
  const keys = Object.keys(after)
  let isSame = keys.length === Object.keys(before).length
  const items: [string, unknown][] = []
  for (const key of keys) {
    const isKnown = Object.hasOwn(before, key)
    const value = isKnown ? reuseEqual(before[key], after[key]) : after[key]
    if (!isKnown || !Object.is(value, before[key])) isSame = false
    items.push([key, value])
  }
  // Not assigned one by one, because a key may be called `__proto__`.
  return isSame ? before : Object.fromEntries(items)
}
