import type { CapacityBounds, OwnLimit } from '../results/capacity.ts'
import type { Levels } from './level-search.ts'

/** The levels of a sweep: those of a list, from the lowest to the highest. Each is tested once and in full. */
export class ListedLevels implements Levels {
  next: number | null
  readonly mayBeBrief = false
  readonly #levels: readonly number[]
  /** The limit that each tested level has run into; null if it passed. */
  readonly #limits: ('target' | OwnLimit | null)[] = []

  constructor(levels: readonly number[]) {
    this.#levels = levels
    this.next = levels[0]!
  }

  /** A level that passes above one that the target has failed is no answer. */
  get bounds(): CapacityBounds {
    const failed = this.#limits.indexOf('target')
    const held = this.#limits.slice(0, failed < 0 ? undefined : failed).lastIndexOf(null)
    const above = this.#limits[held + 1] ?? 'ceiling'
    return {
      holds: this.#levels[held] ?? null,
      failsAt: above === 'target' ? this.#levels[failed]! : null,
      limitedBy: this.next === null ? above : null,
    }
  }

  get levelsLeft(): Levels['levelsLeft'] {
    return { count: Math.max(0, this.#levels.length - this.#limits.length - 1), isMinimum: false }
  }

  record(by: 'target' | OwnLimit | null): void {
    this.#limits.push(by)
    this.next = by === 'rows' ? null : (this.#levels[this.#limits.length] ?? null)
  }
}
