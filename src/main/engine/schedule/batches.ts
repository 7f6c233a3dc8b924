import type { OpenLoad } from '../../../shared/task/load/load.ts'
import type { Feed } from './feed.ts'
import type { Timers } from './pacer.ts'

/** A thread sends batches if it has more arrivals per second than this. */
const BATCHES_ABOVE_RATE = 10_000
/** A batch contains the arrivals of this many ms. That is more than the 1 ms between batches, because timers are late. */
export const BATCH_MS = 1.5
/** Responses are read after this many arrivals, so that they do not wait for the end of the batch. */
const GROUP_SIZE = 8

/** Returns the arrivals per batch for a thread's rate, or 0 for no batching. Poisson arrivals are never batched. */
export function batchSize(rate: number, arrivals: OpenLoad['arrivals']): number {
  return arrivals === 'uniform' && rate > BATCHES_ABOVE_RATE ? Math.ceil((rate * BATCH_MS) / 1000) : 0
}

/**
 * Saves CPU time at high rates: the thread wakes up once per millisecond instead of once per arrival, and starts a batch
 * of arrivals. They are started before they are due, because a delay would add to their response times (ADR 16).
 */
export class Batches {
  readonly #feed: Feed
  readonly #timers: Timers
  readonly #mayContinue: () => boolean
  /** Arrivals due before this instant of the run belong to the current batch, ms. */
  #endMs = 0
  #isUnderway = false

  /** @param mayContinue called before each further group of a batch. */
  constructor(feed: Feed, timers: Timers, mayContinue: () => boolean) {
    this.#feed = feed
    this.#timers = timers
    this.#mayContinue = mayContinue
  }

  /** Starts the arrivals that are due before `endMs`: one group now, and one in each further turn of the event loop. */
  startBefore(endMs: number): void {
    this.#endMs = endMs
    if (!this.#isUnderway) this.#startGroup()
  }

  #startGroup(): void {
    const feed = this.#feed
    for (let i = 0; i < GROUP_SIZE && feed.next < this.#endMs; i++) feed.startDue(feed.next, this.#endMs)
    this.#isUnderway = feed.next < this.#endMs
    if (this.#isUnderway) this.#timers.nextTurn(this.#continue)
  }

  readonly #continue = (): void => {
    if (this.#mayContinue()) this.#startGroup()
    else this.#isUnderway = false
  }
}
