import { existsSync } from 'node:fs'
import type { ComparableRun } from '../../../shared/compare/compare.ts'
import {
  differentServers,
  mayBeSameServers,
  serversOfRun,
  type RunServers,
} from '../../../shared/compare/run-servers.ts'
import { fixedServers } from '../../../shared/task/preparation.ts'
import type { Api } from '../../../shared/contract/contract.ts'
import { AppError, explanationOf } from '../../../shared/errors.ts'
import type { RunFilter } from '../../../shared/results/views/run-filter.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { TaskStore } from '../../app/app.ts'
import type { ClusterClient, connectToCluster } from '../../app/cluster/cluster-client.ts'
import type { ClusterFlags } from '../../config/node-flags.ts'
import type { ClusterConfig } from '../../config/cluster.ts'
import { clusterOf, withWaysOut } from '../../app/cluster/cluster-config.ts'
import { withoutLog } from '../../../shared/results/run-log.ts'
import { isStoredRunName } from '../../../shared/imports/openable-files.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { isOwnLoad, variantName, type LoadVariant } from '../../../shared/task/load/load-variant.ts'
import { msg as storeMsg } from '../../../shared/messages/en/store.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import { decorated } from '../../../shared/decorated.ts'
import { readShown, type ShowsSeconds } from '../../api/shown-seconds.ts'
import { pagesIn } from '../../app/files/stored-points.ts'
import { hasTaskName } from '../../../shared/task/steps/main-request.ts'
import { resultTexts, runInFile, type RunSource, type TextOf } from '../../app/files/result-files.ts'
import { fittingBaseline, placeText } from '../../app/single-run/fitting-baseline.ts'

const warn = warningPrinter()

export interface StoreFlags extends ClusterFlags {
  json?: boolean
  /** Only for `task start`. */
  allowHost?: string[]
  allowScripts?: string
  /** For `task start`, `history` and `trend`. */
  environment?: string
  /** For `task start` and `trend`. */
  profile?: string
  scale?: string
}

/** The task store that a command works on, either this machine's or a cluster's. */
export interface StoreAccess {
  store: TaskStore
  /**
   * Null without a cluster. A local run needs no notification of changes, because it polls the store twice a second.
   */
  cluster: ClusterClient['cluster'] | null
  /** Sends commands to the cluster; null for this machine. */
  commands: ClusterClient['api'] | null
  /** The access that controls a live task. In a joined cluster, that may be a run of `stampede run --local`. */
  of: (task: Task) => Promise<StoreAccess>
}

type LocalStore = NonNullable<Parameters<typeof connectToCluster>[3]>

/**
 * Opens the task store of the cluster, or of this machine if no cluster is configured, for one command. A user who has
 * joined a cluster has both together, as in the app.
 * @param onlyReads this machine's store will do if a joined cluster cannot be reached.
 */
export async function withAccess<T>(
  flags: StoreFlags,
  work: (access: StoreAccess, config: ClusterConfig) => Promise<T>,
  onlyReads = false,
): Promise<T> {
  const config = await clusterOf(flags)
  const use = (access: StoreAccess): Promise<T> => work(access, config)
  const { redis } = config
  if (redis === null || flags.local === true) return withLocal(flags, (local) => use(localAccess(local)))
  if (config.chosenBy?.source !== 'joined') return withClient(await connect(flags, { ...config, redis }), use)
  return withLocal(flags, async (local) => {
    const client = await connect(flags, { ...config, redis }, local).catch((error: unknown) => {
      if (!onlyReads || !(error instanceof AppError)) throw withWaysOut(error, config)
      warn(storeMsg('joinCode.onlyLocal', { problem: explanationOf(error) }))
      return null
    })
    return client === null ? use(localAccess(local)) : withClient(client, use, local)
  })
}

/** For a command that only reads. */
export async function withStore<T>(flags: StoreFlags, use: (store: TaskStore) => Promise<T>): Promise<T> {
  return withAccess(flags, ({ store }) => use(store), true)
}

