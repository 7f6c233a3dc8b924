import { significant } from '../../../format.ts'
import { Histogram, readCells } from '../../histogram.ts'
import { CUT_MARK, MAX_TIMING_NAMES, MAX_TIMING_ROWS } from '../../tracing.ts'
import type { ServerTimingPoint, ServerTimingResult, TracingTally } from '../../tracing.ts'
import { shownMs } from './time-figures.ts'
import { OTHER_NAMES } from './found-names.ts'

/** No metric can have this name, because it contains a space. */
const OTHER_TIMINGS = 'other metrics'

/** The durations of `Server-Timing` by step and name. Their number is limited, whatever the target sends. */
export class ServerTimings {
  readonly #steps = new Map<string, Map<string, Histogram>>()
  #rows = 0

  /** Names and steps beyond their limits are counted together. */
  timesOf(step: string, name: string): Histogram {
    const names = this.#steps.get(step)
    const known = names?.get(name)
    if (known !== undefined) return known
    const other = name.endsWith(CUT_MARK) ? OTHER_TIMINGS + CUT_MARK : OTHER_TIMINGS
    if ((names?.size ?? 0) >= MAX_TIMING_NAMES && name !== other) return this.timesOf(step, other)
    if (this.#rows >= MAX_TIMING_ROWS && step !== OTHER_NAMES.requests) return this.timesOf(OTHER_NAMES.requests, name)
    const times = new Histogram('sparse')
    this.#steps.set(step, (names ?? new Map<string, Histogram>()).set(name, times))
    this.#rows++
    return times
  }

  encode(): TracingTally['serverTiming'] {
    return this.#filled().map((row) => ({ ...row, times: row.times.encode() }))
  }

  /** Keeps the names, so that the same ones are counted in each second. */
  clear(): void {
    for (const { times } of this.#filled()) times.clear()
  }

  results(): ServerTimingResult[] {
    return this.#filled().map(({ step, name, times }) => ({
      ...(step === '' ? {} : { step }),
      name,
      count: times.count,
      mean: shownMs(times, 'mean')!,
      p50: shownMs(times, 50)!,
      p95: shownMs(times, 95)!,
      p99: shownMs(times, 99)!,
      max: shownMs(times, 'max')!,
    }))
  }

  #filled(): { step: string; name: string; times: Histogram }[] {
    return [...this.#steps]
      .flatMap(([step, names]) => Array.from(names, ([name, times]) => ({ step, name, times })))
      .filter(({ times }) => times.count > 0)
  }
}

export function timingsIn(tally: TracingTally | undefined): ServerTimingPoint[] {
  return (tally?.serverTiming ?? []).map(({ name, times }) => {
    const { count, sum, max } = readCells(times)
    return { name, count, mean: sum / count / 1000, max: max / 1000 }
  })
}

/** Joins the durations with the same name. The name with the most time in all comes first. */
export function joinTimings(timings: readonly ServerTimingPoint[]): ServerTimingPoint[] {
  const byName = Map.groupBy(timings, ({ name }) => name)
  return Array.from(byName, ([name, parts]) => {
    const count = parts.reduce((sum, part) => sum + part.count, 0)
    const total = parts.reduce((sum, part) => sum + part.count * part.mean, 0)
    return { name, count, mean: total / count, max: Math.max(...parts.map(({ max }) => max)) }
  })
    .sort((a, b) => b.count * b.mean - a.count * a.mean)
    .slice(0, MAX_TIMING_ROWS)
}

export function timingsOfPoint(timings: readonly ServerTimingPoint[]): { serverTiming?: ServerTimingPoint[] } {
  if (timings.length === 0) return {}
  const kept = joinTimings(timings).slice(0, MAX_TIMING_NAMES)
  return { serverTiming: kept.map((timing) => ({ ...timing, mean: significant(timing.mean) })) }
}
