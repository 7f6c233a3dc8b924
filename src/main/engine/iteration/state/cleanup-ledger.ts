import type { CleanupPlan } from '../../../../shared/task/values/cleanup-plan.ts'
import type { UserValues } from './user-values.ts'

/** What the ledgers of all iterations have in common. */
export interface LedgerRules extends CleanupPlan {
  /** By the place of a value: its name in the plan. */
  names: readonly string[]
  /** By step: the places of the values that it cannot be sent without. */
  needs: readonly (readonly number[])[]
}

/** `idle`: the step has nothing to remove. `blocked`: there may be something, but its values do not tell for sure what. */
type Due = 'due' | 'idle' | 'blocked'

/**
 * Notes which values one iteration has provided and used, in the order of a counter. A cleanup step removes data, so it must
 * never get the value of an earlier iteration, of an earlier round, or of another step with the same name for it.
 */
export class CleanupLedger {
  readonly #rules: LedgerRules
  readonly #providedAt = new Map<string, number>()
  /** When a cleanup step has used a value last. */
  readonly #usedAt = new Map<string, number>()
  /** The values that a step or the flow was to replace, and has not. */
  readonly #outdated = new Set<string>()
  /** The values from a request that has failed. The id in a refusal can be that of the record that was in the way. */
  readonly #unfit = new Set<string>()
  readonly #beganAt = new Map<number, number>()
  /** When a cleanup step has ended, or was given up. */
  readonly #settledAt = new Map<number, number>()
  #time = 0

  constructor(rules: LedgerRules) {
    this.#rules = rules
  }

  /** @param value its place, or the name under which code has set it. */
  provided(value: number | string, isFit = true): void {
    const name = typeof value === 'string' ? value : this.#rules.names[value]!
    this.#outdated.delete(name)
    if (!isFit) return void this.#unfit.add(name)
    this.#unfit.delete(name)
    this.#providedAt.set(name, ++this.#time)
  }

  outdate(names: readonly string[]): void {
    for (const name of names) this.#outdated.add(name)
  }

  isOutdated(name: string): boolean {
    return this.#outdated.has(name)
  }

  /** Whether what is made of these values can tell a cleanup step what to remove. */
  areOwn(names: readonly string[]): boolean {
    return names.some((name) => this.#providedAt.has(name)) && !names.some((name) => this.#isDoubtful(name))
  }

  began(step: number): void {
    this.#beganAt.set(step, ++this.#time)
  }

  /** Code that has passed without setting a value has decided to keep it. */
  passed(step: number): void {
    for (const name of this.#rules.replaced[step]!) this.#outdated.delete(name)
  }

  settled(step: number): void {
    this.#settledAt.set(step, ++this.#time)
    for (const name of this.#rules.steps.get(step)!.uses) this.#usedAt.set(name, this.#time)
  }

  /** @param isInPlace the iteration itself has reached the step. */
  dueOf(step: number, values: UserValues, isInPlace: boolean): Due {
    const { needs, steps } = this.#rules
    const { uses, fresh, neighbours } = steps.get(step)!
    const since = this.#settledAt.get(step) ?? 0
    const providedAt = (name: string): number => this.#providedAt.get(name) ?? 0
    if (fresh.some((name) => providedAt(name) === 0)) return 'idle'
    const hasWork =
      fresh.length > 0
        ? fresh.some((name) => providedAt(name) > since)
        : isInPlace || neighbours.some((one) => (this.#beganAt.get(one) ?? 0) > since)
    const doubtful = uses.filter((name) => this.#isDoubtful(name))
    if (!hasWork || doubtful.some((name) => (this.#usedAt.get(name) ?? 0) > providedAt(name))) return 'idle'
    return doubtful.length > 0 || needs[step]!.some((place) => values.get(place) === null) ? 'blocked' : 'due'
  }

  #isDoubtful(name: string): boolean {
    return this.#outdated.has(name) || this.#unfit.has(name)
  }
}
