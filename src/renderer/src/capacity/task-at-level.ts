import { formatDuration } from '../../../shared/duration.ts'
import { PERIOD_SECONDS, significant } from '../../../shared/format.ts'
import { defined } from '../../../shared/records.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import { ownTerms, searchPlan, withLoads, type SearchBy } from '../../../shared/task/running/search-plan.ts'
import { enabledSpec } from '../../../shared/task/scenarios/enabled-spec.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { MAX_USERS } from '../../../shared/task/schema/parts/load-schema.ts'
import type { LoadSpec, ScenarioSpec, TaskSpec } from '../../../shared/task/task.ts'
import { ratePeriod, visitLength } from '../../../shared/task/workload/visit-length.ts'
import { peakOf } from '../../../shared/task/load/scaled-load.ts'
import { thresholdOfLogin } from '../../../shared/task/running/unmeasured-steps.ts'

/** A task for regular tests, a little below the capacity. */

const SHARE = 0.8
/** It runs for this many minutes, or visits if they are longer. */
const LENGTH = 5
/** For a script, whose visits are not known. */
const ASSUMED_VISIT_MS = 30_000

/** Null if there is nothing to save. */
export function savedLevel({ status, bounds: { holds }, by, shownPer = 's' }: CapacityView): number | null {
  if (status === 'running' || holds === null) return null
  const seconds = PERIOD_SECONDS[shownPer]
  return by === 'users' ? Math.max(1, Math.round(holds * SHARE)) : significant(holds * SHARE * seconds) / seconds
}

/** The task with a constant load, in the mix of the search. */
export function taskAtLevel(written: TaskSpec, by: SearchBy, level: number): TaskSpec {
  const task = enabledSpec(written)
  const plan = searchPlan(task, by)
  const parts = workloadsIn(plan.spec).map(({ spec }) => spec)
  const visits = parts.map((spec) => Math.round((visitLength(spec)?.ms ?? ASSUMED_VISIT_MS) / 1000) * 1000)
  const duration = formatDuration(LENGTH * Math.max(60_000, ...visits))
  // What one scenario gains by rounding, the next one loses.
  let owed = 0
  const changed = withLoads(task, (own, i) => {
    const [{ load, pacing }, visitMs] = [parts[i]!, visits[i]!]
    const amount = (peakOf(load) * level) / plan.level
    if (!isClosed(load))
      return defined<ScenarioSpec>({ ...own, pacing, load: { ...load, ...atRate(own, amount, visitMs), duration } })
    const connections = Math.max(1, Math.round(amount + owed))
    owed += amount - connections
    // As in the search, users are spread over a visit. Otherwise they would send bursts.
    // They log in during that ramp, so a threshold on the login needs it measured.
    const ramp = visitMs > 0 && { ramp: formatDuration(visitMs), ...(!thresholdOfLogin(own) && { excludeRamp: true }) }
    const thresholds = isClosed(own.load) ? own.thresholds : own.thresholds?.filter(isForUsers)
    return defined<ScenarioSpec>({ ...own, pacing, thresholds, load: { connections, ...ramp, duration } })
  })
  return by === 'users' && by !== ownTerms(task)
    ? { ...changed, thresholds: task.thresholds.filter(isForUsers) }
    : changed
}

function isForUsers(threshold: string): boolean {
  return !/^(?:rate|dropped|lag)\b[^:]*$/.test(threshold)
}

/** The virtual users of a flow become a pool, because their logins and cookies need one. */
function atRate(own: ScenarioSpec, perSecond: number, visitMs: number): LoadSpec {
  const shownPer = ratePeriod(own)
  const rate = significant(perSecond * PERIOD_SECONDS[shownPer]) / PERIOD_SECONDS[shownPer]
  const userPool = Math.min(MAX_USERS, Math.ceil(rate * (1 + visitMs / 500)))
  return { rate, ...(shownPer !== 's' && { shownPer }), ...(isClosed(own.load) && own.steps && { userPool }) }
}
