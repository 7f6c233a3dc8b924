import type { SeriesInfo } from '../../results/monitoring.ts'
import type { Signal } from '../../task/signals.ts'
import { Places, type Holder } from './place.ts'
import type { Slowdown } from './slowdown.ts'
import { highest, known, mean, median, quantile, sum } from './statistics.ts'
import { responsesIn } from './symptoms.ts'
import { stepResponsesOfSecond, responsesByStep, type Second, type Timeline } from './timeline.ts'
import { usualTimes } from './waiting.ts'

/** The medians of a figure in the healthy and in the slow seconds. NaN: not known. */
export interface Change {
  before: number
  /** Set if the run has no healthy seconds. */
  isFromStart?: boolean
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
/** Without healthy seconds, the usual time is taken to be this multiple of the fastest response. */
const FASTEST_TO_USUAL = 2

/** What the rules ask about: the target while it was healthy, and while it was slow. */
export class Overload {
  readonly slowdown: Slowdown
  readonly timeline: Timeline
  readonly places: Places
  /** The series that hold the waiting requests, the most telling first. */
  readonly holders: Holder[]
  /** The response time of the step that has the symptom, ms. */
  readonly time: Change
  /** The steps that got slower. The others do not use what the requests wait for. `''` is a task without steps. */
  readonly slowSteps: string[]
  readonly #series: (Watched & SeriesInfo)[]

  constructor(slowdown: Slowdown, timeline: Timeline) {
    this.slowdown = slowdown
    this.timeline = timeline
    this.places = new Places(slowdown, timeline)
    this.holders = this.places.holders()
    this.slowSteps = slowStepsOf(slowdown)
    const { kind, step } = slowdown.symptom
    this.time = this.change((second) => responsesIn(second, step)?.[kind === 'p95' ? 'p95' : 'p50'])
    this.#series = timeline.series
      .map((info, index) => ({
        ...info,
        index,
        source: seriesSource(info),
        ...this.change(({ monitored }) => monitored?.[index]),
      }))
      .filter(({ after }) => !Number.isNaN(after))
  }

  /** How much slower responses got, ms. NaN if requests only failed. */
  get addedMs(): number {
    const { before, after } = this.time
    return this.slowdown.symptom.kind !== 'errors' || after > 2 * before + 5 ? after - before : NaN
  }

  /** The responses per second of the slow steps. */
  responsesPerSecond(seconds: readonly Second[]): number {
    const steps = new Set(this.slowSteps)
    return (
      sum(seconds.flatMap(stepResponsesOfSecond).map(([step, { completed }]) => (steps.has(step) ? completed : 0))) /
      seconds.length
    )
  }

  /**
   * The most requests of the slow steps that would be in progress at the throughput of the overload, had they stayed fast
   * (Little's law).
   */
  get healthyConcurrency(): number {
    const { before, after } = this.slowdown
    const [healthy, slow] = [responsesByStep(before), responsesByStep(after)]
    return sum(
      this.slowSteps.map((step) => {
        const usualMs =
          before.length > 0
            ? median((healthy.get(step) ?? []).map(({ p95 }) => p95))
            : FASTEST_TO_USUAL * (this.timeline.fastestMs?.[step] ?? Infinity)
        const responses = sum((slow.get(step) ?? []).map(({ completed }) => completed))
        // Without a usual time, any number may be healthy. `sum` would leave out an infinite one.
        return Math.min(1e9, (responses * usualMs) / 1000 / after.length)
      }),
    )
  }

  /** The load of the overload as a multiple of the healthy load. */
  get loadFactor(): number {
    return mean(this.slowdown.after.map(({ load }) => load)) / mean(this.slowdown.before.map(({ load }) => load))
  }

  change(valueOf: (second: Second) => number | null | undefined): Change {
    const values = known(this.slowdown.after.map(valueOf))
    const after = values.length < MIN_VALUES ? [] : values
    return {
      before: median(this.slowdown.before.map(valueOf)),
      isFromStart: this.slowdown.shape === 'constant',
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

  /** A series by its index. */
  at(index: number): Watched {
    return this.#series.find((one) => one.index === index) ?? MISSING
  }

  /** The values of a series in some seconds. */
  valuesOf({ index }: Watched, seconds: readonly Second[]): number[] {
    return known(seconds.map(({ monitored }) => monitored?.[index]))
  }

  /** The parts of `Server-Timing`, those that grew most first. */
  timings(): (Change & { name: string })[] {
    return [...new Set(this.slowdown.before.flatMap(({ timing = {} }) => Object.keys(timing)))]
      .map((name) => ({ name, ...this.change(({ timing }) => timing?.[name]) }))
      .filter(({ after }) => !Number.isNaN(after))
      .sort((a, b) => b.after - b.before - (a.after - a.before))
  }

  /** Whether a time has grown by enough to be a large part of what responses got slower by. */
  explains(time: Change): boolean {
    return gotSlower(time) && time.after - time.before >= this.addedMs / 3
  }
}

function slowStepsOf({ symptom, before, after }: Slowdown): string[] {
  const [usual, slow] = [usualTimes(before), usualTimes(after)]
  const slower = [...slow].filter(([step, ms]) => ms > 1.5 * usual.get(step)! + 5).map(([step]) => step)
  if (slower.length > 0) return slower
  return symptom.step === undefined ? [...slow.keys()] : [symptom.step]
}

export function gotSlower({ before, after }: Change): boolean {
  return after > 2 * before + 2
}

/** Whether something that is rare in healthy seconds was at least at this level in the slow ones. */
export function roseTo({ before, early, after, isFromStart = false }: Change, level: number): boolean {
  return early >= level && after >= level && (isFromStart || after > 3 * before)
}

/** Whether something was at its limit in the slow seconds, and not in the healthy ones. */
export function reached({ before, early, after, isFromStart = false }: Change, limit: number, share = 0.9): boolean {
  return limit > 0 && Math.min(early, after) >= share * limit && (isFromStart || before < share * limit)
}

export function seriesSource({ monitor, subject, name, signal }: SeriesInfo): string {
  return [monitor, subject, name === signal ? '' : name].filter((part) => part !== '').join(' / ')
}
