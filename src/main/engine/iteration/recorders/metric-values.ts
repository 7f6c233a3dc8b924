import { msg } from '../../../../shared/messages/en/own-metrics.ts'
import { english, type Text } from '../../../../shared/messages/message.ts'
import { kindOfMetric, type MetricKind } from '../../../../shared/results/counting/totals/metric-totals.ts'
import { show } from '../../../../shared/suggest.ts'
import type { OwnMetricType } from '../../../../shared/task/metric-types.ts'
import { nameProblem, partNamesOf } from '../../../../shared/task/steps/metric-names.ts'
import { ownMetricsOf } from '../../../../shared/task/thresholds/own-metrics.ts'
import type { Extractor } from '../extraction/extractor.ts'
import type { Flight } from '../state/flight.ts'
import type { MetricSink } from '../state/iteration-sink.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** Where the values of custom metrics go. */
export interface MetricTarget {
  record: (flight: Flight, kind: MetricKind, value: number) => void
  /** Removes secrets. Missing if that is done later; no text may be cut then. */
  masked?: (flight: Flight, text: string) => string
}

const NUMBER = /^([-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)\s*([a-zµμ]*)$/i
const MS_PER_UNIT = new Map(Object.entries({ '': 1, ms: 1, s: 1000, us: 1e-3, µs: 1e-3, μs: 1e-3, ns: 1e-6 }))
/** Sums of such values stay finite. */
const MAX_VALUE = 1e100
/** Each wrong value would be an error group of its own, and crowd out the others. */
const MAX_SHOWN_VALUES = 3
const MAX_CACHED_NAMES = 1000

/** Turns what steps extract and what code passes to `pm.metrics` into values of metrics. */
export class MetricValues implements MetricSink {
  onValue: MetricSink['onValue'] = null
  readonly #target: MetricTarget
  readonly #steps: NonNullable<Workload['steps']>
  readonly #parts: readonly string[]
  /** The metrics that the task names. */
  readonly #written: ReadonlyMap<string, { type: OwnMetricType; kind: MetricKind }>
  /** The valid names that code has computed, each without its secrets. */
  readonly #computed = new Map<string, string>()
  readonly #shown = new Map<string, Set<string>>()

  constructor(spec: Workload, target: MetricTarget) {
    this.#target = target
    this.#steps = spec.steps ?? []
    this.#parts = partNamesOf(spec)
    this.#written = new Map(ownMetricsOf(spec).map((one) => [one.name, { type: one.type, kind: kindOfMetric(one) }]))
  }

  ofStep(flight: Flight, extracts: readonly { extractor: Extractor }[]): Text | null {
    const metrics = this.#steps[flight.step]?.metrics
    if (metrics === undefined) return null
    let failure: Text | null = null
    for (const { extractor } of extracts) {
      const { name, extraction } = extractor
      const found = Object.hasOwn(metrics, name) ? extractor.lastFound() : null
      if (found === null) continue
      const { type, kind } = this.#written.get(name)!
      const isList =
        'which' in extraction && extraction.which === 'all' && !('form' in extraction && extraction.form === 'joined')
      for (const value of isList ? (JSON.parse(found) as unknown[]) : [found]) {
        const problem = this.#record(flight, type, kind, value)
        failure ??= problem
      }
    }
    return failure
  }

  ofCode(flight: Flight, type: OwnMetricType, name: unknown, value: unknown): void {
    if (typeof name !== 'string') throw new TypeError(english(msg('metric.nameInvalid', { name: show(name) })))
    const written = this.#written.get(name)
    if (written !== undefined && written.type !== type)
      throw new TypeError(english(msg('metric.twoTypes', { name: show(name), type: written.type, other: type })))
    const kind = written?.kind ?? {
      ...kindOfMetric({ name: this.#computedName(flight, name), type }),
      isComputed: true,
    }
    const problem = this.#record(flight, type, kind, value)
    if (problem !== null) throw new TypeError(english(problem))
  }

  #computedName(flight: Flight, name: string): string {
    const known = this.#computed.get(name)
    if (known !== undefined) return known
    const masked = this.#target.masked?.(flight, name) ?? name
    const problem = nameProblem(name, this.#parts, this.#target.masked ? show(masked) : JSON.stringify(name))
    if (problem !== null) throw new TypeError(english(problem))
    if (this.#computed.size >= MAX_CACHED_NAMES) this.#computed.clear()
    this.#computed.set(name, masked)
    return masked
  }

  #record(flight: Flight, type: OwnMetricType, kind: MetricKind, given: unknown): Text | null {
    const value = numberOf(given, type)
    if (value !== null) {
      this.#target.record(flight, kind, value)
      // Without masking, a computed name may hold a secret.
      if (kind.isComputed === undefined || this.#target.masked) this.onValue?.(flight, kind, value)
      return null
    }
    const wanted = type === 'trend' || type === 'gauge' ? 'number' : type
    return msg(`metric.needs.${wanted}`, { name: kind.name, value: this.#shownValue(flight, kind, given) })
  }

  #shownValue(flight: Flight, { name, isComputed }: MetricKind, value: unknown): Text {
    if (typeof value !== 'string') return show(value)
    const { masked } = this.#target
    if (masked === undefined) return JSON.stringify(value)
    const key = isComputed ? '' : name
    const shown = this.#shown.get(key) ?? new Set()
    if (shown.size < MAX_SHOWN_VALUES) this.#shown.set(key, shown.add(value))
    return shown.has(value) ? show(masked(flight, value)) : msg('metric.otherText')
  }
}

/** Null if a metric of this type cannot take the value. `1,5` is no number: it can mean 1.5, or two values. */
export function numberOf(given: unknown, type: OwnMetricType): number | null {
  if (type === 'rate' && (typeof given === 'boolean' || typeof given === 'string')) {
    const word = String(given).trim().toLowerCase()
    if (word === 'true' || word === 'false') return Number(word === 'true')
  }
  const value = typeof given === 'string' ? parseNumber(given, type === 'time') : given
  if (typeof value !== 'number' || !(Math.abs(value) <= MAX_VALUE)) return null
  if (type === 'rate') return value === 0 || value === 1 ? value : null
  return type === 'counter' && value < 0 ? null : value
}

function parseNumber(text: string, isTime: boolean): number | null {
  const [, digits, unit = ''] = (text.length <= 100 && NUMBER.exec(text.trim())) || []
  if (digits === undefined || unit === '') return digits === undefined ? null : Number(digits)
  const factor = isTime ? MS_PER_UNIT.get(unit.toLowerCase()) : undefined
  return factor === undefined ? null : Number((Number(digits) * factor).toPrecision(15))
}
