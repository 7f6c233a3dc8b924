import { parseThreshold } from '../../../task/thresholds/threshold-parser.ts'
import { metricOfThreshold } from '../../../task/thresholds/metric-table.ts'
import type { ThresholdResult } from '../../summary.ts'
import { canonical } from '../../../task/thresholds/written-thresholds.ts'
import type { ExpandedTask } from '../../../task/scenarios/scenarios.ts'

/** Decides when a failing threshold stops a run that has `abortOnFail` set. */

/**
 * A threshold on the rate cannot stop the run before this time. Early on, many of the due iterations are still in
 * progress, so the achieved rate looks too low.
 */
const RATE_SETTLES_MS = 10_000

interface JudgedRun {
  atMs: number
  load: { warmupMs: number }
  inProgress: number
  ledger(): { completed: number }
  thresholds(): ThresholdResult[]
}

/**
 * Returns the first threshold that currently fails, and would also fail without the delay caused by the generators.
 */
export function stoppingThreshold(spec: ExpandedTask, run: JudgedRun, isFailing: boolean): string | null {
  const { afterMs, isDetailed } = spec.abortRules
  if (!isFailing && afterMs.size === 0) return null
  const failing = run.thresholds().find(({ ok, pending, value, withoutDelay, expression }) => {
    if (withoutDelay !== undefined || (ok && pending !== true)) return false
    const fromMs = afterMs.get(canonical(expression))
    // As in k6, a minimum that is not reached by then stops a script too, once its metric has values.
    if (fromMs !== undefined) return run.atMs >= fromMs && (!ok || (value ?? 0) > 0)
    return !ok && (spec.abortOnFail === true || !isDetailed) && mayStop(expression, value ?? 0, run)
  })
  return failing?.expression ?? null
}

function mayStop(expression: string, value: number, run: JudgedRun): boolean {
  const parsed = parseThreshold(expression)
  if (!parsed.ok) return true
  const { metric, operator, limit } = parsed.threshold
  if (parsed.threshold.everyMs !== undefined) return true
  if (metric === 'rate') return run.atMs - run.load.warmupMs >= RATE_SETTLES_MS
  const row = metricOfThreshold(parsed.threshold)
  if (row?.kind !== 'share' || row.about !== 'failures') return true
  if (row.better === 'higher') return operator.startsWith('<') || !mayBeChance(1 - value / 100, 1 - limit / 100, run)
  return operator.startsWith('>') || !mayBeChance(value / 100, limit / 100, run)
}

/**
 * While most iterations are still in progress, a share of failures must exceed its limit by two standard errors. One
 * failure among the first 15 visits does not show that 5 % of them fail.
 */
function mayBeChance(share: number, limit: number, run: JudgedRun): boolean {
  const { completed } = run.ledger()
  return (
    run.inProgress > completed && share - limit < 2 * Math.sqrt((limit * (1 - limit)) / (completed + run.inProgress))
  )
}