function localAccess(store: TaskStore): StoreAccess {
  return { store, cluster: null, commands: null, of: async () => localAccess(store) }
}

async function connect(
  flags: StoreFlags,
  { redis, node }: { redis: NonNullable<ClusterConfig['redis']>; node: ClusterConfig['node'] },
  local?: LocalStore,
): Promise<ClusterClient> {
  const allowedHosts = async (): Promise<string[]> => [...node.allowHosts, ...(await hostsOfSettings(flags))]
  return (await import('../../app/cluster/cluster-client.ts')).connectToCluster(redis, warn, allowedHosts, local, {
    name: node.name,
    dataDir: flags.dataDir,
  })
}

async function withClient<T>(
  client: ClusterClient,
  use: (access: StoreAccess) => Promise<T>,
  local?: LocalStore,
): Promise<T> {
  const access: StoreAccess = {
    store: client.tasks,
    cluster: client.cluster,
    commands: client.api,
    of: async ({ id }) =>
      local !== undefined && isLive((await local.task(id))?.status ?? 'draft') ? localAccess(local) : access,
  }
  try {
    return await use(access)
  } finally {
    client.tasks.notices().forEach(warn)
    await client.close()
  }
}

/** Public hosts that were allowed in the console of this machine. */
async function hostsOfSettings({ dataDir }: StoreFlags): Promise<string[]> {
  const { readStoredCluster, secretsIn, storePathOf } = await import('../../app/files/stored-data.ts')
  return (await readStoredCluster(storePathOf(dataDir), secretsIn(dataDir === undefined ? {} : { dataDir })))
    .allowedHosts
}

async function withLocal<T>(flags: StoreFlags, use: (store: LocalStore) => Promise<T>): Promise<T> {
  const { openTasks } = await import('../../app/files/stored-data.ts')
  const store = await openTasks(flags.dataDir)
  try {
    return await use(store)
  } finally {
    store.notices().forEach(warn)
    await store.close()
  }
}

/** Finds a task by its id, the end of its id, or its name. Throws `not-found`, or `bad-input` if several match. */
export async function findTask(store: TaskStore, wanted: string): Promise<Task> {
  const { id } = onlyOne(await store.tasks(), wanted, {
    idOf: (task) => task.id,
    names: ({ spec }) => [spec.name],
    ...TASK,
  })
  return (await store.task(id)) ?? onlyOne<Task>([], wanted, { idOf: (task) => task.id, names: () => [], ...TASK })
}

/** The part of the store that finds runs. */
type RunFinder = Pick<TaskStore, 'run' | 'runs' | 'runsEndingWith'>

const TASK = { kind: 'task', list: 'stampede task list' }
const RUN = { kind: 'run', list: 'stampede history' }
/** Page size when searching the runs for a task name. */
const PAGE = 50
/** The end of a ULID, as `history` prints it. */
export const END_OF_ID = /^[0-9A-HJKMNP-TV-Z]{8,26}$/i

/**
 * Finds a run by its id or the end of its id, or the newest run of the task with this name. An id needs only one
 * look-up, however many runs there are.
 */
export async function findRun(store: RunFinder, wanted: string): Promise<Run> {
  const byName = async (): Promise<string | null> => (await newestOf(store, wanted))?.id ?? null
  const byId = async (): Promise<string | null> => {
    const ids = await store.runsEndingWith(wanted)
    return ids.length === 0 ? null : onlyOne(ids, wanted, { idOf: (id) => id, names: () => [], ...RUN })
  }
  const id = END_OF_ID.test(wanted) ? ((await byId()) ?? (await byName())) : ((await byName()) ?? (await byId()))
  const run = id === null ? null : await store.run(id)
  return run ?? onlyOne<Run>([], wanted, { idOf: (one) => one.id, names: () => [], ...RUN })
}

