import { highestInitialUser } from '../../../shared/task/scenarios/scenario-users.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { mentions, withoutRunData, type ScriptSpec } from '../../../shared/task/script.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/**
 * The script for a new run: without the data of an earlier run, and with the number of users if the script reads it.
 * Scripts create that many accounts in `setup()` and choose one by `__VU`, so it is the highest number of a user.
 */
export function withPlannedUsers(spec: TaskSpec, given: ScriptSpec): ScriptSpec {
  const script = withoutRunData(given)
  if (!mentions(script, 'vusInitialized')) return script
  const parts = workloadsIn(spec).map((part) => part.spec)
  return { ...script, plannedUsers: highestInitialUser(parts) }
}
