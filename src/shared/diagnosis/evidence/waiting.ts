import { median, sum } from './statistics.ts'
import { hasSteps, stepResponsesOfSecond, responsesByStep, type Responses, type Second } from './timeline.ts'

/**
 * How many of our requests were waiting in each second, beyond those that would be in progress anyway. Targets count them
 * in one of two ways, so there are two figures. Over a slow period, both have the same mean (Little's law).
 */
export interface Waiting {
  /** At a time within the second, as a gauge shows them. NaN if not known. */
  atOnce: number[]
  /** The seconds of waiting of the requests that ended in this second, as the sum of a histogram shows them. */
  ended: number[]
}

/** By step, ms. */
export type UsualTimes = ReadonlyMap<string, number>

/** The response times of a second are represented by this many. */
const SAMPLES = 10

/** @param pick takes the usual time from the seconds of a step. Default: the median of their means. */
export function usualTimes(
  seconds: readonly Second[],
  pick = (all: Responses[]): number => median(all.map(meanOf)),
): UsualTimes {
  return new Map([...responsesByStep(seconds)].map(([step, all]) => [step, pick(all)]))
}

/** The step that took the most time in these seconds, beyond `usual` if given. Undefined for a task with one request. */
export function slowestStep(seconds: readonly Second[], usual?: UsualTimes): string | undefined {
  const byStep = responsesByStep(seconds)
  const lostBy = (step: string): number =>
    sum((byStep.get(step) ?? []).map((one) => one.completed * (meanOf(one) - (usual?.get(step) ?? 0))))
  const steps = [...(usual ?? byStep).keys()].filter((step) => step !== '')
  return steps.map((step) => ({ step, lost: lostBy(step) })).sort((a, b) => b.lost - a.lost)[0]?.step
}

/** NaN without responses. */
export function meanOf(responses: Responses): number {
  return responses.mean ?? sum(spreadOf(responses)) / (responses.p50 === null ? NaN : SAMPLES)
}

/** The mean number of requests in progress. With `usual`, the number that there would be at those times. */
export function inProgress(second: Second, usual?: UsualTimes): number {
  return sum(
    stepResponsesOfSecond(second).map(([step, one]) => (one.completed * (usual?.get(step) ?? meanOf(one))) / 1000),
  )
}

export function waitingIn(seconds: readonly Second[], usual: UsualTimes): Waiting {
  const waits = seconds.map((second) =>
    stepResponsesOfSecond(second).flatMap(([step, one]) => waitsOf(one, usual.get(step))),
  )
  const ended = waits.map((ofSecond) => sum(ofSecond.map(({ count, ms }) => (count * ms) / 1000)))
  if (!hasSteps(seconds))
    return { ended, atOnce: seconds.map((second) => Math.max(0, second.inFlight - inProgress(second, usual))) }
  return { ended, atOnce: isComplete(seconds) ? spreadBack(seconds, waits) : ended }
}

/** Whether these are nearly all seconds of one run, and not a sample or the levels of a search. */
export function isComplete(seconds: readonly Second[]): boolean {
  const spanMs = (seconds.at(-1)?.atMs ?? 0) - (seconds[0]?.atMs ?? 0)
  return seconds.length >= (0.8 * spanMs) / 1000 && seconds.every(({ atMs }, i) => atMs > (seconds[i - 1]?.atMs ?? 0))
}

interface Wait {
  count: number
  ms: number
}

/** Evenly spaced percentiles, on straight lines through the known ones. */
function spreadOf({ p50, p95 }: Responses): number[] {
  if (p50 === null) return []
  const slope = ((p95 ?? p50) - p50) / 0.45
  return Array.from({ length: SAMPLES }, (_, i) => {
    const above = (i + 0.5) / SAMPLES - 0.5
    return p50 + above * (above > 0 ? slope : Math.min(slope, 2 * p50))
  })
}

function waitsOf(responses: Responses, usualMs = NaN): Wait[] {
  const addedMs = meanOf(responses) - usualMs
  if (!(addedMs > 0)) return []
  const slow = spreadOf(responses)
    .map((ms) => ms - usualMs)
    .filter((ms) => ms > 0)
  // The percentiles say how long requests waited, and the mean how many did.
  const count = Math.min((responses.completed * addedMs) / sum(slow), (2 * responses.completed) / SAMPLES)
  return slow.map((ms) => ({ count, ms }))
}

/**
 * With steps, the number in flight includes users who pause. So each wait is added to the seconds before its end. That
 * misses the requests that never ended, so the last seconds are unknown.
 */
function spreadBack(seconds: readonly Second[], waits: readonly Wait[][]): number[] {
  const [partial, begun] = [seconds.map(() => 0), seconds.map(() => 0)]
  for (const [end, ofSecond] of waits.entries())
    for (const { count, ms } of ofSecond) {
      const earlier = Math.min(end, Math.max(0, ms / 1000 - 0.5))
      const first = end - Math.floor(earlier)
      partial[end]! += count * Math.min(0.5, ms / 1000)
      if (first > 0) partial[first - 1]! += count * (earlier % 1)
      begun[first]! += count
      begun[end]! -= count
    }
  const lastAnswered = seconds.findLastIndex(({ p50 }) => p50 !== null)
  const unknownFrom = seconds.length - Math.floor(Math.max(0, ...waits.at(-1)!.map(({ ms }) => ms)) / 2000)
  let [whole, unanswered] = [0, 0]
  return seconds.map((second, i) => {
    whole += begun[i]!
    // In a stall that lasts to the end, all requests that were sent are still waiting.
    if (i > lastAnswered) return (unanswered += second.unanswered ?? 0)
    return i >= unknownFrom ? NaN : whole + partial[i]!
  })
}
