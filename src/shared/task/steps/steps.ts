import { codeOfStep, flowCode, hasStepCode } from '../code.ts'
import { checksOf, formatCheck, isAnswerCheck, isGrpcCheck } from '../expressions/check.ts'
import { parseDuration, formatDuration } from '../../duration.ts'
import type { RateUnit } from '../../format.ts'
import { withOwnAuth } from '../request/auth-texts.ts'
import { hasVariables } from '../expressions/template-text.ts'
import { codeValues } from './code-values.ts'
import { sumOfFlow } from './flow.ts'
import { UNTIL_END } from './hold.ts'
import { MAX_RETRY_WAIT_MS, retriesOf } from './retry.ts'
import { isClosed, totalIterations } from '../load/load.ts'
import { callsGrpc } from '../protocol.ts'
import { scenarioOptions, type ScriptSpec } from '../script.ts'
import type { StepSpec, TaskSpec } from '../task.ts'
import { longestWaitsMs } from './with-others.ts'
import type { Workload } from '../workload.ts'
import { hasScenarios, stepsInTask, taskAndScenarios } from '../parts.ts'

/** Longest allowed pause, ms. */
export const MAX_THINK_MS = 600_000
export const MAX_STEPS = 500
/** Default load of an import with several steps; low, because nothing is known about the target. */
export const FLOW_LOAD = { rate: 10, duration: '30s' }
const DEFAULT_TIMEOUT_MS = 10_000
const DAY_MS = 86_400_000

/** Whether the task is a single request: it has no steps, no script and no scenarios. */
export function isSingleRequest(task: Pick<TaskSpec, 'steps' | 'script' | 'scenarios'>): boolean {
  return task.steps === undefined && task.script === undefined && !hasScenarios(task)
}

/** Whether an iteration consists of several requests. */
export function hasSteps<T extends TaskSpec>(spec: T): spec is T & { steps: StepSpec[] } {
  return spec.steps !== undefined
}

/** Whether an iteration executes a script. Which requests it sends is only known while it runs. */
export function hasScript<T extends TaskSpec>(spec: T): spec is T & { script: ScriptSpec } {
  return spec.script !== undefined
}

/** Whether any step loads the embedded files of its page. Which files these are is only known while the task runs. */
export function loadsFiles({ steps = [] }: Pick<TaskSpec, 'steps'>): boolean {
  return steps.some(({ embedded }) => embedded !== undefined)
}

/** Names under which the embedded files of pages are measured: one for each step that loads them. */
export function fileParts(steps: readonly Pick<StepSpec, 'name' | 'embedded'>[]): string[] {
  return steps.flatMap(({ name, embedded }) => (embedded === undefined ? [] : [`${name} (files)`]))
}

/** The name under which the requests that the code of a step sends are measured. */
export function codePart(step: string): string {
  return `${step} (code)`
}

/** All such names that a task without scenarios can have. Which code sends requests is only known while it runs. */
export function codeParts(spec: Pick<Partial<TaskSpec>, 'code' | 'steps' | 'flow'>): string[] {
  return hasStepCode(spec) ? [...(spec.steps ?? []), ...flowCode(spec)].map(({ name }) => codePart(name)) : []
}

/** The unit of rates of iterations: `iter/s` if an iteration can send several requests. */
export function rateUnit(spec: Pick<TaskSpec, 'steps' | 'script' | 'scenarios'>): RateUnit {
  const parts = taskAndScenarios(spec)
  return parts.every(({ steps, script }) => steps === undefined && script === undefined) ? 'req/s' : 'iter/s'
}

/**
 * Converts each step to a single-request task. The step's checks come before those of the task, whose checks of
 * `grpc-status` are only for gRPC steps. Of its code, only the fact remains that there is some after the response. A task
 * without steps is returned as the only element.
 */
export function stepTasks(spec: Workload): Workload[] {
  const { steps, stepOrder: _, flow: __, code: ___, ...task } = spec
  const fits = (step: StepSpec, check: string): boolean =>
    isGrpcCheck(check) ? callsGrpc(step) : !isAnswerCheck(check) || step.request.stream !== undefined
  return steps === undefined
    ? [spec]
    : steps.map((step, i) => ({
        ...withOwnAuth(task, step.auth),
        request: step.request,
        checks: [...(step.checks ?? []), ...spec.checks.filter((check) => fits(step, check))],
        ...(codeOfStep(spec, i, 'after').length > 0 && { code: { after: '' } }),
        ...(step.follow === false || callsGrpc(step) ? { transport: { ...spec.transport, follow: false } } : {}),
      }))
}

