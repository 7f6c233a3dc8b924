import type { CapacityView } from '../results/capacity.ts'

/** A capacity search as the settings or a result file have it. Those of 0.1.0 and 0.2.0 were all by rate. */
export type StoredSearch = Omit<CapacityView, 'by'> & Partial<Pick<CapacityView, 'by'>>

/** Converts a capacity search of any release to today's format. Figures that it has not measured stay missing. */
export function upgradeSearch(search: StoredSearch): CapacityView {
  return { ...search, by: search.by ?? 'rate' }
}
