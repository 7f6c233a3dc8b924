import type { Point } from '../summary.ts'

export const POINTS_PER_PAGE = 2000

/** Reads all points of a run, page by page. `afterMs` counts from the start of the run. */
export async function* pagedPoints(
  read: (page: { afterMs: number; limit: number }) => Promise<Point[]>,
): AsyncGenerator<Point[]> {
  for (let afterMs = -1; ;) {
    const page = await read({ afterMs, limit: POINTS_PER_PAGE })
    if (page.length === 0) return
    afterMs = page.at(-1)!.atMs
    yield page
  }
}
