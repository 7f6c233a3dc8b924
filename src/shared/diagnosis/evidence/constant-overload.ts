import { risingPart } from './load-curve.ts'
import type { Slowdown } from './slowdown.ts'
import { highest, mean, median, shareOf, split } from './statistics.ts'
import { slowMedian } from './symptoms.ts'
import { throughputOf, type Second, type Timeline } from './timeline.ts'
import { inProgress, slowestStep } from './waiting.ts'

const MIN_SECONDS = 8
const MIN_USERS = 4
/** Queues fill up in these first seconds. */
const SETTLING = 2

/**
 * The whole run as one slow period, which follows the step that took the most time. Response times alone rarely show
 * whether it was one, so it is a finding only if a rule finds a limit, or if a backlog grew.
 */
export function constantOverload({ seconds, unit }: Timeline): Slowdown | null {
  const loaded = risingPart(seconds)
  const peak = highest(loaded.map(({ load }) => load))
  const after = loaded.filter(({ load }) => load >= 0.8 * peak).slice(SETTLING)
  if (after.length < Math.max(MIN_SECONDS, loaded.length / 2) || isOwnLimit(after)) return null
  const symptom = slowMedian(slowestStep(after), unit)
  return { shape: 'constant', symptom, at: after[0]!, before: [], after }
}

/** Whether the generator was short of CPU, or requests spent most of their time waiting to be sent. */
function isOwnLimit(seconds: readonly Second[]): boolean {
  const [service, response] = [
    median(seconds.map(({ serviceP50 }) => serviceP50)),
    median(seconds.map(({ p50 }) => p50)),
  ]
  return shareOf(seconds, ({ saturated }) => saturated === true) >= 0.5 || service < response / 2
}

/** Whether requests seem to have waited: they took much longer than the fastest, or several users did nothing else. */
export function isSlow({ symptom, after }: Slowdown, { unit, fastestMs }: Timeline): boolean {
  const users = unit === 'users' ? mean(after.map(({ load }) => load)) : NaN
  if (users >= MIN_USERS && mean(after.map((second) => inProgress(second))) >= 0.7 * users) return true
  return median(after.map(symptom.valueOf)) > 3 * (fastestMs?.[symptom.step ?? ''] ?? NaN) + 20
}

/** Whether a constant rate was never handled, so that requests piled up from the start. */
export function hasBacklog({ seconds, unit }: Timeline): boolean {
  const [first] = seconds
  const isConstant = seconds.every(({ load }) => Math.abs(load - first!.load) <= 0.1 * load)
  if (unit === 'users' || seconds.length < MIN_SECONDS + SETTLING || !isConstant) return false
  const periods = split(seconds.slice(SETTLING), 4)
  const isBehind = (period: readonly Second[]): boolean => throughputOf(period) < 0.97 * first!.load
  const times = periods.map((period) => median(period.map(({ p95 }) => p95)))
  // Timeouts and the limit of requests in flight end the growth, but not the overload.
  const grows = times[1]! > 1.2 * times[0]! && times.at(-1)! > 1.5 * times[0]! + 100
  return grows && periods.every(isBehind)
}
