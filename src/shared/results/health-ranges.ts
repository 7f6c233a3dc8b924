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
    for (const { kind, ...description } of problems) {
      const latest = this.#latest.get(`${kind} ${node}`)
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

  /** Removes the oldest short range that has ended. Returns whether there was one. */
  #removeShort(nowMs: number): boolean {
    const index = this.#ranges.findIndex(({ atMs, untilMs }) => untilMs < nowMs && untilMs - atMs < LASTING_MS)
    if (index < 0) return false
    const removed = this.#ranges.splice(index, 1)[0]!
    const key = `${removed.kind} ${removed.node}`
    if (this.#latest.get(key) === removed) this.#latest.delete(key)
    return true
  }

  #open(range: HealthRange): HealthRange {
    this.#ranges.push(range)
    this.#latest.set(`${range.kind} ${range.node}`, range)
    return range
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
