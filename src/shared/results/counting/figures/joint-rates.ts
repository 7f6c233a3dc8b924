import { sum } from '../../../sum.ts'
import {
  achievedRate,
  begunRate,
  dueRate,
  isRateUnknown,
  sendingEndMs,
  sendingMsOf,
  targetRate,
  type RateBasis,
} from '../../../task/load/run-rates.ts'
import type { StepTotal } from '../totals/step-total.ts'
import { isShortOfTarget } from './iterations.ts'
import type { Measurement } from './measurement.ts'

/** During a run, this many iterations can be in progress by chance, without the target falling behind. */
const FEW_ITERATIONS = 5

/** The unrounded rates of one workload or of several together, in iterations per second. */
export interface JointRates {
  /** Null unless every workload has a target rate. */
  target: number | null
  achieved: number
  /** As `achieved`, but without the time in which virtual users finish their last iterations. */
  begun: number
  /** The achieved rate of the workloads with a target rate, divided by the rate at which their iterations were due. */
  ofTarget: number | null
}

/** A rate, and the period of the run for which it is the mean, ms. */
interface Mean {
  rate: number
  fromMs: number
  toMs: number
  /** When the workload stopped to begin iterations. */
  sentUntilMs: number
}

type Means = Record<'target' | 'achieved' | 'begun' | 'due', Mean> & { isComparable: boolean }

export function jointRates(bases: readonly RateBasis[]): JointRates {
  const all = bases.map(meansOf)
  const joint = (name: Exclude<keyof Means, 'isComparable'>, of = all): number => jointMean(of.map((one) => one[name]))
  const comparable = all.filter(({ isComparable }) => isComparable)
  const due = joint('due', comparable)
  return {
    target: bases.every(({ load }) => load.model === 'open') ? joint('target') : null,
    achieved: joint('achieved'),
    begun: joint('begun'),
    ofTarget: due === 0 ? null : joint('achieved', comparable) / due,
  }
}

/**
 * The mean from the start of the first period to the end of the last. If all workloads send side by side, their rates
 * add up, although some take longer to finish their last iterations.
 */
function jointMean(means: readonly Mean[]): number {
  const measured = means.filter(({ fromMs, toMs }) => toMs > fromMs)
  const [first] = measured
  if (measured.every(({ fromMs, sentUntilMs }) => fromMs === first!.fromMs && sentUntilMs === first!.sentUntilMs))
    return sum(measured.map(({ rate }) => rate))
  const allMs = Math.max(...measured.map(({ toMs }) => toMs)) - Math.min(...measured.map(({ fromMs }) => fromMs))
  return sum(measured.map(({ rate, fromMs, toMs }) => (rate * (toMs - fromMs)) / allMs))
}

/** What all requests of workloads with steps are divided by to get their rate, in seconds. Null if that is 0. */
export function requestSeconds(measurements: readonly Measurement[]): number | null {
  const rate = jointMean(measurements.map(meanOfRequests))
  return rate > 0 ? sum(measurements.map(({ sums }) => sums.total.counts.requests)) / rate : null
}

function meanOfRequests({ basis, sums: { total, parts } }: Measurement): Mean {
  const { achieved } = meansOf(basis)
  const steps = total.steps.filter((_, place) => parts[place]?.transaction !== true)
  const all = (name: keyof Executions): number => sum(steps.map((step) => step[name]))
  const seconds = stepSeconds(basis, { requests: all('requests'), ofWarmup: all('ofWarmup') })
  const toMs = seconds === null ? basis.atMs : achieved.toMs
  return { ...achieved, toMs, rate: total.counts.requests / (seconds ?? (toMs - achieved.fromMs) / 1000) }
}

type Executions = Pick<StepTotal, 'requests' | 'ofWarmup'>

/**
 * What the counts of a step are divided by under a target rate, in seconds; null for the whole duration. As for the
 * achieved rate, it is the time of sending plus that of a backlog, and iterations of the warm-up do not count.
 */
export function stepSeconds(basis: RateBasis, { requests, ofWarmup }: Executions): number | null {
  const { load, atMs, answered } = basis
  if (load.model === 'closed' || load.isSteady || sendingMsOf(basis) <= 0) return null
  const withBacklogMs = answered > 0 ? (answered * 1000) / meansOf(basis).achieved.rate : 0
  const seconds = Math.min(atMs - load.warmupMs, Math.max(sendingMsOf(basis), withBacklogMs)) / 1000
  return ofWarmup === 0 ? seconds : (seconds * requests) / (requests - ofWarmup)
}

/** A basis stays the same while its workload does not change. */
const known = new WeakMap<RateBasis, Means>()

function meansOf(basis: RateBasis): Means {
  if (known.has(basis)) return known.get(basis)!
  const { load, stopAtMs, atMs, carriedOver = 0 } = basis
  const sentUntilMs = Math.min(atMs, sendingEndMs(load, stopAtMs))
  const mean = (rate: number, toMs = sentUntilMs): Mean => ({ rate, fromMs: load.warmupMs, toMs, sentUntilMs })
  const begun = begunRate(basis)
  const isUntilEnd = load.model === 'closed' && (begun === undefined || carriedOver === 0)
  const achieved = mean(achievedRate(basis), isUntilEnd ? atMs : sentUntilMs)
  const means = {
    target: mean(targetRate(basis) ?? 0),
    due: mean(dueRate(basis) ?? 0),
    achieved,
    begun: begun === undefined ? achieved : mean(begun),
    isComparable: load.model === 'open' && !isRateUnknown(basis),
  }
  known.set(basis, means)
  return means
}

/**
 * Whether the target completed nearly all iterations as fast as they came due. If arrivals are random or very few,
 * fewer iterations can be due than the target rate suggests.
 */
export function hasKeptUp({ basis, sums }: Measurement): boolean {
  const sendingMs = sendingMsOf(basis)
  if (basis.load.model === 'closed' || sendingMs <= 0) return true
  if (isRateUnknown(basis) && sums.total.times.response.count > 0) return true
  const { target, due, achieved } = meansOf(basis)
  const expected = Math.min(target.rate, due.rate)
  const isNegligible = !basis.ended && ((expected - achieved.rate) * sendingMs) / 1000 <= FEW_ITERATIONS
  return isNegligible || !isShortOfTarget({ targetRate: expected, achievedRate: achieved.rate })
}
