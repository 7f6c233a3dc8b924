import { listedTask, type ListedTask } from '../../shared/task/lists/listed-task.ts'
import { endedScenarios } from '../../shared/results/views/planned-users.ts'
import { msg } from '../../shared/messages/en/api.ts'
import type { Api, Input, Output, TaskEdit, TaskRow } from '../../shared/contract/contract.ts'
import { scriptVariables } from '../../shared/environments/variables.ts'
import { NEXT_HEARTBEAT_MS } from '../../shared/cluster/timings.ts'
import { foreignCodeError } from '../../shared/task/running/foreign-code.ts'
import { AppError, type Problem } from '../../shared/errors.ts'
import { endedWithoutResponse, isEnded } from '../../shared/results/outcome.ts'
import { leftMasks } from '../../shared/task/secrets/left-masks.ts'
import { masked, maskProblems, maskSpec, maskStored, unmasked } from '../../shared/task/secrets/mask-spec.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { rateChangeOf } from '../../shared/task/scenarios/scenario-rates.ts'
import { nextName } from '../../shared/task/next-name.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import { nullIf } from '../../shared/null-if.ts'
import { readYaml } from '../../shared/task-text/read-yaml.ts'
import type { ClusterState } from '../backend/cluster-state.ts'
import { createConflictCopy } from '../../shared/task/stored/conflict-copy.ts'
import { idleTask, requireVersion } from '../../shared/task/running/may-write.ts'
import type { TaskStore } from '../backend/task-store.ts'
import type { ApiParts, TaskRunner } from './parts.ts'
import { EarlierSecrets } from './earlier-secrets.ts'
import type { Stops } from './stops.ts'
import { reachedHosts } from '../../shared/task/running/route.ts'
import { savedTask } from '../../shared/task/running/saved-task.ts'
import { requireEnabled } from '../../shared/task/scenarios/enabled-spec.ts'
import { loadChangeOf } from '../../shared/task/schema/load-change.ts'
import { requireChangeable } from '../../shared/task/running/transition.ts'
import { previewOf, type PreparedTask, type Purpose } from '../../shared/task/running/prepared-task.ts'
import { isOwnLoad, variantOf } from '../../shared/task/load/load-variant.ts'
import { isLeftBySearch, isSearchTask } from '../../shared/task/running/search-task.ts'
import { parentOfPart } from '../../shared/task/scenarios/scenario-parts.ts'
import { unreadScriptTask } from '../../shared/task/schema/unread-script.ts'
import { mentions, type ScriptSpec } from '../../shared/task/script.ts'
import { allAsStarted } from '../../shared/task/load/scenario-order.ts'
import { hasScenarios, namedScenarios, scenarioNamed } from '../../shared/task/parts.ts'

/** Number of recent runs in a row of the task list. */
const RECENT_RUNS = 8
/** Only the runs of this many rows are in memory at a time. */
const ROWS_AT_ONCE = 100

type TaskCommand = Extract<keyof Api, `task.${string}`>
type Parts = Pick<ApiParts, 'tasks' | 'cluster' | 'newId' | 'barsCode' | 'markCopy' | 'isOfOthers'> &
  Partial<Pick<ApiParts, 'knownEnvironments'>> & { live: Pick<ApiParts['live'], 'view'> }

/**
 * Task commands. A command changes the desired state in the store and notifies the master. Events report the outcome
 * later.
 */
