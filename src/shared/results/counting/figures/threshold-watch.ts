import { sum } from '../../../sum.ts'
import { succeededOf } from '../../rare-counts.ts'
import { countsOfChecks } from '../totals/check-share.ts'
import { roundedFigure, statMs } from '../totals/time-figures.ts'
import type { RunEvent, ThresholdResult } from '../../summary.ts'
import type { TallyTotal } from '../totals/tally-total.ts'
import {
  failsOnlyAtEnd,
  holdsUnmeasured,
  formatPlainThreshold,
  formatThreshold,
  judge,
  type GoodRequests,
  type StepFigures,
  type Threshold,
  type MetricFigures,
  type ThresholdFigures,
} from '../../../task/thresholds/threshold.ts'
import { FAILED_REQUESTS } from '../../../task/thresholds/k6-metrics.ts'
import type { CountName } from '../../../task/thresholds/metric-table.ts'
import { parseThreshold } from '../../../task/thresholds/threshold-parser.ts'
import { goodOfStep, goodOfWorkload } from './goodput.ts'
import { ITERATION_DURATION } from './iterations.ts'
import { metricFigures } from '../totals/metric-results.ts'
import { NO_STEP, figuresOfParts, type MeasuredPart } from '../totals/measured-parts.ts'
import type { StepTotal } from '../totals/step-total.ts'
import { statusFigures } from './status-results.ts'
import { streamFigures } from '../totals/stream-total.ts'
import { SlowParts } from './slow-parts.ts'
import { failedShare, sumOfRequests, withHeld, type RequestCounts } from '../../failed-requests.ts'
import { errorRateOf } from './recent-totals.ts'
import { hasSeparateHttp } from '../../../task/thresholds/http-metrics.ts'
import type { NamedWorkload } from '../../../task/workload.ts'

interface WatchOptions {
  isScript?: boolean
  failingSinceMs?: readonly (number | null)[]
  workloads?: readonly NamedWorkload[]
}

interface Watched {
  threshold: Threshold
  expression: string
  failingSinceMs: number | null
}

/**
 * Evaluates the thresholds of a run after each closed second, on the whole run so far, and remembers since when each
 * one has been failing.
 */
export class ThresholdWatch {
  readonly #watched: Watched[]
  readonly #isScript: boolean
  readonly #slowParts: SlowParts

  /** @param expressions from a validated task. Throws for an invalid one. */
  constructor(expressions: readonly string[], { isScript = false, failingSinceMs = [], workloads }: WatchOptions = {}) {
    this.#isScript = isScript
    this.#slowParts = new SlowParts(expressions, workloads)
    this.#watched = expressions.map((text, i) => watched(text, failingSinceMs[i] ?? null))
  }

  /**
   * Returns an event for each threshold that started to fail or recovered. A threshold without a value keeps its state,
   * and one that can fail only at the end causes no events.
   */
  judge(figures: ThresholdFigures, atMs: number): RunEvent[] {
    const events: RunEvent[] = []
    for (const watched of this.#watched) {
      const { value, unit, ok } = judge(watched.threshold, figures)
      if (value === null || failsOnlyAtEnd(watched.threshold) || ok === (watched.failingSinceMs === null)) continue
      watched.failingSinceMs = ok ? null : atMs
      events.push({
        atMs,
        kind: ok ? 'threshold-recovered' : 'threshold-crossed',
        detail: { expression: watched.expression, value: roundedFigure(value, unit), unit },
      })
    }
    return events
  }

