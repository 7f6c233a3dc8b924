import { setImmediate } from 'node:timers/promises'
import { TrendBuilder, type Trend } from '../../shared/compare/trend.ts'
import type { RunFilter } from '../../shared/results/views/run-filter.ts'
import type { Run } from '../../shared/results/run.ts'
import type { TaskStore } from '../backend/task-store.ts'

/** How many runs a trend has by default. */
const RUNS = 50
/**
 * Limit for the total duration of the runs in a trend, because longer runs take longer to read. A run that would exceed
 * the limit is skipped. The two newest runs are always read, and do not count towards the limit.
 */
const MAX_MS = 24 * 3_600_000

/** Compares the newest finished runs of a task in one environment. Yields to the event loop after each run. */
export async function readTrend(
  tasks: Pick<TaskStore, 'runs' | 'summary'>,
  { limit = RUNS, ...task }: Pick<RunFilter, 'taskId' | 'taskName' | 'environment' | 'limit'>,
): Promise<Trend> {
  const environment = task.environment ?? (await tasks.runs({ ...task, limit: 1 }))[0]?.environment ?? ''
  const builder = new TrendBuilder()
  for (const run of withinLimit(await tasks.runs({ ...task, environment, limit })).reverse()) {
    const summary = await tasks.summary(run.id)
    if (summary !== null) builder.add({ summary, spec: null, tags: run.tags })
    await setImmediate()
  }
  return { ...builder.result(), ...(environment === '' ? {} : { environment }) }
}

/**
 * Returns the two newest runs with results, and as many older ones as fit into `MAX_MS`.
 * @param runs newest first.
 */
function withinLimit(runs: readonly Run[]): Run[] {
  let leftMs = MAX_MS
  return runs
    .filter(({ headline }) => headline !== null)
    .filter(({ headline }, i) => {
      const lengthMs = headline?.durationMs ?? 0
      if (i < 2) return true
      if (lengthMs > leftMs) return false
      leftMs -= lengthMs
      return true
    })
}