export function taskCommands(parts: Parts, stops: Stops, runner: TaskRunner): Pick<Api, TaskCommand> {
  const { tasks, cluster, live, newId, knownEnvironments, barsCode } = parts
  const secrets = new EarlierSecrets()
  return {
    'task.list': () => rowsOf(tasks, masked),
    'task.rows': () => rowsOf(tasks, listedOnce),
    ...editCommands(parts, secrets),
    'task.clone': async ({ id }) => masked(await clone(tasks, id)),
    ...binCommands(tasks),
    'task.prepare': async (input) =>
      shownPreview(await runner.place(await prepareStored({ tasks, barsCode }, runner, input, 'explain')), input),
    'task.start': async (input) => runner.start(input.id, await prepareStored({ tasks, barsCode }, runner, input)),
    'task.stop': ({ id }) => stops.stop(id),
    'task.setRate': async ({ id, rate, scenario }) => {
      const task = await changeableTask(tasks, id)
      const elapsedMs = hasScenarios(task.spec)
        ? (live.view(task.runId ?? '')?.elapsedMs ?? (await elapsedOf(tasks, task, cluster)))
        : null
      await tasks.change(id, rateChangeOf(await withStarts(tasks, task), { rate, scenario, elapsedMs }))
      await cluster.request({ id: newId(), op: 'look' })
      return {}
    },
    'task.setLoad': async ({ id, ...wanted }) => {
      const task = await changeableTask(tasks, id)
      requireChangeable(task)
      const view = live.view(task.runId ?? '')
      const elapsedMs = view?.elapsedMs ?? (await elapsedOf(tasks, task, cluster)) ?? 0
      const ended =
        view?.scenarios === undefined
          ? await endedIn(tasks, task, cluster)
          : endedScenarios(view.scenarios).map(({ name }) => name)
      const change = loadChangeOf(await withStarts(tasks, task), wanted, { elapsedMs, ended })
      await tasks.change(id, change)
      await cluster.request({ id: newId(), op: 'look' })
      return {}
    },
    'task.tryOnce': async ({ spec, id, ...choice }) => {
      const stored = id === undefined ? null : await existing(tasks, id)
      const fields = await parsed(knownEnvironments, stored ? secrets.unmasked(stored.id, spec, stored.spec) : spec)
      return tryWritten(runner, { fields, hasForeignCode: !!stored && (await barsCode?.(stored)) === true }, choice)
    },
  }
}

function editCommands(
  { tasks, markCopy, isOfOthers, knownEnvironments }: Parts,
  secrets: EarlierSecrets,
): Pick<Api, `task.${'get' | 'create' | 'update' | 'resolve'}`> {
  const noted = (task: Task): Task => (secrets.note(task), task)
  const specOf = async (id: string, { spec, text, secretsOf }: TaskEdit, saved: Task | null): Promise<TaskSpec> => {
    const input = text === undefined ? spec : await readYaml(text, saved?.spec.name ?? id)
    const left = text === undefined ? [] : leftMasks(input)
    if (left.length > 0) throw invalidTask(left)
    return parsed(knownEnvironments, secrets.unmasked(id, input, saved?.spec ?? null, secretsOf))
  }
  const replace = async (saved: Task, spec: TaskSpec, over?: string): Promise<Task> => {
    const task = noted(await tasks.update(saved.id, spec, { over }))
    secrets.noteEdit(saved.id, saved.version, spec)
    return masked(task)
  }
  const keepCopy = async (id: string, spec: TaskSpec, original: Task | null): Promise<Task> => {
    const copy = noted(await createConflictCopy(tasks, spec))
    if (original !== null) await markCopy?.(copy.id, original)
    // The edit can still have the code of a colleague who has since removed it, or the whole task.
    if (await isOfOthers?.(id)) await markCopy?.(copy.id, { ...copy, id })
    return copy
  }
  return {
    'task.get': async ({ id }) => masked(noted(await existing(tasks, id))),
    'task.create': async ({ spec }) => masked(noted(await tasks.create(await parsed(knownEnvironments, spec)))),
    'task.update': async ({ id, version, ...edit }) => {
      const saved = noted(await existing(tasks, id))
      // The masks of an outdated edit may have no values any more, which is not what is wrong with it.
      requireVersion(saved, version)
      return replace(saved, await specOf(id, edit, saved), version)
    },
    'task.resolve': async ({ id, keep, ...edit }) => {
      const saved = await existing(tasks, id).then(noted, nullIf('not-found'))
      const spec = await specOf(id, edit, saved)
      const isReplaced = keep === 'edit' && saved !== null
      const copy = await keepCopy(id, isReplaced ? idleTask(saved, 'changed').spec : spec, saved)
      const task = isReplaced ? await replace(saved, spec, saved.version) : masked(saved ?? copy)
      return { task, copies: [copy.spec.name], copyId: copy.id }
    },
  }
}

