import { AppError } from '../../../shared/errors.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { monitoredHosts } from '../../../shared/task/monitors/filled-monitors.ts'
import { reachedHosts } from '../../../shared/task/running/route.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import { hasCode } from '../../../shared/task/code.ts'
import { isClosed } from '../../../shared/task/load/load.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { App, AppOptions } from '../app.ts'
import { configuresNode, GIVE_REDIS, mayHaveCluster } from '../../config/node-flags.ts'
import { parseThreads, type RunFlags } from '../../task-files/sources/run-flags.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { warningText, type PreparedTask } from '../../../shared/task/running/prepared-task.ts'

/**
 * URLs of the bundled entry points. Only the main entry file can resolve them, because the bundler may place other
 * chunks anywhere.
 */
export interface Entries {
  cli: URL
  thread: URL
  ticker: URL
  process: URL
  importer: URL
  monitor: URL
  renderer: URL
}

/** Options for programs that use Stampede as a library. CLI commands use the defaults. */
interface Embedding extends Pick<AppOptions, 'memoryStore' | 'requestLog' | 'callsSummary' | 'showsSecond'> {
  /** Environment variables that configure the cluster. Default: `process.env`. */
  env?: NodeJS.ProcessEnv
  /** Ends the wait for workers. */
  signal?: AbortSignal | undefined
  silent?: boolean
  /** Receives the warnings about the task that depend on its machines. By default they are printed. */
  onStartWarning?: (text: Text) => void
  /** The user has not typed the task, so it gets no permission for its hosts. */
  isStored?: boolean
}

/**
 * Opens the app for one task, and closes it when `use` has ended. The engine threads start while the task is read, so
 * that the first request leaves sooner.
 */
export async function withApp<R>(
  flags: RunFlags,
  entries: Entries,
  read: () => Promise<PreparedTask>,
  use: (app: App, task: PreparedTask) => Promise<R>,
  { env = process.env, signal, silent = false, isStored = false, onStartWarning, ...storage }: Embedding = {},
): Promise<R> {
  const threads = parseThreads(flags.threads)
  const required = await requiredNodesOf(flags)
  const { startAhead } = await import('../../ahead.ts')
  const task = await read()
  const hasRate = workloadsIn(task.spec).some(({ spec }) => !isClosed(spec.load))
  // Code runs in a restricted process, which starts its own threads.
  const ahead = hasCode(task.spec) ? null : startAhead(entries, hasRate)
  try {
    const warn = silent ? (): void => undefined : warningPrinter(flags)
    const [place, { createApp }] = [await clusterOptionsOf(flags, env), await import('../app.ts')]
    const app = await createApp({
      entries,
      ...(ahead === null ? {} : { ahead }),
      threads,
      allowSaturated: flags.allowSaturated === true,
      targetConsent: true,
      temporaryTasks: flags.removeTask === true ? 'all' : 'with-secrets',
      carriesLoad: flags.localLoad !== false,
      ...(isStored ? {} : { hostsOfOwnRuns: hostsAllowedFor(task.spec) }),
      warn,
      ...place,
      ...storage,
      ...(flags.dataDir === undefined ? {} : { dataDir: flags.dataDir }),
    }).catch((error: unknown) => refuseStart(error, place))
    try {
      if (app.address !== null && place.cluster?.redis?.fromJoinCode === true && !silent)
        (await import('../cluster/cluster-config.ts')).announceCluster(app.address, flags)
      const placed = await (app.address === null
        ? app.runner.place(task)
        : placedWhenReady(app, task, flags, required, { signal, silent }))
      placed.warnings
        .slice(task.warnings.length)
        .map(warningText)
        .forEach(onStartWarning ?? warn)
      return await use(app, placed)
    } catch (error) {
      throw app.stages.reported(error)
    } finally {
      await app.close()
    }
  } finally {
    ahead?.close()
  }
}

/** Waits for the nodes of the cluster, and adds the warnings about them to the task. */
async function placedWhenReady(
  app: App,
  task: PreparedTask,
  flags: RunFlags,
  required: RequiredNodes,
  { signal, silent }: Pick<Embedding, 'signal' | 'silent'>,
): Promise<PreparedTask> {
  if (!silent && flags.quiet !== true) (await import('./notices.ts')).printSending(app, flags.lang)
  await app.runner.requireOwnRelease()
  const { wanted } = required
  if (wanted > 0 && !silent)
    process.stderr.write(`Waiting for ${wanted} ${wanted === 1 ? 'worker' : 'workers'} at ${app.address}.\n`)
  const { warnOfNoSuccessor } = await import('./workers.ts')
  const earlier = await app.api['node.list']({}).catch(() => [])
  await waitForNodes(app, required, signal)
  const placed = await app.runner.place(task)
  if (!silent && placed.starter?.onlyMachine === undefined)
    await warnOfNoSuccessor(app.api, earlier, warningPrinter(flags))
  return placed
}

