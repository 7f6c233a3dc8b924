import { msg } from '../../messages/en/task.ts'
import type { Text } from '../../messages/message.ts'
import { AppError } from '../../errors.ts'
import { isClosed } from '../load/load.ts'
import { dividedRate } from '../scenarios/scenario-rates.ts'
import type { LoadChange, Task, TaskEvent, TaskStatus } from '../task.ts'
import { savedTask } from './saved-task.ts'
import { isSame } from '../../plain-input.ts'
import { hasScenarios } from '../parts.ts'

/**
 * The states of a task and the transitions between them, as a pure function that all stores use.
 *
 *     draft → pending-run → running ⇄ pending-rate-change
 *                  └───────────┴──→ pending-stop → finished | failed | aborted → pending-run …
 *
 * A state is set only after the work has succeeded. A user's command that is not possible in the current state is
 * refused with an explanation. Reports of the master may arrive late or twice; an outdated report (`started` after a
 * stop, or the end of a run after the next one has started) changes nothing.
 */

const ENDED: readonly TaskStatus[] = ['finished', 'failed', 'aborted']

/**
 * Returns the task after the event, with its revision increased by one, or the same object if nothing changes. Throws
 * AppError `conflict` if the event is not possible in the current state.
 * @param now ms since the epoch.
 */
export function transition(task: Task, event: TaskEvent, now: number): Task {
  const change = changeOf(task, event)
  if (change === null) return task
  return settled({ ...task, ...change, ...senderOf(task, event), revision: task.revision + 1, updatedAt: now })
}

/** Notes who has given a command to a run of a cluster; see `commanding-machine.ts`. */
function senderOf({ starter, runId, revision }: Task, event: TaskEvent): Partial<Task> {
  if (starter?.runId !== runId) return {}
  if (event.type === 'stop') return { stop: { runId, ...(event.from && { from: event.from }) } }
  return 'from' in event ? { loadChange: { revision: revision + 1, from: event.from } } : {}
}

/** Gives a task whose run has ended its saved spec back. */
export function settled(task: Task): Task {
  if (isLive(task.status)) return task
  if (task.preparation === undefined) return savedTask(task)
  const { preparation: _, ...ended } = savedTask(task)
  return ended
}

/** Whether a run of the task is starting, running or stopping. Such a task cannot be edited or deleted. */
export function isLive(status: TaskStatus): boolean {
  return status !== 'draft' && !ENDED.includes(status)
}

function changeOf(task: Task, event: TaskEvent): Partial<Task> | null {
  if (isAboutAnotherRun(task, event)) return null
  switch (event.type) {
    case 'start':
      return start(task, event)
    case 'change-rate':
      return changeRate(task, event)
    case 'change-load':
      return changeLoad(task, event.loads)
    case 'stop':
      return stop(task)
    case 'started':
      return requireLive(task, event.type).status === 'pending-run' ? { status: 'running' } : null
    case 'rate-changed':
      return rateChanged(task, event)
    case 'finished':
      return end(task, 'finished', { reason: null })
    case 'failed':
    case 'aborted':
      return end(task, event.type, event)
  }
}

function isAboutAnotherRun({ runId }: Task, event: TaskEvent): boolean {
  return event.type !== 'start' && 'runId' in event && event.runId !== undefined && event.runId !== runId
}

function start(
  task: Task,
  {
    runId,
    stopAtErrors,
    requiredWorkers,
    starter,
    allowSaturated,
    spec = task.spec,
    environment,
    preparation,
  }: Extract<TaskEvent, { type: 'start' }>,
): Partial<Task> {
  if (isLive(task.status))
    throw conflict(
      task,
      'task.cannotStart',
      task.status === 'pending-stop' ? msg('task.waitForStop') : msg('task.stopOrClone'),
    )
  // The limit of the previous run does not apply to this one.
  const limit = (stopAtErrors ?? task.stopAtErrors) === undefined ? {} : { stopAtErrors: stopAtErrors ?? null }
  const workers = requiredWorkers === undefined ? {} : { requiredWorkers: { ...requiredWorkers, runId } }
  const saturated = allowSaturated === true ? { allowSaturatedIn: runId } : {}
  const executed =
    environment === undefined && isSame(spec, task.spec)
      ? {}
      : { spec, savedSpec: task.spec, ...(environment === undefined ? {} : { environment }) }
  return {
    status: 'pending-run',
    runId,
    reason: null,
    ...(task.messages && { messages: {} }),
    ...noWantedRate(task),
    ...limit,
    ...workers,
    ...(starter && { starter: { ...starter, runId } }),
    ...saturated,
    ...executed,
    ...(preparation && { preparation: { ...preparation, runId } }),
  }
}

function noWantedRate({ wantedRates, wantedLoads }: Task): Partial<Task> {
  return { wantedRate: null, ...(wantedRates && { wantedRates: {} }), ...(wantedLoads && { wantedLoads: {} }) }
}

