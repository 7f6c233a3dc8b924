import { msg } from '../../shared/messages/en/api.ts'
import { msg as clusterMsg } from '../../shared/messages/en/cluster.ts'
import { msg as scriptMsg } from '../../shared/messages/en/script.ts'
import type { Api, TaskRow } from '../../shared/contract/contract.ts'
import { AppError, type Problem } from '../../shared/errors.ts'
import { endedWithoutResponse, outcomeOf } from '../../shared/results/verdict/outcome.ts'
import { maskProblems, masked, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import { parseTaskSpec } from '../../shared/task/schema/task-schema.ts'
import { rateChangeOf, unknownScenario } from '../../shared/task/scenarios/scenario-rates.ts'
import { hasScenarios, scenarioTasks } from '../../shared/task/scenarios/scenarios.ts'
import { hasScript, hasStages } from '../../shared/task/workload/steps.ts'
import { nextName } from '../../shared/task/next-name.ts'
import { transition } from '../../shared/task/running/transition.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import type { TaskStore } from '../backend/task-store.ts'
import type { ApiParts } from './parts.ts'
import type { Stops } from './stops.ts'
import { withWriter } from './written-json.ts'
import { unsupportedByMaster } from '../../shared/task/running/unsupported.ts'

/** Number of recent runs in a row of the task list. */
const RECENT_RUNS = 8

type TaskCommand = Extract<keyof Api, `task.${string}`>
type Parts = Pick<ApiParts, 'tasks' | 'cluster' | 'tryOnce' | 'startProblems' | 'startAfterSetup' | 'newId'> & {
  live: Pick<ApiParts['live'], 'view'>
}

/**
 * Task commands. A command changes the desired state in the store and notifies the master. Events report the outcome
 * later.
 * @param admit throws unless the user may send load to the target. Its `allowedNow` lists additional hosts that are
 * allowed for this call only.
 */
export function taskCommands(
  { tasks, cluster, live, tryOnce, startProblems, startAfterSetup, newId }: Parts,
  stops: Stops,
  admit: (spec: TaskSpec, allowedNow?: readonly string[]) => Promise<void>,
): Pick<Api, TaskCommand> {
  const notifyMaster = (): Promise<void> => cluster.request({ id: newId(), op: 'look' })
  return {
    'task.list': async () => {
      const rows = await Promise.all((await tasks.tasks()).map((task) => rowOf(tasks, task)))
      return withWriter(rows, () => `[${rows.map(rowJson).join()}]`)
    },
    'task.get': async ({ id }) => masked(await existing(tasks, id)),
    'task.create': async ({ spec }) => masked(await tasks.create(parsed(spec))),
    'task.update': async ({ id, spec }) =>
      masked(await tasks.update(id, parsed(spec, (await existing(tasks, id)).spec))),
    'task.clone': async ({ id }) => masked(await clone(tasks, id)),
    'task.delete': async ({ id }) => {
      await tasks.delete(id)
      return {}
    },
    'task.restore': async ({ id }) => masked(await tasks.restore(id)),
    'task.start': async ({ id }) => {
      const task = await existing(tasks, id)
      await admit(task.spec)
      await checkMasterVersion(cluster, task.spec)
      const problems = await startProblems(task.spec)
      if (problems.length > 0) throw invalidTask(problems)
      const runId = newId()
      if (hasStages(task.spec)) await startWithSetup({ tasks, startAfterSetup }, stops, task, runId)
      else await tasks.change(id, { type: 'start', runId })
      await notifyMaster()
      return { runId }
    },
    'task.stop': ({ id }) => stops.stop(id),
    'task.setRate': async ({ id, rate, scenario }) => {
      const task = await existing(tasks, id)
      const elapsedMs = hasScenarios(task.spec)
        ? (live.view(task.runId ?? '')?.elapsedMs ?? (await elapsedOf(tasks, task)))
        : null
      await tasks.change(id, rateChangeOf(task, { rate, scenario, elapsedMs }))
      await notifyMaster()
      return {}
    },
    'task.tryOnce': async ({ spec, id, scenario, allow }) => {
      const task = parsed(spec, id === undefined ? null : (await existing(tasks, id)).spec)
      if (hasScript(task))
        throw new AppError('bad-input', scriptMsg('script.noTry'), { hint: scriptMsg('script.runInstead') })
      const tried = workloadOf(task, scenario)
      await admit(tried, allow)
      return tryOnce(tried)
    },
  }
}

async function clone(tasks: TaskStore, id: string): Promise<Task> {
  const { spec } = await existing(tasks, id)
  const names = (await tasks.tasks()).map((task) => task.spec.name)
  return tasks.create({ ...spec, name: nextName(spec.name, names) })
}

/** Throws AppError `conflict` if the task is stopped or changed during its setup. Its teardown is still executed. */
async function startWithSetup(
  { tasks, startAfterSetup }: Pick<Parts, 'tasks' | 'startAfterSetup'>,
  stops: Stops,
  task: Task,
  runId: string,
): Promise<void> {
  const { id } = task
  const { name } = task.spec
  // Throws if the task is running already, so that the setup is not executed in that case.
  transition(task, { type: 'start', runId }, 0)
  await stops.duringSetup(task, (stopped) =>
    startAfterSetup(task, runId, async (spec) => {
      if (JSON.stringify((await existing(tasks, id)).spec) !== JSON.stringify(task.spec))
        throw new AppError('conflict', msg('task.changedInSetup', { name }))
      await tasks.update(id, spec)
      if (stopped.aborted) throw new AppError('conflict', msg('task.stoppedInSetup', { name }))
      await tasks.change(id, { type: 'start', runId })
    }),
  )
}

/** Throws AppError `cannot-start` if the master runs an older release of Stampede and the task needs a newer one. */
async function checkMasterVersion(cluster: Parts['cluster'], spec: TaskSpec): Promise<void> {
  const lease = await cluster.master()
  const master = lease === null ? null : await cluster.node(lease.nodeId)
  if (master === null) return
  const feature = unsupportedByMaster(spec, master.protocol.minor)
  if (feature !== null)
    throw new AppError('cannot-start', clusterMsg('run.masterTooOld', { name: master.name, feature }), {
      hint: clusterMsg('run.replaceMaster'),
    })
}

/**
 * Returns the named scenario (default: the first) as an ordinary task, or the task itself if it has no scenarios.
 * Throws AppError `bad-input` for an unknown name.
 */
function workloadOf(task: TaskSpec, scenario: string | undefined): TaskSpec {
  const scenarios = scenarioTasks(task)
  const found = scenario === undefined ? scenarios[0] : scenarios.find(({ name }) => name === scenario)
  if (found === undefined && scenario !== undefined) throw unknownScenario(task, scenario)
  return found?.spec ?? task
}

/** Throws AppError `not-found`. */
export async function existing(tasks: ApiParts['tasks'], id: string): Promise<Task> {
  const task = await tasks.task(id)
  if (task === null) throw new AppError('not-found', msg('task.unknown', { id }))
  return task
}

/** Time since the start of the task's run, by the clock of this machine, ms; null if the run is not stored. */
export async function elapsedOf(tasks: Pick<TaskStore, 'run'>, { runId }: Task): Promise<number | null> {
  const run = runId === null ? null : await tasks.run(runId)
  return run === null ? null : Math.max(0, Date.now() - run.startedAt)
}

/**
 * Caches of each listed task's masked form and JSON text. They work because stores return the same object for an
 * unchanged task. With thousands of tasks, they make listing five times as fast.
 */
const maskedTasks = new WeakMap<Task, Task>()
const taskTexts = new WeakMap<Task, string>()

function maskedOnce(task: Task): Task {
  const found = maskedTasks.get(task) ?? masked(task)
  maskedTasks.set(task, found)
  return found
}

function rowJson({ task, recent }: TaskRow): string {
  const text = taskTexts.get(task) ?? JSON.stringify(task)
  taskTexts.set(task, text)
  return `{"task":${text},"recent":${JSON.stringify(recent)}}`
}

async function rowOf(tasks: ApiParts['tasks'], task: Task): Promise<TaskRow> {
  // Tasks that were never started have no runs, so they need no query.
  const runs = task.runId === null ? [] : await tasks.runs({ taskId: task.id, limit: RECENT_RUNS })
  const recent = runs.map((run) => ({
    runId: run.id,
    startedAt: run.startedAt,
    status: run.status,
    verdict: run.verdict,
    outcome: run.endedAt === null ? null : outcomeOf(run),
    p99: run.headline?.p99 ?? null,
    ...(run.verdict === 'no-thresholds' && endedWithoutResponse(run) ? { noResponse: true as const } : {}),
  }))
  return { task: maskedOnce(task), recent }
}

/** @param stored the spec whose secrets replace the masks. */
function parsed(spec: unknown, stored: TaskSpec | null = null): TaskSpec {
  const result = parseTaskSpec(unmasked(spec, stored))
  const problems = result.ok ? maskProblems(result.value) : result.problems
  if (result.ok && problems.length === 0) return result.value
  throw invalidTask(problems)
}

function invalidTask(problems: readonly Problem[]): AppError {
  return new AppError(
    'bad-input',
    problems.length === 1 ? msg('task.oneProblem') : msg('task.problems', { count: problems.length }),
    { problems },
  )
}
