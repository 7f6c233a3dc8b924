import type { Assignment } from '../../../shared/cluster/cluster.ts'
import type { Absence } from '../../../shared/results/sample.ts'
import { usersAt } from '../../../shared/task/load/load.ts'
import { userCount } from '../../../shared/cluster/user-progress.ts'

/**
 * The virtual users that should already be running when a node begins at `atMs` of the run. Unlike arrivals, they cannot
 * catch up. Null if there are none, or if the node has got its share only during the run.
 */
export function lateStart({ load, share, shareFromMs }: Assignment, atMs: number): Absence | null {
  if (load.model === 'open' || shareFromMs > 0 || atMs <= 0) return null
  const users = Math.round((usersAt(load, atMs) * userCount(load, share)) / load.connections)
  return users > 0 ? { cause: 'late-start', users, atMs } : null
}
