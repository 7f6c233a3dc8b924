import { msg } from '../../shared/messages/en/api.ts'
import { msg as clusterMsg } from '../../shared/messages/en/cluster.ts'
import type { Api, TaskRow } from '../../shared/contract/contract.ts'
import { AppError, type Problem } from '../../shared/errors.ts'
import { endedWithoutResponse, outcomeOf } from '../../shared/results/verdict/outcome.ts'
import { maskProblems, masked, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { rateChangeOf, unknownScenario } from '../core/task/scenarios/scenario-rates.ts'
import { hasScenarios, scenarioTasks } from '../../shared/task/scenarios/scenarios.ts'
import { hasStages } from '../../shared/task/workload/steps.ts'
import { nextName } from '../core/task/next-name.ts'
import { transition } from '../core/task/running/transition.ts'
import type { Task, TaskEvent, TaskSpec } from '../../shared/task/task.ts'
import type { TaskStore } from '../backend/task-store.ts'
import type { ApiParts } from './parts.ts'
import type { Stops } from './stops.ts'
import { withWriter } from './written-json.ts'
import { unsupportedByMaster } from '../core/task/running/unsupported.ts'
import { savedTask } from '../../shared/task/running/saved-task.ts'
import { NO_ENVIRONMENTS, type TaskEnvironments } from './environment-commands.ts'
import { enabledSpec, requireEnabled } from '../../shared/task/scenarios/enabled-spec.ts'

/** Number of recent runs in a row of the task list. */
const RECENT_RUNS = 8

type Start = Extract<TaskEvent, { type: 'start' }>
type TaskCommand = Extract<keyof Api, `task.${string}`>
type Parts = Pick<ApiParts, 'tasks' | 'cluster' | 'tryOnce' | 'startProblems' | 'startAfterSetup' | 'newId'> & {
  live: Pick<ApiParts['live'], 'view'>
  environments?: TaskEnvironments
}

/**
 * Task commands. A command changes the desired state in the store and notifies the master. Events report the outcome
 * later.
 * @param admit throws unless the user may send load to the target. Its `allowedNow` lists additional hosts that are
 * allowed for this call only.
 */
export function taskCommands(
  { tasks, cluster, live, tryOnce, startProblems, startAfterSetup, newId, environments = NO_ENVIRONMENTS }: Parts,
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
    'task.create': async ({ spec }) => masked(await tasks.create(await parsed(environments, spec))),
    'task.update': async ({ id, spec }) =>
      masked(await tasks.update(id, await parsed(environments, spec, (await existing(tasks, id)).spec))),
    'task.clone': async ({ id }) => masked(await clone(tasks, id)),
    'task.delete': async ({ id }) => {
      await tasks.delete(id)
      return {}
    },
    'task.restore': async ({ id }) => masked(await tasks.restore(id)),
    'task.start': async ({ id, environment }) => {
      const task = await existing(tasks, id)
      const applied = await environments.apply(task.spec, environment)
      await admit(applied.spec)
      await checkMasterVersion(cluster, applied)
      const problems = await startProblems(applied.spec)
      if (problems.length > 0) throw invalidTask(problems)
      const runId = newId()
      const isAsSaved = applied.spec === task.spec && applied.environment === undefined
      const start: Start = { type: 'start', runId, ...(isAsSaved ? {} : applied) }
      if (hasStages(applied.spec)) await startWithSetup({ tasks, startAfterSetup }, stops, task, start)
      else if (applied.spec.monitors === undefined) await tasks.change(id, start)
      // There is no setup, but this process then completes the result with a warning if nothing was watched.
      else await startAfterSetup({ ...task, ...applied }, runId, async () => void (await tasks.change(id, start)))
      await notifyMaster()
      return { runId }
    },
    'task.stop': ({ id }) => stops.stop(id),
    'task.setRate': async ({ id, rate, scenario }) => {
      const task = await executedTask(tasks, id)
      const elapsedMs = hasScenarios(task.spec)
        ? (live.view(task.runId ?? '')?.elapsedMs ?? (await elapsedOf(tasks, task)))
        : null
      await tasks.change(id, rateChangeOf(task, { rate, scenario, elapsedMs }))
      await notifyMaster()
      return {}
    },
    'task.tryOnce': async ({ spec, id, scenario, allow, environment }) => {
      const task = await parsed(environments, spec, id === undefined ? null : (await existing(tasks, id)).spec)
      requireEnabled(task, scenario)
      const { monitors: _, ...tried } = workloadOf(
        (await environments.apply(enabledSpec(task), environment)).spec,
        scenario,
      )
      await admit(tried, allow)
      return tryOnce(tried, allow)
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
  start: Start,
): Promise<void> {
  const { id } = task
  const { name } = task.spec
  // Throws if the task is running already, so that the setup is not executed in that case.
  transition(task, start, 0)
  await stops.duringSetup(task, (stopped) =>
    startAfterSetup({ ...task, spec: start.spec ?? task.spec }, start.runId, async (spec) => {
      if (JSON.stringify((await existing(tasks, id)).spec) !== JSON.stringify(task.spec))
        throw new AppError('conflict', msg('task.changedInSetup', { name }))
      if (start.spec === undefined) await tasks.update(id, spec)
      if (stopped.aborted) throw new AppError('conflict', msg('task.stoppedInSetup', { name }))
      await tasks.change(id, start.spec === undefined ? start : { ...start, spec })
    }),
  )
}

/** Throws AppError `cannot-start` if the master runs an older release of Stampede and the task needs a newer one. */
async function checkMasterVersion(
  cluster: Parts['cluster'],
  { spec, environment }: Pick<Task, 'spec' | 'environment'>,
): Promise<void> {
  const lease = await cluster.master()
  const master = lease === null ? null : await cluster.node(lease.nodeId)
  if (master === null) return
  const { minor } = master.protocol
  // An older master would not record the environment, and so mix the run with others.
  const feature = environment !== undefined && minor < 2 ? 'environment' : unsupportedByMaster(spec, minor)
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

/** The task as the user saved it. Throws AppError `not-found`. */
export async function existing(tasks: ApiParts['tasks'], id: string): Promise<Task> {
  return savedTask(await executedTask(tasks, id))
}

async function executedTask(tasks: ApiParts['tasks'], id: string): Promise<Task> {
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
    ...(run.environment === undefined ? {} : { environment: run.environment }),
    ...(run.verdict === 'no-thresholds' && endedWithoutResponse(run) ? { noResponse: true as const } : {}),
  }))
  return { task: maskedOnce(task), recent }
}

/** @param stored the spec whose secrets replace the masks. */
async function parsed(
  environments: TaskEnvironments,
  spec: unknown,
  stored: TaskSpec | null = null,
): Promise<TaskSpec> {
  const result = parseWrittenTask(unmasked(spec, stored), await environments.known())
  const problems = result.ok ? maskProblems(result.value) : result.problems
  if (result.ok && problems.length === 0) return result.value
  throw invalidTask(problems)
}

export function invalidTask(problems: readonly Problem[]): AppError {
  return new AppError(
    'bad-input',
    problems.length === 1 ? msg('task.oneProblem') : msg('task.problems', { count: problems.length }),
    { problems },
  )
}
