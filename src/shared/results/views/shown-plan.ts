import { planBorders, profileDuration, type LoadPlan } from '../../task/load/load.ts'
import type { RunView } from '../run.ts'

/** What a view shows of the planned load. */
export function planOf(load: LoadPlan): Pick<RunView, 'plan' | 'plannedMs' | 'users'> {
  if (load.model === 'open') return { plan: planBorders(load.profile), plannedMs: profileDuration(load.profile) }
  const users = load.users === undefined ? {} : { users: planBorders(load.users) }
  return { plan: [], plannedMs: load.durationMs, ...users }
}
