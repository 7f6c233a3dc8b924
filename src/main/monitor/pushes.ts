import type { MetricSample } from './samples.ts'

/** The interval at which OpenTelemetry's SDKs push by default. */
const DEFAULT_PERIOD_MS = 60_000
/** After this many periods without a change, a push has brought the same values. */
const OVERDUE = 1.5
/** Values that stay for this long are worth a warning. */
const RARE_MS = 4500
const REMEMBERED_PERIODS = 3

/**
 * Finds out when a service has pushed its metrics. A collector repeats them until the next push, by default without
 * their time, so a push shows only in that some value changes.
 */
export class Pushes {
  /** Whether values have been repeated for so long that they show no single seconds. */
  areRare = false
  #fingerprint: number
  /** When the values last changed, or were first seen. */
  #changedAt: number
  #hasChanged = false
  #periods: number[] = []

  constructor(fingerprint: number, now: number) {
    this.#fingerprint = fingerprint
    this.#changedAt = now
  }

  /** Returns what the samples of the service lack. The first values are of unknown age, so no rate begins with them. */
  see(fingerprint: number, now: number): Pick<MetricSample, 'at' | 'origin'> {
    if (fingerprint !== this.#fingerprint) {
      if (this.#hasChanged) this.#periods = [now - this.#changedAt, ...this.#periods].slice(0, REMEMBERED_PERIODS)
      this.#fingerprint = fingerprint
      this.#changedAt = now
      this.#hasChanged = true
      return { at: now }
    }
    const period = Math.max(1, Math.min(...this.#periods))
    const age = now - this.#changedAt
    // A service that has been seen to push often is only idle.
    if (Math.min(age, period) >= RARE_MS) this.areRare = true
    const expected = Number.isFinite(period) ? period : DEFAULT_PERIOD_MS
    const equalPushes = Math.max(0, Math.floor(age / expected - OVERDUE) + 1)
    if (!this.#hasChanged && equalPushes === 0) return { origin: NaN }
    return { at: this.#changedAt + equalPushes * expected }
  }
}

const FLOAT = new Float64Array(1)
const HALVES = new Int32Array(FLOAT.buffer)

/** Adds a value to a hash that does not depend on the order of the values. */
export function withValue(fingerprint: number, value: number): number {
  FLOAT[0] = value
  const mixed = Math.imul(HALVES[0]! ^ Math.imul(HALVES[1]! ^ (HALVES[1]! >>> 15), 0x85ebca6b), 0xc2b2ae35)
  return (fingerprint + (mixed ^ (mixed >>> 13)) + 1) | 0
}
