import type { RunEvent } from '../results/summary.ts'
import { isPauseEvent } from '../results/pauses.ts'
import { chains, FEWEST_REPEATS, type Band } from './bands.ts'

/** An event of the run with its number on the chart. */
export interface Flag {
  number: number
  event: RunEvent
  /** Set if the flag stands for a series of equal events, of which `event` is the first. */
  repeats?: Repeats
}

/** How often an event occurred, and the time of the last one. */
export interface Repeats {
  count: number
  toMs: number
}

/** A mark on a chart, for one event or for several that are too close to be drawn separately. */
export interface FlagMark {
  /** `3` or `3–9`; for repeated events `3 ×21`, or empty if a more important mark is in its place. */
  label: string
  /** Time of the first event, ms. */
  atMs: number
  kinds: RunEvent['kind'][]
  /** Set for repeated events, which are drawn as a band along the top of the plot in place of a line. */
  repeats?: Repeats
}

type Label = Pick<FlagMark, 'label' | 'atMs'>

/** Events that can occur every few seconds. Their marks are left out where they would overlap those of other events. */
const FREQUENT_EVENTS: ReadonlySet<RunEvent['kind']> = new Set([
  'generator-problem',
  'threshold-crossed',
  'threshold-recovered',
  'overload',
  'gap',
])

export function isFrequent(event: RunEvent): boolean {
  return FREQUENT_EVENTS.has(event.kind) && !isPauseEvent(event)
}

const CHARACTER_PX = 7
const GAP_PX = 4

/** An event repeats another if it follows within a minute, or within this share of the time so far. */
const [NEAR_MS, NEAR] = [60_000, 1 / 5]

/**
 * Numbers the events by time. They need sorting, because some, such as generator problems, are recorded late. A frequent
 * event that keeps recurring gets one flag.
 */
export function flagsOf(events: readonly RunEvent[]): Flag[] {
  const sorted = events.toSorted((one, other) => one.atMs - other.atMs)
  const series = [...Map.groupBy(sorted.filter(isFrequent), subjectOf).values()]
    .flatMap((same) => chains(same, (one, next) => next.atMs - one.atMs <= Math.max(NEAR_MS, NEAR * next.atMs)))
    .filter(({ length }) => length >= FEWEST_REPEATS)
  const later = new Set(series.flatMap((chain) => chain.slice(1)))
  const repeats = new Map(series.map((chain) => [chain[0], { count: chain.length, toMs: chain.at(-1)!.atMs }]))
  return sorted
    .filter((event) => !later.has(event))
    .map((event, i) => ({ number: i + 1, event, ...(repeats.has(event) && { repeats: repeats.get(event)! }) }))
}

/** The same for events that say the same, apart from their figures. */
function subjectOf({ kind, detail }: RunEvent): string {
  const { scenario, node, nodeId, name, expression, others } = detail
  const cause = others === true ? 'others' : detail['kind'] === 'schedule-lag'
  return JSON.stringify([kind, scenario, name ?? node ?? nodeId, expression, cause])
}

/** The flags in view. A series that began earlier starts at the edge. */
export function flagsWithin(flags: readonly Flag[], { fromMs, toMs }: Band): Flag[] {
  return flags
    .filter(({ event, repeats }) => event.atMs <= toMs && (repeats?.toMs ?? event.atMs) >= fromMs)
    .map((flag) =>
      flag.repeats === undefined
        ? flag
        : {
            ...flag,
            event: { ...flag.event, atMs: Math.max(flag.event.atMs, fromMs) },
            repeats: { ...flag.repeats, toMs: Math.min(flag.repeats.toMs, toMs) },
          },
    )
}

/** @param flags in the order of time. */
export function flagMarks(flags: readonly Flag[], xOf: (ms: number) => number): FlagMark[] {
  const isClose = (one: Label, other: Label): boolean =>
    Math.abs(xOf(one.atMs) - xOf(other.atMs)) < (widthOf(one) + widthOf(other)) / 2 + GAP_PX
  const rare = grouped(
    flags.filter(({ event }) => !isFrequent(event)),
    isClose,
  )
  const often = grouped(
    flags.filter(({ event, repeats }) => isFrequent(event) && repeats === undefined),
    isClose,
  )
  const isFree = (mark: Label, others: readonly Label[]): boolean => !others.some((other) => isClose(mark, other))
  const bands = bandMarks(flags).map((mark) => (isFree(mark, rare) ? mark : { ...mark, label: '' }))
  return [...rare, ...bands, ...often.filter((mark) => isFree(mark, [...rare, ...bands]))].toSorted(
    (one, other) => one.atMs - other.atMs,
  )
}

/** One mark for all series of events that overlap in time. */
function bandMarks(flags: readonly Flag[]): FlagMark[] {
  const groups: { flags: Flag[]; repeats: Repeats }[] = []
  for (const flag of flags) {
    const [last, { event, repeats }] = [groups.at(-1), flag]
    if (repeats === undefined) continue
    if (last === undefined || event.atMs > last.repeats.toMs) groups.push({ flags: [flag], repeats })
    else {
      last.flags.push(flag)
      last.repeats = { count: last.repeats.count + repeats.count, toMs: Math.max(last.repeats.toMs, repeats.toMs) }
    }
  }
  return groups.map(({ flags: joined, repeats }) => {
    const numbers = joined.length === 2 ? joined.map(({ number }) => number).join(', ') : labelOf(joined).label
    return { ...markOf(joined), label: `${numbers} ×${repeats.count}`, repeats }
  })
}

function grouped(flags: readonly Flag[], isClose: (one: Label, other: Label) => boolean): FlagMark[] {
  const groups: Flag[][] = []
  for (const flag of flags) {
    const last = groups.at(-1)
    if (last !== undefined && isClose(labelOf(last), labelOf([flag]))) last.push(flag)
    else groups.push([flag])
  }
  return groups.map(markOf)
}

function markOf(flags: readonly Flag[]): FlagMark {
  return { ...labelOf(flags), kinds: [...new Set(flags.map(({ event }) => event.kind))] }
}

function labelOf(flags: readonly Flag[]): Label {
  const [first, last] = [flags[0]!, flags.at(-1)!]
  return { label: first === last ? String(first.number) : `${first.number}–${last.number}`, atMs: first.event.atMs }
}

/** Width of the label on the screen, px. */
export function widthOf({ label }: Pick<FlagMark, 'label'>): number {
  return CHARACTER_PX * Math.max(label.length, 2)
}