/**
 * Labels of all checks in the order in which their results are counted: step by step, each prefixed with the name of
 * its step.
 */
export function checkLabels(spec: Workload): string[] {
  return stepTasks(spec).flatMap((task, i) => {
    const name = spec.steps?.[i]?.name
    return checksOf(task).map((check) => (name === undefined ? formatCheck(check) : `${name}: ${formatCheck(check)}`))
  })
}

/** Names of the values that all iterations can use, because steps extract them once per run or per virtual user. */
export function lastingValues(
  steps: readonly StepSpec[],
  extracted: readonly StepSpec['once'][] = ['setup', 'user'],
): string[] {
  return steps.flatMap(({ once, extract }) =>
    once === undefined || !extracted.includes(once) ? [] : Object.keys(extract ?? {}),
  )
}

/** The indexes of the steps, with those of the login first and those of the logout last. */
export function executionOrder(steps: readonly StepSpec[]): number[] {
  const rank = ({ once }: StepSpec): number => (once === 'user' ? 0 : once === 'refresh' ? 1 : once === 'leave' ? 3 : 2)
  return [...steps.keys()].toSorted((a, b) => rank(steps[a]!) - rank(steps[b]!))
}

/** Whether a step logs a user in, or refreshes its login. */
export function isLogin({ once }: Pick<StepSpec, 'once'>): boolean {
  return once === 'user' || once === 'refresh'
}

/** Whether a step is executed once per run, outside of all iterations. */
export function isLifecycleStep({ once }: { once?: unknown }): boolean {
  return once === 'setup' || once === 'teardown'
}

/** Whether the task may have a setup or teardown. Both run on the node where the task is started. */
export function hasLifecycle(spec: TaskSpec): boolean {
  return hasScript(spec) || hasLifecycleSteps(spec)
}

export function hasLifecycleSteps(task: TaskSpec): boolean {
  return stepsInTask(task).some(isLifecycleStep)
}

/** What the steps of the setup have extracted, or its code has set. The steps that use it need no code of their own. */
export function setupValues(spec: TaskSpec): Record<string, string | null> {
  const ofSteps = (spec.steps ?? []).flatMap(({ once, extract, values }) =>
    once === 'setup'
      ? Object.keys({ ...extract, ...values }).map((name) => [name, values?.[name] ?? null] as const)
      : [],
  )
  return Object.fromEntries([...codeValues(spec).map((name) => [name, null] as const), ...ofSteps])
}

/** The workload as iterations see it: setup and teardown steps are removed, and the values from the setup are added. */
export function iterationSpec(spec: Workload): Workload {
  return hasSteps(spec) && spec.steps.some(isLifecycleStep)
    ? { ...spec, steps: spec.steps.filter((step) => !isLifecycleStep(step)), setupValues: setupValues(spec) }
    : spec
}

/** Timeouts are noticed a little late, and random arrivals come in bursts. */
const SPARE_FACTOR = 1.2

/**
 * The time that the default `maxInFlight` allows for one iteration, ms. It exceeds all timeouts and pauses, so that a slow
 * target causes timeouts and not drops. A script gets 10 s: its requests are unknown, and its users need much memory.
 */
export function allowedIterationMs(spec: TaskSpec): number {
  if (hasScript(spec)) return DEFAULT_TIMEOUT_MS
  return Math.min(DAY_MS, SPARE_FACTOR * longestIterationMs(spec, DAY_MS))
}

/** The defaults of k6 for `gracefulStop` and `maxDuration`. */
const GRACEFUL_STOP_MS = 30_000
const LONGEST_ITERATIONS = '10m'

/**
 * Longest possible duration of one iteration, ms: the full timeout of every request (twice if redirects are followed)
 * and all pauses. For a script: how long its iterations may go on after the last one has begun. Code in steps, which may
 * wait and repeat steps, gets that time in addition.
 * @param untilEndMs what `hold: end` counts for.
 */
export function longestIterationMs(spec: TaskSpec, untilEndMs = 0): number {
  if (hasScript(spec)) return longestScriptMs(spec)
  const requestMs = (parseDuration(spec.transport.timeout) ?? DEFAULT_TIMEOUT_MS) * (spec.transport.follow ? 2 : 1)
  if (spec.steps === undefined) return requestMs
  // Allows one request time each for the page, for its files, and for the files that those load.
  const stepMs = (step: StepSpec): number =>
    (step.embedded === undefined ? 1 : 3) * requestMs + retriesOf(step) * (MAX_RETRY_WAIT_MS + requestMs)
  const ofSteps =
    highestSum(spec, (step) => stepMs(step) + longestPauseMs(step) + holdMs(step, untilEndMs)) +
    longestFlowPausesMs(spec.flow)
  return ofSteps + longestWaitsMs(spec.flow) + (hasStepCode(spec) ? GRACEFUL_STOP_MS + longestCountedMs(spec.load) : 0)
}

