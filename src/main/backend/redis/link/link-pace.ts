import type { RedisClient } from './clients.ts'

/** Large values cross the link in pieces of this size. Two of them take a third of a second at 100 kB/s. */
export const PIECE_BYTES = 16_000

/** How long data may wait in the queue of the link, ms. Heartbeats wait in the same queue, whatever their connection. */
export const QUEUE_MS = 250
export const FEWEST_IN_FLIGHT = 2
/** 4 MB. By default, Redis drops a subscriber for whom it has buffered 8 MB for a minute. */
export const MOST_IN_FLIGHT = 256
/** The pieces in flight are divided into this many commands, so that the link is never idle. */
const COMMANDS = 4

/**
 * Keeps the link to Redis busy without filling its queue. TCP alone would fill it, and on a slow link that takes longer
 * than a heartbeat may. So only as many pieces are in flight as the link carries in a round trip and {@link QUEUE_MS}.
 */
export class LinkPace {
  readonly #roundTripMs: number
  readonly #now: () => number
  #allowed = FEWEST_IN_FLIGHT
  #inFlight = 0
  #delivered = 0
  #failure: { error: unknown } | null = null
  #answered = Promise.withResolvers<void>()

  constructor(roundTripMs: number, now: () => number = () => performance.now()) {
    this.#roundTripMs = roundTripMs
    this.#now = now
  }

  static async of(redis: Pick<RedisClient, 'ping'>): Promise<LinkPace> {
    const since = performance.now()
    // A refusal takes a round trip, too.
    await redis.ping().catch((error: Error) => {
      if (error.name !== 'ReplyError') throw error
    })
    return new LinkPace(performance.now() - since)
  }

  /** Waits until the next command may be sent, and resolves with its number of pieces. Rejects if a command has failed. */
  async room(): Promise<number> {
    for (;;) {
      if (this.#failure !== null) throw this.#failure.error
      const count = Math.max(1, Math.floor(this.#allowed / COMMANDS))
      if (this.#inFlight + count <= Math.ceil(this.#allowed)) return count
      await this.#answered.promise
    }
  }

  /** @param command resolves with the number of pieces that it has carried. A read can find fewer than `count`. */
  carry(count: number, command: Promise<number>): void {
    const [since, deliveredBefore] = [this.#now(), this.#delivered]
    this.#inFlight += count
    void command
      .then((carried) => {
        this.#delivered += carried
        if (carried === count) this.#adjust(count, this.#delivered - deliveredBefore, this.#now() - since)
      })
      .catch((error: unknown) => (this.#failure ??= { error }))
      .finally(() => {
        this.#inFlight -= count
        this.#answered.resolve()
        this.#answered = Promise.withResolvers()
      })
  }

  /** If this other work fails, so does `room`. */
  watch(work: Promise<unknown>): void {
    work.catch((error: unknown) => (this.#failure ??= { error }))
  }

  /** Resolves when the next command is answered, or at once if none is in flight. */
  async nextAnswer(): Promise<void> {
    if (this.#inFlight > 0) await this.#answered.promise
  }

  /** Sends pieces 0 to `total` − 1 with `command`, and resolves when all are answered. */
  async carryAll(total: number, command: (pieces: number[]) => Promise<unknown>): Promise<void> {
    for (let next = 0; next < total;) {
      const pieces = piecesBetween(next, Math.min(total, next + (await this.room())))
      const carried = command(pieces).then(() => pieces.length)
      this.carry(pieces.length, carried)
      next += pieces.length
    }
    while (this.#inFlight > 0) await this.nextAnswer()
    await this.room()
  }

  /** @param delivered all pieces that were answered while this command was in flight. */
  #adjust(count: number, delivered: number, tookMs: number): void {
    const limitMs = this.#roundTripMs + QUEUE_MS
    const fitting = (delivered * limitMs) / Math.max(tookMs, 0.01)
    // It at most doubles in a round trip, because a link can be fast for its first bytes.
    const allowed = tookMs > limitMs ? fitting : Math.max(this.#allowed, Math.min(this.#allowed + count, fitting))
    this.#allowed = Math.min(MOST_IN_FLIGHT, Math.max(FEWEST_IN_FLIGHT, allowed))
  }
}

export function pieceCount(bytes: number): number {
  return Math.ceil(bytes / PIECE_BYTES)
}

/** The numbers from `from` to `to` − 1. */
export function piecesBetween(from: number, to: number): number[] {
  return Array.from({ length: Math.max(0, to - from) }, (_, i) => from + i)
}
