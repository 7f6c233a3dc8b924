import { addHeat, BINS, binLowMs } from '../results/heat.ts'
import type { Point } from '../results/summary.ts'
import { NO_STEP_POINT } from '../results/views/step-seconds.ts'
import { failureRate } from '../results/failed-requests.ts'

/**
 * Estimates how much the figures of a run would vary if it were repeated, from the variation between its own seconds
 * (docs/internals/adr/0013).
 *
 * Consecutive seconds resemble each other, so they are joined into blocks. Let q be the response time at percentile p.
 * The share of responses above q varies from block to block, which gives the uncertainty of p. Reading the distribution
 * at p ± this uncertainty gives the uncertainty of q (Woodruff 1952).
 *
 * Correlated blocks get less weight. The calculation is repeated with blocks of two and four times the length, and the
 * widest interval is used, because only long blocks show slow variation. No random numbers are involved, so the same
 * two runs always give the same result.
 */

/** Totals of one block. `bins` holds the number of responses in each bin of `heat.ts`. */
interface Block {
  bins: Float64Array
  responses: number
  completed: number
  failed: number
  due: number
}

/** The seconds of a run, and their sum. */
export interface Seconds {
  each: Point[]
  whole: Block
  /** The index of the step whose results are read from the points; undefined for those of the whole run. */
  step: number | undefined
  /** The blocks that were last used. All figures need the same ones. */
  cached?: { seconds: number; blocks: Block[] }
}

/** The minimum number of blocks that is needed to estimate their variation. */
const MIN_BLOCKS = 6
/** Longer blocks are tried only if the run has at least this many of them. */
const ENOUGH_BLOCKS = 12
/** A percentile is evaluated only if at least this many responses are above it (below it, for low percentiles). */
const MIN_BEYOND = 40
/**
 * Quantile of the normal distribution for a two-sided 99.5 % interval. With it, all figures of a comparison are rated
 * correctly in 19 of 20 cases.
 */
const Z = 2.807
/**
 * Upper limit for the correlation of neighbouring blocks. With few blocks, a high correlation cannot be estimated
 * reliably.
 */
const maxCorrelation = (blocks: number): number => Math.min(0.75, blocks / 36)
/** If the lengths of two runs differ by at most this share, their seconds are compared pairwise. */
const SAME_LENGTH = 0.05
/**
 * Caps the noise of errors at the lower of the two error shares plus this value. Otherwise a target that breaks down
 * during a run would be rated as unsteady instead of worse.
 */
const MAX_ERROR_NOISE = 0.05

/**
 * The factor that widens the intervals when several comparisons are made together, so that in 19 of 20 cases all are
 * still rated correctly. It is slightly larger than the exact factor for the normal distribution.
 */
export function widerFor(comparisons: number): number {
  return Math.sqrt(1 + (2 * Math.log(comparisons)) / Z ** 2)
}

/** Selects the seconds in which there was load. Leaves out the warm-up, as the results do. */
export function secondsOf(points: readonly Point[], step?: number): Seconds {
  const each = points.filter(
    ({ warmup, completed, planned, heat }) => !warmup && (completed > 0 || planned > 0 || heat.length > 0),
  )
  return { each, whole: sum(each, step), step }
}

/**
 * Half the width of the confidence interval for ln(percentile of one ÷ percentile of the other): 0.06 is about ±6 %.
 * Null if there is too little data. `p`: 0–1. `wider`: see {@link widerFor}.
 */
export function percentileNoise(one: Seconds, other: Seconds, p: number, wider: number): number | null {
  if ([one, other].some(({ whole }) => whole.responses * Math.min(p, 1 - p) < MIN_BEYOND)) return null
  const interval = differenceInterval(one, other, ({ whole }) => {
    const q = quantile(whole, p)
    return (block) => (beyond(block, q) - (1 - p) * block.responses) / whole.responses
  })
  if (interval === null) return null
  const part = Math.max(interval, countingInterval(p, one.whole.responses, other.whole.responses))
  // The wider share may reach a second peak of the distribution, which widening the time alone would miss.
  return Math.max(
    ...[one, other].flatMap(({ whole }) => [
      quantileShift(whole, p, part) * wider,
      quantileShift(whole, p, part * wider),
    ]),
  )
}

