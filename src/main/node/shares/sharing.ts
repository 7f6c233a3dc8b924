import type { Share } from '../../../shared/cluster/cluster.ts'
import { common, cut, floorOnGrid, GRID, union, WHOLE, without } from '../../../shared/cluster/share.ts'
import { measure, split } from '../../../shared/cluster/split.ts'
import { isSettled, latestFromMs, latestShare, mayExecute, type ShareHolder } from './assignments.ts'

/**
 * Computes the next step towards the wanted division of a run's arrivals among its nodes, as pure functions. A node
 * never gets arrivals that another may still execute, so one share shrinks before another grows. Nodes keep what they
 * have unless it must move, and no node gets more than its limit. What no node can execute is the deficit.
 */
export interface Sharer extends ShareHolder {
  weight: number
  /** The largest fraction of all arrivals that it may execute. */
  cap: number
  /** `takes`: may get more; `keeps`: keeps its share and gets no more; `yields`: gives up its share. */
  mode: 'takes' | 'keeps' | 'yields'
  /** The fraction that it should get, even at the expense of others; null: it gets only free shares. */
  goal: number | null
}

/** Instants of the run, ms. */
export interface Moment {
  nowMs: number
  /** The earliest instant by which a change can be in force on all nodes. */
  soonMs: number
  /** Far enough ahead for a share to move from one node to another without a gap. */
  plannedMs: number
}

