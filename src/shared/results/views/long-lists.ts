/** Lists of steps, checks and metrics with more rows than this are too long to read. */
export const MAX_ROWS = 50

type Compare<T> = (one: T, other: T) => number

/** Returns the first `MAX_ROWS` items according to `compare`, in their original order. */
export function mostImportant<T>(all: readonly T[], compare: Compare<T>): T[] {
  const important = new Set(sortedIfLong(all, compare).slice(0, MAX_ROWS))
  return all.filter((one) => important.has(one))
}

/** For a list that scrolls: a short one keeps its order, a long one begins with what matters most. */
export function sortedIfLong<T>(all: readonly T[], compare: Compare<T>): readonly T[] {
  return all.length <= MAX_ROWS ? all : all.toSorted(compare)
}

export function byFailures(one: { failed?: number }, other: { failed?: number }): number {
  return (other.failed ?? 0) - (one.failed ?? 0)
}
