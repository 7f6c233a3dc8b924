import { parseThreshold } from '../../task/thresholds/threshold-parser.ts'
import type { ThresholdResult } from '../summary.ts'

/** Decides when a failing threshold stops a run that has `abortOnFail` set. */

/**
 * A threshold on the rate cannot stop the run before this time. Early on, many of the due iterations are still in
 * progress, so the achieved rate looks too low.
 */
const RATE_SETTLES_MS = 10_000

/**
 * Returns the first threshold that currently fails, and would also fail without the delay caused by the generators.
 * @param measuredMs time since the end of the warm-up.
 */
export function stoppingThreshold(thresholds: readonly ThresholdResult[], measuredMs: number): string | null {
  const failing = thresholds.find(
    ({ ok, withoutDelay, expression }) => !ok && withoutDelay === undefined && mayStop(expression, measuredMs),
  )
  return failing?.expression ?? null
}

function mayStop(expression: string, measuredMs: number): boolean {
  const parsed = parseThreshold(expression)
  return measuredMs >= RATE_SETTLES_MS || !parsed.ok || parsed.threshold.metric !== 'rate'
}
