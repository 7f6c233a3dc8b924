import type { ErrorSample, ErrorTally } from '../../sample.ts'
import type { ErrorGroup } from '../../summary.ts'

/** Limit for groups of failures, so that a target that returns a new message each time cannot exhaust the memory. */
const MAX_GROUPS = 200
/** The different answers of a group that have a sample. */
export const MAX_ANSWERS = 10
/**
 * Beside the most frequent answers, this many of the latest are counted, so that one that begins late can catch up.
 * A thread reports as many for a second.
 */
export const MAX_LATEST_ANSWERS = 50
/** Samples of failures without a response. */
const MAX_SAMPLES = 3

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
      const { answers: _, ...cause } = tally
      const group =
        this.#groups.get(errorKey(tally)) ?? this.#open({ ...cause, count: 0, firstAtMs: atMs, samples: [] })
      addFailures(group, tally)
      group.firstAtMs = Math.min(group.firstAtMs, atMs)
    }
  }

  /** Keeps the first sample of each of the most frequent answers of a group. Ignores samples whose group does not exist. */
  keep(samples: readonly ErrorSample[]): void {
    for (const sample of samples) {
      const group = this.#groups.get(errorKey(sample))
      if (group === undefined) continue
      const { answer } = sample
      const isNew =
        answer === undefined
          ? group.answers === undefined && group.samples.length < MAX_SAMPLES
          : countOfAnswer(group, sample) > 0 && group.samples.every((other) => other.answer !== answer)
      if (isNew) group.samples = byFrequency(group, [...group.samples, sample]).slice(0, MAX_ANSWERS)
    }
  }

  /** The most frequent first. */
  list(): ErrorGroup[] {
    return [...this.#groups.values()]
      .sort((a, b) => b.count - a.count || a.firstAtMs - b.firstAtMs)
      .map((group) => ({ ...group, samples: byFrequency(group, group.samples) }))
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

/** Adds the counts of `more`. It replaces `answers`, so copies of `group` stay as they are. */
export function addFailures(group: ErrorTally, more: ErrorTally): void {
  group.count += more.count
  if (more.answers === undefined) return
  const counts = new Map(Object.entries(group.answers ?? {}))
  for (const [answer, count] of Object.entries(more.answers)) {
    const before = counts.get(answer) ?? 0
    counts.delete(answer)
    counts.set(answer, before + count)
  }
  const earlier = [...counts].slice(0, -MAX_LATEST_ANSWERS)
  const forgotten = earlier.sort((a, b) => b[1] - a[1]).slice(MAX_ANSWERS)
  for (const [answer] of forgotten) counts.delete(answer)
  group.answers = Object.fromEntries(counts)
  if (more.isEstimated || forgotten.length > 0) group.isEstimated = true
}

/** How often a group had the answer of this sample. */
export function countOfAnswer({ answers }: ErrorTally, { answer }: ErrorSample): number {
  return answer === undefined ? 0 : (answers?.[answer] ?? 0)
}

function byFrequency(group: ErrorTally, samples: readonly ErrorSample[]): ErrorSample[] {
  return samples.toSorted((a, b) => countOfAnswer(group, b) - countOfAnswer(group, a) || a.atMs - b.atMs)
}

/** The groups of a time range, with those samples of the run that show an answer of that range. */
export function withSamples(
  range: { fromMs: number; toMs: number; errors: readonly ErrorGroup[] },
  ofRun: readonly ErrorGroup[],
): ErrorGroup[] {
  const known = new Map(ofRun.map((group) => [errorKey(group), group.samples]))
  return range.errors.map((group) => {
    // Earlier releases have not told answers apart, so only the time says whether such a body belongs to the range.
    const fits = (sample: ErrorSample): boolean =>
      sample.answer === undefined
        ? sample.body === '' || (sample.atMs >= range.fromMs && sample.atMs <= range.toMs)
        : countOfAnswer(group, sample) > 0
    return { ...group, samples: byFrequency(group, known.get(errorKey(group))?.filter(fits) ?? []) }
  })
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
