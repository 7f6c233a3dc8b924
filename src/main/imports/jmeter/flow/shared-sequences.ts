import type { PlanElement } from '../document/plan.ts'

/**
 * Divides a data file or a counter among the thread groups that share it. A group with a fixed number of iterations gets
 * the next range. From the first group without one, the remaining groups take turns.
 */
export class SharedSequences {
  readonly #groups: readonly PlanElement[]
  readonly #plan: PlanElement
  readonly #states = new Map<unknown, { next: number; by: number; served: number }>()

  constructor(plan: PlanElement) {
    this.#plan = plan
    this.#groups = plan.children.filter(
      ({ type, isEnabled }) => isEnabled && /^(?!Setup|Post).*ThreadGroup$/.test(type),
    )
  }

  /** How many thread groups can reach an element that fits. */
  groupsWith(fits: (element: PlanElement) => boolean): number {
    if (this.#plan.children.some((one) => one.isEnabled && fits(one))) return Math.max(1, this.#groups.length)
    const fragments = this.#plan.children.filter(({ type }) => type === 'TestFragmentController')
    const isInModule = fragments.some((fragment) => [...fragment.all()].some(fits))
    const reaches = (one: PlanElement): boolean => fits(one) || (isInModule && one.type === 'ModuleController')
    return Math.max(1, this.#groups.filter((group) => [...group.all()].some(reaches)).length)
  }

  /**
   * The group gets the items `first`, `first + by`, …, counted from 0.
   * @param length the number of items, if they begin again after the last.
   */
  take(key: unknown, count: number, groups: number, length = Infinity): { first: number; by: number } {
    const { next, by: before, served } = this.#states.get(key) ?? { next: 0, by: 1, served: 0 }
    const by = before === 1 && count === Infinity ? Math.max(1, groups - served) : before
    this.#states.set(key, { next: next + (by === 1 && count < Infinity ? count : 1), by, served: served + 1 })
    if (length === Infinity || commonDivisor(by, length) === 1) return { first: next, by }
    // In turns, a group would meet the same items in each round. So it reads all, and begins at its own part.
    const turn = by - (groups - served)
    const start = next - turn
    return { first: start + Math.floor((turn * Math.max(by, length - (start % length))) / by), by: 1 }
  }
}

export function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b)
}
