import type { VALUE_TYPES } from '../../../shared/task/expressions/value-types.ts'

/**
 * The queues of a run are kept by its node, because only that reaches all threads and restricted processes. Threads
 * send it requests, and each `take` gets exactly one answer.
 */

export interface QueueItem {
  text: string
  /** Only code knows the type of what it puts. */
  type?: typeof VALUE_TYPES.string | typeof VALUE_TYPES.json
  /** What the giver would have masked in the text. */
  secrets?: string[]
}

export type QueueRequest =
  | { do: 'put'; queue: string; item: QueueItem }
  /** `id` is unique in its thread. */
  | { do: 'take'; queue: string; id: number; waitMs: number }
  /** Ends a wait, unless its answer is on the way. */
  | { do: 'end'; queue: string; id: number }

export interface QueueAnswer {
  id: number
  item: QueueItem | null
}

/** The queues as the users of a thread see them. */
export interface Queues {
  put(queue: string, item: QueueItem): void
  /** `answer` is called once, and never during this call. Returns a function that ends the wait. */
  take(queue: string, waitMs: number, answer: (item: QueueItem | null) => void): () => void
}
