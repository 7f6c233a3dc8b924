import type { Incoming } from './socket-io-session.ts'

export type MessageTest = (message: Incoming) => boolean

/** A step that waits for a message without sending one. */
export interface Listener {
  /** Whether it would accept the message with any values of its variables. */
  mayAccept: MessageTest
  /** It has no variables, so {@link mayAccept} is its whole test. */
  isFixed: boolean
  /** It also takes the messages of earlier iterations. */
  takesEarlier: boolean
  /** The task means to check each of its messages: it is no login, no hold, and no wait for a greeting. */
  wantsAll: boolean
}

export interface InboxOwner {
  /** A message is dropped that matched the last request too, which already had its reply. */
  extraReply(): void
  /** A message is dropped that a step would have accepted. */
  unread(): void
}

interface Entry {
  message: Incoming
  at: number
  isExtra: boolean
}

const MAX_MESSAGES = 1000
const MAX_BYTES = 1_048_576

/** The latest messages of a WebSocket that a step may still take. A message can arrive before its step begins. */
export class Inbox {
  readonly #listeners: readonly Listener[]
  readonly #owner: InboxOwner
  /** By listener: its test with the values of its last execution. */
  readonly #tests: (MessageTest | undefined)[] = []
  #entries: Entry[] = []
  #bytes = 0
  /** By listener: its last wait has timed out, so a message from before the next iteration may be its late one. */
  readonly #isLate: boolean[] = []

  constructor(listeners: readonly Listener[], owner: InboxOwner) {
    this.#listeners = listeners
    this.#owner = owner
  }

  /** @param isExtra see {@link InboxOwner.extraReply}. */
  add(message: Incoming, at: number, isExtra: boolean): void {
    if (!this.#listeners.some(({ mayAccept }) => mayAccept(message))) return void (isExtra && this.#owner.extraReply())
    const entries = this.#entries
    entries.push({ message, at, isExtra })
    this.#bytes += message.body.length
    while (entries.length > MAX_MESSAGES || (this.#bytes > MAX_BYTES && entries.length > 1))
      this.#drop(entries.shift()!)
  }

  /** Removes and returns the oldest message for a step. @param since when its iteration was due. */
  take(listener: Listener, accepts: MessageTest, since: number): Incoming | null {
    const place = this.#listeners.indexOf(listener)
    this.#tests[place] = accepts
    if (this.#isLate[place] === true) {
      this.#isLate[place] = false
      this.#keepOnly(({ message, at }) => at >= since || !accepts(message))
    }
    const index = this.#entries.findIndex(
      ({ message, at }) => (listener.takesEarlier || at >= since) && accepts(message),
    )
    if (index < 0) return null
    const { message } = this.#entries.splice(index, 1)[0]!
    this.#bytes -= message.body.length
    return message
  }

  waitTimedOut(listener: Listener): void {
    this.#isLate[this.#listeners.indexOf(listener)] = true
  }

  iterationEnded(): void {
    if (this.#listeners.every(({ takesEarlier }) => takesEarlier)) return
    this.#keepOnly(({ message }) => this.#listeners.some((one) => one.takesEarlier && one.mayAccept(message)))
  }

  clear(): void {
    this.#keepOnly(() => false)
  }

  #keepOnly(isKept: (entry: Entry) => boolean): void {
    if (this.#entries.length === 0) return
    const kept: Entry[] = []
    for (const entry of this.#entries)
      if (isKept(entry)) kept.push(entry)
      else this.#drop(entry)
    this.#entries = kept
  }

  #drop({ message, isExtra }: Entry): void {
    this.#bytes -= message.body.length
    if (isExtra) this.#owner.extraReply()
    const isWanted = ({ wantsAll, isFixed, mayAccept }: Listener, i: number): boolean =>
      wantsAll && (this.#tests[i]?.(message) ?? (isFixed && mayAccept(message)))
    if (this.#listeners.some(isWanted)) this.#owner.unread()
  }
}
