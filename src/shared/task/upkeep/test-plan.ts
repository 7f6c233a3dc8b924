import { formatDuration } from '../../duration.ts'
import { durationInMs, isClosed, mostWrittenUsers } from '../load/load.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'
import { requireTaskSpec } from '../schema/task-schema.ts'
import { enabledSpec } from '../scenarios/enabled-spec.ts'
import type { StepSpec, TaskSpec } from '../task.ts'
import { EACH_TRANSACTION } from '../thresholds/threshold.ts'
import { stepsIn, transactionsIn } from '../workload/flow.ts'
import { dataUsed } from '../workload/large-texts.ts'
import { flowOfVisit, lastPauseMs, meanMs, visitLength } from '../workload/visit-length.ts'
import { logInOnce } from './login-once.ts'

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
export function plannedTask(recorded: TaskSpec, plan: TestPlan): TaskSpec {
  const { name = recorded.name, users, thresholds = [], loginOnce = false } = plan
  const task = requireTaskSpec({
    ...recorded,
    name,
    load: loadOf(recorded, plan),
    thresholds: [...new Set([...thresholds, ...recorded.thresholds])],
  })
  const loggedIn = (loginOnce ? logInOnce(task)?.task : undefined) ?? task
  return users === undefined ? loggedIn : withLastPause(loggedIn)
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

/** The threshold that 95 % of each click are faster than `limit`. */
export function responseThreshold(recorded: TaskSpec, limit: string): string {
  return `${transactionsIn(recorded.flow ?? []).length > 0 ? `${EACH_TRANSACTION}: ` : ''}p95<${limit}`
}

/** A recording ends with its last request. Without a pause there, a user would begin the next visit at once. */
function withLastPause(task: TaskSpec): TaskSpec {
  const { steps = [] } = task
  const pauses = steps.flatMap(({ thinkTime }) => thinkTime ?? []).toSorted((a, b) => meanMs(a) - meanMs(b))
  const thinkTime = pauses[Math.floor(pauses.length / 2)]
  if (thinkTime === undefined || lastPauseMs(task) > 0) return task
  const last = stepsIn(flowOfVisit(task)).at(-1)
  return { ...task, steps: steps.map((step): StepSpec => (step.name === last ? { ...step, thinkTime } : step)) }
}

/** How many virtual users of all scenarios take a row of this data. Scenarios with a rate count with their pool. */
export function usersOfData(task: TaskSpec, data: string): number {
  return workloadsIn(enabledSpec(task))
    .filter(({ spec }) => dataUsed(spec).includes(data))
    .reduce((sum, { spec: { load } }) => sum + (isClosed(load) ? mostWrittenUsers(load) : (load.userPool ?? 0)), 0)
}
