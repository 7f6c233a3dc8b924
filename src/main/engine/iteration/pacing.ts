import { parseThinkTime } from '../../../shared/task/workload/steps.ts'
import { seededRandom } from '../request/random-values.ts'
import type { Iteration } from './iteration.ts'

/** A start that is late by less than this part of the pacing does not move later ones, so timer delays do not add up. */
const TOLERATED_DELAY = 0.1

/** Returns the pause after an iteration that ends now, ms. @param thinkMs the think time of its last step. */
export type Pacing = (iteration: Iteration, now: number, thinkMs: number) => number

export function compilePacing(pacing: string, seed: number): Pacing {
  const { minMs, maxMs } = parseThinkTime(pacing)!
  return (iteration, now, thinkMs) => {
    const { user, dueAt, n } = iteration
    const ms = minMs + seededRandom(seed ^ 0x3c6ef372, n) * (maxMs - minMs)
    const isOnTime = Math.abs(dueAt - user.nextDueAt) < ms * TOLERATED_DELAY
    user.nextDueAt = (isOnTime ? user.nextDueAt : dueAt) + ms
    iteration.missedPacing = now + thinkMs - dueAt > ms
    return Math.max(thinkMs, user.nextDueAt - now)
  }
}
