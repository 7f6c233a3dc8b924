import type { Share } from '../../../shared/cluster/cluster.ts'
import { common, union, without } from '../../../shared/cluster/share.ts'
import { measure, subdivide, split } from '../../../shared/cluster/split.ts'
import { reportsProgress } from '../../../shared/cluster/user-progress.ts'
import type { Sample } from '../../../shared/results/sample.ts'
import { hasUserRows } from '../../../shared/task/users/user-rows.ts'
import type { ClosedLoad, OpenLoad, LoadPlan } from '../../../shared/task/load/load.ts'
import type { EnginePlan } from './plan.ts'
import { ActiveUsers } from '../../../shared/cluster/active-users.ts'
import { ownedUpTo } from '../schedule/virtual-users.ts'
import type { Part } from '../schedule/thread-parts.ts'
import type { Limits } from '../threads/share-limits.ts'
import type { ThreadPlan } from '../threads/thread-messages.ts'
import type { LaneName } from '../transport/common/lane-choice.ts'
import { preAllocatedOf } from '../../../shared/task/load/script-load.ts'
import { reuseOf } from '../threads/user-threads.ts'
import { shareRequestLimit } from '../schedule/request-limit.ts'
import { addedUsers, plannedIn } from '../../../shared/cluster/added-users.ts'
import { lastMsOf } from '../../../shared/results/counting/missing-users.ts'

/** Open model: expected service time, used to estimate how many connections to open before the start. */
const EXPECTED_SERVICE_SECONDS = 0.02
/** Opening thousands of connections in advance needs much memory, and overflows the backlog of small servers. */
const MAX_WARM_CONNECTIONS = 200

/** The part of a plan that differs between threads. */
export type ThreadPart = Omit<
  ThreadPlan,
  'ticker' | 'lease' | 'data' | 'allowedHosts' | 'script' | 'token' | 'stepLanes'
>

/** Divides a plan among threads. The limits add up to those of the node. By default, the shares have equal size. */
export function threadPlans(
  { runId, spec, load, share, seed, maxInFlight }: EnginePlan,
  threads: number,
  lane: LaneName,
  parts: readonly Part[] = subdivide(share, threads).map((part) => ({ share: part })),
): ThreadPart[] {
  // Where users stay on their threads, the shares can differ in size.
  const weights = parts.map((part) => (spec.load.userPool === undefined && !part.listed ? 1 : measure(part.share)))
  const limits =
    load.model === 'closed'
      ? userLimits(load, parts, maxInFlight ?? Infinity)
      : arrivalLimits(load, measure(share), weights, maxInFlight ?? Infinity)
  // Threads that are running see a change of this limit at once.
  const requestLimit = shareRequestLimit({ runId, spec, load }, share)
  return parts.map((part, i) => ({ spec, load, share: part.share, seed, lane, requestLimit, ...limits[i]! }))
}

/** Whether a thread knows something about its users that another would not: their progress, or their login. */
export function usersStayOnThreads({ spec, load }: EnginePlan): boolean {
  const isReused = load.model === 'closed' && reuseOf(load) !== undefined
  return isReused || reportsProgress(load) || spec.load.userPool !== undefined || hasUserRows(spec)
}

/**
 * Recomputes the threads' shares after the node's share has changed, so that users stay on their thread. New users are
 * divided among the threads that have not ended.
 */
export function keepingUsers(shares: readonly Share[], share: Share, hasEnded: readonly boolean[]): Share[] {
  const running = shares.flatMap((_, index) => (hasEnded[index] === true ? [] : [index]))
  const gained = subdivide(without(share, union(shares)), running.length)
  return shares.map((own, index) => union([common(own, share), gained[running.indexOf(index)] ?? []]))
}

/**
 * How many connections a thread opens before the start, so that connecting does not distort the first second. None if
 * the load begins later, because servers close idle connections.
 */
export function warmConnections({
  load,
  share,
  maxConnections,
  maxInFlight,
}: Pick<ThreadPlan, 'load' | 'share' | 'maxConnections' | 'maxInFlight'>): number {
  if (load.model === 'open' && load.profile.waitMs !== undefined) return 0
  const wanted =
    load.model === 'closed'
      ? new ActiveUsers(load, share).at(0)
      : Math.max(1, Math.ceil(peakRate(load) * measure(share) * EXPECTED_SERVICE_SECONDS))
  return Math.min(wanted, maxConnections, maxInFlight, MAX_WARM_CONNECTIONS)
}

/**
 * How many users of a script a thread creates before the start. Closed model: all of its users. Open model: its share
 * of `preAllocatedVUs`, but at least as many as the rate is expected to need.
 */
export function initialUserCount(plan: ThreadPart): number {
  const { spec, load, share } = plan
  if (spec.script === undefined) return 0
  if (load.model === 'closed') return plannedIn(load, share)
  const preAllocated = ownedUpTo(preAllocatedOf(spec, load) ?? 0, share)
  return Math.max(warmConnections(plan), preAllocated)
}

/** How many users a share will have, as far as the task states it. */
export function plannedUsersOf({ spec, load, share }: Pick<ThreadPart, 'spec' | 'load' | 'share'>): number {
  if (load.model === 'closed') return plannedIn(load, share)
  return Math.ceil((spec.load.userPool ?? preAllocatedOf(spec, load) ?? 0) * measure(share))
}

/**
 * Returns the node's own limit of iterations if that limit caused the drops or missing users in this sample. If less than
 * half of the limit is in use, the drops have another cause.
 */
export function reachedLimit({ load, share, maxInFlight }: EnginePlan, sample: Sample): Pick<Sample, 'reachedLimit'> {
  if (maxInFlight == null) return {}
  if (load.model === 'closed') {
    const { activeUsers = 0, second } = sample
    const isHeld = activeUsers >= maxInFlight && activeUsers < new ActiveUsers(load, share).at(lastMsOf(second))
    return isHeld ? { reachedLimit: maxInFlight } : {}
  }
  if (maxInFlight >= load.maxInFlight * measure(share)) return {}
  return sample.tally.dropped > 0 && sample.inFlight + sample.queued >= maxInFlight / 2
    ? { reachedLimit: maxInFlight }
    : {}
}

/** Each virtual user has one connection and one iteration. Users are added in order, until the node has `max`. */
function userLimits(load: ClosedLoad, parts: readonly Part[], max: number): Limits[] {
  const share = union(parts.map((part) => part.share))
  const firstRefused = addedUsers(load, share)[Math.max(0, max - plannedIn(load, share))] ?? Infinity
  return parts.map(({ share: part, listed }) => {
    const own = { ...load, listed }
    const users = Math.max(1, plannedIn(own, part) + addedUsers(own, part).filter((id) => id < firstRefused).length)
    return { maxConnections: users, maxInFlight: users }
  })
}

/**
 * Divides this node's part of the limits among its threads, at least one each. @param max limit of the node itself.
 */
function arrivalLimits(load: OpenLoad, part: number, weights: readonly number[], max: number): Limits[] {
  const divide = (bound: number): number[] =>
    split(Math.max(weights.length, Math.min(max, Math.round(bound * part))), weights).map((limit) => Math.max(1, limit))
  const inFlight = divide(load.maxInFlight)
  return divide(load.maxConnections).map((maxConnections, i) => ({ maxConnections, maxInFlight: inFlight[i]! }))
}

/** Highest target rate of an open load, per second; 0 for a closed one. */
function peakRate(load: LoadPlan): number {
  return load.model === 'closed'
    ? 0
    : load.profile.pieces.reduce((peak, { target }) => Math.max(peak, target), load.profile.startRate)
}
