import { answeredIn, unansweredRequests } from '../totals/answers.ts'
import type { ChartPoint, Point } from '../../summary.ts'

/** What the target did in one second. A point that is packed or joined keeps these counts, as it lacks their sources. */
export interface SecondCounts {
  /** Requests whose response ended in this second. A request counts once, however often it was redirected. */
  responses: number
  /** Iterations that ended, without those that ended for lack of a response. */
  handled: number
}

/** Per second. A long report keeps them besides the extremes of its joined seconds. */
export type MeanCounts = SecondCounts & Pick<Point, 'failed'>

export type CountedPoint = ChartPoint & Partial<SecondCounts & Pick<Point, 'statuses'> & { means: MeanCounts }>

export function responsesIn(point: CountedPoint): number {
  if (point.responses !== undefined) return point.responses
  const { heat, statuses = {} } = point
  // The files of a page have a status but are not in the heat map. TCP responses are in it, but have no status.
  const withStatus = Object.values(statuses).reduce((sum, count) => sum + count, 0)
  let timed = 0
  for (let i = 1; i < heat.length; i += 2) timed += heat[i] ?? 0
  return Math.max(withStatus, timed - unansweredRequests(point.errors))
}

export function handledIn(point: CountedPoint): number {
  return point.handled ?? answeredIn(point)
}
