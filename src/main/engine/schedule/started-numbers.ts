import type { Share } from '../../../shared/cluster/cluster.ts'
import { owns } from '../../../shared/cluster/split.ts'

/**
 * Numbers the iterations that start at a rate, so that a dropped one uses up no number. Each gets the lowest unused number
 * among the arrivals of this thread, which no other thread can have.
 */
export class StartedNumbers {
  #share: Share | null = null
  #next = 0

  /** The number for arrival `n`. @param share the one to which it belongs; null if it comes out of order. */
  offer(n: number, share: Share | null): number {
    if (share === null || share !== this.#share) this.#next = n
    this.#share = share
    return this.#next
  }

  /** The iteration has started with the number that was offered. */
  use(): void {
    do this.#next++
    while (this.#share !== null && !owns(this.#share, this.#next))
  }

  /** Gives up the unused numbers, because other threads may have executed arrivals of this share. */
  reset(): void {
    this.#share = null
  }
}
