import { significant } from '../format.ts'
import type { CapacityBounds, OwnLimit } from '../results/capacity.ts'

/**
 * Chooses the levels of a capacity search. Brief levels raise the load until one fails. Their figures usually predict the
 * limit, so it then tests just below and above that place. If predictions keep missing, its steps grow until it bisects.
 * The answer is always a level that was measured in full, and that keeps a margin from the limit.
 *
 * Any service has a bad moment, so the level that ends the search is repeated unless another one confirms it. So is one
 * that fails below a level that has passed in full.
 */

/** Chooses the next level from the results so far. */
export interface Levels {
  /** The level to test; null when there is none left. */
  next: number | null
  /** Whether {@link next} is unlikely to be the answer, so that a brief measurement will do if it passes. */
  readonly mayBeBrief: boolean
  readonly bounds: CapacityBounds
  /** How many levels will probably follow {@link next}. It is a minimum while one end of the range is unknown. */
  readonly levelsLeft: { count: number; isMinimum: boolean }
  /** Records the limit that the level {@link next} has run into; null if it passed. */
  record(by: 'target' | OwnLimit | null, isBrief?: boolean): void
}

export interface LevelRange {
  first: number
  lowest: number
  highest: number
  highestBy: 'ceiling' | OwnLimit
  /** Levels are whole numbers. */
  isIntegral: boolean
  /** Otherwise they are rates, which are rounded in a period of so many seconds. Default: 1. */
  seconds?: number
}

/** Predicts the limit from the levels up to `held`, and from a higher one that has failed, if there is any. */
export type Estimate = (held: number, failed: number | null) => number | undefined

/** The factor by which the answer must stay below a limit between these levels. */
export type Margin = (held: number, failed: number) => number

interface Pass {
  level: number
  isBrief: boolean
}

interface Miss {
  level: number
  by: 'target' | OwnLimit
}

/** No prediction raises the load faster than this, which bounds the overload. */
const GROWTH = 2
/** The same after a brief level, which can pass a little above the limit. */
const BRIEF_GROWTH = 1.8
/** Until a level fails, the next one is this many times the predicted limit. */
const BEYOND = 1.15
/** The search ends when the level that failed is at most this many times the one that passed, besides the margin. */
const PRECISION = 1.05
/** The same for a limit of the test, which is of less interest. */
const OWN_PRECISION = 1.25
/** Two levels or estimates that are this close confirm each other. */
const CONFIRMING = 1.15
/** A little less than the precision, so that rounding does not cause one more level. */
const STEP = PRECISION - 0.006
/** The level that is meant to pass lies this far below the highest possible answer. */
const SLACK = 1.012
/** A level that has passed may use up this much of the margin, so that a slightly lower prediction needs no new one. */
const TOLERATED = 1.018
/** After so many levels between a pass and a failure, each keeps a growing distance from both. */
const TRUSTED_ESTIMATES = 3

export class LevelSearch implements Levels {
  next: number | null
  readonly #range: LevelRange
  readonly #estimate: Estimate
  readonly #margin: Margin
  #answer: number | undefined
  /** The levels that passed, the highest first. */
  #passes: Pass[] = []
  /** The levels above `#holds` that did not pass: the lowest first, and of equal ones the latest. */
  #misses: Miss[] = []
  #estimated = 0
  /** The full passes above a level that has just failed. They count again if its repetition passes. */
  #doubted: Pass[] = []

  constructor(range: LevelRange, estimate: Estimate, margin: Margin = () => 1) {
    this.#margin = margin
    this.#estimate = estimate
    this.#range = range
    this.next = Math.min(range.first, range.highest)
  }