export interface Step {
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
 * Most nodes among which a free share is divided; those with the least load for their weight come first. Many small
 * pieces would slow down all nodes.
 */
const MOST_TAKERS = 32

export function nextShares(sharers: readonly Sharer[], moment: Moment): Step {
  const shrinks = [...yielded(sharers, moment), ...overCap(sharers, moment)]
  const meant = sharesAfter(sharers, shrinks)
  const makingRoom = shrinks.length > 0 ? [] : givenForGoals(sharers, meant, moment)
  const growth = makingRoom.length > 0 ? [] : grown(sharers, meant, moment)
  return { changes: [...shrinks, ...makingRoom, ...growth], deficit: deficitOf(sharers, meant) }
}

/**
 * The instant for a move that is planned now; null if it has to wait. A manifest holds only one change of a share, so
 * moves that overlap must take place at the same instant. A new move joins the one in progress if there is enough time
 * left for the nodes to acknowledge it. Otherwise it waits for that move.
 * @param movingAtMs the instant of the move in progress; 0 if there is none.
 */
export function nextMoveAt(movingAtMs: number, moment: Moment): number | null {
  if (movingAtMs <= moment.soonMs) return moment.plannedMs
  return isFarAhead(movingAtMs, moment) ? movingAtMs : null
}

/** Whether a move is in the first half of the time that the nodes have to acknowledge it. */
function isFarAhead(atMs: number, { soonMs, plannedMs }: Moment): boolean {
  return atMs > (soonMs + plannedMs) / 2
}

/** The first shares of a run: one piece per node, all arrivals together as far as the limits allow. */
export function firstShares(takers: readonly Pick<Sharer, 'weight' | 'cap'>[]): Share[] {
  let rest = WHOLE
  return apportion(
    1,
    takers.map(({ weight, cap }) => ({ weight, room: cap })),
  ).map((part) => {
    const [taken, left] = cut(rest, part)
    rest = left
    return taken
  })
}

function yielded(sharers: readonly Sharer[], { plannedMs }: Moment): ShareChange[] {
  return sharers.flatMap((sharer, index) =>
    sharer.mode === 'yields' && latestShare(sharer).length > 0 ? [{ index, share: [], fromMs: plannedMs }] : [],
  )
}

function overCap(sharers: readonly Sharer[], { soonMs }: Moment): ShareChange[] {
  return sharers.flatMap((sharer, index) => {
    const share = latestShare(sharer)
    if (sharer.mode === 'yields' || measure(share) <= sharer.cap) return []
    const [kept] = cut(share, floorOnGrid(sharer.cap))
    return [{ index, share: kept, fromMs: soonMs }]
  })
}

/** Makes room for nodes with a goal: shrinks the other shares in proportion. Does nothing while a share is moving. */
function givenForGoals(
  sharers: readonly Sharer[],
  meant: readonly Share[],
  { nowMs, plannedMs }: Moment,
): ShareChange[] {
  const wanted = sharers.reduce((sum, sharer, index) => sum + unmet(sharer, meant[index]!), 0)
  const missing = wanted - measure(unowned(meant))
  if (missing <= 0 || !sharers.every((sharer) => isSettled(sharer, nowMs))) return []
  const given = apportion(
    missing,
    sharers.map((sharer, index) => {
      const has = sharer.goal === null && sharer.mode !== 'yields' ? measure(meant[index]!) : 0
      return { weight: has, room: has }
    }),
  )
  return given.flatMap((part, index) =>
    part === 0 ? [] : [{ index, share: cut(meant[index]!, measure(meant[index]!) - part)[0], fromMs: plannedMs }],
  )
}

/**
 * Gives away free arrivals that no node can still be executing: those that are free soon, or else those that become
 * free when all changes are in force.
 */
function grown(sharers: readonly Sharer[], meant: readonly Share[], moment: Moment): ShareChange[] {
  const free = unowned(meant)
  if (free.length === 0) return []
  for (const atMs of instantsOf(free, sharers, moment)) {
    const ready = without(free, union(sharers.map((sharer) => mayExecute(sharer, atMs))))
    if (ready.length > 0) return handedOut(ready, sharers, meant, atMs)
  }
  return []
}

/**
 * The instants at which free arrivals can be given away. While a move is far ahead and not all nodes have acknowledged
 * it, its pieces wait, so that each node gets one change for all pieces together.
 */
function instantsOf(free: Share, sharers: readonly Sharer[], moment: Moment): number[] {
  const { soonMs } = moment
  if (sharers.some((sharer) => !isSettled(sharer, Infinity) && isFarAhead(latestFromMs(sharer), moment)))
    return [soonMs]
  const givers = sharers.filter((sharer) => common(mayExecute(sharer, soonMs), free).length > 0)
  const last = Math.max(
    ...givers.flatMap(({ shareAssignments }) => shareAssignments.map(({ confirmedMs }) => confirmedMs ?? 0)),
  )
  return last > soonMs ? [soonMs, last] : [soonMs]
}

function handedOut(pieces: Share, sharers: readonly Sharer[], meant: readonly Share[], atMs: number): ShareChange[] {
  let rest = pieces
  const changes: ShareChange[] = []
  for (const { index, amount } of amountsOf(measure(pieces), sharers, meant)) {
    const [taken, left] = cut(rest, amount)
    rest = left
    if (taken.length > 0)
      changes.push({
        index,
        share: union([meant[index]!, taken]),
        fromMs: Math.max(atMs, latestFromMs(sharers[index]!)),
      })
  }
  return changes
}

/** Divides `total` among the nodes: first to those with a goal, for which others have made room, then by weight. */
function amountsOf(
  total: number,
  sharers: readonly Sharer[],
  meant: readonly Share[],
): { index: number; amount: number }[] {
  const takers = takersOf(sharers, meant)
  const first = apportion(
    total,
    takers.map((index) => ({
      weight: unmet(sharers[index]!, meant[index]!),
      room: Math.min(unmet(sharers[index]!, meant[index]!), roomOf(sharers[index]!, meant[index]!)),
    })),
  )
  const left = total - first.reduce((sum, part) => sum + part, 0)
  const then = apportion(
    left,
    takers.map((index, k) => ({
      weight: sharers[index]!.weight,
      room: roomOf(sharers[index]!, meant[index]!) - first[k]!,
    })),
  )
  return takers.map((index, k) => ({ index, amount: first[k]! + then[k]! }))
}

function takersOf(sharers: readonly Sharer[], meant: readonly Share[]): number[] {
  const able = sharers.map((_, index) => index).filter((index) => roomOf(sharers[index]!, meant[index]!) > 0)
  const load = (index: number): number =>
    unmet(sharers[index]!, meant[index]!) > 0
      ? -1
      : measure(meant[index]!) / Math.max(sharers[index]!.weight, Number.MIN_VALUE)
  return able.length <= MOST_TAKERS
    ? able
    : able
        .sort((a, b) => load(a) - load(b) || a - b)
        .slice(0, MOST_TAKERS)
        .sort((a, b) => a - b)
}

function roomOf({ mode, cap }: Sharer, share: Share): number {
  return mode === 'takes' ? Math.max(0, floorOnGrid(cap) - measure(share)) : 0
}

function unmet({ mode, goal, cap }: Sharer, share: Share): number {
  return mode === 'takes' && goal !== null ? Math.max(0, floorOnGrid(Math.min(goal, cap)) - measure(share)) : 0
}

function deficitOf(sharers: readonly Sharer[], meant: readonly Share[]): number {
  const room = sharers.reduce((sum, sharer, index) => sum + roomOf(sharer, meant[index]!), 0)
  return Math.max(0, measure(unowned(meant)) - room)
}

function unowned(shares: readonly Share[]): Share {
  return without(WHOLE, union(shares))
}

function sharesAfter(sharers: readonly Sharer[], changes: readonly ShareChange[]): Share[] {
  const changed = new Map(changes.map(({ index, share }) => [index, share]))
  return sharers.map((sharer, index) => changed.get(index) ?? latestShare(sharer))
}

interface Taker {
  weight: number
  /** The most that it can take. */
  room: number
}

/**
 * Divides `total` by weight without exceeding anyone's room (water filling): what does not fit goes to those with room
 * left. The parts are on the grid of shares, and sum up to `total` exactly, or to all the room there is.
 */
function apportion(total: number, takers: readonly Taker[]): number[] {
  const rooms = takers.map(({ room }) => Math.floor(Math.max(0, Math.min(1, room)) * GRID))
  const parts = takers.map(() => 0)
  let left = Math.round(total * GRID)
  let open = takers.map((_, index) => index).filter((index) => rooms[index]! > 0)
  while (left > 0 && open.length > 0) {
    const weights = open.map((index) => takers[index]!.weight)
    const ideal = split(left, weights)
    const full = new Set(open.filter((index, k) => ideal[k]! >= rooms[index]!))
    if (full.size === 0) {
      open.forEach((index, k) => (parts[index] = ideal[k]!))
      break
    }
    for (const index of full) {
      parts[index] = rooms[index]!
      left -= rooms[index]!
    }
    open = open.filter((index) => !full.has(index))
  }
  return parts.map((part) => part / GRID)
}