/** As in k6: a fixed number of iterations must end within `maxDuration`, and `gracefulStop` is added to any load. */
function longestScriptMs({ script, load }: TaskSpec & { script: ScriptSpec }): number {
  return gracefulStopMs(script) + longestCountedMs(load)
}

function longestCountedMs(load: TaskSpec['load']): number {
  const isCounted = totalIterations(load) !== undefined && isClosed(load)
  return isCounted ? (parseDuration(load.duration ?? LONGEST_ITERATIONS) ?? 0) : 0
}

/** How long the iterations of a script may go on after the duration of its load, ms. */
export function gracefulStopMs(script: ScriptSpec): number {
  const { gracefulStop, executor } = scenarioOptions(script)
  const written = typeof gracefulStop === 'number' ? gracefulStop : parseDuration(`${(gracefulStop ?? '') as string}`)
  return written ?? (executor === 'externally-controlled' ? 0 : GRACEFUL_STOP_MS)
}

/** The highest sum of the `pause` parts of a flow. @param loops see `sumOfFlow`. */
export function longestFlowPausesMs(flow: TaskSpec['flow'] = [], loops?: number): number {
  return sumOfFlow(
    flow,
    'max',
    () => 0,
    loops,
    (action) => ('pause' in action ? longestPauseMs({ thinkTime: action.pause }) : 0),
  )
}

/** @param untilEndMs what `hold: end` counts for. */
function holdMs({ request: { hold = '0s' } }: StepSpec, untilEndMs: number): number {
  return hold === UNTIL_END ? untilEndMs : (parseThinkTime(hold)?.maxMs ?? 0)
}

function longestPauseMs({ thinkTime = '0ms' }: Pick<StepSpec, 'thinkTime'>): number {
  return hasVariables(thinkTime) ? MAX_THINK_MS : (parseThinkTime(thinkTime)?.maxMs ?? 0)
}

/** Maximum number of requests that one iteration sends, without redirects. A script has no such limit. */
export function maxRequests(spec: Pick<TaskSpec, 'steps' | 'stepOrder' | 'flow'>): number {
  return spec.steps === undefined ? 1 : highestSum(spec, (step) => 1 + retriesOf(step))
}

/** The highest sum of a cost over the steps that one iteration can execute. */
function highestSum(
  { relogin, ...spec }: Pick<TaskSpec, 'steps' | 'stepOrder' | 'flow' | 'relogin'>,
  costOf: (step: StepSpec) => number,
): number {
  const { steps = [], stepOrder, flow } = spec
  const sumOf = (list: readonly StepSpec[]): number => list.reduce((sum, step) => sum + costOf(step), 0)
  const repeated = steps.filter(({ once }) => once === undefined)
  const first = sumOf(steps.filter(({ once }) => once === 'user'))
  const renewal = sumOf(steps.filter(isLogin))
  // Any step may be refused, and sent again after a refresh and a login.
  if (relogin !== undefined)
    return highestSum(spec, (step) => (step.once === undefined ? 2 * costOf(step) + renewal : costOf(step)))
  if (flow !== undefined) {
    const costs = new Map(steps.map((step) => [step.name, costOf(step)]))
    return first + sumOfFlow(flow, 'max', (name) => costs.get(name) ?? 0)
  }
  return first + (stepOrder === 'weighted' ? Math.max(0, ...repeated.map(costOf)) : sumOf(repeated))
}

/**
 * Length of the pause between two steps, ms: a random value in this range (both ends included), or a fixed one if they
 * are equal.
 */
export interface ThinkTime {
  minMs: number
  maxMs: number
}

/** Parses `500ms` or `1s-3s`; null if it is neither. */
export function parseThinkTime(text: string): ThinkTime | null {
  const [min = '', max = min, ...rest] = text.split(/\s*(?:-|–|\.\.|\bto\b)\s*/)
  const minMs = parseDuration(min)
  const maxMs = parseDuration(max)
  return minMs === null || maxMs === null || rest.length > 0 ? null : { minMs, maxMs }
}

/** Writes a pause in its canonical form. */
export function formatThinkTime({ minMs, maxMs }: ThinkTime): string {
  return minMs === maxMs ? formatDuration(minMs) : `${formatDuration(minMs)}-${formatDuration(maxMs)}`
}
