import type { Translatable } from '../messages/message.ts'
import type { HealthKind, HealthProblem } from './sample.ts'

/** A period during which a node had one kind of problem, in ms since the start of the run. */
export interface HealthRange extends Translatable {
  /** Id of the node. For display, it is replaced by the node's name. */
  node: string
  kind: HealthKind
  atMs: number
  untilMs: number
  /** Latest description. */
  detail: string
  /** True if the CPU was used by other programs. */
  others?: true
  /** True if the generator did not run at all in this period. */
  paused?: true
}

/**
 * When this limit is reached, a new range replaces a short one. If all are long, the latest range of the node is
 * extended instead.
 */
const MAX_RANGES = 500
/** A shorter problem does not affect the verdict, unless it is a lack of ports or sockets. */
export const LASTING_MS = 3000

/** Joins the problems that generators report each second into continuous ranges. */
export class HealthRanges {
  readonly #ranges: HealthRange[] = []
  /** Latest range for each node and kind. */
  readonly #latest = new Map<string, HealthRange>()

  /**
   * Adds the problems of one second. Returns the ranges that start in it, or none once `MAX_RANGES` is reached. The
   * seconds of a node must be added in order.
   */
  add(node: string, second: number, problems: readonly HealthProblem[]): HealthRange[] {
    const begun: HealthRange[] = []
    for (const { kind, pause, ...description } of problems) {
      if (pause !== undefined) {
        begun.push(...this.#addPause({ node, kind, ...pause, ...description, paused: true }))
        continue
      }
      const latest = this.#latest.get(causeKey({ node, kind }))
      const continues = latest !== undefined && latest.untilMs >= second * 1000
      const isFull = this.#ranges.length >= MAX_RANGES
      if (!continues && (!isFull || this.#removeShort(second * 1000))) {
        const range = this.#open({ node, kind, atMs: second * 1000, untilMs: (second + 1) * 1000, ...description })
        if (!isFull) begun.push(range)
      } else if (latest !== undefined) {
        latest.untilMs = Math.max(latest.untilMs, (second + 1) * 1000)
        delete latest.others
        delete latest.messages
        Object.assign(latest, description)
      }
    }
    return begun
  }

  list(): HealthRange[] {
    return this.#ranges.map((range) => ({ ...range }))
  }

  static restore(ranges: readonly HealthRange[]): HealthRanges {
    const restored = new HealthRanges()
    for (const range of ranges) restored.#open({ ...range })
    return restored
  }

  /** Returns the pause if it is new. Each of its seconds reports it again. */
  #addPause(pause: HealthRange): HealthRange[] {
    const latest = this.#latest.get(causeKey(pause))
    const isKnown = latest !== undefined && latest.untilMs > (pause.atMs + pause.untilMs) / 2
    if (isKnown) return []
    const hasRoom = this.#ranges.length < MAX_RANGES || this.#removeShort(pause.atMs)
    if (hasRoom || latest === undefined) return [this.#open(pause)]
    latest.untilMs = pause.untilMs
    return []
  }

  /** Removes the oldest short range that has ended. Returns whether there was one. */
  #removeShort(nowMs: number): boolean {
    const index = this.#ranges.findIndex(({ atMs, untilMs }) => untilMs < nowMs && untilMs - atMs < LASTING_MS)
    if (index < 0) return false
    const removed = this.#ranges.splice(index, 1)[0]!
    const key = causeKey(removed)
    if (this.#latest.get(key) === removed) this.#latest.delete(key)
    return true
  }

  #open(range: HealthRange): HealthRange {
    this.#ranges.push(range)
    this.#latest.set(causeKey(range), range)
    return range
  }
}

/** The same for all ranges in which one node had the same problem. */
function causeKey({ node, kind, paused }: Pick<HealthRange, 'node' | 'kind' | 'paused'>): string {
  return `${paused === true ? 'paused' : kind} ${node}`
}

/** The event of a run that marks the start of a problem. */
interface HealthEvent {
  atMs: number
  kind: 'generator-problem'
  detail: Record<string, string | number | boolean>
}

export function healthEvent({ node, kind, atMs, untilMs, detail, others, paused }: HealthRange): HealthEvent {
  return {
    atMs,
    kind: 'generator-problem',
    detail: { node, kind, detail, ...(others && { others }), ...(paused && { pausedMs: untilMs - atMs }) },
  }
}

/** How much of [fromMs, toMs) the ranges cover, in ms. Overlaps count once. */
export function coveredMs(ranges: readonly HealthRange[], fromMs: number, toMs: number): number {
  let covered = 0
  let reached = fromMs
  for (const { atMs, untilMs } of ranges.toSorted((a, b) => a.atMs - b.atMs)) {
    const from = Math.max(reached, atMs)
    const to = Math.min(toMs, untilMs)
    if (to > from) covered += to - from
    reached = Math.max(reached, to)
  }
  return covered
}

/** Merges the generator problems of all scenarios, ordered by their start. Overlapping duplicates become one range. */
export function mergeHealth(scenarios: readonly HealthRange[][]): HealthRange[] {
  const merged: HealthRange[] = []
  for (const range of scenarios.flat().sort((a, b) => a.atMs - b.atMs)) {
    const last = merged.findLast((earlier) => causeKey(earlier) === causeKey(range))
    if (last === undefined || last.untilMs < range.atMs) merged.push({ ...range })
    else last.untilMs = Math.max(last.untilMs, range.untilMs)
  }
  return merged
}
