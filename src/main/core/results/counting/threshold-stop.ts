import { parseThreshold } from '../../../../shared/task/thresholds/threshold-parser.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import type { ThresholdResult } from '../../../../shared/results/summary.ts'
import { abortRulesOf } from '../../task/thresholds/abort-rules.ts'
import { canonical } from '../../task/thresholds/written-thresholds.ts'

/** Decides when a failing threshold stops a run that has `abortOnFail` set. */

/**
 * A threshold on the rate cannot stop the run before this time. Early on, many of the due iterations are still in
 * progress, so the achieved rate looks too low.
 */
const RATE_SETTLES_MS = 10_000

interface JudgedRun {
  atMs: number
  load: { warmupMs: number }
  thresholds(): ThresholdResult[]
}

/**
 * Returns the first threshold that currently fails, and would also fail without the delay caused by the generators.
 */
export function stoppingThreshold(spec: TaskSpec, run: JudgedRun, isFailing: boolean): string | null {
  const { afterMs, isDetailed } = abortRulesOf(spec)
  if (!isFailing && afterMs.size === 0) return null
  const failing = run.thresholds().find(({ ok, pending, value, withoutDelay, expression }) => {
    if (withoutDelay !== undefined || (ok && pending !== true)) return false
    const fromMs = afterMs.get(canonical(expression))
    // As in k6, a minimum that is not reached by then stops a script too, once its metric has values.
    if (fromMs !== undefined) return run.atMs >= fromMs && (!ok || (value ?? 0) > 0)
    return !ok && (spec.abortOnFail === true || !isDetailed) && mayStop(expression, run.atMs - run.load.warmupMs)
  })
  return failing?.expression ?? null
}

function mayStop(expression: string, measuredMs: number): boolean {
  const parsed = parseThreshold(expression)
  return measuredMs >= RATE_SETTLES_MS || !parsed.ok || parsed.threshold.metric !== 'rate'
}
