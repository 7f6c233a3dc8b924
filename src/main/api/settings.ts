import type { Api, ClusterSettingsChange, RedisTest, Settings } from '../../shared/contract/contract.ts'
import { upgradeSettings, type StoredSettings } from '../../shared/contract/upgrade-settings.ts'
import { AppError } from '../../shared/errors.ts'
import type { Run } from '../../shared/results/run.ts'
import { SerialQueue } from '../../shared/serial-queue.ts'
import { nullIf } from '../../shared/null-if.ts'
import { isLeftByCommand } from '../../shared/task/running/command-task.ts'
import type { ProbeOptions } from '../backend/redis/probe.ts'
import type { LocalTaskStore } from '../backend/task-store.ts'
import type { ApiParts } from './parts.ts'

const KEY = 'settings'

type Parts = Pick<ApiParts, 'settings' | 'secrets' | 'testRedis' | 'givenSettings' | 'publishSettings'>

/** Settings of this machine. The password and the secret are stored separately, and are never returned. */
export function settingsCommands(parts: Parts): Pick<Api, 'settings.get' | 'settings.set' | 'settings.testRedis'> {
  // Each change waits for the previous one, because it rewrites all settings.
  const changes = new SerialQueue()
  // Applying the cluster settings creates these commands again, which resets this flag.
  let hasClusterChanges = false
  const read = async (): Promise<Settings> => {
    const settings = { ...(await readSettings(parts)), ...(parts.givenSettings && { given: parts.givenSettings }) }
    return hasClusterChanges ? { ...settings, cluster: { ...settings.cluster, hasChanges: true } } : settings
  }
  return {
    'settings.get': read,
    'settings.set': (change) =>
      changes.run(async () => {
        await save(parts, change)
        hasClusterChanges ||= change.cluster !== undefined
        parts.publishSettings?.()
        return read()
      }),
    'settings.testRedis': async (asked) => parts.testRedis(await connectionOf(parts, asked)),
  }
}

async function save(
  parts: Parts,
  { cluster, limits, retention, ...wanted }: Parameters<Api['settings.set']>[0],
): Promise<void> {
  const { password, secret, ...plain } = cluster ?? {}
  await keep(parts, { password, secret })
  // Only now, because another process may change the settings while the keychain waits.
  const stored = await readStored(parts)
  await parts.settings.setSetting(
    KEY,
    JSON.stringify({
      ...stored,
      ...wanted,
      limits: { ...stored.limits, ...limits },
      retention: { ...stored.retention, ...retention },
      cluster: { ...stored.cluster, ...plain },
    } satisfies StoredSettings),
  )
}

export async function readSettings(parts: Pick<Parts, 'settings' | 'secrets'>): Promise<Settings> {
  const stored = await readStored(parts)
  const [password, secret] = await Promise.all([
    parts.secrets.get('redis-password'),
    parts.secrets.get('cluster-secret'),
  ])
  return {
    ...stored,
    cluster: {
      ...stored.cluster,
      hasPassword: password !== null,
      hasSecret: secret !== null,
      keptIn: parts.secrets.place,
    },
  }
}

async function readStored({ settings }: Pick<Parts, 'settings'>): Promise<StoredSettings> {
  return upgradeSettings(JSON.parse((await settings.setting(KEY)) ?? '{}') as Partial<StoredSettings>)
}

async function keep(
  { secrets }: Parts,
  {
    password,
    secret,
  }: { password: ClusterSettingsChange['password'] | undefined; secret: ClusterSettingsChange['secret'] | undefined },
): Promise<void> {
  if (password !== undefined) await secrets.set('redis-password', password)
  if (secret !== undefined) await secrets.set('cluster-secret', secret)
}

/** Fields that were not filled in are taken from the stored settings. */
async function connectionOf(parts: Parts, { password, secret, ...asked }: RedisTest): Promise<ProbeOptions> {
  const { address, namespace, username, ca } = { ...(await readStored(parts)).cluster, ...asked }
  return {
    address,
    namespace,
    username,
    ca,
    password: password ?? (await parts.secrets.get('redis-password')),
    secret: secret ?? (await parts.secrets.get('cluster-secret')),
  }
}

const DAY_MS = 86_400_000
/** Runs are read in pages of this size. */
const PAGE = 1000

/**
 * Deletes runs that exceed the retention limits, oldest first, and returns their ids. Live runs, pinned runs and
 * baselines are always kept, and do not count towards the number of runs. The size limit always spares the newest
 * deletable run. A task that only commands have written goes with its last run.
 * @param cluster the cluster's store. If a run is pinned or a baseline there, its local copy is kept too.
 */
export async function applyRetention(
  store: Pick<LocalTaskStore, 'runs' | 'deleteRun' | 'bytesOfRuns'> & TaskRemover,
  { runs: max, days, megabytes }: Settings['retention'],
  now: number,
  cluster?: Pick<LocalTaskStore, 'run'>,
): Promise<string[]> {
  const isFull = async (): Promise<boolean> => megabytes !== null && (await store.bytesOfRuns()) > megabytes * 1e6
  if (max === null && days === null && !(await isFull())) return []
  const deletable = await deletableRuns(store)
  const isOld = ({ startedAt }: Run, index: number): boolean =>
    (max !== null && index >= max) || (days !== null && startedAt < now - days * DAY_MS)
  const firstOld = deletable.findIndex(isOld)
  const deleted: string[] = []
  for (let index = deletable.length - 1; index >= 0; index--) {
    const isBeyond = firstOld !== -1 && index >= firstOld
    if (!isBeyond && (index === 0 || !(await isFull()))) break
    const { id, taskId } = deletable[index]!
    const original = await cluster?.run(id)
    if (original?.pinned === true || original?.baseline === true) continue
    await store.deleteRun(id).catch(ignoreMissing)
    deleted.push(id)
    await removeIfUnused(store, taskId, now)
  }
  return deleted
}

type TaskRemover = Pick<LocalTaskStore, 'runs' | 'task' | 'delete' | 'erase' | 'sync'>

async function removeIfUnused(store: TaskRemover, taskId: string, now: number): Promise<void> {
  if ((await store.runs({ taskId, limit: 1 })).length > 0) return
  const task = await store.task(taskId)
  // The deletion of a task that a cluster has too would be passed on to it.
  if (task === null || !isLeftByCommand(task, now) || store.sync.ofTask(taskId).length > 0) return
  // Another process may have started or removed it just now.
  if ((await store.delete(taskId).catch(nullIf('conflict', 'not-found'))) !== null) await store.erase(taskId)
}

/** Newest first. */
async function deletableRuns(store: Pick<LocalTaskStore, 'runs'>): Promise<Run[]> {
  const found: Run[] = []
  for (let before = Infinity; ;) {
    const page = await store.runs({ limit: PAGE, ...(before === Infinity ? {} : { before }) })
    found.push(
      ...page.filter(({ endedAt, pinned, baseline }) => endedAt !== null && pinned !== true && baseline !== true),
    )
    const last = page.at(-1)
    if (last === undefined || page.length < PAGE) return found
    before = last.startedAt
  }
}

/** Another process that uses the same store may have deleted the run. */
function ignoreMissing(error: unknown): void {
  if (!(error instanceof AppError && error.code === 'not-found')) throw error
}
