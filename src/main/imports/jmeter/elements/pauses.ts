import type { PlanElement } from '../document/plan.ts'
import type { PlanValues } from '../variables/values.ts'

/** A task draws its pauses uniformly from a range. Other distributions become the range with their mean and spread. */

export interface Pause {
  /** Negative if no range of real pauses has that much spread. */
  minMs: number
  maxMs: number
}

export function pauseWith(mean: number, variance: number): Pause {
  const half = Math.sqrt(3 * Math.max(0, variance))
  return { minMs: mean - half, maxMs: mean + half }
}

/** The means of independent pauses add up, and so do their variances. */
export function sumOfPauses(pauses: readonly Pause[]): Pause {
  const { minMs, maxMs } = pauseWith(
    pauses.reduce((sum, one) => sum + (one.minMs + one.maxMs) / 2, 0),
    pauses.reduce((sum, one) => sum + (one.maxMs - one.minMs) ** 2 / 12, 0),
  )
  return { minMs: Math.round(minMs), maxMs: Math.round(maxMs) }
}

/** JMeter takes the absolute value of a negative result, which raises the mean. */
export function gaussianPause(offset: number, deviation: number): Pause {
  const points = Array.from({ length: 1601 }, (_, i) => (i - 800) / 100)
  const weightOf = (z: number): number => Math.exp(-(z ** 2) / 2) / Math.sqrt(2 * Math.PI) / 100
  const mean = points.reduce((sum, z) => sum + weightOf(z) * Math.abs(offset + z * deviation), 0)
  return pauseWith(mean, offset ** 2 + deviation ** 2 - mean ** 2)
}

/** The property `timer.factor` scales the random timers, and no others. */
export function factorOf({ type }: PlanElement, values: PlanValues): number {
  return type.endsWith('RandomTimer') ? Math.max(0, values.number('${__P(timer.factor,1)}', 1)) : 1
}
