import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Lease } from '../../../shared/cluster/cluster.ts'
import type { RunState } from '../../../shared/results/verdict/run-state.ts'
import type { ClusterState, Snapshot } from '../../backend/cluster-state.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { MasterMemory, NodeNotice, RememberedRun } from '../common/driver.ts'

export interface RestoreDeps {
  cluster: ClusterState
  tasks: TaskStore
  lease: Lease
  onNotice: (notice: NodeNotice) => void
}

/**
 * Restores the tasks, runs and counts that the cluster state has lost, from the memory of this process. This works only
 * if this process was the last master. Workers then resend their samples, and duplicates are recognised by their
 * numbers. Returns the state from which the term starts, or null if the term has ended meanwhile.
 */
export async function restoreLost(
  memory: MasterMemory | null,
  rememberedEpoch: number,
  snapshot: Snapshot,
  deps: RestoreDeps,
): Promise<Snapshot | null> {
  // If another term came after ours, our data is outdated and is not restored. An empty state is the exception: this
  // node may have started that term itself, without receiving the reply.
  const isBlank = snapshot.revision === 0 && snapshot.aggregates.length === 0
  if (memory === null || (snapshot.epoch > rememberedEpoch && !isBlank)) return snapshot
  const lost = memory.runs.filter((run) => isLost(run, snapshot))
  const hasLostManifests = (memory.manifests[0]?.revision ?? 0) > snapshot.revision
  if (lost.length === 0 && !hasLostManifests) return snapshot
  const running = new Set(memory.runs.map(({ task }) => task.id)) // `memory.runs` has newer versions of these
  for (const task of memory.tasks) if (!running.has(task.id)) await deps.tasks.putBack(task)
  for (const run of lost) if (!(await putBack(run, snapshot, deps))) return null
  const count = new Set(lost.map(({ run }) => run.scenarioOf?.runId ?? run.id)).size
  if (count > 0)
    deps.onNotice({
      id: 'reseed',
      level: 'warn',
      text: msg('cluster.restored', { what: count === 1 ? msg('value.oneRun') : msg('value.runs', { count }) }),
    })
  const kept = snapshot.aggregates.filter(({ runId }) => lost.every(({ run }) => run.id !== runId))
  const restored = lost.map(({ aggregate: { runId, state } }) => ({
    runId,
    revision: nextRevision(runId, snapshot),
    cursor: FROM_THE_START,
    state,
  }))
  return {
    ...snapshot,
    manifests: hasLostManifests ? memory.manifests : snapshot.manifests,
    aggregates: [...kept, ...restored],
  }
}

/** All samples are read from the start: after data loss their positions may have changed. */
const FROM_THE_START = ''

/**
 * Whether the stored run is missing or older than the remembered one. The copy that has counted more samples is the
 * newer one.
 */
function isLost({ run, aggregate }: RememberedRun, { aggregates, ended = [] }: Snapshot): boolean {
  if (ended.some(({ runId }) => runId === run.id)) return false
  const stored = aggregates.find(({ runId }) => runId === run.id)
  if (stored === undefined) return true
  if (stored.cursor === aggregate.cursor && stored.state === aggregate.state) return false
  const [ours, theirs] = [progressOf(aggregate.state), progressOf(stored.state)]
  return ours.taken > theirs.taken || (ours.taken === theirs.taken && ours.savedAt > theirs.savedAt)
}

function progressOf(state: string): { taken: number; savedAt: number } {
  const { collector, savedAt } = JSON.parse(state) as { collector: { taken: Record<string, number> }; savedAt: number }
  return { taken: Object.values(collector.taken).reduce((sum, seq) => sum + seq, 0), savedAt }
}

/** Writes a remembered run back to the stores. Returns false if this node is no longer master. */
async function putBack(
  { task, run, aggregate }: RememberedRun,
  snapshot: Snapshot,
  { cluster, tasks, lease }: RestoreDeps,
): Promise<boolean> {
  await tasks.putBack(task)
  await tasks.openRun(run)
  await tasks.appendPoints(
    run.id,
    aggregate.points,
    aggregate.events.slice((await tasks.events(run.id)).length),
    aggregate.state,
  )
  const live = await cluster.live(run.id, 0)
  const points = aggregate.points.filter(({ atMs }) => atMs > (live?.points.at(-1)?.atMs ?? 0))
  const events = aggregate.events.slice(live?.events.length ?? 0)
  const revision = nextRevision(run.id, snapshot)
  const committed = await cluster.commitAggregate(lease, {
    ...aggregate,
    expectRevision: revision - 1,
    revision,
    cursor: FROM_THE_START,
    points,
    events,
  })
  return committed.ok && committed.value === 'done'
}

function nextRevision(runId: string, { aggregates }: Snapshot): number {
  return (aggregates.find((stored) => stored.runId === runId)?.revision ?? 0) + 1
}

/** A run's saved state has only its latest events. This adds the earlier ones, so that a new master has them all. */
export async function withAllEvents(snapshot: Snapshot, cluster: Pick<ClusterState, 'live'>): Promise<Snapshot> {
  const aggregates = await Promise.all(
    snapshot.aggregates.map(async (saved) => {
      const state = JSON.parse(saved.state) as Partial<RunState>
      if (state.eventsBefore === undefined) return saved
      const { eventsBefore, ...rest } = state
      const all = (await cluster.live(saved.runId, Number.MAX_SAFE_INTEGER))?.events ?? []
      return all.length < eventsBefore
        ? saved
        : {
            ...saved,
            state: JSON.stringify({ ...rest, events: [...all.slice(0, eventsBefore), ...(rest.events ?? [])] }),
          }
    }),
  )
  return { ...snapshot, aggregates }
}