function binCommands(tasks: TaskStore): Pick<Api, `task.${'delete' | 'bin' | 'restore' | 'erase'}`> {
  return {
    'task.delete': async ({ id }) => {
      await tasks.delete(id)
      return {}
    },
    'task.bin': async () =>
      (await tasks.deleted())
        .filter(({ task }) => !isSearchTask(task))
        .map(({ task, deletedAt }) => ({ id: task.id, name: task.spec.name, deletedAt }))
        .sort((one, other) => other.deletedAt - one.deletedAt),
    'task.restore': async ({ id }) => masked(await tasks.restore(id)),
    'task.erase': async ({ ids }) => {
      for (const id of ids) await tasks.erase(id)
      return {}
    },
  }
}

async function tryWritten(
  runner: TaskRunner,
  task: { fields: TaskSpec; hasForeignCode: boolean },
  { environment, ...choice }: Omit<Input<'task.tryOnce'>, 'spec' | 'id'>,
): ReturnType<Api['task.tryOnce']> {
  requireEnabled(task.fields, choice.scenario)
  return runner.tryOnce(await runner.prepare(task, environment, undefined, 'try'), choice)
}

export async function prepareStored(
  { tasks, barsCode }: Pick<ApiParts, 'tasks' | 'barsCode'>,
  { prepare }: Pick<TaskRunner, 'prepare'>,
  { id, environment, profile, scale, duration, onThisMachine }: Input<'task.start'>,
  purpose?: Purpose,
): Promise<PreparedTask> {
  const task = await existing(tasks, id)
  const written = { fields: task.spec, hasForeignCode: (await barsCode?.(task)) === true }
  const prepared = await prepare(written, environment, { profile, scale, duration }, purpose)
  return { ...prepared, ...(onThisMachine && { onThisMachine }) }
}

export function shownPreview(prepared: PreparedTask, { withSpec }: Input<'task.prepare'>): Output<'task.prepare'> {
  return { ...previewOf(prepared), ...(withSpec === true && { spec: maskSpec(prepared.spec) }) }
}