/** Finds the id of a run without reading the run, which may be damaged. */
export async function findRunId(store: RunFinder, ending: string): Promise<string> {
  return onlyOne(await store.runsEndingWith(ending), ending, { idOf: (id) => id, names: () => [], ...RUN })
}

async function newestOf(store: RunFinder, taskName: string): Promise<Run | null> {
  for (let before = Infinity; ;) {
    const page = await store.runs({ limit: PAGE, ...(before === Infinity ? {} : { before }) })
    const [found, last] = [page.find((run) => hasTaskName(run, taskName)), page.at(-1)]
    if (found !== undefined) return found
    if (last === undefined || page.length < PAGE) return null
    before = last.startedAt
  }
}

/** Shortens an id to its last characters, because ULIDs from the same minute begin alike. */
export function shortId(id: string): string {
  return id.slice(-8)
}

interface Lookup<T> {
  idOf: (one: T) => string
  names: (one: T) => string[]
  /** For error messages: the kind of item, such as `task`, and the command that lists such items. */
  kind: string
  list: string
}

/** Finds an item by its id, the end of its id, or its name. Throws `not-found`, or `bad-input` if several match. */
export function onlyOne<T>(all: readonly T[], wanted: string, { idOf, names, kind, list }: Lookup<T>): T {
  // Names take priority, because a short name such as `b` can happen to match the end of another item's id.
  const named = all.filter((one) => names(one).includes(wanted) || idOf(one) === wanted)
  const fits =
    named.length > 0 || wanted === ''
      ? named
      : all.filter((one) => idOf(one).toLowerCase().endsWith(wanted.toLowerCase()))
  const exact = fits.filter((one) => idOf(one) === wanted)
  const [found, second] = exact.length === 1 ? exact : fits
  if (found === undefined)
    throw new AppError('not-found', `There is no ${kind} "${wanted}".`, { hint: `List all ${kind}s with: ${list}` })
  if (second !== undefined)
    throw new AppError('bad-input', `"${wanted}" matches ${fits.length} ${kind}s.`, {
      hint: `Use one of their ids: ${fits.slice(0, 5).map(idOf).join(', ')}`,
    })
  return found
}

/**
 * Reads each argument as a results file, a .stampede file or a stored run. Opens the store only for stored runs, and
 * until `use` has ended.
 */
export async function withRuns<T>(
  wanted: readonly string[],
  flags: StoreFlags,
  { textOf, shows }: { textOf: TextOf; shows: ShowsSeconds },
  use: (runs: RunSource[]) => Promise<T>,
): Promise<T> {
  if (wanted.every(isFile)) return use(await Promise.all(wanted.map((one) => runInFile(one, textOf))))
  return withStore(flags, async (store) => {
    const shown = decorated(store, { summary: (id) => readShown(store, id, shows) })
    const read = async (one: string): Promise<RunSource> => {
      const source = await readRun(one, shown, textOf)
      return isFile(one) ? source : { ...source, pages: pagesIn(store, source.summary) }
    }
    return use(await Promise.all(wanted.map(read)))
  })
}

/** Throws AppError `not-found`, or `bad-input` for a file that holds no results. */
async function readRun(
  wanted: string,
  store: RunFinder & Pick<TaskStore, 'summary'>,
  textOf = resultTexts(),
): Promise<RunSource> {
  if (isFile(wanted)) return runInFile(wanted, textOf)
  const run = await findRun(store, wanted)
  const summary = await store.summary(run.id).then((stored) => stored && withoutLog(stored))
  if (summary === null)
    throw new AppError('not-found', `Run ${run.id} is ${run.status}; it has no results yet.`, {
      hint: 'Wait until it has ended.',
    })
  return { run, summary, spec: run.spec, tags: run.tags }
}

export function isFile(wanted: string): boolean {
  return /\.(?:json|stampede)$/i.test(wanted) || (/[./\\]/.test(wanted) && existsSync(wanted))
}

