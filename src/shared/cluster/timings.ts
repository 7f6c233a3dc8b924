import { AppError } from '../errors.ts'

/**
 * This file has all time limits that decide which nodes are alive, which is master, and which may send load.
 *
 * The times in this interface (ms) can be changed for work other than load tests. All nodes of a cluster should use the
 * same values.
 */
export interface Timings {
  /** How often a node sends a heartbeat, which also fetches its manifest. */
  heartbeatMs: number
  /** How often a master renews its lease. */
  renewMs: number
  /** How long a lease is valid without being renewed. */
  leaseTtlMs: number
  /** How long before the end of its lease a master stops acting. */
  leaseMarginMs: number
  /**
   * How long a worker goes on sending load after its last answered heartbeat. Infinity: without limit, where contact
   * cannot be lost.
   */
  runLeaseMs: number
  /** The longest time that a worker keeps sending load without a master, or without a manifest from one. */
  ordersMs: number
  /** How long a node must be silent before its work is given to others. By then it has certainly stopped sending. */
  lostAfterMs: number
  /** Like `lostAfterMs`, for a node whose connection to Redis is known to be closed. */
  goneAfterMs: number
  /** How long nodes leave the election of a master to the sentinels, if there are any. */
  sentinelGraceMs: number
  /** Without sentinels, how much longer each node waits than the next better candidate. */
  raceStepMs: number
  /** How long a leaving node waits at most for its work to be taken over. */
  leaveMs: number
}

export const TIMINGS: Readonly<Timings> = {
  heartbeatMs: 1000,
  renewMs: 1000,
  leaseTtlMs: 5000,
  leaseMarginMs: 500,
  runLeaseMs: 10_000,
  ordersMs: 60_000,
  lostAfterMs: 12_000,
  goneAfterMs: 3000,
  sentinelGraceMs: 6000,
  raceStepMs: 300,
  leaveMs: 8000,
}

/** Longest time that a timer can wait, ms. */
const NEVER_MS = 2 ** 31 - 1

/**
 * For a single machine, which cannot lose contact with itself. If other programs use nearly all of its CPU time, its
 * heartbeats can be many seconds late, and it must not count as lost.
 */
export const ALONE: Readonly<Pick<Timings, 'leaseTtlMs' | 'runLeaseMs' | 'lostAfterMs' | 'goneAfterMs'>> = {
  leaseTtlMs: NEVER_MS,
  runLeaseMs: Infinity,
  lostAfterMs: Infinity,
  goneAfterMs: Infinity,
}

/**
 * An observer that polls this much later than planned (ms) was itself paused or cut off, so it does not know what has
 * happened in the meantime. A reply that took longer than this is outdated.
 */
export const OWN_PAUSE_MS = 1500
/** A thread reports each second. After a longer silence than this, its code counts as an endless loop, ms. */
export const ENDLESS_AFTER_MS = 30_000
/** A living node sends its next heartbeat within this time, ms. */
export const NEXT_HEARTBEAT_MS = 1500
/** A node with a heartbeat within this time is preferred as master, ms. */
export const RECENT_MS = 2000
/** A node that has been silent for longer may have ended, ms. */
export const QUIET_MS = 2500
/** A master that does not renew its lease for this long is shown as missing, ms. */
export const UNRENEWED_MS = 3000
/** After this much silence (ms), a sentinel considers a master down, and a node cannot be elected. */
export const DOWN_MS = 4000
/** A node that has been silent for this long is shown as lost, ms. */
export const SHOWN_AS_LOST_MS = 5000
/**
 * A master is replaced when another release has been entitled to lead for this long, ms. It is longer than `DOWN_MS`,
 * because dead nodes look alive at first, and lets the master count the last samples of its run.
 */
export const CHANGE_RELEASE_MS = 6000
/** A run that no node can send fails after this long under the same master, ms. Until then nodes may come back or join. */
export const NO_NODE_MS = 15_000
/** A run starts without a node that is still preparing after this long, ms. */
export const READY_WITHIN_MS = 20_000
/**
 * The process that has started a run gives it up after this long without Redis or without a master, ms. So a command ends
 * within a minute, unless its teardown must wait for the workers.
 */
export const GIVE_UP_MS = 55_000
/** No master begins a start that is older than this, ms. Its process may have given up, and executed the teardown. */
export const START_KEPT_MS: number = GIVE_UP_MS - 5000
/** A run that Redis has lost is given up if no master has restored it within this time, ms. */
export const RESTORED_WITHIN_MS = 16_000
/** How long a node keeps results that it cannot deliver, and a run waits for them while Redis is full, ms. */
export const RESULTS_KEPT_MS = 300_000
/** After this long a lost node is removed from all lists, ms. */
export const FORGOTTEN_MS = 600_000

/** The time limits of an election by the sentinels, ms. */
export const SENTINEL_TIMES = {
  /** How long a "master is down" report stays valid. */
  opinion: 3000,
  /** Time limit for a sentinel to collect the votes of the others. */
  candidacy: 1500,
  /** If an elected node has not become master within this time, the next one may try. */
  deputyStep: 2000,
  /** How long the result of an election is valid. */
  election: 8000,
  /** How long a silent sentinel counts as alive. */
  alive: 5000,
  /** How long a silent sentinel counts towards the size of a majority. */
  registered: 600_000,
} as const

/**
 * Applies changes to the default times. Throws AppError `bad-input` if the times do not fit together: the cluster is
 * safe only if some are longer than others.
 */
export function timingsOf(changes: Partial<Timings> = {}): Timings {
  const timings = { ...TIMINGS, ...changes }
  const { heartbeatMs, renewMs, leaseTtlMs, leaseMarginMs, runLeaseMs, lostAfterMs, goneAfterMs } = timings
  for (const [name, ms] of Object.entries(timings)) demand(ms >= 0, `${name} must not be negative`)
  demand(heartbeatMs > 0, 'heartbeatMs must be more than 0')
  demand(
    leaseTtlMs - leaseMarginMs >= 3 * renewMs,
    'leaseTtlMs minus leaseMarginMs must be at least three times renewMs',
  )
  demand(runLeaseMs >= 3 * heartbeatMs, 'runLeaseMs must be at least three times heartbeatMs')
  demand(
    runLeaseMs === Infinity || lostAfterMs > runLeaseMs + 1000,
    'lostAfterMs must be more than a second longer than runLeaseMs, so that no load is given away that its node still sends',
  )
  demand(runLeaseMs === Infinity || timings.ordersMs > runLeaseMs, 'ordersMs must be more than runLeaseMs')
  demand(goneAfterMs > 2 * heartbeatMs, 'goneAfterMs must be more than two times heartbeatMs')
  return timings
}

function demand(holds: boolean, what: string): void {
  if (!holds) throw new AppError('bad-input', `The cluster's times do not fit together: ${what}.`)
}
