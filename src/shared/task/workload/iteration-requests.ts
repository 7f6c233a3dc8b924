import { hasStepCode } from '../code.ts'
import { isChallengeAuth } from '../request/auth-texts.ts'
import { sumOfFlow } from '../steps/flow.ts'
import { loadsFiles, maxRequests } from '../steps/steps.ts'
import type { TaskSpec } from '../task.ts'
import { keepsUsers } from '../users/user-rows.ts'
import { flowOfVisit } from './visit-length.ts'

/** What a task tells about the number of requests in an iteration. Loads with a rate are fitted to `--max-rate` by it. */
export interface IterationRequests {
  /** Each iteration sends this many, unless a step fails or code skips it. */
  least: number
  /** No iteration sends more. */
  isExact: boolean
}

/** The master asks in each round, for each node. */
const known = new WeakMap<TaskSpec, IterationRequests>()

export function iterationRequests(spec: TaskSpec): IterationRequests {
  const found = known.get(spec) ?? countedIn(spec)
  known.set(spec, found)
  return found
}

function countedIn(spec: TaskSpec): IterationRequests {
  const { steps, script, transport, auth } = spec
  const logins = keepsUsers(spec.load) ? [] : (steps ?? []).filter(({ once }) => once === 'user')
  const least = steps === undefined ? 1 : logins.length + sumOfFlow(flowOfVisit(spec), 'min', () => 1)
  const answersChallenges = [auth, ...(steps ?? []).map((step) => step.auth)].some(isChallengeAuth)
  const hasFurther = transport.follow || answersChallenges || hasStepCode(spec) || loadsFiles(spec)
  const hasLeave = steps?.some(({ once }) => once === 'leave') === true
  return { least, isExact: script === undefined && !hasFurther && !hasLeave && maxRequests(spec) === least }
}
