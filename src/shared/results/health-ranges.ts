import type { Translatable } from '../messages/message.ts'
import type { HealthKind, HealthProblem } from './sample.ts'

/** A period during which a node had one kind of problem, in ms since the start of the run. */
export interface HealthRange extends Translatable {
  /** Id of the node; its display name where the range is shown. */
  node: string
  kind: HealthKind
  atMs: number
  untilMs: number
  /** Latest description. */
  detail: string
  /** True if the CPU was used by other programs. */
  others?: true
}

/** When this limit is reached, the latest range of a node is extended instead of adding a new one. */
const MAX_RANGES = 500

/** Joins the problems that generators report each second into continuous ranges. */
export class HealthRanges {
  readonly #ranges: HealthRange[] = []
  /** Latest range for each node and kind. */
  readonly #latest = new Map<string, HealthRange>()

  /**
   * Adds the problems of one second and returns the ranges that start with it. The seconds of a node must be added in
   * order.
   */
  add(node: string, second: number, problems: readonly HealthProblem[]): HealthRange[] {
    const begun: HealthRange[] = []
    for (const { kind, ...description } of problems) {
      const latest = this.#latest.get(`${kind} ${node}`)
      if (latest !== undefined && (latest.untilMs >= second * 1000 || this.#ranges.length >= MAX_RANGES)) {
        latest.untilMs = Math.max(latest.untilMs, (second + 1) * 1000)
        delete latest.others
        delete latest.messages
        Object.assign(latest, description)
      } else if (this.#ranges.length < MAX_RANGES) {
        begun.push(this.#open({ node, kind, atMs: second * 1000, untilMs: (second + 1) * 1000, ...description }))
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
