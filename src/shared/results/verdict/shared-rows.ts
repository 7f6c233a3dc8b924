import { count } from '../../format.ts'
import { msg } from '../../messages/en/load-change.ts'
import { texts } from '../../messages/message.ts'
import type { Run } from '../run.ts'
import type { RunEvent } from '../summary.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'
import { loadAfterEvents } from '../../task/workload/changed-load.ts'
import { rowsOfUsers } from '../../task/workload/user-rows.ts'
import { missingAccounts, usersWithRows } from '../../task/scenarios/user-numbers.ts'
import type { Judged } from './decide-ending.ts'

/** Adds a remark if users that were added during the run had to share accounts, which `reuse` allows. */
export function withSharedRows(
  judged: Judged,
  { spec, scenarioOf }: Pick<Run, 'spec' | 'scenarioOf'>,
  events: readonly RunEvent[],
): Judged {
  if (scenarioOf !== undefined || !Object.values(spec.data ?? {}).some(({ reuse }) => reuse)) return judged
  const workloads = workloadsIn(spec)
  const users = workloads.map(({ name, spec: own }) => {
    const ownEvents = events.filter(({ detail }) => (detail['scenario'] ?? name) === name)
    return usersWithRows(own, loadAfterEvents(own, ownEvents, events.at(-1)?.atMs ?? 0))
  })
  const specs = workloads.map((one) => one.spec)
  const missing = missingAccounts(specs, users, false)
  // If the planned users shared rows too, there was a warning before the start.
  if (missing === null || missing.rows < rowsOfUsers(specs, missing.name)) return judged
  const text = msg('change.sharedRows', {
    name: missing.name,
    rows: count(missing.rows),
    needed: count(missing.needed),
  })
  return { ...judged, remarks: [...(judged.remarks ?? []), texts({ text })] }
}
