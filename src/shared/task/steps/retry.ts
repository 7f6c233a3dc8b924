import { parseDuration } from '../../duration.ts'
import type { RetrySpec, StepSpec } from '../task.ts'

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

/**
 * The wait after a response without `Retry-After`: from a half to one and a half times the doubled back-off, so that users
 * who were refused together do not return together.
 * @param retries how many have been sent. @param random from 0 to 1.
 */
export function backoffMs(rule: RetryRule, retries: number, random: number): number {
  return Math.min(MAX_RETRY_WAIT_MS, rule.backoffMs * 2 ** retries * (0.5 + random))
}

/** How often a step can be sent again. */
export function retriesOf({ retry }: Pick<StepSpec, 'retry'>): number {
  return retry === undefined ? 0 : retryRule(retry).times
}
