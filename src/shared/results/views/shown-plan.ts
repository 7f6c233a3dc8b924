import { AWAITED_START_MS, knownBorders, type LoadPlan } from '../../task/load/load.ts'
import { sendingEndMs } from '../../task/load/run-rates.ts'
import type { RunView } from '../run.ts'

/** What a view shows of the planned load. While a scenario waits for others, neither its load nor the end is known. */
export function planOf(load: LoadPlan): Pick<RunView, 'plan' | 'plannedMs' | 'users'> {
  const endMs = sendingEndMs(load, null)
  const plannedMs = endMs < AWAITED_START_MS ? endMs : null
  if (load.model === 'open') return { plan: knownBorders(load.profile), plannedMs }
  const users = load.users === undefined ? {} : { users: knownBorders(load.users) }
  return { plan: [], plannedMs, ...users }
}
