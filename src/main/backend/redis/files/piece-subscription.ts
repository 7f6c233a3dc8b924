import { Cluster } from 'ioredis'
import type { RedisClient } from '../link/clients.ts'
import type { FileBoard } from './file-board.ts'
import { FEWEST_IN_FLIGHT, MOST_IN_FLIGHT, QUEUE_MS } from '../link/link-pace.ts'

/** A receiver has room for no more than has arrived within this time and a round trip, ms. */
const PROVEN_MS = 1500
/**
 * How often a receiver announces its room in a round trip. With only one announcement, all pieces of a round trip would
 * enter the queue at once, just behind the ping that is to measure them.
 */
export const ANNOUNCEMENTS = 4

/**
 * How many published pieces may be on their way to a receiver: what its link carries in a round trip and {@link QUEUE_MS},
 * as in `link-pace.ts`. The time that a piece takes says nothing here, because it includes the wait for the sender. So the
 * queue is measured with pings, whose replies wait behind the pieces.
 */
export class ListeningRoom {
  readonly #now: () => number
  /** When the latest pieces have arrived. */
  readonly #arrivals: number[] = []
  /** When the unanswered pings were sent. */
  readonly #pings: number[] = []
  #arrived = 0
  #roundTripMs = Infinity
  #fitting = FEWEST_IN_FLIGHT

  constructor(now: () => number = () => performance.now()) {
    this.#now = now
  }

  get pieces(): number {
    const since = this.#now() - PROVEN_MS - this.#roundTripMs
    const proven = FEWEST_IN_FLIGHT + this.#arrivals.filter((at) => at >= since).length
    return Math.max(FEWEST_IN_FLIGHT, Math.floor(Math.min(proven, this.#fitting)))
  }

  notePiece(): void {
    const now = this.#now()
    this.#arrived += 1
    // The link carries in the time of its queue at least twice what has just arrived in half of that.
    const justBefore = this.#arrivals.length - 1 - this.#arrivals.findLastIndex((at) => at < now - QUEUE_MS / 2)
    // But pieces also arrive together after a lost packet, or in a busy process. Then a ping has waited with them.
    const wereHeld = now - (this.#pings[0] ?? now) > this.#roundTripMs + QUEUE_MS / 2
    if (!wereHeld) this.#fitting = Math.min(MOST_IN_FLIGHT, Math.max(this.#fitting, 2 * justBefore + 1))
    if (this.#arrivals.push(now) > MOST_IN_FLIGHT) this.#arrivals.shift()
  }

  /** The shortest pause between two announcements, ms. */
  get beatMs(): number {
    return Math.min(QUEUE_MS, this.#roundTripMs / ANNOUNCEMENTS)
  }

  /** Whether more pieces are probably on their way. */
  get isFlowing(): boolean {
    return this.#now() - (this.#arrivals.at(-1) ?? -Infinity) < PROVEN_MS
  }

  async measure(ping: () => Promise<unknown>): Promise<void> {
    const [since, before, room] = [this.#now(), this.#arrived, this.pieces]
    this.#pings.push(since)
    await ping().finally(() => this.#pings.shift())
    const tookMs = this.#now() - since
    this.#roundTripMs = Math.min(this.#roundTripMs, tookMs)
    const scale = (this.#roundTripMs + QUEUE_MS) / Math.max(tookMs, 0.01)
    // A busy process delays a ping too, so one that is within the limit only stops the growth.
    const queued = Math.max(room * Math.min(1, scale), (this.#arrived - before) * scale)
    const hasQueued = tookMs > this.#roundTripMs + QUEUE_MS / 4
    // Room that was not used has not been tested, so it does not grow.
    const grown = Math.max(this.#fitting, Math.min(this.#fitting * 1.1 + 0.25, room * 1.1 + 1))
    this.#fitting = Math.min(MOST_IN_FLIGHT, hasQueued ? Math.min(this.#fitting, queued) : grown)
  }
}

/**
 * Turns this connection into a subscriber of a receiver's pieces. Resolves with false if they cannot be published: the
 * server, its proxy or the user's rights have no pub/sub, or it is a Redis Cluster, which would copy each message to all
 * its nodes.
 */
export async function subscribeToPieces(
  redis: RedisClient,
  board: FileBoard,
  receiver: string,
  onPiece: (name: string, bytes: Buffer) => void,
): Promise<boolean> {
  if (redis instanceof Cluster) return false
  let hasEcho = false
  redis.on('messageBuffer', (_: Buffer, message: Buffer) => {
    const end = message.indexOf('\n')
    if (end < 0) hasEcho = true
    else onPiece(message.toString('latin1', 0, end), message.subarray(end + 1))
  })
  try {
    await redis.subscribe(board.channelOf(receiver))
    await board.echo(receiver)
    // Redis answers in order, so the message comes before this reply.
    await redis.ping()
  } catch (error) {
    if ((error as Error).name !== 'ReplyError') throw error
    return false
  }
  return hasEcho
}
