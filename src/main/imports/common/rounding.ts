import { SLOW_RATE } from '../../../shared/task/load/rate-text.ts'
import type { LoadSpec } from '../../../shared/task/task.ts'

/** Rounds a rate to four decimals, which are enough for the exact number of iterations in an hour. */
export function rounded(rate: number): number {
  return Number(rate.toFixed(4))
}

/** A slow rate is rounded and written per hour. */
export function constantRate(rate: number): Pick<LoadSpec, 'shownPer'> & { rate: number } {
  return rate < SLOW_RATE ? { rate: rounded(rate * 3600) / 3600, shownPer: 'h' } : { rate: rounded(rate) }
}
