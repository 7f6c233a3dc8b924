import type { SummaryWithoutPoints } from '../../../shared/results/summary.ts'
import { pointPages } from '../../backend/run-points.ts'
import type { TaskStore } from '../../backend/task-store.ts'
import type { PointPages } from '../../report/json-pieces.ts'

/** Reads the points of a stored run page by page. */
export function pagesIn(store: Pick<TaskStore, 'points'>, summary: SummaryWithoutPoints): PointPages {
  return () => pointPages(summary, (page) => store.points(summary.run.id, page))
}
