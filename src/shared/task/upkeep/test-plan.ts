import { formatDuration } from '../../duration.ts'
import { durationInMs, isClosed, mostWrittenUsers } from '../load/load.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import { requireTaskSpec } from '../schema/task-schema.ts'
import { enabledSpec } from '../scenarios/enabled-spec.ts'
import type { LoadSpec, TaskSpec } from '../task.ts'
import { dataUsed } from '../stored/large-texts.ts'
import { visitLength } from '../workload/visit-length.ts'
import { logInOnce } from './login-once.ts'
import type { Reloads } from './login-values.ts'

/** What a tester decides about a recorded visit, to make it a load test. What is left out stays as it is. */
export interface TestPlan {
  name?: string | undefined
  /** Virtual users, instead of the recorded task's rate. */
  users?: number | undefined
  /** With `users`, both default to {@link proposedTimes}. */
  ramp?: string | undefined
  duration?: string | undefined
  /** In addition to those of the recorded task. */
  thresholds?: readonly string[] | undefined
  /** Each user logs in once, if the visit has a login. */
  loginOnce?: boolean | undefined
}

const RAMP_MS = 30_000
const MINUTE_MS = 60_000
/** The time for each response, when the length of a visit is estimated. */
const RESPONSE_MS = 500

/** Throws AppError `bad-input`, whose problems have the paths of a task, such as `load.ramp`. */
export function plannedTask(recorded: TaskSpec, plan: TestPlan, reloads?: Reloads): TaskSpec {
  const { name = recorded.name, thresholds = [], loginOnce = false } = plan
  const task = requireTaskSpec({
    ...recorded,
    name,
    load: loadOf(recorded, plan),
    thresholds: [...new Set([...thresholds, ...recorded.thresholds])],
  })
  return (loginOnce ? logInOnce(task, undefined, reloads)?.task : undefined) ?? task
}

/** A further scenario runs as long as the task, unless the plan says otherwise. Else the mix would change during a run. */
export function withTimesOf({ duration, ramp = '' }: Pick<LoadSpec, 'duration' | 'ramp'>, plan: TestPlan): TestPlan {
  if (duration === undefined || plan.duration !== undefined || durationInMs(plan.ramp) >= durationInMs(duration))
    return plan
  return { ...plan, duration, ramp: plan.ramp ?? ramp }
}

function loadOf(recorded: TaskSpec, { users, ramp, duration }: TestPlan): object {
  if (users === undefined) return { ...recorded.load, ...(ramp && { ramp }), ...(duration && { duration }) }
  const proposed = proposedTimes(recorded, duration)
  const rampUp = ramp ?? proposed.ramp
  return { users, ...(rampUp !== '' && { ramp: rampUp }), duration: duration ?? proposed.duration }
}

/** A run in which the last user has time for three visits. @param duration the ramp takes at most a quarter of it. */
export function proposedTimes(recorded: TaskSpec, duration?: string): { ramp: string; duration: string } {
  const minutes = Math.ceil((RAMP_MS + 3 * (visitLength(recorded, RESPONSE_MS)?.ms ?? 0)) / MINUTE_MS)
  const proposedMs = Math.max(2, minutes) * MINUTE_MS
  const rampMs = Math.min(RAMP_MS, Math.floor((durationInMs(duration) || proposedMs) / 4000) * 1000)
  return { ramp: rampMs === 0 ? '' : formatDuration(rampMs), duration: formatDuration(proposedMs) }
}

/** How many virtual users of all scenarios take a row of this data. Scenarios with a rate count with their pool. */
export function usersOfData(task: TaskSpec, data: string): number {
  return workloadsIn(enabledSpec(task))
    .filter(({ spec }) => dataUsed(spec).includes(data))
    .reduce((sum, { spec: { load } }) => sum + (isClosed(load) ? mostWrittenUsers(load) : (load.userPool ?? 0)), 0)
}
