/**
 * `changed`: a script has read the value and then replaced it, as for a counter. `late`: it was in use when another
 * process of the machine changed it.
 */
export const SHARED_USES = ['read', 'set', 'changed', 'late'] as const
export type SharedUse = (typeof SHARED_USES)[number]

/** The names of the values of `pm.shared`, by what the users of one machine have done with them. */
export type SharedUses = Partial<Record<SharedUse, string[]>>

/** For each use. */
export const MAX_SHARED_NAMES = 200
/** Stands for the names beyond the limit. */
export const FURTHER_NAMES = '…'

export function mergeSharedUses(one: SharedUses = {}, other: SharedUses = {}): SharedUses {
  const merged: SharedUses = {}
  for (const use of SHARED_USES) {
    const names = [...new Set([...(one[use] ?? []), ...(other[use] ?? [])])].sort()
    if (names.length > MAX_SHARED_NAMES) names.splice(MAX_SHARED_NAMES, Infinity, FURTHER_NAMES)
    if (names.length > 0) merged[use] = names
  }
  return merged
}

/** Of the names that were read, those that may be among the set ones. */
export function maybeAmong(read: readonly string[] = [], set: readonly string[] = []): string[] {
  if (set.length === 0) return []
  return read.filter((name) => name === FURTHER_NAMES || set.includes(name) || set.includes(FURTHER_NAMES))
}

export function namesText(names: readonly string[]): string {
  const all = [...new Set(names)]
  return (all.length > 5 ? [...all.slice(0, 5), FURTHER_NAMES] : all).join(', ')
}
