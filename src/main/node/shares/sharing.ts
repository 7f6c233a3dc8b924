import type { Share } from '../../../shared/cluster/cluster.ts'
import { common, cut, floorOnGrid, GRID, union, WHOLE, without } from '../../../shared/cluster/share.ts'
import { measure, split } from '../../../shared/cluster/split.ts'
import { isSettled, latestFromMs, latestShare, mayExecute, type ShareHolder } from './assignments.ts'

/**
 * Pure functions that compute the next step towards the wanted division of a run's arrivals among its nodes. A node
 * never gets arrivals that another may still execute, so one share shrinks before another grows. Nodes keep their
 * shares unless these must move, and no node gets more than its limit. Load that no node can execute is the deficit.
 */
export interface SharingNode extends ShareHolder {
  weight: number
  /**
   * Nodes give up load for a `goal` of another until their shares are in proportion to this. By default, each gives up the
   * same part of its share.
   */
  fairWeight?: number | undefined
  /** The largest fraction of all arrivals that it may execute. */
  cap: number
  /** `takes`: may get more; `keeps`: keeps its share and gets no more; `yields`: gives up its share. */
  mode: 'takes' | 'keeps' | 'yields'
  /**
   * The fraction that it should get, even if other nodes must give some up. Null: it gets only shares that no node has.
   */
  goal: number | null
  /** The arrivals that it gets first for its `goal`. */
  plannedShare?: Share
}

/** Instants of the run, ms. */
export interface ChangeTimes {
  nowMs: number
  /** The earliest instant by which a change can be in force on all nodes. */
  soonMs: number
  /** Far enough ahead for a share to move from one node to another without a gap. */
  plannedMs: number
}

export interface SharingStep {
  /** New shares, by index of the node. */
  changes: ShareChange[]
  /** Fraction of all arrivals that no node can execute. */
  deficit: number
}

export interface ShareChange {
  index: number
  share: Share
  fromMs: number
}

/**
 * A free share is divided among at most this many nodes, because many small pieces would slow down all nodes. Nodes
 * with the least load for their weight are preferred.
 */
const MAX_RECEIVERS = 32

export function nextShares(nodes: readonly SharingNode[], times: ChangeTimes): SharingStep {
  const shrinks = [...releasedShares(nodes, times), ...sharesCutToLimit(nodes, times)]
  const targets = sharesAfter(nodes, shrinks)
  const forGoals = shrinks.length > 0 ? [] : sharesShrunkForGoals(nodes, targets, times)
  const growth = forGoals.length > 0 ? [] : grownShares(nodes, targets, times)
  return { changes: [...shrinks, ...forGoals, ...growth], deficit: deficitOf(nodes, targets) }
}

/**
 * Returns when a new move of shares should take place, or null if it has to wait. A manifest can hold only one change
 * of a share. So if a move is already planned, the new one uses the same time, provided that the nodes can still
 * acknowledge it by then. Otherwise it waits until that move is done.
 * @param movingAtMs the time of the move that is already planned; 0 if there is none.
 */
export function nextMoveAt(movingAtMs: number, times: ChangeTimes): number | null {
  if (movingAtMs <= times.soonMs) return times.plannedMs
  return isFarAhead(movingAtMs, times) ? movingAtMs : null
}

/** Whether the nodes still have more than half of their time to acknowledge a move. */
function isFarAhead(atMs: number, { soonMs, plannedMs }: ChangeTimes): boolean {
  return atMs > (soonMs + plannedMs) / 2
}

/**
 * The first shares of a run, one interval per node. Together they cover all arrivals, as far as the limits of the nodes
 * allow.
 */
export function firstShares(receivers: readonly Pick<SharingNode, 'weight' | 'cap'>[]): Share[] {
  let rest = WHOLE
  return apportion(
    1,
    receivers.map(({ weight, cap }) => ({ weight, capacity: cap })),
  ).map((part) => {
    const [taken, left] = cut(rest, part)
    rest = left
    return taken
  })
}

