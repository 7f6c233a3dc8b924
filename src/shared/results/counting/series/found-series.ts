import type { OtherReading, SeriesInfo } from '../../monitoring.ts'
import type { Point } from '../../summary.ts'
import { meanTimeIn, timedIn, unansweredIn } from './second-times.ts'
import { failureRank, isOwnRequestTime, meaningOf, MEANINGS, MOST_USUAL, labelledSeriesName } from './series-names.ts'

/**
 * A target has thousands of series, and a run stores a few. So each second, those are chosen that have just risen by about
 * as many requests as are waiting or failing. The choice is generous: the diagnosis decides at the end, from whole curves.
 * For each series only its usual level is remembered.
 */

/** Limit for a run. Fewer are stored while few requests wait, so that early noise leaves room for a real overload. */
export const MAX_FOUND = 40
const FOUND = { atFirst: 10, perDoubling: 6 }
/** How many series of a monitor are chosen in a second. */
const BEST = 4
const MIN_WAITING = 2
/** The rise of a series, as a multiple of the requests. */
const RISE = { least: 0.35, most: 12 }
/** The weight of a healthy second in the usual level of a series. */
const WEIGHT = 0.15
/** The usual response time is the lowest mean of this many responses, or of as many seconds with some. */
const USUAL_OVER = { responses: 30, seconds: 5 }

interface Candidate {
  info: SeriesInfo
  /** The lower, the more its name suggests that it is the place. */
  rank: number
  isRequestTime: boolean
  /** Its level in healthy seconds, and its mean distance from that. */
  usual: number
  noise: number
  healthySeconds: number
  isStored: boolean
}

/** The numbers of requests in a second, as the load generator saw them. */
interface Requests {
  inProgress: number
  waiting: number
  failed: number
}

interface Fitting {
  candidate: Candidate
  value: number
}

export class FoundSeries {
  readonly #candidates = new Map<string, Candidate[]>()
  readonly #isStored: (info: SeriesInfo) => boolean
  #stored: number
  #usualMs = Infinity
  #recent = { responses: 0, seconds: 0, ms: 0 }
  #unanswered = 0

  /** @param stored the series of the run so far, of which an earlier master may have found some. */
  constructor(stored: readonly SeriesInfo[], isStored: (info: SeriesInfo) => boolean) {
    this.#stored = stored.filter(({ usual }) => usual !== undefined).length
    this.#isStored = isStored
  }

  /** Takes the series that a reading names for the first time. */
  name(monitor: string, { added, values }: OtherReading): void {
    const earlier = this.#candidates.get(monitor)
    if (added.length === 0 && earlier !== undefined) return
    const first = values.length - added.length
    // A series is named with its first value other than 0.
    const named = added.map((series, i) => candidateOf({ monitor, ...series }, earlier ? 0 : values[first + i]!))
    for (const candidate of named) candidate.isStored = this.#isStored(candidate.info)
    this.#candidates.set(monitor, [...(earlier ?? []).slice(0, first), ...named])
  }

