import { answersOf } from '../counting/totals/answers.ts'
import type { RunView } from '../run.ts'
import type { Distribution, StepResult } from '../summary.ts'

/**
 * The responses with one status, for the status bar and its legend. `token` is the colour token. Status 0 means no
 * response.
 */
export interface StatusShare {
  status: number
  count: number
  token: string
  /** Their response times, if known. */
  times: Distribution | undefined
  /** Only for status 0: some of the responses may have begun, and then broken off or been unreadable. */
  mayHaveBegun?: true
}

export interface StatusCounts extends Pick<RunView, 'statusCodes' | 'responseTimeByStatus' | 'errors'> {
  totals: { completed: number; failed: number }
}

/** All status codes in ascending order, then the iterations without a response. */
export function statusShares({ statusCodes, responseTimeByStatus, totals, errors }: StatusCounts): StatusShare[] {
  const unanswered = totals.completed - answersOf(totals, errors, statusCodes)
  const known = answered(statusCodes, responseTimeByStatus)
  const none = { status: 0, count: unanswered, token: 'code-none', times: undefined }
  return unanswered > 0 ? [...known, { ...none, ...(errors.some(mayFollowStatus) && { mayHaveBegun: true }) }] : known
}

/** Whether a request can fail in this way after its status has arrived. */
function mayFollowStatus({ kind, message }: StatusCounts['errors'][number]): boolean {
  return kind === 'timeout' ? message.startsWith('response not complete') : ['reset', 'eof', 'protocol'].includes(kind)
}

/** The statuses of a step if it has several, because its own times then hide theirs. Otherwise empty. */
export function mixedStatuses({
  statusCodes = {},
  responseTimeByStatus,
}: Pick<StepResult, 'statusCodes' | 'responseTimeByStatus'>): StatusShare[] {
  return Object.keys(statusCodes).length < 2 ? [] : answered(statusCodes, responseTimeByStatus)
}

function answered(counts: Record<string, number>, times: Record<string, Distribution> = {}): StatusShare[] {
  return Object.entries(counts)
    .filter(([, n]) => n > 0)
    .map(([status, n]) => ({ status: Number(status), count: n, token: tokenOf(Number(status)), times: times[status] }))
    .sort((a, b) => a.status - b.status)
}

function tokenOf(status: number): string {
  if (status >= 500) return 'code-5xx'
  if (status >= 400) return 'code-4xx'
  return status >= 300 ? 'code-3xx' : 'code-2xx'
}
