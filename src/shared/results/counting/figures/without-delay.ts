import { significant } from '../../../format.ts'
import { checksOf, limitsWait } from '../../../task/expressions/check.ts'
import { hasSteps, stepTasks } from '../../../task/steps/steps.ts'
import type { CountName } from '../../../task/thresholds/metric-table.ts'
import type {
  GoodRequests,
  MetricFigures,
  Stat,
  StepFigures,
  Threshold,
  ThresholdFigures,
} from '../../../task/thresholds/threshold.ts'
import { countsOfChecks } from '../totals/check-share.ts'
import { statMs } from '../totals/time-figures.ts'
import type { GeneratorDelay } from '../totals/generator-delay.ts'
import { Histogram } from '../../histogram.ts'
import { goodOfStep } from './goodput.ts'
import { ITERATION_DURATION } from './iterations.ts'
import { NO_STEP, figuresOfParts, type MeasuredPart } from '../totals/measured-parts.ts'
import type { ResponseTimes } from '../totals/response-times.ts'
import { timesWithStatus } from './status-results.ts'
import type { StepTotal } from '../totals/step-total.ts'
import type { TallyTotal } from '../totals/tally-total.ts'
import type { ValueHistogram } from '../../value-histogram.ts'
import { streamFigures, type StreamTotal } from '../totals/stream-total.ts'
import type { Workload } from '../../../task/workload.ts'
import type { MeasuredWindow } from '../totals/window-slices.ts'

/**
 * A check on a time or a speed. `place` is its index among the checks of the task. `ms` is its limit; null unless it
 * applies to the response time of a task without steps.
 */
export interface TimedCheck {
  place: number
  /** Index of its step; 0 in a task without steps. */
  step: number
  ms: number | null
}

export function timedChecks(spec: Workload): TimedCheck[] {
  return stepTasks(spec)
    .flatMap((task, step) => checksOf(task).map((check) => ({ check, step })))
    .flatMap(({ check, step }, place) =>
      limitsWait(check) ? [{ place, step, ms: check.subject === 'duration' && !hasSteps(spec) ? check.ms : null }] : [],
    )
}

/** Percentiles of the delays that are tried below. Each gives a valid bound, and the best one is used. */
const TRIED = [0, 10, 25, 50, 75, 90, 95, 99, 99.9, 100]

/**
 * The best results that the run could have had without the delay caused by the generators. We know how many responses
 * were delayed by how much, but not which ones. The bounds hold whichever they were: a response slower than t + d can
 * only have been faster than t if it was delayed by more than d.
 *
 * Thresholds on the schedule lag measure the delay itself, so their values are unchanged.
 *
 * @param parts the step or transaction for each element of `total.steps`.
 * @param maxRequests how many requests one iteration can send.
 */
export function withoutDelay(
  shown: ThresholdFigures,
  total: TallyTotal,
  delay: GeneratorDelay,
  timed: readonly TimedCheck[],
  parts: readonly MeasuredPart[] = [],
  maxRequests = 1,
): ThresholdFigures {
  const { counts, carriedOver, checks, times, steps } = total
  // No response is assumed to be faster than the fastest measured one, unless the generators were saturated most of the
  // time.
  const fastestMs = 2 * delay.saturated > counts.planned ? 0 : (statMs(times.service, 'min') ?? 0)
  const slow = timed.reduce(
    (sum, { place, ms }) =>
      sum + Math.min(checks[place]?.failed ?? 0, mayHaveBeenWithin(times.response, delay.delays, ms)),
    0,
  )
  const heldBack = delay.unsent + delay.saturated
  /** Adds the requests of the iterations that were held back. */
  const withHeldBack = (requests: number): number =>
    requests + heldBack * (counts.completed === 0 ? 1 : requests / counts.completed)
  const [iterations, { rateOfTarget }] = [shown.count('iterations'), shown]
  const corrected: Partial<Record<CountName, number>> = {
    iterations: iterations + heldBack,
    dropped: Math.max(0, counts.dropped - heldBack),
    stopped: Math.max(0, shown.count('stopped') - delay.failures),
    failures: Math.max(0, shown.count('failures') - delay.failures - slow),
    ...countsOfChecks(checks, slow),
  }
  return {
    responseMs: (stat) => lowestMs(times.response, stat, delay.delays, fastestMs),
    serviceMs: (stat) => lowestMs(times.service, stat, delay.delays, fastestMs),
    firstByteMs: (stat) => lowestMs(times.firstByte, stat, delay.delays, 0),
    ...streamWithoutDelay(total.stream, delay.delays),
    lagMs: (stat) => shown.lagMs(stat),
    errorRate: withFewerFailures(shown.errorRate, counts.failed + carriedOver.failed, delay.failures + slow),
    rateOfTarget: rateOfTarget === null || heldBack === 0 ? rateOfTarget : rateOfTarget + heldBack / counts.planned,
    count: (name) => corrected[name] ?? shown.count(name),
    succeeded: withHeldBack(Math.min(iterations, shown.succeeded + delay.failures + slow)),
    requests: withHeldBack(counts.requests),
    good: withMoreGood(shown.good, delay.failures + slow, withHeldBack),
    perSecond: (count, per) => shown.perSecond(count, per),
    ...statusesWithoutDelay(shown, times.response, delay.delays, fastestMs, withHeldBack),
    ofMetric(name) {
      const metric = shown.ofMetric(name)
      const durations = total.metrics.get(ITERATION_DURATION.name)?.values
      // Other metrics of a script stay unchanged, because it is unknown what they measure.
      if (metric === null || name !== ITERATION_DURATION.name || durations == null) return metric
      return iterationsWithoutDelay(metric, durations, delay.delays, maxRequests)
    },
    ...figuresOfParts(parts, (part, place) => {
      const within = part.transaction === true ? timed : timed.filter(({ step }) => step === place)
      const failed = within.reduce((sum, check) => sum + (checks[check.place]?.failed ?? 0), 0)
      const [result, ofStep] = [steps[place] ?? NO_STEP, shown.ofStep(part.name, part.transaction)]
      return {
        ...(ofStep?.perSecond && { perSecond: ofStep.perSecond.bind(ofStep) }),
        ...stepWithoutDelay(result, ofStep, part.maxRequests, failed, delay, withHeldBack),
        ...statusesWithoutDelay(ofStep, result.response, delay.delays, fastestMs, withHeldBack),
      }
    }),
  }
}