  get #holds(): number | null {
    return this.#passes[0]?.level ?? null
  }

  get mayBeBrief(): boolean {
    const [level, [miss]] = [this.next!, this.#misses]
    if (level === this.#holds || level === this.#range.highest) return false
    return miss === undefined || (this.#holds === null && level < miss.level)
  }

  get bounds(): CapacityBounds {
    const limitedBy = this.next === null ? (this.#misses[0]?.by ?? this.#range.highestBy) : null
    const isOwnFirst = this.#misses[0] !== undefined && !['target', 'rows'].includes(this.#misses[0].by)
    const failed = isOwnFirst ? undefined : this.#misses.find(({ by }) => by === 'target')
    return { holds: this.#answer ?? this.#holds, failsAt: failed?.level ?? null, limitedBy }
  }

  get levelsLeft(): Levels['levelsLeft'] {
    const [miss] = this.#misses
    if (miss === undefined || this.#holds === null)
      return { count: this.next === this.#range.highest ? 0 : 2, isMinimum: true }
    const halvings = Math.ceil(Math.log2(Math.log(miss.level / this.#holds) / Math.log(PRECISION)))
    return {
      count: Math.max(0, Math.min(halvings - 1, this.#estimateBy(miss) === undefined ? Infinity : 2)),
      isMinimum: false,
    }
  }

  record(by: Miss['by'] | null, isBrief = false): void {
    const level = this.next!
    const higher = this.#passes.filter((one) => one.level > level && !one.isBrief)
    const lower = this.#passes.filter((one) => one.level < level)
    if (by !== 'rows') this.#passes = by === null ? [...this.#doubted, ...higher, { level, isBrief }, ...lower] : lower
    this.#misses = by === null ? this.#misses.filter((one) => one.level > level) : [{ by, level }, ...this.#misses]
    this.#doubted = by === 'target' ? higher : []
    this.next = this.#doubted.length > 0 ? level : this.#choose()
  }

  #choose(): number | null {
    const { lowest, highest } = this.#range
    const [holds, [miss]] = [this.#holds, this.#misses]
    if (miss === undefined) return holds! >= highest ? null : Math.min(highest, this.#raised(holds!))
    if (miss.by === 'rows') return null
    const repeated = this.#isConfirmed ? null : miss.level
    // Other programs can disturb a generator for a moment. If it stays too weak for the first level, there is no test.
    if (miss.by === 'generator' && (repeated !== null || holds === null)) return repeated
    if (holds === null) return miss.level <= lowest ? repeated : Math.max(lowest, this.#rounded(miss.level / GROWTH))
    const estimate = this.#estimateBy(miss)
    const margin = miss.by === 'target' ? this.#margin(holds, miss.level) : 1
    const precision = miss.by === 'target' ? PRECISION * (estimate === undefined ? 1 : margin) : OWN_PRECISION
    const { answer, wanted } = this.#answerBelow(Math.min(miss.level, estimate ?? holds * SLACK), margin)
    const isNarrow = miss.level <= holds * precision
    // The overload has left hardly more throughput than the brief level had, or less. That may have been a burst.
    if (
      !isNarrow &&
      this.#passes[0]!.isBrief &&
      miss.by === 'target' &&
      (estimate ?? 0) / margin < holds * Math.sqrt(STEP)
    )
      return estimate === undefined ? holds : wanted
    const levels = isNarrow
      ? []
      : [...this.#nearEstimate(holds, miss, margin), this.#rounded(Math.sqrt(holds * miss.level))]
    const next =
      levels.find((level) => level > holds && level < miss.level) ?? (answer === undefined ? wanted : repeated)
    if (next === null) this.#answer = answer
    return next
  }

  /** The highest level that has passed in full at about the margin below a limit, and the one to test if there is none. */
  #answerBelow(limit: number, margin: number): { answer: number | undefined; wanted: number } {
    const holds = this.#holds!
    // No prediction is trusted so much that the answer falls far below what has passed.
    const most = Math.max(limit, holds / margin ** 3) / margin
    const within = (level: number): number =>
      Math.max(this.#range.lowest, level >= holds ? holds : Math.min(holds, this.#rounded(level)))
    const [top, wanted] = [within(most * Math.min(margin, TOLERATED)), within(most / SLACK)]
    const least = Math.min(wanted, most / PRECISION)
    const found = this.#passes.find(({ level, isBrief }) => !isBrief && level >= least && level <= top)
    return { answer: found?.level, wanted }
  }

  #raised(holds: number): number {
    const wanted = BEYOND * Math.max(holds, this.#estimate(holds, null) ?? Infinity)
    return this.#rounded(Math.min(holds * (this.#passes[0]!.isBrief ? BRIEF_GROWTH : GROWTH), wanted), Math.ceil)
  }

  #nearEstimate(holds: number, miss: Miss, margin: number): number[] {
    const [{ level }, estimate] = [miss, this.#estimateBy(miss)]
    const steps = 2 ** Math.max(0, ++this.#estimated - TRUSTED_ESTIMATES)
    // With few users, rounding makes the step smaller anyway.
    const step = (this.#range.isIntegral && holds < 100 ? PRECISION : STEP) ** steps * margin
    // A level that has passed above the estimate disproves it.
    if (
      estimate === undefined ||
      (estimate < holds && level > holds * step ** 3) ||
      (steps > 1 && holds * step > level / step)
    )
      return []
    const [least, most] = [this.#rounded(holds * step, Math.floor), this.#rounded(level / step, Math.ceil)]
    const aim = this.#rounded(estimate / margin / SLACK)
    // A level from `most` up ends the search if it passes, and one up to `least` if it fails.
    const isFree = steps === 1 && aim >= most
    const wanted = isFree
      ? Math.min(aim, least >= most ? least : Math.max(most, this.#rounded(level / margin / SLACK ** 2)))
      : Math.min(most, Math.max(least, aim))
    return [this.#range.isIntegral ? Math.min(level - 1, Math.max(holds + 1, wanted)) : wanted]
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

  #rounded(level: number, toWhole = Math.round): number {
    const { isIntegral, seconds = 1 } = this.#range
    return isIntegral ? toWhole(level) : significant(level * seconds) / seconds
  }
}
