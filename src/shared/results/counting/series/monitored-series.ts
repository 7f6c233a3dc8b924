import { count } from '../../../format.ts'
import { msg } from '../../../messages/en/results.ts'
import { Message } from '../../../messages/message.ts'
import { exact } from '../../../quantity.ts'
import type { MonitorSpec } from '../../../task/monitor.ts'
import { inUnitOf, isAbout, seriesThresholdOf } from '../../../task/thresholds/series-threshold.ts'
import { formatThreshold, holds, type SeriesThreshold } from '../../../task/thresholds/threshold.ts'
import {
  MAX_SERIES,
  type Monitoring,
  type MonitorReading,
  type MonitorState,
  type SeriesInfo,
} from '../../monitoring.ts'
import type { Point } from '../../summary.ts'
import { FoundSeries } from './found-series.ts'
import { SeriesTable } from './series-table.ts'
import { intervalOf } from '../../../task/monitors/monitor-interval.ts'
import { ValueHistogram } from '../../value-histogram.ts'
import type { Workload } from '../../../task/workload.ts'

interface Watched extends MonitorState {
  intervalMs: number
  /** The problem in English. */
  text?: string
  /** The closed seconds, and those of them without a reading. */
  seconds: number
  missed: number
  /** How many series of its latest reading are not stored, and the thresholds that limit some of them. */
  omitted: { series: number; thresholds: string[] }
}

interface WaitingReading {
  atMs: number
  values: [index: number, value: number][]
  others: Float32Array | undefined
}

export interface SavedMonitored {
  series: SeriesInfo[]
  monitors: Watched[]
  statistics: SavedStatistics
}

/** A reading that is taken this soon after a second describes that second more than the next one, ms. */
const AFTER_SECOND_MS = 500
/** The next reading may be this late without causing a gap, ms. */
const JITTER_MS = 250
/** Limit for the readings of a monitor that wait for their seconds, as during an outage of Redis. */
const MAX_WAITING = 600
/** Until a monitor has been read this often, the shares of the series may still change. */
const SETTLED_READS = 3
/** Gaps give a warning if they are longer than both of these. */
const TOLERATED = { seconds: 3, share: 0.25 }
const DIGITS = 6
const FOUND_DIGITS = 4

/**
 * What the monitors of a run have seen. A second never waits for a monitor: it gets the latest reading that has arrived
 * when it is closed, unless that is older than the monitor's interval.
 */
export class MonitoredSeries {
  readonly #thresholds: SeriesThreshold[]
  readonly #monitors: Watched[]
  readonly #table: SeriesTable
  #statistics: SeriesStatistics
  #fromMs = 0
  readonly #waiting = new Map<Watched, WaitingReading[]>()
  readonly #found: FoundSeries

  constructor({ monitors = [], thresholds }: Pick<Workload, 'monitors' | 'thresholds'>, saved?: SavedMonitored) {
    this.#thresholds = thresholds.flatMap((text) => seriesThresholdOf(text) ?? [])
    this.#monitors = saved?.monitors ?? monitors.map(unread)
    this.#table = new SeriesTable(monitors, this.#thresholds, saved?.series ?? [])
    this.#statistics = new SeriesStatistics(saved?.statistics)
    this.#found = new FoundSeries(this.#table.series, (info) => this.#table.indexOf(info) !== undefined)
  }

  /** Whether each monitor has answered or failed at least once. */
  get wereRead(): boolean {
    return this.#monitors.every(({ reads }) => reads > 0)
  }

  /** @param atMs when it was taken, ms of the run. */
  add({ monitor: name, values, recognized, others, failed, problem, text }: MonitorReading, atMs: number): void {
    const monitor = this.#monitors.find((one) => one.name === name)
    if (monitor === undefined) return
    const offered = values.map(({ value, ...info }) => ({ info: { monitor: name, ...info }, value: rounded(value) }))
    const omitted = this.#table.add(name, offered)
    const affected = this.#thresholds.filter((threshold) => omitted.some((info) => isAbout(threshold, info)))
    monitor.reads++
    if (failed) monitor.failedReads++
    else monitor.omitted = { series: omitted.length, thresholds: affected.map(formatThreshold) }
    monitor.recognized = [...new Set([...monitor.recognized, ...recognized])]
    if (problem !== undefined && monitor.problem === undefined) Object.assign(monitor, { problem, text })
    const stored = offered.flatMap(({ info, value }): [number, number][] => {
      const index = this.#table.indexOf(info)
      return index === undefined || value === null ? [] : [[index, value]]
    })
    if (others !== undefined) this.#found.name(name, others)
    if (others?.hasSeries === true) monitor.watched = others.values.length
    if (others?.isPartial === true) monitor.partlyWatched = true
    const reading = { atMs, values: stored, others: others?.values }
    this.#waiting.set(monitor, [...(this.#waiting.get(monitor) ?? []), reading].slice(-MAX_WAITING))
  }

