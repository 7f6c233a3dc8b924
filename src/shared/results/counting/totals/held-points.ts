import { roundedRate } from '../../../format.ts'
import type { RunTotals } from '../../run.ts'
import type { Tally } from '../../sample.ts'
import type { HeldPoint, Point, StreamResult } from '../../summary.ts'
import type { TallyTotal } from './tally-total.ts'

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

/** For seconds without any in a run that has had some, so that it does not stop showing them when all are lost. */
export function noneHeldNow({ stream }: Pick<TallyTotal, 'stream'>): Pick<RunTotals, 'held'> {
  return stream?.held ? { held: { open: 0, lost: 0, messagesPerSecond: 0 } } : {}
}

/** The held connections of a whole run. @param last its latest second, while it is going on. */
export function heldOfRun(stream: StreamResult | null | undefined, last?: Point): Pick<RunTotals, 'held'> {
  if (stream?.held === undefined) return {}
  const { mostOpen, lost, messagesPerSecond } = stream.held
  return { held: { open: last?.held?.open ?? 0, mostOpen, lost, messagesPerSecond } }
}
