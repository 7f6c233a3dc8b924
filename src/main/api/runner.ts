import { AppError } from '../../shared/errors.ts'
import { nullIfUnavailable } from '../../shared/null-if.ts'
import { msg } from '../../shared/messages/en/api.ts'
import type { Task, TaskEvent, TaskSpec } from '../../shared/task/task.ts'
import { withThrownPath } from '../../shared/contract/thrown-paths.ts'
import { hasLifecycle } from '../../shared/task/steps/steps.ts'
import { preparationOf, type PreparedTask } from '../../shared/task/running/prepared-task.ts'
import { needsScriptRights } from '../../shared/task/code.ts'
import { foreignCodeError, openConsoleError } from '../../shared/task/running/foreign-code.ts'
import { transition } from '../../shared/task/running/transition.ts'
import { unknownScenario } from '../../shared/task/scenarios/scenario-rates.ts'
import { requireOwnRelease } from './own-release.ts'
import type { ApiParts, StoreStart, TaskRunner } from './parts.ts'
import type { Stops } from './stops.ts'
import { existing, invalidTask } from './task-commands.ts'
import { giversOf } from '../../shared/task/steps/with-others.ts'
import type { Workload } from '../../shared/task/workload.ts'
import { workloadsIn } from '../../shared/task/scenarios/scenarios.ts'
import { scenarioNamed } from '../../shared/task/parts.ts'

type Start = Extract<TaskEvent, { type: 'start' }>
export type RunnerParts = Pick<
  ApiParts,
  | 'tasks'
  | 'cluster'
  | 'prepare'
  | 'place'
  | 'tryOnce'
  | 'startProblems'
  | 'startAfterSetup'
  | 'barsOwnCode'
  | 'executesCode'
  | 'gathersLog'
  | 'newId'
>

/**
 * Starts and tries prepared tasks.
 * @param admit throws unless the user may send load to the target. Its `allowedNow` lists additional hosts that are
 * allowed for this call only.
 */
export function taskRunner(
  parts: RunnerParts,
  stops: Stops,
  admit: (spec: TaskSpec, allowedNow?: readonly string[]) => Promise<void>,
): TaskRunner {
  const { tasks, cluster, newId } = parts
  const place: TaskRunner['place'] = async (task) =>
    task.isPlaced ? task : { ...(await parts.place(task)), isPlaced: true }
  return {
    prepare: parts.prepare,
    place,
    requireOwnRelease: () => requireOwnRelease(cluster),
    async start(id, given) {
      await requireOwnRelease(cluster)
      const prepared = await place(given)
      const { spec, environment, starter, hasForeignCode } = prepared
      const task = await existing(tasks, id)
      if (parts.executesCode?.(prepared) === true) requireCodeRights(parts, prepared, [spec])
      await admit(spec)
      const problems = await parts.startProblems(spec)
      if (problems.length > 0) throw invalidTask(problems)
      const [runId, preparation] = [newId(), preparationOf(prepared)]
      const origin = { ...(environment && { environment }), ...(starter && { starter }) }
      const foreign = hasForeignCode && { hasForeignCode }
      const start: Start = { type: 'start', runId, spec, preparation, ...origin, ...foreign }
      // Throws if the task is running already, so that the setup is not executed in that case.
      const started = transition(task, start, 0)
      if (hasLifecycle(spec))
        await stops.duringSetup(task, (stopped) =>
          parts.startAfterSetup(started, runId, storingStart(parts, stops, task, start, stopped)),
        )
      // There is no setup, but this process then adds to the result what no master knows.
      else if (starter !== undefined || parts.gathersLog === true)
        await parts.startAfterSetup(started, runId, storingStart(parts, stops, task, start))
      else await tasks.change(id, start)
      // The master also finds the start without this.
      await cluster.request({ id: newId(), op: 'look' }).catch(nullIfUnavailable)
      return { runId }
    },
    async tryOnce(prepared, { scenario, allow }) {
      const { monitors: _, ...spec } = workloadOf(prepared.spec, scenario)
      const scenarios = workloadsIn(prepared.spec)
      const givers = giversOf(scenarios, scenario ?? scenarios[0]!.name)
      requireCodeRights(parts, prepared, [...givers, spec])
      for (const one of [...givers, spec]) await admit(one, allow)
      const result = await parts.tryOnce({ ...prepared, spec }, allow, givers)
      const written = prepared.writtenSteps?.[scenario ?? scenarios[0]!.name]
      const steps = written && result.steps?.map((step) => withThrownPath(step, spec, written))
      return { ...result, ...(steps && { steps }), preparation: preparationOf(prepared) }
    },
  }
}

/** Throws AppError `conflict` if the parts of a task that this machine would execute have code that it must not. */
function requireCodeRights({ barsOwnCode }: RunnerParts, task: PreparedTask, executed: readonly TaskSpec[]): void {
  if ((barsOwnCode !== true && task.hasForeignCode !== true) || !executed.some(needsScriptRights)) return
  throw barsOwnCode === true ? openConsoleError() : foreignCodeError()
}

/**
 * The returned function throws AppError `conflict` if the task was stopped or changed during its setup, and `not-found` if it
 * was deleted. A task that Redis has lost is stored again.
 * @param stopped only for a task with a setup.
 */
function storingStart(
  { tasks, cluster }: RunnerParts,
  stops: Stops,
  task: Task,
  start: Start,
  stopped?: AbortSignal,
): StoreStart {
  const { id } = task
  const { name } = task.spec
  const requireWanted = (): void => {
    if (stopped?.aborted === true) throw new AppError('conflict', msg('task.stoppedInSetup', { name }))
  }
  return async (spec, beforeWrite) => {
    requireWanted()
    let stored = await tasks.task(id)
    if (stored?.runId === start.runId) return
    if (stored === null && start.starter !== undefined) await tasks.putBack(task)
    stored ??= await existing(tasks, id)
    if (stopped !== undefined) {
      if (JSON.stringify(stored.spec) !== JSON.stringify(task.spec))
        throw new AppError('conflict', msg('task.changedInSetup', { name }))
      await requireOwnRelease(cluster)
    }
    requireWanted()
    beforeWrite?.()
    await tasks.change(id, { ...start, spec })
    // A stop during the write has found nothing to stop.
    if (stopped?.aborted === true) await stops.stop(id).catch(() => undefined)
  }
}

/**
 * Returns the named scenario (default: the first) as an ordinary task, or the task itself if it has no scenarios.
 * Throws AppError `bad-input` for an unknown name.
 */
function workloadOf(task: TaskSpec, scenario: string | undefined): Workload {
  if (scenario !== undefined && scenarioNamed(task, scenario) === undefined) throw unknownScenario(task, scenario)
  return workloadsIn(task).find(({ name }) => name === (scenario ?? name))!.spec
}
