import { MAX_SECONDS } from '../../../shared/diagnosis/evidence/timeline.ts'
import type { Point } from '../../../shared/results/summary.ts'
import type { TaskStore } from '../../backend/task-store.ts'

const PAGE = 20
const AT_ONCE = 3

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
  const strideMs = 1000 * PAGE * Math.max(1, Math.ceil(endMs / 1000 / MAX_SECONDS))
  const read = async (afterMs: number): Promise<Point[]> => {
    const points =
      (latest[0]?.atMs ?? Infinity) <= afterMs ? latest : await tasks.points(runId, { afterMs, limit: PAGE })
    return points.filter(({ atMs }) => atMs > afterMs && atMs <= afterMs + 1000 * PAGE)
  }
  const pages: Point[][] = []
  try {
    // A few at a time, so that the renewal of the lease does not wait behind megabytes of points.
    for (let afterMs = 0; afterMs < endMs; afterMs += AT_ONCE * strideMs) {
      const starts = Array.from({ length: AT_ONCE }, (_, i) => afterMs + i * strideMs).filter((ms) => ms < endMs)
      pages.push(...(await Promise.all(starts.map(read))))
    }
  } catch {
    return []
  }
  return pages.flat()
}
