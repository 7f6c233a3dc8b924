import { randomUUID } from 'node:crypto'
import { ulid } from 'ulid'
import { BIN_DAYS } from '../../shared/contract/bin.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/common.ts'
import type { Text } from '../../shared/messages/message.ts'
import { matchesFilter, needsFullScan, type RunFilter } from '../../shared/results/views/run-filter.ts'
import type { Run } from '../../shared/results/run.ts'
import type { Point, RunEvent, Summary, SummaryWithoutPoints } from '../../shared/results/summary.ts'
import type { Task, TaskEvent, TaskSpec } from '../../shared/task/task.ts'
import type { SavedState } from '../../shared/changes/edition.ts'
import { idleTask, requireVersion } from '../../shared/task/running/may-write.ts'
import type { SyncRecords } from './sync-records.ts'

/**
 * Stores tasks and runs permanently. The master polls {@link pending}; users change tasks through {@link change}. Every
 * method is one transaction. If the store cannot write, it throws AppError `store-unavailable`; the caller continues
 * and reports what is not stored.
 *
 * Large parts of a task are stored once (`large-texts.ts`). {@link task} and {@link run} return them; lists,
 * {@link pending} and {@link change} leave them out.
 */
export interface TaskStore {
  /** With a `hint`, a store may leave out the tasks that do not match it. */
  tasks(hint?: TaskHint): Promise<Task[]>
  task(id: string): Promise<Task | null>
  create(spec: TaskSpec): Promise<Task>
  /** Replaces the spec. Throws `conflict` while the task runs or for an outdated version, `not-found` for an unknown id. */
  update(id: string, spec: TaskSpec, versions?: Versions): Promise<Task>
  /** Moves a task to the bin. Throws `conflict` while the task runs. Its runs stay. */
  delete(id: string): Promise<void>
  /** The bin, in no order and without large parts. Erases the tasks that have been in it for too long. */
  deleted(): Promise<Deleted[]>
  /** Takes a task out of the bin. Throws `not-found` if it was erased. */
  restore(id: string): Promise<Task>
  /** Removes a task from the bin for good. Does nothing if it is not there. */
  erase(id: string): Promise<void>
  /**
   * Writes a task as the caller remembers it, if the store has lost it or its last changes. A newer version in the
   * store stays.
   */
  putBack(task: Task): Promise<void>
  /**
   * Applies an event to the task with `transition()`. Throws `conflict` if the task's status does not allow the event.
   */
  change(id: string, event: TaskEvent): Promise<Task>
  /**
   * Tasks in pending-run, pending-rate-change or pending-stop that this process has to handle. If several independent
   * processes share a file, a task belongs to the process in which it was started.
   */
  pending(): Promise<Task[]>
  /** Adds the large parts to a task that lacks them. */
  whole(spec: TaskSpec): Promise<TaskSpec>

  /** With `outline`, a store may leave out the steps, scenarios, code and data of the specs. */
  runs(filter: RunFilter, hint?: 'outline'): Promise<Run[]>
  run(id: string): Promise<Run | null>
  /** The run ids with this ending, ignoring case. */
  runsEndingWith(ending: string): Promise<string[]>
  /** Adds a run. Its `spec` is a copy without secrets. If the run exists, nothing changes. */
  openRun(run: Run): Promise<void>
  /**
   * Adds points and events. `state` (see `run-state.ts`) replaces the previous one. If this process dies, the summary
   * is made from it.
   */
  appendPoints(runId: string, points: Point[], events: RunEvent[], state?: SavedState): Promise<void>
  /** All points, or at most `page.limit` after an instant. */
  points(runId: string, page?: PointPage): Promise<Point[]>
  /** Like {@link points}, but returns the text of a JSON array. */
  writtenPoints(runId: string, page: PointPage): Promise<string>
  events(runId: string): Promise<RunEvent[]>
  /** Closes a run with its summary. Points are stored separately. */
  closeRun(runId: string, summary: Summary): Promise<void>
  summary(runId: string): Promise<Summary | null>
  /** Faster than {@link summary} for long runs, which have many thousands of points. */
  summaryWithoutPoints(runId: string): Promise<SummaryWithoutPoints | null>
  /** Changes what users can add to a run. Tags are replaced as a whole. Throws `not-found` for an unknown id. */
  annotateRun(id: string, notes: Partial<Pick<Run, 'note' | 'tags' | 'pinned' | 'baseline'>>): Promise<Run>
  /** Throws `conflict` while the run is going, `not-found` for an unknown id. */
  deleteRun(id: string): Promise<void>
  /**
   * Closes the runs that a dead process has left open, with the data recorded so far. These runs and their tasks are
   * marked as aborted. Returns the ids of the runs.
   */
  closeOrphans(): Promise<string[]>

  setting(key: string): Promise<string | null>
  setSetting(key: string, value: string): Promise<void>
  /** Messages for the user, e.g. that a damaged file was set aside. Shown as a banner. */
  notices(): Text[]
  close(): Promise<void>
}

/** A task in the bin. */
export interface Deleted {
  task: Task
  /** ms since the epoch. */
  deletedAt: number
}

