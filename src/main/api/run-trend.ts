import { setImmediate } from 'node:timers/promises'
import { nullIf } from '../../shared/null-if.ts'
import { serverGroups, serversOfRun } from '../../shared/compare/run-servers.ts'
import { TrendBuilder, type Trend } from '../../shared/compare/trend.ts'
import type { RunFilter } from '../../shared/results/views/run-filter.ts'
import type { Run } from '../../shared/results/run.ts'
import type { TaskStore } from '../backend/task-store.ts'
import { isOwnLoad, isSameVariant, variantOf, type LoadVariant } from '../../shared/task/load/load-variant.ts'

/** How many runs a trend has by default. */
const RUNS = 50
/**
 * Limit for the total duration of the runs in a trend, because longer runs take longer to read. A run that would exceed
 * the limit is skipped. The two newest runs are always read, and do not count towards the limit.
 */
const MAX_MS = 24 * 3_600_000

/** Compares the newest finished runs of a task in one environment and variant. Yields to the event loop after each run. */
export async function readTrend(
  tasks: Pick<TaskStore, 'runs' | 'summary'>,
  {
    limit = RUNS,
    variant: wanted,
    ...task
  }: Pick<RunFilter, 'taskId' | 'taskName' | 'environment' | 'variant' | 'limit'>,
): Promise<Trend> {
  const [newest] = await tasks.runs({ ...task, ...(wanted && { variant: wanted }), limit: 1 })
  const environment = task.environment ?? newest?.environment ?? ''
  const variants = variantsIn([
    ...(await tasks.runs({ ...task, environment, variant: {}, limit: 1 })),
    ...(await tasks.runs({ ...task, environment, limit: RUNS })),
  ])
  const variant = wanted ?? variants[0] ?? {}
  const builder = new TrendBuilder()
  const runs = withinLimit(await tasks.runs({ ...task, environment, variant, limit })).reverse()
  const groups = serverGroups(runs.map(serversOfRun))
  for (const [index, run] of runs.entries()) {
    const summary = await tasks.summary(run.id).catch(nullIf('not-found'))
    if (summary !== null) builder.add({ summary, spec: null, tags: run.tags }, groups[index])
    await setImmediate()
  }
  return {
    ...builder.result(),
    ...(environment === '' ? {} : { environment }),
    ...(variants.every(isOwnLoad) ? {} : { variant, variants }),
  }
}

function variantsIn(runs: readonly Run[]): LoadVariant[] {
  const all = runs.map(({ spec }) => variantOf(spec)).map(({ duration: _, ...variant }) => variant)
  return all.filter((one, i) => all.findIndex((other) => isSameVariant(one, other)) === i)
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
