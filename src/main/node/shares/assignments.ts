import type { Share } from '../../../shared/cluster/cluster.ts'
import { isSame, union, without } from '../../../shared/cluster/share.ts'

/**
 * A share that was assigned to a node. Until the node acknowledges it, the node may still execute its previous share.
 * So neither share may be given to another node.
 */
export interface ShareAssignment {
  readonly share: Share
  /** The share applies to arrivals that are due from this time on, ms of the run. */
  readonly fromMs: number
  /** The time from which the node certainly follows no older share, ms of the run; null until it acknowledges. */
  readonly confirmedMs: number | null
  /** The first manifests that contained it; null: not written yet. */
  readonly writtenIn: Stamp | null
}

/** Identifies the manifests of one commit. */
export interface Stamp {
  readonly epoch: number
  readonly revision: number
}

/** A node with all shares that may be in force there, oldest first; their `fromMs` never decrease. */
export interface ShareHolder {
  shareAssignments: readonly ShareAssignment[]
}

/** The newest share assigned to a node, which may not be in force yet. */
export function latestShare({ shareAssignments }: ShareHolder): Share {
  return shareAssignments.at(-1)?.share ?? []
}

export function latestFromMs({ shareAssignments }: ShareHolder): number {
  return shareAssignments.at(-1)?.fromMs ?? 0
}

/** The union of all shares that the node may still execute at `ms` of the run or later. */
export function mayExecute({ shareAssignments }: ShareHolder, ms: number): Share {
  return union(shareAssignments.filter((_, index) => !isOver(shareAssignments, index, ms)).map(({ share }) => share))
}

/**
 * Returns the earlier shares that the node may still execute. They are written to the manifest, so that the next master
 * knows them.
 */
export function formerShare(holder: ShareHolder, nowMs: number): Share {
  return without(mayExecute(holder, nowMs), latestShare(holder))
}

/** Whether the node has acknowledged its newest share, and it is in force by `ms`. */
export function isSettled({ shareAssignments }: ShareHolder, ms: number): boolean {
  const last = shareAssignments.at(-1)
  return last === undefined || (last.confirmedMs !== null && last.confirmedMs <= ms)
}

/** The functions below return a node's new assignments, and do not change the old ones. */
type Assignments = readonly ShareAssignment[]

/** The first share of a node that has executed nothing yet. */
export function firstAssignment(share: Share, writtenIn: Stamp | null = null): Assignments {
  return [{ share, fromMs: 0, confirmedMs: null, writtenIn }]
}

/** Assigns a new share. It replaces an assignment that is not written yet, and never starts before an earlier one. */
export function withShare({ shareAssignments }: ShareHolder, share: Share, fromMs: number): Assignments {
  const written = shareAssignments.at(-1)?.writtenIn === null ? shareAssignments.slice(0, -1) : shareAssignments
  if (written.length > 0 && isSame(share, latestShare({ shareAssignments: written }))) return written
  return [
    ...written,
    {
      share,
      fromMs: Math.max(fromMs, latestFromMs({ shareAssignments: written })),
      confirmedMs: null,
      writtenIn: null,
    },
  ]
}

/** Marks new assignments with the stamp of the manifests in which they were written. */
export function asWritten({ shareAssignments }: ShareHolder, stamp: Stamp): Assignments {
  return shareAssignments.every(({ writtenIn }) => writtenIn !== null)
    ? shareAssignments
    : shareAssignments.map((each) => ({ ...each, writtenIn: each.writtenIn ?? stamp }))
}

/**
 * Records that a node has acknowledged the manifest with this stamp, and so the newest share in it. The node may still
 * execute an older share until `confirmedMs` of the run.
 */
export function asAcknowledged(
  { shareAssignments }: ShareHolder,
  stamp: Stamp,
  confirmedMs: number,
  nowMs: number = confirmedMs,
): Assignments {
  const index = shareAssignments.findLastIndex(({ writtenIn }) => writtenIn !== null && !isBefore(stamp, writtenIn))
  const known = shareAssignments[index]
  if (known === undefined || known.confirmedMs !== null) return shareAssignments
  return withoutPast(
    { shareAssignments: shareAssignments.with(index, { ...known, confirmedMs: Math.max(known.fromMs, confirmedMs) }) },
    nowMs,
  )
}

/** Takes all shares from a lost node. It certainly executes nothing that is due at `confirmedMs` of the run or later. */
export function asGivenUp(holder: ShareHolder, atMs: number, confirmedMs: number): Assignments {
  if (holder.shareAssignments.length === 0) return []
  const last = { share: mayExecute(holder, atMs), fromMs: 0, confirmedMs: 0, writtenIn: null }
  return withoutPast({ shareAssignments: [last, { share: [], fromMs: atMs, confirmedMs, writtenIn: null }] }, atMs)
}

/** Rebuilds a node's assignments from its newest manifest, which the node may not have received yet. */
export function fromManifest(share: Share, former: Share, fromMs: number, writtenIn: Stamp): Assignments {
  return [
    { share: union([share, former]), fromMs: Math.min(0, fromMs), confirmedMs: 0, writtenIn },
    { share, fromMs, confirmedMs: null, writtenIn },
  ]
}

/** Removes assignments that can no longer be in force. */
export function withoutPast({ shareAssignments }: ShareHolder, nowMs: number): Assignments {
  return shareAssignments.length > 1
    ? shareAssignments.filter((_, index) => !isOver(shareAssignments, index, nowMs))
    : shareAssignments
}

export function isBefore(stamp: Stamp, other: Stamp): boolean {
  return stamp.epoch < other.epoch || (stamp.epoch === other.epoch && stamp.revision < other.revision)
}

function isOver(shareAssignments: Assignments, index: number, ms: number): boolean {
  for (let later = index + 1; later < shareAssignments.length; later++) {
    const { confirmedMs } = shareAssignments[later]!
    if (confirmedMs !== null && confirmedMs <= ms) return true
  }
  return false
}
