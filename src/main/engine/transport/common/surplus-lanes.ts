import type { Lane } from './lane.ts'

/** Limit of targets per thread whose connections stay open while they are unused. */
export const MAX_LANES = 1000

/**
 * Closes and removes the oldest unused lanes while there are more than {@link MAX_LANES}, and returns their keys.
 * Redirects and scripts can lead to any number of hosts, whose connections would otherwise use up the file descriptors.
 * @param kept lanes that must not be closed.
 */
export function closeSurplus<Key>(lanes: Map<Key, Lane>, kept: readonly (Lane | undefined)[]): Key[] {
  const closed: Key[] = []
  for (const [key, lane] of lanes) {
    if (lanes.size <= MAX_LANES) break
    if (lane.inFlight > 0 || lane.queued > 0 || (lane.held ?? 0) > 0 || kept.includes(lane)) continue
    lane.close()
    lanes.delete(key)
    closed.push(key)
  }
  return closed
}
