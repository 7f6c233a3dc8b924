import type { Change, ComparedFigure } from './comparison.ts'
import { driftNoise } from './drift.ts'
import type { Measurements } from './measurements.ts'
import { noiseBelow, shareOf, unitOf, type Metric } from './metrics.ts'
import { errorNoise, percentileNoise, rateNoise, throughputNoise, widerFor } from './noise.ts'
import { rankNoise, shareNoise } from './rank-test.ts'
import { MANY_ERRORS } from './cannot-tell.ts'
import { partKey } from './part-name.ts'
import { peerNoise } from './peers.ts'

/** Decides whether one figure has changed, by the most sensitive of `noise.ts`, `rank-test.ts` and `peers.ts`. */

/**
 * Smaller changes are never significant, because caches and other programs cause them between any two runs. The limits
 * are relative for latency and rate, and absolute for the share of errors.
 */
const LATENCY_FLOOR = 0.03
const RATE_FLOOR = 0.01
const ERROR_FLOOR = 0.0005
/** Upper limit for the noise, which could otherwise be Infinity. JSON cannot store that. */
const MAX_NOISE = 100
/** The latency of a single step varies more from run to run than that of all requests. */
const STEP_FLOOR = { share: 0.1, ms: 1 }
/** With more noise than this, a test that finds no change has shown nothing: twice the time, half the rate. */
const USEFUL_NOISE = { ms: 1, '/s': 0.5, share: 0.25 }
/** One-sided significance level of the exact tests, for a single comparison. */
const ALPHA = 0.0005
/** A short run shows only a part of its drift. */
const DRIFT_MARGIN = 0.2
/** The rank test calls a percentile unchanged only if at least this many responses are above it. */
const MIN_BEYOND = 4
/** A step counts as this many comparisons, so that all steps together add few false alarms to those of the whole run. */
const STEP_WEIGHT = 4
/** A step with fewer observations can hardly cause an alarm, so it does not raise the bar for the others. */
const MIN_ATTEMPTS = 5

/** The value of `comparisons` for each of the steps of a run. */
export function comparisonsFor(steps: readonly Measurements[]): number {
  return STEP_WEIGHT * Math.max(1, steps.filter(({ attempts }) => attempts >= MIN_ATTEMPTS).length)
}

export function notJudged(value: number | null, change: number | null = null): ComparedFigure {
  return { value, change, noise: null, verdict: 'not-judged' }
}

/** @param comparisons how many comparisons are made together. With more, a change must be larger to be significant. */
export function judgeChange(
  metric: Metric,
  base: Measurements,
  run: Measurements,
  comparisons: number,
): ComparedFigure {
  const [from, value] = [base.value(metric), run.value(metric)]
  const change = from === null || value === null ? null : changeBetween(metric, from, value)
  if (from === null || value === null || change === null) return notJudged(value)
  const [lower, higher] = change < 0 ? [run, base] : [base, run]
  const bySeconds = noiseOfSeconds(metric, base, run, comparisons)
  const exact = exactNoise(metric, lower, higher, ALPHA / comparisons)
  const byPeers =
    metric === 'p50' && base.peers && run.peers ? peerNoise(partKey(run.part), base.peers, run.peers) : null
  const least = Math.min(bySeconds ?? Infinity, exact ?? Infinity, byPeers ?? Infinity)
  if (least === Infinity) return notJudged(value, change)
  const random = Math.max(least, floorOf(metric, lower))
  const noise = withDelay(random, from, value, [base.delay(metric), run.delay(metric)])
  const figure = { value, change, noise, verdict: verdictOf(metric, change, noise) }
  if (figure.verdict === 'better' && metric !== 'errors' && hasManyMoreErrors(base, run, comparisons))
    return { ...figure, verdict: 'not-judged', moreErrors: true }
  if (
    figure.verdict === 'worse' &&
    metric !== 'errors' &&
    hasManyMoreErrors(run, base, comparisons) &&
    mayFollowFromRepair(metric, base, value, noise)
  )
    return { ...figure, verdict: 'not-judged', fewerErrors: true }
  if (figure.verdict !== 'within-noise') return figure
  const isUseful = noise <= USEFUL_NOISE[unitOf(metric)]
  if (bySeconds !== null && metric !== 'errors')
    return isUseful ? figure : { ...figure, verdict: 'not-judged', unsteady: true }
  return isUseful && hasBeyond(MIN_BEYOND, metric, [base, run]) ? figure : notJudged(value, change)
}

