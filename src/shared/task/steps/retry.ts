import { parseDuration } from '../../duration.ts'
import type { RetrySpec } from '../task.ts'

export const MAX_RETRIES = 10
/** The longest wait before a retry. A back-off stops doubling here, and a longer `Retry-After` fails the step. */
export const MAX_RETRY_WAIT_MS = 120_000
export const DEFAULT_RETRY = { status: [429, 503], times: 3, backoff: '1s' } satisfies Required<RetrySpec>

/** The `retry` of a step, with its defaults. */
export interface RetryRule {
  statuses: readonly number[]
  times: number
  backoffMs: number
}

export function retryRule(retry: true | RetrySpec): RetryRule {
  const { status, times, backoff } = { ...DEFAULT_RETRY, ...(retry === true ? {} : retry) }
  return { statuses: [status].flat(), times, backoffMs: parseDuration(backoff) ?? 0 }
}
