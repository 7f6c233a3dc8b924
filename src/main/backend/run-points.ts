import type { Point, SummaryWithoutPoints } from '../../shared/results/summary.ts'
import { pagedPoints, POINTS_PER_PAGE } from '../../shared/results/views/paged-points.ts'
import type { PointPage } from './task-store.ts'

/** A string can have about 512 MB, so a larger result could not be read as JSON. */
const MAX_JSON_BYTES = 400e6

type Result = Pick<SummaryWithoutPoints, 'run' | 'scenarios'>
type ReadPage = (page: PointPage) => Promise<Point[]>

/** All pages of {@link pointPages} together. */
export async function readAllPoints(result: Result, read: ReadPage): Promise<Point[]> {
  return (await Array.fromAsync(pointPages(result, read))).flat()
}

/**
 * Reads all points of a finished run. If they would not fit into memory, as after several days with many steps, the
 * figures of single nodes and steps are left out. Those of scenarios stay, because reports need them.
 */
export async function* pointPages({ run, scenarios }: Result, read: ReadPage): AsyncGenerator<Point[]> {
  const shortened = ({ steps, moreSteps: _, ...point }: Point): Point => ({
    ...point,
    nodes: [],
    ...(scenarios && { steps }),
  })
  let isTooLarge: boolean | undefined
  for await (const page of pagedPoints(read)) {
    isTooLarge ??= page.length === POINTS_PER_PAGE && !(await fits(page, run.durationMs / 1000))
    yield isTooLarge ? page.map(shortened) : page
  }
}

async function fits(sample: readonly Point[], seconds: number): Promise<boolean> {
  const { getHeapStatistics } = await import('node:v8')
  const jsonBytes = (JSON.stringify(sample).length / sample.length) * seconds
  // Objects need about three times the size of their JSON, and a comparison holds two runs.
  return jsonBytes <= Math.min(MAX_JSON_BYTES, getHeapStatistics().heap_size_limit / 8)
}