/** Failed requests are often quick and end their iteration, which lowers the times and raises the rate. */
function hasManyMoreErrors(base: Measurements, run: Measurements, comparisons: number): boolean {
  const { verdict, change } = judgeChange('errors', base, run, comparisons)
  return verdict === 'worse' && (change ?? 0) > MANY_ERRORS
}

/** Whether the earlier run may have had this value too, had none of its requests failed. */
function mayFollowFromRepair(metric: Metric, base: Measurements, value: number, noise: number): boolean {
  const failed = base.value('errors') ?? 0
  if (metric === 'rate') return value >= (base.value(metric) ?? 0) * (1 - failed) * (1 - noise)
  if (failed >= 0.5) return true
  // At most, all failures were quicker than all successes.
  const share = failed + (1 - failed) * (shareOf(metric) ?? 1)
  const above = (['p90', 'p95', 'p99'] as const).find((one) => shareOf(one)! >= share) ?? 'max'
  return value <= (base.value(above) ?? 0) * (1 + noise)
}

/** Relative change: 0.31 means 31 % more. For errors, the difference of the shares. Null if it cannot be computed. */
export function changeBetween(metric: Metric, from: number, value: number): number | null {
  if (metric === 'errors') return value - from
  return from === 0 ? null : value / from - 1
}

/** Minimum size of a significant change of this metric. */
export function minNoise(metric: Metric): number {
  return metric === 'errors' ? ERROR_FLOOR : metric === 'rate' ? RATE_FLOOR : LATENCY_FLOOR
}

function floorOf(metric: Metric, lower: Measurements): number {
  if (lower.part.step === undefined || metric === 'errors') return minNoise(metric)
  return Math.min(Math.max(STEP_FLOOR.share, STEP_FLOOR.ms / (lower.value(metric) ?? 0)), MAX_NOISE)
}

function noiseOfSeconds(metric: Metric, base: Measurements, run: Measurements, comparisons: number): number | null {
  const [one, other, wider] = [base.seconds, run.seconds, widerFor(comparisons)]
  if (metric === 'errors' || metric === 'rate') {
    const noiseOf = metric === 'errors' ? errorNoise : run.model === 'open' ? rateNoise : throughputNoise
    const half = noiseOf(one, other)
    return half === null ? null : half * wider
  }
  // A few slow responses dominate the mean, and minimum and maximum are single responses. They are shown but not rated.
  const p = shareOf(metric)
  const half = p === null ? null : percentileNoise(one, other, p, wider)
  if (half === null) return null
  // Blocks underestimate slow drift now and then, and among many steps that would happen in most comparisons.
  const drift = run.part.step === undefined ? 0 : driftNoise(base.drift, run.drift, ALPHA / comparisons)
  return Math.max(Math.expm1(half), drift)
}

function exactNoise(metric: Metric, lower: Measurements, higher: Measurements, alpha: number): number | null {
  if (metric === 'errors') return shareNoise(lower.value(metric) ?? 0, lower.attempts, higher.attempts, alpha)
  const p = shareOf(metric)
  // A percentile without a response above it is just the maximum.
  if (p === null || !hasBeyond(1, metric, [lower, higher])) return null
  const noise = rankNoise(lower.ranks, higher.ranks, p, alpha)
  return noise === null ? null : Math.max(noise, driftNoise(lower.drift, higher.drift, alpha) + DRIFT_MARGIN)
}

/** Whether each run has at least `count` responses above a percentile. True for other figures. */
function hasBeyond(count: number, metric: Metric, runs: readonly Measurements[]): boolean {
  const p = shareOf(metric)
  return p === null || runs.every(({ responses }) => responses - responses * p >= count)
}

/** Adds the load generator's delay to the noise, because that delay alone may have made one of the runs slower. */
function withDelay(noise: number, from: number, value: number, [before, now]: readonly [number, number]): number {
  if (before === 0 && now === 0) return noise
  if (value >= from) return noise + now / from
  return Math.min((1 + noise) / Math.max(0, 1 - before / from) - 1, MAX_NOISE)
}

function verdictOf(metric: Metric, change: number, noise: number): Change {
  if (change <= noise && change >= -noiseBelow(unitOf(metric), noise)) return 'within-noise'
  return change > 0 === (metric === 'rate') ? 'better' : 'worse'
}
