import { msg } from '../../shared/messages/en/api.ts'
import type { Api, Output } from '../../shared/contract/contract.ts'
import type { RunFilter } from '../../shared/results/views/run-filter.ts'
import type { Run, RunView } from '../../shared/results/run.ts'
import { AppError } from '../../shared/errors.ts'
import { nullIfUnavailable } from '../../shared/null-if.ts'
import { masked } from '../../shared/task/secrets/mask-spec.ts'
import { isLive } from '../../shared/task/running/transition.ts'
import { matchesFilter } from '../../shared/results/views/run-filter.ts'
import { newRun, viewOfEnded, viewOfNotStarted, viewWithoutResults } from '../../shared/results/views/run-view.ts'
import type { LiveRuns } from '../backend/live-runs.ts'
import type { PointPage } from '../backend/task-store.ts'
import type { ApiParts } from './parts.ts'
import type { Stops } from './stops.ts'
import { withWritten } from './written-json.ts'
import { withoutLog } from '../../shared/results/run-log.ts'

type RunCommand = Exclude<
  Extract<keyof Api, `run.${string}`>,
  'run.report' | 'run.compare' | 'run.compareReport' | 'run.trend' | 'run.setBaseline' | 'run.annotate'
>
type Parts = Pick<ApiParts, 'tasks' | 'live' | 'keepRun' | 'viewOfOtherProcess'>

const DEFAULT_LIMIT = 200
/** More than any run has. */
const ALL_POINTS = 10_000_000

/** Commands that read runs. Live runs and those that have just ended come from the cluster, the rest from the store. */
export function runCommands(parts: Parts, stops: Stops): Pick<Api, RunCommand> {
  const { tasks } = parts
  return {
    'run.list': async ({ live: onlyLive = false, ...filter }) =>
      newestFirst(onlyLive ? liveRuns(parts, filter) : await allRuns(parts, filter), filter).map(masked),
    'run.get': async ({ id }) => {
      const view = (await viewOf(parts, id)) ?? unknown(id)
      return maskedView({ ...view, run: { ...view.run, spec: await tasks.whole(view.run.spec) } })
    },
    'run.points': ({ id, afterMs = 0, limit }) => pointsOf(parts, id, { afterMs, limit: limit ?? ALL_POINTS }),
    'run.summary': async ({ id }) => withoutLog(await summaryOf(parts, id)),
    'run.export': async ({ id }) => {
      const { bundleOf } = await import('../../shared/result-files/run-bundle.ts')
      return bundleOf((await tasks.run(id)) ?? unknown(id), (await tasks.summary(id)) ?? (await noSummary(parts, id)))
    },
    'run.import': async ({ text }) => {
      const { parseRunBundle } = await import('../../shared/result-files/run-bundle.ts')
      const { run, summary } = parseRunBundle(text)
      return { id: run.id, known: !(await parts.keepRun(run, summary)) }
    },
    'run.delete': async ({ id }) => {
      await tasks.deleteRun(id)
      return {}
    },
    'run.stopAll': () => stops.stopAll(),
  }
}

/** The cluster state keeps only the newest points of a long live run. Older ones are read from the task store. */
async function pointsOf({ tasks, live }: Parts, id: string, page: PointPage): ReturnType<Api['run.points']> {
  const known = await live.points(id, page.afterMs, page.limit).catch(nullIfUnavailable)
  const [next] = known?.points ?? []
  if (known !== null && (next === undefined || next.atMs <= page.afterMs + 1000))
    return { points: known.points, events: known.events }
  const [written, events] = await Promise.all([tasks.writtenPoints(id, page), known?.events ?? tasks.events(id)])
  return written === '[]'
    ? { points: known?.points ?? [], events }
    : withWritten<Output<'run.points'>>('points', written, { events })
}

/** Returns the summary with all points. For a long run, the early points must be read from the task store. */
async function summaryOf(parts: Parts, id: string): ReturnType<Api['run.summary']> {
  const summary = parts.live.summary(id)
  if (summary === null) return (await parts.tasks.summary(id)) ?? noSummary(parts, id)
  const firstMs = summary.points[0]?.atMs ?? 0
  if (firstMs <= 1000) return summary
  // A store that cannot be reached is reported elsewhere, and must not hide the verdict.
  const stored = (await parts.tasks.summary(id).catch(() => null))?.points ?? []
  return { ...summary, points: stored.filter(({ atMs }) => atMs < firstMs).concat(summary.points) }
}

function newestFirst(runs: Run[], { limit = DEFAULT_LIMIT }: RunFilter): Run[] {
  return runs.sort((a, b) => b.startedAt - a.startedAt).slice(0, limit)
}

function liveRuns({ live }: Parts, filter: RunFilter): Run[] {
  return live
    .views()
    .map(({ run }) => run)
    .filter((run) => matchesFilter(run, filter))
}

/** Live runs are shown in their current state, even if the store could not save them. */
async function allRuns(parts: Parts, filter: RunFilter): Promise<Run[]> {
  const stored = await parts.tasks.runs(filter)
  const current = new Map(parts.live.views().map(({ run }) => [run.id, run]))
  const runs = stored.map((run) => (run.endedAt === null ? (current.get(run.id) ?? run) : run))
  const known = new Set(stored.map(({ id }) => id))
  const unstored = liveRuns(parts, filter).filter((run) => run.endedAt === null && !known.has(run.id))
  return [...unstored, ...runs]
}

async function viewOf(parts: Parts, id: string): Promise<RunView | null> {
  return liveView(parts.live, id) ?? (await storedView(parts, id)) ?? (await requestedView(parts, id))
}

/** The view of a run that is active or has just ended. Null for other runs. */
export function liveView(live: Pick<LiveRuns, 'view' | 'summary'>, id: string): RunView | null {
  const [view, summary] = [live.view(id), live.summary(id)]
  return view === null || summary === null ? view : viewOfEnded(view.run, summary)
}

async function storedView({ tasks, viewOfOtherProcess }: Parts, id: string): Promise<RunView | null> {
  const run = await tasks.run(id)
  if (run === null) return null
  const summary = await tasks.summaryWithoutPoints(id)
  return summary === null ? (viewOfOtherProcess?.(id) ?? viewWithoutResults(run)) : viewOfEnded(run, summary)
}

/**
 * The view of a run that the master has not picked up yet. Until then, the run exists only as a start command in its
 * task. If the task is stopped or fails before that, nothing more is ever known about the run.
 */
async function requestedView({ tasks }: Parts, id: string): Promise<RunView | null> {
  const task = (await tasks.tasks({ runId: id })).find(({ runId }) => runId === id)
  // A task that has finished did have a run, which has been deleted since.
  if (task === undefined || task.status === 'finished') return null
  if (!isLive(task.status)) return viewOfNotStarted(task, id)
  return { ...viewWithoutResults(newRun(task, id, task.updatedAt)), pending: { order: 'start', waitingFor: [], of: 1 } }
}

async function noSummary(parts: Parts, id: string): Promise<never> {
  if ((await viewOf(parts, id)) === null) return unknown(id)
  throw new AppError('conflict', msg('run.noSummary'), { hint: msg('run.waitOrStop') })
}

function unknown(id: string): never {
  throw new AppError('not-found', msg('run.unknown', { id }))
}

/** The view without the secrets of the task. */
export function maskedView(view: RunView): RunView {
  return { ...view, run: masked(view.run) }
}