  /** Returns the values of a second, and counts them for the thresholds. Seconds must be closed in order. */
  closeSecond(point: Point): Pick<Point, 'monitored'> {
    const { atMs: endMs, warmup } = point
    const others = new Map<string, Float32Array>()
    const values = this.#monitors.flatMap((monitor) => {
      const reading = this.#readingFor(monitor, endMs)
      if (reading?.others !== undefined) others.set(monitor.name, reading.others)
      return reading?.values ?? []
    })
    if (others.size > 0)
      for (const [info, value] of this.#found.closeSecond(point, others)) {
        const index = this.#table.addFound(info)
        // The user may have named the same series.
        if (this.#table.series[index]!.usual !== undefined)
          values.push([index, Number(value.toPrecision(FOUND_DIGITS))])
      }
    if (values.length === 0) return {}
    const { series } = this.#table
    const monitored = series.map((): number | null => null)
    for (const [index, value] of values) {
      monitored[index] = value
      const info = series[index]!
      const isCounted = !warmup && endMs > this.#fromMs && info.usual === undefined
      if (isCounted && this.#thresholds.some((threshold) => isAbout(threshold, info)))
        this.#statistics.record(index, value)
    }
    return { monitored }
  }

  #readingFor(monitor: Watched, endMs: number): WaitingReading | undefined {
    const readings = this.#waiting.get(monitor) ?? []
    const latest = readings.findLastIndex(({ atMs }) => atMs < endMs + AFTER_SECOND_MS)
    readings.splice(0, Math.max(0, latest))
    monitor.seconds++
    if (latest >= 0 && endMs - readings[0]!.atMs < monitor.intervalMs + JITTER_MS) return readings[0]
    monitor.missed++
    return undefined
  }

  /** Lets thresholds forget all values before this time of the run. */
  countFrom(ms: number): void {
    this.#statistics = new SeriesStatistics()
    this.#fromMs = ms
  }

  /** The worst value among the series of a threshold, in the unit of its limit. Null if it is not known. */
  figureOf(threshold: SeriesThreshold): number | null {
    const { statistic, operator, limit } = threshold
    const values = this.#table.series.flatMap((info, index) =>
      isAbout(threshold, info) ? (this.#statistics.of(index, statistic) ?? []) : [],
    )
    if (values.length === 0) return null
    const worst = exact(inUnitOf(threshold, operator.startsWith('<') ? Math.max(...values) : Math.min(...values)))
    // A series that was left out may be worse.
    const isPartial = this.#monitors.some(({ omitted }) => omitted.thresholds.includes(formatThreshold(threshold)))
    return isPartial && holds(worst, operator, limit) ? null : worst
  }

  monitoring(ended: boolean): Monitoring {
    const monitors = this.#monitors.map((monitor) => {
      const { name, recognized, reads, failedReads, intervalMs, watched, partlyWatched } = monitor
      const problem = problemOf(monitor, ended)
      const state = { name, recognized, reads, failedReads, intervalMs, ...(watched !== undefined && { watched }) }
      return { ...state, ...(partlyWatched && { partlyWatched }), ...(problem === null ? {} : { problem }) }
    })
    return { series: [...this.#table.series], monitors }
  }

  /** For the end of the run: at most one for each monitor. */
  problems(): Message[] {
    return this.#monitors.flatMap((monitor) => problemOf(monitor, true) ?? [])
  }

  save(): SavedMonitored {
    return { series: this.#table.series, monitors: this.#monitors, statistics: this.#statistics.save() }
  }
}

function unread(spec: MonitorSpec): Watched {
  const { name } = spec
  const intervalMs = intervalOf(spec)
  const omitted = { series: 0, thresholds: [] }
  return { name, intervalMs, recognized: [], reads: 0, failedReads: 0, seconds: 0, missed: 0, omitted }
}

function problemOf({ name, problem, text, reads, seconds, missed, omitted }: Watched, ended: boolean): Message | null {
  if (problem !== undefined) return new Message(problem, text ?? problem.key)
  if (!ended && reads < SETTLED_READS) return null
  if (reads === 0) return msg('monitored.noAnswer', { name })
  if (omitted.series > 0) return msg('monitored.tooMany', { name, most: MAX_SERIES, n: count(omitted.series) })
  const hasGaps = ended && missed > Math.max(TOLERATED.seconds, TOLERATED.share * seconds)
  return hasGaps ? msg('monitored.gaps', { name, missed: count(missed), seconds: count(seconds) }) : null
}

/** Values are stored as JSON for every second, so fractions are shortened. */
function rounded(value: number | null): number | null {
  if (value === null || !Number.isFinite(value)) return null
  return Number.isInteger(value) ? value : Number(value.toPrecision(DIGITS))
}

export type SavedStatistics = [index: number, last: number, histogram: string][]

/** The values so far of the series that thresholds limit, by index. */
class SeriesStatistics {
  readonly #series = new Map<number, { last: number; values: ValueHistogram }>()

  constructor(saved: SavedStatistics = []) {
    for (const [index, last, histogram] of saved) {
      const values = new ValueHistogram()
      values.mergeEncoded(Uint8Array.fromBase64(histogram))
      this.#series.set(index, { last, values })
    }
  }

  record(index: number, value: number): void {
    const values = this.#series.get(index)?.values ?? new ValueHistogram()
    values.record(value)
    this.#series.set(index, { last: value, values })
  }

  of(index: number, statistic: SeriesThreshold['statistic']): number | null {
    const series = this.#series.get(index)
    if (series === undefined) return null
    if (statistic === 'last') return series.last
    return typeof statistic === 'number' ? series.values.percentile(statistic) : series.values[statistic]
  }

  save(): SavedStatistics {
    return [...this.#series].map(([index, { last, values }]) => [index, last, values.encode().toBase64()])
  }
}
