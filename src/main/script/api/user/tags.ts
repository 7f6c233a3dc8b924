import type { ScriptTags } from '../../host.ts'

/**
 * Merges the virtual user's tags (`exec.vu.tags`) with those that the script passes to one request, check or metric.
 */
export function joinedTags(ofUser: ScriptTags | null, own: unknown): ScriptTags | null {
  if (typeof own !== 'object' || own === null) return ofUser
  return ofUser === null ? (own as ScriptTags) : { ...ofUser, ...own }
}
