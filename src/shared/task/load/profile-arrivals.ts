import { PoissonArrivals, type ArrivalStream } from './arrivals.ts'
import { cumulative, plannedTotal, type EarlierTotal, type LoadProfile } from './load.ts'

/**
 * The arrivals of a load profile whose rate was changed. Each change gives all later random arrivals new positions
 * (`arrivals.ts`), so the changes must be applied in the same order on every node.
 */

/** Stores the planned total from before a change of rate in the new profile. */
export function withEarlierTotal(changed: LoadProfile, before: LoadProfile, atMs: number, seed: number): LoadProfile {
  const earlier = { total: plannedTotal(before), until: cumulative(before, atMs) }
  return { ...changed, earlierTotals: [...totalsSinceMerge(before, seed), earlier] }
}

/**
 * Keeps the list short. Of the changes in the merged part of the profile, only the last one stays, with the number of
 * arrivals before it. That number decides all later positions.
 */
function totalsSinceMerge(profile: LoadProfile, seed: number): EarlierTotal[] {
  const { earlierTotals = [], foldedMs } = profile
  if (foldedMs === undefined) return earlierTotals
  const mergedX = cumulative(profile, foldedMs)
  const index = earlierTotals.findLastIndex(({ until }) => until < mergedX)
  if (index < 1) return earlierTotals
  const [first, ...later] = earlierTotals.slice(index) as [EarlierTotal, ...EarlierTotal[]]
  const stream = randomArrivalsOf(profile, seed)
  stream.seekBefore(first.until)
  return [{ ...first, merged: { changes: mergedChanges(profile) + index, arrivals: stream.n } }, ...later]
}

function mergedChanges({ earlierTotals }: LoadProfile): number {
  return earlierTotals?.[0]?.merged?.changes ?? 0
}

/** The number of changes of rate that a profile has recorded, with those that were merged. */
export function changeCount(profile: LoadProfile): number {
  return mergedChanges(profile) + (profile.earlierTotals?.length ?? 0)
}

/** How many of the changes at the start of the list of `after` are also part of `before`. */
export function commonChanges(before: LoadProfile, after: LoadProfile): number {
  const [known, all] = [before.earlierTotals ?? [], after.earlierTotals ?? []]
  const shift = mergedChanges(after) - mergedChanges(before)
  const firstOther = all.findIndex(
    ({ total, until }, i) => i + shift >= 0 && (known[i + shift]?.total !== total || known[i + shift]!.until !== until),
  )
  return firstOther === -1 ? all.length : firstOther
}

/** Creates a stream of `total` arrivals, up to position `toX` if that is given. */
export type NewStream = (total: number, toX?: number) => ArrivalStream

/**
 * Creates the arrivals of the original profile, then applies every change of rate since then. In a merged part, the
 * number of arrivals is right, but not their positions.
 */
export function arrivalsOf(profile: LoadProfile, create: NewStream): ArrivalStream {
  const first = profile.earlierTotals?.[0]
  const stream = first?.merged
    ? create(first.merged.arrivals, first.until)
    : create(first?.total ?? plannedTotal(profile))
  applyChanges(stream, profile, 0)
  stream.seek(0)
  return stream
}

/** Applies the profile's changes of rate, starting with the one at index `first`. */
export function applyChanges(stream: ArrivalStream, profile: LoadProfile, first: number): void {
  const { earlierTotals = [] } = profile
  for (let i = first; i < earlierTotals.length; i++)
    stream.replan(earlierTotals[i]!.until, earlierTotals[i + 1]?.total ?? plannedTotal(profile))
}

/**
 * A node that missed a change of rate has followed the profile `before` up to position `x`. Returns the position at
 * which the profile `after` has had the same number of arrivals. For evenly spaced arrivals, that is `x` itself.
 */
export function positionAfterChange(x: number, before: LoadProfile, after: LoadProfile, seed: number): number {
  const missed = after.earlierTotals?.[commonChanges(before, after)]
  if (missed === undefined || x <= missed.until) return x
  const [sent, planned] = [randomArrivalsOf(before, seed), randomArrivalsOf(after, seed)]
  sent.seekBefore(x)
  planned.seek(sent.n)
  const lastX = planned.x
  // Halfway to the next arrival, so that rounding errors cannot move it past either of the two.
  return planned.advance() ? (lastX + planned.x) / 2 : Math.max(lastX, plannedTotal(after))
}

/**
 * Caches the arrivals. The master needs them once for each node, and for a long run they take milliseconds to create.
 */
const cache = new WeakMap<LoadProfile, { seed: number; stream: ArrivalStream }>()

function randomArrivalsOf(profile: LoadProfile, seed: number): ArrivalStream {
  const known = cache.get(profile)
  if (known?.seed === seed) return known.stream
  const stream = arrivalsOf(profile, (total, toX) => new PoissonArrivals(total, seed, toX))
  cache.set(profile, { seed, stream })
  return stream
}
