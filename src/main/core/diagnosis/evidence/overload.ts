import type { SeriesInfo } from '../../../../shared/results/monitoring.ts'
import type { Signal } from '../../../../shared/task/signals.ts'
import type { Knee } from './knee.ts'
import { highest, known, mean, median, quantile, sum } from './statistics.ts'
import { responsesIn } from './symptoms.ts'
import { throughputOf, type Second, type Timeline } from './timeline.ts'

/** The medians of a figure around the knee. NaN: not known. */
export interface Change {
  before: number
  /** In the first half of the overload. A cause is there from its start, while many effects take time. */
  early: number
  after: number
  /** The lower quartile and the maximum during the overload. */
  low: number
  max: number
}

export interface Watched extends Change, Pick<SeriesInfo, 'monitor' | 'subject'> {
  /** In `Monitoring.series`; -1 if there is no such series. */
  index: number
  /** How sentences name it. */
  source: string
}

const MISSING: Watched = {
  before: NaN,
  early: NaN,
  after: NaN,
  low: NaN,
  max: NaN,
  index: -1,
  monitor: '',
  subject: '',
  source: '',
}
const MIN_VALUES = 2

/** What the rules ask about: the target before and after the knee. */
export class Overload {
  readonly knee: Knee
  readonly unit: Timeline['unit']
  /** The response time of the step that has the symptom, ms. */
  readonly time: Change
  readonly #series: (Watched & SeriesInfo)[]

  constructor(knee: Knee, { series, unit }: Omit<Timeline, 'seconds'>) {
    this.knee = knee
    this.unit = unit
    const { kind, step } = knee.symptom
    this.time = this.change((second) => responsesIn(second, step)?.[kind === 'p95' ? 'p95' : 'p50'])
    this.#series = series
      .map((info, index) => ({
        ...info,
        index,
        source: sourceOf(info),
        ...this.change(({ monitored }) => monitored?.[index]),
      }))
      .filter(({ after }) => !Number.isNaN(after))
  }

  /** How much slower responses got, ms. NaN if requests only failed. */
  get addedMs(): number {
    const { before, after } = this.time
    return this.knee.symptom.kind !== 'errors' || after > 2 * before + 5 ? after - before : NaN
  }

  /** The most requests that would be in progress at the throughput of the overload, had they stayed fast (Little's law). */
  get healthyConcurrency(): number {
    const busy = (second: Second): number =>
      sum(Object.values(second.steps ?? { second }).map(({ completed, p95 }) => (completed * (p95 ?? 0)) / 1000))
    const { before, after } = this.knee
    return (median(before.map(busy)) * throughputOf(after)) / throughputOf(before)
  }

  /** The load of the overload as a multiple of the healthy load. */
  get loadFactor(): number {
    return mean(this.knee.after.map(({ load }) => load)) / mean(this.knee.before.map(({ load }) => load))
  }

  change(valueOf: (second: Second) => number | null | undefined): Change {
    const values = known(this.knee.after.map(valueOf))
    const after = values.length < MIN_VALUES ? [] : values
    return {
      before: median(this.knee.before.map(valueOf)),
      early: median(after.slice(0, Math.max(3, after.length / 2))),
      after: median(after),
      low: quantile(after, 0.25),
      max: highest(after),
    }
  }

  /** The series with these signals that have values during the overload, the highest first. */
  all(...signals: Signal[]): Watched[] {
    return signals.flatMap((wanted) =>
      this.#series.filter(({ signal }) => signal === wanted).sort((a, b) => b.after - a.after),
    )
  }

  /** Another signal of the same pool, process or host. All its figures are NaN if there is none. */
  beside({ monitor, subject }: Watched, signal: Signal): Watched {
    const near = this.all(signal).filter((one) => one.monitor === monitor)
    return near.find((one) => one.subject === subject) ?? near.find((one) => one.subject === '') ?? MISSING
  }

  /** The parts of `Server-Timing`, those that grew most first. */
  timings(): (Change & { name: string })[] {
    return [...new Set(this.knee.before.flatMap(({ timing = {} }) => Object.keys(timing)))]
      .map((name) => ({ name, ...this.change(({ timing }) => timing?.[name]) }))
      .filter(({ after }) => !Number.isNaN(after))
      .sort((a, b) => b.after - b.before - (a.after - a.before))
  }

  /** Whether a time has grown by enough to be a large part of what responses got slower by. */
  explains(time: Change): boolean {
    return gotSlower(time) && time.after - time.before >= this.addedMs / 3
  }
}

export function gotSlower({ before, after }: Change): boolean {
  return after > 2 * before + 2
}

/** Whether something that was rare before the knee has been at least at this level since. */
export function roseTo({ before, early, after }: Change, level: number): boolean {
  return early >= level && after >= level && after > 3 * before
}

/** Whether something has been at its limit since the knee, and was not before. */
export function reached({ before, early, after }: Change, limit: number, share = 0.9): boolean {
  return limit > 0 && Math.min(early, after) >= share * limit && before < share * limit
}

export function sourceOf({ monitor, subject, name, signal }: SeriesInfo): string {
  return [monitor, subject, name === signal ? '' : name].filter((part) => part !== '').join(' / ')
}