/**
 * The best result that a window could have had. It is unknown when the delays of the run occurred, so all may have been in it.
 * @param maxRequests how many requests one of its times can contain.
 */
export function windowWithoutDelay(
  threshold: Threshold,
  window: MeasuredWindow,
  { delays, failures }: GeneratorDelay,
  maxRequests: number,
): MeasuredWindow {
  const value =
    'stat' in threshold
      ? lowestMs(Histogram.decode(Uint8Array.fromBase64(window.times)), threshold.stat, delays, 0, maxRequests)
      : withFewerFailures(window.value, window.failed, failures)
  return { ...window, value: value! }
}

function withFewerFailures(errorRate: number | null, failed: number, fewer: number): number | null {
  return errorRate === null || failed === 0 ? errorRate : errorRate * Math.max(0, 1 - fewer / failed)
}

function withMoreGood(shown: GoodRequests, more: number, withHeldBack: (requests: number) => number): GoodRequests {
  const passed = Math.min(shown.judged, shown.passed + more)
  return { ...shown, passed, requests: withHeldBack(shown.requests + passed - shown.passed) }
}

/** Only times that begin with the request are corrected. A delay can make gaps and speeds better as well as worse. */
function streamWithoutDelay(total: StreamTotal | null | undefined, delays: Histogram): Pick<StepFigures, 'stream'> {
  const { stream } = streamFigures(total)
  if (stream === undefined) return {}
  const stat: typeof stream.stat = (name, which) =>
    name === 'firstChunk' || name === 'firstText'
      ? lowestMs(total!.valuesOf(name), which, delays, 0)
      : stream.stat(name, which)
  return { stream: { ...stream, stat } }
}

function iterationsWithoutDelay(
  shown: MetricFigures,
  iterations: ValueHistogram,
  delays: Histogram,
  maxRequests: number,
): MetricFigures {
  return {
    ...shown,
    stat: (stat) => {
      const ms = shown.stat(stat)
      return ms === null
        ? null
        : Math.min(ms, Math.max(0, minUs(inMicros(iterations), delays, stat, maxRequests) / 1000))
    },
  }
}

/**
 * The best results of a step or transaction.
 * @param maxRequests how many requests one execution can send; each of them can be delayed.
 * @param slow number of failed checks on the response time.
 */
function stepWithoutDelay(
  { requests, failed, response, service, stream }: StepTotal,
  shown: StepFigures | null,
  maxRequests: number,
  slow: number,
  { delays, failures }: GeneratorDelay,
  withHeldBack: (requests: number) => number,
): StepFigures {
  const fastestMs = statMs(service, 'min') ?? 0
  const mayHavePassed = failures + Math.min(slow, delays.count)
  return {
    responseMs: (stat) => lowestMs(response, stat, delays, fastestMs, maxRequests),
    serviceMs: (stat) => lowestMs(service, stat, delays, fastestMs, maxRequests),
    errorRate: withFewerFailures(shown?.errorRate ?? null, failed, mayHavePassed),
    requests: withHeldBack(requests),
    succeeded: withHeldBack((shown?.succeeded ?? requests - failed) + Math.min(failed, mayHavePassed)),
    good: withMoreGood(shown?.good ?? goodOfStep(NO_STEP), mayHavePassed, withHeldBack),
    ...streamWithoutDelay(stream, delays),
  }
}

