import { parseThreshold } from '../../../task/thresholds/threshold-parser.ts'
import type { DeclaredCounts, FoundStep, Tally } from '../../sample.ts'
import type { Workload } from '../../../task/workload.ts'

/** Limit for the distinct names of each kind. Those that a threshold names do not count. */
export const MAX_NAMES = 1000

/** The names under which the results beyond the limit are added up. */
export const OTHER_NAMES = { requests: 'other requests', groups: 'other groups', checks: 'other checks' } as const

/** The steps, scenarios and metrics that thresholds name. For a scenario, those of the whole task are included. */
export function namedInThresholds({ thresholds, script }: Pick<Workload, 'thresholds' | 'script'>): Set<string> {
  const parsed = [...thresholds, ...(script?.wholeThresholds ?? [])].map(parseThreshold)
  return new Set(parsed.flatMap((one) => (one.ok ? (one.threshold.step ?? []) : [])))
}

/**
 * The requests, groups and checks of a script, or of code in steps. Their names are only known during the run, and each
 * thread and node can find them in a different order. Results are therefore merged by name, at the index (place) that the
 * name has here.
 */
export class FoundNames {
  readonly steps: FoundStep[] = []
  readonly checks: string[] = []
  /** Whether any tally contained names. */
  isUsed = false
  #declared: DeclaredCounts | undefined
  readonly #requests: Places
  readonly #groups: Places
  readonly #checks: Places
  readonly #clean: (name: string) => string
  /** For each of `steps`: the group in which it was first executed, or null outside of groups. */
  readonly #firstGroups: (string | null)[] = []

  /**
   * @param named requests and groups that keep their own results, however many names came before.
   * @param clean removes secrets from a new name.
   */
  constructor(named: ReadonlySet<string> = new Set(), clean: (name: string) => string = (name) => name) {
    this.#clean = clean
    this.#requests = new Places(OTHER_NAMES.requests, named, clean, (name) => this.steps.push({ name }) - 1)
    this.#groups = new Places(
      OTHER_NAMES.groups,
      named,
      clean,
      (name) => this.steps.push({ name, transaction: true }) - 1,
    )
    this.#checks = new Places(OTHER_NAMES.checks, new Set(), clean, (name) => this.checks.push(name) - 1)
  }

  /** Index of a request in `steps`. Like the other `place…` methods, it adds the name if it is new. */
  placeOfRequest(name: string): number {
    return this.#requests.of(name)
  }

  /** Index of a group in `steps`. */
  placeOfGroup(name: string): number {
    return this.#groups.of(name)
  }

  placeOfCheck(name: string): number {
    return this.#checks.of(name)
  }

  /** Notes the innermost group around one execution of a request or group. */
  executedIn(place: number, group: string | null): void {
    const [first, step] = [this.#firstGroups[place], this.steps[place]!]
    if (first === undefined) {
      this.#firstGroups[place] = group
      if (group !== null) step.within = this.#clean(group)
    } else if (first !== group && step.within !== undefined) delete step.within
  }

  /** Maps a tally's steps and checks to their indexes in the totals. Returns `{}` if the tally has no names. */
  placesOf({ names }: Pick<Tally, 'names'>): { steps?: number[]; checks?: number[] } {
    if (names === undefined) return {}
    this.isUsed = true
    this.#declared = names.declared
    const steps = names.steps.map(({ name, transaction, within = null }) => {
      const place = transaction === true ? this.placeOfGroup(name) : this.placeOfRequest(name)
      this.executedIn(place, within)
      return place
    })
    const checks = names.checks.map((name) => this.placeOfCheck(name))
    return { steps: behind(names.declared?.steps, steps), checks: behind(names.declared?.checks, checks) }
  }

  /** The names in the format of a tally; an empty object for a task that lists its steps and checks. */
  list(): Pick<Tally, 'names'> {
    const declared = this.#declared
    return this.isUsed ? { names: { steps: this.steps, checks: this.checks, ...(declared && { declared }) } } : {}
  }
}

/** What is declared keeps its places, and what was found follows. */
function behind(declared: number | undefined, found: number[]): number[] {
  return declared === undefined ? found : [...Array(declared).keys(), ...found.map((place) => declared + place)]
}

/** Maps names to their indexes in a list. */
class Places {
  readonly #places = new Map<string, number>()
  readonly #others: string
  readonly #named: ReadonlySet<string>
  /** How many names count towards the limit. */
  #counted = 0
  readonly #clean: (name: string) => string
  readonly #add: (name: string) => number

  /** @param others name for the results beyond the limit. */
  constructor(
    others: string,
    named: ReadonlySet<string>,
    clean: (name: string) => string,
    add: (name: string) => number,
  ) {
    this.#clean = clean
    this.#others = others
    this.#named = named
    this.#add = add
  }

  of(name: string): number {
    return this.#places.get(name) ?? this.#newPlace(name)
  }

  #newPlace(name: string): number {
    if (name !== this.#others && !this.#named.has(name)) {
      if (this.#counted >= MAX_NAMES) return this.of(this.#others)
      this.#counted++
    }
    const shown = this.#clean(name)
    const place = shown === name ? this.#add(name) : this.of(shown)
    this.#places.set(name, place)
    return place
  }
}
