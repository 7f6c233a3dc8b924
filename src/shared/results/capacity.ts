import { significant, rate, type RateUnit } from '../format.ts'
import type { MessageData, Message, Text } from '../messages/message.ts'
import { msg } from '../messages/en/results.ts'
import { isClosed } from '../task/load/load.ts'
import type { LoadSpec } from '../task/task.ts'
import { failsOnlyAtEnd, formatThreshold, type Threshold } from '../task/thresholds/threshold.ts'
import { parseThreshold } from '../task/thresholds/threshold-parser.ts'
import type { SearchDiagnosis } from './diagnosis.ts'
import type { Preparation } from '../task/preparation.ts'

/**
 * Capacity: the highest target rate at which all thresholds of a task are met. The search first increases the rate
 * until a threshold fails, then bisects the range between the highest rate that passed and the lowest that failed.
 *
 * Any service has a bad moment, so a rate must fail twice before it counts as failed. The search also ends when the
 * generator cannot produce the load, because higher rates would then say nothing about the target.
 */
export interface CapacityOptions {
  /** First rate, in iterations per second. */
  fromRate: number
  /** Highest rate to try, in iterations per second; null: continue until a rate fails. */
  ceiling: number | null
}

/** Result of testing one rate. `untrusted`: the generator was overloaded, or arrivals were lost. */
export type HoldOutcome = 'held' | 'failed' | 'untrusted'

/** Result of a search. Rates are in iterations per second. */
export interface CapacityBounds {
  /** Highest rate that passed; null if none did. */
  holds: number | null
  /** Lowest failed rate above `holds`; null if none failed. */
  failsAt: number | null
  /** Why the search did not try higher rates; null while it is running. */
  limitedBy: 'target' | 'generator' | 'ceiling' | null
}

const GROWTH = 1.5
/** The search ends when the range between the passed and the failed rate is at most this share of the passed rate. */
const PRECISION = 0.05
const LOWEST_RATE = 1
/**
 * A rate counts as too high after this many failures. The generator counts as too weak after this many untrusted
 * results.
 */
const PROOF = 2

/** The search algorithm: proposes the next rate and records its outcome. */
export class CapacitySearch {
  readonly #options: CapacityOptions
  #holds: number | null = null
  #failsAt: number | null = null
  #weak = false
  /** The rate being tested, with the number of its failed and untrusted results so far. */
  #rate: number
  #failures = 0
  #untrusted = 0

  constructor(options: CapacityOptions) {
    this.#options = options
    this.#rate = options.ceiling === null ? options.fromRate : Math.min(options.fromRate, options.ceiling)
  }

  /** The next rate to test, in iterations per second; null when the search is complete. */
  get next(): number | null {
    return this.#isDone ? null : this.#rate
  }

