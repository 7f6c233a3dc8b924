import type { TryResult, TryStep } from '../../../shared/contract/contract.ts'
import type { TryEvent } from '../../../shared/contract/try-event.ts'
import { AppError, explanationOf, errorReason } from '../../../shared/errors.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { hasScript, hasSteps } from '../../../shared/task/steps/steps.ts'
import { LogBuffer } from '../../engine/measure/log-buffer.ts'
import { scrubberOfScript } from '../../engine/request/scrubber.ts'
import { lastResponse, NO_RESPONSE } from '../../engine/try/try-report.ts'
import { tryTask, type LeftByTries, type TriedPart } from './try-task.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'

/** Each request can bring 128 KiB of bodies. */
const MAX_EVENTS = 300
/** A screen waits for the result, and an endless loop must not block it for long. */
const ITERATION_LIMIT_MS = 120_000

/**
 * *Try once*: executes a task without scenarios as `stampede try` does, and collects what happens in one result.
 * @param entry of the process that executes scripts.
 * @param givers are tried first without being shown, so that the task finds values in its queues and in `pm.shared`.
 */
export async function tryForScreen(
  task: PreparedTask,
  entry: URL,
  allowedHosts: readonly string[],
  [giver, ...others]: readonly TaskSpec[] = [],
  left: LeftByTries = { items: [], entries: [] },
): Promise<TryResult> {
  if (hasScript(task.spec)) return tryScript(task, entry, allowedHosts)
  if (giver === undefined) return tryRequests(task, entry, allowedHosts, left)
  let result!: TryResult
  // The teardown of a giver may remove what its values stand for.
  const beforeTeardown = async (): Promise<void> => {
    result = await tryForScreen(task, entry, allowedHosts, others, left)
  }
  const unseen = { showsTokens: false, listener: () => {}, warn: () => {} }
  await tryTask({ ...task, spec: giver }, { entry, allowedHosts, left, beforeTeardown, ...unseen })
  return result
}

/** Screens show failures at their steps, so this throws AppError for a failure that belongs to no step. */
async function tryRequests(
  task: PreparedTask,
  entry: URL,
  allowedHosts: readonly string[],
  left: LeftByTries,
): Promise<TryResult> {
  const steps: TryStep[] = []
  const stages: TriedPart[] = []
  let problem: Text = ''
  const ok = await tryTask(task, {
    entry,
    allowedHosts,
    left,
    showsTokens: true,
    listener: (event) => {
      if (event.type === 'request') steps.push(event.step)
      if (event.type === 'error') problem = event.message
    },
    onResult: (stage) => stages.push(stage),
    warn: (text) => (problem = text),
  }).catch((error: unknown) => {
    if (stages.some((tried) => tried.stage === 'setup' && !tried.ok)) return false
    throw error
  })
  if (!ok && steps.every((step) => step.ok)) throw new AppError('bad-input', problem)
  const { lane, visits, stoppedAfter, emptyQueue, unreached } =
    stages.find(({ stage }) => stage === 'iteration') ?? stages[0]!
  return {
    lane,
    ok,
    ...lastResponse(steps),
    ...(hasSteps(task.spec) && { steps }),
    ...(visits && { visits }),
    ...(stoppedAfter !== undefined && { stoppedAfter }),
    ...(unreached && { unreached }),
    ...(emptyQueue !== undefined && { emptyQueue }),
  }
}

/** If the script fails, the result has the error and everything that happened before it. */
async function tryScript(task: PreparedTask, entry: URL, allowedHosts: readonly string[]): Promise<TryResult> {
  const log = new LogBuffer(scrubberOfScript(task.spec.script!))
  const events: TryEvent[] = []
  let droppedEvents = 0
  const listener = (event: TryEvent): void => {
    if (events.length < MAX_EVENTS || event.type === 'error') events.push(event)
    else droppedEvents++
  }
  const startedAt = performance.now()
  const ok = await tryTask(task, {
    entry,
    allowedHosts,
    showsTokens: false,
    limitMs: ITERATION_LIMIT_MS,
    listener,
    warn: (message) => listener({ type: 'error', message }),
    onLog: (level, text) => log.add(level, text),
  }).catch((error: unknown) => {
    if (!(error instanceof AppError)) throw error
    for (const message of [errorReason(error), ...error.problems.map(explanationOf)])
      listener({ type: 'error', message })
    return false
  })
  return {
    ...NO_RESPONSE,
    ok,
    script: { events, droppedEvents, ...log.drain() },
    timings: { ...NO_RESPONSE.timings, totalMs: performance.now() - startedAt },
    lane: { lane: 'script', reason: '' },
  }
}
