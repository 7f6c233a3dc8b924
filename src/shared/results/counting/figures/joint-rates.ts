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
 * The mean from the start of the first period to the end of the last. Workloads that send until the same instant count
 * until the last of them has finished its iterations, so the rates of those that run side by side add up.
 */
function jointMean(means: readonly Mean[]): number {
  const measured = means.filter(({ fromMs, toMs }) => toMs > fromMs)
  const ends = new Map<number, number>()
  for (const { sentUntilMs, toMs } of measured) ends.set(sentUntilMs, Math.max(toMs, ends.get(sentUntilMs) ?? 0))
  const allMs = Math.max(...ends.values()) - Math.min(...measured.map(({ fromMs }) => fromMs))
  return measured.reduce((sum, one) => sum + one.rate * ((ends.get(one.sentUntilMs)! - one.fromMs) / allMs), 0)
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
