import type { Summary } from '../results/summary.ts'
import { connectsEachUser } from '../task/running/held-users.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import type { TaskSpec } from '../task/task.ts'

/** How many users of a level have the connection that the task makes each of them hold. */
export interface ConnectedUsers {
  /** Those who must have one. */
  users: number
  /** The most of them that had one at the same time. */
  connected: number
  /** Those who got none, although they have neither lost one nor logged in again. No threshold shows a user who waits. */
  missing: number
}

export function connectedUsers(summary: Summary, task: TaskSpec): ConnectedUsers {
  const all = { users: 0, connected: 0, missing: 0 }
  for (const [i, { spec }] of workloadsIn(task).entries()) {
    if (!connectsEachUser(spec)) continue
    const { run, stream, requests } = summary.scenarios?.[i] ?? summary
    const [users, { mostOpen = 0, lost = 0 }] = [run.users ?? 0, stream?.held ?? {}]
    all.users += users
    all.connected += Math.min(users, mostOpen)
    all.missing += Math.max(0, users - mostOpen - lost - (requests.relogins ?? 0))
  }
  return all
}

/**
 * The level whose users would all have been connected; undefined if none was missing. A server that drops connections has
 * had more than it can keep.
 */
export function connectedLevel(failed: number, { users, connected, missing }: ConnectedUsers): number | undefined {
  return missing > 0 ? (failed * connected) / users : undefined
}
