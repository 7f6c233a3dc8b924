import { msg } from '../../../shared/messages/en/cluster.ts'
import { ulid } from 'ulid'
import { QUIET_MS } from '../../../shared/cluster/timings.ts'
import type { HeartbeatReply, LastHeartbeat } from '../../backend/cluster-state.ts'
import { VERSION } from '../../../shared/version.ts'

/**
 * What a node says of its protocol. Each release has its own, so any message between nodes can change freely. Only the
 * fields of `nodeShape` and the lease must stay, because releases find each other by them.
 *
 * The numbers never change. Releases up to 0.5.0 read only them: `major` keeps their nodes from giving us work, and
 * with a lower `minor` they would take us for an outdated node.
 */
export const PROTOCOL = { major: 2, minor: 5, release: VERSION }

/** Identifies one process of a node. After a restart, the node has the same id but a new boot id. */
export interface Boot {
  nodeId: string
  boot: string
}

export function bootKey({ nodeId, boot }: Boot): string {
  return `${nodeId}#${boot}`
}

/** Returns a random boot id. Ids sort by their start time. */
export function newBoot(): string {
  return ulid()
}

/**
 * Two heartbeats of another process must be at least this far apart to show that it is alive, ms. Heartbeats that
 * arrive together may be the delayed last ones of a dead process.
 */
const MIN_HEARTBEAT_GAP_MS = 400

/**
 * `sole`: no other process uses this id. `unsure`: another process sent one heartbeat; it may have ended since.
 * `taken`: the other process is alive, and this one has to stop.
 */
export type IdStatus = 'sole' | 'unsure' | 'taken'

/**
 * Detects another running process with this node's id, for example after a data folder or a machine was copied.
 *
 * Normally `resolveNodeId` prevents this at the start. It can still happen if this process was disconnected for so
 * long that it counted as dead. The one with the later boot id continues. Those ids can come from different clocks, but
 * both processes compare the same two values and so agree.
 */
export class DuplicateIdDetector {
  readonly #boot: string
  /**
   * When this process's previous heartbeat arrived, by the cluster clock; null before the first. Heartbeats that came
   * earlier under this id are from the node's previous process.
   */
  #seenAt: number | null = null
  /**
   * The other process with this id. `beat` is the number of the first heartbeat seen from it. `since` and `last` are
   * when its first and latest heartbeats were seen, monotonic ms.
   */
  #other: (Pick<LastHeartbeat, 'boot' | 'beat'> & { since: number; last: number }) | null = null

  constructor(boot: string) {
    this.#boot = boot
  }

  /** Evaluates a heartbeat's reply that arrived at `at`, monotonic ms. */
  check({ other = null, now }: Pick<HeartbeatReply, 'other' | 'now'>, at: number): IdStatus {
    const seen =
      other !== null && this.#seenAt !== null && other.at > this.#seenAt && other.boot > this.#boot ? other : null
    this.#seenAt = now
    if (seen !== null && seen.boot !== this.#other?.boot)
      this.#other = { boot: seen.boot, beat: seen.beat, since: at, last: at }
    if (this.#other === null) return 'sole'
    if (seen !== null) {
      if (seen.beat !== this.#other.beat && at - this.#other.since >= MIN_HEARTBEAT_GAP_MS) return 'taken'
      this.#other.last = at
    }
    if (at - this.#other.last <= QUIET_MS) return 'unsure'
    this.#other = null
    return 'sole'
  }
}

/** Message of a process that has stopped because another one uses its id. */
export const ID_TAKEN = msg('node.idTakenStopped')
