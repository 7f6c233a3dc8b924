import type { ErrorSample, ErrorTally } from '../sample.ts'
import type { ErrorGroup } from '../summary.ts'

/** Limit for groups of failures, so that a target that returns a new message each time cannot exhaust the memory. */
const MAX_GROUPS = 200
const MAX_SAMPLES = 5

/** The catch-all group for failures that arrive after the maximum number of groups is reached. */
export const REMAINDER = { kind: 'other', status: 0, message: 'other' } as const

/** Whether this group collects the failures that did not get a group of their own, here or in the engine. */
export function isRemainder({ message, messages }: Pick<ErrorTally, 'message' | 'messages'>): boolean {
  return message === REMAINDER.message || messages?.['message']?.key === 'failure.others'
}

/**
 * Failures of a run, grouped by cause. Counts are exact; beyond 200 groups, new ones are counted together as `other`.
 */
export class ErrorGroups {
  readonly #groups = new Map<string, ErrorGroup>()

  /** @param atMs start of the second, in ms since the start of the run. */
  add(tallies: readonly ErrorTally[], atMs: number): void {
    for (const tally of tallies) {
      const { count, ...cause } = tally
      const group =
        this.#groups.get(errorKey(tally)) ?? this.#open({ ...cause, count: 0, firstAtMs: atMs, samples: [] })
      group.count += count
      group.firstAtMs = Math.min(group.firstAtMs, atMs)
    }
  }

  /** Keeps the first few samples of each group. Ignores samples whose group does not exist. */
  keep(samples: readonly ErrorSample[]): void {
    for (const sample of samples) {
      const group = this.#groups.get(errorKey(sample))
      if (group !== undefined && group.samples.length < MAX_SAMPLES) group.samples.push(sample)
    }
  }

  /** The most frequent first. */
  list(): ErrorGroup[] {
    return [...this.#groups.values()]
      .sort((a, b) => b.count - a.count || a.firstAtMs - b.firstAtMs)
      .map((group) => ({ ...group, samples: [...group.samples] }))
  }

  static restore(groups: readonly ErrorGroup[]): ErrorGroups {
    const restored = new ErrorGroups()
    for (const group of groups) restored.#groups.set(errorKey(group), group)
    return restored
  }

  #open(group: ErrorGroup): ErrorGroup {
    const full = this.#groups.size >= MAX_GROUPS
    const { messages: _, ...plain } = group
    const opened: ErrorGroup = full ? { ...plain, ...REMAINDER } : group
    const key = errorKey(opened)
    const known = this.#groups.get(key) ?? opened
    this.#groups.set(key, known)
    return known
  }
}

/** Key of the group that a failure belongs to. */
export function errorKey({ kind, status, message }: Pick<ErrorTally, 'kind' | 'status' | 'message'>): string {
  return `${kind} ${status} ${message}`
}

/** The groups of several scenarios together. */
export function mergeErrors(scenarios: readonly ErrorGroup[][]): ErrorGroup[] {
  const groups = new ErrorGroups()
  for (const { firstAtMs, samples, ...cause } of scenarios.flat()) {
    groups.add([cause], firstAtMs)
    groups.keep(samples)
  }
  return groups.list()
}