function changeRate(task: Task, event: Extract<TaskEvent, { type: 'change-rate' }>): Partial<Task> | null {
  const { rate, loads: ofOthers, ...rest } = event
  if (ofOthers !== undefined) {
    const scaled = changeLoad(task, ofOthers)
    return { ...scaled, ...changeRate({ ...task, ...scaled }, { ...rest, rate }) }
  }
  if (!hasScenarios(task.spec) && isClosed(task.spec.load)) throw conflict(task, 'task.noRate', msg('task.giveRate'))
  requireChangeable(task)
  const rates = hasScenarios(task.spec) ? (event.rates ?? dividedRate(task, rate)) : {}
  const change = { status: 'pending-rate-change' as const, wantedRate: rate, ...withRates(task, rates) }
  const loads = Object.entries(task.wantedLoads ?? {})
  const kept = loads.filter(([name]) => name !== '' && !Object.hasOwn(rates, name))
  if (kept.length < loads.length) return { ...change, wantedLoads: Object.fromEntries(kept) }
  return task.status === 'pending-rate-change' && task.wantedRate === rate && isWanted(task, rates) ? null : change
}

function changeLoad(task: Task, loads: Record<string, LoadChange>): Partial<Task> {
  requireChangeable(task)
  const changed = Object.entries(loads).map(
    ([name, change]) => [name, { change, revision: task.revision + 1 }] as const,
  )
  const rates = Object.entries(task.wantedRates ?? {}).filter(([name]) => !Object.hasOwn(loads, name))
  return {
    status: 'pending-rate-change',
    wantedRate: null,
    ...(task.wantedRates && { wantedRates: Object.fromEntries(rates) }),
    wantedLoads: { ...task.wantedLoads, ...Object.fromEntries(changed) },
  }
}

/** Throws AppError `conflict` unless the load of the task can be changed now. */
export function requireChangeable(task: Task): void {
  if (task.status === 'running' || task.status === 'pending-rate-change') return
  const hint = task.status === 'pending-run' ? msg('task.waitForStart') : msg('task.editAndStart')
  throw conflict(task, 'task.cannotChangeRate', hint)
}

function isWanted({ wantedRates = {} }: Task, rates: Record<string, number>): boolean {
  return Object.entries(rates).every(([name, rate]) => wantedRates[name]?.rate === rate)
}

function withRates({ wantedRates, revision }: Task, rates: Record<string, number>): Pick<Task, 'wantedRates'> {
  const changed = Object.entries(rates).map(([name, rate]) => [name, { rate, revision: revision + 1 }] as const)
  return changed.length === 0 ? {} : { wantedRates: { ...wantedRates, ...Object.fromEntries(changed) } }
}

function rateChanged(task: Task, event: Extract<TaskEvent, { type: 'rate-changed' }>): Partial<Task> | null {
  const { rate, rates = {}, revision = Infinity } = event
  const overtaken =
    requireLive(task, 'rate-changed').status !== 'pending-rate-change' ||
    (rate !== undefined && rate !== task.wantedRate) ||
    !isWanted(task, rates) ||
    (task.wantedLoads !== undefined && task.revision > revision)
  return overtaken ? null : { status: 'running' }
}

function stop(task: Task): Partial<Task> | null {
  if (!isLive(task.status)) throw conflict(task, 'task.cannotStop', msg('task.onlyRunning'))
  return task.status === 'pending-stop' ? null : { status: 'pending-stop' }
}

function end(
  task: Task,
  status: 'finished' | 'failed' | 'aborted',
  { reason, messages }: Pick<Task, 'reason' | 'messages'>,
): Partial<Task> | null {
  if (task.status === status) return null
  requireLive(task, status)
  return { status, reason, ...(messages && { messages }), ...noWantedRate(task) }
}

/** Throws AppError `conflict` if the run of the task has already ended. */
function requireLive(task: Task, type: TaskEvent['type']): Task {
  if (!isLive(task.status))
    throw new AppError(
      'conflict',
      msg('task.cannotReport', { name: task.spec.name, state: type, reason: IN_WORDS[task.status] }),
      { hint: msg('task.runEnded') },
    )
  return task
}

type Refusal = 'task.cannotStart' | 'task.noRate' | 'task.cannotChangeRate' | 'task.cannotStop'

function conflict({ spec, status }: Task, refusal: Refusal, hint: Text): AppError {
  return new AppError('conflict', msg(refusal, { name: spec.name, reason: IN_WORDS[status] }), { hint })
}

const IN_WORDS: Record<TaskStatus, Text> = {
  draft: msg('task.neverStarted'),
  'pending-run': msg('task.starting'),
  running: msg('task.running'),
  'pending-rate-change': msg('task.changingRate'),
  'pending-stop': msg('task.stopping'),
  finished: msg('task.finished'),
  failed: msg('task.failed'),
  aborted: msg('task.aborted'),
}