  /**
   * Returns the values to store for a second, of the series that were chosen in it or before.
   * @param readings the values of that second, by monitor.
   */
  closeSecond(point: Point, readings: ReadonlyMap<string, Float32Array>): [info: SeriesInfo, value: number][] {
    const requests = this.#requestsIn(point)
    const all = [...readings].map(([monitor, values]) => ({ values, candidates: this.#candidates.get(monitor) ?? [] }))
    const most = FOUND.atFirst + FOUND.perDoubling * Math.log2(Math.max(1, requests.waiting, requests.failed))
    const best = all.map(({ candidates, values }) => bestOf(candidates, values, requests))
    // Monitors take turns.
    for (let turn = 0; turn < BEST; turn++)
      for (const candidate of best.flatMap((ofMonitor) => ofMonitor[turn] ?? []))
        if (!candidate.isStored && this.#stored < Math.min(MAX_FOUND, most)) this.#store(candidate)
    // Until there is a usual time, no second is known to be healthy.
    const isHealthy = this.#usualMs < Infinity && Math.max(requests.waiting, requests.failed) < MIN_WAITING
    const stored: [SeriesInfo, number][] = []
    for (const { candidates, values } of all)
      for (let i = 0; i < values.length && i < candidates.length; i++) {
        const [candidate, value] = [candidates[i]!, values[i]!]
        if (Number.isNaN(value)) continue
        if (candidate.isStored) stored.push([candidate.info, value])
        learn(candidate, value, isHealthy)
      }
    return stored
  }

  #store(candidate: Candidate): void {
    candidate.info.usual = Number(candidate.usual.toPrecision(3))
    candidate.isStored = true
    this.#stored++
  }

  #requestsIn(point: Point): Requests {
    const [responses, ms] = [timedIn(point), meanTimeIn(point) || 0]
    const recent = this.#recent
    // Failures can be very fast.
    if (responses > 0 && point.failed <= responses / 10) {
      this.#recent = {
        responses: recent.responses + responses,
        seconds: recent.seconds + 1,
        ms: recent.ms + responses * ms,
      }
      if (this.#recent.responses >= USUAL_OVER.responses || this.#recent.seconds >= USUAL_OVER.seconds) {
        this.#usualMs = Math.min(this.#usualMs, this.#recent.ms / this.#recent.responses)
        this.#recent = { responses: 0, seconds: 0, ms: 0 }
      }
    }
    const unanswered = unansweredIn(point)
    this.#unanswered = unanswered > 0 || responses === 0 ? this.#unanswered + unanswered : 0
    const working = (responses * Math.min(ms, this.#usualMs)) / 1000
    const ended = (responses * ms) / 1000
    // Without steps, nobody pauses, so all iterations in flight are requests.
    const inProgress =
      point.requests === undefined ? Math.max(ended, point.inFlight) : Math.max(ended, this.#unanswered)
    const waiting = inProgress - working
    return { inProgress, waiting: waiting > working / 2 ? waiting : 0, failed: point.failed }
  }
}

function candidateOf(info: SeriesInfo, usual: number): Candidate {
  const text = labelledSeriesName(info)
  const rank = info.unit === '/s' ? (failureRank(text) ?? MEANINGS.length) : MEANINGS.indexOf(meaningOf(text))
  return {
    info,
    rank,
    isRequestTime: info.unit === '' && isOwnRequestTime(info.name),
    usual,
    noise: 0,
    healthySeconds: 0,
    isStored: false,
  }
}

/**
 * The first value is from before the load, so that of the first healthy second replaces it. While the target is slow, the usual
 * level can only fall. That is all there is to learn from a run that begins slow.
 */
function learn(candidate: Candidate, value: number, isHealthy: boolean): void {
  const { usual, noise } = candidate
  if (isHealthy) {
    const weight = Math.max(WEIGHT, 1 / ++candidate.healthySeconds)
    candidate.usual = usual + weight * (value - usual)
    if (weight < 1) candidate.noise = noise + WEIGHT * (Math.abs(value - usual) - noise)
  } else if (value < usual) candidate.usual = candidate.healthySeconds === 0 ? value : usual + WEIGHT * (value - usual)
}

/** The series of a monitor that fit a second best. */
function bestOf(candidates: readonly Candidate[], values: Float32Array, requests: Requests): Candidate[] {
  const { inProgress, waiting, failed } = requests
  const isAbout = (rise: number, count: number): boolean =>
    count >= MIN_WAITING && rise >= Math.max(1, RISE.least * count) && rise <= RISE.most * count
  const [holding, counting, working]: [Fitting[], Fitting[], Fitting[]] = [[], [], []]
  for (let i = 0; i < values.length && i < candidates.length; i++) {
    const [candidate, value] = [candidates[i]!, values[i]!]
    const { usual, noise, rank, info } = candidate
    const hasRisen = value - usual > 3 * noise && usual <= MOST_USUAL[MEANINGS[rank] ?? 'unknown'] * value
    if (info.unit === '/s') {
      if (value - usual > 3 * noise && isAbout(value - usual, failed)) counting.push({ candidate, value })
    } else if (hasRisen && isAbout(value - usual, waiting)) holding.push({ candidate, value })
    // An overload from the start has no usual time, but its queue holds much of what is in progress.
    else if (rank === 0 && hasRisen && value >= MIN_WAITING && isAbout(value, inProgress))
      holding.push({ candidate, value })
    // A service that still has only its usual number in progress is not where they wait.
    else if (candidate.isRequestTime && waiting >= MIN_WAITING && value > 0) working.push({ candidate, value })
  }
  const [unaffected] = working
    .filter(({ value }) => distance(value, inProgress - waiting) < Math.log(8))
    .sort((a, b) => b.value - a.value)
  const [byName, byFigures] = [2, 0].map((weight) => inOrder(holding, Math.max(waiting, MIN_WAITING), weight))
  const best = [inOrder(counting, failed, 2)[0], byName![0], byFigures![0], unaffected?.candidate, byName![1]]
  return [...new Set(best.filter((one) => one !== undefined))].slice(0, BEST)
}

/** The best first: those that were lowest before, and are nearest to a count. @param weight that of their names. */
function inOrder(some: readonly Fitting[], count: number, weight: number): Candidate[] {
  const orderOf = ({ candidate: { rank, usual }, value }: Fitting): number =>
    weight * rank + (3 * usual) / value + distance(value - usual, count) / 2
  return some.toSorted((a, b) => orderOf(a) - orderOf(b)).map(({ candidate }) => candidate)
}

function distance(value: number, count: number): number {
  return Math.abs(Math.log(value / count))
}
