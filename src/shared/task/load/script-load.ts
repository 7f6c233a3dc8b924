import { k6Duration, k6DurationMs } from '../k6-duration.ts'
import {
  durationInMs,
  isClosed,
  plannedIterations,
  plannedUserCount,
  userStages,
  writtenIterations,
  writtenUsers,
  type LoadPlan,
} from './load.ts'
import { scenarioName, scenarioOptions, type ScriptSpec } from '../script.ts'
import type { TaskSpec } from '../task.ts'
import { hasScenarios } from '../parts.ts'

/** The options of a k6 script that limit its load, and that the `load` of its task does not contain. */

/** The defaults of k6. */
const GRACEFUL_RAMP_DOWN_MS = 30_000
const MAX_DURATION_MS = 600_000

/** The most HTTP requests per second of the whole run; null without a limit. */
export function rpsOf(script: Pick<ScriptSpec, 'options'> | undefined): number | null {
  const rps = script?.options?.['rps']
  return typeof rps === 'number' && rps > 0 ? rps : null
}

/**
 * Whether each virtual user has its own number of iterations. The load of a script with the executor `per-vu-iterations`
 * has their total. The executor no longer applies if a flag has changed that load.
 */
export function countsPerUser({ script, load }: Pick<TaskSpec, 'script' | 'load'>): boolean {
  if (load.iterationsPerUser !== undefined) return true
  if (script === undefined || !isClosed(load) || durationInMs(load.warmup) > 0) return false
  const { executor, iterations = 1 } = scenarioOptions(script)
  return executor === 'per-vu-iterations' && writtenIterations(load) === Number(writtenUsers(load)) * Number(iterations)
}

/** How many users a script states for its rate. */
export function preAllocatedOf({ script }: Pick<TaskSpec, 'script'>, load: LoadPlan): number | undefined {
  if (script === undefined || load.model === 'closed') return undefined
  const users = Number(scenarioOptions(script)['preAllocatedVUs'])
  return Number.isNaN(users) ? undefined : Math.min(load.maxInFlight, users)
}

/** Keeps arrivals off the borders of seconds and stages. */
const MARGIN = 2 ** -16
/** In k6, a constant rate begins with an iteration, and a ramping one waits until a whole iteration is due. */
const PHASES = new Map([
  ['constant-arrival-rate', MARGIN],
  ['ramping-arrival-rate', 1 - MARGIN],
])

/** See `LoadProfile.phase`. */
export function phaseOf({ script, load }: Pick<TaskSpec, 'script' | 'load'>): number | undefined {
  if (script === undefined || writtenIterations(load) !== undefined || load.arrivals === 'poisson') return undefined
  return PHASES.get(String(scenarioOptions(script)['executor']))
}

/** The `startTime` of a script's only scenario. If there are several, each has its own `load.startAfter`. */
export function startTimeOf(task: Pick<TaskSpec, 'script' | 'scenarios'>): string | undefined {
  const { script } = task
  if (script === undefined || script.scenario !== undefined || hasScenarios(task)) return undefined
  return k6Duration(scenarioOptions(script)['startTime'])
}

/** Lets a script's only scenario start at once, like one that is chosen from several. */
export function withoutStartTime(spec: TaskSpec): TaskSpec {
  if (spec.script === undefined || startTimeOf(spec) === undefined) return spec
  return { ...spec, script: { ...spec.script, scenario: scenarioName(spec.script) } }
}

/** How long a user that a stage has stopped may go on with its iteration, ms. Null without stages of users. */
export function gracefulRampDownMs({ script, load }: Pick<TaskSpec, 'script' | 'load'>): number | null {
  if (script === undefined || userStages(load).length === 0) return null
  return k6DurationMs(scenarioOptions(script)['gracefulRampDown'] ?? GRACEFUL_RAMP_DOWN_MS)
}

/**
 * Applies the default of `maxDuration` if the number of iterations comes from the options of the script. It is not part
 * of the task, because screens would show it as the length of the run.
 */
export function withMaxDuration({ script }: Pick<TaskSpec, 'script'>, load: LoadPlan): LoadPlan {
  if (script === undefined || load.model !== 'closed' || load.durationMs !== null) return load
  const { executor, iterations = script.options?.['iterations'] ?? 1 } = scenarioOptions(script)
  const written = Number(iterations) * (executor === 'per-vu-iterations' ? plannedUserCount(load) : 1)
  return plannedIterations(load) === written ? { ...load, durationMs: load.warmupMs + MAX_DURATION_MS } : load
}