/**
 * Half the width of the confidence interval for the difference of the error shares. Null if there is too little data.
 */
export function errorNoise(one: Seconds, other: Seconds): number | null {
  const interval = differenceInterval(
    one,
    other,
    ({ whole }) =>
      (block) =>
        whole.completed === 0 ? 0 : (block.failed - (failureRate(whole) ?? 0) * block.completed) / whole.completed,
  )
  // Failures are possible even if none occurred, so the noise is at least the sampling error of the counts.
  const share = (one.whole.failed + other.whole.failed + 1) / (one.whole.completed + other.whole.completed + 2)
  if (interval === null) return null
  const lower = Math.min(...[one, other].map(({ whole }) => failureRate(whole) ?? 0))
  return Math.max(
    Math.min(interval, lower + MAX_ERROR_NOISE),
    countingInterval(share, one.whole.completed, other.whole.completed),
  )
}

/**
 * Half the width of the confidence interval for the difference of completed ÷ due. Null if there is too little data.
 */
export function rateNoise(one: Seconds, other: Seconds): number | null {
  return differenceInterval(
    one,
    other,
    ({ whole }) =>
      (block) =>
        whole.due === 0 ? 0 : (block.completed - (whole.completed / whole.due) * block.due) / whole.due,
  )
}

/**
 * Half the width of the confidence interval for the relative difference of the throughput, for runs without a target
 * rate.
 */
export function throughputNoise(one: Seconds, other: Seconds): number | null {
  return differenceInterval(
    one,
    other,
    ({ whole, each }) =>
      (block, seconds) =>
        whole.completed === 0 ? 0 : block.completed / whole.completed - seconds / each.length,
  )
}

/** Returns how much one block, `seconds` long, moves a figure away from its mean. */
type Contribution = (block: Block, seconds: number) => number

/**
 * Half the width of the confidence interval for the difference of two figures. Runs of similar length are compared
 * pairwise, second by second, so that a common trend (a ramp, a warming cache) does not count as noise. Otherwise the
 * intervals of both runs are combined.
 */
function differenceInterval(
  one: Seconds,
  other: Seconds,
  contributionIn: (seconds: Seconds) => Contribution,
): number | null {
  const [length, longer] = [Math.min(one.each.length, other.each.length), Math.max(one.each.length, other.each.length)]
  const lengths = lengthsFor(length)
  const [shortest] = lengths
  if (shortest === undefined) return null
  const ofOne = contributions(one, contributionIn(one), shortest)
  const ofOther = contributions(other, contributionIn(other), shortest)
  const isPairwise = longer - length <= SAME_LENGTH * longer
  return Math.max(
    ...lengths.map((seconds) => {
      const [a, b] = [joined(ofOne, seconds / shortest), joined(ofOther, seconds / shortest)]
      return isPairwise
        ? halfWidth(a.slice(0, b.length).map((value, i) => value - (b[i] ?? 0)))
        : Math.hypot(halfWidth(a), halfWidth(b))
    }),
  )
}

function contributions(run: Seconds, contribution: Contribution, seconds: number): number[] {
  if (run.cached?.seconds !== seconds)
    run.cached = { seconds, blocks: chunks(run.each, seconds).map((points) => sum(points, run.step)) }
  return run.cached.blocks.map((block) => contribution(block, seconds))
}

/** The contributions of blocks that are `times` as long. */
function joined(values: readonly number[], times: number): number[] {
  return chunks(values, times).map((chunk) => chunk.reduce((total, value) => total + value, 0))
}

/** Leaves out a last chunk that is not full. */
function chunks<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.floor(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size))
}

/**
 * Lengths of blocks to try, in seconds: the shortest suitable one, and two and four times that while there are enough
 * blocks.
 */
function lengthsFor(seconds: number): number[] {
  const first = lengthFor(seconds)
  if (seconds / first < MIN_BLOCKS) return []
  return [first, 2 * first, 4 * first].filter((length, i) => i === 0 || seconds / length >= ENOUGH_BLOCKS)
}

