import { count, rate } from '../../format.ts'
import { msg } from '../../messages/en/flow.ts'
import { msg as apiMsg } from '../../messages/en/api.ts'
import { texts, type Message } from '../../messages/message.ts'
import { isClosed, writtenIterations } from '../../task/load/load.ts'
import { workloadsIn } from '../../task/scenarios/scenarios.ts'
import { missingAccounts, usersWithRows } from '../../task/scenarios/user-numbers.ts'
import type { RunEvent, Summary } from '../summary.ts'
import { loadAfterEvents } from '../../task/workload/changed-load.ts'
import { lastingUsers, rowsOfUsers } from '../../task/users/user-rows.ts'
import { SIGNIFICANT_SHARE } from './verdict.ts'
import { taskLoad } from '../../task/workload/task-load.ts'
import type { Evidence } from '../counting/figures/evidence.ts'
import type { Run } from '../run.ts'
import type { Judged } from './decide-ending.ts'
import type { Workload } from '../../task/workload.ts'

/** Warnings that virtual users have sent another load than the task describes. Each scenario has its own. */

interface Ended {
  spec: Workload
  evidence: Pick<Evidence, 'limits'>
  results: Pick<Summary, 'requests' | 'ledger' | 'steps'>
}

export function raisedByFailures({ spec, results: { requests, ledger } }: Ended): Message | null {
  const { pausesSkipped = 0 } = requests
  if (pausesSkipped <= SIGNIFICANT_SHARE * ledger.completed) return null
  // No user has started again.
  if (ledger.started <= lastingUsers(spec.load)) return null
  return msg('users.loadRaised', { n: count(pausesSkipped), completed: count(ledger.completed) })
}

export function unstartedUsers({ spec, results: { requests } }: Ended): Message | null {
  if (requests.unstartedUsers === undefined) return null
  const users = { n: count(requests.unstartedUsers), users: count(lastingUsers(spec.load)) }
  const isByTotal = writtenIterations(spec.load) !== undefined && taskLoad(spec).endsWith === null
  return msg(isByTotal ? 'users.iterationsUsedUp' : 'users.rowsUsedUp', users)
}

export function lateForMoment({ results: { requests } }: Ended): Message | null {
  const { lateUsers = 0, punctualUsers = 0 } = requests
  const all = lateUsers + punctualUsers
  if (lateUsers <= SIGNIFICANT_SHARE * all) return null
  return msg('moment.late', { n: count(lateUsers), all: count(all) })
}

/** k6 drops an iteration for each user that it adds. That matters if they are many, or if a threshold counts them. */
export function unplannedUsers({ spec, results: { requests, ledger } }: Ended): Message | null {
  const { unplannedUsers: users } = requests
  if (users === undefined) return null
  const isJudged = [...spec.thresholds, ...(spec.script?.wholeThresholds ?? [])].some((one) => /^"?dropped/.test(one))
  return isJudged || users > SIGNIFICANT_SHARE * ledger.started ? msg('users.unplanned', { n: count(users) }) : null
}

/** Steps with `once: leave` belong to no iteration, so the error rate does not show their failures. */
export function failedLogouts({ spec, results: { steps } }: Ended): Message | null {
  const names = spec.steps?.flatMap(({ name, once, onFailure }) =>
    once === 'leave' && onFailure !== 'continue' ? [name] : [],
  )
  const step = steps.find(
    ({ name, failed, requests }) => names?.includes(name) && failed > SIGNIFICANT_SHARE * requests,
  )
  return step === undefined
    ? null
    : msg('leave.failed', { name: step.name, n: count(step.failed), users: count(step.requests) })
}

export function missedCleanups({ results: { requests } }: Pick<Ended, 'results'>): Message | null {
  return requests.missedCleanups === undefined ? null : msg('cleanup.missed', { n: count(requests.missedCleanups) })
}

/** Sessions end now and then. A task that keeps sending its first refresh token has every second refresh refused. */
const USUALLY_REFUSED = 0.25

export function refusedRefreshes({ results: { requests } }: Ended): Message | null {
  const { refreshes = 0, refusedRefreshes: refused = 0 } = requests
  if (refused <= USUALLY_REFUSED * (refreshes + refused)) return null
  return msg('refresh.oftenRefused', { n: count(refused), all: count(refreshes + refused) })
}

export function retriedRequests({ results: { requests } }: Ended): Message | null {
  const { refusals = 0, retries = 0, sent } = requests
  if (refusals + retries === 0) return null
  return refusals > retries
    ? msg('retry.unsent', { n: count(refusals), requests: count(sent), left: count(refusals - retries) })
    : msg('retry.hidden', { n: count(retries), requests: count(sent) })
}

export function slowedUsers({ spec, evidence }: Ended): Message | null {
  const { maxRate } = evidence.limits
  // A load with a rate has the warning that it was not reached.
  if (maxRate === null || !isClosed(spec.load)) return null
  return msg('users.heldBack', { rate: rate(maxRate, 'req/s') })
}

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
  const text = apiMsg('change.sharedRows', {
    name: missing.name,
    rows: count(missing.rows),
    needed: count(missing.needed),
  })
  return { ...judged, remarks: [...(judged.remarks ?? []), texts({ text })] }
}
