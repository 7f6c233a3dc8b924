const FEWEST_BYTES = 8000
const MOST_BYTES = 2 ** 20
/** How long one call should occupy the link, ms. A heartbeat that shares a router's queue with it waits no longer. */
const CALL_MS = 200

/**
 * Keeps the log from saturating a slow link. A connection of its own is not enough for that, because all connections wait
 * in the same queue of the slowest hop.
 */
export class LogPace {
  /** How much the next call may carry. */
  bytes: number = FEWEST_BYTES
  /** The fastest call so far, which is about a round trip. */
  #fastestMs = Infinity

  /** Notes a call, and returns how long it has occupied the link, ms. Resting that long leaves half of the link free. */
  measure(bytes: number, tookMs: number): number {
    this.#fastestMs = Math.min(this.#fastestMs, tookMs)
    const busyMs = tookMs - this.#fastestMs
    const factor = Math.max(0.5, Math.min(bytes >= this.bytes ? 2 : 1, CALL_MS / Math.max(1, busyMs)))
    this.bytes = Math.max(FEWEST_BYTES, Math.min(MOST_BYTES, this.bytes * factor))
    return Math.min(busyMs, 10 * CALL_MS)
  }
}
