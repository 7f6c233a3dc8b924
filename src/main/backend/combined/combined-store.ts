import { decorated } from '../../../shared/decorated.ts'
import { errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import type { ClusterTaskStore, LocalTaskStore, TaskStore } from '../task-store.ts'
import { CombinedRuns } from './combined-runs.ts'
import { CombinedTasks } from './combined-tasks.ts'
import { nullIfUnavailable } from '../../../shared/null-if.ts'

interface CombinedParts {
  local: LocalTaskStore
  cluster: ClusterTaskStore
  /** Tells this cluster from others that the machine has joined. */
  clusterKey: string
  onNotice: (text: Text) => void
}

/** What the user of an app has in a cluster: the store of this machine together with that of the cluster. */
export interface CombinedStore {
  /** For commands of the user. Nodes use the cluster's store. */
  store: TaskStore
  /** Copies a run of the cluster to this machine, unless one of the two stores is unavailable. */
  keepCopy: (runId: string) => Promise<void>
  /** Passes on what either side has changed. Call it after joining and before leaving. Never rejects. */
  sync: () => Promise<void>
}

export function clusterKeyOf(label: string, namespace: string): string {
  return `${label} ${namespace}`
}

export function combineStores({ local, cluster, clusterKey, onNotice }: CombinedParts): CombinedStore {
  const sides = { local, cluster, records: local.sync.tasks(clusterKey), onNotice }
  const tasks = new CombinedTasks(sides)
  const runs = new CombinedRuns(local, cluster)
  const store = decorated<TaskStore>(cluster, {
    tasks: () => tasks.list(),
    task: (id) => tasks.one(id),
    create: (spec) => tasks.create(spec),
    update: (id, spec, versions) => tasks.update(id, spec, versions),
    delete: (id) => tasks.delete(id),
    deleted: () => tasks.deleted(),
    erase: (id) => tasks.erase(id),
    restore: (id) => tasks.restore(id),
    putBack: (task) => local.putBack(task),
    change: async (id, event) => {
      const task = await tasks.change(id, event)
      if (event.type === 'start') await runs.noteStart(event.runId).catch(nullIfUnavailable)
      return task
    },
    whole: async (spec) => cluster.whole(await local.whole(spec)),
    ...runMethods(runs, { local, cluster }),
  })
  return {
    store,
    keepCopy: async (runId) => void (await runs.keep(runId).catch(nullIfUnavailable)),
    async sync() {
      try {
        await runs.syncAll().catch(nullIfUnavailable)
        await tasks.list()
        await tasks.keepEndings()
      } catch (error) {
        onNotice(msg('store.notSynced', { reason: errorReason(error) }))
      }
    },
  }
}

/** For a single run, whose task is only in the cluster. It passes nothing on, so it need not read the cluster's tasks. */
export function combineRuns({ local, cluster }: CombinedParts): CombinedStore {
  const runs = new CombinedRuns(local, cluster)
  return {
    store: decorated<TaskStore>(cluster, runMethods(runs, { local, cluster })),
    keepCopy: async (runId) => void (await runs.keep(runId).catch(nullIfUnavailable)),
    sync: async () => undefined,
  }
}

function runMethods(
  runs: CombinedRuns,
  { local, cluster }: Pick<CombinedParts, 'local' | 'cluster'>,
): Partial<TaskStore> {
  return {
    runs: (filter) => runs.list(filter),
    run: (id) => runs.one(id),
    runsEndingWith: async (ending) => [
      ...new Set([...(await local.runsEndingWith(ending)), ...(await cluster.runsEndingWith(ending))]),
    ],
    points: async (id, page) => (await runs.storeOf(id)).points(id, page),
    writtenPoints: async (id, page) => (await runs.storeOf(id)).writtenPoints(id, page),
    events: async (id) => (await runs.storeOf(id)).events(id),
    summary: (id) => runs.summaryFrom(id, (side) => side.summary(id)),
    summaryWithoutPoints: (id) => runs.summaryFrom(id, (side) => side.summaryWithoutPoints(id)),
    annotateRun: (id, notes) => runs.annotate(id, notes),
    deleteRun: (id) => runs.delete(id),
  }
}
