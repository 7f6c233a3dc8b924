import { parseRunState } from '../../shared/results/verdict/run-state.ts'
import { viewOfEnded, viewWithoutResults } from '../../shared/results/views/run-view.ts'
import type { RunView } from '../../shared/results/run.ts'
import { viewOfSaved } from '../../shared/results/scenarios/saved-view.ts'
import type { EventHub } from '../api/events.ts'
import { changedTasks, revisionsOf } from '../api/feeds.ts'
import { maskedView } from '../api/run-commands.ts'
import type { LocalTaskStore } from '../backend/task-store.ts'

/** Runs save their state once per second. */
const READ_EVERY_MS = 500
/** Limits the points of one read, for a long run that began before the app was opened. */
const MAX_POINTS = 60

const SETTING_EVENTS = ['settings:changed', 'environment:changed'] as const
type SettingEvent = (typeof SETTING_EVENTS)[number]

interface OtherProcessesParts {
  store: LocalTaskStore
  hub: EventHub
  /** Called after another process has written to the store. */
  onChange: () => Promise<void>
  /** Reads what each of these events is about. */
  subjects: Record<SettingEvent, () => Promise<unknown>>
}

/**
 * Follows what other processes write to the same data folder, such as `stampede run` while the app is open. Emits
 * events for their tasks, runs, settings and environments, and closes the runs of a process that was killed.
 */
export class OtherProcesses {
  /** Resolves after the first read. Only changes after that are announced. */
  readonly started: Promise<void>
  readonly #parts: OtherProcessesParts
  readonly #timer: NodeJS.Timeout
  /** The time of the last point that was emitted, by run. */
  readonly #announcedMs = new Map<string, number>()
  readonly #announced = new Map<SettingEvent, string>()
  readonly #stops: (() => void)[]
  #changes: number | null = null
  #revisions: ReadonlyMap<string, string> | null = null
  #views = new Map<string, RunView>()

  constructor(parts: OtherProcessesParts) {
    this.#parts = parts
    // Another process may take back a change of this one, which then looks like no change.
    this.#stops = SETTING_EVENTS.map((event) => parts.hub.on(event, () => this.#announced.set(event, '')))
    // If a read fails, the next one tries again.
    const read = (): Promise<void> => this.#read().catch(() => undefined)
    this.#timer = setInterval(() => void read(), READ_EVERY_MS).unref()
    this.started = read()
  }

  /** Null unless another process is executing this run. */
  view(runId: string): RunView | null {
    return this.#views.get(runId) ?? null
  }

  close(): void {
    clearInterval(this.#timer)
    for (const stop of this.#stops) stop()
  }

  async #read(): Promise<void> {
    const { store, hub, onChange } = this.#parts
    const changes = await store.changesOfOthers()
    const killed = this.#views.size === 0 ? [] : await store.closeOrphans()
    if (changes === this.#changes && killed.length === 0) return
    await onChange()
    await this.#announceSettings(hub)
    await this.#announceRuns(hub)
    await this.#announceTasks(hub)
    this.#changes = changes
  }

  async #announceSettings(hub: EventHub): Promise<void> {
    for (const event of SETTING_EVENTS) {
      const now = JSON.stringify(await this.#parts.subjects[event]())
      if (now !== (this.#announced.get(event) ?? now)) hub.emit(event, {})
      this.#announced.set(event, now)
    }
  }

  async #announceTasks(hub: EventHub): Promise<void> {
    const revisions = revisionsOf(await this.#parts.store.tasks())
    for (const id of changedTasks(this.#revisions ?? revisions, revisions)) hub.emit('task:changed', { id })
    this.#revisions = revisions
  }

  async #announceRuns(hub: EventHub): Promise<void> {
    const { store } = this.#parts
    const before = this.#views
    const views = (await store.runsOfOthers()).map(({ run, state }) =>
      state === null ? viewWithoutResults(run) : viewOfSaved(run, parseRunState(state)),
    )
    this.#views = new Map(views.map((view) => [view.run.id, { ...view, inOtherProcess: true }]))
    for (const runId of new Set([...before.keys(), ...this.#views.keys()])) {
      const view = this.view(runId) ?? (await this.#endedView(runId))
      if (view === null) continue
      const points = await store.points(runId, { afterMs: this.#announcedMs.get(runId) ?? 0, limit: MAX_POINTS })
      for (const point of points) {
        const events = view.events.filter(({ atMs }) => atMs >= point.atMs - 1000 && atMs < point.atMs)
        hub.emit('run:point', { runId, point, events })
        this.#announcedMs.set(runId, point.atMs)
      }
      hub.emit('run:changed', maskedView(view))
      if (view.run.endedAt !== null) this.#announcedMs.delete(runId)
    }
  }

  /** Null if the run has been deleted. */
  async #endedView(runId: string): Promise<RunView | null> {
    const { store } = this.#parts
    const [run, summary] = await Promise.all([store.run(runId), store.summaryWithoutPoints(runId)])
    return run === null || summary === null ? null : { ...viewOfEnded(run, summary), inOtherProcess: true }
  }
}
