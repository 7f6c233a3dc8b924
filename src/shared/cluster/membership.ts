import type { NodeInfo } from './cluster.ts'
import { OWN_PAUSE_MS } from './timings.ts'

/**
 * Detects which nodes are alive. Every node sends a heartbeat each second, with a rising counter. An observer polls the
 * list of nodes, and measures by its own monotonic clock how long each counter has not changed: that is the node's
 * silence. Timestamps of other machines are never used. Observers react to different lengths of silence; all limits are
 * in `timings.ts`.
 */
export interface SeenNode {
  /** As in its last heartbeat. */
  readonly info: NodeInfo
  /** When the observer first saw that heartbeat, monotonic ms. */
  readonly changedAt: number
}

/** A node and its silence. */
export interface Sighting {
  info: NodeInfo
  silentMs: number
}

/** Records that a node was listed at the time `at`. `before`: its record from the previous reading. */
function seenNode(before: SeenNode | undefined, info: NodeInfo, at: number): SeenNode {
  const isSilent = before?.info.boot === info.boot && before.info.beat === info.beat
  return { info, changedAt: isSilent ? before.changedAt : at }
}

/** Updates the records from the node list that was read at time `at`. Nodes that are no longer listed are dropped. */
export function seenNodes(
  before: ReadonlyMap<string, SeenNode> | undefined,
  nodes: readonly NodeInfo[],
  at: number,
): Map<string, SeenNode> {
  return new Map(nodes.map((info) => [info.id, seenNode(before?.get(info.id), info, at)]))
}

export function sightingsOf(nodes: ReadonlyMap<string, SeenNode>, at: number): Sighting[] {
  return [...nodes.values()].map(({ info, changedAt }) => ({ info, silentMs: Math.max(0, at - changedAt) }))
}

/** Reads the list twice, to see which nodes have sent a heartbeat in between. `signal` ends the wait early. */
export async function checkHeartbeats(
  read: () => Promise<readonly NodeInfo[]>,
  forMs: number,
  signal?: AbortSignal,
): Promise<{ alive: NodeInfo[]; silent: NodeInfo[] }> {
  const before = seenNodes(undefined, await read(), 0)
  if (before.size > 0) await pause(forMs, signal)
  const after = [...seenNodes(before, await read(), 1).values()]
  const those = (isAlive: boolean): NodeInfo[] =>
    after.filter(({ changedAt }) => (changedAt === 1) === isAlive).map(({ info }) => info)
  return { alive: those(true), silent: those(false) }
}

/**
 * The nodes that have sent a heartbeat since the observer first saw them. Being listed does not prove that a node is
 * alive, because a dead node stays in the list for a while.
 */
export class ConfirmedNodes {
  readonly #first = new Map<string, SeenNode>()
  readonly #alive = new Set<string>()

  read(nodes: readonly NodeInfo[]): void {
    for (const info of nodes) {
      const first = this.#first.getOrInsertComputed(info.id, () => seenNode(undefined, info, 0))
      if (seenNode(first, info, 1).changedAt === 1) this.#alive.add(info.id)
    }
  }

  has(id: string): boolean {
    return this.#alive.has(id)
  }
}

function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', end)
      resolve()
    }
    const timer = setTimeout(end, ms)
    if (signal?.aborted === true) end()
    else signal?.addEventListener('abort', end)
  })
}

/**
 * Tracks the silence of each node, for an observer that polls the list of nodes. If the observer itself was paused or
 * cut off, that time does not count as silence.
 */
export class Membership {
  readonly #countedPauseMs: number
  readonly #nodes = new Map<string, SeenNode>()
  #readAt: number | null = null

  /**
   * `countedPauseMs`: how much of a long gap between two readings still counts as silence. It is meant for observers
   * that poll less often.
   */
  constructor(countedPauseMs = 0) {
    this.#countedPauseMs = countedPauseMs
  }

  /** When the list was last read, monotonic ms; null: never. */
  get readAt(): number | null {
    return this.#readAt
  }

  get size(): number {
    return this.#nodes.size
  }

  /**
   * Begins a new reading of the list. Returns how much of the time since the last one does not count as silence, ms.
   */
  startReading(at: number): number {
    const sinceMs = at - (this.#readAt ?? at)
    const pauseMs = sinceMs > OWN_PAUSE_MS ? sinceMs - this.#countedPauseMs : 0
    if (pauseMs > 0)
      for (const [id, { info, changedAt }] of this.#nodes) this.#nodes.set(id, { info, changedAt: changedAt + pauseMs })
    this.#readAt = at
    return pauseMs
  }

  /** Records a listed node. `silentMs` is its initial silence, used only if the node is seen for the first time. */
  see(info: NodeInfo, silentMs = 0): void {
    const before = this.#nodes.get(info.id)
    const at = this.#readAt ?? 0
    this.#nodes.set(info.id, seenNode(before, info, before === undefined ? at - silentMs : at))
  }

  /** Resets the silence of a node, because another source shows that it is alive. */
  confirm(id: string): void {
    const known = this.#nodes.get(id)
    if (known !== undefined) this.#nodes.set(id, { info: known.info, changedAt: this.#readAt ?? 0 })
  }

  remove(id: string): void {
    this.#nodes.delete(id)
  }

  find(id: string): NodeInfo | null {
    return this.#nodes.get(id)?.info ?? null
  }

  all(): NodeInfo[] {
    return [...this.#nodes.values()].map(({ info }) => info)
  }

  /** Silence of a node at `at`, by default when the list was last read, ms. */
  silentMs(id: string, at: number = this.#readAt ?? 0): number {
    return at - (this.#nodes.get(id)?.changedAt ?? at)
  }

  sightings(at: number = this.#readAt ?? 0): Sighting[] {
    return sightingsOf(this.#nodes, at)
  }
}
