import type { ValueType } from '../../../shared/task/expressions/value-types.ts'

/**
 * The queues and rate limits of a run are kept by its node, because only that reaches all threads and restricted processes. Threads
 * send it requests, and each `take` gets exactly one answer.
 */

export interface QueueItem {
  text: string
  /** Default: a text. */
  type?: ValueType
  /** What the giver would have masked in the text. */
  secrets?: string[]
}

export type QueueRequest =
  | { do: 'put'; queue: string; item: QueueItem }
  /** `id` is unique in its thread. */
  | { do: 'take'; queue: string; id: number; waitMs: number }
  /** Ends a wait, unless its answer is on the way. */
  | { do: 'end'; queue: string; id: number }

export type LimitRequest =
  | ({ do: 'pass'; limit: string; id: number } & Arrival)
  /** Ends a wait. It gets no answer. */
  | { do: 'leave'; limit: string; id: number }
  /** So many users of the thread are active now. */
  | { do: 'users'; count: number }

export type ThreadRequest = QueueRequest | LimitRequest

/** When a user has come to a limit. */
export interface Arrival {
  /** The time since the start of its load, and at which its thread has last taken over users, ms. */
  loadMs: number
  joinedMs: number
  /** The time since it has last passed; null if it never has. */
  awayMs: number | null
}

export interface QueueAnswer {
  id: number
  item: QueueItem | null
  /** For `pass`: the time until the user's turn; null if the limit has no further turns. */
  inMs?: number | null
}

/** The shared rate limits as the users of a thread see them. */
export interface Limits {
  /** Returns a function that ends the wait. `answer` is not called after it, and never during this call. */
  pass(limit: string, arrival: Arrival, answer: (inMs: number | null) => void): () => void
  /** For limits that are divided by the active users. */
  countUsers(count: number): void
}

/** The queues as the users of a thread see them. */
export interface Queues {
  put(queue: string, item: QueueItem): void
  /** `answer` is called once, and never during this call. Returns a function that ends the wait. */
  take(queue: string, waitMs: number, answer: (item: QueueItem | null) => void): () => void
}
