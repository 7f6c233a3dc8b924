import type { Run } from '../../../shared/results/run.ts'
import type { Point, RunEvent } from '../../../shared/results/summary.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { AggregateCommit } from '../../backend/cluster-state.ts'
import { Edition, textOfState } from '../../../shared/changes/edition.ts'
import { MAX_SECONDS } from '../../../shared/diagnosis/evidence/timeline.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { MasterDeps, RememberedRun } from '../common/driver.ts'
import { RunArchive } from './run-archive.ts'

/** Points kept in memory, in case the cluster state loses its data. */
const REMEMBERED_POINTS = 600

type Commit = Omit<AggregateCommit, 'expectRevision' | 'revision' | 'points' | 'events'>

/** What is saved of a run each second, besides new points and events. Stores write what has changed in it. */
export interface RunSnapshot extends Pick<Commit, 'view' | 'summary'> {
  /** For the next master. It is copied at once, see `Edition`. */
  state: object
  /** The state to save in the task store, if it differs from `state`. */
  storedState?: object
}

/**
 * Writes a run: first to the cluster state, then to the task store. Points and events whose write failed are kept for the
 * next attempt.
 */
export class RunCommits {
  readonly archive: RunArchive
  /** All events so far. */
  readonly events: RunEvent[]
  readonly #deps: MasterDeps
  readonly #runId: string
  /** Closed seconds that are not committed yet. */
  #points: Point[] = []
  /** Revision of the run in the cluster state. Each attempt to write uses a new number. */
  #revision: number
  #attempt: number
  #cursor: string
  #last: Commit | null = null
  #stored: Edition | null = null
  #remembered: Point[] = []

  constructor(run: Run, deps: MasterDeps, former?: { events: RunEvent[]; revision: number; cursor: string }) {
    this.#deps = deps
    this.#runId = run.id
    // An edition does not look for changes in what is frozen.
    Object.freeze(run.spec)
    this.events = former?.events ?? []
    this.#revision = this.#attempt = former?.revision ?? 0
    this.#cursor = former?.cursor ?? ''
    this.archive = new RunArchive(run, deps.tasks, deps.onNotice)
  }

  /** What was last committed; null: nothing in this term. */
  get last(): Commit | null {
    return this.#last
  }

  get lastState(): object | null {
    const state = this.#last?.state ?? 'null'
    return typeof state === 'string' ? (JSON.parse(state) as object | null) : state.value
  }

  /** Rises with each commit. */
  get revision(): number {
    return this.#revision
  }

  /**
   * Restores this run's points and view from this process's last term as master. Returns the task as it was then, or
   * null if the run is not remembered.
   */
  restoreFromMemory(state: string): Task | null {
    const former = this.#deps.former?.runs.find(({ run }) => run.id === this.#runId)
    if (former === undefined) return null
    this.#remembered = former.aggregate.points
    this.#last = { runId: this.#runId, cursor: this.#cursor, state, view: former.aggregate.view, summary: null }
    return former.task
  }

  /** The committed points up to this instant; of a long run a sample. */
  history(endMs: number): Promise<Point[]> {
    return historyOf(this.#deps.tasks, this.#runId, this.#remembered, endMs)
  }

  add(points: readonly Point[]): void {
    this.#points.push(...points)
  }

  /**
   * Writes the run with new events. Returns false if this node is no longer master. `compose` is called after the
   * events were added to {@link events}. Throws if it is unknown whether the write succeeded. The caller then passes
   * its events again with the next attempt. If the first write did succeed, that attempt is refused and ends the term.
   */
  async write(events: readonly RunEvent[], compose: () => RunSnapshot, cursor = this.#cursor): Promise<boolean> {
    const points = this.#points.splice(0)
    this.events.push(...events)
    const { storedState, ...snapshot } = compose()
    const revision = ++this.#attempt
    const before = this.#last?.state
    const state = new Edition(snapshot.state, before instanceof Edition ? before : null)
    const stored = storedState === undefined ? state : new Edition(storedState, this.#stored)
    const commit = { runId: this.#runId, cursor, ...snapshot, state }
    const committed = await this.#deps.cluster
      .commitAggregate(this.#deps.term.lease, {
        ...commit,
        ...(snapshot.view.run.scenarioOf && { summary: null }),
        expectRevision: this.#revision,
        revision,
        points,
        events: [...events],
      })
      .catch((error: unknown) => {
        this.#points.unshift(...points)
        this.events.splice(this.events.length - events.length, events.length)
        throw error
      })
    if (!committed.ok || committed.value !== 'done') return false
    this.#revision = revision
    this.#cursor = cursor
    this.#last = commit
    this.#stored = stored
    this.#remembered = [...this.#remembered, ...points].slice(-REMEMBERED_POINTS)
    if (snapshot.summary === null) await this.archive.append(points, events, stored)
    return true
  }

  /** The data that this process needs in its next term to restore the run, if the cluster state has lost it. */
  memory(task: Task | null, run: Run): RememberedRun | null {
    if (this.#last === null || task === null) return null
    const state = textOfState(this.#last.state)
    return { task, run, aggregate: { ...this.#last, state, points: this.#remembered, events: this.events } }
  }
}

const POINTS_PER_PAGE = 20
const PAGES_AT_ONCE = 3

/**
 * The points for the diagnosis of a run. A master remembers only the latest of its own term, so the others come from the
 * store: of a long run, evenly spread pages. Empty if the store fails, because a part of a run would mislead.
 */
export async function historyOf(
  tasks: Pick<TaskStore, 'points'>,
  runId: string,
  latest: Point[],
  endMs: number,
): Promise<Point[]> {
  if (latest[0]?.atMs === 1000) return latest
  const strideMs = 1000 * POINTS_PER_PAGE * Math.max(1, Math.ceil(endMs / 1000 / MAX_SECONDS))
  const read = async (afterMs: number): Promise<Point[]> => {
    const points =
      (latest[0]?.atMs ?? Infinity) <= afterMs ? latest : await tasks.points(runId, { afterMs, limit: POINTS_PER_PAGE })
    return points.filter(({ atMs }) => atMs > afterMs && atMs <= afterMs + 1000 * POINTS_PER_PAGE)
  }
  const pages: Point[][] = []
  try {
    // A few at a time, so that the renewal of the lease does not wait behind megabytes of points.
    for (let afterMs = 0; afterMs < endMs; afterMs += PAGES_AT_ONCE * strideMs) {
      const starts = Array.from({ length: PAGES_AT_ONCE }, (_, i) => afterMs + i * strideMs).filter((ms) => ms < endMs)
      pages.push(...(await Promise.all(starts.map(read))))
    }
  } catch {
    return []
  }
  return pages.flat()
}
