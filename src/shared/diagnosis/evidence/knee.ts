import { atLowLoad, MIN_BASELINE } from './load-curve.ts'
import { lastPart, MIN_OVERLOAD, type Slowdown } from './slowdown.ts'
import { highest, lowest, median, shareOf, split } from './statistics.ts'
import { completedIn, symptomsOf, type Symptom } from './symptoms.ts'
import { throughputOf, type Second, type Timeline } from './timeline.ts'

const MIN_RESPONSES = 30
const BACKLOG_MS = 3000
/** If the target has carried the highest load for so long, the load does not explain a later problem. */
const CARRIED_MS = 60_000

/** The earliest symptom that begins under a rising load, and lasts. The seconds must not include ramp-downs. */
export function findKnee(timeline: Timeline): Slowdown | null {
  const knees = symptomsOf(timeline).flatMap((symptom) => kneeOf(timeline.seconds, symptom) ?? [])
  const knee = earliest(knees, ({ at }) => at.atMs, 1000)
  if (knee === null || timeline.unit === 'users') return knee
  return { ...knee, at: { ...knee.at, load: rateOfKnee(knee, timeline.seconds) } }
}

/**
 * A backlog takes a moment to show, and a steep ramp is then already above the rate that the target can handle. Within
 * that moment, and after a jump of the rate, the throughput says where the knee is.
 */
function rateOfKnee({ at, after, symptom }: Slowdown, seconds: readonly Second[]): number {
  const earlier = seconds.find(({ atMs }) => atMs >= at.atMs - BACKLOG_MS)!.load
  const isJump = earlier < 0.75 * at.load
  const lastHealthy = seconds[seconds.indexOf(at) - 1]!
  const handled = Math.max(throughputOf([lastHealthy]), throughputOf(after.slice(0, MIN_OVERLOAD)))
  if (!isJump) return Math.min(at.load, Math.max(earlier, handled))
  const reached = throughputOf(after)
  return symptom.kind === 'p50' && reached > earlier ? Math.min(at.load, reached) : at.load
}

/** @param tolerance knees whose positions differ by at most this much count as simultaneous. */
export function earliest(
  knees: readonly Slowdown[],
  positionOf: (knee: Slowdown) => number,
  tolerance: number,
): Slowdown | null {
  // The tail rises first, but the median is what the means of the target can be compared with.
  const hasMedian = new Set(knees.filter(({ symptom }) => symptom.kind === 'p50').map(({ symptom }) => symptom.step))
  // A step that loses a few milliseconds does not explain why another loses seconds.
  const mostMs = highest(knees.map(addedMedianMs))
  const [first, ...others] = knees
    .filter((knee) => !(addedMedianMs(knee) < mostMs / 20))
    .filter(({ symptom }) => symptom.kind !== 'p95' || !hasMedian.has(symptom.step))
    .sort((a, b) => positionOf(a) - positionOf(b))
  if (first === undefined) return null
  const { step } = first.symptom
  const isFirst = others.every(
    (other) => other.symptom.step === step || positionOf(other) > positionOf(first) + tolerance,
  )
  return { ...first, isFirst }
}

function addedMedianMs({ symptom: { kind, valueOf }, before, after }: Slowdown): number {
  return kind === 'p50' ? median(lastPart(after).map(valueOf)) - median(before.map(valueOf)) : NaN
}

function kneeOf(all: readonly Second[], symptom: Symptom): Slowdown | null {
  const seconds = all.filter((second) => !Number.isNaN(symptom.valueOf(second)))
  const usual = usualValue(seconds, symptom)
  const isBad = (second: Second): boolean => symptom.valueOf(second) > symptom.limit(usual)
  const start = changePoint(seconds.map(isBad))
  const rest = seconds.slice(start)
  const end = lastPart(rest)
  if (rest.filter(isBad).length < MIN_OVERLOAD || shareOf(rest, isBad) < 0.7 || shareOf(end, isBad) < 0.7) return null

  let onset = start
  const isRaised = (second: Second): boolean => symptom.valueOf(second) > usual + (symptom.limit(usual) - usual) / 2
  while (onset > MIN_BASELINE && isRaised(seconds[onset - 1]!)) onset--
  const healthy = seconds.slice(0, onset)
  const coldSeconds = Math.max(
    0,
    healthy.findIndex((second) => !isBad(second)),
  )
  const before = healthy.slice(
    coldSeconds,
    coldSeconds + Math.max(MIN_BASELINE, Math.ceil(0.7 * (onset - coldSeconds))),
  )
  const at = seconds[onset]!
  if (before.length < MIN_BASELINE || !symptom.isClear(before, end) || wasCarried(seconds, at)) return null
  return {
    shape: 'knee',
    symptom,
    at,
    before,
    after: all.filter(({ atMs }) => atMs >= rest[0]!.atMs && atMs <= rest.at(-1)!.atMs),
  }
}

/** The value in the best period of low load, which need not be the first: a cold target is slow too. */
function usualValue(seconds: readonly Second[], { valueOf, step }: Symptom): number {
  const low = atLowLoad(seconds)
  const periods = split(low, Math.min(12, Math.floor(low.length / MIN_BASELINE)))
  // A few responses can be fast by chance, so such a period is judged together with the next.
  const enough = Math.min(MIN_RESPONSES, completedIn(low, step) / 3)
  const values = periods.map((_, i) => {
    const end = periods.findIndex((__, last) => completedIn(periods.slice(i, last + 1).flat(), step) >= enough)
    return median(periods.slice(i, end + 1).flatMap((period) => period.map(valueOf)))
  })
  return lowest(values)
}

/** The index that best divides good seconds from bad ones. Good ones weigh more, so an earlier stall is left out. */
function changePoint(isBad: readonly boolean[]): number {
  let [start, best, score] = [isBad.length, 0, 0]
  for (let i = isBad.length - 1; i >= 0; i--) {
    score += isBad[i] === true ? 1 : -2
    if (score > best) [start, best] = [i, score]
  }
  return start
}

function wasCarried(seconds: readonly Second[], at: Second): boolean {
  const peak = highest(seconds.map(({ load }) => load))
  return seconds.some(({ load, atMs }) => load >= 0.99 * peak && atMs < at.atMs - CARRIED_MS)
}
