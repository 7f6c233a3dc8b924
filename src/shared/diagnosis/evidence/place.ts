import type { SeriesInfo } from '../../results/monitoring.ts'
import type { Signal } from '../../task/signals.ts'
import {
  failureRank,
  isOwnRequestTime,
  isRate,
  meaningOf,
  MEANINGS,
  MOST_USUAL,
  labelledSeriesName,
  type Meaning,
} from '../../results/counting/series/series-names.ts'
import { hasBacklog } from './constant-overload.ts'
import { lastPart, type Slowdown } from './slowdown.ts'
import { correlation, highest, known, mean, median, shareOf, smoothed, sum } from './statistics.ts'
import { responsesIn } from './symptoms.ts'
import { stepResponsesOfSecond, type Second, type Timeline } from './timeline.ts'
import { inProgress, meanOf, usualTimes, waitingIn, type UsualTimes } from './waiting.ts'

/** A series that accounts for the requests that waited or failed. */
export interface Holder {
  /** In `Monitoring.series`. */
  index: number
  info: SeriesInfo
  meaning: Meaning
  /** Its usual value, and its mean when the overload was at its worst. */
  before: number
  count: number
}

export type Unaffected = Pick<Holder, 'index' | 'info'> & { ms: number }

/** The signals that count requests, the innermost first. */
const SIGNAL_MEANINGS = new Map<Signal, Meaning>([
  ['db.lock_waits', 'queue'],
  ['model.waiting', 'queue'],
  ['pool.waiting', 'queue'],
  ['workers.waiting', 'queue'],
  ['proxy.waiting', 'queue'],
  ['queue.length', 'queue'],
  ['db.active', 'progress'],
  ['model.running', 'progress'],
  ['workers.busy', 'progress'],
  ['server.active', 'progress'],
  ['server.connections', 'connection'],
])
const SIGNAL_ORDER = [...SIGNAL_MEANINGS.keys()]

/**
 * How much a series must rise, as a multiple of our waiting requests, and how closely it must follow them. A queue also
 * holds the requests of others. The less a name says, the more the figures have to.
 */
const FITS: Record<Meaning, { least: number; most: number; correlation: number }> = {
  queue: { least: 0.4, most: 12, correlation: 0.65 },
  progress: { least: 0.55, most: 8, correlation: 0.7 },
  connection: { least: 0.6, most: 3.5, correlation: 0.75 },
  unknown: { least: 0.7, most: 1.4, correlation: 0.8 },
}
const GAUGE_MARGIN = 0.12
const FIT_TOLERANCE = 0.12
/** With fewer requests waiting, any series may fit by chance. */
const MIN_WAITING = 2
const MIN_UNKNOWN_QUEUE = 5
/** The healthy seconds before a knee that say how high a series was by then. */
const RECENT_SECONDS = 8

/** Looks among the series of the target for those that hold as many requests as we know to be waiting. */
export class Places {
  readonly #slowdown: Slowdown
  readonly #timeline: Timeline
  readonly #isSlow: boolean[]
  /** Our requests in progress in the last healthy seconds. */
  readonly #working: number
  /** The load of the slow seconds as a multiple of the load in those. */
  readonly #loadFactor: number

  constructor(slowdown: Slowdown, timeline: Timeline) {
    this.#slowdown = slowdown
    this.#timeline = timeline
    const after = new Set(slowdown.after)
    this.#isSlow = timeline.seconds.map((second) => after.has(second))
    const recent = slowdown.before.slice(-RECENT_SECONDS)
    this.#working = mean(recent.map((second) => inProgress(second)))
    this.#loadFactor = mean(slowdown.after.map(({ load }) => load)) / mean(recent.map(({ load }) => load))
  }

  /** The most telling first, and among equals the innermost: the one that holds least when all is well. */
  holders(): Holder[] {
    const { shape, before } = this.#slowdown
    const found = shape === 'constant' ? this.#fromStart() : this.#risenWithWaiting(usualTimes(before))
    const orderOf = ({ info: { signal } }: Holder): number =>
      signal !== undefined && SIGNAL_ORDER.includes(signal) ? SIGNAL_ORDER.indexOf(signal) : SIGNAL_ORDER.length
    // A sum has the same figures as its only series, but no labels.
    const isSum = ({ info }: Holder): number => Number(info.name.startsWith('sum('))
    const sizeOf = (count: number): number => Math.round(Math.log2(1 + (count || 0)))
    return found.sort(
      (a, b) =>
        MEANINGS.indexOf(a.meaning) - MEANINGS.indexOf(b.meaning) ||
        orderOf(a) - orderOf(b) ||
        isSum(a) - isSum(b) ||
        sizeOf(a.before) - sizeOf(b.before) ||
        Number(isRate(a.info.name)) - Number(isRate(b.info.name)) ||
        a.count - b.count,
    )
  }

