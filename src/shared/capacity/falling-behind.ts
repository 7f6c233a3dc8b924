import type { CapacityHold } from '../results/capacity.ts'
import type { ScenarioSummary, Summary } from '../results/summary.ts'

/**
 * Whether a target falls behind a level, whatever the thresholds say. Behind a rate, its queue grows without an end, and
 * so do the response times. Users wait for their responses, so their queue shows as times far above those of an idle target.
 */

type Rise = NonNullable<CapacityHold['behind']>
type Part = Summary | ScenarioSummary

/** The responses of a period up to `atMs`, and the sum of their times. */
interface Reading {
  atMs: number
  count: number
  sumMs: number
}

/** The median time of so many responses of a step. */
interface Median {
  step: string
  count: number
  ms: number
}

/**
 * A growing queue raises the mean time from each third of a period to the next by at least `ms`, by `perMs` of the time
 * that passes, and by so many standard errors. One stall raises it only once.
 */
const GROWTH = { ms: 50, perMs: 0.005, standardErrors: 2 }
/** Users are held up if a median exceeds `factor` times the idle one by `ms`, and that costs them `share` of their time. */
const HELD_UP = { factor: 2, ms: 100, share: 0.05 }
/** A queue is gone if the mean time is at most `factor` times that of a level that has passed, plus `ms`. */
const DRAINED = { factor: 2, ms: 200 }
/** With fewer responses, a median says nothing. */
const FEWEST_TIMES = 10

/** Follows the response times of a search, second by second. */
export class QueueWatch {
  readonly #hasLimit: (scenario: number, step: string) => boolean
  /** The lowest median of each step so far, see {@link upperMs}. */
  readonly #idle = new Map<string, Median>()
  /** The medians of earlier periods that had too few responses, and those including the present period. */
  #few = new Map<string, Median>()
  #pooled = new Map<string, Median>()
  /** Of the present period, by scenario. */
  #readings: Reading[][] = []

  /** @param hasLimit whether a threshold says how long users may wait for a step. That threshold then decides. */
  constructor(hasLimit: (scenario: number, step: string) => boolean) {
    this.#hasLimit = hasLimit
  }

  beginPeriod(): void {
    this.#readings = []
    this.#few = new Map([...this.#pooled].filter(([, { count }]) => count < FEWEST_TIMES))
    this.#pooled = new Map(this.#few)
  }

  add(summary: Summary): void {
    for (const [i, part] of partsOf(summary).entries()) {
      const count = answersIn(part)
      const readings = (this.#readings[i] ??= [{ atMs: 0, count: 0, sumMs: 0 }])
      readings.push({ atMs: part.run.durationMs, count, sumMs: count * (part.responseTime.mean ?? 0) })
      for (const median of mediansOf(part, i)) this.#noteIdle(median)
    }
  }

  /** The lowest levels are nearest to an idle target, but each has few responses. So they are taken together. */
  #noteIdle({ step, count, ms }: Median): void {
    const earlier = this.#few.get(step) ?? { count: 0, ms: 0 }
    const all = count + earlier.count
    const pooled = { step, count: all, ms: (count * ms + earlier.count * earlier.ms) / all }
    this.#pooled.set(step, pooled)
    if (all >= FEWEST_TIMES && upperMs(pooled) <= upperMs(this.#idle.get(step) ?? pooled)) this.#idle.set(step, pooled)
  }

  /** How the times have risen if the target is behind in the present period, whose latest summary is given. */
  behind(summary: Summary): Rise | undefined {
    return partsOf(summary)
      .map((part, i) => (part.run.model === 'open' ? growth(part, this.#readings[i] ?? []) : this.#heldUp(part, i)))
      .find((rise) => rise !== undefined)
  }

  #heldUp(part: Part, index: number): Rise | undefined {
    const cycleMs = ((part.run.users ?? 0) * part.run.durationMs) / answersIn(part)
    return mediansOf(part, index)
      .filter(({ count }) => count >= FEWEST_TIMES)
      .flatMap(({ step, name, ms }) => {
        const [fromMs, toMs] = [Math.round(this.#idle.get(step)?.ms ?? ms), Math.round(ms)]
        const isSlow = toMs > HELD_UP.factor * fromMs + HELD_UP.ms && toMs - fromMs > HELD_UP.share * cycleMs
        return isSlow && !this.#hasLimit(index, name) ? { fromMs, toMs } : []
      })
      .at(0)
  }
}

/** Whether the queue of an overload is gone. @param passed a level with at least the load of `summary`. */
export function hasDrained(summary: Summary, passed: Summary): boolean {
  return partsOf(summary).every(({ responseTime: { mean } }, i) => {
    const usualMs = partsOf(passed)[i]?.responseTime.mean ?? Infinity
    return (mean ?? 0) <= DRAINED.factor * usualMs + DRAINED.ms
  })
}

/** Requests with a response, or iterations if the protocol has no statuses. */
export function answersIn({ statusCodes, ledger }: Part): number {
  return Object.values(statusCodes).reduce((sum, count) => sum + count, 0) || ledger.completed
}

function growth({ responseTime: { p50, p95 } }: Part, readings: readonly Reading[]): Rise | undefined {
  if (readings.length <= 3) return undefined
  const borders = [0, 1, 2, 3].map((i) => readings[Math.round((i * (readings.length - 1)) / 3)]!)
  const [first, middle, last] = borders
    .slice(1)
    .map(({ sumMs, count }, i) => (sumMs - borders[i]!.sumMs) / (count - borders[i]!.count)) as [number, number, number]
  const { atMs, count } = borders[3]!
  const deviationMs = ((p95 ?? 0) - (p50 ?? 0)) / 2
  const leastMs = Math.max(
    GROWTH.ms,
    (GROWTH.perMs * atMs) / 3,
    GROWTH.standardErrors * deviationMs * Math.sqrt(6 / count),
  )
  return Math.min(middle - first, last - middle) > leastMs && Number.isFinite(first + last)
    ? { fromMs: Math.round(first), toMs: Math.round(last) }
    : undefined
}

/** A median of few responses can be low by chance. This is about as high as it may really be. */
function upperMs({ ms, count }: Median): number {
  return ms * (1 + 2 / Math.sqrt(count))
}

function partsOf(summary: Summary): Part[] {
  return summary.scenarios ?? [summary]
}

function mediansOf({ steps }: Part, index: number): (Median & { name: string })[] {
  return steps.flatMap(({ name, transaction, requests: count, failed, responseTime: { p50: ms } }) =>
    // Refusals are faster than the work of an idle target.
    transaction || ms === null || failed > count / 10 ? [] : { step: `${index} ${name}`, name, count, ms },
  )
}
