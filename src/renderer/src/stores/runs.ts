import { defineStore } from 'pinia'
import { shallowReactive } from 'vue'
import type { Events } from '../../../shared/contract/contract.ts'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import type { Run, RunNotes, RunView } from '../../../shared/results/run.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { useBridge, type ScreenBridge } from './bridge.ts'
import { isUnopened } from '../../../shared/results/views/run-placement.ts'
import { useCluster } from './cluster.ts'
import { counterpartOf } from './comparable-run.ts'
import { reuseEqual } from '../../../shared/reuse-equal.ts'
import { PointSeries } from './point-series.ts'
import { useCapacity } from './capacity.ts'
import { createRunList } from './run-list.ts'
import { useTasks } from './tasks.ts'
import { createReads, type Reads } from './reads.ts'
import { matchesFilter, peersOf } from '../../../shared/results/views/run-filter.ts'

/** A run that is open on a screen. */
export interface LiveRun {
  id: string
  view: RunView | null
  series: PointSeries
  error: AppError | null
}

/** Number of seconds that are loaded first, so that the charts of a long run appear soon. */
const FIRST_PAGE = 300
/** Number of seconds that are loaded with one request. Reading them blocks the server for about 10 ms. */
const PAGE = 900
const DRAWN_AT_ONCE = 12 * PAGE

/** Number of runs whose points stay in memory. The one opened first is dropped first. */
const KEPT_RUNS = 4

/** The list of stored runs, and the runs that are open on a screen. */
export const useRuns = defineStore('runs', () => {
  const bridge = useBridge()
  const { open, views, watchRun, refresh, peek, remember, addPoint } = createOpenRuns(bridge)
  const tasks = useTasks()
  const { changeRows, ...runList } = createRunList(bridge, forget)

  /** Forgets a deleted run. Reloads the tasks if a row shows it, because no event reports the deletion. */
  function forget(id: string): void {
    open.delete(id)
    views.delete(id)
    useCapacity().forgetRun(id)
    if (tasks.rows.some(({ recent }) => recent.some(({ runId }) => runId === id)))
      void tasks.load().catch(() => undefined)
  }

  function listen(): () => void {
    const stops = [
      bridge.on('run:point', addPoint),
      bridge.on('run:changed', onChanged),
      bridge.on('run:noted', replace),
      bridge.on('task:changed', followStart),
    ]
    return () => stops.forEach((stop) => stop())
  }

  /** A run that fails or is stopped before a master has opened it has no events of its own. */
  function followStart({ id }: Events['task:changed']): void {
    for (const live of open.values()) if (live.view?.run.taskId === id && isUnopened(live.view)) void refresh(live)
  }

  function onChanged(view: RunView): void {
    const before = views.get(view.run.id)?.run
    // The teardown can change the outcome after the end.
    const isSame = before?.status === view.run.status && before.ending?.outcome === view.run.ending?.outcome
    remember(view)
    if (isSame) return
    const live = open.get(view.run.id)
    if (live !== undefined && view.run.endedAt !== null) void refresh(live)
    if (runList.listed.value) void runList.loadList().catch(() => undefined)
  }

  async function annotate(id: string, notes: RunNotes): Promise<void> {
    replace(await bridge.invoke('run.annotate', { id, ...notes }))
  }

  /** Marks a run as the baseline of its task, which has at most one per environment, profile and factor. */
  async function setBaseline(run: Run, on: boolean): Promise<void> {
    replace(await bridge.invoke('run.setBaseline', { id: run.id, on }))
  }

  /** Shows a changed run. If it is the baseline, the former one no longer is. */
  function replace(run: Run): void {
    const updated = (other: Run): Run => {
      if (other.id === run.id) return run
      const isReplaced = run.baseline === true && matchesFilter(other, peersOf(run))
      return isReplaced && other.baseline === true ? { ...other, baseline: false } : other
    }
    for (const view of views.values()) if (updated(view.run) !== view.run) remember({ ...view, run: updated(view.run) })
    changeRows(updated)
  }

  const counterpart = (run: Run): Promise<Run | undefined> => counterpartOf(bridge, run)
  return { ...runList, open, views, watchRun, refresh, listen, peek, annotate, setBaseline, counterpart }
})

