/**
 * Exact tests that need neither many responses nor results per second (docs/internals/adr/0013).
 *
 * Suppose that p25 of one run is above p90 of the other. Then three quarters of its responses are slower than a time
 * that only a tenth of the other's exceed. Fisher's exact test gives the probability of that for two runs with the same
 * distribution, whatever its shape.
 */

/** The known percentiles of some response times, in ascending order. `share` is 0 for the minimum, 1 for the maximum. */
export interface Ranks {
  /** See {@link independent}. */
  count: number
  quantiles: readonly { share: number; ms: number }[]
}

/** The time of the next known percentile from this share on; 0 if there is none. */
export function timeAt(share: number, { quantiles }: Ranks): number {
  return quantiles.find((one) => one.share >= share)?.ms ?? 0
}

/** Responses that are close in time are slow together, so more than these in a second add no evidence. */
const INDEPENDENT_PER_SECOND = 3
/** Limits the work of a test. More observations would hardly make it more sensitive. */
const MAX_INDEPENDENT = 100_000
/** The gap that must remain between two runs, because even a tiny shift separates very steady response times. */
const GAP = { factor: 1.1, ms: 1 }
/** Keeps a product such as 0.55 × 100 from being rounded up to the next rank. */
const ROUNDING = 1e-9

/** How many of the responses of a run count as independent observations. */
export function independent(responses: number, seconds: number): number {
  return Math.floor(Math.max(0, Math.min(responses, seconds * INDEPENDENT_PER_SECOND, MAX_INDEPENDENT)))
}

/**
 * How much higher a percentile of `slower` must be to be significant: 0.3 is 30 %. Null if there are too few responses
 * for any difference to be significant.
 * @param p the percentile, 0–1.
 * @param alpha the one-sided significance level.
 */
export function rankNoise(faster: Ranks, slower: Ranks, p: number, alpha: number): number | null {
  const above = faster.quantiles.filter(({ share }) => share >= p)
  const below = slower.quantiles.filter(({ share }) => share <= p)
  const [from, to] = [above[0], below.at(-1)]
  if (from === undefined || to === undefined || faster.count === 0 || slower.count === 0) return null
  let factor = Infinity
  // The higher the percentile of the slower run, the higher the one of the faster run that it must exceed.
  for (let i = 0, j = 0; i < above.length && j < below.length;) {
    const [high, low] = [above[i]!, below[j]!]
    const few = faster.count - rankOf(high.share, faster.count)
    const many = slower.count - rankOf(low.share, slower.count) + 1
    if (fisher(few, faster.count, many, slower.count) > alpha) i++
    else {
      const limit = Math.max(high.ms * GAP.factor, high.ms + GAP.ms)
      factor = Math.min(factor, (limit / from.ms) * (to.ms / low.ms))
      j++
    }
  }
  return Number.isFinite(factor) ? factor - 1 : null
}

/**
 * How much higher than `share` of `count` the share of failures among `otherCount` must be to be significant. Null if
 * not even the failure of all would be.
 */
export function shareNoise(share: number, count: number, otherCount: number, alpha: number): number | null {
  const failed = Math.ceil(share * count - ROUNDING)
  const isSignificant = (other: number): boolean => fisher(failed, count, other, otherCount) <= alpha
  if (!isSignificant(otherCount)) return null
  let [low, high] = [0, otherCount]
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2)
    if (isSignificant(middle)) high = middle
    else low = middle
  }
  return (high - 0.5) / otherCount - share
}

/** One-sided p-value of Fisher's exact test that `b` of `m` is more than `a` of `n`; 1 if it is not more. */
export function fisher(a: number, n: number, b: number, m: number): number {
  if (b * n <= a * m) return 1
  let term = Math.exp(logChoose(n, a) + logChoose(m, b) - logChoose(n + m, a + b))
  let sum = 0
  for (let k = 0; term > sum * 1e-6; k++) {
    sum += term
    term *= ((a - k) * (m - b - k)) / ((n - a + k + 1) * (b + k + 1))
  }
  return sum
}

function rankOf(share: number, count: number): number {
  return Math.max(1, Math.ceil(share * count - ROUNDING))
}

function logChoose(n: number, k: number): number {
  return logFactorial(n) - logFactorial(k) - logFactorial(n - k)
}

/** Stirling's series. */
function logFactorial(n: number): number {
  return n < 2 ? 0 : n * Math.log(n) - n + Math.log(2 * Math.PI * n) / 2 + 1 / (12 * n) - 1 / (360 * n ** 3)
}
