import { plannedTotal, type LoadPlan } from '../load/load.ts'
import { withoutShownPer } from '../load/written-load.ts'
import { withoutMonitors } from '../scenarios/without-monitors.ts'
import type { Task, TaskSpec } from '../task.ts'
import { unknownField } from './known-fields.ts'
import { LOAD_FEATURES, START_FEATURES, TASK_FEATURES, type Role, type Table } from './newer-features.ts'

/** A field or feature of the task that a worker with this minor version of the protocol does not know, or null. */
export function unsupportedByWorker(task: TaskSpec, minor: number): string | null {
  const spec = withoutShownPer(withoutMonitors(task))
  return unknownField(spec, minor) ?? firstLacking(TASK_FEATURES, spec, 'worker', minor)
}

/** The same for a master, which also judges the thresholds and divides a task into its scenarios. */
export function unsupportedByMaster(spec: TaskSpec, minor: number): string | null {
  return unsupportedByWorker(spec, minor) ?? firstLacking(TASK_FEATURES, spec, 'master', minor)
}

/** Like {@link unsupportedByMaster}, but also for the environment, profile and factor with which a task is started. */
export function unsupportedStart(start: Pick<Task, 'spec' | 'environment'>, minor: number): string | null {
  return firstLacking(START_FEATURES, start, 'master', minor) ?? unsupportedByMaster(start.spec, minor)
}

export function unsupportedLoad(load: LoadPlan, minor: number): string | null {
  return firstLacking(LOAD_FEATURES, load, 'worker', minor)
}

/** Older workers would shift the arrivals of a script by half an interval. With one of them, all nodes do so. */
export function withoutPhase(load: LoadPlan): LoadPlan {
  if (load.model === 'closed') return load
  const { phase: _, ...profile } = load.profile
  return plannedTotal(profile) === 0 ? load : { ...load, profile }
}

function firstLacking<T>(table: Table<T>, whole: T, node: Role, minor: number): string | null {
  // A master asks several times per second, so parts are listed only for rows that apply.
  const applies = (entry: Table<never>[number]): boolean =>
    'rows' in entry ? entry.rows.some(applies) : entry[1] > minor && entry[2] === node
  for (const entry of table.filter(applies)) {
    if ('rows' in entry) {
      for (const part of entry.partsOf(whole)) {
        const feature = firstLacking(entry.rows, part as never, node, minor)
        if (feature !== null) return feature
      }
    } else {
      const [name, , , find] = entry
      const found = find(whole)
      if (found) return found === true ? name : found
    }
  }
  return null
}