  /** The counters with as many events as there were failures, those that give a reason first. */
  failureCounters(): Holder[] {
    const failed = this.#timeline.seconds.map((second) =>
      sum(stepResponsesOfSecond(second).map(([, one]) => one.failed)),
    )
    const rankOf = (info: SeriesInfo): number | null =>
      info.unit === '/s' ? failureRank(labelledSeriesName(info)) : null
    const counters = this.#candidates((info) => (rankOf(info) === null ? null : 'progress'))
    return this.#bestFitting(counters, [failed], 1).sort(
      (a, b) => rankOf(a.info)! - rankOf(b.info)! || a.before - b.before,
    )
  }

  /**
   * The time counters of services that handled requests as fast as usual, so that ours waited outside them. `ms` is that
   * time, if the counter has as many requests in progress as we would have without waiting. Otherwise it is NaN.
   */
  unaffected(): Unaffected[] {
    const { before, after } = this.#slowdown
    const usual = usualTimes(before)
    const working = mean(after.map((second) => inProgress(second, usual)))
    if (!(mean(after.map((second) => inProgress(second))) > 2 * working)) return []
    const perSecond = mean(
      after.map((second) => sum(stepResponsesOfSecond(second).map(([, { completed }]) => completed))),
    )
    const counters = this.#timeline.series.flatMap((info, index) => {
      if (info.usual === undefined || info.unit !== '' || !isOwnRequestTime(info.name)) return []
      const busy = mean(after.map(({ monitored }) => monitored?.[index]))
      const ms = busy > working / 1.5 && busy < 1.5 * working ? (1000 * busy) / perSecond : NaN
      return [{ index, info, ms, isUsual: busy > working / 8 && busy < 1.6 * Math.max(info.usual, working) }]
    })
    return counters.filter(({ info }) => counters.every((one) => one.isUsual || one.info.monitor !== info.monitor))
  }

  /** The monitors that answered while the target was healthy, but not while it was slow. */
  silentMonitors(): string[] {
    const { before, after } = this.#slowdown
    const byMonitor = Map.groupBy(this.#timeline.series.entries(), ([, { monitor }]) => monitor)
    return [...byMonitor].flatMap(([monitor, series]) => {
      const isRead = ({ monitored }: Second): boolean => series.some(([i]) => typeof monitored?.[i] === 'number')
      return shareOf(before, isRead) >= 0.8 && shareOf(after, isRead) <= 0.6 ? [monitor] : []
    })
  }

  /** A backlog that grows has a curve to follow. */
  #fromStart(): Holder[] {
    const queues = this.#fullQueues()
    if (queues.length > 0 || !hasBacklog(this.#timeline)) return queues
    const fastest = new Map(Object.entries(this.#timeline.fastestMs ?? {}))
    return this.#risenWithWaiting(fastest).filter(({ meaning }) => meaning !== 'unknown')
  }

  #risenWithWaiting(usual: UsualTimes): Holder[] {
    const { atOnce, ended } = waitingIn(this.#timeline.seconds, usual)
    return this.#bestFitting(this.#candidates(meaningOfSeries), [atOnce, ended], MIN_WAITING)
  }

  /** Without healthy seconds, only a queue says anything: one that holds much of what we have in progress. */
  #fullQueues(): Holder[] {
    const { after, symptom } = this.#slowdown
    const responses = after.map((second) => responsesIn(second, symptom.step))
    const ofStep = responses.map((one) => one && (one.completed * meanOf(one)) / 1000)
    const isSlow =
      mean(responses.map((one) => one && meanOf(one))) > 1.5 * (this.#timeline.fastestMs?.[symptom.step ?? ''] ?? NaN)
    const isFilled = (values: readonly (number | null | undefined)[], ours: number): boolean =>
      median(values) >= Math.max(MIN_WAITING, FITS.queue.least * ours) && median(values) <= FITS.queue.most * ours
    return this.#candidates(meaningOfSeries).filter(({ meaning, info, index }) => {
      const values = after.map(({ monitored }) => monitored?.[index])
      if (meaning !== 'queue' || known(values).length < after.length / 2 || !isFilled(values, mean(ofStep)))
        return false
      if (info.signal !== undefined && info.signal !== 'queue.length') return true
      if (isRate(info.name)) return isSlow
      // Any list of jobs may be that long. Ours was empty before the run, and filled at once.
      const start = Math.max(3, Math.ceil((2 * (this.#timeline.intervalsMs?.[info.monitor] ?? 0)) / 1000))
      const wasEmpty = (info.usual ?? 0) <= 0.1 * median(values.slice(0, start))
      const isLong = Math.min(median(values), mean(ofStep)) >= MIN_UNKNOWN_QUEUE
      return wasEmpty && isSlow && isLong && isFilled(values.slice(0, start), mean(ofStep.slice(0, start)))
    })
  }

  #candidates(meaningFor: (info: SeriesInfo) => Meaning | null): Holder[] {
    const { shape, before, after } = this.#slowdown
    const healthy = shape === 'knee' ? before.slice(-RECENT_SECONDS) : before
    return this.#timeline.series.flatMap((info, index) => {
      const meaning = meaningFor(info)
      if (meaning === null) return []
      const valuesIn = (seconds: readonly Second[]): number[] =>
        known(seconds.map(({ monitored }) => monitored?.[index]))
      const whenHealthy = valuesIn(healthy)
      const usual = whenHealthy.length >= 3 ? median(whenHealthy) : info.usual
      const count = mean(valuesIn(shape === 'knee' ? lastPart(after) : after))
      return [{ index, info, meaning, before: usual ?? NaN, count: count || mean(valuesIn(after)) }]
    })
  }

  /**
   * Among many series, some follow the waiting requests roughly by chance. So those that do it much less well than the best
   * are left out.
   * @param counts our own figures for each second, in each of the ways in which a series may count.
   */
  #bestFitting(candidates: readonly Holder[], counts: readonly number[][], least: number): Holder[] {
    const fits = candidates.map((one) => highest(counts.map((ours) => this.#fitOf(one, ours, least))))
    const isKnown = ({ info }: Holder): boolean => info.signal !== undefined
    // A counter of the waits that ended is uneven, but it cannot drift.
    const toleranceOf = (one: Holder): number => (isKnown(one) || isRate(one.info.name) ? 1 : FIT_TOLERANCE)
    // A rough fit of a small series must not hide the close fit of a large one, which also holds other traffic.
    const isOutdone = (one: Holder, fit: number): boolean =>
      toleranceOf(one) < 1 &&
      candidates.some((other, k) => other.meaning === one.meaning && 1 - fit > 3 * (1 - fits[k]!) + 0.02)
    const best = highest(fits)
    return candidates.filter((one, i) => fits[i]! >= best - toleranceOf(one) && !isOutdone(one, fits[i]!))
  }

  /** How closely a series follows our figures. NaN if it does not hold them. */
  #fitOf({ index, info, meaning, before }: Holder, ours: readonly number[], least: number): number {
    const { seconds, intervalsMs } = this.#timeline
    const values = seconds.map(({ monitored }) => monitored?.[index] ?? NaN)
    // A series that was found during the run has no values from before that.
    const stored = values.findIndex((value) => !Number.isNaN(value))
    if (info.usual !== undefined) for (let i = 0; i < stored; i++) if (this.#isSlow[i] !== true) values[i] = info.usual
    if (known(values.filter((_, i) => this.#isSlow[i])).length < this.#slowdown.after.length / 3) return NaN
    const inSlow = (all: readonly number[]): number =>
      mean(all.filter((_, i) => this.#isSlow[i] === true && !Number.isNaN(values[i]! + ours[i]!)))
    const [held, waiting] = [inSlow(values), inSlow(ours)]
    // What is more than our own requests in progress may just grow with the load.
    const isOurs = meaning === 'queue' || (meaning === 'progress' && before <= 2 * this.#working + 2)
    const share = (held - before * (isOurs ? 1 : Math.max(1, this.#loadFactor || 1))) / waiting
    const fit = FITS[meaning]
    if (!(waiting >= least && share >= fit.least && share <= fit.most && before <= MOST_USUAL[meaning] * held))
      return NaN
    const reach = Math.max(1, Math.round((intervalsMs?.[info.monitor] ?? 1000) / 1000)) + 1
    const whereKnown = ours.map((count, i) => (Number.isNaN(values[i]) ? NaN : count))
    const found = correlation(smoothed(values, reach), smoothed(whereKnown, reach))
    // A gauge has no excuse for noise.
    const isGauge = info.signal === undefined && !isRate(info.name)
    return found >= fit.correlation + (isGauge ? GAUGE_MARGIN : 0) ? found : NaN
  }
}

/** Null for a series that is no number of requests. */
function meaningOfSeries(info: SeriesInfo): Meaning | null {
  if (info.signal !== undefined) return SIGNAL_MEANINGS.get(info.signal) ?? null
  return info.unit === '' ? meaningOf(labelledSeriesName(info)) : null
}