/** The best results of the responses with a status. Requests that were held back would have had the same statuses. */
function statusesWithoutDelay(
  shown: StepFigures | null,
  times: ResponseTimes,
  delays: Histogram,
  fastestMs: number,
  withHeldBack: (requests: number) => number,
): Pick<StepFigures, 'ofStatus'> {
  if (shown?.ofStatus === undefined) return {}
  return {
    ofStatus(filter) {
      const { requests, share } = shown.ofStatus!(filter)
      return {
        responseMs: (stat) => lowestMs(timesWithStatus(filter, times), stat, delays, fastestMs),
        requests: withHeldBack(requests),
        share,
      }
    },
  }
}

/** The lowest value that a statistic may have without the delays, ms. It is assumed to be at least `fastestMs`. */
function lowestMs(shown: Histogram, stat: Stat, delays: Histogram, fastestMs: number, maxRequests = 1): number | null {
  const ms = statMs(shown, stat)
  return ms === null ? null : Math.min(ms, Math.max(fastestMs, minUs(shown, delays, stat, maxRequests) / 1000))
}

/** Measured times in µs. */
type Times = Pick<Histogram, 'count' | 'min' | 'mean' | 'max' | 'percentile'>

function inMicros(values: ValueHistogram): Times {
  const us = (ms: number | null): number | null => (ms === null ? null : ms * 1000)
  const { count, min, mean, max } = values
  return { count, min: us(min), mean: us(mean), max: us(max), percentile: (p) => us(values.percentile(p)) }
}

/**
 * A lower bound for a statistic without the delay, µs.
 * @param maxRequests how many delays one measured time can contain: one per request. If they add up to more than
 * `maxRequests * us`, at least one of them is longer than `us`.
 */
function minUs(shown: Times, delays: Histogram, stat: Stat, maxRequests = 1): number {
  if (delays.count === 0) return Infinity
  if (stat === 'mean') return shown.mean! - sumUpTo(delays, shown.max!) / shown.count
  if (stat === 'min') return shown.min! - maxRequests * delays.max!
  const percentile = stat === 'max' ? 100 : stat
  return triedDelays(delays).reduce((best, us) => {
    const p = percentile - (100 * delays.above(us)) / shown.count
    return p > 0 ? Math.max(best, shown.percentile(p)! - maxRequests * us) : best
  }, 0)
}

/** Sum of the delays, each capped at `maxUs`, because no delay is longer than the slowest response. */
function sumUpTo(delays: Histogram, maxUs: number): number {
  let sum = 0
  delays.forEach((us, count) => (sum += Math.min(us, maxUs) * count))
  return sum
}

/** How many responses that exceeded a limit may have met it without the delay. */
function mayHaveBeenWithin(response: Histogram, delays: Histogram, ms: number | null): number {
  if (ms === null || delays.count === 0) return delays.count
  return Math.min(
    ...triedDelays(delays).map((us) => response.above(ms * 1000) - response.above(ms * 1000 + us) + delays.above(us)),
  )
}

function triedDelays(delays: Histogram): number[] {
  return [0, ...TRIED.map((p) => delays.percentile(p)!)]
}

/** Percentiles for which the possible delay is reported. */
const DELAY_PERCENTILES = ['p50', 'p90', 'p95', 'p99'] as const
/** How much of each percentile may be delay caused by the generators, ms; 0 if it was not noticeable. */
export type PercentileDelays = Record<(typeof DELAY_PERCENTILES)[number], number>

/**
 * Percentiles of the delay over all responses, where undelayed responses count as 0. Each is capped at the same
 * percentile of the response time.
 */
export function delayOfPercentiles(response: Histogram, delays: Histogram): PercentileDelays {
  const at = (percentile: number): number => {
    const part = delays.count === 0 ? 0 : 100 - ((100 - percentile) * response.count) / delays.count
    return part <= 0 ? 0 : significant(Math.min(delays.percentile(part)!, response.percentile(percentile) ?? 0) / 1000)
  }
  return { p50: at(50), p90: at(90), p95: at(95), p99: at(99) }
}

/** The first percentile of which more than a tenth may be delay caused by the generators. */
export function firstDelayedPercentile(
  shown: Readonly<Record<keyof PercentileDelays, number | null>>,
  delay: PercentileDelays,
  minDelayMs = 0,
): keyof PercentileDelays | null {
  return (
    DELAY_PERCENTILES.find((name) => delay[name] >= minDelayMs && delay[name] > 0.1 * (shown[name] ?? Infinity)) ?? null
  )
}