/** The open runs with their points, and the newest state of every known run. */
function createOpenRuns(bridge: ScreenBridge) {
  const open = shallowReactive(new Map<string, LiveRun>())
  const { views, loadView, peek, remember } = createViews(bridge, open)
  const loading = new Map<string, Promise<void>>()

  /** Returns the run with its points. The first call loads them. */
  function watchRun(id: string): LiveRun {
    const known = open.get(id)
    if (known !== undefined) return known
    const live = shallowReactive<LiveRun>({ id, view: views.get(id) ?? null, series: new PointSeries(), error: null })
    open.set(id, live)
    const oldest = open.keys().next().value
    if (open.size > KEPT_RUNS && oldest !== undefined) open.delete(oldest)
    void refresh(live)
    return live
  }

  async function refresh(live: LiveRun): Promise<void> {
    try {
      await Promise.all([loadView(live), loadPoints(live)])
      live.error = null
    } catch (error) {
      live.error = asAppError(error)
    }
  }

  /** Loads the seconds that are missing. Concurrent calls for the same run share one load. */
  function loadPoints({ id, series }: LiveRun): Promise<void> {
    return loading.getOrInsertComputed(id, () =>
      loadPages(bridge, id, series).finally(() => {
        loading.delete(id)
        series.isLoading.value = false
      }),
    )
  }

  function addPoint({ runId, point }: Events['run:point']): void {
    const live = open.get(runId)
    if (live === undefined) return
    if (live.series.follows(point)) live.series.add([point])
    else void refresh(live)
  }

  return { open, views, watchRun, refresh, peek, remember, addPoint }
}

function createViews(bridge: ScreenBridge, open: ReadonlyMap<string, LiveRun>) {
  const cluster = useCluster()
  const views = shallowReactive(new Map<string, RunView>())
  const readsByRun = new Map<string, Reads>()

  async function read(id: string): Promise<RunView> {
    const reads = readsByRun.getOrInsertComputed(id, () => createReads())
    const answer = bridge.invoke('run.get', { id })
    await reads.read(answer, show)
    return answer
  }

  /** Loads the run's view and shows it without waiting for the points, which take longer for a long run. */
  async function loadView({ id }: LiveRun): Promise<void> {
    const view = await read(id)
    // Only finished runs add node names, because the nodes of a live run are still known to the cluster.
    if (view.run.endedAt !== null) cluster.remember(view.nodes)
  }

  /** Loads the state of a run that is listed but not open, such as one in the sidebar. */
  async function peek(id: string): Promise<void> {
    if (!views.has(id)) await read(id)
  }

  /** Shows the state that an event or a write has brought. */
  function remember(view: RunView): void {
    readsByRun.get(view.run.id)?.outdate()
    show(view)
  }

  function show(update: RunView): void {
    const view = reuseEqual(views.get(update.run.id), update)
    views.set(view.run.id, view)
    const live = open.get(view.run.id)
    if (live !== undefined) live.view = view
  }

  return { views, loadView, peek, remember }
}

/** Requests page by page, so that a long run does not block the server. */
async function loadPages(bridge: ScreenBridge, id: string, series: PointSeries): Promise<void> {
  let fresh: Point[] = []
  let limit = series.lastMs === 0 ? FIRST_PAGE : PAGE
  for (let isMore = true; isMore; limit = PAGE) {
    const afterMs = fresh.at(-1)?.atMs ?? series.lastMs
    const { points } = await bridge.invoke('run.points', { id, afterMs, limit })
    isMore = points.length === limit
    fresh.push(...points)
    series.isLoading.value = isMore
    // Each addition redraws all charts, so pages are added in batches. The first page is shown at once.
    if (isMore && series.lastMs > 0 && fresh.length < DRAWN_AT_ONCE) continue
    series.add(fresh)
    fresh = []
  }
}
