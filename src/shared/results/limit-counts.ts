/** What a rate limit has done to the users. */
export interface LimitCounts {
  name: string
  /** The sum of the waits of all iterations. */
  waitedMs: number
  /** Waits that ended without a turn. */
  stillWaiting: number
  /** Users who got no turn, because their load went on after the last stage. */
  afterStages: number
  /** The turns that users have shared. This count includes the warm-up. */
  turns: number
}

const LIMIT_COUNT_NAMES = ['waitedMs', 'stillWaiting', 'afterStages', 'turns'] as const
export type LimitCount = (typeof LIMIT_COUNT_NAMES)[number]

export function addToLimit(all: LimitCounts[], name: string, what: LimitCount, amount: number): void {
  let counts = all.find((one) => one.name === name)
  if (counts === undefined) all.push((counts = { name, waitedMs: 0, stillWaiting: 0, afterStages: 0, turns: 0 }))
  counts[what] += amount
}

/** Adds up the counts of each limit. Sorted by name. */
export function mergeLimits(one: readonly LimitCounts[] = [], other: readonly LimitCounts[] = []): LimitCounts[] {
  const sums: LimitCounts[] = []
  for (const counts of [...one, ...other])
    for (const what of LIMIT_COUNT_NAMES) addToLimit(sums, counts.name, what, counts[what])
  return sums.sort((a, b) => (a.name < b.name ? -1 : 1))
}

export function sumOfLimits(all: readonly LimitCounts[] | undefined, what: LimitCount): number {
  return (all ?? []).reduce((total, counts) => total + counts[what], 0)
}