  get bounds(): CapacityBounds {
    return { holds: this.#holds, failsAt: this.#failsAt, limitedBy: this.#limitedBy }
  }

  /** Records the outcome of the test at the rate {@link next}. */
  record(outcome: HoldOutcome): void {
    if (outcome === 'held') this.#holds = this.#rate
    else if (outcome === 'failed') this.#failures++
    else this.#untrusted++
    this.#weak ||= this.#untrusted >= PROOF
    if (this.#failures >= PROOF) this.#failsAt = this.#rate
    if (outcome === 'held' || this.#failures >= PROOF) this.#choose()
  }

  get #limitedBy(): CapacityBounds['limitedBy'] {
    if (this.#weak) return 'generator'
    if (!this.#isDone) return null
    return this.#failsAt === null ? 'ceiling' : 'target'
  }

  get #isDone(): boolean {
    if (this.#weak) return true
    const { ceiling } = this.#options
    if (this.#failsAt === null) return this.#holds !== null && ceiling !== null && this.#holds >= ceiling
    return this.#holds === null
      ? this.#failsAt <= LOWEST_RATE
      : this.#rate <= this.#holds ||
          this.#rate >= this.#failsAt ||
          (this.#failsAt - this.#holds) / this.#holds <= PRECISION
  }

  #choose(): void {
    this.#failures = this.#untrusted = 0
    const { ceiling } = this.#options
    if (this.#failsAt === null) this.#rate = Math.min(significant(this.#rate * GROWTH), ceiling ?? Infinity)
    else if (this.#holds === null) this.#rate = Math.max(LOWEST_RATE, significant(this.#failsAt / GROWTH))
    else this.#rate = significant((this.#holds + this.#failsAt) / 2)
  }
}

/** The test of one rate, which is a separate run. */
export interface CapacityHold {
  /** Target rate, in iterations per second. */
  rate: number
  runId: string
  /** Null while it is running, and if it was stopped. */
  outcome: HoldOutcome | null
  /** The reason for the verdict at this rate; null while it is being measured. */
  sentence: MessageData | null
  /** Set if no request got a response. */
  noResponse?: true
  achievedRate: number | null
  /** Percentiles of the response time, ms. */
  p50: number | null
  p99: number | null
  /** Share of failed iterations, 0–1. */
  errorRate: number | null
}

/** A capacity search as shown by screens and the command line. */
export interface CapacityView {
  id: string
  taskId: string
  taskName: string
  /** Name of the environment in which the task is executed, if any. */
  environment?: string
  /** Missing in searches of older versions. */
  preparation?: Preparation
  target: string
  /** Unit of all rates in this view. */
  unit: RateUnit
  thresholds: string[]
  /** Duration of each test in ms, including the time to settle. */
  holdMs: number
  status: 'running' | 'finished' | 'stopped' | 'failed'
  startedAt: number
  holds: CapacityHold[]
  /** The rate being tested, in iterations per second; null when the search has ended. */
  rate: number | null
  bounds: CapacityBounds
  /** Current progress, or the result. */
  sentence: MessageData
  /** Set at the end, if at least two rates were tested. */
  diagnosis?: SearchDiagnosis
}

/**
 * The thresholds of a search: those of the task. Adds limits for errors and for the achieved rate, unless the task has
 * its own. Leaves out totals of requests or iterations, which apply to a whole run of the task, and lower limits of
 * counts and throughput, which fail because the rate is too low.
 */
export function capacityThresholds(expressions: readonly string[]): string[] {
  const thresholds = expressions.flatMap((expression): Threshold[] => {
    const parsed = parseThreshold(expression)
    if (!parsed.ok) return []
    const { threshold } = parsed
    if (threshold.metric === 'monitor')
      return threshold.operator.startsWith('>') && threshold.unit.endsWith('/s') ? [] : [threshold]
    const isTotal =
      (threshold.metric === 'requests' || threshold.metric === 'iterations') &&
      threshold.unit === '' &&
      threshold.status === undefined
    return isTotal || failsOnlyAtEnd(threshold) ? [] : [threshold]
  })
  const has = (name: 'errors' | 'rate'): boolean =>
    thresholds.some(({ metric, step }) => metric === name && step === undefined)
  return [
    ...thresholds.map(formatThreshold),
    ...(has('errors') ? [] : ['errors<1%']),
    ...(has('rate') ? [] : ['rate>=95%']),
  ]
}

/**
 * Message while a rate is being tested.
 * @param perSecond this rate, in iterations per second.
 */
export function testingRateText(perSecond: number, unit: RateUnit): Message {
  return msg('capacity.holding', { rate: rate(perSecond, unit) })
}

/** Result of a completed search. */
export function answer(
  { holds, failsAt, limitedBy }: CapacityBounds,
  { holds: tried, unit }: Pick<CapacityView, 'holds' | 'unit'>,
): Message {
  if (limitedBy === 'generator') return generatorLimitText(holds, tried, unit)
  if (holds === null) return msg('capacity.none', { rate: rate(tried.at(-1)?.rate ?? null, unit) })
  if (failsAt === null) return msg('capacity.ceiling', { holds: rate(holds, unit) })
  return msg('capacity.found', { holds: rate(holds, unit), failsAt: rate(failsAt, unit) })
}

/** Result of a search that was stopped early. */
export function stopped({ holds }: CapacityBounds, unit: RateUnit): Message {
  return holds === null ? msg('capacity.stopped.none') : msg('capacity.stopped', { holds: rate(holds, unit) })
}

/** Result of a search that an error ended. */
export function failed(reason: Text): Message {
  return msg('capacity.failed', { reason })
}

function generatorLimitText(holds: number | null, tried: readonly CapacityHold[], unit: RateUnit): Message {
  const gave = rate(tried.at(-1)?.rate ?? null, unit)
  return holds === null
    ? msg('capacity.generator.none', { rate: gave })
    : msg('capacity.generator', { holds: rate(holds, unit), rate: gave })
}

/** A constant rate with the limits and the spacing of the given load, because the capacity depends on them. */
export function loadAtRate(load: LoadSpec, perSecond: number, duration: string): LoadSpec {
  const { connections, arrivals, maxInFlight, userPool } = load
  const cap = isClosed(load) ? undefined : connections
  return {
    rate: perSecond,
    duration,
    ...(cap === undefined ? {} : { connections: cap }),
    ...(arrivals === undefined ? {} : { arrivals }),
    ...(maxInFlight === undefined ? {} : { maxInFlight }),
    ...(userPool === undefined ? {} : { userPool }),
  }
}
