import { median } from '../diagnosis/evidence/statistics.ts'
import { oneSidedZ } from './drift.ts'
import { timeAt, type Ranks } from './rank-test.ts'

/**
 * Judges the median of a step by the other steps of the same runs (docs/internals/adr/0013). A few responses show
 * neither how much a step varies nor how much it drifts. Many steps together show both.
 */

/** The logarithm of the median of a step, and its standard error. */
interface Estimate {
  log: number
  error: number
}

/** The steps of a run that have enough responses, by name. */
export type Peers = ReadonlyMap<string, Estimate>

const MIN_RESPONSES = 3
const MIN_PEERS = 10
/** Quick and slow steps vary differently, so a step is compared with this many on each side, in the order of their times. */
const NEIGHBOURS = 10
/** The typical spread of the neighbours counts like this many responses of the step itself. */
const PRIOR_RESPONSES = 8
/** More responses than one in this many seconds would not show a drift of this step alone. */
const SECONDS_PER_RESPONSE = 2
/** Steady steps still differ by this much from run to run. */
const MIN_ERROR = 0.015
/** The chance that any unchanged step is called slower, if times were distributed log-normally. */
const ALPHA = 0.05

/** @param length the duration of the run in seconds. */
export function peersOf(steps: readonly (readonly [key: string, Ranks])[], length: number): Peers {
  const all = steps
    .filter(([, ranks]) => ranks.count >= MIN_RESPONSES && timeAt(0, ranks) > 0 && ranks.quantiles.length > 10)
    .map(([key, ranks]) => ({ key, count: ranks.count, log: Math.log(timeAt(0.5, ranks)), spread: spreadOf(ranks) }))
    .sort((a, b) => a.log - b.log)
  return new Map(
    all.map(({ key, count, log, spread }, i) => {
      const typical = median(all.slice(Math.max(0, i - NEIGHBOURS), i + NEIGHBOURS + 1).map((one) => one.spread))
      const variance = (PRIOR_RESPONSES * typical ** 2 + (count - 1) * spread ** 2) / (PRIOR_RESPONSES + count - 1)
      const independent = Math.min(count, length / SECONDS_PER_RESPONSE)
      return [key, { log, error: Math.hypot(Math.sqrt(((Math.PI / 2) * variance) / independent), MIN_ERROR) }]
    }),
  )
}

/** How much higher the median of a step must be in one run than in the other: 0.3 is 30 %. Null with too few steps. */
export function peerNoise(key: string, one: Peers, other: Peers): number | null {
  const own = differenceOf(key, one, other)
  if (own === null) return null
  const factor = factors
    .getOrInsertComputed(one, () => new WeakMap())
    .getOrInsertComputed(other, () => factorOf(one, other))
  return factor === null ? null : Math.expm1(factor * own.error)
}

const factors = new WeakMap<Peers, WeakMap<Peers, number | null>>()

/** How many standard errors are significant. They are more if most steps differ by more than their spread explains. */
function factorOf(one: Peers, other: Peers): number | null {
  const all = [...one.keys()].flatMap((key) => differenceOf(key, one, other) ?? [])
  if (all.length < MIN_PEERS) return null
  // Half of the values of a normal distribution lie within 0.674 standard deviations.
  const excess = median(all.map(({ log, error }) => Math.abs(log) / error)) / 0.674
  return oneSidedZ(ALPHA / all.length) * Math.max(1, excess)
}

function differenceOf(key: string, one: Peers, other: Peers): Estimate | null {
  const [a, b] = [one.get(key), other.get(key)]
  return a && b ? { log: a.log - b.log, error: Math.hypot(a.error, b.error) } : null
}

/** The standard deviation of the logarithms, from p10 and p75. The slowest response never counts: it is often the first. */
function spreadOf(ranks: Ranks): number {
  const [high, deviations] = ranks.count < 4 ? [0.5, 0.85] : [0.75, ranks.count < 8 ? 1.6 : 1.95]
  return Math.log(timeAt(high, ranks) / timeAt(0.1, ranks)) / deviations
}
