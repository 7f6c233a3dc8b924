import { roundedRate, significant } from '../../format.ts'
import type { LoadCurve } from '../../results/diagnosis.ts'
import { highest, mean, median, sum } from './statistics.ts'
import { errorShareOf, throughputOf, type Responses, type Second, type Timeline } from './timeline.ts'

const MAX_LEVELS = 40
const LONG_ITERATION_SECONDS = 2
/** The responses that a level is expected to have, and those from which it is no chance if it has none. */
const MIN_RESPONSES = 5
const SURE_RESPONSES = 20
/** A load is low if it is at most this share of the highest. */
const LOW_LOAD = 0.8
/** The seconds of low load that are needed for a comparison. */
export const MIN_BASELINE = 3

/** Leaves out ramp-downs, in which the target still works off the requests of the higher load. */
export function risingPart(seconds: readonly Second[]): Second[] {
  const rising: Second[] = []
  let [peak, lastAtPeak] = [0, 0]
  for (const second of seconds) {
    peak = Math.max(peak, second.load)
    if (second.load >= 0.99 * peak) lastAtPeak = rising.push(second)
    else if (second.load >= 0.9 * peak) rising.push(second)
    // Only now is it clear that the load has been falling since its peak, and did not just vary.
    else rising.length = lastAtPeak
  }
  return rising
}

export function atLowLoad(seconds: readonly Second[]): Second[] {
  const peak = highest(seconds.map(({ load }) => load))
  return seconds.filter(({ load }) => load <= LOW_LOAD * peak)
}

/**
 * One level for each load. If there are too many, neighbours are joined.
 * @param isRamp neighbours are also joined if their load lasted too briefly to be measured.
 * @param step limits the curve to the requests of this step.
 */
export function curveOf({ unit, shownPer, seconds: every }: Timeline, isRamp: boolean, step?: string): LoadCurve {
  // When all users hold their connections, the lack of requests is no fall of the throughput.
  const busy = every.filter(
    ({ holding, inFlight, steps }) => holding === undefined || inFlight > 0 || steps !== undefined,
  )
  const all = busy.length > 0 ? busy : every
  const countsRequests = step !== undefined || hasLongIterations(all)
  const counted = (second: Second): Second => (step === undefined ? withRequestCounts(second) : onlyStep(second, step))
  const seconds = countsRequests ? all.map(counted) : all
  const loads = new Set(seconds.map(({ load }) => load))
  const peak = highest([...loads])
  const byLoad = Map.groupBy(seconds, ({ load }) =>
    loads.size <= MAX_LEVELS ? load : Math.ceil(MAX_LEVELS * (load / peak)),
  )
  const groups = [...byLoad].sort(([a], [b]) => a - b).map(([, group]) => group)
  return {
    unit,
    ...(shownPer && { shownPer }),
    ...(countsRequests && { counts: 'requests' }),
    ...(step !== undefined && { step }),
    levels: (isRamp ? measurable(groups) : groups).map((group) => levelOf(group, shownPer)),
    knee: null,
  }
}

/** Such iterations end at another load than they began at, or only after the run. Their length follows from Little's law. */
function hasLongIterations(seconds: readonly Second[]): boolean {
  const low = atLowLoad(seconds)
  return (
    seconds.some(({ steps }) => steps !== undefined) &&
    sum(low.map(({ inFlight, holding = 0 }) => inFlight + holding)) > LONG_ITERATION_SECONDS * completedIn(low)
  )
}

function withRequestCounts(second: Second): Second {
  const steps = Object.values(second.steps ?? {})
  return { ...second, completed: completedIn(steps), failed: sum(steps.map(({ failed }) => failed)) }
}

function onlyStep({ times: _, ...second }: Second, step: string): Second {
  return { ...second, ...(second.steps?.[step] ?? { completed: 0, failed: 0, p50: null, p95: null }) }
}

function completedIn(parts: readonly Responses[]): number {
  return sum(parts.map(({ completed }) => completed))
}

/** Goes by the responses to be expected, so that a target that stops answering still shows a throughput of 0. */
function measurable(groups: readonly Second[][]): Second[][] {
  const loadOf = (seconds: readonly Second[]): number => sum(seconds.map(({ load }) => load))
  const perLoad = completedIn(groups.flat()) / loadOf(groups.flat())
  const isEnough = (group: readonly Second[]): boolean =>
    perLoad * loadOf(group) >= (completedIn(group) === 0 ? SURE_RESPONSES : MIN_RESPONSES)
  const joined: Second[][] = [[]]
  for (const group of groups) {
    joined.at(-1)!.push(...group)
    if (isEnough(joined.at(-1)!)) joined.push([])
  }
  return [...joined.slice(0, -2), joined.slice(-2).flat()]
}

function levelOf(seconds: readonly Second[], period: Timeline['shownPer']): LoadCurve['levels'][number] {
  const isSparse = seconds.every(({ times }) => times !== undefined)
  const pooled = isSparse ? seconds.flatMap(({ times }) => times!).sort((a, b) => a - b) : []
  const time = (name: 'p50' | 'p95', share: number): number | null => {
    if (pooled.length > 0) return significant(pooled[Math.ceil(share * pooled.length) - 1]!)
    const ms = median(seconds.map((second) => second[name]))
    return Number.isNaN(ms) ? null : ms
  }
  return {
    load: roundedRate(mean(seconds.map(({ load }) => load)), period),
    throughput: roundedRate(throughputOf(seconds)),
    p50: time('p50', 0.5),
    p95: time('p95', 0.95),
    errors: significant(errorShareOf(seconds)),
  }
}