export interface Versions {
  /** The version that the task must have. Default: any. */
  over?: string | undefined
  /** The version that it gets, such as the one that it has in another store. Default: a new one. */
  as?: string
}

/** The tasks that are running or have a pending command, or the task whose last run has this id. */
export type TaskHint = 'live' | { runId: string }

/** `afterMs`: since the start of the run. */
export interface PointPage {
  afterMs: number
  limit: number
}

/** The store of one machine. It also keeps results of clusters that this machine took part in. */
export interface LocalTaskStore extends TaskStore {
  /** Which tasks and runs a cluster has too. */
  readonly sync: SyncRecords
  /** Adds a complete run from elsewhere, with the points and events of its summary. False if it exists already. */
  keepRun(run: Run, summary: Summary): Promise<boolean>
  /** Space that runs need on disk, with their points and events. */
  bytesOfRuns(): Promise<number>
  /** A number that changes whenever another process has written to the store. */
  changesOfOthers(): Promise<number>
  /** The active runs of other processes, each with its last saved state. Their stores then count as followed. */
  runsOfOthers(): Promise<{ run: Run; state: string | null }[]>
  /** Whether another process shows the runs of this one. */
  isFollowed(): boolean
}

/** The store that all machines of a cluster share. */
export interface ClusterTaskStore extends TaskStore {
  /**
   * Permanently removes a task, even one that is already deleted, and masks the secrets in its runs. Throws `conflict`
   * while the task runs.
   */
  discard(id: string): Promise<void>
  /** Whether a task was deleted and can still be restored. */
  isDeleted(id: string): Promise<boolean>
}

/** How long a deleted task can be restored, ms. */
export const BIN_MS: number = BIN_DAYS * 24 * 3_600_000
/** The id of the notices that tell the progress while a large task is sent to a cluster. */
export const SENDING_TASK = 'sending-task'

/** Begins the versions that users have saved, unlike those of earlier releases and those of the copies of files. */
const EDITED = 'edit-'

export function isEdited({ version }: Task): boolean {
  return version.startsWith(EDITED)
}

/** A task that was never started. */
export function newTask(spec: TaskSpec, now: number): Task {
  return {
    id: ulid(now),
    spec,
    version: EDITED + randomUUID(),
    status: 'draft',
    revision: 1,
    runId: null,
    wantedRate: null,
    reason: null,
    createdAt: now,
    updatedAt: now,
  }
}

/** The task after {@link TaskStore.update}. */
export function updatedTask(
  task: Task,
  spec: TaskSpec,
  now: number,
  { over, as = EDITED + randomUUID() }: Versions = {},
): Task {
  requireVersion(idleTask(task, 'changed'), over)
  return { ...task, spec, version: as, revision: task.revision + 1, updatedAt: now }
}

/** Throws AppError `not-found` for null. */
export function existingTask(id: string, task: Task | null): Task {
  if (task === null) throw new AppError('not-found', msg('task.unknown', { id }))
  return task
}

export function unknownRun(id: string): AppError {
  return new AppError('not-found', msg('run.unknown', { id }))
}

export function unfinishedRun(): AppError {
  return new AppError('conflict', msg('run.stillRunning'), { hint: msg('task.stopFirst') })
}

/** Maximum number of runs in a list, unless the filter has a limit. */
export const DEFAULT_LIMIT = 200
/** How many runs are read at a time. */
const PAGE = 200

/**
 * The runs that match a filter, newest first. `page` returns runs by task and start time, for which the stores have an
 * index. With `baseline` or `taskName`, it may leave out runs that do not match.
 */
export async function filteredRuns(
  page: (
    filter: Pick<RunFilter, 'taskId' | 'taskName' | 'before'> & { baseline?: true; limit: number },
  ) => Promise<Run[]>,
  filter: RunFilter,
): Promise<Run[]> {
  const limit = filter.limit ?? DEFAULT_LIMIT
  const plain = {
    ...(filter.taskId === undefined ? {} : { taskId: filter.taskId }),
    ...(filter.taskName === undefined ? {} : { taskName: filter.taskName }),
    ...(filter.baseline === true ? { baseline: true as const } : {}),
  }
  if (!needsFullScan(filter))
    return page({ ...plain, ...(filter.before === undefined ? {} : { before: filter.before }), limit })
  const found: Run[] = []
  const seen = new Set<string>()
  // If only a few runs are wanted, they are often among the newest.
  let length = Math.min(PAGE, limit)
  for (let before = filter.before ?? Infinity; found.length < limit;) {
    const runs = await page({ ...plain, ...(before === Infinity ? {} : { before }), limit: length })
    const last = runs.at(-1)
    found.push(...runs.filter((run) => !seen.has(run.id) && matchesFilter(run, filter)))
    for (const { id } of runs) seen.add(id)
    if (last === undefined || runs.length < length || (filter.from !== undefined && last.startedAt < filter.from)) break
    // Include the last start time again: several runs may have started at that instant.
    if (length === PAGE) before = Math.min(last.startedAt + 1, before - 1)
    length = Math.min(PAGE, 4 * length)
  }
  return found.slice(0, limit)
}
