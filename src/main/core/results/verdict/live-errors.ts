import { percent } from '../../../../shared/format.ts'
import { msg } from '../../../../shared/messages/en/results.ts'
import type { Message } from '../../../../shared/messages/message.ts'
import type { MeasuredRun } from '../counting/measured-run.ts'
import type { Evidence } from '../../../../shared/results/verdict/evidence.ts'
import { SIGNIFICANT_SHARE, type LiveVerdict } from './verdict.ts'
import { judgesErrors } from './warnings.ts'

/**
 * Turns the verdict of an active run into a warning while many requests fail. Its thresholds may ignore errors, or
 * average them over a long run.
 */
export function withLiveErrors(verdict: LiveVerdict, run: MeasuredRun, evidence: Evidence): LiveVerdict {
  const sentence = verdict.tone === 'ok' || verdict.tone === 'plain' ? manyErrors(run, evidence) : null
  return sentence === null ? verdict : { ...verdict, sentence, tone: 'warn' }
}

function manyErrors(run: MeasuredRun, { totals, thresholds }: Evidence): Message | null {
  const recent = run.recent().errorRate ?? 0
  if (recent > SIGNIFICANT_SHARE) return msg('live.errors.recent', { errors: percent(recent) })
  if (thresholds.some(judgesErrors)) return null
  const share = Math.max(totals.errorRate ?? 0, shareOfFailedRequests(run))
  return share > SIGNIFICANT_SHARE ? msg('live.errors', { errors: percent(share) }) : null
}

/** A request can fail long before its iteration ends, or without failing it. */
function shareOfFailedRequests(run: MeasuredRun): number {
  const { total, parts } = run.measured()
  const steps = total.steps.filter((_, i) => parts[i]?.transaction !== true)
  const sum = (name: 'requests' | 'failed'): number => steps.reduce((all, step) => all + step[name], 0)
  return sum('failed') / Math.max(1, sum('requests'))
}