  /**
   * Returns the result of each threshold. While the run is going on, a threshold does not fail just because it has no
   * value yet, or has not reached its minimum yet.
   * @param without the same figures, with the delay that the generators caused taken out.
   */
  results(figures: ThresholdFigures, without: ThresholdFigures, ended: boolean): ThresholdResult[] {
    return this.#watched.map(({ threshold, expression, failingSinceMs }) => {
      const { value, unit, ok, worst, window } = judge(threshold, figures)
      const other = judge(threshold, threshold.metric === 'monitor' ? figures : without)
      const isPending = !ok && !ended && failsOnlyAtEnd(threshold)
      const holds =
        ok || isPending || (value === null && (!ended || (this.#isScript && holdsUnmeasured(threshold, figures))))
      return {
        expression: withUnit(threshold, expression, unit),
        value: roundedFigure(value, unit),
        unit,
        ok: holds,
        failingSinceMs: holds ? null : failingSinceMs,
        ...failedRequestsBeside(threshold, figures),
        ...(threshold.step === FAILED_REQUESTS && figures.hasUnsentSteps && { includes: 'unsent' as const }),
        ...(worst && { worst }),
        ...(window && { window }),
        ...(ok && this.#slowParts.of(threshold, figures, without)),
        ...(isPending ? { pending: true as const } : {}),
        ...(other.ok === ok || isPending ? {} : { withoutDelay: roundedFigure(other.value, unit) }),
      }
    })
  }

  /** Whether at least one threshold is currently failing. */
  get isFailing(): boolean {
    return this.#watched.some(({ failingSinceMs }) => failingSinceMs !== null)
  }

  save(): (number | null)[] {
    return this.#watched.map(({ failingSinceMs }) => failingSinceMs)
  }
}

/** The threshold as it is shown. If its metric is not a time, the limit has no unit: `basket_size: p(95)<300`. */
export function withUnit(threshold: Threshold, expression: string, unit: ThresholdResult['unit']): string {
  return 'stat' in threshold && unit === '' ? formatPlainThreshold(threshold) : expression
}

/** `errors` counts iterations. Readers often expect requests, so both are shown. */
function failedRequestsBeside(
  { metric, step, everyMs }: Threshold,
  figures: ThresholdFigures,
): Pick<ThresholdResult, 'failedRequests'> {
  const measured =
    metric !== 'errors' || everyMs !== undefined ? null : step === undefined ? figures : figures.ofStep(step)
  if (measured?.requestErrorRate == null || (measured.errorRate ?? 0) === 0) return {}
  return { failedRequests: roundedFigure(measured.requestErrorRate * 100, '%')! }
}

function watched(text: string, failingSinceMs: number | null): Watched {
  const parsed = parseThreshold(text)
  if (!parsed.ok) throw new Error(`threshold of a parsed task: ${parsed.problem.message}`)
  return { threshold: parsed.threshold, expression: formatThreshold(parsed.threshold), failingSinceMs }
}

/** What the values of a run need besides its tally. */
interface RunBasis {
  /** Null without a target rate. */
  ofTarget: number | null
  /** Iterations per second. */
  achieved: number
  /** The duration of the run. */
  seconds?: number
  /** What requests of steps are divided by. */
  requestSeconds?: number
  hasSteps?: boolean
  isScript?: boolean
  /** Iterations that have not ended yet. */
  inProgress?: number
  /** Answered iterations per second in which users began them. */
  begun?: number | undefined
  /** Of all scenarios. */
  good?: GoodRequests
}

/**
 * The unrounded values that thresholds are compared with.
 * @param parts the step or transaction for each element of `steps`.
 * @param secondsOf see `stepSeconds`.
 */
export function figuresOf(
  total: TallyTotal,
  rates: RunBasis,
  parts: readonly MeasuredPart[] = [],
  secondsOf: (step: StepTotal) => number | null = () => null,
): ThresholdFigures {
  const { counts, rare, carriedOver, times, steps, metrics, statuses, unanswered, stream } = total
  const { achieved, seconds = 0, requestSeconds = seconds, hasSteps = false, isScript = false, inProgress = 0 } = rates
  const [completed, failed] = [counts.completed + carriedOver.completed, counts.failed + carriedOver.failed]
  const endedRequests = endedRequestsIn(total, parts)
  const empty = rare.emptyIterations ?? 0
  const figures: ThresholdFigures = {
    responseMs: (stat) => statMs(times.response, stat),
    serviceMs: (stat) => statMs(times.service, stat),
    firstByteMs: (stat) => statMs(times.firstByte, stat),
    lagMs: (stat) => statMs(times.lag, stat),
    errorRate: errorRateOf({ completed: completed - empty, failed }, inProgress).errorRate,
    requestErrorRate: hasSteps ? failedShare(endedRequests) : null,
    hasUnsentSteps: steps.some(({ unsent }) => unsent > 0),
    rateOfTarget: rates.ofTarget,
    count: countReader(total, inProgress),
    succeeded: succeededOf(completed, failed, rare),
    requests: counts.requests,
    good: rates.good ?? goodOfWorkload(total, parts, isScript),
    ...streamFigures(stream),
    perSecond(count, per) {
      // Steps have responses long before the first iteration ends.
      if (hasSteps && per === 'responses') return requestSeconds > 0 ? count / requestSeconds : null
      // Users who hold a connection may complete no iteration before the end.
      if (completed === 0) return per === 'run' && stream?.held && seconds > 0 ? count / seconds : null
      const answered = Math.max(1, completed - unanswered - carriedOver.unanswered)
      // The time in which the last visits finish must not make a load of 600/h miss a goal of 600/h.
      if (per === 'succeeded') return ((rates.begun ?? achieved) * count) / answered
      // As in k6, the rates of a script include failures and refer to the whole run.
      if (isScript || per === 'run') return seconds > 0 ? count / seconds : null
      if (hasSteps && per === 'requests') return requestSeconds > 0 ? count / requestSeconds : null
      // A request that could not connect has ended, but was never sent.
      const ended = per === 'requests' ? Math.max(1, Math.min(completed, counts.requests)) : completed
      return (achieved * count) / (per === 'responses' ? answered : ended)
    },
    ofStatus(filter) {
      const ended = parts.length === 0 ? counts.completed : requestsIn(steps, parts).requests
      return statusFigures(filter, times.response, ended, statuses)
    },
    ...figuresOfParts(parts, (part, place) => {
      const step = steps[place] ?? NO_STEP
      return { ...stepFigures(step, part, inProgress), ...(completed > 0 && ratesOver(secondsOf(step), seconds)) }
    }),
    ofMetric(name) {
      if (name === FAILED_REQUESTS && !hasSeparateHttp(metrics.all()))
        return failedRequests(hasSteps || parts.length > 0 ? endedRequests : { requests: completed, failed }, steps)
      const metric = metrics.get(name)
      if (metric !== null) return metricFigures(metric, seconds)
      // If every iteration is a single request, its duration is the response time.
      const isRequest = name === ITERATION_DURATION.name && parts.length === 0 && times.response.count > 0
      return isRequest ? { unit: 'ms', stat: (stat) => statMs(times.response, stat), figure: () => null } : null
    },
  }
  return figures
}

function ratesOver(seconds: number | null, ofRun: number): Pick<StepFigures, 'perSecond'> {
  return seconds === null ? {} : { perSecond: (count, per) => count / (per === 'run' ? ofRun : seconds) }
}

/** Reads the counts of a tally by name, and those that follow from them. */
function countReader(
  { counts, rare, carriedOver, checks, failures }: TallyTotal,
  inProgress: number,
): (name: CountName) => number {
  const withRequests = counts.completed - (rare.emptyIterations ?? 0)
  const all = {
    ...counts,
    ...rare,
    failures,
    iterations: counts.completed + carriedOver.completed,
    stopped: counts.failed - (rare.failedAtEnd ?? 0),
    // As for the error rate, a share of these is unknown until one iteration is completed.
    begun: withRequests === 0 ? 0 : withRequests + Math.max(0, inProgress),
    ...countsOfChecks(checks),
  }
  return (name) => all[name] ?? 0
}

export function endedRequestsIn({ steps, stream }: TallyTotal, parts: readonly MeasuredPart[]): RequestCounts {
  return withHeld(requestsIn(steps, parts), stream)
}

function requestsIn(steps: readonly StepTotal[], parts: readonly MeasuredPart[]): RequestCounts {
  return sumOfRequests(steps.filter((_, place) => parts[place]?.transaction !== true))
}

/** Steps that failed before their request count too, or a task that cannot send would pass. */
function failedRequests(ended: RequestCounts, steps: readonly StepTotal[]): MetricFigures | null {
  const unsent = sum(steps.map((step) => step.unsent))
  const [all, failed] = [ended.requests + unsent, ended.failed + unsent]
  if (all === 0) return null
  return { unit: '', stat: () => null, figure: (name) => (name === 'rate' ? failed / all : null) }
}

function stepFigures(
  step: StepTotal,
  { transaction, includesPauses, maxRequests }: MeasuredPart,
  inProgress: number,
): StepFigures {
  const { requests, failed, response, service, stream } = step
  const good = goodOfStep(step)
  const ended = good.judged
  // Any iteration in progress may be inside a transaction of several requests, which ends early if it fails.
  const begun = ended + (maxRequests > 1 ? inProgress : 0)
  return {
    responseMs: (stat) => statMs(response, stat),
    serviceMs: (stat) => statMs(service, stat),
    errorRate: ended === 0 ? null : failed / begun,
    requests,
    succeeded: ended - failed,
    good,
    ...(includesPauses && { includesPauses }),
    ...streamFigures(stream),
    ...(transaction ? {} : { ofStatus: (filter: string) => statusFigures(filter, response, requests) }),
  }
}
