import { errorReason } from '../../../shared/errors.ts'
import { needsScriptRights } from '../../../shared/task/code.ts'
import { msg } from '../../../shared/messages/en/store.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import type { Task } from '../../../shared/task/task.ts'
import { markCopy, specHashOf } from '../code-origin.ts'
import { createConflictCopy } from '../../../shared/task/stored/conflict-copy.ts'
import type { Records, TaskSync } from '../sync-records.ts'
import { existingTask, isEdited, type ClusterTaskStore, type LocalTaskStore, type TaskStore } from '../task-store.ts'
import { nullIf } from '../../../shared/null-if.ts'

export interface TaskSides {
  local: LocalTaskStore
  cluster: ClusterTaskStore
  records: Records<TaskSync>
  onNotice: (text: Text) => void
}

/** Whether {@link syncTask} has anything to do. A running task cannot be edited, so it waits for its end. */
export function needsSync(own: Task | null, shared: Task, record: TaskSync | null): boolean {
  if (record === null || isLive(shared.status)) return false
  if (own === null) return record.deleted !== true
  if (isLive(own.status)) return false
  if (record.deleted === true || own.version !== shared.version) return true
  return own.revision !== record.localRevision || shared.revision !== record.clusterRevision
}

/**
 * Passes the changes of a task from the side that made them to the other. If both sides have edited it, the cluster's
 * version keeps the id, and this machine's becomes a task of its own.
 */
export async function syncTask(sides: TaskSides, id: string): Promise<void> {
  const { local, cluster, records } = sides
  const shared = await cluster.task(id)
  const [own, record] = [await local.task(id), records.get(id)]
  if (shared === null || record === null || !needsSync(own, shared, record)) return
  const theirs = specHashOf(shared.spec)
  // A lower revision means that Redis was restored from an older copy.
  const isEditedThere = theirs !== record.specHash && shared.revision >= record.clusterRevision
  if (own === null) {
    if (record.origin !== 'other' && !isEditedThere) await cluster.delete(id)
    return records.set(id, { ...record, deleted: true })
  }
  const ours = specHashOf(own.spec)
  if (ours !== theirs && !isEditedThere) return keepTask(sides, await replace(cluster, shared, own), record.origin)
  if (ours !== theirs && ours !== record.specHash) await setAside(sides, own)
  if (ours !== theirs) records.set(id, { ...record, onlyOwnCode: !needsScriptRights(shared.spec) })
  await keepTask(sides, shared, record.origin)
}

/**
 * Writes this machine's version of a task to the cluster, under the same id. Leaves a running task as it is, and keeps a
 * version that this machine has never seen as a copy.
 */
export async function publishTask(sides: TaskSides, own: Task): Promise<void> {
  const { cluster, records, onNotice } = sides
  const { id, spec } = own
  let shared = (await cluster.task(id)) ?? (await cluster.restore(id).catch(nullIf('not-found')))
  if (shared === null) await cluster.putBack(own)
  else if (isLive(shared.status)) return
  else if (specHashOf(shared.spec) !== specHashOf(spec)) {
    if (isEdited(shared) && specHashOf(shared.spec) !== records.get(id)?.specHash) {
      const copy = await createConflictCopy(cluster, shared.spec)
      onNotice(msg('store.otherVersionKept', { name: spec.name, copy: copy.spec.name }))
    }
    shared = await replace(cluster, shared, own)
  }
  await keepTask(sides, shared ?? own, 'alone')
}

/**
 * Stores the cluster's version of an idle task on this machine. A failure is only reported, because the cluster works
 * without this machine's disk.
 * @param origin is used if the task has no record yet.
 * @param onlyOwnCode default: as its record says.
 */
export async function keepTask(
  sides: TaskSides,
  shared: Task,
  origin: TaskSync['origin'],
  onlyOwnCode?: boolean,
): Promise<void> {
  const { local, records } = sides
  const { id, spec, runId } = shared
  const specHash = specHashOf(spec)
  try {
    const record = records.get(id)
    let own = (await local.task(id)) ?? (await local.restore(id).catch(nullIf('not-found')))
    if (own !== null && (own.version !== shared.version || specHashOf(own.spec) !== specHash))
      own = await replace(local, own, shared)
    if (own === null) await local.putBack(shared)
    else if (runId !== null && runId !== record?.runId && (runId !== own.runId || shared.status !== own.status))
      await local.putBack({ ...shared, revision: Math.max(shared.revision, own.revision + 1) })
    const localRevision = existingTask(id, await local.task(id)).revision
    records.set(id, {
      origin: record?.origin ?? origin,
      specHash,
      onlyOwnCode:
        onlyOwnCode ?? (record === null ? origin !== 'other' || !needsScriptRights(spec) : record.onlyOwnCode === true),
      localRevision,
      clusterRevision: shared.revision,
      runId,
    })
  } catch (error) {
    sides.onNotice(msg('store.taskNotCopied', { name: spec.name, reason: errorReason(error) }))
  }
}

/** Gives one side the version of the other, unless someone has changed it since it was read. */
function replace(store: TaskStore, former: Task, { id, spec, version }: Task): Promise<Task> {
  return store.update(id, spec, { over: former.version, as: version })
}

async function setAside({ local, onNotice }: TaskSides, own: Task): Promise<void> {
  const copy = await createConflictCopy(local, own.spec)
  await markCopy(local, copy.id, own)
  onNotice(msg('store.taskEditedTwice', { name: own.spec.name, copy: copy.spec.name }))
}