function releasedShares(nodes: readonly SharingNode[], { plannedMs }: ChangeTimes): ShareChange[] {
  return nodes.flatMap((node, index) =>
    node.mode === 'yields' && latestShare(node).length > 0 ? [{ index, share: [], fromMs: plannedMs }] : [],
  )
}

function sharesCutToLimit(nodes: readonly SharingNode[], { soonMs }: ChangeTimes): ShareChange[] {
  return nodes.flatMap((node, index) => {
    const share = latestShare(node)
    if (node.mode === 'yields' || measure(share) <= node.cap) return []
    const [kept] = cut(share, floorOnGrid(node.cap))
    return [{ index, share: kept, fromMs: soonMs }]
  })
}

/**
 * Shrinks the other shares, so that nodes with a `goal` can get that fraction of the load. Does nothing while a share is
 * moving.
 */
function sharesShrunkForGoals(
  nodes: readonly SharingNode[],
  targets: readonly Share[],
  { nowMs, plannedMs }: ChangeTimes,
): ShareChange[] {
  const wanted = nodes.reduce((sum, node, index) => sum + missingToGoal(node, targets[index]!), 0)
  const missing = wanted - measure(unowned(targets))
  if (missing <= 0 || !nodes.every((node) => isSettled(node, nowMs))) return []
  const sizes = nodes.map((node, index) =>
    node.goal === null && node.mode !== 'yields' ? measure(targets[index]!) : 0,
  )
  const kept = apportion(
    sizes.reduce((sum, size) => sum + size, -missing),
    sizes.map((size, index) => ({ weight: nodes[index]!.fairWeight ?? size, capacity: size })),
  )
  const others = without(WHOLE, union(nodes.map(plannedFor)))
  return kept.flatMap((size, index) =>
    size >= floorOnGrid(sizes[index]!)
      ? []
      : [{ index, share: partOf(targets[index]!, size, others), fromMs: plannedMs }],
  )
}

function plannedFor({ goal, plannedShare = [] }: SharingNode): Share {
  return goal === null ? [] : plannedShare
}

/** A part of a share with this size. It lies in `preferred` as far as possible. */
function partOf(share: Share, size: number, preferred: Share): Share {
  return union([cut([...common(share, preferred), ...without(share, preferred)], size)[0]])
}

/**
 * Divides the unassigned load among the nodes. Each part is handed over as soon as its previous owner has certainly
 * stopped sending it.
 */
function grownShares(nodes: readonly SharingNode[], targets: readonly Share[], times: ChangeTimes): ShareChange[] {
  const free = unowned(targets)
  if (free.length === 0) return []
  for (const atMs of instantsOf(free, nodes, times)) {
    const ready = without(free, union(nodes.map((node) => mayExecute(node, atMs))))
    if (ready.length > 0) return distribute(ready, nodes, targets, atMs)
  }
  return []
}

/**
 * Returns the times at which unassigned load can be handed over. The time of a later move is included only when all
 * nodes have acknowledged that move. This way a node receives all its new load in one change.
 */
function instantsOf(free: Share, nodes: readonly SharingNode[], times: ChangeTimes): number[] {
  const { soonMs } = times
  if (nodes.some((node) => !isSettled(node, Infinity) && isFarAhead(latestFromMs(node), times))) return [soonMs]
  const previousOwners = nodes.filter((node) => common(mayExecute(node, soonMs), free).length > 0)
  const last = Math.max(
    ...previousOwners.flatMap(({ shareAssignments }) => shareAssignments.map(({ confirmedMs }) => confirmedMs ?? 0)),
  )
  return last > soonMs ? [soonMs, last] : [soonMs]
}

function distribute(
  pieces: Share,
  nodes: readonly SharingNode[],
  targets: readonly Share[],
  atMs: number,
): ShareChange[] {
  let rest = pieces
  const changes: ShareChange[] = []
  const unplanned = without(WHOLE, union(nodes.map(plannedFor)))
  for (const { index, amount } of amountsOf(measure(pieces), nodes, targets)) {
    const taken = partOf(rest, amount, nodes[index]!.goal === null ? unplanned : plannedFor(nodes[index]!))
    rest = without(rest, taken)
    if (taken.length > 0)
      changes.push({
        index,
        share: union([targets[index]!, taken]),
        fromMs: Math.max(atMs, latestFromMs(nodes[index]!)),
      })
  }
  return changes
}

