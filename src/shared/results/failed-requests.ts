import type { StepResult, Summary } from './summary.ts'

/** Requests that have ended, and the failed ones among them. */
export type RequestCounts = Pick<StepResult, 'requests' | 'failed'>

/** Adds up steps or scenarios. Transactions are left out, because their requests are those of their steps. */
export function sumOfRequests(parts: readonly (RequestCounts & Pick<StepResult, 'transaction'>)[]): RequestCounts {
  const sum = (name: keyof RequestCounts): number =>
    parts.reduce((all, part) => (part.transaction ? all : all + part[name]), 0)
  return { requests: sum('requests'), failed: sum('failed') }
}

export function endedRequestsOf(summary: Pick<Summary, 'steps' | 'scenarios'>): RequestCounts {
  return sumOfRequests((summary.scenarios ?? [summary]).flatMap(({ steps }) => steps))
}

/** 0–1; null if no request has ended. */
export function failedShare({ requests, failed }: RequestCounts): number | null {
  return requests === 0 ? null : Math.min(1, failed / requests)
}
