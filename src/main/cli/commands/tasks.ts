import { isLeftBySearch } from '../../../shared/task/running/search-task.ts'
import { setTimeout } from 'node:timers/promises'
import { START_KEPT_MS } from '../../../shared/cluster/timings.ts'
import { visibleLines } from '../../../shared/control-characters.ts'
import { msg } from '../../../shared/messages/en/interruptions.ts'
import { AppError } from '../../../shared/errors.ts'
import { rate as formatRate } from '../../../shared/format.ts'
import { isClosed, totalIterations, writtenUsers } from '../../../shared/task/load/load.ts'
import { parseRate } from '../../../shared/task/schema/parts/load-schema.ts'
import { masked } from '../../../shared/task/secrets/mask-spec.ts'
import { rateChangeOf } from '../../../shared/task/scenarios/scenario-rates.ts'
import { withoutRepeatedScenario } from '../../../shared/task/scenarios/scenarios.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import type { Task } from '../../../shared/task/task.ts'
import { isLive, requireChangeable } from '../../../shared/task/running/transition.ts'
import { MASTER_MAY_TAKE_MS, stopWorkers } from '../../api/stops.ts'
import { elapsedOf, endedIn, withStarts } from '../../api/task-commands.ts'
import {
  findRun,
  onlyOne,
  findTask,
  shortId,
  withAccess,
  withStore,
  type StoreAccess,
  type StoreFlags,
} from '../input/stored.ts'
import type { Entries } from '../../app/single-run/open-app.ts'
import { chosenEnvironment } from '../../app/single-run/prepare-target.ts'
import { warningText, type PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import { announced, planLines } from '../output/preparation.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { isForeignTo, noteCreatedIn } from '../../app/files/own-code.ts'
import { prepareRun } from '../../task-files/prepare-run.ts'
import { NO_FLAGS } from '../../task-files/sources/run-flags.ts'
import { savedTask } from '../../../shared/task/running/saved-task.ts'
import { serversText } from '../../../shared/task/running/servers-text.ts'
import { dataDirOf } from '../../config/sources.ts'
import { readWantedLoad } from '../input/wanted-load.ts'
import { loadChangeOf } from '../../../shared/task/schema/load-change.ts'
import { shownUnit } from '../../../shared/task/workload/visit-length.ts'
import { withWrittenLoads } from '../../../shared/task/load/written-load.ts'
import { mainRequest } from '../../../shared/task/steps/main-request.ts'
import { hasScenarios, scenarioNames } from '../../../shared/task/parts.ts'
import { requestLine } from '../../../shared/task/protocol.ts'

export interface RateFlags extends StoreFlags {
  /** Name of the only scenario to change. */
  scenario?: string
}

export async function list(flags: StoreFlags): Promise<number> {
  const tasks = (await withStore(flags, (store) => store.tasks())).filter((task) => !isLeftBySearch(task)).map(masked)
  if (flags.json === true) return printJson(tasks)
  if (tasks.length === 0)
    process.stdout.write('There are no tasks yet. Create one: stampede init, then stampede task create task.yaml\n')
  for (const task of tasks)
    process.stdout.write(
      `${shortId(task.id)}  ${task.status.padEnd(19)} ${loadOf(task).padEnd(24)} ${task.spec.name}  ${requestLine(mainRequest(task.spec))}\n`,
    )
  return 0
}

function loadOf({ spec }: Task): string {
  const { load } = spec
  const scenarios = scenarioNames(spec).length
  if (hasScenarios(spec)) return scenarios === 1 ? '1 scenario' : `${scenarios} scenarios`
  if (load.stages !== undefined) return `${load.stages.length} stages`
  const amount =
    load.rate === undefined ? `${writtenUsers(load) ?? 0} virtual users` : formatRate(load.rate, shownUnit(spec))
  return `${amount} ${load.duration ?? `× ${totalIterations(load) ?? ''}`}`
}

export async function show(id: string, flags: StoreFlags): Promise<number> {
  const task = masked(await withStore(flags, (store) => findTask(store, id)))
  if (flags.json === true) return printJson(task)
  const { stringify } = await import('yaml')
  process.stdout.write(
    `# ${task.id}, ${task.status}${task.reason === null ? '' : `: ${task.reason}`}\n${stringify(withWrittenLoads(withoutRepeatedScenario(task.spec)), { aliasDuplicateObjects: false })}`,
  )
  return 0
}

export async function create(
  file: string,
  flags: StoreFlags & { monitor?: string[] },
  entries: Entries,
): Promise<number> {
  const folder = flags.dataDir === undefined ? {} : { dataDir: flags.dataDir }
  const { readToSave } = await import('../../app/single-run/saved-file.ts')
  const { spec, warnings } = await readToSave(
    file,
    { ...NO_FLAGS, monitor: flags.monitor ?? [], ...folder },
    entries.process,
  )
  warnings.map(warningText).forEach(warningPrinter())
  const task = await withAccess(flags, async ({ store, cluster }) => {
    const created = await store.create(spec)
    if (cluster !== null) await noteCreatedIn(flags.dataDir, created)
    return created
  })
  if (flags.json === true) return printJson(masked(task))
  process.stdout.write(`Created ${task.id}. Run it: stampede task start ${shortId(task.id)}\n`)
  return 0
}

/**
 * On this machine: runs a stored task in this process, with the same view and exit code as `run`. On a cluster: sends
 * the command to the master.
 */
export async function start(id: string, flags: StoreFlags & { drop?: string[] }, entries: Entries): Promise<number> {
  let allowsScripts = false
  const prepare = async (task: Task): Promise<PreparedTask> => {
    const { writtenTaskOf } = await import('../../project/file-of-task.ts')
    const written = await writtenTaskOf(savedTask(task), dataDirOf(flags.dataDir))
    const environment = await chosenEnvironment(flags, written.file)
    const { dataDir, drop } = flags
    const hasForeignCode = !allowsScripts && !written.origin && (await isForeignTo(dataDir, savedTask(task)))
    return prepareRun(
      { ...written, hasForeignCode },
      { environment, variant: flags, process: entries.process, dataDir, drop },
    )
  }
  const local = await withAccess(flags, async ({ store, cluster, commands }, { node }) => {
    allowsScripts = node.allowScripts
    const task = await findTask(store, id)
    if (cluster === null || commands === null) return task
    // This command has no progress, so pipelines may take anything on stderr for a problem.
    const prepared = announced(await commands.place(await prepare(task)), { quiet: true })
    const { runId } = await commands.start(task.id, prepared)
    const { servers } = prepared
    if (flags.json === true) printJson({ taskId: task.id, runId, servers })
    else
      process.stdout.write(
        `${planLines(prepared.spec, 'en')}Starting ${task.spec.name} on the cluster, run ${runId}. ${serversText(prepared, hasScript(task.spec)).text}${await masterNote(cluster, `the run fails unless one appears within ${START_KEPT_MS / 1000} s`)}\n`,
      )
    return null
  })
  if (local === null) return 0
  const { execute } = await import('./run.ts')
  return execute(() => prepare(local), { keepalive: true, color: true, ...flags, local: true }, entries, {
    id: local.id,
  })
}

export async function stop(id: string, flags: StoreFlags): Promise<number> {
  return withAccess(flags, async (access) => stopTask(access, await findTask(access.store, id)))
}

export async function rateCommand(id: string, value: string, flags: RateFlags): Promise<number> {
  return withAccess(flags, async (access) => changeRate(access, await findTask(access.store, id), value, flags))
}

export async function remove(id: string, flags: StoreFlags): Promise<number> {
  return withAccess(flags, async ({ store }) => {
    const task = await findTask(store, id)
    await store.delete(task.id)
    process.stdout.write(`Deleted ${task.spec.name}. Its runs remain in the history.\n`)
    return 0
  })
}

/** `stampede stop [run]`: stops a run by id or task name, the only live run, or all of them. */
export async function stopRun(id: string | undefined, flags: StoreFlags & { all?: boolean }): Promise<number> {
  return withAccess(flags, async (access) => {
    if (id !== undefined) return stopTask(access, await taskOfRun(access.store, id))
    const live = (await access.store.tasks('live')).filter(
      ({ status }) => isLive(status) && (status !== 'pending-stop' || flags.all === true),
    )
    if (live.length === 0) throw new AppError('not-found', 'Nothing is running.')
    if (live.length > 1 && flags.all !== true)
      throw new AppError('bad-input', `${live.length} tests are running, and it is not clear which one to stop.`, {
        hint: `Add the name of one (${live.map((task) => task.spec.name).join(', ')}), or --all to stop all of them.`,
      })
    for (const task of live) await stopTask(access, task, flags.all === true)
    return 0
  })
}

export async function rateOfRun(id: string, value: string, flags: RateFlags): Promise<number> {
  return withAccess(flags, async (access) => changeRate(access, await taskOfRun(access.store, id), value, flags))
}

/** `stampede users` and `stampede scale`. */
export async function changeLoad(
  setting: 'users' | 'scale',
  [id = '', value = '']: string[],
  flags: RateFlags,
): Promise<number> {
  const wanted = { ...readWantedLoad(setting, value), scenario: flags.scenario }
  return withAccess(flags, async (access) => {
    const task = await taskOfRun(access.store, id)
    const { store, cluster, commands } = await access.of(task)
    requireChangeable(task)
    const progress = {
      elapsedMs: (await elapsedOf(store, task, cluster)) ?? 0,
      ended: await endedIn(store, task, cluster),
    }
    if (commands === null) await store.change(task.id, loadChangeOf(await withStarts(store, task), wanted, progress))
    else await commands['task.setLoad']({ id: task.id, ...wanted })
    const { users, scale } = wanted
    const to = users === undefined ? `${scale} times its planned load` : `${users} ${users === 1 ? 'user' : 'users'}`
    const of = flags.scenario === undefined ? '' : `${flags.scenario} of `
    process.stdout.write(
      `Changing ${of}${task.spec.name} to ${to}.${cluster === null ? '' : await masterNote(cluster)}\n`,
    )
    return 0
  })
}

/**
 * Finds the task of a live run, by run id or task name. A name refers to the run in progress, which need not be the
 * newest. Throws `bad-input` if several match.
 */
async function taskOfRun(store: StoreAccess['store'], id: string): Promise<Task> {
  const named = (await store.tasks('live')).filter(
    (task) => [task.spec.name, task.runId].includes(id) && isLive(task.status),
  )
  if (named.length > 0)
    return onlyOne(named, id, {
      idOf: ({ runId }) => runId ?? '',
      names: () => [id],
      kind: 'run',
      list: 'stampede history',
    })
  const run = await findRun(store, id)
  const task = await store.task(run.taskId)
  if (task === null || task.runId !== run.id) throw new AppError('conflict', `Run ${run.id} has already ended.`)
  return task
}

/**
 * On a cluster, the master stops all workers at the same instant. If no master reacts, or with `atOnce`, a stop record is
 * written as well, and each worker stops as soon as it reads it.
 */
async function stopTask(access: StoreAccess, task: Task, atOnce = false): Promise<number> {
  const { store, cluster, commands } = await access.of(task)
  let whose = ''
  if (cluster === null || commands === null) await store.change(task.id, { type: 'stop' })
  else {
    const { queued, startedOn: machine } = await commands['task.stop']({ id: task.id })
    if (machine !== undefined)
      whose = ` ${visibleLines(msg('interruption.othersRun', { name: task.spec.name, machine }).text)}`
    if (queued)
      throw new AppError(
        'store-unavailable',
        `${task.spec.name} could not be stopped, because Redis is not responding.`,
        { hint: 'Try again when Redis can be reached.' },
      )
    if (atOnce || !(await isStoppedByMaster(cluster, task)))
      await stopWorkers(cluster, task, (await store.task(task.id))?.revision ?? task.revision + 1)
  }
  process.stdout.write(`Stopping ${task.spec.name}.${whose}\n`)
  return 0
}

/** How often to check whether the run is stopping, ms. */
const LOOK_EVERY_MS = 100

/**
 * Waits for the master to pass on the stop, and returns whether it did. The master may be dead even though it holds the
 * lease, which takes a few seconds to expire.
 */
async function isStoppedByMaster(cluster: Cluster, { runId }: Task): Promise<boolean> {
  if (runId === null || (await cluster.master()) === null) return false
  for (let waitedMs = 0; waitedMs < MASTER_MAY_TAKE_MS; waitedMs += LOOK_EVERY_MS) {
    await setTimeout(LOOK_EVERY_MS)
    const status = (await cluster.live(runId, Number.MAX_SAFE_INTEGER))?.view.run.status
    if (status !== undefined && status !== 'starting' && status !== 'running') return true
  }
  return false
}

async function changeRate(access: StoreAccess, task: Task, value: string, { scenario }: RateFlags): Promise<number> {
  const { store, cluster, commands } = await access.of(task)
  const wanted = parseRate(value)
  if (!wanted.ok)
    throw new AppError(
      'bad-input',
      wanted.problem.message,
      wanted.problem.hint === undefined ? {} : { hint: wanted.problem.hint },
    )
  if (!hasScenarios(task.spec) && isClosed(task.spec.load))
    throw new AppError('conflict', `"${task.spec.name}" has virtual users, so it has no rate to change.`, {
      hint: 'Change their number with stampede users, the whole load with stampede scale, or start it with --rate 500.',
    })
  const { rate } = wanted
  if (commands !== null) await commands['task.setRate']({ id: task.id, rate, scenario })
  else
    await store.change(
      task.id,
      rateChangeOf(await withStarts(store, task), { rate, scenario, elapsedMs: await elapsedOf(store, task) }),
    )
  process.stdout.write(
    `Changing ${scenario === undefined ? '' : `${scenario} of `}${task.spec.name} to ${formatRate(wanted.rate, shownUnit(task.spec))}.${cluster === null ? '' : await masterNote(cluster)}\n`,
  )
  return 0
}

type Cluster = NonNullable<StoreAccess['cluster']>

/** Returns a note for the user if there is no master. The command then waits in the store for the next one. */
async function masterNote(cluster: Cluster, outlook = 'the next one executes the command'): Promise<string> {
  return (await cluster.master()) === null ? ` The cluster has no master at the moment; ${outlook}.` : ''
}

function printJson(value: unknown): number {
  process.stdout.write(`${JSON.stringify(value)}\n`)
  return 0
}
