import { PoissonArrivals, type ArrivalStream } from './arrivals.ts'
import { plannedTotal, type LoadProfile } from './load.ts'

/**
 * The arrivals of a load profile whose rate was changed. Each change gives all later random arrivals new positions
 * (`arrivals.ts`), so the changes must be applied in the same order on every node.
 */

/** Creates the arrivals of the original profile, then applies every change of rate since then. */
export function arrivalsOf(profile: LoadProfile, create: (total: number) => ArrivalStream): ArrivalStream {
  const stream = create(profile.earlierTotals?.[0]?.total ?? plannedTotal(profile))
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
  const missed = after.earlierTotals?.[before.earlierTotals?.length ?? 0]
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
  const stream = arrivalsOf(profile, (total) => new PoissonArrivals(total, seed))
  cache.set(profile, { seed, stream })
  return stream
}
