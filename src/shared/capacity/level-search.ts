import { significant } from '../format.ts'
import type { CapacityBounds, OwnLimit } from '../results/capacity.ts'

/**
 * Chooses the levels of a capacity search. It doubles the load until a level fails. The figures of that level usually
 * tell where the limit is, so it then tests just below and above that place. Otherwise it bisects.
 *
 * Any service has a bad moment, so the level that ends the search is repeated unless another one confirms it.
 */

export interface LevelRange {
  first: number
  lowest: number
  highest: number
  highestBy: 'ceiling' | OwnLimit
  /** Levels are whole numbers. */
  isWhole: boolean
  /** Otherwise they are rates, which are rounded in a period of so many seconds. Default: 1. */
  seconds?: number
}

/** Tells from the figures of a level that passed and one that failed where the limit is. */
export type Estimate = (held: number, failed: number) => number | undefined

interface Miss {
  level: number
  by: 'target' | OwnLimit
}

const GROWTH = 2
/** The search ends when the level that failed is at most this many times the one that passed. */
const PRECISION = 1.05
/** The same for a limit of the test, which is of less interest. */
const OWN_PRECISION = 1.25
/** Two levels or estimates that are this close confirm each other. */
const CONFIRMING = 1.15
/** If estimates have not led to the limit after so many levels, they are no longer used. */
const MOST_ESTIMATED = 4

export class LevelSearch {
  /** The level to test; null when the search is complete. */
  next: number | null
  readonly #range: LevelRange
  readonly #estimate: Estimate
  #holds: number | null = null
  /** The levels above `#holds` that did not pass: the lowest first, and of equal ones the latest. */
  #misses: Miss[] = []
  #estimated = 0

  constructor(range: LevelRange, estimate: Estimate) {
    this.#estimate = estimate
    this.#range = range
    this.next = Math.min(range.first, range.highest)
  }

  get bounds(): CapacityBounds {
    const limitedBy = this.next === null ? (this.#misses[0]?.by ?? this.#range.highestBy) : null
    const isOwnFirst = this.#misses[0] !== undefined && !['target', 'rows'].includes(this.#misses[0].by)
    const failed = isOwnFirst ? undefined : this.#misses.find(({ by }) => by === 'target')
    return { holds: this.#holds, failsAt: failed?.level ?? null, limitedBy }
  }

  /** How many levels will probably follow {@link next}. It is a minimum while one end of the range is unknown. */
  get levelsLeft(): { count: number; isMinimum: boolean } {
    const [miss] = this.#misses
    if (miss === undefined || this.#holds === null)
      return { count: this.next === this.#range.highest ? 0 : 2, isMinimum: true }
    const halvings = Math.ceil(Math.log2(Math.log(miss.level / this.#holds) / Math.log(PRECISION)))
    return {
      count: Math.max(0, Math.min(halvings - 1, this.#estimateBy(miss) === undefined ? Infinity : 2)),
      isMinimum: false,
    }
  }

  /** Records the limit that the level {@link next} has run into; null if it passed. */
  record(by: Miss['by'] | null): void {
    const level = this.next!
    if (by === null) this.#holds = level
    this.#misses = by === null ? this.#misses.filter((one) => one.level > level) : [{ by, level }, ...this.#misses]
    this.next = this.#choose()
  }

  #choose(): number | null {
    const { lowest, highest } = this.#range
    const [holds, [miss]] = [this.#holds, this.#misses]
    if (miss === undefined) return holds! >= highest ? null : Math.min(highest, this.#rounded(holds! * GROWTH))
    if (miss.by === 'rows') return null
    const repeated = this.#isConfirmed ? null : miss.level
    // Other programs can disturb a generator for a moment. If it stays too weak for the first level, there is no test.
    if (miss.by === 'generator' && (repeated !== null || holds === null)) return repeated
    if (holds === null) return miss.level <= lowest ? repeated : Math.max(lowest, this.#rounded(miss.level / GROWTH))
    if (miss.level <= holds * (miss.by === 'target' ? PRECISION : OWN_PRECISION)) return repeated
    const levels = [...this.#nearEstimate(holds, miss), this.#rounded(Math.sqrt(holds * miss.level))]
    return levels.find((level) => level > holds && level < miss.level) ?? repeated
  }

  #nearEstimate(holds: number, miss: Miss): number[] {
    const [{ level }, estimate = 0] = [miss, this.#estimateBy(miss)]
    if (holds > estimate * PRECISION || this.#estimated++ >= MOST_ESTIMATED) return []
    // A little less than the precision, so that rounding does not cause one more level.
    const step = PRECISION - 0.006
    const wanted = Math.max(holds * step, Math.min(estimate / Math.sqrt(step), level / step))
    if (!this.#range.isWhole) return [this.#rounded(wanted)]
    return [
      Math.min(
        level - 1,
        Math.max(holds + 1, wanted === holds * step ? Math.floor(holds * PRECISION) : Math.ceil(wanted)),
      ),
    ]
  }

  get #isConfirmed(): boolean {
    const [miss, ...others] = this.#misses
    if (miss === undefined || (miss.by !== 'target' && miss.by !== 'generator')) return true
    const near = (other: Miss): boolean => (this.#estimateBy(other) ?? other.level) <= miss.level * CONFIRMING
    return others.some(
      (other) => other.level === miss.level || (other.by === miss.by && (miss.by === 'generator' || near(other))),
    )
  }

  #estimateBy({ by, level }: Miss): number | undefined {
    return by === 'target' && this.#holds !== null ? this.#estimate(this.#holds, level) : undefined
  }

  #rounded(level: number): number {
    const { isWhole, seconds = 1 } = this.#range
    return isWhole ? Math.round(level) : significant(level * seconds) / seconds
  }
}