async function clone(tasks: TaskStore, id: string): Promise<Task> {
  const { spec } = await existing(tasks, id)
  const names = (await tasks.tasks()).map((task) => task.spec.name)
  return tasks.create({ ...spec, name: nextName(spec.name, names) })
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

async function changeableTask(tasks: ApiParts['tasks'], id: string): Promise<Task> {
  const task = await executedTask(tasks, id)
  if (isSearchTask(task)) throw new AppError('conflict', msg('change.inSearch'))
  return task
}

/** The task with the times at which its scenarios have begun, if some wait for others. Only for computing a change. */
export async function withStarts(tasks: Pick<TaskStore, 'events'>, task: Task): Promise<Task> {
  const waits = namedScenarios(task.spec).some(([, { load }]) => load.after !== undefined)
  return waits ? { ...task, spec: allAsStarted(task.spec, await tasks.events(task.runId ?? '')) } : task
}

/**
 * The names of the scenarios that have ended, for a process that does not follow the run. Without a cluster, it only
 * knows those whose followers have begun.
 */
export async function endedIn(
  tasks: Pick<TaskStore, 'events'>,
  { spec, runId }: Task,
  cluster: Pick<ClusterState, 'views'> | null,
): Promise<string[]> {
  if (!hasScenarios(spec) || runId === null) return []
  const view = (await cluster?.views())?.find(({ run }) => run.id === runId)
  const awaited = (await tasks.events(runId)).flatMap(({ kind, detail }) =>
    kind === 'scenario-started' ? (scenarioNamed(spec, String(detail['scenario']))?.load.after ?? []) : [],
  )
  return [...new Set([...endedScenarios(view?.scenarios).map(({ name }) => name), ...awaited])]
}

/**
 * Time since the start of the task's run, ms; null if the run is not stored. In a cluster, the clock of this machine
 * counts only as far as it agrees with the last heartbeats.
 */
export async function elapsedOf(
  tasks: Pick<TaskStore, 'run'>,
  { runId }: Task,
  cluster: Pick<ApiParts['cluster'], 'nodes'> | null = null,
): Promise<number | null> {
  const run = runId === null ? null : await tasks.run(runId)
  if (run === null) return null
  const byClock = Math.max(0, Date.now() - run.startedAt)
  const reported = ((await cluster?.nodes()) ?? [])
    .flatMap(({ work }) => work.filter((one) => (parentOfPart(one.runId)?.id ?? one.runId) === runId))
    .flatMap(({ elapsedMs }) => elapsedMs ?? [])
  const least = Math.max(0, ...reported)
  return reported.length === 0 ? byClock : Math.min(Math.max(byClock, least), least + NEXT_HEARTBEAT_MS)
}

/** Stores return the same object for an unchanged task, so each is masked only once. */
const listedTasks = new WeakMap<Task, ListedTask>()

function listedOnce(task: Task): ListedTask {
  return listedTasks.getOrInsertComputed(task, () => listedTask(masked(task)))
}

async function rowsOf<T>(tasks: ApiParts['tasks'], shown: (task: Task) => T): Promise<TaskRow<T>[]> {
  const listed = (await tasks.tasks()).filter((task) => !isLeftBySearch(task))
  const rowOf = async (task: Task): Promise<TaskRow<T>> => ({ task: shown(task), recent: await recentOf(tasks, task) })
  const rows: TaskRow<T>[] = []
  for (let start = 0; start < listed.length; start += ROWS_AT_ONCE)
    rows.push(...(await Promise.all(listed.slice(start, start + ROWS_AT_ONCE).map(rowOf))))
  return rows
}

async function recentOf(tasks: ApiParts['tasks'], task: Task): Promise<TaskRow['recent']> {
  // Tasks that were never started have no runs, so they need no query.
  const runs = task.runId === null ? [] : await tasks.runs({ taskId: task.id, limit: RECENT_RUNS }, 'outline')
  return runs.map((run) => ({
    runId: run.id,
    startedAt: run.startedAt,
    status: run.status,
    verdict: run.verdict,
    outcome: run.ending?.outcome ?? null,
    p99: run.headline?.p99 ?? null,
    ...(run.headline && { time: run.headline.time }),
    ...(run.environment === undefined ? {} : { environment: run.environment }),
    ...(isOwnLoad(variantOf(run.spec)) ? {} : { variant: variantOf(run.spec) }),
    ...(run.verdict === 'no-thresholds' && isEnded(run) && endedWithoutResponse(run)
      ? { noResponse: true as const }
      : {}),
  }))
}

async function parsed(environments: Parts['knownEnvironments'], spec: unknown): Promise<TaskSpec> {
  const result = parseWrittenTask(spec, await environments?.())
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

type ImportCommand = Extract<keyof Api, `import.${string}`>

/**
 * Commands that convert the files of other tools into tasks.
 * @param admit throws unless the user may send requests to the hosts of a task.
 */
export function importCommands(
  {
    tasks,
    importText,
    importScript,
    formerTask,
    knownEnvironments,
    environmentStore,
    barsCode,
  }: Pick<
    ApiParts,
    'tasks' | 'knownEnvironments' | 'environmentStore' | 'importText' | 'importScript' | 'formerTask' | 'barsCode'
  >,
  admit: (spec: TaskSpec) => Promise<void>,
): Pick<Api, ImportCommand> {
  return {
    'import.parse': async (input) => {
      // A task file can use variables that only an environment has.
      const known = { ownEnvironments: await knownEnvironments() }
      return importText({ ...input, ...known })
    },
    'import.try': async (input) => {
      const asked = { ...input, format: 'openapi' as const, chains: input.chains ?? {} }
      const { spec } = await importText(asked)
      await admit(spec)
      return importText({ ...asked, triedHosts: reachedHosts(spec).map(({ host }) => host) })
    },
    'import.script': async ({ script, id, path, environment }) => {
      const task = id === undefined ? null : await existing(tasks, id)
      if (task !== null && (await barsCode?.(task)) === true) throw foreignCodeError()
      const stored = task?.spec ?? null
      const { script: whole } = unmasked({ script }, stored) as { script: ScriptSpec }
      const imported = await importScript(whole, path).catch(async (error: unknown) => {
        if (environment === undefined || !mentions(whole, '__ENV')) throw error
        await importScript({
          ...whole,
          env: { ...whole.env, ...scriptVariables(await environmentStore.resolve(environment)) },
        })
        return { spec: unreadScriptTask(whole), whole: true, taken: [], skipped: [] }
      })
      if (stored === null) return imported
      const isRead = imported.spec.script?.options !== undefined
      const former = isRead && stored.script !== undefined ? await formerTask(stored.script) : null
      return {
        ...imported,
        spec: maskStored(imported.spec, stored),
        ...(former && { former: maskStored(former, stored) }),
      }
    },
  }
}
