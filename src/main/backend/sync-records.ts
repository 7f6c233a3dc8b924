import type { Run } from '../../shared/results/run.ts'

/** Records by id. */
export interface Records<T> {
  get(id: string): T | null
  all(): Map<string, T>
  set(id: string, record: T): void
  delete(id: string): void
}

/** The state of a task when this machine and a cluster last had the same. It tells which side has changed since. */
export interface TaskSync {
  /** Where it was created: here outside the cluster, here in the cluster, or by someone else. */
  origin: 'alone' | 'joined' | 'other'
  specHash: string
  /** This machine's copy has no code that came from the cluster. Missing: it may have. */
  onlyOwnCode?: boolean
  localRevision: number
  clusterRevision: number
  /** Its last run in the cluster. */
  runId: string | null
  /** Its deletion has reached both sides. */
  deleted?: true
}

/** Where the code of a task comes from that has no {@link TaskSync}. */
export interface CodeOrigin {
  /** A command of this machine has created the task in a cluster, with the spec that has this hash. */
  createdAs?: string
  /** The task is a copy of one with code from the cluster. */
  isForeign?: true
}

export type RunNotes = Required<Pick<Run, 'note' | 'tags' | 'pinned' | 'baseline'>>

/** What this machine knows about a run of a cluster. */
export interface RunSync {
  /** As both sides last had them. Missing until the run is copied. */
  notes?: RunNotes
  startedHere?: true
  /** The user has deleted it, so it is neither shown nor copied again. */
  deleted?: true
}

export interface SyncRecords {
  /** @param cluster its address and namespace. */
  tasks(cluster: string): Records<TaskSync>
  /** The records of a task for all clusters that this machine has joined. */
  ofTask(id: string): TaskSync[]
  origins: Records<CodeOrigin>
  runs: Records<RunSync>
}

export function notesOf({ note = '', tags = {}, pinned = false, baseline = false }: Partial<Run>): RunNotes {
  return { note, tags, pinned, baseline }
}
