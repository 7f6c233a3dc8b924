import { decorated } from '../../../shared/decorated.ts'
import { notesOf } from '../sync-records.ts'
import type { LocalTaskStore } from '../task-store.ts'

/** The store for copies of a cluster's runs. It records their notes, and refuses runs that the user has deleted. */
export function forCopies(local: LocalTaskStore): LocalTaskStore {
  return decorated(local, {
    keepRun: async (run, summary) => {
      const record = local.sync.runs.get(run.id)
      if (record?.deleted === true || !(await local.keepRun(run, summary))) return false
      local.sync.runs.set(run.id, { ...record, notes: notesOf(run) })
      return true
    },
  })
}

/** The store outside a cluster. It records the deletion of a copied run, so that joining does not bring it back. */
export function recordingDeletions(local: LocalTaskStore): LocalTaskStore {
  return decorated(local, {
    deleteRun: async (id) => {
      await local.deleteRun(id)
      const record = local.sync.runs.get(id)
      if (record !== null) local.sync.runs.set(id, { ...record, deleted: true })
    },
  })
}
