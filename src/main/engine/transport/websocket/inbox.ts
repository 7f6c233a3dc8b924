import type { Incoming } from './socket-io-session.ts'

const MAX_MESSAGES = 1000
const MAX_BYTES = 1_048_576

interface Entry {
  message: Incoming
  at: number
  /** It also matched the last request, which already had its reply. */
  isExtra: boolean
}

/** The latest messages that no step has taken. A notification can arrive before the step that waits for it begins. */
export class Inbox {
  readonly #entries: Entry[] = []
  readonly #extraReply: () => void
  #bytes = 0

  /** @param extraReply called for each extra reply that is discarded. */
  constructor(extraReply: () => void) {
    this.#extraReply = extraReply
  }

  add(entry: Entry): void {
    const entries = this.#entries
    entries.push(entry)
    this.#bytes += entry.message.body.length
    while (entries.length > MAX_MESSAGES || (this.#bytes > MAX_BYTES && entries.length > 1)) this.#discardOldest()
  }

  /** Removes and returns the oldest accepted message that did not arrive before `since`. */
  take(accepts: (message: Incoming) => boolean, since: number): Incoming | null {
    const index = this.#entries.findIndex(({ message, at }) => at >= since && accepts(message))
    return index < 0 ? null : this.#remove(index).message
  }

  clear(): void {
    while (this.#entries.length > 0) this.#discardOldest()
  }

  #discardOldest(): void {
    if (this.#remove(0).isExtra) this.#extraReply()
  }

  #remove(index: number): Entry {
    const entry = this.#entries.splice(index, 1)[0]!
    this.#bytes -= entry.message.body.length
    return entry
  }
}
