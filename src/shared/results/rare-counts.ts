import { sum } from '../sum.ts'
import { mergeLimits, type LimitCounts } from './limit-counts.ts'
import { mergeQueues, type QueueCounts } from './queue-counts.ts'
import { mergeRedirects, type Redirect } from './redirects.ts'

/** Counts that are zero in most runs. Tallies and summaries then leave them out. */
export interface RareCounts {
  /** How often requests were sent again, because the server had closed the connection or refused the stream. */
  resent?: number
  /** Responses with the status 401 that Digest or NTLM has answered by sending the request again. */
  challenges?: number
  /** Responses after which `retry` was to send the request again. The end of the run may have prevented that. */
  refusals?: number
  /** Requests that `retry` has sent again after a refusal. */
  retries?: number
  /** How often users have logged in again because of `relogin`. */
  relogins?: number
  /** How often the steps with `once: refresh` have renewed a login. */
  refreshes?: number
  /** How often the target has refused them. A new login follows each time. */
  refusedRefreshes?: number
  /** Iterations that took longer than `pacing`. */
  pacingMissed?: number
  /** Failed iterations that went on to their end. */
  failedAtEnd?: number
  /** Iterations that only paused, or whose steps were all skipped. Thresholds on the share of failures leave them out. */
  emptyIterations?: number
  /** Steps whose request was skipped by their code. */
  skippedSteps?: number
  /** Iterations of a script that a failure has ended before a `sleep()`. */
  pausesSkipped?: number
  /** Virtual users that a ramp had not started when the iterations or the unique rows were used up. */
  unstartedUsers?: number
  /** Virtual users that a failure or their code has stopped. */
  stoppedUsers?: number
  /** Only in results of release 0.5.0: users of a script that lacked their variables of an earlier scenario. */
  restartedUsers?: number
  /** How often a user of a task with `hold` has moved to another node, for which it closes its connections. */
  movedUsers?: number
  /** Users that a rate has needed beyond `preAllocatedVUs`. */
  unplannedUsers?: number
  /** WebSocket messages that matched `expect` although the request already had its reply. */
  extraReplies?: number
  /** WebSocket messages that a waiting step would have accepted, but that none took. */
  unreadMessages?: number
  /** How often users have waited for the moment of a `pauseUntil`, and how often they came after it. */
  punctualUsers?: number
  lateUsers?: number
  /** Cancelled iterations that were waiting for their first request when their load ended. */
  unsentAtEnd?: number
  /** Completed iterations that `cutOff` or a rate limit has ended before their last step. */
  cutShort?: number
  /** Steps with `cleanup` that failed or could not run, also because the request that creates has not told its id. */
  missedCleanups?: number
  queues?: QueueCounts[]
  rateLimits?: LimitCounts[] | undefined
  /** Where the requests that followed redirects have ended. */
  redirects?: Redirect[]
  /** Only in results of release 0.5.0: the requests with `auth` or `headers.NAME`, if these waited for a value. */
  sentWith?: Record<string, number> | undefined
}

export const RARE_COUNT_NAMES = [
  'resent',
  'challenges',
  'refusals',
  'retries',
  'relogins',
  'refreshes',
  'refusedRefreshes',
  'pacingMissed',
  'failedAtEnd',
  'emptyIterations',
  'skippedSteps',
  'unstartedUsers',
  'stoppedUsers',
  'restartedUsers',
  'movedUsers',
  'unplannedUsers',
  'pausesSkipped',
  'extraReplies',
  'unreadMessages',
  'punctualUsers',
  'lateUsers',
  'unsentAtEnd',
  'cutShort',
  'missedCleanups',
] as const

/** Returns the sums that are not zero. */
export function rareCounts(one: RareCounts, other: RareCounts = {}): RareCounts {
  const sums: RareCounts = {}
  for (const name of RARE_COUNT_NAMES) {
    const both = (one[name] ?? 0) + (other[name] ?? 0)
    if (both > 0) sums[name] = both
  }
  if (one.redirects ?? other.redirects) sums.redirects = mergeRedirects(one.redirects ?? [], other.redirects ?? [])
  if (one.queues ?? other.queues) sums.queues = mergeQueues(one.queues, other.queues)
  if (one.rateLimits ?? other.rateLimits) sums.rateLimits = mergeLimits(one.rateLimits, other.rateLimits)
  return sums
}

/**
 * The iterations that have done their work: they have neither failed, nor sent nothing, nor given up at a queue. The last two
 * are mostly the same iterations, so the larger count stands for both.
 */
export function succeededOf(
  completed: number,
  failed: number,
  { emptyIterations = 0, queues = [] }: RareCounts,
): number {
  return Math.max(0, completed - failed - Math.max(emptyIterations, sum(queues.map(({ givenUp }) => givenUp))))
}