/** Divides `total` among the nodes. Nodes with a `goal` are served first, and the rest is divided by weight. */
function amountsOf(
  total: number,
  nodes: readonly SharingNode[],
  targets: readonly Share[],
): { index: number; amount: number }[] {
  const receivers = receiversOf(nodes, targets)
  const first = apportion(
    total,
    receivers.map((index) => ({
      weight: missingToGoal(nodes[index]!, targets[index]!),
      capacity: Math.min(
        missingToGoal(nodes[index]!, targets[index]!),
        spareCapacityOf(nodes[index]!, targets[index]!),
      ),
    })),
  )
  const left = total - first.reduce((sum, part) => sum + part, 0)
  const then = apportion(
    left,
    receivers.map((index, k) => ({
      weight: nodes[index]!.weight,
      capacity: spareCapacityOf(nodes[index]!, targets[index]!) - first[k]!,
    })),
  )
  return receivers.map((index, k) => ({ index, amount: first[k]! + then[k]! }))
}

function receiversOf(nodes: readonly SharingNode[], targets: readonly Share[]): number[] {
  const able = nodes.map((_, index) => index).filter((index) => spareCapacityOf(nodes[index]!, targets[index]!) > 0)
  const load = (index: number): number =>
    missingToGoal(nodes[index]!, targets[index]!) > 0
      ? -1
      : measure(targets[index]!) / Math.max(nodes[index]!.weight, Number.MIN_VALUE)
  return able.length <= MAX_RECEIVERS
    ? able
    : able
        .sort((a, b) => load(a) - load(b) || a - b)
        .slice(0, MAX_RECEIVERS)
        .sort((a, b) => a - b)
}

function spareCapacityOf({ mode, cap }: SharingNode, share: Share): number {
  return mode === 'takes' ? Math.max(0, floorOnGrid(cap) - measure(share)) : 0
}

function missingToGoal({ mode, goal, cap }: SharingNode, share: Share): number {
  return mode === 'takes' && goal !== null ? Math.max(0, floorOnGrid(Math.min(goal, cap)) - measure(share)) : 0
}

function deficitOf(nodes: readonly SharingNode[], targets: readonly Share[]): number {
  const capacity = nodes.reduce((sum, node, index) => sum + spareCapacityOf(node, targets[index]!), 0)
  return Math.max(0, measure(unowned(targets)) - capacity)
}

function unowned(shares: readonly Share[]): Share {
  return without(WHOLE, union(shares))
}

function sharesAfter(nodes: readonly SharingNode[], changes: readonly ShareChange[]): Share[] {
  const changed = new Map(changes.map(({ index, share }) => [index, share]))
  return nodes.map((node, index) => changed.get(index) ?? latestShare(node))
}

interface Receiver {
  weight: number
  /** The largest amount that it can take. */
  capacity: number
}

/**
 * Divides `total` by weight (water filling): what exceeds the capacity of one receiver goes to the others. The results
 * are on the grid of shares. They add up to exactly `total`, or to the sum of all capacities if that is less.
 */
function apportion(total: number, receivers: readonly Receiver[]): number[] {
  const capacities = receivers.map(({ capacity }) => Math.floor(Math.max(0, Math.min(1, capacity)) * GRID))
  const parts = receivers.map(() => 0)
  let left = Math.round(total * GRID)
  let open = receivers.map((_, index) => index).filter((index) => capacities[index]! > 0)
  while (left > 0 && open.length > 0) {
    const weights = open.map((index) => receivers[index]!.weight)
    const ideal = split(left, weights)
    const full = new Set(open.filter((index, k) => ideal[k]! >= capacities[index]!))
    if (full.size === 0) {
      open.forEach((index, k) => (parts[index] = ideal[k]!))
      break
    }
    for (const index of full) {
      parts[index] = capacities[index]!
      left -= capacities[index]!
    }
    open = open.filter((index) => !full.has(index))
  }
  return parts.map((part) => part / GRID)
}
