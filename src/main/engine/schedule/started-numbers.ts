import type { Share } from '../../../shared/cluster/cluster.ts'
import { owns } from '../../../shared/cluster/split.ts'

/**
 * Numbers the iterations that start at a rate, so that a dropped one uses up no number. Each gets the lowest unused number
 * among the arrivals of this thread, which no other thread can have. Without other nodes, the threads count together instead.
 */
export class StartedNumbers {
  #share: Share | null = null
  #next = 0
  #count: BigInt64Array | null = null
  #togetherUntilMs = 0
  /** A number from the common count that no iteration has used yet; 0 if there is none. */
  #taken = 0

  /** @param memory see `NodeCounter`. */
  countTogether(memory: SharedArrayBuffer): void {
    this.#count = new BigInt64Array(memory)
    this.#togetherUntilMs = Infinity
  }

  /** Arrivals from then on have higher numbers than the count can reach before. */
  countAloneFrom(ms: number): void {
    this.#togetherUntilMs = Math.min(this.#togetherUntilMs, ms)
  }

  /** The number for arrival `n`. @param share the one to which it belongs; null if it comes out of order. */
  offer(n: number, share: Share | null, dueMs: number): number {
    if (dueMs < this.#togetherUntilMs) return (this.#taken ||= Number(Atomics.add(this.#count!, 0, 1n)) + 1)
    this.#taken = 0
    if (share === null || share !== this.#share) this.#next = n
    this.#share = share
    return this.#next
  }

  /** The iteration has started with the number that was offered. */
  use(): void {
    if (this.#taken > 0) this.#taken = 0
    else
      do this.#next++
      while (this.#share !== null && !owns(this.#share, this.#next))
  }

  /** The iteration was dropped. If another thread has taken a higher number meanwhile, this one keeps it for its next. */
  giveBack(): void {
    if (this.#taken === 0) return
    const taken = BigInt(this.#taken)
    if (Atomics.compareExchange(this.#count!, 0, taken, taken - 1n) === taken) this.#taken = 0
  }

  /** Gives up the unused numbers, because other threads may have executed arrivals of this share. */
  reset(): void {
    this.#share = null
  }
}
