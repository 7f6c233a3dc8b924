import { isDeepStrictEqual } from 'node:util'
import type { RunView } from '../../shared/results/run.ts'
import type { Point, RunEvent, Summary } from '../../shared/results/summary.ts'
import type { ClusterState } from './cluster-state.ts'

/**
 * The runs that are active or have just ended, readable on any node: the master commits a view of each run every
 * second, and every node reads these views. Older runs are in the task store. Between `task.start` and the master's
 * first step, a run is in neither place. Scenario runs are left out, because the task's parent run contains them.
 */
export interface LiveRuns {
  /** As last committed; null: unknown run. */
  view(runId: string): RunView | null
  views(): RunView[]
  /** The result of an ended run with its points. It is available even if the task store could not save it. */
  summary(runId: string): Summary | null
  /** Returns all events, and at most `limit` points (default: all) after `afterMs`. Null for an unknown run. */
  points(runId: string, afterMs: number, limit?: number): Promise<{ points: Point[]; events: RunEvent[] } | null>
  /** Calls the listener with the id of each run whose view has changed. Returns the function that unsubscribes. */
  watch(listener: (runId: string) => void): () => void
}

/** How often views are read without a notification, because notifications can get lost, ms. */
const LOOK_EVERY_MS = 1000

/** Follows the views of a cluster until `close` is called. */
export function followLiveRuns(cluster: ClusterState): LiveRuns & { close(): void } {
  const follower = new Follower(cluster)
  return {
    view: (runId) => follower.view(runId),
    views: () => follower.views(),
    summary: (runId) => follower.summary(runId),
    points: (...page) => cluster.live(...page),
    watch: (listener) => follower.watch(listener),
    close: () => follower.close(),
  }
}

class Follower {
  readonly #cluster: ClusterState
  readonly #listeners = new Set<(runId: string) => void>()
  readonly #stopWatching: () => void
  readonly #timer: NodeJS.Timeout
  #runs = new Map<string, { view: RunView; summary: Summary | null }>()
  #looking = false
  #again = false

  constructor(cluster: ClusterState) {
    this.#cluster = cluster
    this.#stopWatching = cluster.watch('live', () => void this.#refresh())
    this.#timer = setInterval(() => void this.#refresh(), LOOK_EVERY_MS).unref()
    void this.#refresh()
  }

  view(runId: string): RunView | null {
    return this.#runs.get(runId)?.view ?? null
  }

  views(): RunView[] {
    return [...this.#runs.values()].map((run) => run.view)
  }

  summary(runId: string): Summary | null {
    return this.#runs.get(runId)?.summary ?? null
  }

  watch(listener: (runId: string) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): void {
    this.#stopWatching()
    clearInterval(this.#timer)
    this.#listeners.clear()
  }

  async #refresh(): Promise<void> {
    this.#again = true
    if (this.#looking) return
    this.#looking = true
    while (this.#again) {
      this.#again = false
      await this.#readViews().catch(() => undefined) // on failure, the last views stay until the next read
    }
    this.#looking = false
  }

  async #readViews(): Promise<void> {
    const before = this.#runs
    const views = (await this.#cluster.views()).filter(({ run }) => run.scenarioOf === undefined)
    const next = new Map(
      views.map((view) => [view.run.id, { view, summary: before.get(view.run.id)?.summary ?? null }]),
    )
    for (const [runId, run] of next)
      if (run.view.run.endedAt !== null && run.summary === null) run.summary = await this.#result(runId)
    this.#runs = next
    for (const [runId, run] of next)
      if (!isDeepStrictEqual(before.get(runId)?.view, run.view)) this.#notifyListeners(runId)
  }

  async #result(runId: string): Promise<Summary | null> {
    const live = await this.#cluster.live(runId, 0)
    return live?.summary ? { ...live.summary, points: live.points } : null
  }

  #notifyListeners(runId: string): void {
    for (const listener of this.#listeners) listener(runId)
  }
}
