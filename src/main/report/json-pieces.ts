import { randomUUID } from 'node:crypto'
import { withReportedTokens } from '../../shared/results/counting/totals/answer-points.ts'
import type { Point, Summary } from '../../shared/results/summary.ts'

/** A text in pieces, so that a large one is never in memory as a whole. It can be read more than once. */
export type Pieces = AsyncIterable<string>

/** Reads the points of a run, page by page. No page is empty. */
export type PointPages = () => AsyncIterable<readonly Point[]> | Iterable<readonly Point[]>

/** Points in one piece. */
const PIECE = 500

/**
 * A line of JSON with a result.
 * @param pages replaces the points of the summary.
 * @param around puts the summary into the value to write.
 */
export function jsonPieces(
  summary: Summary,
  pages: PointPages = () => pagesOf(summary.points),
  around: (summary: Summary) => object = (alone) => alone,
): Pieces {
  const mark = randomUUID()
  const frame = JSON.stringify(around({ ...summary, points: [mark as never] }))
  const [head, tail] = frame.split(`"${mark}"`) as [string, string]
  return {
    async *[Symbol.asyncIterator]() {
      yield head
      let comma = ''
      for await (const page of pages()) {
        yield comma + JSON.stringify(page.map((point) => withReportedTokens(point, summary))).slice(1, -1)
        comma = ','
      }
      yield `${tail}\n`
    },
  }
}

function* pagesOf(points: readonly Point[]): Iterable<Point[]> {
  for (let start = 0; start < points.length; start += PIECE) yield points.slice(start, start + PIECE)
}
