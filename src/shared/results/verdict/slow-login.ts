import { latency } from '../../format.ts'
import { msg } from '../../messages/en/results.ts'
import type { Message } from '../../messages/message.ts'
import type { ScenarioSpec } from '../../task/task.ts'
import { thresholdOf } from '../../task/thresholds/threshold-parser.ts'
import { EACH_TRANSACTION } from '../../task/thresholds/threshold.ts'
import { isTimeLimit } from '../counting/figures/slow-parts.ts'
import type { StepResult, ThresholdResult } from '../summary.ts'

/**
 * Reports if the steps that run once per user take longer together than a transaction may, although each meets that
 * limit. A page may load all its data there. Those with a time limit of their own are left out.
 */
export function slowLogin(
  spec: Pick<ScenarioSpec, 'steps'>,
  steps: readonly StepResult[],
  thresholds: readonly ThresholdResult[],
): Message | null {
  const limits = thresholds.flatMap(({ expression, ok }) => {
    const threshold = thresholdOf({ expression })
    return threshold !== null && isTimeLimit(threshold) ? [{ ...threshold, expression, ok }] : []
  })
  const ofLogin = new Set(spec.steps?.flatMap(({ name, once }) => (once === 'user' ? name : [])))
  // Unlike percentiles, means can be added up.
  const times = steps
    .filter(({ name }) => ofLogin.has(name) && !limits.some(({ step }) => step === name))
    .map(({ name, serviceTime }) => ({ name, ms: serviceTime.mean ?? 0 }))
    .sort((a, b) => b.ms - a.ms)
  const totalMs = times.reduce((sum, { ms }) => sum + ms, 0)
  const missed = limits.find(({ step, ok, limit }) => step === EACH_TRANSACTION && ok && totalMs > limit)
  if (missed === undefined) return null
  return msg('warning.long-login', { expression: missed.expression, value: latency(totalMs), name: times[0]!.name })
}
