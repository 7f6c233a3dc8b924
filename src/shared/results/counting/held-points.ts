import { roundedRate } from '../../format.ts'
import type { RunTotals } from '../run.ts'
import type { Tally } from '../sample.ts'
import type { HeldPoint, Point, StreamResult } from '../summary.ts'

/** The held connections of one tally; undefined if it has none. */
export function heldIn({ stream }: Tally): HeldPoint | undefined {
  return stream?.held && { open: stream.held.open, lost: stream.held.lost, messages: stream.chunks }
}

/** Adds up the parts of one second, such as those of its nodes or scenarios. Empty if none of them holds connections. */
export function heldTogether(parts: readonly (HeldPoint | undefined)[]): Pick<Point, 'held'> {
  const known = parts.filter((part) => part !== undefined)
  const sum = (name: keyof HeldPoint): number => known.reduce((all, part) => all + part[name], 0)
  return known.length === 0 ? {} : { held: { open: sum('open'), lost: sum('lost'), messages: sum('messages') } }
}

/** The held connections of consecutive seconds. */
export function heldOfSeconds(points: readonly Pick<Point, 'held'>[]): Pick<RunTotals, 'held'> {
  const { held } = heldTogether(points.map((point) => point.held))
  if (held === undefined) return {}
  const open = points.at(-1)?.held?.open ?? 0
  return { held: { open, lost: held.lost, messagesPerSecond: roundedRate(held.messages / points.length) } }
}

/** The held connections of a whole run. @param last its latest second, while it is going on. */
export function heldOfRun(stream: StreamResult | null | undefined, last?: Point): Pick<RunTotals, 'held'> {
  if (stream?.held === undefined) return {}
  const { lost, messagesPerSecond } = stream.held
  return { held: { open: last?.held?.open ?? 0, lost, messagesPerSecond } }
}
