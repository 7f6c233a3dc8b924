import type { CapacityView } from '../results/capacity.ts'
import { upgradeSearch, type StoredSearch } from '../upgrade/search.ts'

export const SEARCHES_SETTING = 'capacity'

/** The last searches of a machine, newest first. They are one of its settings. */
export async function storedSearches(settings: {
  setting(key: string): Promise<string | null>
}): Promise<CapacityView[]> {
  return (JSON.parse((await settings.setting(SEARCHES_SETTING)) ?? '[]') as StoredSearch[]).map(upgradeSearch)
}
