import { msg } from '../../messages/en/results.ts'
import type { Message } from '../../messages/message.ts'
import type { MeasuredRun } from '../counting/measured-run.ts'
import type { Evidence } from '../counting/evidence.ts'
import { SIGNIFICANT_SHARE, type LiveVerdict } from './verdict.ts'
import { judgesErrors } from './warnings.ts'
import { shownErrors } from '../counting/threshold-value.ts'
import { failedShare } from '../failed-requests.ts'

/**
 * Turns the verdict of an active run into a warning while many requests fail. Its thresholds may ignore errors, or
 * average them over a long run.
 */
export function withLiveErrors(verdict: LiveVerdict, run: MeasuredRun, evidence: Evidence): LiveVerdict {
  const sentence = verdict.tone === 'ok' || verdict.tone === 'plain' ? manyErrors(run, evidence) : null
  return sentence === null ? verdict : { ...verdict, sentence, tone: 'warn' }
}

function manyErrors(run: MeasuredRun, { totals, thresholds }: Evidence): Message | null {
  const recent = run.recent()
  if ((recent.errorRate ?? 0) > SIGNIFICANT_SHARE) return msg('live.errors.recent', { errors: shownErrors(recent) })
  if (thresholds.some(judgesErrors)) return null
  // A request can fail long before its iteration ends, or without failing it.
  const ofRequests = totals.endedRequests && failedShare(totals.endedRequests)
  const share = Math.max(totals.errorRate ?? 0, ofRequests ?? 0)
  return share > SIGNIFICANT_SHARE ? msg('live.errors', { errors: shownErrors(totals) }) : null
}