async function refuseStart(error: unknown, { cluster }: Pick<AppOptions, 'cluster'>): Promise<never> {
  if (cluster === undefined) throw error
  throw (await import('../cluster/cluster-config.ts')).withWaysOut(error, { chosenBy: cluster.chosenBy ?? null })
}

/** A task from the command line may send load to the hosts that it names. As in k6, a script may reach any host. */
export function hostsAllowedFor(spec: TaskSpec): string[] {
  return hasScript(spec) ? ['*'] : [...reachedHosts(spec), ...monitoredHosts(spec)].map(({ host }) => host)
}

interface RequiredNodes {
  /** Number of other load nodes that must be ready. */
  wanted: number
  withinMs: number | undefined
  /** Whether this machine generates a part of the load. */
  takesPart: boolean
}

async function requiredNodesOf({ workers, workersTimeout, localLoad }: RunFlags): Promise<RequiredNodes> {
  const takesPart = localLoad !== false
  const withinMs =
    workersTimeout === undefined
      ? undefined
      : (await import('./workers.ts')).parseWait(workersTimeout, '--workers-timeout')
  return { wanted: Math.max(parseWorkers(workers), takesPart ? 0 : 1), withinMs, takesPart }
}

/** Waits until the nodes that generate the load are ready. */
async function waitForNodes(
  app: App,
  { wanted, withinMs, takesPart }: RequiredNodes,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { waitForOwnNode, waitForWorkers } = await import('./workers.ts')
  if (wanted > 0) await waitForWorkers(app.api, wanted, withinMs, signal)
  if (takesPart) await waitForOwnNode(app.api)
}

/** Election priority. Low, because this node leaves the cluster when its run ends. */
const PRIORITY = 3

/** Returns the cluster of the run. Without one, or with `--local`, the run stays on this machine. */
async function clusterOptionsOf(
  flags: RunFlags,
  env: NodeJS.ProcessEnv,
): Promise<Pick<AppOptions, 'cluster' | 'priority' | 'stopOwnRunsAtErrors' | 'requiredWorkers'>> {
  const meant =
    (flags.local === true ? flags.redis !== undefined : mayHaveCluster(flags, env)) || configuresNode(flags, env)
  const cluster = meant ? await (await import('../cluster/cluster-config.ts')).clusterOf(flags, env) : null
  if (cluster === null || cluster.redis === null || flags.local === true) {
    if (flags.localLoad === false)
      throw new AppError(
        'bad-input',
        '--no-local-load needs a cluster, because other machines must generate the load.',
        { hint: GIVE_REDIS },
      )
    if (flags.removeTask === true)
      throw new AppError('bad-input', '--remove-task needs a cluster.', { hint: GIVE_REDIS })
    if (flags.workers === undefined || flags.local === true)
      return cluster === null ? {} : { cluster: { ...cluster, redis: null, chosenBy: null } }
    throw new AppError('bad-input', '--workers needs a cluster.', { hint: GIVE_REDIS })
  }
  const { stopAtErrors } = cluster.node
  // The flag applies only to this run. A limit from the environment or the configuration file also applies to other
  // runs while this node is master.
  const node = flags.stopAtErrors === undefined ? cluster.node : { ...cluster.node, stopAtErrors: null }
  const requiredWorkers = parseWorkers(flags.workers)
  return {
    cluster: { ...cluster, node },
    priority: PRIORITY,
    ...(requiredWorkers === 0 ? {} : { requiredWorkers }),
    ...(stopAtErrors === null ? {} : { stopOwnRunsAtErrors: stopAtErrors }),
  }
}

function parseWorkers(value: string | undefined): number {
  const workers = Number(value ?? 0)
  if (Number.isInteger(workers) && workers >= 0 && workers <= 10_000) return workers
  throw new AppError('bad-input', `--workers: "${value}" is not a valid number of workers.`, {
    hint: 'Write how many other load nodes must be ready, e.g. --workers 4.',
  })
}