/** Half the width of the confidence interval for the difference of two shares, from the numbers of responses alone. */
function countingInterval(share: number, ...counts: number[]): number {
  return Z * Math.sqrt(counts.reduce((total, n) => total + (share * (1 - share)) / Math.max(n, 1), 0))
}

/** How much ln(percentile) changes if `p` is off by `part`. */
function quantileShift(whole: Block, p: number, part: number): number {
  const q = quantile(whole, p)
  return Math.max(quantile(whole, Math.min(p + part, 1)) - q, q - quantile(whole, Math.max(p - part, 0)))
}

/**
 * Half the width of the confidence interval for a sum, from the contributions of its blocks. Correlated blocks contain
 * less information than independent ones.
 */
function halfWidth(values: readonly number[]): number {
  const n = values.length
  const mean = values.reduce((total, value) => total + value, 0) / n
  const squares = values.reduce((total, value) => total + (value - mean) ** 2, 0)
  if (squares === 0) return 0
  const inflation = inflationOf(values, mean, squares)
  return Math.sqrt((squares * n * inflation) / (n - 1)) * critical(n / Math.sqrt(inflation) - 1)
}

/** Variance inflation from the first-order autocorrelation, corrected for bias. */
function inflationOf(values: readonly number[], mean: number, squares: number): number {
  const n = values.length
  const correlation =
    values.reduce((total, value, i) => total + (i === 0 ? 0 : (value - mean) * ((values[i - 1] ?? 0) - mean)), 0) /
    squares
  const limited = Math.min(Math.max(correlation + (1 + 3 * correlation) / n, 0), maxCorrelation(n))
  return (1 + limited) / (1 - limited)
}

/**
 * Quantile of Student's t distribution at 99.5 % (Cornish and Fisher 1937). It replaces `Z` because the variance of a
 * few blocks is uncertain.
 */
function critical(df: number): number {
  return Z + (Z ** 3 + Z) / (4 * df) + (5 * Z ** 5 + 16 * Z ** 3 + 3 * Z) / (96 * df ** 2)
}

/** Length of a block in seconds: at least 5, but shorter for short runs, which would otherwise have too few blocks. */
function lengthFor(seconds: number): number {
  if (seconds < 120) return 1
  return seconds < 300 ? 2 : Math.max(5, Math.ceil(seconds / 240))
}

function sum(points: readonly Point[], step: number | undefined): Block {
  const total: Block = { bins: new Float64Array(BINS), responses: 0, completed: 0, failed: 0, due: 0 }
  for (const point of points) {
    const { heat, completed, failed, planned = 0 } = step === undefined ? point : (point.steps?.[step] ?? NO_STEP_POINT)
    addHeat(heat, total.bins)
    total.completed += completed
    total.failed += failed
    total.due += planned
  }
  total.responses = total.bins.reduce((all, count) => all + count, 0)
  return total
}

/**
 * Natural logarithm of the value below which the share `p` of the responses lies. Within a bin, responses are assumed
 * to be spread evenly on a logarithmic scale.
 */
function quantile({ bins, responses }: Block, p: number): number {
  let left = p * responses
  for (let bin = 0; bin < BINS; bin++) {
    const count = bins[bin] ?? 0
    if (count > 0 && count >= left) return edge(bin) + (left / count) * (edge(bin + 1) - edge(bin))
    left -= count
  }
  return edge(bins.findLastIndex((count) => count > 0) + 1)
}

/** Number of responses of a block that took longer than e^q ms. */
function beyond({ bins, responses }: Block, q: number): number {
  let below = 0
  for (let bin = 0; bin < BINS; bin++) {
    if (edge(bin) >= q) break
    below += (bins[bin] ?? 0) * Math.min((q - edge(bin)) / (edge(bin + 1) - edge(bin)), 1)
  }
  return responses - below
}

const EDGES = Float64Array.from({ length: BINS + 1 }, (_, bin) => Math.log(binLowMs(bin)))

function edge(bin: number): number {
  return EDGES[bin] ?? 0
}
