import type { QueueItem, Queues } from '../queues/queue-messages.ts'

/** The values that one tried scenario leaves for the next. */
export type TriedItems = [queue: string, item: QueueItem][]

/** The queues of a tried iteration. No other user can fill them, so nobody waits. */
export class TriedQueues implements Queues {
  readonly items: TriedItems
  /** The queue that was found empty last. */
  empty: string | undefined

  constructor(items: TriedItems) {
    this.items = [...items]
  }

  put(queue: string, item: QueueItem): void {
    this.items.push([queue, item])
  }

  take(queue: string, _waitMs: number, answer: (item: QueueItem | null) => void): () => void {
    const at = this.items.findIndex(([name]) => name === queue)
    if (at < 0) this.empty = queue
    setImmediate(answer, at < 0 ? null : this.items.splice(at, 1)[0]![1])
    return () => {}
  }
}