/** How many of the newest runs are searched for a baseline. */
const MAX_RUNS = 1000

/**
 * Reads the run for `--baseline`. `last` is the newest finished run of a task with this name against the same servers.
 * Without one it is the newest of that name, because a pipeline may have other servers in each run. Anything else is a
 * run or a file. Returns null if there is no such run or file yet, as in the first run of a pipeline. Throws
 * AppError `not-found` for an unknown run, and `bad-input` for one of another environment, profile or factor.
 */
export async function readBaseline(
  wanted: string,
  taskName: string,
  api: Pick<Api, 'run.get' | 'run.list' | 'run.summary'>,
  environment = '',
  variant: LoadVariant = {},
  prepared: RunServers = { servers: [] },
): Promise<ComparableRun | null> {
  const own = { servers: fixedServers(prepared), machine: prepared.machine }
  const store = {
    runs: (filter: RunFilter) => api['run.list'](filter),
    run: (id: string) => api['run.get']({ id }).then(({ run }) => run, orNone),
    runsEndingWith: async (ending: string) =>
      (await api['run.list']({ limit: MAX_RUNS }))
        .map(({ id }) => id)
        .filter((id) => id.toLowerCase().endsWith(ending.toLowerCase())),
    summary: (id: string) => api['run.summary']({ id }).catch(orNone),
  }
  if (isFile(wanted) && !existsSync(wanted)) {
    const output = isStoredRunName(wanted) ? wanted : `json=${wanted}`
    process.stderr.write(`There is no baseline yet: ${wanted} does not exist. Create it with: -o ${output}\n`)
    return null
  }
  if (wanted !== 'last') return fittingBaseline(await readRun(wanted, store), environment, variant)
  const last = await lastRun(store, { taskName, environment, variant }, own)
  if (last?.isOfSameServers === false)
    process.stderr.write(
      `There is no earlier run of "${taskName}" against ${differentServers(own, serversOfRun(last.run))}. The baseline is run ${shortId(last.run.id)}, against ${differentServers(serversOfRun(last.run), own)}.\n`,
    )
  if (last !== null) return last.source
  process.stderr.write(
    `There is no earlier run of "${taskName}"${isOwnLoad(variant) ? '' : ` (${variantName(variant).text})`}${environment && ` ${placeText(environment)}`} to compare with.\n`,
  )
  return null
}

/**
 * Reads the run that `--baseline last` means. One whose result turns out to be damaged is no longer listed, so the search
 * is repeated. @param failed the run that could not be read before. If it is found again, its error is thrown.
 */
async function lastRun(
  store: RunFinder & Pick<TaskStore, 'summary'>,
  filter: RunFilter,
  own: RunServers,
  failed?: { id: string; error: unknown },
): Promise<{ run: Run; source: RunSource; isOfSameServers: boolean } | null> {
  const { same, newest } = await earlierRuns(store, filter, own)
  const run = same ?? newest
  if (run === undefined) return null
  if (run.id === failed?.id) throw failed.error
  return readRun(run.id, store).then(
    (source) => ({ run, source, isOfSameServers: run === same }),
    (error: unknown) => lastRun(store, filter, own, { id: run.id, error }),
  )
}

/** The newest finished run, and the newest against the same servers. Reads few runs if that is among the first. */
async function earlierRuns(
  store: Pick<RunFinder, 'runs'>,
  filter: RunFilter,
  own: RunServers,
): Promise<Record<'same' | 'newest', Run | undefined>> {
  for (let limit = 1; ; limit *= 10) {
    const runs = await store.runs({ ...filter, limit })
    const finished = runs.filter(({ status }) => status === 'finished')
    const same = finished.find((run) => mayBeSameServers(serversOfRun(run), own))
    if (same !== undefined || runs.length < limit || limit >= MAX_RUNS) return { same, newest: finished[0] }
  }
}

function orNone(error: unknown): null {
  if (error instanceof AppError) return null
  throw error
}
