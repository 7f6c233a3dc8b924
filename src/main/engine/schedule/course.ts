import {
  plannedTotal,
  profileDuration,
  planBorders,
  cumulative,
  roundedInstant,
} from '../../../shared/task/load/load.ts'
import type { LoadProfile } from '../../../shared/task/load/load.ts'
import { sameUntilMs, ascending } from '../../../shared/task/load/merged-profile.ts'

/** An arrival that is due at the very end is sent this much earlier, so that it is in the last second of the run, ms. */
const BEFORE_END_MS = 1e-5

/** A part of a profile with a linear rate above 0: from N = `fromN` at `fromMs` to N = `toN` at `toMs`. */
interface Stretch {
  fromN: number
  toN: number
  fromMs: number
  toMs: number
  /** Time between two arrivals, ms, if the rate is constant; 0 on a ramp. */
  gapMs: number
  /** Rate at the start of the part, per ms, and its change per ms². */
  rate: number
  slope: number
}

/**
 * The inverse of the planned total N(t): converts an arrival's position to its due time. Like `instantOf`, but it
 * remembers the current part of the profile, so that the next lookup costs one multiplication instead of a search.
 */
export class Course {
  readonly profile: LoadProfile
  /** Number of arrivals in the whole profile. */
  readonly total: number
  readonly endMs: number
  readonly #stretches: Stretch[]
  #index = 0

  constructor(profile: LoadProfile) {
    this.profile = profile
    this.total = plannedTotal(profile)
    this.endMs = profileDuration(profile)
    this.#stretches = stretchesOf(profile)
  }

  /** When N reaches `x`, ms of the run; at the latest just before the end of the profile. */
  instantOf(x: number): number {
    const stretch = this.#stretches[this.#index]
    const ms = stretch === undefined || x <= stretch.fromN || x > stretch.toN ? this.#seek(x) : instantOn(stretch, x)
    return Math.min(roundedInstant(ms), this.endMs - BEFORE_END_MS)
  }

  #seek(x: number): number {
    const found = this.#stretches.findIndex(({ toN }) => x <= toN)
    if (found === -1) return this.endMs
    this.#index = found
    return instantOn(this.#stretches[found]!, x)
  }
}

/** Returns the planned total N at which two profiles begin to differ, or Infinity if they never do. */
export function commonArrivals(a: LoadProfile, b: LoadProfile): number {
  let from = sameUntilMs(a, b)
  const borders = [...planBorders(a), ...planBorders(b)]
    .map(([ms]) => ms)
    .filter((ms) => ms > from)
    .sort((x, y) => x - y)
  const [dueByA, dueByB] = [ascending(a), ascending(b)]
  const differ = (ms: number): boolean => {
    const n = dueByA(ms)
    return Math.abs(n - dueByB(ms)) > 1e-9 * (1 + n)
  }
  for (const to of borders) {
    // Within one stage, both curves are parabolas and equal at `from`. If they agree at two more points, they are
    // identical.
    if (differ((from + to) / 2) || differ(to)) return cumulative(a, from)
    from = to
  }
  return Infinity
}

function stretchesOf(profile: LoadProfile): Stretch[] {
  const stretches: Stretch[] = []
  let fromN = 0
  let fromMs = 0
  let from = profile.startRate
  for (const { durationMs, target } of profile.pieces) {
    const toN = fromN + ((from + target) * durationMs) / 2000
    if (toN > fromN) {
      const gapMs = from === target ? 1000 / from : 0
      const slope = (target - from) / 1000 / durationMs
      stretches.push({ fromN, toN, fromMs, toMs: fromMs + durationMs, gapMs, rate: from / 1000, slope })
    }
    fromN = toN
    fromMs += durationMs
    from = target
  }
  return stretches
}

/**
 * Returns when N reaches `x` within a stretch. On a ramp, solves r·t + s·t²/2 = m in the form 2m / (r + √(r² + 2sm)),
 * which stays precise when s is small.
 */
function instantOn(stretch: Stretch, x: number): number {
  if (x === stretch.toN) return stretch.toMs
  const m = Math.max(0, x - stretch.fromN)
  if (stretch.gapMs > 0) return stretch.fromMs + m * stretch.gapMs
  const { rate, slope } = stretch
  return stretch.fromMs + (2 * m) / (rate + Math.sqrt(Math.max(0, rate * rate + 2 * slope * m)))
}
