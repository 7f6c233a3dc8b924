import { parseThreshold } from '../task/threshold-parser.ts'
import type { RunEvent, ThresholdResult } from './summary.ts'

/** Decides when a failing threshold stops a run that has `abortOnFail` set. */

/**
 * A threshold on the rate cannot stop the run before this time. Early on, many of the due iterations are still in
 * progress, so the achieved rate looks too low.
 */
const RATE_SETTLES_MS = 10_000
/** A run normally stops within this time after the second in which a threshold failed. */
const STOP_DELAY_MS = 5000

/**
 * Whether a threshold currently fails, and would also fail without the delay caused by the generators.
 * @param measuredMs time since the end of the warm-up.
 */
export function isStoppedBy(thresholds: readonly ThresholdResult[], measuredMs: number): boolean {
  return thresholds.some(
    ({ ok, withoutDelay, expression }) => !ok && withoutDelay === undefined && mayStop(expression, measuredMs),
  )
}

function mayStop(expression: string, measuredMs: number): boolean {
  const parsed = parseThreshold(expression)
  return measuredMs >= RATE_SETTLES_MS || !parsed.ok || parsed.threshold.metric !== 'rate'
}

/** The threshold that was failing when the run was stopped, or null. The last responses may have made it pass again. */
export function failingAtStop(events: readonly RunEvent[], stopMs: number, warmupMs: number): string | null {
  const failing = new Set<string>()
  for (const { kind, atMs, detail } of events) {
    if (detail['scenario'] !== undefined) continue
    const expression = String(detail['expression'])
    if (kind === 'threshold-crossed' && atMs <= stopMs) failing.add(expression)
    if (kind === 'threshold-recovered' && atMs < stopMs - STOP_DELAY_MS) failing.delete(expression)
  }
  return [...failing].find((expression) => mayStop(expression, stopMs - warmupMs)) ?? null
}
