import type { ExportFormat } from '../../shared/contract/contract.ts'
import type { Point, Summary, SummaryWithoutPoints } from '../../shared/results/summary.ts'
import { pagedPoints } from '../../shared/results/views/paged-points.ts'
import type { TaskStore } from '../backend/task-store.ts'

/**
 * What an output needs of the seconds of a result. A run of a day has 86,400, which take seconds to read.
 * `outline`: only {@link OUTLINE} of each stays in memory.
 */
export type ShownSeconds = 'all' | 'outline' | 'none'
export type ShowsSeconds = (summary: SummaryWithoutPoints) => ShownSeconds

type StoredResults = Pick<TaskStore, 'summary' | 'summaryWithoutPoints' | 'points'>

/** All that the terminal and Markdown take from a second, unless they compare runs. */
const OUTLINE = ['atMs', 'warmup', 'held', 'monitored', 'inFlight', 'cpuPercent'] as const

/** Reads the result of a run for an output. Its `points` have no more than the output needs. */
export async function readShown(store: StoredResults, runId: string, shows: ShowsSeconds): Promise<Summary | null> {
  const summary = await store.summaryWithoutPoints(runId)
  if (summary === null) return null
  const shown = shows(summary)
  if (shown === 'all') return store.summary(runId)
  // Without `measuredFromMs`, only the seconds tell how long the warm-up was, and rates depend on that.
  const hasUnnotedWarmup = async (): Promise<boolean> =>
    summary.run.measuredFromMs === undefined &&
    (await store.points(runId, { afterMs: -1, limit: 1 })).some(({ warmup }) => warmup)
  return { ...summary, points: shown === 'outline' || (await hasUnnotedWarmup()) ? await outlineOf(store, runId) : [] }
}

async function outlineOf(store: StoredResults, runId: string): Promise<Point[]> {
  const all: Point[] = []
  for await (const points of pagedPoints((page) => store.points(runId, page)))
    for (const point of points)
      all.push(Object.fromEntries(OUTLINE.map((name) => [name, point[name]])) as unknown as Point)
  return all
}

/** For the report of a run in this format. A comparison with a baseline always needs all seconds. */
export function secondsOfReport(format: ExportFormat, summary: SummaryWithoutPoints): ShownSeconds {
  if (format !== 'md') return format === 'junit' || format === 'hgrm' ? 'none' : 'all'
  // Markdown draws the course of held connections, which count as streams.
  return [summary, ...(summary.scenarios ?? [])].some(({ stream }) => stream !== undefined) ? 'outline' : 'none'
}
