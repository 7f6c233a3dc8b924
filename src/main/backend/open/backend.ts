import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { RedisAccess } from '../../../shared/cluster/redis-access.ts'
import { ALONE } from '../../../shared/cluster/timings.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import type { ClusterState, Notify, Patience } from '../cluster-state.ts'
import type { SavedRunReader } from '../saved-run.ts'
import type { CombinedStore } from '../combined/combined-store.ts'
import { forCopies, recordingDeletions } from '../combined/copied-runs.ts'
import { followLiveRuns, type LiveRuns } from '../live-runs.ts'
import type { LogMailbox } from '../log-mailbox.ts'
import { MemoryClusterState } from '../memory/cluster-state.ts'
import type { FileExchange } from '../run-files.ts'
import { openSqliteTaskStore } from '../sqlite/task-store.ts'
import type { ClusterTaskStore, LocalTaskStore, TaskStore } from '../task-store.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { SummaryWithoutPoints } from '../../../shared/results/summary.ts'

export interface Backend {
  cluster: ClusterState
  /** Tasks of the whole cluster, which any master can read. */
  tasks: TaskStore
  /** The store for the commands of the user. */
  shown: TaskStore
  /** Null without a cluster or without the option `combine`. */
  combined: CombinedStore | null
  /** Null without a cluster. */
  discardTask: ClusterTaskStore['discard'] | null
  /** Null without a cluster. */
  files: FileExchange | null
  /** Null without a cluster. */
  logs: LogMailbox | null
  /** Null without a cluster. */
  savedRun: ((run: Pick<Run, 'id' | 'spec'>) => SavedRunReader) | null
  live: LiveRuns
  /** The store of this machine. In a cluster it still has the settings, own tasks, and copies of the runs. */
  local: LocalTaskStore
  mode: 'local' | 'redis'
  /** Address of Redis without user and password; null without a cluster. */
  address: string | null
  namespace: string | null
  /** Problems while opening, as messages for the user. Later ones are in `tasks.notices()`. */
  notices: Text[]
  close(): Promise<void>
}

export interface BackendOptions {
  /** File for tasks and runs. Its folder is created if needed. `:memory:` stores nothing. */
  storePath: string
  now?: () => number
  /** The cluster to join. Without it, this machine works alone. */
  redis?: RedisAccess
  /** In a cluster, also offers this machine's tasks and runs, or only its runs, together with the cluster's. */
  combine?: 'all' | 'runs'
  /** Waits for Redis if it is not available. Default: one attempt. */
  patience?: Patience
  /** Receives messages about Redis for the user, now and later. */
  onNotice?: Notify
  /** Called if the summary of a cluster's run has changed after its end. */
  onChangedSummary?: (summary: SummaryWithoutPoints) => void
}

/**
 * Opens the stores and the cluster state. If the local store cannot be opened, everything is stored in memory, and
 * `notices` contains the reason. Throws AppError `cannot-start` if a newer version wrote the store. When joining a
 * cluster, it also throws the errors of `openRedisBackend`.
 */
export async function openBackend(options: BackendOptions): Promise<Backend> {
  const clock = options.now === undefined ? {} : { now: options.now }
  const { local, notices } = openStore(options, clock)
  try {
    return options.redis === undefined
      ? aloneWith(local, notices, clock)
      : await inCluster(options.redis, local, notices, options)
  } catch (error) {
    await local.close()
    throw error
  }
}

function aloneWith(local: LocalTaskStore, notices: Text[], clock: { now?: () => number }): Backend {
  const cluster = new MemoryClusterState({ ...clock, leaseTtlMs: ALONE.leaseTtlMs })
  const [live, tasks] = [followLiveRuns(cluster), recordingDeletions(local)]
  const close = async (): Promise<void> => {
    live.close()
    await cluster.close()
    await local.close()
  }
  return {
    cluster,
    tasks,
    shown: tasks,
    combined: null,
    discardTask: null,
    files: null,
    logs: null,
    savedRun: null,
    live,
    local,
    mode: 'local',
    address: null,
    namespace: null,
    notices,
    close,
  }
}

/** Loads the modules for Redis only here, so that a run on one machine starts faster. */
async function inCluster(
  redis: RedisAccess,
  local: LocalTaskStore,
  notices: Text[],
  options: BackendOptions,
): Promise<Backend> {
  const onNotice = options.onNotice ?? (() => undefined)
  const [{ awaitRedisBackend, openRedisBackend }, { RunCopies }, { clusterKeyOf, combineRuns, combineStores }] =
    await Promise.all([
      import('../redis/backend.ts'),
      import('./run-copies.ts'),
      import('../combined/combined-store.ts'),
    ])
  const how = { onNotice, ...(options.now === undefined ? {} : { now: options.now }) }
  const { cluster, tasks, files, logs, savedRun, link } = await (options.patience === undefined
    ? openRedisBackend(redis, { ...how, ifRefused: 'fail' })
    : awaitRedisBackend(redis, how, options.patience))
  for (const notice of link.notices) onNotice(notice)
  const live = followLiveRuns(cluster)
  const copies = new RunCopies({
    live,
    tasks,
    local: forCopies(local),
    onNotice,
    onChanged: (summary) => options.onChangedSummary?.(summary),
  })
  const guarded = (await import('../without-secrets.ts')).guardedStore(tasks, redis.secret)
  const sides = { local, cluster: guarded, clusterKey: clusterKeyOf(link.label, redis.namespace), onNotice }
  const combined =
    options.combine === undefined ? null : { all: combineStores, runs: combineRuns }[options.combine](sides)
  // Reads do not have to wait for this, because each compares what it reads.
  const firstSync = combined?.sync()
  const close = async (): Promise<void> => {
    await copies.close()
    await firstSync
    await combined?.sync()
    live.close()
    await cluster.close()
    link.close()
    await local.close()
  }
  return {
    cluster,
    tasks,
    shown: combined?.store ?? guarded,
    combined,
    discardTask: (id) => tasks.discard(id),
    files,
    logs,
    savedRun,
    live,
    local,
    mode: 'redis',
    address: link.label,
    namespace: redis.namespace,
    notices,
    close,
  }
}

function openStore(
  { storePath, redis }: BackendOptions,
  clock: { now?: () => number },
): { local: LocalTaskStore; notices: Text[] } {
  try {
    return {
      local: openSqliteTaskStore(storePath, { ...clock, mustWrite: true, repairsOnlyAtStart: redis !== undefined }),
      notices: [],
    }
  } catch (error) {
    if (!(error instanceof AppError) || error.code !== 'store-unavailable') throw error
    return {
      local: openSqliteTaskStore(':memory:', clock),
      notices: [msg('store.sessionNotStored', { problem: errorReason(error) })],
    }
  }
}
