import type { Failure } from '../transport/common/failure.ts'
import type { Holder, OpenConnection } from '../transport/common/holder.ts'
import type { HoldPlan } from './hold-plans.ts'
import type { Flight } from './state/flight.ts'
import type { VirtualUser } from './state/virtual-user.ts'

/** Is told what happens to the held connections of a thread. */
export interface HeldOwner {
  opened(held: HeldConnection): void
  /** @param ms since the request for the first message, and since the previous message for all others. */
  message(held: HeldConnection, isFirst: boolean, ms: number, now: number): void
  received(bytes: number, now: number): void
  sent(bytes: number): void
  unread(): void
  /** @param loss null if its user has closed it. */
  ended(held: HeldConnection, loss: Failure | null, isReported: boolean): void
}

/** A stream or a WebSocket of one virtual user, from its request until it is closed or lost. */
export class HeldConnection implements Holder {
  readonly user: VirtualUser
  /** The step that has opened it. */
  readonly step: number
  /** A step sends on it, or waits for its reply. */
  isInUse = true
  /** The step that has last waited on it. */
  waiter: Flight | null = null
  /** See `Flight`. The user may have other ones by the time of a loss. */
  sentSecrets: Flight['sentSecrets'] | null = null
  hasMessage = false
  readonly #owner: HeldOwner
  /** Null before it is open, and afterwards. */
  #connection: OpenConnection | null = null
  #messageAt = performance.now()
  #silence: HoldPlan['silence'] = null
  #watchedSince = 0
  #longestMs = 0
  #wasSilent = false
  /** When a wait for the next message last ended in a timeout; 0 if none has. */
  #missedAt = 0

  constructor(owner: HeldOwner, user: VirtualUser, step: number) {
    this.#owner = owner
    this.user = user
    this.step = step
  }

  opened(connection: OpenConnection): void {
    this.#connection = connection
    this.#owner.opened(this)
  }

  message(now: number): void {
    this.#owner.message(this, !this.hasMessage, now - this.#messageAt, now)
    this.#longestMs = Math.max(this.#longestMs, now - this.#messageAt)
    this.hasMessage = true
    this.#messageAt = now
    this.#missedAt = 0
  }

  received(bytes: number, now: number): void {
    this.#owner.received(bytes, now)
  }

  sent(bytes: number): void {
    this.#owner.sent(bytes)
  }

  unread(): void {
    this.#owner.unread()
  }

  missed(now: number): void {
    this.#missedAt = now
  }

  dropMessages(): void {
    this.#connection?.dropMessages?.()
  }

  lost(failure: Failure, isReported = false): void {
    if (this.#connection === null) return
    this.#connection = null
    this.#owner.ended(this, failure, isReported)
  }

  /** @param loss set if it counts as lost. */
  close(loss: Failure | null = null): void {
    const connection = this.#connection
    if (connection === null) return
    this.#connection = null
    connection.close()
    this.#owner.ended(this, loss, false)
  }

  /**
   * The wait for a message that has not come, if it counts: it has ended in a timeout, or it is the longest so far on a
   * connection that is listened to.
   */
  lastSilenceMs(now: number, isListenedTo: boolean): number | null {
    if (isListenedTo && this.hasMessage && now - this.#messageAt > this.#longestMs) return now - this.#messageAt
    return this.#missedAt > 0 ? this.#missedAt - this.#messageAt : null
  }

  /** A step that is repeated does not begin the time again. */
  watch(silence: NonNullable<HoldPlan['silence']>, now: number): void {
    if (this.#silence === null) this.#watchedSince = now
    this.#silence = silence
  }

  /** It must be silent twice in a row. After a stall of this thread, the messages may only be unread. */
  checkSilence(now: number): void {
    const silence = this.#silence
    const isSilent = silence !== null && now - Math.max(this.#messageAt, this.#watchedSince) > silence.ms
    if (isSilent && this.#wasSilent) {
      this.missed(now)
      this.#connection?.lose?.(silence.failure)
      this.close(silence.failure)
    }
    this.#wasSilent = isSilent
  }
}
