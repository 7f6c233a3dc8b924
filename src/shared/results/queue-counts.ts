/** What became of the values of a queue, and of the users who wanted one. The warm-up is included, so that they add up. */
export interface QueueCounts {
  name: string
  /** Without those that did not fit. */
  put: number
  taken: number
  /** How often no value came within the wait. */
  givenUp: number
  /** Waits that were cut short, because the load ended or the user moved to another machine. */
  stillWaiting: number
  didNotFit: number
  /** Only in the result of a whole run, because one scenario takes what another has put. */
  left?: number
}

export const QUEUE_COUNT_NAMES = ['put', 'taken', 'givenUp', 'stillWaiting', 'didNotFit'] as const

export function noQueueCounts(name: string): QueueCounts {
  return { name, put: 0, taken: 0, givenUp: 0, stillWaiting: 0, didNotFit: 0 }
}

/** Adds up the counts of each queue. Sorted by name. */
export function mergeQueues(one: readonly QueueCounts[] = [], other: readonly QueueCounts[] = []): QueueCounts[] {
  const sums = new Map<string, QueueCounts>()
  for (const counts of [...one, ...other]) {
    const sum = sums.get(counts.name) ?? noQueueCounts(counts.name)
    for (const name of QUEUE_COUNT_NAMES) sum[name] += counts[name]
    sums.set(counts.name, counts.left === undefined ? sum : { ...sum, left: counts.left })
  }
  return [...sums.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** During a run, a value can be reported as taken before it is reported as put. */
export function withLeft({ queues }: { queues?: QueueCounts[] | undefined }): { queues?: QueueCounts[] } {
  return queues ? { queues: queues.map((one) => ({ ...one, left: Math.max(0, one.put - one.taken) })) } : {}
}
