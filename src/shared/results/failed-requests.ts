import type { HeldResult, Ledger, StepResult } from './summary.ts'

/** Requests that have ended, and the failed ones among them. */
export type RequestCounts = Pick<StepResult, 'requests' | 'failed'>

/**
 * Adds up steps or scenarios. Transactions are left out, because their requests are those of their steps. So are steps
 * that failed before they had a request.
 */
export function sumOfRequests(
  parts: readonly (RequestCounts & Pick<StepResult, 'transaction' | 'unsent'>)[],
): RequestCounts {
  const sum = (name: keyof RequestCounts): number =>
    parts.reduce((all, part) => (part.transaction ? all : all + part[name] - (part.unsent ?? 0)), 0)
  return { requests: sum('requests'), failed: sum('failed') }
}

/**
 * A lost connection is a failure of the request that opened it. So the connections that were opened before the measured
 * time count as requests of it.
 */
export function withHeld(
  { requests, failed }: RequestCounts,
  held: Partial<Pick<HeldResult, 'fromWarmup' | 'mostOpen'>> | null | undefined,
): RequestCounts {
  return { requests: Math.max(requests + (held?.fromWarmup ?? 0), held?.mostOpen ?? 0, failed), failed }
}

/** 0–1; null if no request has ended. */
export function failedShare({ requests, failed }: RequestCounts): number | null {
  return requests === 0 ? null : Math.min(1, failed / requests)
}

/** The share of failed iterations, 0–1; null if none has completed. */
export function failureRate({ failed, completed }: Pick<Ledger, 'failed' | 'completed'>): number | null {
  return completed === 0 ? null : failed / completed
}

/** Like {@link failureRate}, for the headline of a run, which stores 0 if no iteration has completed. */
export function headlineFailureRate(headline: { errorRate: number; achievedRate: number }): number | null {
  return headline.errorRate === 0 && headline.achievedRate === 0 ? null : headline.errorRate
}
