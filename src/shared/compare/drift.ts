import type { Seconds } from './noise.ts'
import type { Ranks } from './rank-test.ts'

/**
 * Response times drift up and down, so a short run can be slower than another one throughout. Ranks cannot tell that
 * from a real change; only its size can.
 */

/** The assumed length of a slow or fast period, s. */
const PERIOD = 12
/** Variation beyond this standard deviation is put down to single responses and outliers, not to drift. */
const MAX_DRIFT = 0.25
const MIN_SECONDS = 6

/**
 * The standard deviation that drift may give to the logarithm of a run's percentiles. Drift is limited by the variation
 * of the medians of the seconds or, without those, by that of all responses.
 * @param length the duration of the run in seconds.
 */
export function driftOf({ each, step }: Seconds, { quantiles }: Ranks, length: number): number {
  const medians = each
    .map((point) => (step === undefined ? point : point.steps?.[step])?.p50 ?? 0)
    .filter((ms) => ms > 0)
  // The mean of two neighbours keeps the drift, and has less of the chance in a second with few responses.
  const smoothed = medians.slice(1).map((ms, i) => Math.log(ms * medians[i]!) / 2)
  const deviation = medians.length >= MIN_SECONDS ? deviationOf(smoothed) : spreadOf(quantiles)
  return Math.min(deviation, MAX_DRIFT) * Math.sqrt(PERIOD / Math.max(length, PERIOD))
}

/** The relative change that the drift of two runs can cause, with a probability of about `alpha`. */
export function driftNoise(one: number, other: number, alpha: number): number {
  return Math.expm1(oneSidedZ(alpha) * Math.hypot(one, other))
}

/** The quantile of the normal distribution, approximated for small probabilities. */
export function oneSidedZ(alpha: number): number {
  const t = -2 * Math.log(alpha)
  return Math.sqrt(t - Math.log(2 * Math.PI * t))
}

function deviationOf(values: readonly number[]): number {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length
  return Math.sqrt(values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (values.length - 1))
}

/** In a normal distribution, p90 is 1.28 standard deviations above the median, and p95 1.64. Speeds have only the latter. */
function spreadOf(quantiles: Ranks['quantiles']): number {
  const [p50 = 0, p90, p95 = 0] = [0.5, 0.9, 0.95].map((wanted) => quantiles.find(({ share }) => share === wanted)?.ms)
  const [high, deviations] = p90 === undefined ? [p95, 1.64] : [p90, 1.28]
  return p50 > 0 && high >= p50 ? Math.log(high / p50) / deviations : MAX_DRIFT
}
