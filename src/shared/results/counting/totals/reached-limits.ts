import { sum } from '../../../sum.ts'
import { dueBefore, type LoadPlan } from '../../../task/load/load.ts'
import type { Sample } from '../../sample.ts'
import type { Point } from '../../summary.ts'

/** A limit is reported only if it held iterations back for more than this share of the run. */
const MIN_SHARE = 0.05
/**
 * The connection limit counts as reached when this share of it is in use. The limit is divided among nodes and threads,
 * and they do not all use up their parts at the same time.
 */
const CONNECTIONS_IN_USE = 0.95

/** The limits of the generator that held the load back; null for each one that did not. */
export interface HoldingLimits {
  /** The connection limit, if iterations waited for a connection. */
  connections: number | null
  /** The limit of iterations in progress, if arrivals were dropped because of it. */
  iterations: number | null
  /** The value of `--node-max-in-flight` on a node that dropped arrivals or added no more users because of it. */
  ofNode: number | null
  /** The value of `--max-rate` on a node where it has held the load back. */
  maxRate: number | null
}

/** All fields are missing in a state saved by an older version. */
export interface SavedLimits {
  /** Seconds in which iterations waited because all allowed connections were in use. */
  crowdedSeconds?: number
  /** Seconds in which arrivals were dropped because too many iterations were in progress. */
  droppingSeconds?: number
  /** The arrivals that were dropped in those seconds. */
  dropped?: number
  /** The limit that a node last reported as reached, the second of that report, and the number of such seconds. */
  nodeLimit?: { iterations: number; lastSecond: number; seconds: number }
  /** The same for `--max-rate`. */
  rateLimit?: { maxRate: number; lastSecond: number; seconds: number }
}

/** Counts the seconds in which a limit of the generator held the load back, so that the target is not blamed for it. */
export class ReachedLimits {
  #waitingSeconds: number
  #droppingSeconds: number
  #dropped: number
  #nodeLimit: SavedLimits['nodeLimit']
  #rateLimit: SavedLimits['rateLimit']

  constructor(saved: SavedLimits = {}) {
    this.#dropped = saved.dropped ?? 0
    this.#waitingSeconds = saved.crowdedSeconds ?? 0
    this.#droppingSeconds = saved.droppingSeconds ?? 0
    this.#nodeLimit = saved.nodeLimit
    this.#rateLimit = saved.rateLimit
  }

  addSample({ second, reachedLimit, maxRate }: Sample): void {
    if (maxRate !== undefined && second > (this.#rateLimit?.lastSecond ?? -1))
      this.#rateLimit = { maxRate, lastSecond: second, seconds: (this.#rateLimit?.seconds ?? 0) + 1 }
    const { lastSecond = -1, seconds = 0 } = this.#nodeLimit ?? {}
    if (reachedLimit !== undefined && second > lastSecond)
      this.#nodeLimit = { iterations: reachedLimit, lastSecond: second, seconds: seconds + 1 }
  }

  /** Adds a closed second after the warm-up. */
  addPoint({ queued, inFlight, connections, dropped }: Point, load: LoadPlan): void {
    if (load.model === 'closed') return
    // Over HTTP/2, the connection limit applies to concurrent requests.
    if (queued > 0 && Math.max(inFlight, connections) >= CONNECTIONS_IN_USE * load.maxConnections)
      this.#waitingSeconds++
    // If less than half of the limit is in use, the drops have another cause, such as a data file with no rows left.
    if (dropped === 0 || inFlight + queued < load.maxInFlight / 2) return
    this.#droppingSeconds++
    this.#dropped += dropped
  }

  /** @param atMs progress of the run. */
  limits(load: LoadPlan, atMs: number): HoldingLimits {
    const isLasting = (seconds: number): boolean => seconds > 0 && seconds * 1000 > MIN_SHARE * (atMs - load.warmupMs)
    const maxRate = this.#rateLimit !== undefined && isLasting(this.#rateLimit.seconds) ? this.#rateLimit.maxRate : null
    const ofNode =
      this.#nodeLimit !== undefined && isLasting(this.#nodeLimit.seconds) ? this.#nodeLimit.iterations : null
    if (load.model === 'closed') return { connections: null, iterations: null, ofNode, maxRate }
    const due = Math.max(0, dueBefore(load.profile, atMs) - dueBefore(load.profile, load.warmupMs))
    return {
      maxRate,
      connections: isLasting(this.#waitingSeconds) ? load.maxConnections : null,
      // A spike can lose much of the load in a few seconds.
      iterations: isLasting(this.#droppingSeconds) || this.#dropped > MIN_SHARE * due ? load.maxInFlight : null,
      ofNode,
    }
  }

  save(): SavedLimits {
    return {
      crowdedSeconds: this.#waitingSeconds,
      droppingSeconds: this.#droppingSeconds,
      dropped: this.#dropped,
      ...(this.#rateLimit === undefined ? {} : { rateLimit: this.#rateLimit }),
      ...(this.#nodeLimit === undefined ? {} : { nodeLimit: this.#nodeLimit }),
    }
  }
}

/** The limits of several scenarios together. Those of a scenario add up; those of a node are the same for all. */
export function mergeLimits(scenarios: readonly HoldingLimits[]): HoldingLimits {
  const reached = <Name extends keyof HoldingLimits>(name: Name) => scenarios.flatMap((one) => one[name] ?? [])
  const total = (limits: number[]): number | null => (limits.length === 0 ? null : sum(limits))
  return {
    connections: total(reached('connections')),
    iterations: total(reached('iterations')),
    ofNode: reached('ofNode')[0] ?? null,
    maxRate: reached('maxRate')[0] ?? null,
  }
}
