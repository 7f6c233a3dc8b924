import { isClosed, totalIterations } from '../../task/load/load.ts'
import type { RunView } from '../run.ts'
import { scenariosOrTask } from '../../task/parts.ts'

/** The ways to change the load during a run. */
export type LoadSetting = 'rate' | 'users' | 'scale'

/** What can be changed of a run or of one of its scenarios, the most direct way first. */
export function loadSettingsOf({ run: { spec }, scenarios = [] }: RunView, scenario?: string): LoadSetting[] {
  // A capacity search sets its load itself.
  if (spec.tags['capacity'] !== undefined) return []
  const hasEnded = (name: string): boolean => scenarios.some((one) => one.name === name && one.verdict != null)
  const loads = scenariosOrTask(spec)
    .filter(([name]) => name === (scenario ?? name) && !hasEnded(name))
    .map(([, { load }]) => load)
  const closed = loads.filter(isClosed)
  const ofRates: LoadSetting[] = closed.length < loads.length ? ['rate'] : []
  if (loads.length === 0 || closed.some((load) => totalIterations(load) !== undefined)) return ofRates
  return closed.length === 0 ? ['rate', 'scale'] : [...ofRates, 'users', 'scale']
}
